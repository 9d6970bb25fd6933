/**
 * Where a worker keeps what belongs to a job: `<data>/jobs/<job>/<attempt>` for work and segments, and
 * `<data>/records/<job>` for typed results. Names come from checked messages; they hold no separators,
 * and links that job code may have put there are not followed out of it.
 */
import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type AttemptId, formatAttemptId, parseAttemptId } from "@fanfold/scheduler";
import { confined, isConfined, removeTree } from "@fanfold/storage";

/** The segment file of a map attempt, in its work folder. */
export const segmentFileName = "segment";

/** Work folders that are being removed lie in the data folder under this prefix. */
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

  /** Makes it anew, empty. @throws `PATH_ESCAPES` */
  createWorkDir(attempt: AttemptId): string {
    const dir = this.workDir(attempt);
    // What is made in a folder of ours leads nowhere else, so that only this one has to be looked at.
    this.#inside(dirname(dir));
    // Nearly always it is not there: to find that out costs less than to remove it.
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

  /** A link is removed, and what it leads to is left alone. */
  removeWorkDir(attempt: AttemptId): void {
    const dir = this.workDir(attempt);
    if (isConfined(this.#dataDir, dirname(dir))) this.#discard(dir);
  }

  /** The segment that a map attempt has left, for others to read. @throws `PATH_ESCAPES` */
  segmentOf(attempt: AttemptId): string {
    return this.#inside(join(this.workDir(attempt), segmentFileName));
  }

  /** Output of a job that publishes nothing. */
  outputDir(attempt: AttemptId): string {
    return join(this.#jobDir(attempt.jobId), "output", formatAttemptId(attempt));
  }

  /** Holds the values for a sink while it prepares, if they come from an object store. @throws `PATH_ESCAPES` */
  sinkValuesDir(jobId: string, participant: number): string {
    return this.#inside(join(this.#jobDir(jobId), `sink-${participant}`));
  }

  /** Output files that wait for a client, or one of them. They outlive their job. @throws `PATH_ESCAPES` */
  heldDir(jobId: string, file = ""): string {
    return this.#inside(join(this.#dataDir, "held", jobId, file));
  }

  recordsDir(jobId: string): string {
    return join(this.#dataDir, "records", jobId);
  }

  /** In an order of its own: file systems list a folder in any. */
  heldJobs(): string[] {
    return readdirSync(join(this.#dataDir, "jobs")).sort();
  }

  /** Returns what a leader is to know of the files here. */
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
        // The folder is being removed, or job code has left something else there.
        return [];
      }
    });
  }

  /** Segments and work of a job; its typed results stay. Returns a promise only where it takes long. */
  removeJob(jobId: string): Promise<void> | undefined {
    this.#discardWork(jobId, (name) => name.startsWith(`${jobId}-`));
    return removeTree(this.#jobDir(jobId));
  }

  /** Segments of one stage; `live` attempts keep their folders. */
  removeStage(jobId: string, stage: number, live: { has(attempt: string): boolean }): void {
    this.#discardWork(jobId, (name) => name.startsWith(`${jobId}-${stage}-`) && !live.has(name));
  }

  /** For a worker that does not come back: its next life has another name, and nobody asks that one for these. */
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

  /** Some file systems take milliseconds to remove a folder, during which no task could start. A rename is immediate. */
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

/** If this fails, the next start of the worker tries again. */
function removeSoon(dir: string): void {
  rm(dir, { recursive: true, force: true }).catch(() => undefined);
}
