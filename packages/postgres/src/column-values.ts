/**
 * Columns as JavaScript values. Nothing is rounded: long whole numbers are bigints, by the rule of `parquet()` in a column and
 * by that of `jsonLines()` within JSON, and `numeric` stays text.
 */
import { type ColumnSpec, type ColumnValueType, columnTypeText } from "@fanfold/job";
import { PostgresError } from "./server-options.js";

/** Makes a value of a column's text. */
export type ColumnParser = (text: string) => unknown;

/** Object identifiers of built-in types, which never change (`pg_type.dat`). */
export const typeIds = {
  bool: 16,
  bytea: 17,
  int8: 20,
  int2: 21,
  int4: 23,
  oid: 26,
  json: 114,
  float4: 700,
  float8: 701,
  date: 1082,
  timestamp: 1114,
  timestamptz: 1184,
  numeric: 1700,
  jsonb: 3802,
} as const;

/** What arrays of a type are made of: by the array's type, its element's type and what separates elements. */
export type ArrayTypes = ReadonlyMap<number, { readonly element: number; readonly delimiter: string }>;

export function columnParser(type: number, arrays: ArrayTypes): ColumnParser {
  const array = arrays.get(type);
  if (array !== undefined) {
    const element = columnParser(array.element, arrays);
    return (text) => arrayFrom(text, element, array.delimiter);
  }
  return parsers.get(type) ?? asText;
}

const asText: ColumnParser = (text) => text;

const parsers: ReadonlyMap<number, ColumnParser> = new Map<number, ColumnParser>([
  [typeIds.bool, (text) => text === "t"],
  [typeIds.bytea, (text) => new Uint8Array(Buffer.from(text.slice(2), "hex"))],
  [typeIds.int8, (text) => (Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text))],
  [typeIds.int2, Number],
  [typeIds.int4, Number],
  [typeIds.oid, Number],
  [typeIds.json, jsonFrom],
  [typeIds.jsonb, jsonFrom],
  [typeIds.float4, Number],
  [typeIds.float8, Number],
  [typeIds.date, dateFrom],
  [typeIds.timestamp, dateFrom],
  [typeIds.timestamptz, dateFrom],
]);

function wholeNumber(text: string): number | bigint {
  const value = Number(text);
  if (String(value) === text) return value;
  const whole = BigInt(text);
  // Such numbers are written with an exponent. In JSON they have any length.
  return Math.abs(value) >= 1e21 && Number.isFinite(value) && BigInt(value) === whole ? value : whole;
}

/** Numbers of more digits than every double holds. */
const longNumbers = /"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;
const marked = "\u0000whole:";

function jsonFrom(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const quoted = text.replaceAll(longNumbers, (found) =>
    found.startsWith('"') ? found : JSON.stringify(marked + found),
  );
  // PostgreSQL has no text with a zero character, so that no string of the user's looks like that.
  return JSON.parse(quoted, (_name, value: unknown) =>
    typeof value === "string" && value.startsWith(marked) ? wholeNumber(value.slice(marked.length)) : value,
  );
}

const datePattern = /^(\d{4,})-(\d\d)-(\d\d)(?: (\d\d):(\d\d):(\d\d)(?:\.(\d{1,6}))?(?:\+00)?)?( BC)?$/;

/** Dates and times are written for UTC, by the settings of the session. */
function dateFrom(text: string): Date | number {
  if (text === "infinity") return Number.POSITIVE_INFINITY;
  if (text === "-infinity") return Number.NEGATIVE_INFINITY;
  const [, year, month, day, hours = 0, minutes = 0, seconds = 0, fraction = "", bc] =
    datePattern.exec(text) ?? [];
  const date = new Date(0);
  date.setUTCFullYear(bc === undefined ? Number(year) : 1 - Number(year), Number(month) - 1, Number(day));
  date.setUTCHours(
    Number(hours),
    Number(minutes),
    Number(seconds),
    Number(fraction.padEnd(3, "0").slice(0, 3)),
  );
  if (!Number.isNaN(date.getTime())) return date;
  throw new PostgresError(`${text} is beyond what a Date holds: declare the column as "string"`);
}

