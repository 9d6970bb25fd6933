/** Finds the runs with which the run of an appending schedule could share its rows, although its key is another. */
import { appends } from "../table/due-queue.js";
import type { JobSpec } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";

/** Returns the nearest appended due time on each side of a run's own. Paths follow the time, so no farther one can be the same alone. */
export function appendedAround(spec: JobSpec, table: JobTable): number[] {
  const { schedule, out, options } = spec;
  // A run without a key that a user has started is a confirmed repeat, or was checked against the schedule's record.
  if (schedule === undefined || !appends(spec) || (options.once === undefined && schedule.trigger)) return [];
  const recorded = table.schedules.get(schedule.name)?.outcomes?.filter(({ hasPublished }) => hasPublished);
  // The record begins anew when a schedule is deleted and submitted again.
  const earlier = [...table.jobs()].flatMap(({ spec: other, committedMs }) =>
    other.schedule?.name === schedule.name && other.out === out && committedMs !== null && appends(other)
      ? { dueMs: other.schedule.dueMs, key: other.options.once?.key }
      : [],
  );
  const times = [...(recorded ?? []), ...earlier]
    .filter(({ dueMs, key }) => (key === undefined ? dueMs !== schedule.dueMs : key !== options.once?.key))
    .map(({ dueMs }) => dueMs)
    .sort((one, other) => one - other);
  const nearest = [times.findLast((ms) => ms <= schedule.dueMs), times.find((ms) => ms > schedule.dueMs)];
  return nearest.filter((ms) => ms !== undefined);
}
