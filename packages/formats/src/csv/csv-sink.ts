/**
 * Writes CSV (RFC 4180): a header row and then one row per pair, each ending in `\n`.
 *
 * A pair maps to cells as follows:
 * - Without `columns`, there are two: `key` and `value`. Tuples, arrays and objects are written as JSON.
 * - With `columns` and an object as the value, fields are matched by name. The column `key` gets the pair's
 *   key unless the object has such a field. Missing fields are empty, and fields without a column are
 *   omitted.
 * - With `columns` and any other value, the key (or a tuple's elements) and then the value (or an array's
 *   elements) fill the columns in order. More cells than columns are an error.
 *
 * A single value, as in a named output, is treated the same way without the key. Without `columns`, the first
 * value determines them: its field names, or `value`. A later value with an extra field is an error.
 *
 * `null` and `undefined` become empty cells, and an empty string becomes `""`. Other values are written as by
 * `tsv()`, without its escapes. A lone surrogate is an error, because neither UTF-8 nor CSV can represent it.
 */

import { type CsvWriterSpec, warnJob } from "@fanfold/job";
import type { ColumnBatch, RecordSink, SinkSummary } from "@fanfold/records";
import { OutputFile } from "@fanfold/stores";
import { LineWriter } from "../columns/line-writer.js";
import { pairCells, valueCells } from "../columns/row-cells.js";
import { noteHeader } from "../columns/table-schema.js";
import { UnusedColumns } from "../columns/unused-columns.js";
import { textOutput } from "../output-compression.js";
import { isFields } from "../values/json-text.js";
import { CellWriter } from "./cell-writer.js";

/** `planned` lists the fields of all rows, if a pipeline's plan knows that some rows lack some of them. */
type Spec = CsvWriterSpec & {
  readonly planned?: readonly string[];
  /** The first line of the table that this file is added to. */
  readonly earlier?: { readonly output: string; readonly header: string };
};

const pairColumns: readonly string[] = ["key", "value"];

export class CsvSink implements RecordSink {
  readonly #spec: Spec;
  readonly #file: OutputFile;
  readonly #delimiter: string;
  readonly #columns: readonly string[] | undefined;
  /** The columns that the first value of a named output has set. */
  #foundColumns: readonly string[] | undefined;
  #hasHeader = false;
  /** The byte-order mark for spreadsheets. Without it, Excel assumes the system's Windows code page. */
  readonly #mark: string;
  readonly #cells: CellWriter;
  readonly #unused: UnusedColumns;
  readonly #takesPairs: boolean;
  /** The fast writer for ordinary rows, with the columns that it was created for. */
  #lines: { readonly columns: readonly string[]; readonly writer: LineWriter } | undefined;

  /** @param takesPairs whether all rows are known to be pairs, so that even a file without rows can get the header for pairs */
  constructor(path: string, spec: CsvWriterSpec, takesPairs: boolean) {
    this.#spec = spec;
    this.#takesPairs = takesPairs;
    this.#unused = new UnusedColumns(spec, spec.columns);
    this.#delimiter = spec.delimiter;
    this.#columns = spec.columns;
    this.#mark = spec.isForSpreadsheets === true ? "\uFEFF" : "";
    this.#cells = new CellWriter(spec);
    this.#file = new OutputFile(...textOutput(path, spec));
  }

  writePair(key: unknown, value: unknown): void {
    const cells = this.#columns === undefined ? [key, value] : pairCells(this.#columns, key, value);
    this.#unused.see(cells, value);
    this.#writeRow(cells, this.#columns ?? pairColumns);
  }

