/**
 * Decoded rows that kernels can add and pass on in bulk. JavaScript adds the first row, which gives each column its type,
 * and any row that does not fit those types.
 */

import type { Column, ColumnBatch } from "@fanfold/records";
import { TypedColumns, type TypedField, typedRowsMax } from "@fanfold/records";
import type { GroupStream } from "../group/group-stream.js";
import type { TaskPath } from "../program/task-path.js";
import { batchRows, DecodedRows } from "./decoded-rows.js";
import type { ColumnsTaker, Operator } from "./row-code.js";

export interface NamedField extends TypedField {
  readonly name: string;
}

type Decoder = "decodeObjects" | "decodeGroups";

/** A kernel's call pays off from about this many rows on. */
const rowsMin = 16;
/** After each call that decodes fewer, twice as many rows are left to JavaScript, up to this number. */
const pauseMax = 1024;

export abstract class TypedRows extends DecodedRows {
  protected fields: readonly NamedField[] | undefined;
  readonly #decoder: Decoder | undefined;
  #takerOf: Operator["takerOf"];
  #taker: ColumnsTaker | undefined;
  #typed: TypedColumns | undefined;
  #pause = 0;
  #pausedRows = 0;

  constructor(next: Operator, form: TaskPath["decode"], decoder: Decoder | undefined) {
    super(next);
    if (form !== "typedColumns") return;
    this.#decoder = decoder;
    this.#takerOf = next.takerOf;
  }

  addMany(groups: GroupStream): boolean {
    if (this.#pausedRows > 0) {
      this.#pausedRows -= 1;
      return false;
    }
    const most = Math.min(groups.places?.ahead ?? 0, batchRows - this.count, typedRowsMax);
    if (most < rowsMin) return false;
    const count = this.#decode(groups, most);
    this.#pause = this.#pausedRows = count < rowsMin ? Math.min(2 * this.#pause + 1, pauseMax) : 0;
    return count > 0;
  }

  #decode(groups: GroupStream, most: number): number {
    const [{ kernel, currentAt }, { fields }] = [groups.places!, this];
    if (!this.isOn || fields === undefined || this.#decoder === undefined) return 0;
    this.#typed ??= new TypedColumns(kernel, fields);
    if (!this.#typed.startAt(this.count)) return 0;
    const count = kernel.calls[this.#decoder](currentAt, most, this.#typed.at, fields.length);
    if (count === 0) return 0;
    this.#typed.copy("copyFrom", this.count, this.count + count);
    this.count += count;
    this.bytes += kernel.calls.decodedBytes();
    groups.skip(count - 1, kernel.calls.decodedKeyChanges());
    return count;
  }

  protected override pass(batch: ColumnBatch, from: number, to: number): number {
    if (from > 0 || batch.count < rowsMin) return super.pass(batch, from, to);
    this.#taker ??= this.#takerOf?.(new Map(this.fields!.map(({ name, column }) => [name, column])));
    this.#takerOf = undefined;
    if (this.#taker === undefined) return super.pass(batch, from, to);
    const next = this.#taker(super.pass(batch, 0, 1), batch.count);
    return next < to ? super.pass(batch, next, to) : next;
  }

  protected columns(): readonly Column[] {
    return this.fields!.map(({ name, column }) => column.column(name, this.count, undefined));
  }

  protected clear(): void {
    for (const { column } of this.fields ?? []) column.clear();
  }
}
