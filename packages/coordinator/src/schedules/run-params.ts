/** Gives a run its due time or its period, and its key. */

import { FanfoldError } from "@fanfold/job";
import { decodeValue, encodeValue } from "@fanfold/records";
import { type JobSpec, outcomeAt, type Schedule } from "@fanfold/scheduler";
import type { DueTimes } from "./due-times.js";
import { withStops } from "./upgrade-stops.js";

/** The parameter that holds a run's due time. The leader replaces it if the schedule's job has it. */
export const dueTimeParam = "dueTime";

/** Returns the parameters of a run. The due time of a period is its end, whenever it runs. */
export function paramsOfRun(dueMs: number, times?: DueTimes): Record<string, string> {
  const own = times?.periods?.paramsOf(dueMs);
  return { [dueTimeParam]: own?.periodEnd ?? new Date(dueMs).toISOString(), ...own };
}

/** @throws `USAGE` if the schedule follows one with other periods */
export function specOfRun(schedule: Schedule, dueMs: number, times: DueTimes): JobSpec {
  const [{ name }, spec] = [schedule, withStops(schedule.spec)];
  const [params, { once, period: unit, partition }] = [paramsOf(spec), spec.options];
  if (unit !== undefined && unit !== times.periods?.unit)
    throw new FanfoldError(
      "USAGE",
      `${name} has --period ${unit}, but the schedule that it follows has not.`,
    );
  const own = Object.entries(paramsOfRun(dueMs, times)).filter(([key]) =>
    key === dueTimeParam ? key in params : unit,
  );
  const period = unit && times.nameOfRun(dueMs);
  const key = once && (period ?? outcomeAt(schedule, dueMs)?.key ?? times.spanOf(dueMs).key);
  const values = Object.entries(partition ?? {}).map(([column, value]) => [column, value || period]);
  return {
    ...spec,
    ...(own.length > 0 && { params: encodeValue({ ...params, ...Object.fromEntries(own) }) }),
    options: {
      ...spec.options,
      // The code, and with it the job's name, may be replaced. And two schedules may run one job.
      ...(key && { once: { ...once, name, key } }),
      ...(partition && { partition: Object.fromEntries(values) }),
    },
    schedule: { name, dueMs, ...(period && { period }) },
  };
}

/** Returns the due time of a schedule's run as an instant. That of a period is its end. */
export function dueTimeOf(spec: JobSpec): number {
  const { dueMs, period } = spec.schedule!;
  return period === undefined ? dueMs : Date.parse(String(Reflect.get(paramsOf(spec), "periodEnd")));
}

/** @throws `PARAMS_INVALID` */
export function paramsOf({ params }: JobSpec): object {
  try {
    return Object(decodeValue(params as Uint8Array)) as object;
  } catch (cause) {
    throw new FanfoldError("PARAMS_INVALID", "The parameters of the schedule cannot be read.", { cause });
  }
}
