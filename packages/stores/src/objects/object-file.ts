/**
 * An input file in an object store, open for reading.
 *
 * The latency of a request equals the transfer time of several megabytes, so sequential reads prefetch
 * several pieces. Random reads, such as of a file's header or of an index at its end, fetch only what they
 * need.
 */
import type { InputRange } from "@fanfold/job";
import type { ByteSpan, InputFile } from "../bytes/input-file.js";
import { bufferOf, type InputStore } from "./object-store.js";
import { listedObjectError } from "./store-errors.js";

/**
 * The size and alignment of a prefetch. Services store large objects in parts, and many of them read a whole
 * part for any request.
 */
const pieceBytes = 8 * 1024 * 1024;
/**
 * The number of prefetched pieces, in flight or unread. It is enough to keep a fast network busy at typical
 * latency.
 */
const piecesAhead = 3;
/** The minimum size of a request. It covers the beginning of a file with its first records. */
const requestBytesLeast = 256 * 1024;
/** The number of bytes that are prefetched beyond the end of the range, to finish its last record. */
const overreadBytes = 64 * 1024;

interface Piece {
  readonly start: number;
  readonly end: number;
  /** The piece's bytes; undefined until the response has arrived. */
  bytes: Buffer | undefined;
  readonly arrives: Promise<unknown>;
}

export class ObjectFile implements InputFile {
  readonly range: InputRange;
  readonly #store: Pick<InputStore, "read">;
  readonly #key: string;
  /** The byte ranges of the file that are worth prefetching, in ascending order. */
  #spans: readonly ByteSpan[];
  #position: number;
  /** Where the last `read` ended. */
  #reached = -1;
  /** The prefetched pieces, in ascending order. */
  #ahead: Piece[] = [];
  /** The bytes that were fetched for the latest random read. */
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
    // Start prefetching, unless a random read has fetched from the start of the object. The object is then
    // small, and all of it has been requested.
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

  /** Always returns false, because an object cannot grow: a longer object is a new version. */
  hasGrown(): boolean {
    return false;
  }

  /** There is nothing to check, because every request has asked for the planned version. */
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
   * Whether the read position is at the start of the split's byte range, or one character before it. A reader
   * that starts there reads the whole range. Others, such as the Parquet reader, choose what they read.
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
    // A prefetched piece may never be read, and its failure must not be an unhandled rejection.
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

/** Merges neighbouring byte ranges if reading the gap between them costs less than another request. */
function joined(spans: readonly ByteSpan[]): ByteSpan[] {
  const all: { start: number; end: number }[] = [];
  for (const { start, end } of spans) {
    const last = all.at(-1);
    if (last !== undefined && start - last.end < requestBytesLeast) last.end = end;
    else all.push({ start, end });
  }
  return all;
}
