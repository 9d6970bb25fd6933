/**
 * The column types of days and times. A column of `Date`s has the coarsest of them that holds all its values, so that only
 * outputs with finer digits get a finer unit than milliseconds.
 */
import {
  asDate,
  type ColumnSpec,
  type ExactTimeType,
  finerNanosOf,
  isDateObject,
  timeKindOf,
} from "@fanfold/job";
import { isDay } from "../values/whole-days.js";

export interface TimeType extends Pick<ColumnSpec, "minimum"> {
  readonly kind: "date" | "timestamp" | ExactTimeType;
  readonly isLocal?: true;
}

const timeKinds: readonly string[] = ["date", "timestamp", "timestamp_us", "timestamp_ns"];

export function isTimeType(type: { readonly kind: string }): type is TimeType {
  return timeKinds.includes(type.kind);
}

/** Returns the type of timestamps that has all digits of a date. */
export function typeOfDigits(date: Date): TimeType {
  const nanos = finerNanosOf(date);
  return { kind: nanos === 0 ? "timestamp" : nanos % 1000 === 0 ? "timestamp_us" : "timestamp_ns" };
}

/** Returns the type of an undeclared value; undefined if it is not a day or a time. */
export function timeTypeOf(value: unknown): TimeType | undefined {
  if (isDateObject(value)) return isDay(value) ? { kind: "date" } : typeOfDigits(value);
  const kind = timeKindOf(value);
  if (kind === "PlainDateTime") return { ...typeOfDigits(asDate(value)!), isLocal: true };
  return kind && { kind: kind === "PlainDate" ? "date" : "timestamp_ns" };
}

/** Returns the type that holds the values of two types of times: `a` itself if it does. Local times count as UTC among others. */
export function commonTime(a: TimeType, b: TimeType): TimeType {
  const { kind } = timeKinds.indexOf(a.kind) < timeKinds.indexOf(b.kind) ? b : a;
  const isLocal = kind !== "date" && [a, b].every((each) => each.isLocal || each.kind === "date");
  if (kind === a.kind && isLocal === (a.isLocal ?? false)) return a;
  return { kind, ...(isLocal && { isLocal }) };
}
