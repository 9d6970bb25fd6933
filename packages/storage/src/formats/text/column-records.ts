/** Declared fields: checked one by one by the fallback, or made of the columns that a kernel has read. */
import {
  type ColumnReader,
  FallbackLines,
  type FieldLayout,
  type RecordBlock,
  type TextNumberer,
} from "@fanfold/dataflow";
import { type FanfoldError, type FieldSpec, isDateType } from "@fanfold/job";
import { typeNamed } from "../columns/cell-values.js";
import { dateAdvice, dateValue } from "../columns/date-values.js";
import { quotedStart } from "../quoted-start.js";
import type { MadeRecords } from "./block-batch.js";

/** Makes a record of the values of its fields, in the order of their declaration. */
export type RecordMaker = (values: readonly unknown[]) => unknown;

/** What a record is: an object by the names of its fields, or a tuple. */
export type RecordShape = "object" | "tuple";

/** Objects of one shape, made as a literal with these names would be: several times as fast as naming field by field. */
export function objectMaker(fields: readonly FieldSpec[]): RecordMaker {
  const values = fields.map((_, index) => `values[${index}]`);
  return new Function("values", `return ${literalOf("object", fields, values)};`) as RecordMaker;
}

type Column = readonly unknown[] | Float64Array | BigInt64Array;
export type ColumnsMaker = (columns: readonly Column[], count: number, records: unknown[]) => void;

/** The same for many records at a time, whose values are in columns as a kernel leaves them. */
export function columnsMaker(fields: readonly FieldSpec[], shape: RecordShape): ColumnsMaker {
  const names = fields.map((_, index) => `column${index}`);
  const cells = fields.map((field, index) => cellOf(field, `column${index}[i]`));
  const body = `const [${names.join(", ")}] = columns;
    for (let i = 0; i < count; i++) records.push(${literalOf(shape, fields, cells)});`;
  return new Function("columns", "count", "records", body) as ColumnsMaker;
}

function literalOf(shape: RecordShape, fields: readonly FieldSpec[], values: readonly string[]): string {
  if (shape === "tuple") return `[${values.join(", ")}]`;
  // In brackets, since "__proto__" without them is not a field.
  return `{ ${fields.map(({ name }, index) => `[${JSON.stringify(name)}]: ${values[index]}`).join(", ")} }`;
}

/** The value of a cell: a text, a Date, a bigint, of which the least is a missing one, or for all other types a number, or NaN. */
function cellOf({ type, isOptional }: FieldSpec, cell: string): string {
  if (type === "string" || isDateType(type)) return cell;
  if (type === "bigint") return isOptional ? `${cell} === ${missingBigint} ? undefined : ${cell}` : cell;
  const value = { int32: `${cell} | 0`, number: cell, boolean: `${cell} === 1` }[type];
  return isOptional ? `Number.isNaN(${cell}) ? undefined : ${value}` : value;
}

const missingBigint = "-9223372036854775808n";

/** The value of a field of a JSON object. @throws `RECORD_MALFORMED` by `problem`. */
export function jsonField(
  record: Readonly<Record<string, unknown>>,
  field: FieldSpec,
  problem: (reason: string) => FanfoldError,
): unknown {
  const value = Object.hasOwn(record, field.name) ? record[field.name] : undefined;
  if (value === undefined || value === null) {
    if (field.isOptional) return undefined;
    throw problem(`the field "${field.name}" is ${value === null ? "null" : "missing"}`);
  }
  if (field.type === "int32") {
    if (isInt32(value)) return value | 0;
  } else if (field.type === "bigint") {
    const whole = wholeNumberOf(value);
    if (whole !== undefined) return whole;
  } else if (isDateType(field.type)) {
    return jsonDate(value, field, problem);
  } else if (typeof value === field.type) {
    return value;
  }
  if (typeof value === "bigint") {
    throw problem(
      `the field "${field.name}" is ${value}, which a number cannot hold: declare it as "bigint", or say jsonLines({ longNumbers: "round" })`,
    );
  }
  throw problem(`the field "${field.name}" is ${describe(value)}, not ${typeNamed(field)}`);
}

