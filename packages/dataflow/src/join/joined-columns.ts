/**
 * Buffers the rows of `joinOn` as columns. Each record is decoded once, and a joined row is stored as the
 * indexes of its left and right record.
 */

import type { Column } from "@fanfold/records";
import { DecodedColumn, decodeValueAt, readRow } from "@fanfold/records";
import { DecodedRows, decodedRowsMax, ViewCache } from "../codegen/decoded-rows.js";
import type { Operator } from "../codegen/row-code.js";
import type { GroupStream } from "../group/group-stream.js";
import type { PendingJoined } from "../program/program.js";
import type { RecordView } from "../segment/record-view.js";
import { sourcesOf } from "./joined-rows.js";

/**
 * A placeholder that is passed in place of a side's most recently decoded record, which is already in the
 * columns.
 */
const held = {};
/**
 * A key that repeats on both sides ends a batch early. After this many short batches in a row, the join stops
 * using columns, which then cost more than they save.
 */
const shortBatchesMax = 16;
const shortBatchRows = 64;

export class JoinedColumns extends DecodedRows implements PendingJoined {
  readonly #carried: readonly (readonly string[])[];
  readonly #sides: readonly [Side, Side];
  #shortBatches = 0;

  /** @param carried the names of the fields that each side of the join sends through the shuffle */
  constructor(carried: readonly (readonly string[])[], next: Operator) {
    super(next);
    this.#carried = carried;
    this.#sides = [new Side(carried[0]!.length), new Side(carried[1]!.length)];
  }

  decode(index: number, record: RecordView): unknown {
    if (this.isOn) {
      const side = this.#sides[index]!;
      if (side.count === decodedRowsMax) this.flush();
      this.bytes += record.valueEnd - record.valueStart;
      if (side.read(record)) return held;
      this.isOn = false;
    }
    return decodeValueAt(record.bytes, record.valueStart, record.valueEnd);
  }

  add(groups: GroupStream, left: unknown, right: unknown): readonly [unknown, unknown] | undefined {
    const [own, other] = this.#sides;
    if (left === held ? right === held || right === undefined : left === undefined && this.#fillLeft(right)) {
      own.rows[this.count] = own.count - 1;
      other.rows[this.count] = right === undefined ? decodedRowsMax : other.count - 1;
      this.endRow(groups);
      return undefined;
    }
    if (this.count > 0) {
      this.#shortBatches = this.count < shortBatchRows ? this.#shortBatches + 1 : 0;
      if (this.#shortBatches > shortBatchesMax) this.isOn = false;
      this.flush();
    }
    return [left === held ? own.last() : left, right === held ? other.last() : right];
  }

  protected columns(): readonly Column[] {
    const rows = this.#sides.map((side) => side.rows.subarray(0, this.count));
    return sourcesOf(this.#carried, 0).map(({ name, from, field }) =>
      this.#sides[from].columns[field as number]!.column(name, this.count, rows[from]),
    );
  }

  protected clear(): void {
    for (const side of this.#sides) side.keepLast();
  }

  /**
   * Adds a placeholder left record for a right record that has no match. It holds only the key fields that
   * have the same name on both sides, copied from the right record.
   */
  #fillLeft(right: unknown): boolean {
    if (right !== held) return false;
    const [own, other] = this.#sides;
    if (own.count === decodedRowsMax) this.flush();
    const shared = (name: string): unknown =>
      other.columns[this.#carried[1]!.indexOf(name)]?.get(other.count - 1);
    this.isOn = own.set(this.#carried[0]!.map(shared));
    return this.isOn;
  }
}

class Side {
  readonly columns: readonly DecodedColumn[];
  /** The number of records. */
  count = 0;
  /** For each joined row, the index of this side's record. */
  readonly rows = new Int32Array(decodedRowsMax);
  readonly #views = new ViewCache();

  constructor(width: number) {
    this.columns = Array.from({ length: width }, () => new DecodedColumn(decodedRowsMax));
  }

  /** Decodes a record into the columns. Returns false if the record contains an object. */
  read({ bytes, valueStart }: RecordView): boolean {
    if (!readRow(this.columns, this.count, bytes, this.#views.of(bytes), valueStart)) return false;
    this.count += 1;
    return true;
  }

  set(values: readonly unknown[]): boolean {
    if (!this.columns.every((column, n) => column.set(this.count, values[n]))) return false;
    this.count += 1;
    return true;
  }

  last(): unknown[] {
    return this.columns.map((column) => column.get(this.count - 1));
  }

  /** Empties the columns but keeps the last record, which may have further matches. */
  keepLast(): void {
    if (this.count === 0) return;
    const last = this.last();
    for (const column of this.columns) column.clear();
    this.count = 0;
    this.set(last);
  }
}
