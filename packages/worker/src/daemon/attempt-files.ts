/** The files of one attempt: its work folder on this worker's disk, and what it stages beside the job's output. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { formatAttemptId, type TaskAssignment } from "@fanfold/scheduler";
import { outputError, removeTree, sharedStagingOf } from "@fanfold/storage";
import type { JobFolders } from "../job-folders.js";

export class AttemptFiles {
  readonly #folders: JobFolders;

  constructor(folders: JobFolders) {
    this.#folders = folders;
  }

  /** @throws `DISK_FULL`, `OUTPUT_UNWRITABLE`, `PATH_ESCAPES` */
  create(assignment: TaskAssignment): {
    readonly workDir: string;
    readonly outputDir: string;
    readonly heldDir?: string;
  } {
    const workDir = this.#createWorkDir(assignment);
    try {
      const held = assignment.options.holdsOutput && {
        heldDir: this.#folders.heldDir(assignment.attempt.jobId),
      };
      return { workDir, outputDir: this.#createOutputDir(assignment), ...held };
    } catch (error) {
      throw outputError(
        this.#outputDirOf(assignment),
        error,
        isHere(assignment) ? "temporary files" : "output",
      );
    }
  }

  #createWorkDir({ attempt }: TaskAssignment): string {
    try {
      return this.#folders.createWorkDir(attempt);
    } catch (error) {
      throw outputError(this.#folders.workDir(attempt), error, "temporary files");
    }
  }

  #createOutputDir(assignment: TaskAssignment): string {
    const outputDir = this.#outputDirOf(assignment);
    // Staging was made when the job was planned. Where it is gone the job is over, and must not come back to life.
    // Few maps have outputs of their own, and there may be many maps: their folder is made with the first file in it.
    if (isHere(assignment)) mkdirSync(outputDir, { recursive: true });
    else if (assignment.split === undefined) mkdirSync(outputDir);
    return outputDir;
  }

  /** Of an attempt that is not to win: all of it. Never throws: what is left goes with the job. */
  remove(assignment: TaskAssignment): void {
    try {
      this.#folders.removeWorkDir(assignment.attempt);
      removeTree(this.#outputDirOf(assignment))?.catch(() => undefined);
    } catch {
      // Storage that cannot be reached now; the job's staging folder is removed as a whole later on.
    }
  }

  #outputDirOf(assignment: TaskAssignment): string {
    const { attempt, out } = assignment;
    const staging = sharedStagingOf(out, attempt.jobId);
    if (staging === undefined) return this.#folders.outputDir(attempt);
    return join(staging, "attempts", formatAttemptId(attempt));
  }
}

/** Whether it writes to this worker's own disk, from where its executor uploads what goes to an object store. */
function isHere({ out, attempt }: TaskAssignment): boolean {
  return sharedStagingOf(out, attempt.jobId) === undefined;
}
