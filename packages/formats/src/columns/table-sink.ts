/**
 * Writes Parquet and Arrow files. Rows are checked and buffered by column, and the format encodes them one
 * row group at a time. Pairs map to columns as for `csv()`; without declared columns, they become `key` and
 * `value`.
 *
 * A sink that is refused memory spills its rows and reads them back when the group is complete. It never ends a group
 * early, because a file's bytes must not depend on the memory.
 */

import { dirname } from "node:path";
import { type ColumnSpec, isDecimalType, nestingOf } from "@fanfold/job";
import { type ColumnBatch, MemoryBudget, type RecordSink, type SinkSummary } from "@fanfold/records";
import { OutputFile, SpillFile } from "@fanfold/stores";
import { warnOnce } from "../reader-warning.js";
import { isFields } from "../values/json-text.js";
import { WriterMemory } from "../writer-memory.js";
import type { ColumnBuffer } from "./column-buffers.js";
import {
  type ColumnType,
  declaredType,
  formatNameOf,
  LateValue,
  lacksType,
  namingFormat,
} from "./column-types.js";
import { OutputColumn } from "./output-column.js";
import { pairCells, valueCells } from "./row-cells.js";
import { RowGroup } from "./row-group.js";
import {
  declaringOption,
  noteSchema,
  plannedTypes,
  storableIn,
  type TableSpec,
  type TypedColumn,
  timeGrowths,
} from "./table-schema.js";
import { isTimeType } from "./time-types.js";
import { UnusedColumns } from "./unused-columns.js";
import { OutgrownType } from "./wider-types.js";

/** Turns groups of rows into the bytes of one file. */
export interface TableEncoder {
  /**
   * Encodes one row group. It takes a buffer per column, of the kind that `bufferFor` creates for the
   * column's type.
   */
  write(buffers: readonly ColumnBuffer[], rows: number): void;
  finish(): void;
}

/** Creates a file's encoder. It is called once, when the column types are known. */
export type BeginTable = (
  columns: readonly TypedColumn[],
  append: (bytes: Uint8Array) => void,
) => TableEncoder;

const pairNames: readonly string[] = ["key", "value"];

/**
 * Returns a pair's cells, one per declared column. An array value is spread over the columns after the key's,
 * unless only a list column is left.
 */
export function declaredPairCells(
  names: readonly string[],
  hasLastList: boolean,
  key: unknown,
  value: unknown,
): unknown[] {
  const keyColumns = Array.isArray(key) ? key.length : 1;
  const isOneList = hasLastList && Array.isArray(value) && keyColumns === names.length - 1;
  return pairCells(names, key, isOneList ? [value] : value);
}

export function endsInList(fields: readonly ColumnSpec[]): boolean {
  const last = fields.at(-1);
  return last !== undefined && ["list", "json"].includes(nestingOf(last)?.kind ?? "");
}

export class TableSink implements RecordSink {
  /** Whether the last error was for a row that a file with more columns or fields could hold. */
  isOutgrown = false;
  /** The wider type that a guessed column, or one of times, needs for that row, if any. */
  needed: TypedColumn | undefined;
  readonly #spec: TableSpec;
  readonly #file: OutputFile;
  readonly #names: readonly string[] | undefined;
  readonly #endsInList: boolean;
  readonly #group: RowGroup;
  readonly #unused: UnusedColumns;
  readonly #begin: BeginTable;
  readonly #memory: WriterMemory;
  readonly #spill: SpillFile;
  #writer: TableEncoder | undefined;

  constructor(
    path: string,
    spec: TableSpec,
    {
      begin,
      memory = new MemoryBudget(),
    }: { readonly begin: BeginTable; readonly memory: MemoryBudget | undefined },
  ) {
    this.#begin = begin;
    const { fields } = spec;
    this.#spec = spec;
    this.#names = fields?.map(({ name }) => name);
    this.#unused = new UnusedColumns(spec, this.#names);
    this.#endsInList = endsInList(fields ?? []);
    const [planned, growths] = [plannedTypes(spec), timeGrowths(spec)];
    const specs = new Map<string, Omit<ColumnSpec, "type">>(fields?.map((field) => [field.name, field]));
    const columnOf = (name: string, type: ColumnType | undefined): OutputColumn =>
      new OutputColumn(specs.get(name) ?? { name, isOptional: true }, type, growths.get(name));
    const types = new Map(fields?.map((field) => [field.name, declaredType(field)]));
    for (const { name, type } of spec.columnTypes ?? []) types.set(name, type);
    for (const { name, type } of spec.earlier ?? []) {
      const mayGrow =
        ["list", "object", "nothing"].includes(type.kind) || isDecimalType(type.kind) || isTimeType(type);
      const isOpen = mayGrow && (types.get(name) ?? planned.get(name) ?? type.minimum) === undefined;
      types.set(name, spec.widened?.get(name) ?? (isOpen ? undefined : type));
    }
    const columns = [...types].map(([name, type]) => columnOf(name, type));
    this.#group = new RowGroup(columns, this.#names, (name) => columnOf(name, planned.get(name)));
    this.#file = new OutputFile(path);
    this.#spill = new SpillFile(() => dirname(path));
    this.#memory = new WriterMemory(memory);
  }

