import { dayAt, isDayObject } from "../values/dates.js";
import { type TemporalTime, temporalOf } from "../values/temporal.js";
import type { ColumnSpec } from "./schema.js";

/**
 * Returns a valid time as the value that its field of the type `date` or `timestamp` declares: a day, a Date that is no day, a
 * `PlainDate` or an `Instant`. For a `date`, the caller must have checked that it is midnight in UTC.
 */
export function dateField(
  date: Date,
  { type, isTemporal }: Pick<ColumnSpec, "type" | "isTemporal">,
): Date | TemporalTime {
  const isDay = type === "date";
  if (isTemporal) return temporalOf(date, isDay ? "PlainDate" : "Instant");
  if (isDay === isDayObject(date)) return date;
  return isDay ? dayAt(date.getTime()) : new Date(date.getTime());
}
