/** Moves a schedule to other times, so that no run is lost or doubled. */
import { FanfoldError } from "@fanfold/job";
import {
  appends,
  catchesUp,
  type JobTable,
  type NextTiming,
  needsEachRun,
  queuedDueTimesMax,
  type Schedule,
  scheduleStateOf,
  type Timing,
} from "@fanfold/scheduler";
import { overdueTimes } from "./due-calendar.js";
import { DueTimes, dayMs } from "./due-times.js";
import { usesDueTime } from "./newer-results.js";
import { recordedAs } from "./run-keys.js";

/** `wanted` has the timing, job and policy after the change. @throws `USAGE` */
export function nextTiming(
  wanted: Timing & Pick<Schedule, "spec" | "catchUp">,
  before: Schedule | undefined,
  table: JobTable,
  afterMs: number,
): NextTiming {
  const { cron, timeZone, after, spec } = wanted;
  if (after !== undefined)
    return { cron: "", timeZone: "UTC", after, nextMs: null, ...(before && missedOf(before, afterMs)) };
  const times = new DueTimes(wanted, spec.options.period);
  const timing = { cron, timeZone, nextMs: times.first(afterMs) };
  if (before?.nextMs == null || before.after !== undefined) return timing;
  if (before.cron === cron && before.timeZone === timeZone) return timing;
  const [old, { periods }] = [new DueTimes(before, spec.options.period), times];
  if (periods !== undefined) {
    // The new times go on with the period that the old ones would have run next.
    const owed = Math.min(old.runOf(before.nextMs), periods.at(afterMs));
    return { ...timing, nextMs: times.next(periods.endOf(owed) - 1) };
  }
  const isOwing = catchesUp(wanted) && scheduleStateOf(before, table.access) === "active";
  const owed = isOwing ? overdueTimes(before, afterMs + 1, queuedDueTimesMax + 1) : [];
  if (owed.length + (before.queue?.length ?? 0) > queuedDueTimesMax)
    throw new FanfoldError("USAGE", `${before.name} has over ${queuedDueTimesMax} runs left. ${letThemRun}`);
  // A run that the old times had later in this period is due at once, if the new time has passed.
  const isSameUnit = times.implied?.unit === old.implied?.unit;
  const comingMs = old.next(afterMs);
  const startMs = isSameUnit && comingMs !== null ? old.spanOf(comingMs).startMs : Number.POSITIVE_INFINITY;
  const isKept = startMs <= afterMs && (appends(spec) || needsEachRun(wanted));
  const nextMs = (isKept ? times.next(startMs - 1) : null) ?? timing.nextMs;
  for (const each of [before, ...table.schedules.allAfter(before.name)])
    if (appends(each.spec) && times.implied !== undefined) {
      if (isSameUnit) assertSameDays(each, [old, before.nextMs], [times, nextMs]);
      else if (owed.length > 0 || each.queue?.length || recordedAs(each, nextMs, times) !== nextMs)
        throw new FanfoldError(
          "USAGE",
          `With these times, ${each.name} appends once in each ${times.implied.unit}, so runs of the old times would count as one. Change them once no run waits, or in the next ${times.implied.unit}.`,
        );
    }
  return { ...timing, nextMs, ...(isOwing ? owed.length > 0 && { owed } : missedOf(before, afterMs)) };
}

const letThemRun = "Let them run before you change its times, or give them up with --no-catch-up.";

function missedOf(before: Schedule, afterMs: number): Pick<NextTiming, "missed"> {
  const missed = overdueTimes(before, afterMs + 1);
  return missed.length > 0 ? { missed } : {};
}

/** Keys name days in the schedule's zone, but the job may take its day from `dueTime` in UTC. @throws `USAGE` if only one of them moves */
function assertSameDays({ name, spec, outcomes }: Schedule, ...timings: [DueTimes, number][]): void {
  if (timings[0]![0].implied!.unit !== "day" || !usesDueTime(spec)) return;
  const [was, is] = timings.map(
    ([times, ms]) => Date.parse(times.dayOf(ms)) / dayMs - Math.floor(ms / dayMs),
  );
  if (was === is || !outcomes?.some(({ hasPublished }) => hasPublished)) return;
  throw new FanfoldError(
    "USAGE",
    `The runs of ${name} would cross midnight in UTC or in the schedule's time zone, but not in both, so a day could be skipped or appended twice. Choose another time. Or delete the schedule, and submit it under a new name when its first run would read the next day.`,
  );
}
