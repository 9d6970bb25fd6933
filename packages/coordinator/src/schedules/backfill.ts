/** Finds the due times of a backfill, leaves out those that are loaded, and refuses one that is probably a mistake. */
import { FanfoldError } from "@fanfold/job";
import type { BackfillDays } from "@fanfold/protocol";
import { appends, type JobTable, outcomeAt, queuedDueTimesMax, type Schedule } from "@fanfold/scheduler";
import { dueTimesOf } from "./due-calendar.js";
import { type DueTimes, dayMs } from "./due-times.js";
import { laterThanBackfill, needsConfirmation, overwriteBetweenRuns, usesDueTime } from "./newer-results.js";
import { Periods } from "./periods.js";
import { doublingOf, isFinal, recordedAs } from "./run-keys.js";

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
  const [{ name, spec }, { from, to, isConfirmed }] = [schedule, days];
  const all = times.periods
    ? periodsIn(days, times, nowMs)
    : timesIn(days, times, nowMs).map((ms) => recordedAs(schedule, ms, times));
  if (all.length === 0) throw usage(`${name} has not been due from ${from} to ${to}.`);
  if (all.length > queuedDueTimesMax) {
    const message = `A backfill can have ${queuedDueTimesMax} runs, and ${name} was due more often from ${from} to ${to}. Ask for fewer days.`;
    throw new FanfoldError("LIMIT_EXCEEDED", message);
  }
  const isLeftOut = isConfirmed ? isFinal : times.periods || appends(spec) ? isDone : () => false;
  const dueTimes = all.filter((dueMs) => !isLeftOut(schedule, dueMs));
  if (dueTimes.length === 0) {
    const has = `${name} has every ${times.periods ? "period" : "due time"} from ${from} to ${to}`;
    if (isConfirmed)
      throw usage(
        `${has}, from runs without keys. To add such rows again, submit the job without a schedule.`,
      );
    const effect = spec.options.once
      ? ", and only an output that lacks their keys would take rows"
      : appends(spec)
        ? ", so it would add their rows again"
        : "";
    throw needsConfirmation(has + effect, "run them");
  }
  const chosen = { dueTimes, leftOut: all.length - dueTimes.length };
  if (isConfirmed) return chosen;
  for (const each of [schedule, ...table.schedules.allAfter(name)]) {
    // A follower that ignores its due time does what it does after any other run.
    if (each !== schedule && !usesDueTime(each.spec)) continue;
    const harm = harmOf(each, dueTimes, times, table, nowMs);
    const who = each === schedule ? name : `${each.name}, which follows ${each.after},`;
    if (harm !== undefined) throw needsConfirmation(`${who} ${harm}`, "run the backfill");
  }
  const day = appends(spec) ? dayOfOtherTimes(schedule, days, new Set(all), times) : undefined;
  if (day === undefined) return chosen;
  const harm = `${name} adds rows, and has run at other times on ${day}, so it could add them again`;
  throw needsConfirmation(harm, "run the backfill");
}

/** Returns a day with a published run that none of the present due times stands for. */
function dayOfOtherTimes(
  schedule: Schedule,
  { from, to }: BackfillDays,
  present: ReadonlySet<number>,
  times: DueTimes,
): string | undefined {
  return schedule.outcomes
    ?.filter(({ hasPublished, dueMs }) => hasPublished && !present.has(dueMs))
    .filter(({ key, dueMs }) => key !== undefined || !present.has(recordedAs(schedule, dueMs, times)))
    .map(({ dueMs }) => times.dayOf(dueMs))
    .find((day) => day >= from && day <= to);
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
  const recorded = appends(schedule.spec) ? dueTimes.map((ms) => recordedAs(schedule, ms, times)) : dueTimes;
  return recorded.map((dueMs) => doublingOf(schedule, dueMs, times)).find(Boolean);
}
