/**
 * Cuts a byte range of a file into blocks of whole lines.
 *
 * A line belongs to the range that contains its first byte, so every line is read exactly once wherever the
 * cuts fall. A range that does not start at 0 searches for `\n` from the byte *before* its start, and begins
 * after it. A range reads past its end to finish its last line. Ranges need no coordination.
 *
 * Only `\n` is searched for, so a cut between `\r` and `\n` or inside a multi-byte character does no harm.
 */

import { FanfoldError } from "@fanfold/job";
import { copyBuffer, returnBytes, takeBuffer } from "@fanfold/records";
import type { ByteReader } from "./input-file.js";
import { firstLineFeed, lastLineFeed } from "./line-feeds.js";
import { singleBytes, type Units } from "./text-encoding.js";

/**
 * The default block size. Larger blocks are read just as fast, but their records outlive V8's young
 * generation, and collecting them costs more than parsing: CSV is three times slower with blocks of 1 MiB.
 */
export const blockBytesDefault: number = 64 * 1024;
/**
 * The largest record. A longer one would be held in memory several times, and approach V8's limit for strings
 * (512 Mi characters).
 */
export const recordBytesMax: number = 256 * 1024 * 1024;
/**
 * The size of the first read past the end of the range, to finish its last line. It doubles until the line
 * ends.
 */
const overreadBytes = 64 * 1024;
/** An unfinished record is parsed again with each block, so beyond this size it waits for a full one. */
const promptBytesMax = 1024 * 1024;

export interface LineBlocksOptions {
  readonly path: string;
  /** Position of the first byte that `reader` gives. */
  readonly start: number;
  /** Lines that start at this position or later are not read. */
  readonly end: number;
  readonly recordBytesMax: number;
  /** The code units of the file's encoding. `start` must be at a character boundary. */
  readonly units?: Units;
  /**
   * Called at the end of the file. If it returns true, the file was still being written, and its last record
   * may be incomplete.
   */
  readonly hasGrown?: () => boolean;
  /** Set for a stream. If it returns true, the lines that have arrived do not wait for a full block. */
  readonly isQuiet?: (() => Promise<boolean>) | undefined;
}

/** Whole lines: `bytes[0, length)`, valid until the next call. */
export interface LineBlock {
  readonly bytes: Buffer;
  readonly length: number;
  /** The same content as text, if it is already decoded. */
  readonly text?: string | undefined;
  /** Position of the first byte in the (uncompressed) file. */
  readonly offset: number;
  /** Whether this is the last block of the range. */
  readonly isLast: boolean;
  /**
   * Returns the block's bytes from `at` on to the reader, because the record that starts there is incomplete.
   * Call it before requesting the next block. It is idempotent, because a block may be parsed twice.
   */
  putBack(at: number): void;
}

export class LineBlocks {
  readonly #reader: ByteReader;
  readonly #options: LineBlocksOptions;
  readonly #units: Units;
  /** Lines that start at this position or later are not read. */
  readonly #end: number;
  #buffer: Buffer;
  /** How many bytes of the buffer are filled at a time. */
  #room: number;
  /** Bytes in the buffer. */
  #filled = 0;
  /** Bytes at the start of the buffer that were already returned in a block. */
  #taken = 0;
  /** The number of bytes after the first `#taken` that were already searched, and contain no `\n`. */
  #scanned = 0;
  #putBackBytes = 0;
  #offset: number;
  #overread = overreadBytes;
  #isAtEnd = false;
  #isDone = false;
  /** Whether the bytes after the last complete line are dropped, because the file was still being written. */
  #isCutOff = false;

  /** Call `close` once no block is in use any more. */
  constructor(reader: ByteReader, blockBytes: number, options: LineBlocksOptions) {
    this.#reader = reader;
    this.#buffer = takeBuffer(blockBytes);
    this.#room = blockBytes;
    this.#options = options;
    this.#units = options.units ?? singleBytes;
    this.#end = Math.ceil(options.end / this.#units.bytes) * this.#units.bytes;
    this.#offset = options.start;
  }

