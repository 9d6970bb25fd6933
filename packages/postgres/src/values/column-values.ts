/**
 * Parses columns into JavaScript values without rounding. Large integers become bigints, as in `parquet()`
 * for columns and as in `jsonLines()` within JSON. `numeric` stays text.
 */
import {
  type ColumnSpec,
  type ColumnValueType,
  columnTypeText,
  type DecimalType,
  dateField,
  dateOfMoment,
  dayAt,
  decimalField,
  decimalOf,
  type ExactTimeType,
  exactTimeOf,
  type IsoSyntax,
  isDateObject,
  isDecimalType,
  isExactTime,
  leavesOf,
  nestedValue,
  parseIso,
  scalarTypeText,
  withNumbersAsText,
} from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";
import type { ResolvedType } from "../server/type-catalog.js";
import type { Warn } from "./column-warnings.js";
import { jsonParts } from "./json-parts.js";
import { jsonValue } from "./json-text.js";
import { isVectorType, vectorFrom } from "./vector-text.js";

/** Parses a column's text. */
export type ColumnParser = (text: string) => unknown;

/** Object identifiers of built-in types, which never change (`pg_type.dat`). */
export const typeIds = {
  bool: 16,
  bytea: 17,
  int8: 20,
  int2: 21,
  int4: 23,
  text: 25,
  oid: 26,
  json: 114,
  float4: 700,
  float8: 701,
  bpchar: 1042,
  varchar: 1043,
  date: 1082,
  timestamp: 1114,
  timestamptz: 1184,
  numeric: 1700,
  uuid: 2950,
  jsonb: 3802,
} as const;

export function columnParser({ id, element, delimiter }: ResolvedType, warn: Warn): ColumnParser {
  if (element !== undefined) return arrayParser(columnParser(element, warn), delimiter, warn);
  switch (id) {
    case typeIds.json:
    case typeIds.jsonb: {
      const onRounded = (): void =>
        warn(
          "rounded",
          'has JSON numbers with more digits than a number holds, which are rounded; declare it as "string" to keep them',
        );
      return (text) => jsonValue(text, onRounded);
    }
    case typeIds.bpchar:
      // SQL ignores the padding, and its cast to text drops it. With it, "x" would match no key and no comparison.
      return (text) => text.replace(/(?<! ) +$/, "");
    default:
      return parsers.get(id) ?? asText;
  }
}

function arrayParser(element: ColumnParser, delimiter: string, warn: Warn): (text: string) => unknown[] {
  return (text) => {
    if (text.startsWith("["))
      warn(
        "bounds",
        'has arrays whose first index is not 1, which is lost; declare it as "string" to keep it',
      );
    return arrayFrom(text, element, delimiter);
  };
}

const asText: ColumnParser = (text) => text;

const parsers: ReadonlyMap<number, ColumnParser> = new Map<number, ColumnParser>([
  [typeIds.bool, (text) => text === "t"],
  [typeIds.bytea, (text) => new Uint8Array(Buffer.from(text.slice(2), "hex"))],
  [typeIds.int8, (text) => (Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text))],
  [typeIds.int2, Number],
  [typeIds.int4, Number],
  [typeIds.oid, Number],
  [typeIds.float4, Number],
  [typeIds.float8, Number],
  [typeIds.date, dayFrom],
  [typeIds.timestamp, dateFrom],
  [typeIds.timestamptz, dateFrom],
]);

const serverSyntax: IsoSyntax = {
  longYears: "unsigned",
  dayDigitsMin: 2,
  basicForm: "none",
  timeSeparators: " ",
  requiresSeconds: true,
  decimalMarks: ".",
  fractionDigitsMax: 6,
  zones: /^\+00$/,
};

/** Parses a date or timestamp. The session's settings make the server write them in UTC. */
function dateFrom(text: string): Date | number {
  if (text === "infinity") return Number.POSITIVE_INFINITY;
  if (text === "-infinity") return Number.NEGATIVE_INFINITY;
  const isBc = text.endsWith(" BC");
  const moment = parseIso(isBc ? text.slice(0, -" BC".length) : text, serverSyntax);
  // 1 BC is the year 0.
  if (isBc && moment !== undefined) moment.year = 1 - moment.year;
  const date = moment && dateOfMoment(moment);
  if (date !== undefined && !Number.isNaN(date.getTime())) return date;
  throw new PostgresError(`${text} is outside the range of a Date: declare the column as "string"`);
}

