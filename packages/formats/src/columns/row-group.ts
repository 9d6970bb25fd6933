/**
 * Buffers the rows of a Parquet or Arrow file, column by column, until they are encoded.
 *
 * `addCells` defines how a row is stored. `addObject` and `addBatch` are fast paths with the same result, and
 * decline anything unusual.
 */
import type { Column, ColumnBatch } from "@fanfold/records";
import type { SpillFile } from "@fanfold/stores";
import type { WriterMemory } from "../writer-memory.js";
import { type ColumnType, LateValue } from "./column-types.js";
import type { OutputColumn } from "./output-column.js";
import { type RowSplitter, rowSplitter } from "./row-splitter.js";

/** The most rows in a row group, which is the unit that other programs read at once. */
const groupRowsMax = 64 * 1024;
/** The approximate size limit for the values of a row group. */
const groupBytesMax = 32 * 1024 * 1024;
/** Memory is reserved in steps of this size, so it is also the least that is spilled. */
const stepBytes = 256 * 1024;
/** A wide table takes larger steps, because each column is spilled separately. */
const stepBytesPerColumn = 4096;
/**
 * Code is generated for a row's shape (its list of field names) only after this many rows have taken the slow path,
 * `addCells`. Small files therefore get none.
 */
const slowRowsPerShape = 64;
/** The most fields of a row that gets generated code. V8 does not optimize the code for much wider rows. */
const shapeFieldsMax = 128;
/**
 * The most row shapes (lists of field names) that get generated code. The number is limited because the
 * shapes are tried in turn.
 */
const shapesMax = 8;

export class RowGroup {
  rows = 0;
  /** Set when the file's schema is written. */
  hasFixedColumns = false;
  readonly #columns: Map<string, OutputColumn>;
  readonly #declared: readonly string[] | undefined;
  /** Creates a column when a row first has it. */
  readonly #columnFor: (name: string) => OutputColumn;
  #bytes = 0;
  /** The part of `#bytes` that has been spilled. */
  #spilledBytes = 0;
  #dueBytes = stepBytes;
  #splitters: RowSplitter[] = [];
  readonly #shapes = new Set<string>();
  #slowRows = 0;

  /** @param declared the fields that are taken from rows. Default: all, and each must have a column. */
  constructor(
    columns: readonly OutputColumn[],
    declared: readonly string[] | undefined,
    columnFor: (name: string) => OutputColumn,
  ) {
    this.#columnFor = columnFor;
    this.#columns = new Map(columns.map((column) => [column.spec.name, column]));
    this.#declared = declared;
  }

