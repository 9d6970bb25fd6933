/**
 * Creates and removes the files of one attempt: its work folder on this worker's disk, and its staged output. Each method
 * makes all its calls before it awaits one, so a removal always comes after the creation that it undoes.
 */
import type { TaskAssignment } from "@fanfold/scheduler";
import { mountedLocations, outputError } from "@fanfold/stores";
import type { JobFolders } from "../job-folders.js";
import type { RunOrder } from "../pool/executor-pool.js";
import type { Storage } from "../storage/storage-calls.js";

export class AttemptFiles {
  readonly #folders: JobFolders;
  readonly #storage: Storage;

  constructor(folders: JobFolders, storage: Storage) {
    this.#folders = folders;
    this.#storage = storage;
  }

  /** @throws `DISK_FULL`, `OUTPUT_UNWRITABLE`, `PATH_ESCAPES` */
  async create(assignment: TaskAssignment): Promise<Pick<RunOrder, "workDir" | "outputDir" | "heldDir">> {
    const { attempt, options } = assignment;
    const [workDir, outputDir, heldDir] = await Promise.all([
      this.#folders.createWorkDir(attempt).catch(failsAt(this.#folders.workDir(attempt))),
      this.#createOutputDir(assignment),
      options.holdsOutput ? this.#folders.heldDir(attempt.jobId) : undefined,
    ]);
    return { workDir, outputDir, ...(heldDir !== undefined && { heldDir }) };
  }

  async #createOutputDir(assignment: TaskAssignment): Promise<string> {
    const { attempt, split } = assignment;
    const out = sharedOutOf(assignment);
    // A job may have many map tasks and few of them write outputs, so their folders are created with their
    // first file.
    if (out !== undefined)
      return await this.#storage.of(attempt.jobId).stageAttempt(out, attempt, split === undefined);
    const dir = this.#folders.outputDir(attempt);
    await this.#folders.disk.createEmpty(dir).catch(failsAt(dir));
    return dir;
  }

  /** Removes all files of an attempt that will not win. Never rejects: leftovers are removed with the job. */
  async remove(assignment: TaskAssignment): Promise<void> {
    const { attempt } = assignment;
    const out = sharedOutOf(assignment);
    this.#folders.removeWorkDir(attempt);
    try {
      if (out === undefined) await this.#folders.disk.removeTree(this.#folders.outputDir(attempt));
      else await this.#storage.of(attempt.jobId).unstageAttempt(out, attempt);
    } catch {
      // Ignore an unreachable storage, because the job's whole staging folder is removed later.
    }
  }
}

function failsAt(dir: string): (error: unknown) => Promise<never> {
  return (error) => Promise.reject(outputError(dir, error, "temporary files"));
}

/**
 * Returns the output in whose staging the attempt writes; `undefined` if it writes to this worker's disk. For an object
 * store, the executor uploads the files from there.
 */
function sharedOutOf({ out }: TaskAssignment): string | undefined {
  return out === null ? undefined : mountedLocations([out])[0];
}
