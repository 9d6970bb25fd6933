/**
 * Writes typed tables (Parquet, Arrow). Rows are checked and gathered column by column, and the format encodes a group of them when they are
 * many. Which values a pair becomes is as for `csv()`, but without declared columns a pair is `key` and `value`.
 */

import type { RecordSink, SinkSummary } from "@fanfold/dataflow";
import type { ColumnSpec } from "@fanfold/job";
import { OutputFile } from "../../bytes/output-file.js";
import { warnOnce } from "../reader-warning.js";
import type { ColumnType } from "./column-types.js";
import {
  checkPresent,
  declaredType,
  isList,
  lacksType,
  namingFormat,
  storedValue,
  typeOfAll,
  unfit,
} from "./column-types.js";
import { isFields } from "./json-text.js";
import { pairCells, valueCells } from "./row-cells.js";
import { noteSchema } from "./table-schema.js";
import { UnusedColumns } from "./unused-columns.js";

/** A row group is what other programs read in one piece. With more rows, most of the time goes to garbage collection. */
const groupRowsMax = 64 * 1024;
/** About so much memory do the values of a row group take. */
const groupBytesMax = 32 * 1024 * 1024;

/** The writer and the reader of a typed table. */
export interface TableSpec {
  readonly kind: string;
  readonly fields?: readonly ColumnSpec[];
  /** The types of all columns, where they were found from more rows than this file gets. */
  readonly columnTypes?: readonly TypedColumn[] | undefined;
  /** The types that are found are noted for publication, which also gives the warnings about them. */
  readonly notesSchema?: boolean;
}

export interface TypedColumn {
  readonly name: string;
  readonly type: ColumnType;
}

/** Turns groups of rows into the bytes of one file. */
export interface TableEncoder {
  /** Takes the values of each column: null, or what `storedValue` returns. */
  write(values: readonly unknown[][], rows: number): void;
  finish(): void;
}

/** Is called once, when the types of the columns are known. */
export type BeginTable = (
  columns: readonly TypedColumn[],
  append: (bytes: Uint8Array) => void,
) => TableEncoder;

interface Column extends Omit<ColumnSpec, "type"> {
  /** Undefined as long as the first rows can change it. */
  type: ColumnType | undefined;
  values: unknown[];
}

export class TableSink implements RecordSink {
  readonly #spec: TableSpec;
  readonly #file: OutputFile;
  readonly #names: readonly string[] | undefined;
  readonly #endsInList: boolean;
  readonly #columns: Map<string, Column> = new Map();
  readonly #unused: UnusedColumns;
  readonly #begin: BeginTable;
  #writer: TableEncoder | undefined;
  #rows = 0;
  #bytes = 0;

  constructor(path: string, spec: TableSpec, begin: BeginTable) {
    this.#begin = begin;
    const { fields } = spec;
    this.#spec = spec;
    this.#names = fields?.map(({ name }) => name);
    this.#unused = new UnusedColumns(spec, this.#names);
    this.#endsInList = fields?.at(-1)?.elements !== undefined;
    for (const field of fields ?? []) {
      this.#columns.set(field.name, { ...field, type: declaredType(field), values: [] });
    }
    for (const { name, type } of spec.columnTypes ?? [])
      this.#columns.set(name, { isOptional: true, ...this.#columns.get(name), name, type, values: [] });
    this.#file = new OutputFile(path);
  }

  writePair(key: unknown, value: unknown): void {
    if (this.#names === undefined) this.#add(["key", "value"], [key, value]);
    else this.#addDeclared(pairCells(this.#names, key, this.#isOneList(key, value) ? [value] : value), value);
  }

  #addDeclared(cells: readonly unknown[], value: unknown): void {
    this.#add(this.#names!, cells);
    this.#unused.see(cells, value);
  }

