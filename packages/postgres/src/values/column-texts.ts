/** Converts JavaScript values to the column text of COPY. */

import {
  asDate,
  Decimal,
  type ExactTimeType,
  isByteArray,
  isDateObject,
  timeKindOf,
  unitsPerMs,
} from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";
import { checkLimits, type LimitedColumn } from "./column-limits.js";
import { jsonText } from "./json-text.js";
import { isVectorType, vectorText } from "./vector-text.js";

const timeType = /^(?:date|timestamp with(?:out)? time zone)$/;
const numberArrayType = /^(?:smallint|integer|bigint|numeric|real|double precision)\[\]$/;

export interface TableColumn extends LimitedColumn {
  /** Separates the elements of an array: a comma for most types, a semicolon for `box`. */
  readonly delimiter: string;
  /** Whether the server supplies a value if it is omitted: a default, or an identity. */
  readonly hasDefault: boolean;
  /** Set if the bigints that the column gets are times in this unit. */
  readonly timeUnit?: ExactTimeType | undefined;
}

/**
 * Returns the text of a value; null for `null` and `undefined`. @throws `PostgresError` if the column cannot
 * hold it
 */
export function columnText(value: unknown, column: TableColumn): string | null {
  const { name, type } = column;
  if (value === null || value === undefined) return null;
  if (isJson(type)) {
    if (typeof value === "string" && /^(?:\{\s*".*\}|\[.*\])$/s.test(value))
      column.warn?.(
        "string",
        'gets text that looks like JSON, and stores it as one JSON string; if it is JSON already, name the column in "jsonText"',
      );
    return jsonText(value);
  }
  if (typeof value === "bigint" && column.timeUnit !== undefined && timeType.test(type))
    return columnText(exactTimeValue(value, column.timeUnit), column);
  if (timeKindOf(value)) return columnText(timeType.test(type) ? asDate(value) : String(value), column);
  if (value instanceof Decimal) return columnText(String(value), column);
  if (Array.isArray(value) || holdsNumbers(value, type)) {
    if (type.endsWith("[]")) return arrayText(value, { ...column, type: type.slice(0, -2) });
    if (isVectorType(type)) return vectorText(value, column);
  }
  if (Object.is(value, -0) && (type === "real" || type === "double precision")) return "-0";
  const text = scalarText(value);
  if (text !== undefined) {
    checkLimits(value as Parameters<typeof checkLimits>[0], text, column);
    return text;
  }
  const what = Array.isArray(value)
    ? "an array"
    : isDateObject(value)
      ? "an invalid Date"
      : `a value of type ${typeof value}`;
  throw new PostgresError(`the column ${name} is of type ${type} and cannot take ${what}`);
}

/** A `Buffer` is always bytes, and so is a `Uint8Array` unless its column takes a list of numbers. */
function holdsNumbers(value: unknown, type: string): value is ArrayLike<unknown> {
  if (!ArrayBuffer.isView(value) || value instanceof DataView || Buffer.isBuffer(value)) return false;
  return !isByteArray(value) || isVectorType(type) || numberArrayType.test(type);
}

function isJson(type: string): boolean {
  return type === "json" || type === "jsonb";
}

function scalarText(value: unknown): string | undefined {
  switch (typeof value) {
    case "string":
      return value;
    case "number":
    case "bigint":
    case "boolean":
      return String(value);
    case "object":
      if (isByteArray(value))
        return `\\x${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("hex")}`;
      return isDateObject(value) && !Number.isNaN(value.getTime()) ? dateText(value) : undefined;
    default:
      return undefined;
  }
}

/** Formats a date for PostgreSQL, which accepts no year with a sign, and has no year 0. */
function dateText(date: Date): string {
  const year = date.getUTCFullYear();
  const text = date.toISOString().replace(/^[+-]?\d+/, String(year < 1 ? 1 - year : year).padStart(4, "0"));
  return year < 1 ? `${text} BC` : text;
}

/** Returns an exact time as a Date, or as text if it has finer digits. */
function exactTimeValue(time: bigint, unit: ExactTimeType): Date | string {
  const perMs = unitsPerMs(unit);
  const rest = ((time % perMs) + perMs) % perMs;
  const date = new Date(Number((time - rest) / perMs));
  if (rest === 0n || Number.isNaN(date.getTime())) return date;
  return dateText(date).replace("Z", `${String(perMs + rest).slice(1)}Z`);
}

function arrayText(values: ArrayLike<unknown>, column: TableColumn): string {
  const elements = Array.from(values, (value) => {
    const isVector = Array.isArray(value) && typeof value[0] === "number" && isVectorType(column.type);
    // Any other inner array is a further dimension, unless the element type is JSON or a domain over an array.
    if (Array.isArray(value) && !isVector && !isJson(column.type) && !column.type.endsWith("[]")) {
      if (value.length > 0) return arrayText(value, column);
      throw new PostgresError(
        `the column ${column.name} cannot take an empty array within an array; use jsonb`,
      );
    }
    const text = columnText(value, column);
    return text === null ? "NULL" : `"${text.replaceAll(/["\\]/g, "\\$&")}"`;
  });
  return `{${elements.join(column.delimiter)}}`;
}
