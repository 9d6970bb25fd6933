/** Converts the values of the exact types, for all readers and writers of files. Undefined stands for a value that a type cannot hold. */
import {
  type ColumnSpec,
  type DecimalType,
  decimalOf,
  type ExactTimeType,
  exactTimeOf,
  type FieldSpec,
  unitsPerMs,
} from "@fanfold/job";
import { timeIn } from "./date-values.js";
import { isoText } from "./stored-values.js";

/** Takes a time as text, a Date, or a count of the type's units. */
export function exactTime(
  value: unknown,
  field: FieldSpec | ColumnSpec,
  type: ExactTimeType,
): bigint | undefined {
  if (typeof value === "bigint") return value;
  if (typeof value === "number") return Number.isSafeInteger(value) ? BigInt(value) : undefined;
  if (value instanceof Date)
    return Number.isNaN(value.getTime()) ? undefined : BigInt(value.getTime()) * unitsPerMs(type);
  if (typeof value !== "string") return undefined;
  let fraction = "";
  const ms = timeIn(value, field as FieldSpec, (digits) => {
    fraction = digits;
  });
  if (ms === undefined) return /^-?\d+$/.test(value) ? BigInt(value) : undefined;
  return Number.isNaN(ms) ? undefined : exactTimeOf(ms, fraction, type);
}

/** The same for writers, whose files hold 64 bits. A number is refused, because it is more likely to be of `Date.now()`. */
export function writtenTime(value: unknown, type: ExactTimeType): bigint | undefined {
  const time =
    typeof value === "number" ? undefined : exactTime(value, { name: "", type, isOptional: false }, type);
  return time !== undefined && BigInt.asIntN(64, time) === time ? time : undefined;
}

/** Returns the time in ISO 8601. */
export function exactTimeText(value: unknown, type: ExactTimeType): string | undefined {
  const time = writtenTime(value, type);
  if (time === undefined) return undefined;
  const nanos = (time * 1_000_000n) / unitsPerMs(type);
  return Number.isNaN(new Date(Number(nanos / 1_000_000n)).getTime()) ? undefined : isoText(nanos);
}

/** Takes text, a bigint or a number. Only a number is rounded, and only if `rounds`. */
export function decimalValue(value: unknown, type: DecimalType, rounds = false): string | undefined {
  if (typeof value === "number") return decimalOf(String(value), type, rounds);
  return typeof value === "string" || typeof value === "bigint" ? decimalOf(String(value), type) : undefined;
}