function dayFrom(text: string): Date | number {
  const date = dateFrom(text);
  return typeof date === "number" ? date : dayAt(date.getTime());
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

/** Whether an integer lost digits, which could make two ids equal. Numbers with a fraction may be rounded. */
function isRoundedWhole(text: string, value: number): boolean {
  if (!Number.isFinite(value)) return /\d/.test(text);
  const whole = wholeDigits(text);
  return whole !== undefined && BigInt(whole) !== BigInt(value);
}

const wholeTypes: readonly number[] = [typeIds.int2, typeIds.int4, typeIds.int8, typeIds.oid];
const numberTypes: readonly number[] = [...wholeTypes, typeIds.float4, typeIds.float8, typeIds.numeric];

/** The server types from which each declared type can be read; undefined means any. */
const declarable: Readonly<Record<ColumnValueType, readonly number[] | undefined>> = {
  string: undefined,
  int32: wholeTypes,
  float32: [typeIds.float4],
  number: numberTypes,
  bigint: [...wholeTypes, typeIds.numeric],
  boolean: [typeIds.bool],
  date: [typeIds.date],
  timestamp: [typeIds.date, typeIds.timestamp, typeIds.timestamptz],
  bytes: [typeIds.bytea],
  any: undefined,
};

/** The parser of a column whose type the job declares. @throws `PostgresError` where the column is of another type */
export function declaredParser(declared: ColumnSpec, column: ResolvedType, warn: Warn): ColumnParser {
  const { name, type, elements, nested } = declared;
  if (nested !== undefined) return nestedParser(declared, column, warn);
  if (columnTypeText(declared) === "float32[]" && isVectorType(column.name)) return vectorFrom;
  const valueType = elements === undefined ? column : column.element;
  if (
    valueType === undefined ||
    declarable[isExactTime(type) ? "timestamp" : isDecimalType(type) ? "number" : type]?.includes(
      valueType.id,
    ) === false
  )
    throw new PostgresError(
      `the column ${name} is of type ${column.name}, and the job declares it as "${columnTypeText(declared)}"`,
    );
  const undeclared = columnParser(valueType, warn);
  const parse = valueType.id === typeIds.bpchar ? undeclared : valueParser(declared, undeclared);
  if (elements === undefined) return parse;
  const parseElement = (element: unknown): unknown => {
    if (typeof element === "string") return parse(element);
    if (element !== null)
      throw new PostgresError(`the column ${name} has an array of several dimensions: declare it as "any"`);
    if (elements.areOptional) return undefined;
    throw new PostgresError(
      `the column ${name} has null in an array: declare it as "${scalarTypeText(declared)}?[]"`,
    );
  };
  const parseArray = arrayParser(asText, column.delimiter, warn);
  if (type === "float32" && !elements.areOptional)
    return (text) => new Float32Array(parseArray(text).map(parseElement) as number[]);
  return (text) => parseArray(text).map(parseElement);
}

function nestedParser(declared: ColumnSpec, column: ResolvedType, warn: Warn): ColumnParser {
  const isJson = column.id === typeIds.json || column.id === typeIds.jsonb;
  if (!isJson && declared.nested?.kind === "list" && declared.nested.length !== undefined)
    return vectorParser(declared, column, warn);
  if (!isJson)
    throw new PostgresError(
      `the column ${declared.name} is of type ${column.name}, and a nested type needs json or jsonb: select to_jsonb(${declared.name}) in a query`,
    );
  const leaves = leavesOf(declared);
  // Decimals are read from their text, so only the other numbers can be rounded.
  const hasDecimals = leaves.some(({ type }) => isDecimalType(type));
  const mayRound = leaves.some(({ type }) => type === "any" || type === "number");
  const parse = columnParser(column, mayRound ? warn : () => undefined);
  return (text) =>
    nestedValue(parse(text), declared, jsonParts(hasDecimals ? withNumbersAsText(text) : undefined));
}

function vectorParser(declared: ColumnSpec, column: ResolvedType, warn: Warn): ColumnParser {
  const isArray = column.element?.id === typeIds.float4 || column.element?.id === typeIds.float8;
  if (!isArray && !isVectorType(column.name))
    throw new PostgresError(
      `the column ${declared.name} is of type ${column.name}, and vector() needs vector, halfvec, an array of floats, or JSON`,
    );
  const [parse, rules] = [isArray ? columnParser(column, warn) : vectorFrom, jsonParts(undefined)];
  return (text) => nestedValue(parse(text), declared, rules);
}

/** Returns the parser for a declared type. `undeclared` is the column's parser when no type is declared. */
function valueParser(declared: ColumnSpec, undeclared: ColumnParser): ColumnParser {
  const { name, type } = declared;
  if (isExactTime(type)) return exactTimeParser(name, type);
  if (isDecimalType(type)) return decimalParser(declared, type);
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
        if (isDateObject(value)) return dateField(value, declared);
        throw new PostgresError(
          `the column ${name} has ${text}, which is not a Date: declare it as "string" or "any"`,
        );
      };
    case "float32":
      return (text) => Math.fround(Number(text));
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
        throw new PostgresError(`the column ${name} has ${text}, which does not fit in 32 bits`);
      };
  }
}

function exactTimeParser(name: string, type: ExactTimeType): ColumnParser {
  return (text) => {
    const date = dateFrom(text);
    if (isDateObject(date)) return exactTimeOf(date, type);
    throw new PostgresError(
      `the column ${name} has ${text}, which is not a ${type}: declare it as "string" or "any"`,
    );
  };
}

function decimalParser(declared: ColumnSpec, type: DecimalType): ColumnParser {
  return (text) => {
    const value = decimalField(decimalOf(text, type), declared);
    if (value !== undefined) return value;
    throw new PostgresError(
      `the column ${declared.name} has ${text}, which a ${type} cannot hold: declare more digits, or "string"`,
    );
  };
}