function jsonDate(value: unknown, field: FieldSpec, problem: (reason: string) => FanfoldError): Date {
  const wanted = `not ${typeNamed(field)}`;
  if (typeof value !== "string") {
    const advice =
      typeof value === "number"
        ? ': a number does not say its unit; declare it as "number", and make a Date of it'
        : "";
    throw problem(`the field "${field.name}" is ${describe(value)}, ${wanted}${advice}`);
  }
  const date = dateValue(value, field);
  if (date !== undefined) return date;
  throw problem(
    `the field "${field.name}" is ${quotedStart(value)}, ${wanted}: ${dateAdvice(value, field, "jsonLines")}`,
  );
}

/** Also of the digits in quotes, as `jsonLines()` writes a bigint. */
function wholeNumberOf(value: unknown): bigint | undefined {
  if (typeof value === "bigint") return value;
  const isWhole = typeof value === "string" ? /^-?\d+$/.test(value) : Number.isSafeInteger(value);
  return isWhole ? BigInt(value as string | number) : undefined;
}

function isInt32(value: unknown): value is number {
  return typeof value === "number" && value === (value | 0);
}

function describe(value: unknown): string {
  if (Array.isArray(value)) return "an array";
  return typeof value === "number" ? String(value) : `of type ${typeof value}`;
}

/** Reads lines by a kernel into records. */
export class ColumnRecords {
  readonly #layout: FieldLayout;
  readonly #append: ColumnsMaker;
  readonly #fallbackLines: FallbackLines = new FallbackLines();
  #reader: { readonly of: TextNumberer; readonly reader: ColumnReader } | undefined;

  constructor(layout: FieldLayout, shape: RecordShape) {
    this.#layout = layout;
    this.#append = columnsMaker(layout.fields, shape);
  }

  read(block: RecordBlock, numberer: TextNumberer): MadeRecords {
    const reader = this.#readerOf(numberer);
    const records: unknown[] = [];
    /** Where in the block the records from the `first` on start. */
    const parts: { readonly first: number; readonly startOf: (index: number) => number }[] = [];
    const from = numberer.load(block.bytes, block.start, block.end, lineFeed);
    const to = from + block.end - block.start;
    for (let at = from; at < to; ) {
      const scan = reader.scan(at, to);
      const columns = this.#columns(reader, scan.records);
      if (columns !== undefined) {
        const starts = reader.starts(scan.records).slice();
        parts.push({ first: records.length, startOf: (index) => block.start + starts[index]! - from });
        this.#append(columns, scan.records, records);
        at = scan.end;
        if (!scan.needsFallback) continue;
      }
      const lines = columns === undefined ? scan.records : this.#fallbackLines.next(scan.records);
      const { batch, end } = block.linesAt(block.start + at - from, lines);
      parts.push({ first: records.length, startOf: (index) => batch.offsetOf(index) - block.offset });
      for (const record of batch.records) records.push(record);
      at = from + end - block.start;
    }
    const starts = (index: number): number => {
      const part = parts.findLast(({ first }) => first <= index)!;
      return part.startOf(index - part.first);
    };
    return { records, starts };
  }

  #readerOf(numberer: TextNumberer): ColumnReader {
    if (this.#reader?.of !== numberer) {
      this.#reader = { of: numberer, reader: numberer.readerOf(this.#layout) };
    }
    return this.#reader.reader;
  }

  /** Returns undefined if a text is not a date. The fallback then reads these lines again, and reports the record. */
  #columns(reader: ColumnReader, count: number): Column[] | undefined {
    const columns = this.#layout.fields.map((field, index) => {
      const { type } = field;
      if (isDateType(type)) return datesOf(reader.texts(index, count), count, field);
      if (type === "string") return reader.texts(index, count);
      return type === "bigint" ? reader.bigints(index, count) : reader.numbers(index, count);
    });
    return columns.every((column) => column !== undefined) ? columns : undefined;
  }
}

function datesOf(
  texts: readonly (string | undefined)[],
  count: number,
  field: FieldSpec,
): Column | undefined {
  const dates: (Date | undefined)[] = [];
  for (let index = 0; index < count; index += 1) {
    const text = texts[index];
    const date = text === undefined ? undefined : dateValue(text, field);
    if (date === undefined && text !== undefined) return undefined;
    dates.push(date);
  }
  return dates;
}

const lineFeed = 10;
