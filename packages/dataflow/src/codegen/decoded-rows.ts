/**
 * Buffers whole rows of a shuffle as columns, for a generated loop, if they are objects with the same fields as the first row.
 * No row objects are created, and text is not decoded.
 */
import { notePath } from "@fanfold/job";
import { type ColumnBatch, RowColumns, rowsOf } from "@fanfold/records";
import type { PendingRows } from "../program/program.js";
import type { RecordView } from "../segment/record-view.js";
import { columnLoops, type Operator } from "./row-code.js";

const rowsMax = 4096;
/** The rows of a full batch. It leaves room for the rows of one more key. */
const batchRows: number = rowsMax - 256;
const batchBytes = 2 ** 20;
/** Each other row ends a batch, which costs about what this many rows have saved. */
const rowsPerMiss = 64;

export class DecodedRows implements PendingRows {
  failed: PendingRows["failed"];
  readonly #next: Operator;
  readonly #loopFor: ReturnType<typeof columnLoops>;
  readonly #position = { index: 0 };
  readonly #rows = new RowColumns(rowsMax);
  #count = 0;
  /** The encoded size of the rows. */
  #bytes = 0;
  #savedRows = 8 * rowsPerMiss;
  #batch: ColumnBatch | undefined;
  #delivered = 0;

  constructor(next: Operator) {
    this.#next = next;
    this.#loopFor = columnLoops(next);
  }

  get length(): number {
    return this.#count - this.#delivered;
  }

  /** Whether the batch should be delivered. */
  get isFull(): boolean {
    return this.#count >= batchRows || this.#bytes > batchBytes;
  }

  add({ bytes, valueStart, valueEnd }: RecordView): boolean {
    if (this.#savedRows < 0) return false;
    const isRead = this.#rows.read(this.#count, bytes, valueStart, valueEnd);
    this.#savedRows += isRead ? 1 : -rowsPerMiss;
    this.#bytes += valueEnd - valueStart;
    if (isRead) this.#count += 1;
    if (!isRead || this.#count === rowsMax || this.#bytes > 2 * batchBytes) this.deliver(rowsMax);
    return isRead;
  }

  deliver(rows: number): boolean {
    if (this.#count > 0) {
      notePath("decoded-columns");
      this.#batch ??= { count: this.#count, columns: this.#rows.columns(this.#count) };
      const to = Math.min(this.#count, this.#delivered + rows);
      this.#pass(this.#batch, this.#delivered, to);
      this.#delivered = to;
      if (this.#delivered < this.#count) return false;
    }
    this.#batch = undefined;
    this.#count = this.#delivered = this.#bytes = 0;
    this.#rows.clear();
    return true;
  }

  #pass(batch: ColumnBatch, from: number, to: number): void {
    const [loop, position] = [this.#loopFor(batch), this.#position];
    try {
      if (loop !== undefined) loop(batch, from, to, position);
      else {
        const rows = rowsOf(batch);
        for (position.index = from; position.index < to; position.index++)
          this.#next.push(rows[position.index]);
      }
    } catch (thrown) {
      this.failed = { row: rowsOf(batch)[position.index] };
      throw thrown;
    }
  }
}
