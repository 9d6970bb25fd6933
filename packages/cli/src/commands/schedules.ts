/** `fanfold schedules` and its subcommands. */

import { periodName } from "@fanfold/coordinator";
import { calendarMonths, type DueState, type RunResults, runNotes, runResults } from "@fanfold/history";
import type { ScheduleAction } from "@fanfold/protocol";
import {
  changeSchedule,
  getSchedule,
  listSchedules,
  type RunSummary,
  type ScheduleSummary,
  type ScheduleUpdate,
  updateSchedule,
} from "fanfold";
import { targetOf } from "../connection/target.js";
import { columns } from "../display/columns.js";
import { counted, countText, durationText } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { printWarning } from "../display/print-warning.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { allJobs, type JobCommandOptions } from "./jobs.js";

const barWidth = 12;
const namedMax = 10;

export async function showSchedules(name: string | undefined, options: JobCommandOptions): Promise<void> {
  const target = targetOf(options);
  const one = name === undefined ? undefined : await getSchedule(name, target);
  const schedules = one ? [one] : await listSchedules(target);
  if (options.json) return printJson(one ?? schedules);
  if (schedules.length === 0) {
    process.stderr.write(
      'No schedules yet. Create one: fanfold submit JOB INPUT --out DIR --force --cron "30 2 * * *"\n',
    );
    return;
  }
  const jobs = new Map((await allJobs(options)).map((job) => [job.id, job]));
  const results: RunResults = Object.assign(
    {},
    ...schedules.map((each) => runResults(each, (id) => jobs.get(id))),
  );
  const parts = [
    schedulesText(schedules, results),
    one?.followers && `Followed by: ${one.followers.join(", ")}`,
    one && policyText(one),
    one?.backfill && backfillText(one),
    one?.dueTimes && calendarText(one.dueTimes, results),
    one?.dueTimes && missingText(one.name, one.dueTimes),
    one?.runs && runsText(one.runs, results),
  ];
  process.stdout.write(`${terminalSafe(parts.filter(Boolean).join("\n\n"))}\n`);
}

function schedulesText(schedules: readonly ScheduleSummary[], results: RunResults): string {
  const rows = schedules.map((schedule) => {
    const { name, cron, timeZone, lastRun, lastSuccessMs, owner, after, secrets = ["-"] } = schedule;
    const success =
      lastSuccessMs === null ? "-" : `${durationText(Math.max(0, Date.now() - lastSuccessMs))} ago`;
    const last = lastRun === null ? "-" : `${lastRun.jobId} ${results[lastRun.jobId] ?? lastRun.state}`;
    const times = after === undefined ? cron : `after ${after}${schedule.isOrphaned ? " (deleted)" : ""}`;
    const names = secrets?.join(",") ?? "(missing)";
    return [
      name,
      times,
      timeZone,
      stateText(schedule) + (schedule.open ? `, ${schedule.open} missing` : ""),
      nextText(schedule),
      last,
      success,
      owner,
      names,
    ];
  });
  const header = ["NAME", "CRON", "TIME ZONE", "STATE", "NEXT RUN", "LAST RUN", "LAST SUCCESS", "OWNER"];
  return columns([...header, "SECRETS"], rows);
}

function policyText({ period, catchUp, retryForMs }: ScheduleSummary): string {
  const parts = [
    period && `Each run is for one ${period}.`,
    catchUp && "Every missed due time is made up.",
    retryForMs && `A failed run is tried again for ${durationText(retryForMs)}.`,
  ];
  return parts.filter(Boolean).join(" ");
}

/** A schedule that follows another has no time zone of its own, so its times are in UTC. */
function backfillText({ name, backfill, timeZone, state, period, leftOut }: ScheduleSummary): string {
  if (backfill === undefined) return `${name} has no backfill`;
  const { runs, firstMs, lastMs } = backfill;
  const extent = period
    ? `for ${periodName(period, firstMs)} to ${periodName(period, lastMs)}`
    : `due from ${localText(firstMs, timeZone)} to ${localText(lastMs, timeZone)} ${timeZone}`;
  const step =
    state === "active" ? `to cancel: fanfold schedules cancel` : "it waits for: fanfold schedules resume";
  return `${name} backfills ${counted(runs, "run")}, ${extent}${leftOut ? `, and leaves out ${leftOut} that it has loaded (--yes runs all)` : ""}; ${step} ${name}`;
}

const marks: Readonly<Record<DueState, string>> = {
  succeeded: "+",
  warned: "!",
  failed: "x",
  cancelled: "c",
  missed: "-",
  waiting: "o",
  running: ">",
};

/** Returns a line for each month, with a column for each day. */
function calendarText(dueTimes: NonNullable<ScheduleSummary["dueTimes"]>, results: RunResults): string {
  if (dueTimes.length === 0) return "";
  const line = (title: string, cells: readonly string[]): string =>
    (title.padEnd(7) + cells.map((cell) => cell.padStart(3)).join("")).trimEnd();
  return [
    line(
      "DUE",
      Array.from({ length: 31 }, (_, index) => String(index + 1)),
    ),
    ...calendarMonths(dueTimes, results).map(({ month, days }) =>
      line(
        month,
        days.map(({ state }) => (state === undefined ? "" : marks[state])),
      ),
    ),
    Object.entries(marks)
      .map(([state, mark]) => `${mark} ${state}`)
      .join("   "),
  ].join("\n");
}

