/**
 * Stores copies of other workers' segments: second copies, and those that a leaving worker hands over. They are removed with their
 * job, like this worker's own segments.
 */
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
  readonly reservedBytes?: number;
  /** Returns the free bytes under a quota that the file system does not enforce. */
  freeBytes?(): number | undefined;
  /** Whether this worker ran the attempt itself and may still delete its folder. */
  isUnsettled?(attempt: AttemptId): boolean;
}

export interface IncomingCopies {
  /**
   * Writes the next bytes after all earlier ones. Resolves to the paths of all copies once they are whole.
   *
   * @throws `DISK_FULL`, `JOB_UNKNOWN`, `SEGMENT_CORRUPT` for more than was announced, and what writing throws. Call `close` then.
   */
  take(data: Uint8Array): Promise<readonly string[] | undefined>;
  /** Releases the reserved space and removes an incomplete copy. Call it once. */
  close(): void;
}

export class ReplicaStore {
  readonly #options: ReplicaStoreOptions;
  readonly #folders: JobFolders;
  readonly #discarded = new Set<string>();
  #expectedBytes = 0;

  constructor(options: ReplicaStoreOptions, folders: JobFolders) {
    this.#options = options;
    this.#folders = folders;
  }

  /** Reserves disk space for the announced copies. If they are refused, the first `take` fails. */
  open(segments: readonly StoredSegment[]): IncomingCopies {
    const { reservedBytes = reservedBytesDefault, freeBytes } = this.#options;
    const { disk } = this.#folders;
    const handle = this.#folders.newHandle();
    const bytes = segments.reduce((sum, segment) => sum + segment.bytes, 0);
    const room = { reservedBytes: reservedBytes + this.#expectedBytes, quotaBytes: freeBytes?.() };
    this.#expectedBytes += bytes;
    let begun: Promise<void> | undefined;
    return {
      take: async (data) => {
        for (const { attempt } of segments) this.#check(attempt);
        for (const { attempt } of segments) this.#folders.noteHeld({ jobId: attempt.jobId });
        begun ??= disk.beginWriting(handle, segments, room);
        const [, paths] = await Promise.all([begun, disk.write(handle, data)]);
        if (paths === undefined) return undefined;
        // The job may have ended meanwhile.
        for (const { attempt } of segments) this.#check(attempt);
        for (const { attempt } of segments) this.#folders.noteHeld(attempt);
        return paths;
      },
      close: () => {
        this.#expectedBytes -= bytes;
        void disk.close(handle);
      },
    };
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
}
