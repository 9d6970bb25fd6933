/**
 * Writes a Parquet or Arrow file whose types depend on its rows. A file's schema is fixed by its first row group. If a
 * later row has a new column or nested field, or outgrows a guessed type or a unit of time, another file begins, whose schema includes
 * the earlier one. At the end, these parts are rewritten as one file with the last schema.
 */
import { renameSync, rmSync, statSync } from "node:fs";
import { extname } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { ColumnBatch, RecordSink, SinkSummary } from "@fanfold/records";
import { outputError } from "@fanfold/stores";
import type { ColumnType } from "./columns/column-types.js";
import { schemaNotePath, type TableSpec } from "./columns/table-schema.js";
import type { TableSink } from "./columns/table-sink.js";
import { writtenRows } from "./written-rows.js";

type Open = (spec: TableSpec, fileStem: string) => TableSink;

export class WideningSink implements RecordSink {
  readonly #spec: TableSpec;
  readonly #stem: string;
  readonly #open: Open;
  /** The paths of the closed parts. */
  readonly #parts: string[] = [];
  #sink: TableSink;

  constructor(spec: TableSpec, fileStem: string, open: Open) {
    this.#spec = spec;
    this.#stem = fileStem;
    this.#open = open;
    this.#sink = open(spec, fileStem);
  }

  writePair(key: unknown, value: unknown): void {
    try {
      this.#sink.writePair(key, value);
    } catch (error) {
      this.#widen(error, () => this.#sink.writePair(key, value));
    }
  }

  writeValue(value: unknown): void {
    try {
      this.#sink.writeValue(value);
    } catch (error) {
      this.#widen(error, () => this.#sink.writeValue(value));
    }
  }

  writeColumns(batch: ColumnBatch): boolean {
    return this.#sink.writeColumns(batch);
  }

  async settled(rest?: () => Promise<void> | undefined): Promise<void> {
    if (this.#parts.length > 0) {
      this.#closePart();
      const { columns } = this.#sink;
      const { fields: _, ...spec } = this.#spec;
      this.#sink = this.#open({ ...spec, columnTypes: columns }, this.#stem);
      for (const path of this.#parts) {
        for await (const rows of writtenRows(path, spec.kind, columns)) {
          for (const row of rows) this.#sink.writeValue(row);
          await rest?.();
        }
      }
      this.#removeParts();
    }
    await this.#sink.settled();
  }

  /** Whether `settled` has parts to join, so that the file cannot be closed without it. */
  get hasParts(): boolean {
    return this.#parts.length > 0;
  }

  /** Closes the parts without joining them, and returns their size. Only `abort` may follow. */
  sizeOfParts(): number {
    this.#closePart();
    return this.#parts.reduce((sum, path) => sum + statSync(path).size, 0);
  }

  get hasNothing(): boolean {
    return this.#sink.hasNothing;
  }

  close(): SinkSummary {
    if (this.#parts.length > 0) throw new FanfoldError("INTERNAL", "the parts of a file were not joined");
    return this.#sink.close();
  }

  abort(): void {
    this.#sink.abort();
    this.#removeParts();
  }

  /** Begins the next part and writes the row again, if that helps with the error. Otherwise it throws the error. */
  #widen(error: unknown, write: () => void): void {
    if (!this.#sink.isOutgrown) throw error;
    if (this.#sink.hasNothing) this.#sink.abort();
    else this.#closePart();
    const widened = new Map<string, ColumnType>();
    const spec = { ...this.#spec, earlier: this.#sink.columns, widened };
    // One row may outgrow several columns.
    for (;;) {
      const { needed } = this.#sink;
      if (needed !== undefined) widened.set(needed.name, needed.type);
      this.#sink = this.#open(spec, this.#stem);
      try {
        write();
        return;
      } catch (next) {
        if (this.#sink.needed === undefined) throw next;
        this.#sink.abort();
      }
    }
  }

  #closePart(): void {
    const { path } = this.#sink.close();
    const part = `${this.#stem}.part-${this.#parts.length}${extname(path)}`;
    try {
      renameSync(path, part);
      this.#parts.push(part);
      rmSync(schemaNotePath(path), { force: true });
    } catch (error) {
      throw outputError(path, error);
    }
  }

  #removeParts(): void {
    for (const path of this.#parts.splice(0)) rmSync(path, { force: true });
  }
}