  /** An array is spread over the columns after the key's, unless only one is left and that is declared as a list. */
  #isOneList(key: unknown, value: unknown): boolean {
    const keyColumns = Array.isArray(key) ? key.length : 1;
    return this.#endsInList && Array.isArray(value) && keyColumns === this.#columns.size - 1;
  }

  writeValue(value: unknown): void {
    if (this.#names !== undefined) this.#addDeclared(valueCells(this.#names, value, false), value);
    else if (isFields(value)) this.#add(Object.keys(value), Object.values(value));
    else this.#add(["value"], [value]);
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  /** A file has columns: declared ones, or those of its rows. */
  get hasNothing(): boolean {
    return this.#columns.size === 0;
  }

  close(): SinkSummary {
    this.#unused.warn();
    try {
      this.#writeGroup().finish();
    } catch (error) {
      throw namingFormat(error, this.#spec.kind);
    }
    const columns = [...this.#columns.values()].map(({ name, type }) => ({ name, type: type! }));
    if (this.#spec.notesSchema) noteSchema(this.#file.path, this.#spec, columns);
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }

  #add(names: readonly string[], values: readonly unknown[]): void {
    try {
      this.#keep(names, values);
      if (this.#rows >= groupRowsMax || this.#bytes >= groupBytesMax) this.#writeGroup();
    } catch (error) {
      throw namingFormat(error, this.#spec.kind);
    }
  }

  #keep(names: readonly string[], values: readonly unknown[]): void {
    // All before any: a row that does not fit must leave nothing behind.
    const columns = names.map((name) => this.#columnOf(name));
    const kept = values.map((value, index) => keptValue(value, columns[index]!));
    for (const [index, column] of columns.entries()) {
      // The column may be one that earlier rows lack.
      while (column.values.length < this.#rows) column.values.push(null);
      column.values.push(kept[index]);
      this.#columns.set(column.name, column);
      this.#bytes += bytesOf(kept[index]);
    }
    this.#rows += 1;
  }

  #columnOf(name: string): Column {
    const known = this.#columns.get(name);
    if (known !== undefined) return known;
    if (this.#writer !== undefined) throw unfit(name, "is not in the first rows");
    return { name, type: undefined, isOptional: true, values: [] };
  }

  #writeGroup(): TableEncoder {
    const columns = [...this.#columns.values()];
    for (const column of columns) {
      while (column.values.length < this.#rows) column.values.push(null);
      if (column.type !== undefined) continue;
      const type = typeOfAll(column.values, column.name);
      if (type.kind === "bigint" && column.values.some(Number.isInteger)) warnOfMix(this.#spec, column.name);
      column.values = column.values.map((value) => storedValue(value, type, column.name));
      column.type = type;
      if (this.#rows > 0 && lacksType(type)) warnOfNulls(this.#spec, column.name);
    }
    this.#writer ??= this.#begin(
      columns.map(({ name, type }) => ({ name, type: type! })),
      (bytes) => this.#file.writeBytes(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength), 0),
    );
    if (this.#rows > 0)
      this.#writer.write(
        columns.map(({ values }) => values),
        this.#rows,
      );
    for (const column of columns) column.values = [];
    this.#file.writeBytes(nothing, this.#rows);
    [this.#rows, this.#bytes] = [0, 0];
    return this.#writer;
  }
}

function warnOfNulls(spec: TableSpec, name: string): void {
  const message = `the column "${name}" has no value in a file, and so no type; pandas and DuckDB may refuse to read it with other files: declare it with ${spec.kind}({ fields })`;
  if (!spec.notesSchema) warnOnce(spec, `nulls ${name}`, message);
}

function warnOfMix(spec: TableSpec, name: string): void {
  const message = `the column "${name}" has numbers and bigints and is written as 64-bit integers, but a file with only numbers in it gets doubles; declare it as "bigint" with ${spec.kind}({ fields })`;
  if (!spec.notesSchema) warnOnce(spec, `mix ${name}`, message);
}

const nothing: Buffer = Buffer.alloc(0);

/** The value as it is to be written, or a copy: the caller may change what it has written. */
function keptValue(value: unknown, column: Column): unknown {
  const { name, type, elements } = column;
  checkPresent(value, column);
  if (elements !== undefined && value !== null && value !== undefined) {
    if (!isList(value)) throw unfit(name, "is a list, and takes only arrays");
    if (!elements.areOptional && (value.includes(null) || value.includes(undefined)))
      throw unfit(name, 'has a missing element, but its type has no "?" before the "[]"');
  }
  if (type !== undefined) return storedValue(value, type, name);
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol")
      throw unfit(name, `cannot hold a ${typeof value}`);
    return value;
  }
  typeOfAll([value], name);
  try {
    return structuredClone(value);
  } catch {
    throw unfit(name, "cannot hold an object that cannot be copied, such as a WeakMap or an iterator");
  }
}

function bytesOf(value: unknown): number {
  if (typeof value === "string") return value.length;
  if (value instanceof Uint8Array) return value.length;
  if (ArrayBuffer.isView(value)) return 2 * value.byteLength;
  if (typeof value !== "object" || value === null) return 8;
  return Object.values(value).reduce((bytes: number, inner) => bytes + bytesOf(inner), 32);
}
