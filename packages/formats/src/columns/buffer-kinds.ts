/** Which buffer holds each type of column, which values it takes as they are, and how large they count. */
import {
  type ColumnValueType,
  columnTimeOf,
  digitsOf,
  type ExactTimeType,
  finerNanosOf,
  isByteArray,
  isDateObject,
  isDecimalType,
  isExactTime,
} from "@fanfold/job";
import { isDay, isWholeDay } from "../values/whole-days.js";
import { BinaryBuffer } from "./binary-buffer.js";
import { type ColumnBuffer, Int64Buffer, NumberBuffer, TimeBuffer, ValueBuffer } from "./column-buffers.js";
import type { ColumnType } from "./column-types.js";

export type Test = (value: unknown) => boolean;

/**
 * The name of a value test. `integer` means a bigint or a safe integer. `day` and `micros` are for inferred columns: a value that
 * is a day without a declaration, and a Date whose microseconds a `NumberBuffer` holds.
 */
export type TestName =
  Exclude<ColumnValueType, "any" | "float32"> | ExactTimeType | "integer" | "day" | "micros" | "none";

/** Within this many milliseconds of 1970, nanoseconds fit into 64 bits, and microseconds into a double. */
export const exactMsMax = 9e12;

/** Tests for the values that a buffer accepts without conversion. All others go through `storedValue`. */
export const tests: Readonly<Record<TestName, Test>> = {
  string: (value) => typeof value === "string" && value.isWellFormed(),
  number: (value) => typeof value === "number",
  boolean: (value) => typeof value === "boolean",
  timestamp: (value) => isDateObject(value) && !Number.isNaN(value.getTime()) && finerNanosOf(value) === 0,
  timestamp_us: (value) => (isNearDate(value) ? finerNanosOf(value) % 1000 === 0 : tests.bigint(value)),
  timestamp_ns: (value) => isNearDate(value) || tests.bigint(value),
  day: isDay,
  micros: (value) => isDateObject(value) && !Number.isNaN(columnTimeOf(value)),
  bytes: (value) => isByteArray(value),
  bigint: (value) => typeof value === "bigint" && BigInt.asIntN(64, value) === value,
  int32: (value) => typeof value === "number" && value === (value | 0),
  date: isWholeDay,
  integer: (value) => Number.isSafeInteger(value) || tests.bigint(value),
  none: () => false,
};

function isNearDate(value: unknown): value is Date {
  return isDateObject(value) && Math.abs(value.getTime()) < exactMsMax;
}

/** The assumed size of a value in a row group, except for text, bytes and objects. */
export const scalarBytes = 8;
export const objectBytes = 32;

/** Decimals of up to this many digits fit into 64 bits. */
export const int64DigitsMax = 18;

/** Returns the buffer for a type without parts. */
export function flatBufferFor({ kind }: ColumnType): ColumnBuffer {
  if (kind === "string" || kind === "bytes") return new BinaryBuffer(kind);
  if (kind === "json") return new BinaryBuffer("string");
  if (kind === "list" || kind === "object" || kind === "nothing") return new ValueBuffer();
  if (isDecimalType(kind))
    return digitsOf(kind).precision > int64DigitsMax ? new ValueBuffer() : new Int64Buffer();
  if (isExactTime(kind)) return new TimeBuffer(kind);
  return kind === "bigint" ? new Int64Buffer() : new NumberBuffer(kind);
}

export function testNameOf({ kind, isLocal }: ColumnType): TestName {
  if (isLocal) return "none";
  if (kind === "list" || kind === "object" || kind === "json" || kind === "nothing" || isDecimalType(kind))
    return "none";
  return kind === "bigint" ? "integer" : kind === "float32" ? "number" : kind;
}

/** Returns the size that a value adds to its row group. */
export function sizeOf(value: unknown): number {
  if (typeof value === "string") return value.length;
  if (typeof value !== "object" || value === null) return scalarBytes;
  if (isDateObject(value)) return objectBytes;
  if (isByteArray(value)) return value.length;
  if (ArrayBuffer.isView(value)) return 2 * value.byteLength;
  return Object.values(value).reduce((bytes: number, inner) => bytes + sizeOf(inner), objectBytes);
}
