/**
 * An input file in an object store, open for reading.
 *
 * The latency of a request equals the transfer time of several megabytes, so sequential reads prefetch
 * several pieces. Random reads, such as of a file's header or of an index at its end, fetch only what they
 * need.
 */
import type { InputRange } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import type { ByteSpan, InputFile } from "../bytes/input-file.js";
import type { InputStore } from "../places/object-store.js";
import { joinedSpans, overreadBytes, smallObjectBytes } from "./fetched-spans.js";
import { ObjectPieces, type Piece, pieceBytes } from "./object-pieces.js";

/** The prefetched bytes, in flight or unread. One connection is slower than a reader, but these bytes are outside the memory budget. */
const aheadBytesMax = 6 * pieceBytes;
/** The most pieces that are prefetched. It applies to small ones, such as the chunks of a narrow column. */
const piecesAheadMax = 64;
/** A reader that has come this far is likely to read on. A guess reads no further. */
const sequentialBytes = 4 * 1024 * 1024;
/** The size of a random read within a file. A jump up to this size still counts as reading on. */
const nearBytes = 256 * 1024;

export class ObjectFile implements InputFile {
  readonly range: InputRange;
  readonly #pieces: ObjectPieces;
  /** The byte ranges of the file that are worth prefetching, in ascending order. */
  #spans: readonly ByteSpan[];
  #hasChosenSpans = false;
  #position: number;
  /** Where the reader began after its last jump. */
  #landed = 0;
  /** Where the last `read` ended. */
  #reached = -1;
  /** The prefetched pieces, in ascending order. */
  #ahead: Piece[] = [];
  /** The bytes that were fetched for the latest random read. */
  #aside: Piece | undefined;
  #isClosed = false;
  #bytesRead = 0;
  #countedTo: number;

  constructor(store: Pick<InputStore, "read">, key: string, range: InputRange) {
    this.range = range;
    this.#pieces = new ObjectPieces(store, key, range);
    this.#spans = [{ start: 0, end: Math.min(range.fileBytes, range.end + overreadBytes) }];
    this.#position = range.start;
    this.#landed = range.start;
    this.#countedTo = range.start;
  }

  seek(position: number): void {
    if (Math.abs(position - this.#position) > nearBytes) this.#landed = position;
    this.#position = position;
  }

  willRead(spans: readonly ByteSpan[]): void {
    this.#spans = joinedSpans(spans.filter(({ end }) => end <= this.range.fileBytes));
    this.#hasChosenSpans = true;
    if (this.#ahead.length === 0) this.#readAhead(this.#aside?.start === 0 ? this.#aside.end : 0);
  }

  /** Reads across pieces, so that the batches of a reader do not depend on what was cached. */
  read(target: Buffer, at: number, length: number): number | Promise<number> {
    const wanted = Math.min(length, this.range.fileBytes - this.#position);
    return this.#fill(target, at, wanted, 0);
  }

  takeBytesRead(): number {
    const bytes = this.#bytesRead;
    this.#bytesRead = 0;
    return bytes;
  }

  /** Always returns false, because an object cannot grow: a longer object is a new version. */
  hasGrown(): boolean {
    return false;
  }

  /** There is nothing to check, because every request has asked for the planned version. */
  checkUnchanged(): Promise<void> {
    return Promise.resolve();
  }

  close(): void {
    this.#isClosed = true;
    this.#ahead = [];
    this.#aside = undefined;
  }

  #fill(target: Buffer, at: number, wanted: number, before: number): number | Promise<number> {
    let filled = before;
    while (filled < wanted) {
      const piece = this.#pieceHere(wanted - filled);
      if (piece.bytes === undefined)
        return piece.arrives.then(() => (this.#isClosed ? filled : this.#fill(target, at, wanted, filled)));
      const count = this.#take(piece, target, at + filled, wanted - filled);
      if (count === 0) break;
      filled += count;
    }
    return filled;
  }

  #pieceHere(wanted: number): Piece {
    const position = this.#position;
    const holds = ({ start, end }: Piece): boolean => start <= position && position < end;
    const isReadingOn = this.#hasChosenSpans
      ? position === this.#reached
      : position - this.#landed >= sequentialBytes || wanted > pieceBytes || this.#isAtStartOfPart;
    if (this.#aside !== undefined && holds(this.#aside)) {
      if (isReadingOn && this.#ahead.length === 0) this.#readAhead(this.#aside.end);
      return this.#aside;
    }
    const index = this.#ahead.findIndex(holds);
    if (index >= 0 || isReadingOn) {
      this.#ahead = index < 0 ? [] : this.#ahead.slice(index);
      this.#readAhead(this.#ahead.at(-1)?.end ?? position);
    }
    const [next] = this.#ahead;
    if (next !== undefined && holds(next)) return next;
    this.#aside = this.#pieces.at(position, position + Math.max(wanted, this.#requestBytesLeast));
    if (!this.#hasChosenSpans) this.#pieces.cache(this.#aside);
    return this.#aside;
  }

  /** Requests grow from the start of a file, because many readers want only its signature or its header. */
  get #requestBytesLeast(): number {
    if (this.range.fileBytes <= smallObjectBytes && this.#pieces.isCacheRoomy) return smallObjectBytes;
    const passed = Math.min(this.#position - this.#landed, 4 * nearBytes);
    return Math.max(Math.min(this.#position, nearBytes), passed);
  }

  /**
   * Whether the read position is at the start of the split's byte range, or one character before it. A reader
   * that starts there reads the whole range. Others, such as the Parquet reader, choose what they read.
   */
  get #isAtStartOfPart(): boolean {
    const { start } = this.range;
    const isThere = this.#position <= start && this.#position >= start - widestCharacter;
    return start > 0 && isThere && this.#ahead.length === 0;
  }

  #readAhead(from: number): void {
    let bytes = this.#ahead.reduce((sum, { start, end }) => sum + end - start, 0);
    const isFull = (): boolean => bytes + pieceBytes > aheadBytesMax || this.#ahead.length >= piecesAheadMax;
    if (isFull() || this.#ahead.length > piecesAheadMax / 2) return;
    for (const piece of this.#pieces.of(this.#spans, from)) {
      this.#ahead.push(piece);
      bytes += piece.end - piece.start;
      if (isFull()) return;
    }
  }

  #take({ start, bytes }: Piece, target: Buffer, at: number, wanted: number): number {
    const from = this.#position - start;
    const count = copyBuffer(bytes!, target, at, from, from + wanted);
    this.#position += count;
    this.#reached = this.#position;
    const counted = Math.min(this.#position, this.range.end);
    this.#bytesRead += Math.max(0, counted - this.#countedTo);
    this.#countedTo = Math.max(this.#countedTo, counted);
    return count;
  }
}

const widestCharacter = 4;
