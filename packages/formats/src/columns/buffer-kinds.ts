/** Which buffer holds each type of column, which values it takes as they are, and how large they count. */
import {
  type ColumnValueType,
  digitsOf,
  isByteArray,
  isDateObject,
  isDecimalType,
  isExactTime,
} from "@fanfold/job";
import { isWholeDay } from "../values/whole-days.js";
import { BinaryBuffer } from "./binary-buffer.js";
import { type ColumnBuffer, Int64Buffer, NumberBuffer, ValueBuffer } from "./column-buffers.js";
import type { ColumnType } from "./column-types.js";

export type Test = (value: unknown) => boolean;

/** The name of a value test. `integer` means a bigint or a safe integer. */
export type TestName = Exclude<ColumnValueType, "any" | "float32"> | "integer" | "none";

/** Tests for the values that a buffer accepts without conversion. All others go through `storedValue`. */
export const tests: Readonly<Record<TestName, Test>> = {
  string: (value) => typeof value === "string" && value.isWellFormed(),
  number: (value) => typeof value === "number",
  boolean: (value) => typeof value === "boolean",
  timestamp: (value) => isDateObject(value) && !Number.isNaN(value.getTime()),
  bytes: (value) => isByteArray(value),
  bigint: (value) => typeof value === "bigint" && BigInt.asIntN(64, value) === value,
  int32: (value) => typeof value === "number" && value === (value | 0),
  date: isWholeDay,
  integer: (value) => Number.isSafeInteger(value) || tests.bigint(value),
  none: () => false,
};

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
  return kind === "bigint" || isExactTime(kind) ? new Int64Buffer() : new NumberBuffer(kind);
}

export function testNameOf({ kind }: ColumnType): TestName {
  if (kind === "list" || kind === "object" || kind === "json" || kind === "nothing" || isDecimalType(kind))
    return "none";
  if (isExactTime(kind)) return "bigint";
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