  writeValue(value: unknown): void {
    if (this.#valueLines?.writeObject(value) === true) {
      this.#unused.seeObject(value as object);
      return;
    }
    const columns =
      this.#columns ?? this.#foundColumns ?? (isFields(value) ? this.#headerFor(value) : ["value"]);
    const cells = valueCells(columns, value, this.#columns === undefined);
    this.#foundColumns = columns;
    this.#unused.see(cells, value);
    this.#writeRow(cells, columns);
  }

  #headerFor(first: object): readonly string[] {
    const [own, { planned = [] }] = [Object.keys(first), this.#spec];
    const all = new Set([...planned, ...own]);
    return all.size === own.length ? own : [...all];
  }

  writeColumns(batch: ColumnBatch): boolean {
    const names = this.#columns ?? this.#foundColumns ?? [];
    const given = new Map(batch.columns.map((column) => [column.name, column]));
    if (this.#columns === undefined && names.filter((name) => given.has(name)).length < given.size)
      return false;
    const columns = names.map((name) => given.get(name) ?? ({ name, values: [], holds: "scalars" } as const));
    if (this.#valueLines?.writeColumns(columns, batch.count) !== true) return false;
    this.#unused.seeBatch(batch);
    return true;
  }

  get #valueLines(): LineWriter | undefined {
    const lines = this.#lines;
    return lines?.columns === (this.#columns ?? this.#foundColumns) ? lines?.writer : undefined;
  }

  flush(): void {
    this.#lines?.writer.flush();
    this.#file.flush();
  }

  settled(): Promise<void> {
    this.#lines?.writer.flush();
    return this.#file.settled();
  }

  /**
   * Whether no header is known. An invented one would differ from that of the other parts, and DuckDB would
   * then reject them all.
   */
  get hasNothing(): boolean {
    return !this.#hasHeader && this.#columns === undefined && !this.#takesPairs;
  }

  close(): SinkSummary {
    this.#unused.warn();
    this.#lines?.writer.flush();
    this.#writeHeader(this.#columns ?? pairColumns);
    if (this.#foundColumns !== undefined) noteHeader(this.#file.path, this.#spec, this.#foundColumns);
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }

  #writeHeader(columns: readonly string[]): void {
    if (this.#hasHeader) return;
    this.#file.writeText(this.#mark + this.#row(columns));
    this.#hasHeader = true;
    const format = this.#cells.lineFormat(columns, this.#file.path);
    this.#lines = format && { columns, writer: new LineWriter(this.#file, format) };
  }

  /** Many programs read all files of a table with the delimiter and the columns of the first. */
  #warnOfOtherHeader(columns: readonly string[]): void {
    if (this.#spec.earlier === undefined) return;
    const { output, header } = this.#spec.earlier;
    const [before, now] = [header, this.#row(columns).split("\n")[0]!].map((line) =>
      line.replace(/["\r\uFEFF]/g, ""),
    );
    if (before !== now)
      warnJob({
        code: "SCHEMAS_DIFFER",
        topic: `header of ${output}`,
        text: `the output "${output}" has the header ${JSON.stringify(before)} in earlier files, but ${JSON.stringify(now)} in those of this job; use the same delimiter and columns, or write the whole table again`,
      });
  }

  #writeRow(cells: readonly unknown[], columns: readonly string[]): void {
    if (!this.#hasHeader) this.#warnOfOtherHeader(columns);
    this.#writeHeader(columns);
    if (this.#lines?.columns === columns && this.#lines.writer.writeCells(cells)) return;
    this.#lines?.writer.flush();
    this.#file.writeRecord(this.#row(cells, columns));
  }

  /**
   * Formats one line.
   * @param columns the column names of the cells; omitted for the header row
   */
  #row(cells: readonly unknown[], columns?: readonly string[]): string {
    const { path } = this.#file;
    const texts = cells.map((cell, index) => this.#cells.textOf(cell, path, columns?.[index]));
    // Quote the first cell of an all-empty row. Otherwise it would look like an empty line or a spreadsheet's
    // empty row, and readers would skip it.
    if (!texts.some((text) => text !== "")) texts[0] = this.#cells.emptyText;
    return `${texts.join(this.#delimiter)}\n`;
  }
}
