/**
 * Recognizes Temporal values, also those of a polyfill or another realm, and converts the times among them from and to a `Date`.
 * Steps and writers then need to know only `Date`s.
 */
import { dayAt, epochNanosOf, finerNanosOf, fineTimeAt, msPerDay, timeOfNanos } from "./dates.js";
import { isDateObject } from "./realms.js";

/** The times come first. A kind's index is stored, so new ones may only be appended. */
export const temporalKinds = [
  "PlainDate",
  "Instant",
  "PlainDateTime",
  "ZonedDateTime",
  "PlainTime",
  "Duration",
  "PlainYearMonth",
  "PlainMonthDay",
] as const;
export type TemporalKind = (typeof temporalKinds)[number];
export type TimeKind = "PlainDate" | "Instant" | "PlainDateTime" | "ZonedDateTime";

/** A `PlainDate`, `Instant`, `PlainDateTime` or `ZonedDateTime` of Temporal. */
export interface TemporalTime {
  readonly [Symbol.toStringTag]: `Temporal.${TimeKind}`;
}

/** An instance of a class of Temporal, if the program's `lib` declares it. */
export type TemporalOf<K extends TimeKind> = typeof globalThis extends {
  readonly Temporal: { readonly [N in K]: { readonly prototype: infer T } };
}
  ? T
  : TemporalTime;

const kindsByTag: ReadonlyMap<unknown, TemporalKind> = /* @__PURE__ */ new Map(
  /* @__PURE__ */ temporalKinds.map((kind) => [`Temporal.${kind}`, kind]),
);

export function temporalKindOf(value: unknown): TemporalKind | undefined {
  if (typeof value !== "object" || value === null || !(Symbol.toStringTag in value)) return undefined;
  return kindsByTag.get(value[Symbol.toStringTag]);
}

export function isTemporal(value: unknown): boolean {
  return temporalKindOf(value) !== undefined;
}

/** Returns the kind of a Temporal value that is a day or a point in time. */
export function timeKindOf(value: unknown): TimeKind | undefined {
  const kind = temporalKindOf(value);
  return kind !== undefined && temporalKinds.indexOf(kind) < 4 ? (kind as TimeKind) : undefined;
}

/**
 * Returns a `Date` as it is, and a Temporal time as a `Date` with all its digits; `undefined` for any other value. A `PlainDate`
 * becomes a day, and a `PlainDateTime` counts as UTC.
 */
export function asDate(value: unknown): Date | undefined {
  if (isDateObject(value)) return value;
  const kind = timeKindOf(value);
  if (kind === undefined) return undefined;
  if (kind === "Instant" || kind === "ZonedDateTime")
    return timeOfNanos((value as Temporal.Instant).epochNanoseconds);
  const dayMs = calendarDayOf(value as Temporal.PlainDate) * msPerDay;
  if (kind === "PlainDate") return dayAt(dayMs);
  const { hour, minute, second, millisecond, microsecond, nanosecond } = value as Temporal.PlainDateTime;
  const ms = 1000 * (60 * (60 * hour + minute) + second) + millisecond;
  return fineTimeAt(dayMs + ms, 1000 * microsecond + nanosecond);
}

/** Returns the days from 1970 to the day that a value shows. */
export function calendarDayOf(value: TemporalTime): number {
  const own = value as Temporal.PlainDate;
  const { year, month, day } = own.calendarId === "iso8601" ? own : own.withCalendar("iso8601");
  // `Date.UTC` would read the years 0 to 99 as 1900 to 1999.
  return new Date(0).setUTCFullYear(year, month - 1, day) / msPerDay;
}

/** Reverses `asDate` for a valid date. `zone` is that of a `ZonedDateTime`. */
export function temporalOf(date: Date, kind: TimeKind, zone = "UTC"): TemporalTime {
  if (kind === "PlainDate")
    return new Temporal.PlainDate(date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate());
  if (kind === "Instant")
    return finerNanosOf(date) === 0
      ? Temporal.Instant.fromEpochMilliseconds(date.getTime())
      : new Temporal.Instant(epochNanosOf(date));
  const zoned = new Temporal.ZonedDateTime(epochNanosOf(date), zone);
  return kind === "ZonedDateTime" ? zoned : zoned.toPlainDateTime();
}
