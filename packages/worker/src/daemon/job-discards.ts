import type { JobFolders } from "../job-folders.js";
import type { NodeLog } from "../ports.js";
import type { Storage } from "../storage/storage-calls.js";

/** A component that keeps state per job or stage, and drops it when `forget` is called. */
interface Memory {
  forget(jobId: string, stage?: number): void;
}

interface JobDiscardsOptions {
  readonly folders: JobFolders;
  readonly storage: Storage;
  /** Ends the processes of a job. Returns a promise only if they first dispose of resources. */
  readonly release: (jobId: string) => Promise<unknown> | undefined;
  readonly memories: readonly Memory[];
  readonly log: NodeLog;
  /** Called when the removal of a job has ended. */
  onRemoved(): void;
}

/**
 * Removes the files of ended jobs. It waits until the job's last attempt on this worker has ended, because an
 * attempt that is being stopped may still write.
 */
export class JobDiscards {
  readonly #options: JobDiscardsOptions;
  /** The jobs whose files are still to be removed, each with its output folder. */
  readonly #waiting = new Map<string, string | null>();
  readonly #onDone = new Map<string, () => void>();
  #removing = 0;

  constructor(options: JobDiscardsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#waiting.size + this.#removing;
  }

  add(jobId: string, out: string | null, onDone?: () => void): void {
    this.#waiting.set(jobId, out);
    if (onDone !== undefined) this.#onDone.set(jobId, onDone);
  }

  /**
   * Removes the files of the ended jobs, except those in `busy`, which still have attempts on this worker.
   */
  finish(busy: ReadonlySet<string>): void {
    for (const [jobId, out] of this.#waiting) {
      if (busy.has(jobId)) continue;
      this.#waiting.delete(jobId);
      void this.#removeJob(jobId, out);
    }
  }

  /** Removes the segments of one stage of a running job, except those of attempts in `live`. */
  dropStage(
    { jobId, stage }: { readonly jobId: string; readonly stage: number },
    live: { has(attempt: string): boolean },
  ): void {
    for (const memory of this.#options.memories) memory.forget(jobId, stage);
    this.#options.folders
      .removeStage(jobId, stage, live)
      .catch((error: unknown) => this.#failed(jobId, error));
  }

  /** Removes a job's work files and staged output. */
  async #removeJob(jobId: string, out: string | null): Promise<void> {
    const { folders, storage, release, memories, onRemoved } = this.#options;
    const onDone = this.#onDone.get(jobId);
    this.#onDone.delete(jobId);
    for (const memory of memories) memory.forget(jobId);
    this.#removing += 1;
    const removals = [
      release(jobId),
      folders.removeJob(jobId),
      out === null ? undefined : storage.of(jobId).discardOutput(out, jobId),
    ];
    await Promise.all(
      removals.map((removal) => removal?.catch((error: unknown) => this.#failed(jobId, error))),
    );
    this.#removing -= 1;
    onDone?.();
    onRemoved();
  }

  #failed(jobId: string, error: unknown): void {
    const message = `files of the job could not be removed: ${(error as Error).message}`;
    this.#options.log.error({ job: jobId }, message);
  }
}