  writePair(key: unknown, value: unknown): void {
    if (this.#names === undefined) this.#add(pairNames, [key, value]);
    else this.#addDeclared(declaredPairCells(this.#names, this.#endsInList, key, value), value);
  }

  #addDeclared(cells: readonly unknown[], value: unknown): void {
    this.#add(this.#names!, cells);
    this.#unused.see(cells, value);
  }

  writeValue(value: unknown): void {
    if (this.#group.addObject(value)) {
      this.#unused.seeObject(value as object);
      if (this.#group.isDue) this.#makeRoom();
    } else if (this.#names !== undefined) {
      this.#addDeclared(valueCells(this.#names, value, false), value);
      this.#group.learnShape(this.#names);
    } else if (isFields(value)) {
      const names = Object.keys(value);
      this.#add(names, Object.values(value));
      this.#group.learnShape(names);
    } else this.#add(["value"], [value]);
  }

  writeColumns(batch: ColumnBatch): boolean {
    if (!this.#group.addBatch(batch, () => this.#writeGroup())) return false;
    this.#unused.seeBatch(batch);
    if (this.#group.isDue) this.#makeRoom();
    return true;
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  /** Whether no columns are known, neither declared nor from rows, so that no file can be written. */
  get hasNothing(): boolean {
    return this.#group.columns.length === 0;
  }

  close(): SinkSummary {
    this.#unused.warn();
    this.#writeGroup().finish();
    this.#release();
    if (this.#spec.notesSchema) noteSchema(this.#file.path, this.#spec, this.columns);
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
    this.#release();
  }

  #release(): void {
    this.#group.clear(true);
    this.#memory.close();
    this.#spill.close();
  }

  #add(names: readonly string[], values: readonly unknown[]): void {
    try {
      this.#addWidening(names, values);
    } catch (error) {
      this.isOutgrown = error instanceof LateValue;
      this.needed = error instanceof OutgrownType ? error.column : undefined;
      throw namingFormat(error, formatNameOf(this.#spec), declaringOption(this.#spec));
    }
    if (this.#group.isDue) this.#makeRoom();
  }

  #addWidening(names: readonly string[], values: readonly unknown[]): void {
    try {
      this.#group.addCells(names, values);
    } catch (error) {
      if (!(error instanceof OutgrownType && this.#group.widen(error.column.name, error.column.type, names)))
        throw error;
      this.#addWidening(names, values);
    }
  }

  #makeRoom(): void {
    if (this.#group.isFull) this.#writeGroup();
    else this.#group.keepOrSpill(this.#memory, this.#spill);
  }

  #writeGroup(): TableEncoder {
    const group = this.#group;
    group.restore();
    this.#spill.close();
    this.#writer ??= this.#beginFile();
    if (group.rows > 0)
      this.#writer.write(
        group.columns.map(({ buffer }) => buffer),
        group.rows,
      );
    this.#file.writeBytes(nothing, group.rows);
    group.clear(false);
    return this.#writer;
  }

  #beginFile(): TableEncoder {
    const group = this.#group;
    group.forgetShapes();
    try {
      for (const column of group.columns.filter(({ type }) => type === undefined)) {
        const earlier = this.#spec.earlier?.find(({ name }) => name === column.spec.name);
        column.settle(() => warnOfMix(this.#spec, column.spec.name), storableIn(this.#spec), earlier?.type);
        if (group.rows > 0 && lacksType(column.type!)) warnOfNulls(this.#spec, column.spec.name);
      }
      const writer = this.#begin(this.columns, (bytes) =>
        this.#file.writeRange(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), 0, bytes.length, 0),
      );
      group.hasFixedColumns = true;
      return writer;
    } catch (error) {
      throw namingFormat(error, formatNameOf(this.#spec), declaringOption(this.#spec));
    }
  }

  /** The file's columns. They are known once it is closed. */
  get columns(): readonly TypedColumn[] {
    return this.#group.columns.map(({ spec, type }) => ({ name: spec.name, type: type! }));
  }
}

function warnOfNulls(spec: TableSpec, name: string): void {
  const message = `the column "${name}" has no value in a file, and so no type; pandas and DuckDB may refuse to read it with other files: declare it with ${spec.kind}({ ${declaringOption(spec)} })`;
  if (!spec.notesSchema) warnOnce(spec, { code: "OUTPUT_FORM", topic: `nulls ${name}`, text: message });
}

function warnOfMix(spec: TableSpec, name: string): void {
  const message = `the column "${name}" has numbers and bigints and is written as 64-bit integers, but a file with only numbers in it gets doubles; declare it as "bigint" with ${spec.kind}({ ${declaringOption(spec)} })`;
  if (!spec.notesSchema) warnOnce(spec, { code: "OUTPUT_FORM", topic: `mix ${name}`, text: message });
}

const nothing: Buffer = Buffer.alloc(0);
