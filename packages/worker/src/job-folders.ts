/**
 * The folders in which a worker keeps a job's files: `<data>/jobs/<job>/<attempt>` for work files and
 * segments, and `<data>/records/<job>` for typed results. Names come from validated messages and contain no
 * path separators. Symbolic links that job code may have created are never followed out of the data folder.
 */
import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { segmentFileName } from "@fanfold/dataflow";
import { type AttemptId, formatAttemptId, parseAttemptId } from "@fanfold/scheduler";
import { removeTree } from "@fanfold/stores";
import { confined, isConfined } from "@fanfold/tables";

/** The name prefix of work folders that were moved to the data folder and are being deleted. */
const discardedPrefix = "discarded-";

export class JobFolders {
  readonly #dataDir: string;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    mkdirSync(join(dataDir, "jobs"), { recursive: true });
    for (const dir of this.#discarded()) removeSoon(dir);
  }

  workDir(attempt: AttemptId): string {
    return join(this.#jobDir(attempt.jobId), formatAttemptId(attempt));
  }

  /** Creates an empty work folder for the attempt, replacing any existing one. @throws `PATH_ESCAPES` */
  createWorkDir(attempt: AttemptId): string {
    const dir = this.workDir(attempt);
    // Checking the parent is enough, because a folder that is created inside it cannot be a link.
    this.#inside(dirname(dir));
    // The folder almost never exists, and finding that out is cheaper than trying to remove it.
    if (mkdirSync(dir, { recursive: true }) === undefined) {
      rmSync(dir, { recursive: true, force: true });
      mkdirSync(dir, { recursive: true });
    }
    return dir;
  }

  /** Returns the path for a copy of another worker's segment. An earlier copy there is left alone. @throws `PATH_ESCAPES` */
  createCopyPath(attempt: AttemptId): string {
    mkdirSync(this.#inside(this.workDir(attempt)), { recursive: true });
    return this.segmentOf(attempt);
  }

  /** Removes an attempt's work folder. If it is a symbolic link, only the link is removed. */
  removeWorkDir(attempt: AttemptId): void {
    const dir = this.workDir(attempt);
    if (isConfined(this.#dataDir, dirname(dir))) this.#discard(dir);
  }

  /** Returns the path of a map attempt's segment. @throws `PATH_ESCAPES` */
  segmentOf(attempt: AttemptId): string {
    return this.#inside(join(this.workDir(attempt), segmentFileName));
  }

  /** Returns the folder for an attempt's output when it is not staged on shared storage. */
  outputDir(attempt: AttemptId): string {
    return join(this.#jobDir(attempt.jobId), "output", formatAttemptId(attempt));
  }

  /**
   * Returns the folder to which a sink's values are downloaded from an object store while the sink prepares
   * its commit. @throws `PATH_ESCAPES`
   */
  sinkValuesDir(jobId: string, participant: number): string {
    return this.#inside(join(this.#jobDir(jobId), `sink-${participant}`));
  }

  /**
   * Returns the folder of output files that wait for a client to download them, or the path of one such file.
   * They outlive their job. @throws `PATH_ESCAPES`
   */
  heldDir(jobId: string, file = ""): string {
    return this.#inside(join(this.#dataDir, "held", jobId, file));
  }

  recordsDir(jobId: string): string {
    return join(this.#dataDir, "records", jobId);
  }

  /**
   * Returns the jobs that have files here. They are sorted, because file systems list a folder in arbitrary
   * order.
   */
  heldJobs(): string[] {
    return readdirSync(join(this.#dataDir, "jobs")).sort();
  }

  /** Returns the jobs and map outputs that are stored here, to report them to a leader. */
  held(): { readonly heldJobs: readonly string[]; readonly heldOutputs: readonly AttemptId[] } {
    return { heldJobs: this.heldJobs(), heldOutputs: this.#heldOutputs() };
  }

  /** Returns the attempts that have a work folder here. An attempt that has won keeps its folder only for a segment. */
  #heldOutputs(): AttemptId[] {
    return this.heldJobs().flatMap((jobId) => {
      try {
        const names = readdirSync(this.#jobDir(jobId)).sort();
        return names
          .filter((name) => name.startsWith(jobId) && /(-\d{1,15}){4}$/.test(name))
          .map(parseAttemptId);
      } catch {
        // Skip the job if its folder cannot be listed: it is being removed, or job code has replaced it with
        // something else.
        return [];
      }
    });
  }

  /**
   * Removes a job's segments and work files, but keeps its typed results. Returns a promise only if the
   * removal is slow and continues in the background.
   */
  removeJob(jobId: string): Promise<void> | undefined {
    this.#discardWork(jobId, (name) => name.startsWith(`${jobId}-`));
    return removeTree(this.#jobDir(jobId));
  }

  /** Removes the segments of one stage. Attempts in `live` keep their folders. */
  removeStage(jobId: string, stage: number, live: { has(attempt: string): boolean }): void {
    this.#discardWork(jobId, (name) => name.startsWith(`${jobId}-${stage}-`) && !live.has(name));
  }

  /**
   * Removes the files of all jobs when the worker leaves for good. After a restart it has a new id, so nobody
   * would fetch them.
   */
  async removeAll(): Promise<void> {
    const jobs = this.heldJobs().map((jobId) => this.#jobDir(jobId));
    await Promise.all([...jobs, ...this.#discarded()].map(removeTree));
  }

  #discardWork(jobId: string, isDone: (attempt: string) => boolean): void {
    const dir = this.#jobDir(jobId);
    if (!isConfined(this.#dataDir, dir) || lstatSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true)
      return;
    for (const name of readdirSync(dir).filter(isDone)) this.#discard(join(dir, name));
  }

  /**
   * Renames a folder and deletes it in the background. Some file systems take milliseconds to remove a
   * folder, during which no task could start, but a rename is immediate.
   */
  #discard(dir: string): void {
    const discarded = join(this.#dataDir, discardedPrefix + basename(dir));
    try {
      renameSync(dir, discarded);
      removeSoon(discarded);
    } catch {
      rmSync(dir, { recursive: true, force: true });
    }
  }

  #discarded(): string[] {
    const names = readdirSync(this.#dataDir).filter((name) => name.startsWith(discardedPrefix));
    return names.map((name) => join(this.#dataDir, name));
  }

  #inside(path: string): string {
    return confined(this.#dataDir, path);
  }

  #jobDir(jobId: string): string {
    return join(this.#dataDir, "jobs", jobId);
  }
}

/** Removes a folder in the background. If that fails, the worker tries again at its next start. */
function removeSoon(dir: string): void {
  rm(dir, { recursive: true, force: true }).catch(() => undefined);
}
