/** Lists the due times of a schedule with their states. */
import {
  catchesUp,
  type DueTimeSummary,
  type JobTable,
  openDueTimes,
  type Schedule,
  scheduleStateOf,
} from "@fanfold/scheduler";
import { DueTimes } from "./due-times.js";
import { recordedAs } from "./run-keys.js";

/** The most due times of one outage or pause that are listed as missed, so that they cannot crowd out the others. */
const missedMax = { times: 100, periods: 400 } as const;

/** Returns the times of a schedule or, if it follows others, of the first of those; `undefined` if that one is deleted. */
export function dueTimesOf(schedule: Schedule, table: JobTable): DueTimes | undefined {
  if (schedule.after === undefined) return new DueTimes(schedule, schedule.spec.options.period);
  const followed = table.schedules.get(schedule.after);
  return followed && dueTimesOf(followed, table);
}

/** Like `dueTimesOf`, but the due times of a follower whose schedule is deleted stand for themselves. */
export function timesOfRuns(schedule: Schedule, table: JobTable): DueTimes {
  return dueTimesOf(schedule, table) ?? new DueTimes({ cron: "* * * * *", timeZone: "UTC" });
}

/** Returns the due times before `endMs` that have not had their regular run. */
export function overdueTimes(schedule: Schedule, endMs: number, countMax?: number): number[] {
  const { after, nextMs } = schedule;
  if (after !== undefined || nextMs === null || nextMs >= endMs) return [];
  const times = new DueTimes(schedule, schedule.spec.options.period);
  return times
    .between(nextMs, endMs, countMax ?? missedMax[times.periods ? "periods" : "times"])
    .map((ms) => recordedAs(schedule, ms, times));
}

export function calendarOf(schedule: Schedule, table: JobTable, nowMs: number): DueTimeSummary[] {
  const { name, outcomes = [], queue = [], nextMs } = schedule;
  const known = new Map<number, Omit<DueTimeSummary, "dueMs" | "day">>();
  const isActive = scheduleStateOf(schedule, table.access) === "active";
  const overdue = overdueTimes(schedule, nowMs);
  for (const dueMs of overdue)
    known.set(dueMs, {
      state: isActive && (catchesUp(schedule) || dueMs === overdue.at(-1)) ? "waiting" : "missed",
    });
  // The history also has the runs that were started by hand, or by an earlier release.
  for (const { id: jobId, spec, state, isFinished } of table.jobs())
    if (spec.schedule?.name === name && spec.out === schedule.spec.out)
      known.set(spec.schedule.dueMs, {
        state: state === "succeeded" ? state : isFinished ? "failed" : "running",
        jobId,
      });
  for (const { dueMs, state, jobId } of outcomes) known.set(dueMs, { state, ...(jobId && { jobId }) });
  const followed = schedule.after !== undefined && nextMs !== null ? [{ dueMs: nextMs }] : [];
  for (const { dueMs } of followed) known.set(dueMs, { ...known.get(dueMs), state: "waiting" });
  for (const { dueMs, retry } of queue)
    known.set(dueMs, { ...known.get(dueMs), state: "waiting", ...(retry && { retryMs: retry.atMs }) });
  for (const dueMs of openDueTimes(schedule)) known.set(dueMs, { ...known.get(dueMs)!, isOpen: true });
  const times = timesOfRuns(schedule, table);
  return [...known]
    .sort(([a], [b]) => a - b)
    .map(([dueMs, each]) => ({
      dueMs,
      day: times.dayOfRun(dueMs),
      ...(times.periods && { period: times.nameOfRun(dueMs) }),
      ...each,
    }));
}
