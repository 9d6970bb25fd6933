/** Converts byte positions to line numbers, as editors show them. */
import type { ByteReader } from "./input-file.js";
import { firstLineFeed } from "./line-feeds.js";
import type { Units } from "./text-encoding.js";

const chunkBytes = 256 * 1024;
const blank = 32;

/** Counts lines in a single pass over `bytes`, so positions must be requested in ascending order. */
export class LineCounter {
  readonly #bytes: ByteReader;
  readonly #units: Units;
  #chunk: Buffer = Buffer.alloc(0);
  /** Position of the first byte of the chunk. */
  #chunkAt = 0;
  #position = 0;
  #line = 1;

  constructor(bytes: ByteReader, units: Units) {
    this.#bytes = bytes;
    this.#units = units;
  }

  /** The position up to which lines have been counted. */
  get position(): number {
    return this.#position;
  }

  /**
   * Returns the number of the line that contains the byte at `position`, or with `isWithoutBlanks` the first
   * non-whitespace byte from there. Returns undefined if the bytes end first.
   */
  async lineAt(position: number, isWithoutBlanks: boolean): Promise<number | undefined> {
    while (this.#position < position) {
      if (this.#left === 0 && !(await this.#fill())) return undefined;
      const from = this.#position - this.#chunkAt;
      const to = Math.min(this.#chunk.length, position - this.#chunkAt);
      this.#line += feedsIn(this.#chunk.subarray(from, to), this.#units);
      this.#position = this.#chunkAt + to;
    }
    if (!isWithoutBlanks) return this.#line;
    if (this.#left === 0) await this.#fill();
    const rest = this.#chunk.subarray(this.#position - this.#chunkAt);
    const text = rest.findIndex((byte) => byte > blank);
    return this.#line + feedsIn(rest.subarray(0, Math.max(0, text)), this.#units);
  }

  get #left(): number {
    return this.#chunkAt + this.#chunk.length - this.#position;
  }

  /** Reads a whole chunk, so that no character is cut in two. */
  async #fill(): Promise<boolean> {
    const bytes = Buffer.allocUnsafe(chunkBytes);
    let length = 0;
    while (length < chunkBytes) {
      const count = await this.#bytes.read(bytes, length, chunkBytes - length);
      if (count === 0) break;
      length += count;
    }
    this.#chunkAt = this.#position;
    this.#chunk = bytes.subarray(0, length);
    return length > 0;
  }
}

export function feedsIn(bytes: Buffer, units: Units): number {
  let count = 0;
  for (let at = firstLineFeed(bytes, 0, units); at >= 0; at = firstLineFeed(bytes, at + units.bytes, units))
    count += 1;
  return count;
}
