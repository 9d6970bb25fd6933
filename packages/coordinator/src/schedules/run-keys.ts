/**
 * Keeps a schedule without `--period` from appending rows twice. A run's key is the period that the cron expression implies, and
 * the outputs take each key once. Where they have no key, the schedule's record of outcomes decides.
 */
import { appends, outcomeAt, type Schedule, withRecord } from "@fanfold/scheduler";
import type { DueTimes } from "./due-times.js";

/** Returns the due time under which the run at a cron time is recorded. A key keeps its first one, also after the times have moved. */
export function recordedAs(
  { spec, outcomes = [], queue = [] }: Schedule,
  ms: number,
  times: DueTimes,
): number {
  if (!appends(spec)) return times.runOf(ms);
  const { key, startMs, endMs } = times.spanOf(ms);
  const isWithin = ({ dueMs }: { readonly dueMs: number }): boolean => dueMs >= startMs && dueMs < endMs;
  const own = outcomes.filter((each) => (each.key === undefined ? isWithin(each) : each.key === key));
  const published = own.find(({ hasPublished, state }) => hasPublished || state === "running");
  return (published ?? own[0] ?? queue.find(isWithin))?.dueMs ?? ms;
}

/** Whether the outputs have rows of this recorded due time, and no key would stop another run. */
export function isUnprotected(schedule: Schedule, dueMs: number): boolean {
  const { hasPublished, state, key } = outcomeAt(schedule, dueMs) ?? {};
  const hasKey = key !== undefined && schedule.spec.options.once !== undefined;
  return appends(schedule.spec) && (hasPublished === true || state === "running") && !hasKey;
}

/** Whether no confirmation runs this due time again. With keys, `--yes` is otherwise harmless, so it must be for earlier days too. */
export function isFinal(schedule: Schedule, dueMs: number): boolean {
  const isDone = outcomeAt(schedule, dueMs)?.state === "succeeded";
  return isDone && isUnprotected(schedule, dueMs) && schedule.spec.options.once !== undefined;
}

/** Whether runs that the record lacks, up to `untilMs`, may have appended the rows of this due time. */
export function mayHaveRun(dueMs: number, times: DueTimes, untilMs = 0): boolean {
  return untilMs > 0 && (times.periods?.startOf(dueMs) ?? times.spanOf(dueMs).startMs) <= untilMs;
}

/** Says why the run of a recorded due time could add rows twice, if it could. */
export function doublingOf(schedule: Schedule, dueMs: number, times: DueTimes): string | undefined {
  if (isUnprotected(schedule, dueMs))
    return `adds rows, and has already run for ${times.nameOfRun(dueMs)} without a key, so it would add them again`;
  const { unkeyedUntilMs = 0, unrecordedUntilMs = 0, spec } = withRecord(schedule);
  const untilMs = Math.max(unkeyedUntilMs, appends(spec) ? unrecordedUntilMs : 0);
  return outcomeAt(schedule, dueMs)?.key === undefined && mayHaveRun(dueMs, times, untilMs)
    ? `adds rows, and the cluster does not know which due times up to ${times.dayOf(untilMs)} have run, so it could add them again`
    : undefined;
}
