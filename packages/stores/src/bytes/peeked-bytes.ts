/** Allows peeking at the beginning of a stream before it is read. */

import { copyBuffer } from "@fanfold/records";
import type { ByteReader } from "./input-file.js";

export class PeekedBytes implements ByteReader {
  readonly #reader: ByteReader;
  /** The peeked bytes. Those from `#used` on have not been read yet. */
  #peeked: Buffer = Buffer.alloc(0);
  #used = 0;

  constructor(reader: ByteReader) {
    this.#reader = reader;
  }

  /** Returns the first `count` bytes, or fewer if the stream is shorter. Call it before any read. */
  async peek(count: number): Promise<Buffer> {
    if (count <= this.#peeked.length) return this.#peeked.subarray(0, count);
    const bytes = Buffer.allocUnsafe(count);
    let filled = copyBuffer(this.#peeked, bytes);
    while (filled < count) {
      const result = this.#reader.read(bytes, filled, count - filled);
      const read = typeof result === "number" ? result : await result;
      if (read === 0) break;
      filled += read;
    }
    this.#peeked = bytes.subarray(0, filled);
    return this.#peeked;
  }

  /** Skips `count` of the peeked bytes. */
  skip(count: number): void {
    this.#used += count;
  }

  read(target: Buffer, at: number, length: number): number | Promise<number> {
    if (this.#used >= this.#peeked.length) return this.#reader.read(target, at, length);
    const end = Math.min(this.#peeked.length, this.#used + length);
    const count = copyBuffer(this.#peeked, target, at, this.#used, end);
    this.#used += count;
    return count;
  }
}
