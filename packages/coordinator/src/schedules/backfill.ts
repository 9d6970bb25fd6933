/** Finds the due times of a backfill, leaves out those that are loaded, and refuses one that is probably a mistake. */
import { FanfoldError } from "@fanfold/job";
import type { BackfillDays } from "@fanfold/protocol";
import {
  type JobTable,
  outcomeAt,
  outputEffectsOf,
  queuedDueTimesMax,
  type Schedule,
  withRecord,
} from "@fanfold/scheduler";
import { dueTimesOf } from "./due-calendar.js";
import { type DueTimes, dayMs } from "./due-times.js";
import { laterThanBackfill, needsConfirmation, overwriteBetweenRuns, usesDueTime } from "./newer-results.js";
import { Periods } from "./periods.js";
import { dueTimeParam, paramsOf } from "./run-params.js";

const usage = (message: string): FanfoldError => new FanfoldError("USAGE", message);

/** @throws `USAGE`, `LIMIT_EXCEEDED` */
export function backfillTimes(
  schedule: Schedule,
  days: BackfillDays,
  table: JobTable,
  nowMs: number,
): { readonly dueTimes: number[]; readonly leftOut: number } {
  const times = dueTimesOf(schedule, table);
  if (times === undefined)
    throw usage(`${schedule.name} follows a schedule that is deleted, so it has no due times.`);
  const [all, { from, to }] = [(times.periods ? periodsIn : timesIn)(days, times, nowMs), days];
  if (all.length === 0) throw usage(`${schedule.name} has not been due from ${from} to ${to}.`);
  if (all.length > queuedDueTimesMax) {
    const message = `A backfill can have ${queuedDueTimesMax} runs, and ${schedule.name} was due more often from ${from} to ${to}. Ask for fewer days.`;
    throw new FanfoldError("LIMIT_EXCEEDED", message);
  }
  if (days.isConfirmed) return { dueTimes: all, leftOut: 0 };
  // A due time that has only probably run is not left out, but refused below.
  const done = new Set(
    times.periods
      ? all.filter((dueMs) => isDone(schedule, dueMs))
      : addedTimes(schedule, all, times, table).filter((dueMs) => isDone(schedule, dueMs)),
  );
  if (times.periods && done.size === all.length)
    throw usage(
      `${schedule.name} has every period from ${from} to ${to}. To run them again, add --yes${schedule.spec.options.once ? "; only an output that has lost their keys then takes rows" : ""}.`,
    );
  const dueTimes = done.size === all.length ? all : all.filter((dueMs) => !done.has(dueMs));
  for (const each of [schedule, ...table.schedules.allAfter(schedule.name)]) {
    // A follower that ignores its due time does what it does after any other run.
    if (each !== schedule && !usesDueTime(each.spec)) continue;
    const harm = harmOf(each, dueTimes, times, table, nowMs);
    const who = each === schedule ? each.name : `${each.name}, which follows ${each.after},`;
    if (harm !== undefined) throw needsConfirmation(`${who} ${harm}`, "run the backfill");
  }
  return { dueTimes, leftOut: all.length - dueTimes.length };
}

function timesIn({ from, to }: BackfillDays, times: DueTimes, nowMs: number): number[] {
  for (const day of [from, to])
    if (!isDate(day)) throw usage(`${JSON.stringify(day)} is not a date such as 2027-03-01.`);
  if (from > to) throw usage(`The backfill would begin on ${from}, after its end on ${to}.`);
  if (to > times.dayOf(nowMs))
    throw usage(`${to} is in the future. In the schedule's time zone, today is ${times.dayOf(nowMs)}.`);
  const endMs = times.startOf(new Date(Date.parse(to) + dayMs).toISOString().slice(0, 10));
  return times.between(times.startOf(from), Math.min(nowMs + 1, endMs), queuedDueTimesMax + 1);
}

/** Returns the complete periods that overlap the range, whose ends may be hours, days or months. */
function periodsIn({ from, to }: BackfillDays, times: DueTimes, nowMs: number): number[] {
  const [[startMs], [lastMs, endMs]] = [from, to].map((name) => {
    const { unit, dueMs = 0 } = Periods.parse(name) ?? {};
    if (unit === undefined)
      throw usage(`${JSON.stringify(name)} is not a period such as 2027-03, 2027-03-01 or 2027-03-01T14.`);
    const own = new Periods(unit, times);
    return [own.startOf(dueMs), own.endOf(dueMs)];
  }) as [[number, number], [number, number]];
  if (startMs >= endMs) throw usage(`The backfill would begin with ${from}, after its end with ${to}.`);
  const periods = times.periods!;
  const [last, all] = [Math.min(periods.at(endMs - 1), periods.before(nowMs)), [] as number[]];
  if (periods.at(lastMs) > last)
    throw usage(
      `${to} is not over yet. The latest complete period is ${periods.nameOf(periods.before(nowMs))}.`,
    );
  for (
    let dueMs = periods.at(startMs);
    dueMs <= last && all.length <= queuedDueTimesMax;
    dueMs = periods.shifted(dueMs, 1)
  )
    all.push(dueMs);
  return all;
}

