/** Replaces bytes of a stream one for one, so that positions are preserved. */

import { copyBuffer } from "@fanfold/records";
import type { ByteReader } from "./input-file.js";
import type { Units } from "./text-encoding.js";

/**
 * Rewrites `bytes` in place, and returns how many are finished. The rest is passed again with the following
 * bytes. At the end of the stream, all must be finished.
 */
export type Rewrite = (bytes: Buffer, isLast: boolean) => number;

const chunkBytes = 64 * 1024;

export class RewrittenBytes implements ByteReader {
  readonly #reader: ByteReader;
  readonly #rewrite: Rewrite;
  readonly #chunk: Buffer = Buffer.allocUnsafe(chunkBytes);
  /** How many bytes of the chunk were returned, rewritten and filled, respectively. */
  #given = 0;
  #done = 0;
  #filled = 0;
  #isAtEnd = false;

  constructor(reader: ByteReader, rewrite: Rewrite) {
    this.#reader = reader;
    this.#rewrite = rewrite;
  }

  async read(target: Buffer, at: number, length: number): Promise<number> {
    while (this.#given === this.#done && !this.#isAtEnd) await this.#refill();
    const end = Math.min(this.#done, this.#given + length);
    const count = copyBuffer(this.#chunk, target, at, this.#given, end);
    this.#given += count;
    return count;
  }

  async #refill(): Promise<void> {
    this.#chunk.copyWithin(0, this.#done, this.#filled);
    this.#filled -= this.#done;
    const count = await this.#reader.read(this.#chunk, this.#filled, chunkBytes - this.#filled);
    this.#filled += count;
    this.#isAtEnd = count === 0;
    this.#given = 0;
    this.#done = this.#rewrite(this.#chunk.subarray(0, this.#filled), this.#isAtEnd);
  }
}

const carriageReturn = 13;
const lineFeed = 10;

/** Returns a rewrite that replaces each lone `\r` with `\n`. */
export function returnsToLineFeeds({ bytes: width, low }: Units): Rewrite {
  const isCode = (bytes: Buffer, at: number, code: number): boolean =>
    bytes[at + low] === code && (width === 1 || bytes[at + 1 - low] === 0);
  return (bytes, isLast) => {
    const end = bytes.length - (bytes.length % width);
    for (let at = 0; at < end; at += width) {
      if (!isCode(bytes, at, carriageReturn)) continue;
      if (at + width === end && !isLast) return at;
      if (!isCode(bytes, at + width, lineFeed)) bytes[at + low] = lineFeed;
    }
    return isLast ? bytes.length : end;
  };
}
