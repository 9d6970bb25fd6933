/**
 * The column types of days and times. A column of `Date`s has the coarsest of them that holds all its values, so that only
 * outputs with finer digits get a finer unit than milliseconds.
 */
import { asDate, finerNanosOf, isDateObject, timeKindOf } from "@fanfold/job";
import { isDay } from "../values/whole-days.js";
import type { ColumnType } from "./column-types.js";

const timeKinds: readonly ColumnType["kind"][] = ["date", "timestamp", "timestamp_us", "timestamp_ns"];

export function isTimeType({ kind }: ColumnType): boolean {
  return timeKinds.includes(kind);
}

/** Returns the type of timestamps that has all digits of a date. */
export function typeOfDigits(date: Date): ColumnType {
  const nanos = finerNanosOf(date);
  return { kind: nanos === 0 ? "timestamp" : nanos % 1000 === 0 ? "timestamp_us" : "timestamp_ns" };
}

/** Returns the type of an undeclared value; undefined if it is not a day or a time. */
export function timeTypeOf(value: unknown): ColumnType | undefined {
  if (isDateObject(value)) return isDay(value) ? { kind: "date" } : typeOfDigits(value);
  const kind = timeKindOf(value);
  if (kind === "PlainDateTime") return { ...typeOfDigits(asDate(value)!), isLocal: true };
  return kind && { kind: kind === "PlainDate" ? "date" : "timestamp_ns" };
}

/** Returns the type that holds the values of two types of times: `a` itself if it does. Local times count as UTC among others. */
export function commonTime(a: ColumnType, b: ColumnType): ColumnType {
  const { kind } = timeKinds.indexOf(a.kind) < timeKinds.indexOf(b.kind) ? b : a;
  const isLocal = kind !== "date" && [a, b].every((each) => each.isLocal || each.kind === "date");
  if (kind === a.kind && isLocal === (a.isLocal ?? false)) return a;
  return { kind, ...(isLocal && { isLocal }) } as ColumnType;
}

/** Whether a type, or a scalar part of it, passes the test. */
export function hasLeaf(type: ColumnType, test: (leaf: ColumnType) => boolean): boolean {
  if (type.kind === "list") return hasLeaf(type.item, test);
  return type.kind === "object" ? [...type.fields.values()].some((part) => hasLeaf(part, test)) : test(type);
}