/** Elements as `array_out` writes them: `{1,NULL,"a \"b\""}`, nested for each dimension, with bounds in front if they are not 1. */
function arrayFrom(text: string, element: ColumnParser, delimiter: string): unknown[] {
  let at = text.indexOf("{");
  const elements = (): unknown[] => {
    const found: unknown[] = [];
    at += 1;
    while (text[at] !== "}") {
      if (text[at] === delimiter) at += 1;
      else if (text[at] === "{") found.push(elements());
      else found.push(text[at] === '"' ? element(quoted()) : plain());
    }
    at += 1;
    return found;
  };
  const quoted = (): string => {
    let value = "";
    for (at += 1; text[at] !== '"'; at += 1) {
      if (text[at] === "\\") at += 1;
      value += text[at];
    }
    at += 1;
    return value;
  };
  const plain = (): unknown => {
    const start = at;
    while (text[at] !== delimiter && text[at] !== "}") at += 1;
    const value = text.slice(start, at);
    return value === "NULL" ? null : element(value);
  };
  return elements();
}

function wholeDigits(text: string): string | undefined {
  return /^(-?\d+)(?:\.0*)?$/.exec(text)?.[1];
}

/** Two ids must not become one number. What has a fraction is rounded, as any number with one. */
function isRoundedWhole(text: string, value: number): boolean {
  const whole = wholeDigits(text);
  return whole !== undefined && BigInt(whole) !== BigInt(value);
}

const wholeTypes: readonly number[] = [typeIds.int2, typeIds.int4, typeIds.int8, typeIds.oid];
const numberTypes: readonly number[] = [...wholeTypes, typeIds.float4, typeIds.float8, typeIds.numeric];

/** What a declared field may be read from; undefined: every type. */
const declarable: Readonly<Record<ColumnValueType, readonly number[] | undefined>> = {
  string: undefined,
  int32: wholeTypes,
  number: numberTypes,
  bigint: [...wholeTypes, typeIds.numeric],
  boolean: [typeIds.bool],
  date: [typeIds.date],
  timestamp: [typeIds.date, typeIds.timestamp, typeIds.timestamptz],
  bytes: [typeIds.bytea],
  any: undefined,
};

/** The parser of a column whose type the job declares. @throws `PostgresError` where the column is of another type */
export function declaredParser(
  declared: ColumnSpec,
  column: { readonly type: number; readonly typeName: string },
  arrays: ArrayTypes,
): ColumnParser {
  const { name, type, elements } = declared;
  const array = arrays.get(column.type);
  const valueType = elements === undefined ? column.type : array?.element;
  if (valueType === undefined || declarable[type]?.includes(valueType) === false)
    throw new PostgresError(
      `the column ${name} is of type ${column.typeName}, and the job declares it as "${columnTypeText(declared)}"`,
    );
  const parse = valueParser(declared, columnParser(valueType, arrays));
  if (elements === undefined) return parse;
  const parseElement = (element: unknown): unknown => {
    if (typeof element === "string") return parse(element);
    if (element !== null)
      throw new PostgresError(`the column ${name} has an array of several dimensions: declare it as "any"`);
    if (elements.areOptional) return undefined;
    throw new PostgresError(`the column ${name} has null in an array: declare it as "${type}?[]"`);
  };
  return (text) => arrayFrom(text, asText, array!.delimiter).map(parseElement);
}

/** @param undeclared parses the value as it is read without a declaration */
function valueParser({ name, type }: ColumnSpec, undeclared: ColumnParser): ColumnParser {
  switch (type) {
    case "string":
      return asText;
    case "boolean":
    case "bytes":
    case "any":
      return undeclared;
    case "date":
    case "timestamp":
      return (text) => {
        const value = undeclared(text);
        if (value instanceof Date) return value;
        throw new PostgresError(
          `the column ${name} has ${text}, which is not a Date: declare it as "string" or "any"`,
        );
      };
    case "number":
      return (text) => {
        const value = Number(text);
        if (Number.isSafeInteger(value) || !isRoundedWhole(text, value)) return value;
        throw new PostgresError(
          `the column ${name} has ${text}, which "number" would round: declare it as "bigint" or "string"`,
        );
      };
    case "bigint":
      return (text) => {
        const whole = wholeDigits(text);
        if (whole !== undefined) return BigInt(whole);
        throw new PostgresError(`the column ${name} has ${text}, which is not a whole number`);
      };
    case "int32":
      return (text) => {
        const value = Number(text);
        if ((value | 0) === value) return value;
        throw new PostgresError(`the column ${name} has ${text}, which is more than 32 bits hold`);
      };
  }
}
