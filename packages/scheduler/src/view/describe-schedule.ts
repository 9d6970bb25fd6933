/** A schedule's summary: plain data for `fanfold schedules`, the web page and metrics. */
import { catchesUp, openDueTimes } from "../table/due-queue.js";
import type { PeriodUnit } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";
import { type Schedule, scheduleStateOf } from "../table/schedule-list.js";
import { shownState } from "./describe-job.js";
import type { RunSummary } from "./describe-runs.js";
import type { ShownJobState } from "./job-summary.js";

/** One due time of a schedule. */
export interface DueTimeSummary {
  readonly dueMs: number;
  /** Its date in the schedule's time zone, such as `2027-03-01`. */
  readonly day: string;
  /** A due time is `missed` if it was skipped, and `waiting` until its run or its next try starts. A cancelled run counts as `failed`. */
  readonly state: "succeeded" | "failed" | "missed" | "waiting" | "running";
  /** The name of its period, if the schedule has periods. `day` is then the first day of that. */
  readonly period?: string;
  /** The time of its next try, while it waits for one. */
  readonly retryMs?: number;
  /** Set if its rows are missing, and no run is planned for it. */
  readonly isOpen?: true;
  /** Its latest run, which may have left the history. */
  readonly jobId?: string;
}

/** A schedule of a cluster. Times are in milliseconds since 1970. */
export interface ScheduleSummary {
  readonly name: string;
  /** Empty if `after` is set. */
  readonly cron: string;
  readonly timeZone: string;
  /** The schedule whose successes start this one's runs. */
  readonly after?: string;
  /** Set if the schedule in `after` has been deleted. */
  readonly isOrphaned?: true;
  /** The schedules that follow this one; absent if there are none. */
  readonly followers?: readonly string[];
  /** The names of its secrets; absent if there are none, and `null` if the coordinator lacks them, as after a restore. */
  readonly secrets?: readonly string[] | null;
  /** The latest 100 runs in the history, newest first. Only `getSchedule` sets this. */
  readonly runs?: readonly RunSummary[];
  /** The latest 400 due times and all that wait, oldest first. Only `getSchedule` sets this. */
  readonly dueTimes?: readonly DueTimeSummary[];
  /** The runs of backfills that have not ended, with their first and last due times; absent if there are none. */
  readonly backfill?: { readonly runs: number; readonly firstMs: number; readonly lastMs: number };
  /** Set if each run is for one such period. */
  readonly period?: PeriodUnit;
  /** The number of failed and missed due times that no later run makes up for; absent if there are none. */
  readonly open?: number;
  /** In the answer to a backfill: how many of its due times are loaded already, and so do not run. */
  readonly leftOut?: number;
  readonly catchUp?: true;
  readonly retryForMs?: number;
  /** The name in the job's definition. */
  readonly job: string;
  readonly out: string | null;
  readonly owner: string;
  /** `revoked` means that the owner's access was revoked. Such a schedule starts no runs until it is resumed. */
  readonly state: "active" | "paused" | "revoked";
  readonly pausedBy: string | null;
  readonly createdMs: number;
  /** The next due time, which is in the past while its run waits for another job; `null` unless the schedule is active. */
  readonly nextMs: number | null;
  /** The latest run; `null` if there is none, or if it has left the history. */
  readonly lastRun: { readonly jobId: string; readonly state: ShownJobState } | null;
  readonly lastSuccessMs: number | null;
  /** With `newRows()`: the rows that were not loaded after the latest run that could tell. */
  readonly rowsBehind?: number;
}

export function describeSchedule(schedule: Schedule, table: JobTable): ScheduleSummary {
  const { name, cron, timeZone, after, spec, createdMs, pausedBy = null, lastSuccessMs = null } = schedule;
  const state = scheduleStateOf(schedule, table.access);
  const last = table.job(schedule.lastJobId ?? "");
  const followers = table.schedules.followersOf(name).map((each) => each.name);
  const { queue = [], current, retryForMs } = schedule;
  const filled = [...queue, ...(current ? [current] : [])].flatMap(({ isBackfill, dueMs }) =>
    isBackfill ? dueMs : [],
  );
  const [open, { period }] = [openDueTimes(schedule).length, spec.options];
  return {
    name,
    cron,
    timeZone,
    ...(after !== undefined && { after }),
    ...(after !== undefined && !table.schedules.get(after) && { isOrphaned: true as const }),
    ...(followers.length > 0 && { followers }),
    ...(filled.length > 0 && {
      backfill: { runs: new Set(filled).size, firstMs: Math.min(...filled), lastMs: Math.max(...filled) },
    }),
    ...(period && { period }),
    ...(open > 0 && { open }),
    ...(catchesUp(schedule) && { catchUp: true as const }),
    ...(retryForMs ? { retryForMs } : {}),
    job: spec.name,
    out: spec.out,
    owner: spec.owner ?? "",
    state,
    pausedBy,
    createdMs,
    nextMs: state === "active" ? schedule.nextMs : null,
    lastRun: last === undefined ? null : { jobId: last.id, state: shownState(last.state) },
    lastSuccessMs,
    ...(schedule.rowsBehind !== undefined && { rowsBehind: schedule.rowsBehind }),
  };
}