function missingText(name: string, dueTimes: NonNullable<ScheduleSummary["dueTimes"]>): string {
  const open = [...new Set(dueTimes.flatMap(({ isOpen, period, day }) => (isOpen ? (period ?? day) : [])))];
  const tries = dueTimes.flatMap(({ retryMs, period, day }) =>
    retryMs === undefined
      ? []
      : `${period ?? day} is tried again in ${durationText(Math.max(0, retryMs - Date.now()))}.`,
  );
  const more = open.length > namedMax ? ` and ${open.length - namedMax} more` : "";
  const missing = `Missing: ${open.slice(0, namedMax).join(", ")}${more}. To load: fanfold schedules run ${name} --from ${open[0]} --to ${open.at(-1)}`;
  return [...(open.length > 0 ? [missing] : []), ...tries.slice(0, namedMax)].join("\n");
}

function runsText(runs: readonly RunSummary[], results: RunResults): string {
  if (runs.length === 0) return "No runs yet.";
  const longestMs = Math.max(1, ...runs.map(({ durationMs }) => durationMs ?? 0));
  const rows = runs.map((run) => [
    run.jobId,
    run.period ?? new Date(run.dueMs).toISOString().replace(/\.\d+/, ""),
    results[run.jobId] ?? run.state,
    ...[run.newFiles, run.rows, run.files].map((count) => (count === null ? "-" : countText(count))),
    run.durationMs === null ? "-" : durationText(run.durationMs),
    "#".repeat(Math.ceil(((run.durationMs ?? 0) / longestMs) * barWidth)),
  ]);
  const [header, ...lines] = columns(
    ["RUN", "DUE", "RESULT", "NEW FILES", "ROWS OUT", "FILES OUT", "DURATION", ""],
    rows,
  ).split("\n");
  const noted = runs.flatMap((run, at) => [
    lines[at],
    ...runNotes(run).map((note) => note.replace(/^/gm, "  ")),
  ]);
  return [header, ...noted].join("\n");
}

export interface PolicyOptions {
  readonly catchUp?: boolean;
  /** Milliseconds. */
  readonly retryFor?: number;
}

export function policyOf({
  catchUp,
  retryFor,
}: PolicyOptions): Pick<ScheduleUpdate, "catchUp" | "retryForMs"> {
  return {
    ...(catchUp !== undefined && { catchUp }),
    ...(retryFor !== undefined && { retryForMs: retryFor }),
  };
}

interface SetOptions
  extends JobCommandOptions,
    PolicyOptions,
    Pick<ScheduleUpdate, "cron" | "timeZone" | "after"> {
  readonly secret?: readonly string[];
}

export async function setSchedule(name: string, options: SetOptions): Promise<void> {
  const { cron, timeZone, after, secret: secrets = [] } = options;
  const timing = {
    ...(cron !== undefined && { cron }),
    ...(timeZone !== undefined && { timeZone }),
    ...(after !== undefined && { after }),
  };
  printSchedule(
    await updateSchedule(name, { ...targetOf(options), ...timing, ...policyOf(options), secrets }),
    options.json,
  );
}

export async function actOnSchedule(
  action: ScheduleAction,
  name: string,
  options: JobCommandOptions & { readonly from?: string; readonly to?: string; readonly yes?: boolean },
): Promise<void> {
  const { from, to, yes = false } = options;
  const days = { ...(from !== undefined && { from }), ...(to !== undefined && { to }), yes };
  const schedule = await changeSchedule(name, action, { ...targetOf(options), ...days });
  if (options.json || action === "pause" || action === "resume") printSchedule(schedule, options.json);
  else if (from !== undefined) process.stdout.write(`${backfillText(schedule)}\n`);
  else if (action === "cancel")
    process.stdout.write(
      `${name} starts no more runs of a backfill${schedule.backfill ? `; ${schedule.lastRun?.jobId} continues` : ""}\n`,
    );
  else process.stdout.write(action === "run" ? `${schedule.lastRun?.jobId}\n` : `${name} deleted\n`);
  for (const follower of action === "delete" ? (schedule.followers ?? []) : [])
    printWarning({
      code: "SETUP_PROBLEM",
      text: `${follower} follows ${name}, so it no longer runs. See: fanfold schedules set --help`,
    });
}

export function printSchedule(schedule: ScheduleSummary, isJson: boolean): void {
  const { name, state, timeZone, after } = schedule;
  const when = after === undefined ? `${nextText(schedule)} ${timeZone}` : `after ${after}`;
  const next = state === "active" ? `next run ${when}` : `continue with: fanfold schedules resume ${name}`;
  if (isJson) printJson(schedule);
  else process.stdout.write(`${terminalSafe(`${name} ${stateText(schedule)}, ${next}`)}\n`);
}

function stateText({ state, pausedBy }: ScheduleSummary): string {
  return state === "paused" ? `paused by ${pausedBy}` : state === "revoked" ? "owner revoked" : state;
}

/** Returns the next due time in the schedule's own time zone. */
function nextText({ nextMs, timeZone }: ScheduleSummary): string {
  if (nextMs === null) return "-";
  const text = localText(nextMs, timeZone);
  return nextMs < Date.now() - 2_000 ? `${text} (waiting)` : text;
}

function localText(ms: number, timeZone: string): string {
  // Swedish has the order of ISO 8601.
  return new Date(ms).toLocaleString("sv", { timeZone });
}
