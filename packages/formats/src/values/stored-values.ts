/**
 * Converts the numbers and bytes that Parquet and Arrow store to JavaScript values, so that both formats give
 * the same results.
 */

import { dayAt, fineTimeAt, isByteArray, timeOfNanos } from "@fanfold/job";
import { jsonTextOf, simpleTextOf } from "./json-text.js";
/** Converts a library's raw value to a record's value; undefined if no conversion is needed. */
export type Conversion = ((raw: unknown) => unknown) | undefined;

/** Whether times are read as text. `true` holds for the elements of lists, and `deep` also for the fields of structs. */
export type AsText = boolean | "deep";

export function converted(conversion: Conversion, raw: unknown): unknown {
  if (raw === null || raw === undefined) return null;
  return conversion === undefined ? raw : conversion(raw);
}

/** Converts a map's key to text. Bytes, lists and structs are written as `jsonLines()` writes them. */
export function keyText(key: unknown): string {
  return typeof key === "object" && key !== null ? (simpleTextOf(key) ?? jsonTextOf(key)) : String(key);
}

/** The largest scale of a decimal. It exceeds that of PostgreSQL, which has the largest of any writer. */
export const scaleMax = 20_000;
const isoDateLength = "1970-01-01T".length;
export const nanosPerDay: bigint = 86_400_000_000_000n;

export function timeText(nanos: bigint): string {
  return nanos === nanosPerDay ? "24:00:00.000" : isoText(nanos).slice(isoDateLength, -1);
}

/**
 * Returns the Date at `ms`.
 * @throws if it is out of range, like the largest number, which DuckDB stores for `infinity`
 */
export function dateAt(ms: number): Date {
  return valid(new Date(ms));
}

/** Like `dateAt`, for a day. */
export function storedDayAt(ms: number): Date {
  return valid(dayAt(ms));
}

export function dateOfNanos(nanos: bigint): Date {
  return valid(timeOfNanos(nanos));
}

/**
 * Like `dateOfNanos`, for microseconds, and faster. Far from 1970 it uses bigints, because a double would
 * round the last microsecond of a day up to the next day.
 */
export function dateOfMicros(micros: bigint): Date {
  const value = Number(micros);
  if (Math.abs(value) >= 2 ** 51) return dateOfNanos(micros * 1000n);
  const ms = Math.floor(value / 1000);
  return fineTimeAt(ms, 1000 * (value - 1000 * ms));
}

function valid(date: Date): Date {
  if (Number.isNaN(date.getTime())) throw new Error("has a date that a Date cannot hold, such as infinity");
  return date;
}

export function uuidText(raw: unknown): string {
  return Buffer.from(raw as Uint8Array)
    .toString("hex")
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

export function ownBytes(raw: unknown): unknown {
  return isByteArray(raw) ? new Uint8Array(raw) : raw;
}

export function numberIfHeld(raw: unknown): unknown {
  const value = Number(raw);
  return Number.isSafeInteger(value) ? value : raw;
}

export function decimalText(value: bigint, scale: number): string {
  if (scale <= 0) return String(value * 10n ** BigInt(-scale));
  const digits = String(value < 0n ? -value : value).padStart(scale + 1, "0");
  return `${value < 0n ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

export function floorDivided(value: bigint, by: bigint): bigint {
  const rest = ((value % by) + by) % by;
  return (value - rest) / by;
}

/** Formats a time in ISO 8601, with as many fractional digits as needed and at least three. */
export function isoText(nanos: bigint): string {
  const ms = floorDivided(nanos, 1_000_000n);
  const rest = String(nanos - ms * 1_000_000n)
    .padStart(6, "0")
    .replace(/(000)+$/, "");
  return dateAt(Number(ms)).toISOString().replace("Z", `${rest}Z`);
}
