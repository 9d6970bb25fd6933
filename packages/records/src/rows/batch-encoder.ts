/** Encodes each row of a batch as an object. */
import { isDeepStrictEqual } from "node:util";
import { encodeValue } from "../codec/codec.js";
import { viewOf } from "../codec/utf8-texts.js";
import type { ColumnBatch } from "../columns.js";
import { rowFieldsMax } from "./field-heads.js";
import { RowEncoder } from "./row-encoder.js";

/** A dictionary can make the rows of a batch much larger than its columns. */
const batchBytesMax = 16 * 1024 * 1024;

export class BatchEncoder {
  /** The rows of the last batch, one after another. */
  bytes: Buffer = Buffer.alloc(0);
  #view: DataView = viewOf(this.bytes);
  #encoder: RowEncoder | undefined;

  /**
   * Returns the start of each row, and then the end of the last; `undefined` if the batch is too large or has no columns.
   * @throws as `encodeValue` does
   */
  encode({ count, columns }: ColumnBatch): Int32Array | undefined {
    const names = columns.map(({ name }) => name);
    if (names.length === 0 || names.length > rowFieldsMax) return undefined;
    if (!isDeepStrictEqual(names, this.#encoder?.names)) this.#encoder = new RowEncoder(names);
    const encoder = this.#encoder!;
    const indices = encoder.names.map((name, n) => {
      const column = columns[names.lastIndexOf(name)]!;
      encoder.use(n, column, column.values);
      return column.indices;
    });
    const starts = new Int32Array(count + 1);
    for (let row = 0; row < count; row++) {
      const start = starts[row]!;
      if (start > batchBytesMax) return undefined;
      for (let n = 0; n < indices.length; n++) encoder.indices[n] = indices[n]?.[row] ?? row;
      this.#reserve(start + encoder.bytesMax);
      const end = encoder.put(this.bytes, this.#view, start);
      starts[row + 1] = end >= 0 ? end : this.#putBytes(encodeValue(encoder.row()), start);
    }
    return starts;
  }

  #putBytes(row: Uint8Array, at: number): number {
    this.#reserve(at + row.length);
    this.bytes.set(row, at);
    return at + row.length;
  }

  #reserve(end: number): void {
    if (end <= this.bytes.length) return;
    this.bytes = Buffer.concat([this.bytes], 2 * end);
    this.#view = viewOf(this.bytes);
  }
}