  get columns(): readonly OutputColumn[] {
    return [...this.#columns.values()];
  }

  get isFull(): boolean {
    return this.rows >= groupRowsMax || this.#bytes >= groupBytesMax;
  }

  /** Whether the group is full, or has grown enough for `keepOrSpill`. */
  get isDue(): boolean {
    return this.rows >= groupRowsMax || this.#bytes >= this.#dueBytes;
  }

  /** Reserves memory for the buffers, or else moves their values to the file. */
  keepOrSpill(memory: WriterMemory, file: SpillFile): void {
    // Buffers grow by doubling.
    if (!memory.keeps(2 * (this.#bytes - this.#spilledBytes))) {
      for (const column of this.#columns.values()) column.spill(file);
      this.#spilledBytes = this.#bytes;
    }
    const step = Math.max(stepBytes, stepBytesPerColumn * this.#columns.size);
    this.#dueBytes = Math.min(groupBytesMax, this.#bytes + step);
  }

  /** Reads the spilled values back into the buffers. */
  restore(): void {
    for (const column of this.#columns.values()) column.restore();
  }

  /** Adds a row. If it does not fit, nothing is added. @throws `UnfitValue` */
  addCells(names: readonly string[], cells: readonly unknown[]): void {
    const columns = names.map((name) => this.#columns.get(name) ?? this.#newColumn(name));
    const values = cells.map((cell, index) => columns[index]!.checked(cell));
    for (let index = 0; index < columns.length; index++) {
      const column = columns[index]!;
      const { buffer } = column;
      if (!this.hasFixedColumns && !this.#columns.has(column.spec.name)) this.#insert(column);
      column.add(values[index]);
      if (column.buffer !== buffer) this.forgetShapes();
      this.#bytes += column.checkedBytes;
    }
    this.rows += 1;
    if (columns.length < this.#columns.size) for (const column of this.#columns.values()) this.#pad(column);
  }

  /**
   * Gives a column wider times without a new file, which would have to be written twice. Returns false if it is too late for that.
   * @param names the fields of the row that needs them
   * @throws `UnfitValue`
   */
  widen(name: string, type: ColumnType, names: readonly string[]): boolean {
    if (this.hasFixedColumns) return false;
    const columns = names.map((each) => this.#columns.get(each) ?? this.#newColumn(each));
    if (!columns[names.indexOf(name)]!.widen(type)) return false;
    for (const column of columns) if (!this.#columns.has(column.spec.name)) this.#insert(column);
    this.forgetShapes();
    return true;
  }

  /** Adds an object whose shape has generated code. Otherwise it returns false and adds nothing. */
  addObject(row: unknown): boolean {
    const splitters = this.#splitters;
    for (let n = 0; n < splitters.length; n++) {
      const bytes = splitters[n]!(row);
      if (bytes < 0) continue;
      this.#bytes += bytes;
      this.rows += 1;
      return true;
    }
    return false;
  }

  /**
   * Records the field names of an object that went to `addCells`, and occasionally generates code for that
   * shape.
   */
  learnShape(names: readonly string[]): void {
    this.#slowRows += 1;
    if (this.#slowRows % slowRowsPerShape !== 0 || this.#shapes.size === shapesMax) return;
    const shape = JSON.stringify(names);
    if (this.#shapes.has(shape) || this.#columns.size > shapeFieldsMax) return;
    this.#shapes.add(shape);
    const splitter = rowSplitter(this.columns, names, this.#declared !== undefined);
    if (splitter !== undefined) this.#splitters.push(splitter);
  }

  /** Discards the generated code. Call it when a column has changed its type or its buffer. */
  forgetShapes(): void {
    this.#splitters = [];
    this.#shapes.clear();
  }

  /**
   * Adds a whole batch if no value needs conversion. Otherwise it returns false and adds nothing. It calls
   * `onFull` to empty the group.
   */
  addBatch(batch: ColumnBatch, onFull: () => void): boolean {
    const sources = this.#sourcesOf(batch);
    if (sources === undefined) return false;
    const sizeOfRows = (from: number, to: number): number =>
      [...sources].reduce((bytes, [column, source]) => bytes + column.sizeOfRows(source, from, to), 0);
    const slices: { readonly from: number; readonly to: number; readonly bytes: number }[] = [];
    for (let from = 0, { rows } = this, before = this.#bytes; from < batch.count; rows = 0, before = 0) {
      const to = Math.min(batch.count, from + groupRowsMax - rows);
      const bytes = sizeOfRows(from, to);
      // If the size limit falls within this slice, only adding row by row finds the exact boundary.
      if (!(to > from && before + bytes < groupBytesMax)) return false;
      slices.push({ from, to, bytes });
      from = to;
    }
    for (const { from, to, bytes } of slices) {
      for (const [column, source] of sources) column.buffer.addRows(source, from, to);
      this.rows += to - from;
      this.#bytes += bytes;
      for (const column of this.#columns.values()) this.#pad(column);
      if (this.isFull) onFull();
    }
    return true;
  }

  /** @param freesMemory Unless it is set, the buffers keep their size for the next group. */
  clear(freesMemory: boolean): void {
    for (const column of this.#columns.values()) column.clear(freesMemory);
    [this.rows, this.#bytes, this.#spilledBytes, this.#dueBytes] = [0, 0, 0, stepBytes];
  }

  /** Maps each output column to its column in the batch; undefined if a field has no output column yet. */
  #sourcesOf(batch: ColumnBatch): ReadonlyMap<OutputColumn, Column> | undefined {
    const given = new Map(batch.columns.map((column) => [column.name, column]));
    const names = this.#declared ?? [...given.keys()];
    if (!names.every((name) => this.#columns.has(name))) return undefined;
    return new Map(
      names.map((name) => [
        this.#columns.get(name)!,
        given.get(name) ?? { name, values: [], holds: "scalars" },
      ]),
    );
  }

  #newColumn(name: string): OutputColumn {
    if (this.hasFixedColumns) throw new LateValue(name, "is not in the first rows", false);
    return this.#columnFor(name);
  }

  #insert(column: OutputColumn): void {
    this.#columns.set(column.spec.name, column);
    this.#pad(column);
    this.forgetShapes();
  }

  #pad({ buffer, spilledRows }: OutputColumn): void {
    while (spilledRows + buffer.rows < this.rows) buffer.addMissing();
  }
}
