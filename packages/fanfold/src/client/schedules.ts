/** Creates, lists and changes the schedules of a cluster. */

import { randomUUID } from "node:crypto";
import { DueTimes, dueTimeParam, paramsOfRun } from "@fanfold/coordinator";
import {
  checkOptions,
  FanfoldError,
  type OptionNames,
  shownOption,
  type Warning,
  type WarningOptions,
} from "@fanfold/job";
import {
  type BackfillDays,
  type ScheduleAction,
  type ScheduleRequest,
  scheduleActions,
} from "@fanfold/protocol";
import type { RunPolicy, ScheduleSummary } from "@fanfold/scheduler";
import { temporaryFolder } from "@fanfold/tables";
import { warnCaller } from "../process-warnings.js";
import { sealedSecretsOf, type Upload } from "../submission/brought.js";
import { bundleJob, pathOf } from "../submission/bundle-job.js";
import { prepareRuns } from "../submission/prepare-runs.js";
import { type Prepared, type SubmitOptions, submitOptions } from "../submission/submission.js";
import { type ClientOptions, clientOptions, targetIn } from "./coordinator-client.js";
import { checkScheduledTables } from "./scheduled-tables.js";
import { forCluster } from "./unshared-files.js";
import { broughtFor, withStored } from "./uploads.js";

export interface ScheduleOptions extends SubmitOptions, ClientOptions {
  /** The due times, as a cron expression: `"30 2 * * *"` is every day at 02:30. A sixth field in front gives seconds. */
  readonly cron: string;
  /** The schedule's name. A schedule of that name is replaced. Default: the job's name. */
  readonly name?: string;
  /** The time zone of `cron`, such as `"Europe/Berlin"`. Default: UTC. */
  readonly timeZone?: string;
  /**
   * Makes each run one for the last hour, day or month that is complete in `timeZone`. It gets the parameters `period`, `periodStart`
   * and `periodEnd`. An append takes each period once, and an empty value in `partition` stands for the period.
   */
  readonly period?: "hour" | "day" | "month";
  /** A run fails as late until the folder of each input that depends on its period or due time has this file, such as `_SUCCESS`. */
  readonly waitFor?: string;
  /** Makes up every due time that an outage or a long run has passed, oldest first. Default: true if the job appends by its due time, or reads a path or period of its own in each run, and replaces no whole output. */
  readonly catchUp?: boolean;
  /** Tries a run that has failed and published nothing again, with growing pauses, for this long after its first start. Default: 0. */
  readonly retryForMs?: number;
  /** The output folder. Every run writes there, so `force`, `mode` or `incremental` is required too. */
  readonly out: string;
}

/** The options of a schedule that follows another. */
export interface FollowerOptions extends Omit<ScheduleOptions, "cron" | "timeZone"> {
  /** The schedule whose successes start the runs. A run gets the due time of the run that has succeeded. */
  readonly after: string;
}

/** The changes of `updateSchedule`. The `secrets` are added to the schedule's, and replace those of the same name. */
export interface ScheduleUpdate
  extends ClientOptions,
    Partial<
      Pick<
        ScheduleOptions & FollowerOptions,
        "cron" | "timeZone" | "after" | "secrets" | "catchUp" | "retryForMs"
      >
    > {}

/** The days of a backfill, as in `changeSchedule(name, "run", { ...cluster, from, to })`. */
export interface BackfillOptions extends ClientOptions {
  /** The first day, such as `"2027-03-01"`, in the schedule's time zone. With periods, it may also name a month or an hour. */
  readonly from?: string;
  /** The last day, which is included. */
  readonly to?: string;
  /** Allows a run or backfill that could add a day's rows again, or replace a whole output with an old day. */
  readonly yes?: boolean;
}

type GivenTiming = Pick<ScheduleUpdate, "cron" | "timeZone" | "after">;
type AnyOptions = ScheduleOptions | FollowerOptions;

const timingOptions: OptionNames<GivenTiming> = {
  cron: ["schedule"],
  timeZone: ["timezone", "tz"],
  after: [],
};
const policyOptions: OptionNames<RunPolicy> = { catchUp: [], retryForMs: ["retryFor"] };
const updateOptions: OptionNames<ScheduleUpdate> = {
  ...clientOptions,
  ...policyOptions,
  ...timingOptions,
  secrets: ["secret"],
};
const scheduleOptions: OptionNames<ScheduleOptions & FollowerOptions> = {
  ...submitOptions,
  ...clientOptions,
  ...timingOptions,
  ...policyOptions,
  period: [],
  waitFor: [],
  name: [],
};

