/** Converts values from Parquet and Arrow columns to their declared types. */
import { isUtf8 } from "node:buffer";
import {
  type ColumnSpec,
  type ColumnValueType,
  columnTypeText,
  dateField,
  decimalField,
  type FieldSpec,
  fieldCall,
  isByteArray,
  isDateObject,
  isDateType,
  isDayObject,
  isDecimalType,
  isExactTime,
  nestedValue,
  type PartRules,
  scalarTypeText,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { dateValue } from "./date-values.js";
import { decimalValue, exactTime } from "./exact-values.js";
import { isWholeDay } from "./whole-days.js";
import { isWrittenAsDouble, warnIfRounded } from "./whole-numbers.js";

/** @throws `Error` that says what the value is and what it should be. */
export function fieldValue(value: unknown, column: ColumnSpec): unknown {
  const { type, isOptional, elements, nested } = column;
  if (nested !== undefined) return nestedValue(value, column, readParts);
  if (value === null || value === undefined) {
    if (isOptional) return undefined;
    throw new Error(`is null: declare it as "${columnTypeText(column)}?"`);
  }
  if (elements === undefined) return typedValue(value, column);
  if (!Array.isArray(value)) throw new Error(`has ${shown(value)}, not a list`);
  const list = value.map((element) => {
    if (element !== null && element !== undefined) return typedValue(element, column);
    if (elements.areOptional) return undefined;
    throw new Error(
      `has null in a list: declare it as "${columnTypeText({ ...column, elements: { areOptional: true } })}"`,
    );
  });
  return type === "float32" && !elements.areOptional ? new Float32Array(list as number[]) : list;
}

const readParts: PartRules = {
  missing: undefined,
  scalar(value, part) {
    try {
      // Times arrive as text, so that exact ones keep their digits.
      const time =
        isDateType(part.type) && typeof value === "string" ? dateValue(value, part as FieldSpec) : undefined;
      return typedValue(time ?? value, part);
    } catch (error) {
      throw readParts.error(part, (error as Error).message);
    }
  },
  json: (value) => value,
  error: ({ name }, problem) => new Error(`does not fit its type: "${name}" ${problem}`),
};

function typedValue(value: unknown, column: ColumnSpec): unknown {
  const { type } = column;
  const typed = isExactTime(type)
    ? exactTime(value, column, type)
    : isDecimalType(type)
      ? decimalField(decimalValue(value, type), column)
      : typedAs[type](value);
  if (type === "number" && typeof value === "string" && typed !== undefined) warnIfRounded(value, column);
  if (typed !== undefined) return isDateType(type) ? dateField(typed as Date, column) : typed;
  const isTooLong = type === "number" && typeof value === "bigint";
  const call =
    column.isInt64 && !/[.[]/.test(column.name) && !column.elements
      ? `, with ${fieldCall(column.name, "bigint?")}`
      : "";
  const advice = isTooLong
    ? `, which a number cannot hold: declare it as "bigint"${call}`
    : `, not of type "${scalarTypeText(column)}"`;
  throw new Error(`has ${shown(value)}${advice}`);
}

function shown(value: unknown): string {
  if (typeof value === "string") return quotedStart(value);
  if (isDateObject(value)) return `the time ${value.toISOString()}`;
  if (isByteArray(value)) return "bytes";
  if (Array.isArray(value)) return "a list";
  return typeof value === "object" ? "an object" : String(value);
}

/**
 * The conversion to each declared type. Decimals arrive as text. Each returns undefined for a value of an
 * incompatible type.
 */
const typedAs: Readonly<Record<ColumnValueType, (value: unknown) => unknown>> = {
  string(value) {
    if (isByteArray(value)) return isUtf8(value) ? Buffer.from(value).toString("utf8") : undefined;
    if (isDateObject(value)) return isDayObject(value) ? String(value) : value.toISOString();
    return typeof value === "object" ? undefined : String(value);
  },
  int32: (value) => (typeof value === "number" && value === (value | 0) ? value | 0 : undefined),
  float32: (value) => (typeof value === "number" ? Math.fround(value) : undefined),
  number(value) {
    if (typeof value === "number") return value;
    return typeof value === "string" && isDecimal(value) && isWrittenAsDouble(value)
      ? Number(value)
      : undefined;
  },
  bigint(value) {
    if (typeof value === "bigint") return value;
    const digits = typeof value === "string" && isDecimal(value) ? value.replace(/\.0+$/, "") : value;
    const isWhole = typeof digits === "string" ? /^-?\d+$/.test(digits) : Number.isSafeInteger(digits);
    return isWhole ? BigInt(digits as string | number) : undefined;
  },
  boolean: (value) => (typeof value === "boolean" ? value : undefined),
  // pandas has only timestamps, so one at midnight counts as a date.
  date: (value) => (isWholeDay(value) ? value : undefined),
  timestamp: (value) => (isDateObject(value) ? value : undefined),
  bytes: (value) => (isByteArray(value) ? value : undefined),
  any: (value) => value,
};

function isDecimal(text: string): boolean {
  return /^-?\d+(\.\d+)?$/.test(text);
}
