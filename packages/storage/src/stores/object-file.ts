/**
 * An input file in an object store, open for reading.
 *
 * A request takes as long as some megabytes take to be read, so several are under way before their bytes are wanted. That
 * is for those who read on: whoever reads here and there, such as a file's beginning or an index at its end, gets that
 * alone.
 */
import type { InputRange } from "@fanfold/job";
import type { ByteSpan, InputFile } from "../bytes/input-file.js";
import { bufferOf, type InputStore } from "./object-store.js";
import { listedObjectError } from "./store-errors.js";

/** Asked for at a time, from a multiple of it on: services keep large objects in parts, and many read a part as a whole. */
const pieceBytes = 8 * 1024 * 1024;
/** Under way or waiting to be read: as many as keep a fast network busy at its usual delays. */
const piecesAhead = 3;
/** The least that is worth a request: the beginning of a file, with the first records. */
const requestBytesLeast = 256 * 1024;
/** Beyond the range, to finish its last record. */
const overreadBytes = 64 * 1024;

interface Piece {
  readonly start: number;
  readonly end: number;
  /** Once they are there. */
  bytes: Buffer | undefined;
  readonly arrives: Promise<unknown>;
}

export class ObjectFile implements InputFile {
  readonly range: InputRange;
  readonly #store: Pick<InputStore, "read">;
  readonly #key: string;
  /** The parts that are worth prefetching, in ascending order. */
  #spans: readonly ByteSpan[];
  #position: number;
  /** Where the last `read` ended. */
  #reached = -1;
  /** One behind the other. */
  #ahead: Piece[] = [];
  /** Read apart from those. */
  #aside: Piece | undefined;
  #bytesRead = 0;
  #countedTo: number;

  constructor(store: Pick<InputStore, "read">, key: string, range: InputRange) {
    this.range = range;
    this.#store = store;
    this.#key = key;
    this.#spans = [{ start: 0, end: Math.min(range.fileBytes, range.end + overreadBytes) }];
    this.#position = range.start;
    this.#countedTo = range.start;
  }

  seek(position: number): void {
    this.#position = position;
  }

  willRead(spans: readonly ByteSpan[]): void {
    this.#spans = joined(
      spans.filter(({ end }) => end <= this.range.fileBytes).sort((a, b) => a.start - b.start),
    );
    // Otherwise the object is small, and all of it has been requested.
    if (this.#ahead.length === 0 && this.#aside?.start !== 0) this.#readAhead(0);
  }

  read(target: Buffer, at: number, length: number): number | Promise<number> {
    const wanted = Math.min(length, this.range.fileBytes - this.#position);
    if (wanted <= 0) return 0;
    const piece = this.#pieceHere(wanted);
    if (piece.bytes !== undefined) return this.#take(piece, target, at, wanted);
    return piece.arrives.then(() => this.#take(piece, target, at, wanted));
  }

  takeBytesRead(): number {
    const bytes = this.#bytesRead;
    this.#bytesRead = 0;
    return bytes;
  }

  /** Objects do not grow: a longer one is another. */
  hasGrown(): boolean {
    return false;
  }

  /** Every request has asked for the version that was planned. */
  checkUnchanged(): Promise<void> {
    return Promise.resolve();
  }

  close(): void {
    this.#ahead = [];
    this.#aside = undefined;
  }

  #pieceHere(wanted: number): Piece {
    const position = this.#position;
    const holds = ({ start, end }: Piece): boolean => start <= position && position < end;
    const isReadingOn = position === this.#reached || this.#isAtStartOfPart;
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
    this.#aside = this.#fetch(position, position + Math.max(wanted, requestBytesLeast));
    return this.#aside;
  }

  /**
   * Whoever begins where the range does reads it whole, from the character before it on. Others, as of Parquet, choose what they read.
   */
  get #isAtStartOfPart(): boolean {
    const { start } = this.range;
    const isThere = this.#position <= start && this.#position >= start - widestCharacter;
    return start > 0 && isThere && this.#ahead.length === 0;
  }

  #readAhead(from: number): void {
    for (const span of this.#spans) {
      for (let start = Math.max(from, span.start); start < span.end; ) {
        if (this.#ahead.length >= piecesAhead) return;
        const end = Math.min(span.end, (Math.floor(start / pieceBytes) + 1) * pieceBytes);
        this.#ahead.push(this.#fetch(start, end));
        start = end;
      }
    }
  }

  #fetch(start: number, until: number): Piece {
    const { path, fileBytes, version = "" } = this.range;
    const end = Math.min(until, fileBytes);
    const arrives = this.#store.read(this.#key, { start, end, version }).then(
      (bytes) => {
        piece.bytes = bufferOf(bytes);
      },
      (error: unknown) => {
        throw listedObjectError(path, error);
      },
    );
    // It may be that nobody comes to read it.
    arrives.catch(() => undefined);
    const piece: Piece = { start, end, bytes: undefined, arrives };
    return piece;
  }

  #take({ start, bytes }: Piece, target: Buffer, at: number, wanted: number): number {
    const from = this.#position - start;
    const count = bytes!.copy(target, at, from, from + wanted);
    this.#position += count;
    this.#reached = this.#position;
    const counted = Math.min(this.#position, this.range.end);
    this.#bytesRead += Math.max(0, counted - this.#countedTo);
    this.#countedTo = Math.max(this.#countedTo, counted);
    return count;
  }
}

const widestCharacter = 4;

/** Joins spans where the bytes between them cost less than another request. */
function joined(spans: readonly ByteSpan[]): ByteSpan[] {
  const all: { start: number; end: number }[] = [];
  for (const { start, end } of spans) {
    const last = all.at(-1);
    if (last !== undefined && start - last.end < requestBytesLeast) last.end = end;
    else all.push({ start, end });
  }
  return all;
}
