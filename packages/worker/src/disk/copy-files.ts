/** Reads segments as one stream of bytes, and writes such a stream back to segments on another worker. */
import { closeSync, fstatSync, openSync, readSync, renameSync, rmSync, statfsSync, writeSync } from "node:fs";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import { chunkBytesMax, type StoredSegment } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import { createCopyPath, segmentIn } from "./data-folder.js";

interface OpenSegment extends StoredSegment {
  readonly file: number;
}

export class CopyReader {
  /** The segments that could be opened, and the errors of the others. */
  readonly segments: readonly StoredSegment[];
  readonly problems: ErrorReport[] = [];
  readonly #open: readonly OpenSegment[];
  readonly #chunks: Generator<Uint8Array, undefined>;

  constructor(dataDir: string, attempts: readonly AttemptId[]) {
    this.#open = attempts.flatMap((attempt) => {
      try {
        const file = openSync(segmentIn(dataDir, attempt), "r");
        return [{ attempt, file, bytes: fstatSync(file).size }];
      } catch (error) {
        this.problems.push(FanfoldError.from(error).toReport());
        return [];
      }
    });
    this.segments = this.#open.map(({ attempt, bytes }) => ({ attempt, bytes }));
    this.#chunks = chunksOf(this.#open);
  }

  next(): Uint8Array | undefined {
    return this.#chunks.next().value;
  }

  close(): void {
    for (const { file } of this.#open) closeSync(file);
  }
}

function* chunksOf(segments: readonly OpenSegment[]): Generator<Uint8Array, undefined> {
  let left = segments.reduce((sum, { bytes }) => sum + bytes, 0);
  let [chunk, filled] = [Buffer.allocUnsafe(Math.min(chunkBytesMax, left)), 0];
  for (const { file, bytes } of segments) {
    for (let position = 0; position < bytes;) {
      const read = readSync(file, chunk, filled, Math.min(chunk.length - filled, bytes - position), position);
      if (read === 0) throw new FanfoldError("SEGMENT_CORRUPT", "The segment is truncated.");
      [position, filled, left] = [position + read, filled + read, left - read];
      if (filled < chunk.length) continue;
      yield chunk;
      [chunk, filled] = [Buffer.allocUnsafe(Math.min(chunkBytesMax, left)), 0];
    }
  }
}

export interface CopyRoom {
  /** The space that the copies must leave free. */
  readonly reservedBytes: number;
  /** The free bytes under a quota that the file system does not enforce. */
  readonly quotaBytes: number | undefined;
}

interface CopyPlaces extends CopyRoom {
  readonly dataDir: string;
  /** The file name suffix of an incomplete copy. */
  readonly suffix: string;
}

/**
 * Divides the bytes that arrive among the files of the announced segments.
 *
 * A copy is written under another name until it is whole, so that half a segment is never served. A repeated copy that breaks off
 * therefore does no harm to the earlier one, which readers may rely on.
 */
export class CopyWriter {
  readonly #segments: readonly StoredSegment[];
  readonly #places: CopyPlaces;
  readonly #paths: string[] = [];
  #open: { readonly path: string; readonly file: number; missing: number } | undefined;

  /** @throws `DISK_FULL` */
  constructor(segments: readonly StoredSegment[], places: CopyPlaces) {
    const { dataDir, reservedBytes, quotaBytes = Number.POSITIVE_INFINITY } = places;
    const bytes = segments.reduce((sum, segment) => sum + segment.bytes, 0);
    const { bavail, bsize } = statfsSync(dataDir);
    if (Math.min(bavail * bsize, quotaBytes) - bytes < reservedBytes)
      throw new FanfoldError("DISK_FULL", `no room for a copy of ${bytes} bytes in ${dataDir}`);
    this.#segments = segments;
    this.#places = places;
  }

  /**
   * Writes the next bytes. Returns the paths of all copies once they are whole.
   *
   * @throws `SEGMENT_CORRUPT` for more than was announced, and what writing throws. Call `close` then.
   */
  take(data: Uint8Array): readonly string[] | undefined {
    let position = 0;
    for (const { attempt, bytes } of this.#segments.slice(this.#paths.length)) {
      if (this.#open === undefined) {
        const path = createCopyPath(this.#places.dataDir, attempt);
        this.#open = { path, file: openSync(path + this.#places.suffix, "wx"), missing: bytes };
      }
      const open = this.#open;
      while (open.missing > 0 && position < data.length) {
        const written = writeSync(open.file, data, position, Math.min(open.missing, data.length - position));
        position += written;
        open.missing -= written;
      }
      if (open.missing > 0) return undefined;
      this.#open = undefined;
      closeSync(open.file);
      renameSync(open.path + this.#places.suffix, open.path);
      this.#paths.push(open.path);
    }
    if (position < data.length)
      throw new FanfoldError("SEGMENT_CORRUPT", "A replica was longer than announced.");
    return this.#paths;
  }

  /** Removes an incomplete copy. */
  close(): void {
    if (this.#open === undefined) return;
    closeSync(this.#open.file);
    rmSync(this.#open.path + this.#places.suffix, { force: true });
  }
}