/**
 * Makes a cluster run a job at the times of a cron expression, or `after` each success of another schedule. Runs never
 * overlap. The job gets its due time as the parameter `dueTime`, in ISO 8601. Resolves when the schedule is stored.
 *
 * @throws `USAGE` for an invalid expression or a circle; `SCHEDULE_UNKNOWN` for `after`;
 *   `NOT_OWNER` if another user has a schedule of that name; `LIMIT_EXCEEDED`;
 *   the errors of `submitJob`.
 */
export async function scheduleJob(
  module: URL | string,
  options: ScheduleOptions | FollowerOptions,
): Promise<ScheduleSummary> {
  const jobFile = pathOf(module);
  checkOptions("scheduleJob", options, scheduleOptions, "USAGE");
  const timing = { cron: "", timeZone: "UTC", ...checkedTiming(options) };
  if (timing.cron === "" && timing.after === undefined) throw new FanfoldError("USAGE", cronText);
  checkSchedule(options);
  const policy = policyIn(options);
  const times = new DueTimes({ ...timing, cron: timing.cron || "* * * * *" }, options.period);
  const firstMs = timing.after === undefined ? times.first(Date.now()) : Date.now();
  if (timing.after === undefined) warnCaller(skippedPeriods(times, firstMs), options);
  const [target, secrets] = [targetIn(options), sealedSecretsOf(options)];
  using temporary = temporaryFolder("fanfold-submit-");
  const dir = temporary.path;
  const params = { ...options.params, ...paramsOfRun(times.runOf(firstMs), times) };
  const own = await prepareRuns(await bundleJob(jobFile, { ...options, params }), options, {
    dir,
    firstMs,
    times,
  });
  const { name = own.spec.name } = options;
  const before = (await listSchedules(target)).find((each) => each.name === name);
  if (options.name === undefined) checkSameOutput(own, before);
  await checkScheduledTables(own, options);
  const brought = await broughtFor(target, own.bundle, options, { dir, isForLater: true });
  const { bundle, fields } = brought.finish();
  const prepared = await forCluster(
    { ...own, bundle, spec: { ...own.spec, ...fields, ...secrets.fields } },
    options,
    target,
  );
  if (prepared.bundle !== bundle)
    warnCaller(
      [
        {
          code: "SETUP_PROBLEM",
          text: "The workers cannot access an input, so it is stored with the schedule. Every run reads it as it is now.",
        },
      ],
      options,
    );
  const uploads = [...brought.uploads, prepared.bundle, ...secrets.uploads];
  const schedule = (
    await ask(target, { type: "setSchedule", name, ...timing, ...policy, spec: prepared.spec }, uploads)
  )[0]!;
  const lost = before?.secrets?.filter((each) => !schedule.secrets?.includes(each)) ?? [];
  if (lost.length > 0)
    warnCaller(
      [
        {
          code: "SETUP_PROBLEM",
          text: `The schedule ${name} no longer has ${lost.join(", ")}. To add a secret again: fanfold schedules set ${name} --secret ${lost.join(" --secret ")}`,
        },
      ],
      options,
    );
  const reset = [
    before?.catchUp && !schedule.catchUp && options.catchUp === undefined && "--catch-up",
    before?.retryForMs && !schedule.retryForMs && "--retry-for",
    before &&
      before.timeZone !== "UTC" &&
      schedule.timeZone === "UTC" &&
      !schedule.after &&
      `--time-zone ${before.timeZone}`,
  ].filter(Boolean);
  const text = `The schedule ${name} no longer has ${reset.join(", ")}, because a submission replaces all settings.`;
  if (reset.length > 0) warnCaller([{ code: "SETUP_PROBLEM", text }], options);
  return schedule;
}