function isDone(schedule: Schedule, dueMs: number): boolean {
  return ["succeeded", "running"].includes(outcomeAt(schedule, dueMs)?.state ?? "");
}

/** Whether the regular run of a due time would only repeat rows, because they were loaded by hand or before the times changed. */
export function isPublished(schedule: Schedule, dueMs: number, times: DueTimes): boolean {
  if (times.periods) return outcomeAt(schedule, dueMs)?.state === "succeeded";
  if (!outputEffectsOf(schedule.spec).includes("adds") || !(dueTimeParam in paramsOf(schedule.spec)))
    return false;
  const day = times.dayOf(dueMs);
  const isOnDay = (ms: number | null): boolean => ms !== null && times.dayOf(ms) === day;
  const others = (schedule.outcomes ?? []).filter(
    (each) => Math.abs(each.dueMs - dueMs) < 2 * dayMs && !each.isByHand && isOnDay(each.dueMs),
  );
  // Only a schedule with one run a day, before and after the change, says what its runs stand for.
  const isDaily =
    others.length === 1 && times.next(times.startOf(day) - 1) === dueMs && !isOnDay(times.next(dueMs));
  // The job may take its day in UTC, so the two runs must be on one day there too.
  const isSameDay = isDaily && Math.floor(others[0]!.dueMs / dayMs) === Math.floor(dueMs / dayMs);
  return (isSameDay ? others[0] : outcomeAt(schedule, dueMs))?.hasPublished === true;
}

function isDate(text: string): boolean {
  const ms = /^(19[7-9]|[2-9]\d\d)\d-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN;
  return ms > dayMs && new Date(ms).toISOString().startsWith(text);
}

function harmOf(
  schedule: Schedule,
  dueTimes: readonly number[],
  times: DueTimes,
  table: JobTable,
  nowMs: number,
): string | undefined {
  if (schedule.spec.options.loading !== undefined)
    return "loads each file once with newFiles(), so its first run would take the files of all days";
  const overwrite = overwriteBetweenRuns(schedule.spec);
  const laterMs = overwrite === undefined ? undefined : laterThanBackfill(schedule, dueTimes, table, nowMs);
  if (laterMs !== undefined)
    return `${overwrite}, so an old run could undo the changes of ${times.nameOfRun(laterMs)}`;
  const again = addedTimes(schedule, dueTimes, times, table);
  if (again.length > 0) {
    const others = again.length === 1 ? "" : ` and ${again.length - 1} more of these due times`;
    return `adds rows, and has already run for ${times.dayOf(again[0]!)}${others}, so it would add them again`;
  }
  const { unrecordedUntilMs = 0 } = withRecord(schedule);
  return outputEffectsOf(schedule.spec).includes("adds") && dueTimes[0]! <= unrecordedUntilMs
    ? `adds rows, and the cluster does not know which due times up to ${times.dayOf(unrecordedUntilMs)} have run, so it could add them again`
    : undefined;
}

/** Returns the due times whose rows the schedule has added, or may have. */
function addedTimes(
  schedule: Schedule,
  dueTimes: readonly number[],
  times: DueTimes,
  table: JobTable,
): number[] {
  if (!outputEffectsOf(schedule.spec).includes("adds")) return [];
  const { outcomes = [] } = schedule;
  // A run that was started by hand has a due time of its own, but probably the same rows as that of its day.
  const byHand = new Set(
    [...table.jobs()].flatMap(({ spec, committedMs, isFinished }) => {
      const { name, dueMs = 0 } = spec.schedule ?? {};
      const isOther = name === schedule.name && outcomeAt(schedule, dueMs) === undefined;
      return isOther && (committedMs !== null || !isFinished) ? times.dayOf(dueMs) : [];
    }),
  );
  const hasRun = new Set(
    outcomes.flatMap(({ dueMs, hasPublished, state }) => (hasPublished || state === "running" ? dueMs : [])),
  );
  // So has a run from before a change of the times. Its job may have taken the day in UTC, or in the schedule's zone.
  const former = [...hasRun].filter((dueMs) => times.next(dueMs - 1) !== dueMs);
  const days = new Set([...byHand, ...former.map((dueMs) => times.dayOf(dueMs))]);
  const utcDays = new Set(former.map((dueMs) => Math.floor(dueMs / dayMs)));
  return dueTimes.filter(
    (dueMs) => hasRun.has(dueMs) || days.has(times.dayOf(dueMs)) || utcDays.has(Math.floor(dueMs / dayMs)),
  );
}
