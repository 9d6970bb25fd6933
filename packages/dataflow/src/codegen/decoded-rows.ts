/**
 * Buffers the rows that a task reads from a shuffle as columns, for a generated loop. No row objects are
 * created, and text is not decoded.
 *
 * The columns of joins and groups cannot hold objects. At the first row that contains one, the task goes back to passing single rows.
 */
import { notePath } from "@fanfold/job";
import { type Column, type ColumnBatch, copyBytes, decodeKeyAt, rowsOf } from "@fanfold/records";
import type { GroupStream } from "../group/group-stream.js";
import type { PendingRows } from "../program/program.js";
import type { Operator } from "./row-code.js";
import { columnLoops } from "./row-code.js";

export const decodedRowsMax = 4096;
/** The rows of a full batch. It leaves room for the rows of one more key. */
const batchRows: number = decodedRowsMax - 256;
const batchBytes = 2 ** 20;

export abstract class DecodedRows implements PendingRows {
  failed: PendingRows["failed"];
  protected isOn = true;
  protected count = 0;
  /** The encoded size of the rows. */
  protected bytes = 0;
  readonly #next: Operator;
  readonly #loopFor: ReturnType<typeof columnLoops>;
  readonly #position = { index: 0 };
  #batch: ColumnBatch | undefined;
  #delivered = 0;
  /** The key of each row, for errors. */
  #keys: Buffer = Buffer.alloc(1024);
  readonly #keyEnds = new Int32Array(decodedRowsMax + 1);

  constructor(next: Operator) {
    this.#next = next;
    this.#loopFor = columnLoops(next);
  }

  protected abstract columns(): readonly Column[];
  protected abstract clear(): void;

  get length(): number {
    return this.count - this.#delivered;
  }

  /** Whether the batch should be delivered. */
  get isFull(): boolean {
    return this.count >= batchRows || this.bytes > batchBytes;
  }

  deliver(rows: number): boolean {
    if (this.count > 0) {
      notePath("decoded-columns");
      this.#batch ??= { count: this.count, columns: this.columns() };
      const to = Math.min(this.count, this.#delivered + rows);
      this.#pass(this.#batch, this.#delivered, to);
      this.#delivered = to;
      if (this.#delivered < this.count) return false;
    }
    this.#batch = undefined;
    this.count = this.#delivered = this.bytes = 0;
    this.clear();
    return true;
  }

  protected flush(): void {
    this.deliver(decodedRowsMax);
  }

  /**
   * Completes a row whose fields have been written to the columns. If the row fails later, the error names
   * the current key of `groups`; if `groups` is undefined, it names the row.
   */
  protected endRow(groups: GroupStream | undefined): void {
    if (groups !== undefined) this.#keepKey(groups.keyBytes, 0, groups.keyLength);
    this.count += 1;
    if (this.count === decodedRowsMax || this.bytes > 2 * batchBytes) this.flush();
  }

  /** Keeps the encoded key of the row that is being added, for errors. */
  #keepKey(bytes: Buffer, start: number, end: number): void {
    const at = this.#keyEnds[this.count]!;
    const keyEnd = at + end - start;
    if (keyEnd > this.#keys.length) this.#keys = Buffer.concat([this.#keys], 2 * keyEnd);
    copyBytes(this.#keys, at, bytes, start, end);
    this.#keyEnds[this.count + 1] = keyEnd;
    this.bytes += end - start;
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
      this.failed = this.placeOf(batch, position.index);
      throw thrown;
    }
  }

  /** Returns how an error names a row. */
  protected placeOf(batch: ColumnBatch, row: number): PendingRows["failed"] {
    const [start, end] = this.#keyEnds.subarray(row);
    return end === 0 ? { row: rowsOf(batch)[row] } : { key: decodeKeyAt(this.#keys, start!, end!) };
  }
}

/** Caches a `DataView` of the buffer that was read last. */
export class ViewCache {
  #bytes: Buffer | undefined;
  #view: DataView = new DataView(new ArrayBuffer(0));

  of(bytes: Buffer): DataView {
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    return this.#view;
  }
}