  /**
   * Skips past the first `\n`. Use it for a range inside a file, with the reader positioned on the byte
   * before the range.
   */
  async skipLine(): Promise<void> {
    while (!this.#isDone) {
      await this.#fill();
      const found = this.#indexOfLineFeed(0);
      const next = this.#offset + (found < 0 ? this.#wholeFilled : found + this.#units.bytes);
      if (next >= this.#end || (found < 0 && this.#isAtEnd)) this.#isDone = true;
      this.#taken = next - this.#offset;
      if (found >= 0) return;
      this.#dropTaken();
    }
  }

  /**
   * The next block, or `undefined` after the last.
   *
   * @throws `RECORD_TOO_LARGE` before more than the limit is held.
   */
  async next(): Promise<LineBlock | undefined> {
    if (this.#isDone) return undefined;
    this.#dropTaken();
    while (true) {
      await this.#fill();
      const length = this.#cut();
      if (length > 0) {
        this.#taken = length;
        this.#scanned = 0;
        this.#putBackBytes = 0;
        return {
          bytes: this.#buffer,
          length,
          offset: this.#offset,
          isLast: this.#isDone && !this.#isCutOff,
          putBack: (at) => this.#putBack(at, length),
        };
      }
      if (this.#isDone) return undefined;
      this.#growIfFull();
    }
  }

  /** Sets the maximum size of later blocks. A longer line still makes a longer block. */
  resize(bytes: number): void {
    this.#makeRoom(bytes);
  }

  close(): void {
    returnBytes(this.#buffer);
    this.#buffer = nothing;
  }

  #putBack(at: number, blockLength: number): void {
    this.#taken = at;
    this.#scanned = blockLength - at;
    this.#putBackBytes = this.#scanned;
    this.#isDone = this.#isCutOff;
  }

  /** Returns where the next block ends; 0 if the buffer holds no complete line. */
  #cut(): number {
    const { bytes: width } = this.#units;
    if (this.#offset + this.#filled >= this.#end) {
      const last = this.#indexOfLineFeed(Math.max(this.#scanned, this.#end - width - this.#offset));
      if (last >= 0) {
        this.#isDone = true;
        return last + width;
      }
    }
    if (this.#isAtEnd) {
      this.#isDone = true;
      this.#isCutOff = this.#options.hasGrown?.() === true;
      return this.#isCutOff ? this.#behindLastLine(0) : this.#filled;
    }
    const last = this.#behindLastLine(this.#scanned);
    if (last === 0) this.#scanned = this.#wholeFilled;
    return last;
  }

  /** Returns the index after the last line end from `from` on; 0 if there is none. */
  #behindLastLine(from: number): number {
    const last = lastLineFeed(this.#buffer.subarray(from, this.#filled), this.#units);
    return last < 0 ? 0 : from + last + this.#units.bytes;
  }

  /** The number of bytes in the buffer, rounded down to whole code units. */
  get #wholeFilled(): number {
    return this.#filled - (this.#filled % this.#units.bytes);
  }

  #indexOfLineFeed(from: number): number {
    const found = firstLineFeed(this.#buffer.subarray(0, this.#filled), from, this.#units);
    return from > this.#filled ? -1 : found;
  }

  async #fill(): Promise<void> {
    while (!this.#isAtEnd && this.#filled < this.#room) {
      const missing = this.#end - this.#offset - this.#filled;
      if (missing <= 0 && this.#wholeFilled > this.#scanned) return;
      const length = Math.min(this.#room - this.#filled, missing > 0 ? missing : this.#overread);
      if (missing <= 0) this.#overread *= 2;
      const result = this.#reader.read(this.#buffer, this.#filled, length);
      const count = typeof result === "number" ? result : await result;
      if (count === 0) this.#isAtEnd = true;
      this.#filled += count;
      const { isQuiet } = this.#options;
      if (isQuiet !== undefined && this.#putBackBytes < promptBytesMax && (await isQuiet())) return;
    }
  }

  #dropTaken(): void {
    this.#buffer.copyWithin(0, this.#taken, this.#filled);
    this.#filled -= this.#taken;
    this.#offset += this.#taken;
    this.#taken = 0;
  }

  /** Doubles the buffer, so that a long record is scanned only a bounded number of times. */
  #growIfFull(): void {
    const { path, recordBytesMax: limit } = this.#options;
    // Allow one byte over the limit, because it may be the `\r` of a line end.
    if (this.#filled > limit + 1) throw recordTooLarge(path, this.#offset, limit);
    if (this.#filled < this.#room) return;
    this.#makeRoom(Math.min(this.#room * 2, Math.max(limit + 2, this.#room + 1)));
  }

  #makeRoom(bytes: number): void {
    this.#room = bytes;
    if (bytes <= this.#buffer.length) return;
    const grown = takeBuffer(bytes);
    copyBuffer(this.#buffer, grown, 0, 0, this.#filled);
    returnBytes(this.#buffer);
    this.#buffer = grown;
  }
}

const nothing: Buffer = Buffer.alloc(0);

export function recordTooLarge(path: string, offset: number, limit: number): FanfoldError {
  const message = `record too large: the record at ${path} byte ${offset} is over ${limit} bytes`;
  return new FanfoldError("RECORD_TOO_LARGE", message, { details: { path, offset, limit } });
}