/** Gives advice if the times leave out a period among the first runs. */
function skippedPeriods(times: DueTimes, firstMs: number): Warning[] {
  const { periods } = times;
  if (periods === undefined) return [];
  const runs = times.between(firstMs, Number.POSITIVE_INFINITY, 32).map((ms) => times.runOf(ms));
  const before = runs.slice(0, -1).find((dueMs, n) => runs[n + 1] !== periods.shifted(dueMs, 1));
  if (before === undefined) return [];
  const name = periods.nameOf(periods.shifted(before, 1));
  return [
    {
      code: "SETUP_PROBLEM",
      text: `These times start no run for ${name}, and it will not count as missing. For all periods, --cron needs a time in every ${periods.unit}.`,
    },
  ];
}

/** Returns the schedules of a cluster. @throws `NO_COORDINATOR`, `UNAUTHORIZED` */
export function listSchedules(target: ClientOptions): Promise<readonly ScheduleSummary[]> {
  return ask(target, { type: "listSchedules" });
}

/** Returns a schedule with its latest `runs`. @throws `SCHEDULE_UNKNOWN` */
export async function getSchedule(name: string, target: ClientOptions): Promise<ScheduleSummary> {
  checkName(name);
  return (await ask(target, { type: "getSchedule", name }))[0]!;
}

/**
 * Changes the times, secrets, `catchUp` or `retryForMs` of a schedule. It keeps its code, its owner, and all that is not given.
 *
 * @throws `USAGE`, `SCHEDULE_UNKNOWN`, `NOT_OWNER`
 */
export async function updateSchedule(name: string, options: ScheduleUpdate): Promise<ScheduleSummary> {
  checkName(name);
  checkOptions("updateSchedule", options, updateOptions, "USAGE");
  const { fields, uploads } = sealedSecretsOf(options);
  const changes = { ...checkedTiming(options), ...policyIn(options), ...fields };
  if (Object.keys(changes).length === 0)
    throw new FanfoldError(
      "USAGE",
      "There is nothing to change. Add --cron, --time-zone, --after, --catch-up, --retry-for or --secret.",
    );
  return (await ask(options, { type: "updateSchedule", name, ...changes }, uploads))[0]!;
}

/**
 * Pauses, resumes or deletes a schedule, or starts a run of it now. A run that has started continues. Resolves with
 * the schedule; after `"run"`, its `lastRun` is the new job. If the schedule appends, that run is for the latest due time.
 *
 * With `from` and `to`, `"run"` starts a backfill instead: one run for each due time of those days, oldest first. The schedule's
 * `backfill` gives its extent, and `"cancel"` drops the runs that have not started.
 *
 * @throws `SCHEDULE_UNKNOWN`; `NOT_OWNER`; `OUTPUT_BUSY` for a single run while another has not ended; `USAGE` and `LIMIT_EXCEEDED` for a backfill.
 */
export async function changeSchedule(
  name: string,
  action: ScheduleAction,
  target: BackfillOptions,
): Promise<ScheduleSummary> {
  checkName(name);
  if (!scheduleActions.includes(action))
    throw new FanfoldError(
      "USAGE",
      `The action must be one of ${scheduleActions.join(", ")}, not ${shownOption(action)}.`,
    );
  const backfill = action === "run" ? daysIn(target) : undefined;
  const request = { type: "changeSchedule", name, action, key: randomUUID() } as const;
  const confirmed = action === "run" && target.yes === true && ({ isConfirmed: true } as const);
  return (await ask(target, { ...request, ...(backfill ? { backfill } : confirmed) }))[0]!;
}

/** @throws `USAGE` */
function daysIn({ from, to, yes }: BackfillOptions): BackfillDays | undefined {
  if (from === undefined && to === undefined) return undefined;
  if ([from, to].every((day) => typeof day === "string" && /^\d{4}-\d\d(?:-\d\d(?:T\d\d)?)?$/.test(day)))
    return { from: from!, to: to!, isConfirmed: yes === true };
  const message = `A backfill needs two dates as text, as in --from 2027-03-01 --to 2027-03-31, not ${shownOption(from)} and ${shownOption(to)}.`;
  throw new FanfoldError("USAGE", message);
}

/** The longest time for which a run is tried again. */
const retryForMsMax: number = 366 * 24 * 3_600_000;

