/**
 * Stores copies of other workers' segments: second copies, and those that a leaving worker hands over. They are removed with their
 * job, like this worker's own segments.
 *
 * A copy is written under another name until it is whole, so that half a segment is never served. A repeated copy that breaks off
 * therefore does no harm to the earlier one, which readers may rely on.
 */
import { closeSync, openSync, renameSync, rmSync, statfsSync, writeSync } from "node:fs";
import { FanfoldError } from "@fanfold/job";
import type { StoredSegment } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import type { JobFolders } from "../job-folders.js";

/** Disk space that copies must leave free, because this worker's own spills and segments have priority. */
const reservedBytesDefault: number = 256 * 1024 * 1024;
/**
 * How many ended jobs are remembered in order to refuse their late copies. A copy is a few seconds late at
 * most.
 */
const discardedJobsMax = 1_000;

export interface ReplicaStoreOptions {
  readonly dataDir: string;
  readonly reservedBytes?: number;
  /** Returns the free bytes under a quota that the file system does not enforce. */
  freeBytes?(): number | undefined;
  /** Whether this worker ran the attempt itself and may still delete its folder. */
  isUnsettled?(attempt: AttemptId): boolean;
}

export class ReplicaStore {
  readonly #options: ReplicaStoreOptions;
  readonly #folders: JobFolders;
  readonly #discarded = new Set<string>();
  #expectedBytes = 0;
  #opened = 0;

  constructor(options: ReplicaStoreOptions, folders: JobFolders) {
    this.#options = options;
    this.#folders = folders;
  }

  /** Reserves disk space for the announced copies. @throws `DISK_FULL`; `JOB_UNKNOWN` if their job has ended */
  open(segments: readonly StoredSegment[]): IncomingCopies {
    for (const { attempt } of segments) this.#check(attempt);
    const bytes = segments.reduce((sum, segment) => sum + segment.bytes, 0);
    this.#checkRoom(bytes);
    this.#expectedBytes += bytes;
    this.#opened += 1;
    return new IncomingCopies(segments, {
      suffix: `.partial-${this.#opened}`,
      pathOf: (attempt) => {
        this.#check(attempt);
        return this.#folders.createCopyPath(attempt);
      },
      onEnd: () => {
        this.#expectedBytes -= bytes;
      },
    });
  }

  /** Refuses further copies of a job that has ended. Does nothing if only one stage is given. */
  forget(jobId: string, stage?: number): void {
    if (stage !== undefined) return;
    this.#discarded.add(jobId);
    const [oldest] = this.#discarded;
    if (this.#discarded.size > discardedJobsMax && oldest !== undefined) this.#discarded.delete(oldest);
  }

  #check(attempt: AttemptId): void {
    if (this.#discarded.has(attempt.jobId))
      throw new FanfoldError("JOB_UNKNOWN", `job ${attempt.jobId} is over`);
    if (this.#options.isUnsettled?.(attempt) === true)
      throw new FanfoldError(
        "SEGMENT_UNAVAILABLE",
        "the receiver ran this task, and is about to remove its files",
      );
  }

  #checkRoom(bytes: number): void {
    const { dataDir, reservedBytes = reservedBytesDefault } = this.#options;
    const { bavail, bsize } = statfsSync(dataDir);
    const freeBytes = Math.min(bavail * bsize, this.#options.freeBytes?.() ?? Number.POSITIVE_INFINITY);
    if (freeBytes - this.#expectedBytes - bytes >= reservedBytes) return;
    throw new FanfoldError("DISK_FULL", `no room for a copy of ${bytes} bytes in ${dataDir}`);
  }
}

interface CopyPlaces {
  /** The file name suffix of an incomplete copy. */
  readonly suffix: string;
  pathOf(attempt: AttemptId): string;
  onEnd(): void;
}

/** Divides the bytes that arrive among the files of the announced segments. */
export class IncomingCopies {
  readonly #segments: readonly StoredSegment[];
  readonly #places: CopyPlaces;
  readonly #paths: string[] = [];
  #open: { readonly path: string; readonly file: number; missing: number } | undefined;
  #hasEnded = false;

  constructor(segments: readonly StoredSegment[], places: CopyPlaces) {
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
        const path = this.#places.pathOf(attempt);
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

  /** Releases the reserved space and removes an incomplete copy. */
  close(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#places.onEnd();
    if (this.#open === undefined) return;
    closeSync(this.#open.file);
    rmSync(this.#open.path + this.#places.suffix, { force: true });
  }
}
