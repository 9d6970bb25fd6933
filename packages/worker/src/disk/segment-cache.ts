/**
 * Keeps the indexes of segments in memory, and whole segments whose partitions are tiny. Every reduce task needs a part of every
 * segment, so in a wide shuffle, opening the files and reading their indexes would cost far more than the records do. A segment never
 * changes under its path.
 */

import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import { readSegmentIndex, type SegmentIndex } from "@fanfold/dataflow";
import { FanfoldError } from "@fanfold/job";
import { descriptor } from "@fanfold/records";

/**
 * The maximum size of one partition of a segment that counts as tiny. Up to this size, the system calls cost
 * more than reading the bytes.
 */
export const smallPartBytesMax = 16_384;
export const segmentCacheBytesMax: number = 64 * 1024 * 1024;
/** Whole segments may take this fraction of the cache. The rest is left to indexes, which save more per byte. */
const wholeShare = 0.75;
const indexBytesPerPartition = 16;
const entryBytes = 512;

/** The part of a segment that one reduce task reads. */
export interface SegmentPart {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly records: number;
  /** The segment without its index, if it is in memory. */
  readonly bytes: Buffer | undefined;
  readonly inode: number;
}

interface Entry extends Pick<SegmentPart, "path" | "bytes" | "inode"> {
  readonly index: SegmentIndex;
}

interface StageEntries {
  readonly entries: Map<string, Entry>;
  readonly outlines: Map<string, Buffer>;
  bytes: number;
}

export class SegmentCache {
  readonly #bytesMax: number;
  /** The cached segments of each job and stage, the least recently used first. */
  readonly #stages = new Map<string, StageEntries>();
  #bytes = 0;

  constructor(bytesMax: number = segmentCacheBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Returns a function that finds a partition in the stage's segments. `name` identifies a segment, and `pathOf` is called only if it
   * is not cached. The function throws `SEGMENT_CORRUPT` and `SEGMENT_UNAVAILABLE`.
   */
  partsOf(
    jobId: string,
    stage: number,
    partition: number,
  ): (name: string, pathOf: () => string) => SegmentPart {
    const key = `${jobId}/${stage}`;
    const own = this.#stages.get(key) ?? { entries: new Map(), outlines: new Map(), bytes: 0 };
    this.#stages.delete(key);
    this.#stages.set(key, own);
    return (name, pathOf) => {
      const { path, index, bytes, inode } = own.entries.get(name) ?? this.#load(key, name, pathOf());
      if (partition >= index.partitions)
        throw new FanfoldError("SEGMENT_CORRUPT", `${path} has no partition ${partition}.`, {
          details: { path },
        });
      const range = index.partition(partition);
      return {
        path,
        start: range.offset,
        end: range.offset + range.bytes,
        records: range.records,
        bytes,
        inode,
      };
    };
  }

  /** Returns the outline that `make` gives for this name. Every piece of a partition asks for the same ones. */
  outlineOf(jobId: string, stage: number, name: string, make: () => Buffer): Buffer {
    const own = this.#stages.get(`${jobId}/${stage}`);
    const known = own?.outlines.get(name);
    if (known !== undefined) return known;
    const outline = make();
    const bytes = entryBytes + outline.length;
    if (own === undefined || this.#bytes + bytes > this.#bytesMax) return outline;
    own.outlines.set(name, outline);
    own.bytes += bytes;
    this.#bytes += bytes;
    return outline;
  }

  /** Forgets a job, or one stage of it. */
  forget(jobId: string, stage?: number): void {
    for (const key of this.#stages.keys())
      if (stage === undefined ? key.startsWith(`${jobId}/`) : key === `${jobId}/${stage}`) this.#drop(key);
  }

  /**
   * Reads a segment's index, or a whole small segment, and caches it if there is room. A stage never evicts
   * its own segments: readers go through all of them in turn, so each would be evicted before it is needed
   * again.
   */
  #load(key: string, name: string, path: string): Entry {
    const index = readSegmentIndex(path);
    const { ino: inode } = statSync(path);
    const size = dataBytesOf(index);
    const indexBytes = entryBytes + index.partitions * indexBytesPerPartition;
    const isSmall = index.partitions > 1 && size <= index.partitions * smallPartBytesMax;
    const wantedBytes = indexBytes + (isSmall ? size : 0);
    for (const other of this.#stages.keys())
      if (other !== key && this.#bytes + wantedBytes > wholeShare * this.#bytesMax) this.#drop(other);
    const isWhole = isSmall && this.#bytes + wantedBytes <= wholeShare * this.#bytesMax;
    const entry = { path, index, inode, bytes: isWhole ? readRange(path, 0, size) : undefined };
    const bytes = isWhole ? wantedBytes : indexBytes;
    const own = this.#stages.get(key);
    if (own === undefined || this.#bytes + bytes > this.#bytesMax) return entry;
    own.entries.set(name, entry);
    own.bytes += bytes;
    this.#bytes += bytes;
    return entry;
  }

  #drop(key: string): void {
    this.#bytes -= this.#stages.get(key)?.bytes ?? 0;
    this.#stages.delete(key);
  }
}

function dataBytesOf(index: SegmentIndex): number {
  if (index.partitions === 0) return 0;
  const { offset, bytes } = index.partition(index.partitions - 1);
  return offset + bytes;
}

/** Returns the bytes `[start, end)` of a segment file. @throws `SEGMENT_CORRUPT`, and the system's errors */
export function readRange(path: string, start: number, end: number): Buffer {
  using file = descriptor(openSync(path, "r"));
  return readOpenRange(file.fd, path, start, end);
}

/** Like `readRange`, for a file that is open. */
export function readOpenRange(file: number, path: string, start: number, end: number): Buffer {
  const data = Buffer.allocUnsafe(end - start);
  for (let filled = 0; filled < data.length;) {
    const read = readSync(file, data, filled, data.length - filled, start + filled);
    if (read === 0) throw new FanfoldError("SEGMENT_CORRUPT", `${path} is truncated.`);
    filled += read;
  }
  return data;
}

/**
 * Opens the segment file that holds a part, and checks that it is still the same file. Job code may have
 * replaced it with a symbolic link since its path was checked. @throws `SEGMENT_UNAVAILABLE`
 */
export function openPart({ path, inode }: SegmentPart): number {
  const file = openSync(path, "r");
  if (fstatSync(file).ino === inode) return file;
  closeSync(file);
  throw new FanfoldError("SEGMENT_UNAVAILABLE", `${path} was replaced.`);
}
