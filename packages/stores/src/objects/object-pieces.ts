/**
 * Fetches pieces of objects, and shares them within a run: between the guess, the plan and the task, and between a
 * prefetch and its reader. A piece belongs to one version of its object, so it is never stale.
 */
import { type InputRange, isSwitchedOff, notePath } from "@fanfold/job";
import type { ByteSpan } from "../bytes/input-file.js";
import { bufferOf, type InputStore } from "../places/object-store.js";
import { currentStoreRun } from "../store-run.js";
import { listedObjectError } from "./store-errors.js";

/** The largest prefetch. Its transfer takes about twice the latency of a request. */
export const pieceBytes: number = 4 * 1024 * 1024;
/** The size of a run's cache. It holds the sample of a guess, or the footers of several hundred files. */
const cachedBytesMax = 16 * 1024 * 1024;
/** The memory that a piece takes beside its bytes. A small buffer also keeps a part of Node's pool alive. */
const overheadBytes = 4096;

export interface Piece extends ByteSpan {
  /** The piece's bytes; undefined until the response has arrived. */
  bytes: Buffer | undefined;
  readonly arrives: Promise<unknown>;
}

class RunPieces {
  /** The pieces of each object version, with the number of their holders. */
  readonly held = new Map<string, Map<Piece, number>>();
  /** The pieces that the cache holds, oldest first, with the function that releases each. */
  readonly cached = new Map<Piece, () => void>();
  cachedBytes = 0;
}

const newRunPieces = (): RunPieces => new RunPieces();

export class ObjectPieces {
  readonly #store: Pick<InputStore, "read">;
  readonly #key: string;
  readonly #range: InputRange;
  readonly #id: string;
  readonly #run: RunPieces | undefined;

  constructor(store: Pick<InputStore, "read">, key: string, range: InputRange) {
    this.#store = store;
    this.#key = key;
    this.#range = range;
    this.#id = JSON.stringify([range.path, range.version, range.fileBytes]);
    this.#run = range.version === undefined ? undefined : currentStoreRun()?.state(newRunPieces);
  }

  /** Whether bytes that are cached now are likely to last until their reader comes. */
  get isCacheRoomy(): boolean {
    return (this.#run?.cachedBytes ?? 0) < cachedBytesMax / 2;
  }

  /** Returns a piece that has the byte at `start`. A new one ends at `until`, or where a shared one begins. */
  at(start: number, until: number): Piece {
    let end = Math.min(until, this.#range.fileBytes);
    for (const piece of this.#run?.held.get(this.#id)?.keys() ?? []) {
      if (piece.start > start) end = Math.min(end, piece.start);
      else if (start < piece.end) {
        if (this.#run!.cached.has(piece)) notePath("object-cache");
        return piece;
      }
    }
    return this.#fetch(start, end);
  }

  /** Yields the pieces that cover the spans from a position on. Each is requested only when it is taken. */
  *of(spans: readonly ByteSpan[], from = 0): Generator<Piece> {
    let start = from;
    for (const span of spans) {
      const end = Math.min(span.end, this.#range.fileBytes);
      for (start = Math.max(start, span.start); start < end;) {
        // Services store large objects in parts, and many of them read every part that a request touches.
        const aligned = (Math.floor(start / pieceBytes) + 1) * pieceBytes;
        const piece = this.at(start, end - start <= pieceBytes ? end : aligned);
        yield piece;
        start = piece.end;
      }
    }
  }

  /** Shares a piece, or its failure, with the run's readers until the returned function is called. */
  hold(piece: Piece): () => void {
    const [held, id] = [this.#run?.held, this.#id];
    const own = held?.get(id) ?? new Map<Piece, number>();
    held?.set(id, own);
    own.set(piece, (own.get(piece) ?? 0) + 1);
    return () => {
      own.set(piece, own.get(piece)! - 1);
      if (own.get(piece) === 0) own.delete(piece);
      if (own.size === 0) held?.delete(id);
    };
  }

  /** Shares a piece until it fails, or newer ones need its room. */
  cache(piece: Piece): void {
    const [run, length] = [this.#run, piece.end - piece.start];
    if (run === undefined || run.cached.has(piece) || length > pieceBytes) return;
    if (isSwitchedOff("object-cache")) return;
    const release = this.hold(piece);
    run.cachedBytes += length + overheadBytes;
    run.cached.set(piece, () => {
      run.cached.delete(piece);
      run.cachedBytes -= length + overheadBytes;
      release();
    });
    piece.arrives.catch(() => run.cached.get(piece)?.());
    while (run.cachedBytes > cachedBytesMax) run.cached.values().next().value!();
  }

  #fetch(start: number, end: number): Piece {
    const { path, version = "" } = this.#range;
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
}