/** @throws `USAGE` */
function policyIn({ catchUp, retryForMs }: RunPolicy): { readonly policy?: RunPolicy } {
  if (catchUp !== undefined && typeof catchUp !== "boolean")
    throw new FanfoldError("USAGE", `catchUp must be true or false, not ${shownOption(catchUp)}.`);
  if (
    retryForMs !== undefined &&
    !(Number.isInteger(retryForMs) && retryForMs >= 0 && retryForMs <= retryForMsMax)
  )
    throw new FanfoldError(
      "USAGE",
      `--retry-for must be from 0 ms to a year, not ${shownOption(retryForMs)}.`,
    );
  const policy = {
    ...(catchUp !== undefined && { catchUp }),
    ...(retryForMs !== undefined && { retryForMs }),
  };
  return Object.keys(policy).length === 0 ? {} : { policy };
}

function ask(
  target: ClientOptions,
  request: ScheduleRequest,
  uploads: readonly Upload[] = [],
): Promise<readonly ScheduleSummary[]> {
  return withStored(targetIn(target), uploads, async (link) => {
    const result = await link.request(request);
    if (result.type === "schedules") return result.schedules;
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${result.type}.`);
  });
}

const cronText = 'cron must be an expression such as "30 2 * * *".';

/** Returns the options that are given. @throws `USAGE` */
function checkedTiming({ cron, timeZone, after, ...options }: GivenTiming & WarningOptions): GivenTiming {
  if (after !== undefined) {
    checkName(after);
    if ((cron ?? timeZone) === undefined) return { after };
    throw new FanfoldError("USAGE", "--after cannot be used with --cron or --time-zone.");
  }
  if (cron !== undefined && (typeof cron !== "string" || cron.length > 1_000))
    throw new FanfoldError("USAGE", cronText);
  const { warning } = new DueTimes({ cron: cron ?? "* * * * *", timeZone: timeZone ?? "UTC" });
  if (warning !== undefined) warnCaller([{ code: "SETUP_PROBLEM", text: warning }], options);
  return { ...(cron !== undefined && { cron }), ...(timeZone !== undefined && { timeZone }) };
}

/** @throws `USAGE` */
function checkSchedule(options: AnyOptions): void {
  const { name, out, force, mode, incremental, reload, once, period, waitFor, params = {} } = options;
  const refusal = (message: string): FanfoldError => new FanfoldError("USAGE", message);
  if (name !== undefined) checkName(name);
  if (out === undefined) throw refusal("A schedule needs an output folder.");
  if (force !== true && mode === undefined && incremental !== true)
    throw refusal(
      `Every run of a schedule writes to ${out}, so all but the first would fail. Add --force, --incremental or --mode.`,
    );
  if (reload !== undefined)
    throw refusal("Every run of a schedule would load the files of --reload again. Submit that job once.");
  if (options.recover !== undefined)
    throw refusal("--recover answers the refusal of one run. Submit that job once.");
  if (once !== undefined) throw refusal("A schedule gives each run its own key, so leave out --once.");
  if (period !== undefined && !["hour", "day", "month"].includes(period))
    throw refusal(`The period must be hour, day or month, not ${shownOption(period)}.`);
  if (waitFor !== undefined && (typeof waitFor !== "string" || !/^(?!\.\.?$)[^/\\]+$/.test(waitFor)))
    throw refusal(`--wait-for takes the name of a file, such as _SUCCESS, not ${shownOption(waitFor)}.`);
  const taken = [dueTimeParam, ...(period ? ["period", "periodStart", "periodEnd"] : [])].find(
    (each) => each in params,
  );
  if (taken !== undefined) throw refusal(`The parameter ${taken} cannot be set: each run gets its own.`);
}

function checkName(name: string): void {
  if (typeof name === "string" && /^\w[\w.-]{0,99}$/.test(name)) return;
  throw new FanfoldError(
    "USAGE",
    `The name of a schedule can have up to 100 letters, digits, '.', '_' and '-', so it cannot be ${shownOption(name)}.`,
  );
}

/** Keeps a second schedule of one job from replacing the first by accident. @throws `USAGE` */
function checkSameOutput({ spec }: Prepared, other: ScheduleSummary | undefined): void {
  if (other === undefined || other.out === spec.out) return;
  const message = `The schedule ${other.name} writes to ${other.out}. Give this one another --name, or replace that one with --name ${other.name}.`;
  throw new FanfoldError("USAGE", message);
}
