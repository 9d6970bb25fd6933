/**
 * Converts values of the exact time and decimal types for all file readers and writers. The functions return
 * undefined for a value that the type cannot hold.
 */
import {
  asDate,
  type ColumnSpec,
  Decimal,
  type DecimalType,
  decimalOf,
  type ExactTimeType,
  exactTimeOf,
  type FieldSpec,
  isDateObject,
  unitsPerMs,
} from "@fanfold/job";
import { timeIn } from "./date-values.js";
import { isoText } from "./stored-values.js";

/** Converts text, a Date or a count of units to a count of the type's units. */
export function exactTime(
  value: unknown,
  field: FieldSpec | ColumnSpec,
  type: ExactTimeType,
): bigint | undefined {
  if (typeof value === "bigint") return value;
  if (typeof value === "number") return Number.isSafeInteger(value) ? BigInt(value) : undefined;
  if (isDateObject(value)) return exactTimeOf(value, type);
  if (typeof value !== "string") return undefined;
  const date = timeIn(value, field as FieldSpec);
  if (date === undefined) return /^-?\d+$/.test(value) ? BigInt(value) : undefined;
  return exactTimeOf(date, type);
}

/**
 * Like `exactTime`, for writers: the result must fit in 64 bits. A number is rejected, because it is probably
 * milliseconds from `Date.now()`.
 */
export function writtenTime(value: unknown, type: ExactTimeType): bigint | undefined {
  const field = { name: "", type, isOptional: false };
  const time = typeof value === "number" ? undefined : exactTime(asDate(value) ?? value, field, type);
  return time !== undefined && BigInt.asIntN(64, time) === time ? time : undefined;
}

/** Returns the time in ISO 8601. */
export function exactTimeText(value: unknown, type: ExactTimeType): string | undefined {
  const time = writtenTime(value, type);
  if (time === undefined) return undefined;
  const nanos = (time * 1_000_000n) / unitsPerMs(type);
  return Number.isNaN(new Date(Number(nanos / 1_000_000n)).getTime()) ? undefined : isoText(nanos);
}

/**
 * Converts text, a Decimal, a bigint or a number to the text of a decimal. Only a number is rounded, and only if
 * `rounds` is set.
 */
export function decimalValue(value: unknown, type: DecimalType, rounds = false): string | undefined {
  if (typeof value === "number") return decimalOf(String(value), type, rounds);
  return typeof value === "string" || typeof value === "bigint" || value instanceof Decimal
    ? decimalOf(String(value), type)
    : undefined;
}
