/**
 * The folders in which a worker keeps a job's files: `<data>/jobs/<job>/<attempt>` for work files and
 * segments, and `<data>/records/<job>` for typed results. Names come from validated messages and contain no
 * path separators.
 */
import { join } from "node:path";
import { type AttemptId, formatAttemptId, parseAttemptId } from "@fanfold/scheduler";
import { jobDirIn, openDataFolder, workDirIn } from "./disk/data-folder.js";
import { type Disk, DiskCalls } from "./disk/disk-calls.js";
import { inThisThread } from "./remote-calls.js";

export class JobFolders {
  readonly disk: Disk;
  readonly #dataDir: string;
  /** The work folders of each job once the disk has caught up. A worker must be able to greet a leader without its disk. */
  readonly #held: Map<string, Set<string>>;
  #handles = 0;

  constructor(dataDir: string, disk: Disk = inThisThread(new DiskCalls(dataDir))) {
    this.disk = disk;
    this.#dataDir = dataDir;
    this.#held = openDataFolder(dataDir);
  }

  /** Returns an unused handle for a fetch or a copy on `disk`. */
  newHandle(): number {
    return this.#handles++;
  }

  workDir(attempt: AttemptId): string {
    return workDirIn(this.#dataDir, attempt);
  }

  /** Creates an empty work folder for the attempt, replacing any existing one. @throws `PATH_ESCAPES` */
  async createWorkDir(attempt: AttemptId): Promise<string> {
    this.noteHeld(attempt);
    await this.disk.createEmpty(this.workDir(attempt));
    return this.workDir(attempt);
  }

  /** Notes that an attempt gets a work folder, or only that its job gets files. */
  noteHeld(owner: AttemptId | { readonly jobId: string }): void {
    const names = this.#held.get(owner.jobId) ?? new Set();
    this.#held.set(owner.jobId, "task" in owner ? names.add(formatAttemptId(owner)) : names);
  }

  /** Removes an attempt's work folder. If that fails, it is removed with its job. */
  removeWorkDir(attempt: AttemptId): void {
    this.#held.get(attempt.jobId)?.delete(formatAttemptId(attempt));
    this.disk.discard(this.workDir(attempt)).catch(() => undefined);
  }

  /** Returns the folder for an attempt's output when it is not staged on shared storage. */
  outputDir(attempt: AttemptId): string {
    return join(jobDirIn(this.#dataDir, attempt.jobId), "output", formatAttemptId(attempt));
  }

  /**
   * Returns the folder to which a sink's values are downloaded from an object store while the sink prepares
   * its commit. @throws `PATH_ESCAPES`
   */
  sinkValuesDir(jobId: string, participant: number): Promise<string> {
    this.noteHeld({ jobId });
    return this.disk.confined(join(jobDirIn(this.#dataDir, jobId), `sink-${participant}`));
  }

  /**
   * Returns the folder of output files that wait for a client to download them, or the path of one such file.
   * They outlive their job. @throws `PATH_ESCAPES`
   */
  heldDir(jobId: string, file = ""): Promise<string> {
    return this.disk.confined(join(this.#dataDir, "held", jobId, file));
  }

  /** Removes temporary files of executors. Never rejects: user code may have left something that cannot be removed. */
  removeTemp(dir: string): Promise<void> {
    return this.disk.discard(dir).catch(() => undefined);
  }

  recordsDir(jobId: string): string {
    return join(this.#dataDir, "records", jobId);
  }

  /** Returns the jobs that have files here, sorted. */
  heldJobs(): string[] {
    return [...this.#held.keys()].sort();
  }

  /**
   * Returns the jobs and map outputs that are stored here, to report them to a leader. An attempt that has won keeps its
   * folder only for a segment.
   */
  held(): { readonly heldJobs: readonly string[]; readonly heldOutputs: readonly AttemptId[] } {
    const heldJobs = this.heldJobs();
    return {
      heldJobs,
      heldOutputs: heldJobs.flatMap((jobId) => [...this.#held.get(jobId)!].sort().map(parseAttemptId)),
    };
  }

  /** Removes a job's segments and work files, but keeps its typed results. */
  async removeJob(jobId: string): Promise<void> {
    this.#held.delete(jobId);
    try {
      await this.disk.removeJob(jobId);
    } catch (error) {
      // The next leader orders the removal again.
      this.noteHeld({ jobId });
      throw error;
    }
  }

  /** Removes the segments of one stage. Attempts in `live` keep their folders. */
  removeStage(jobId: string, stage: number, live: { has(attempt: string): boolean }): Promise<void> {
    const names = this.#held.get(jobId) ?? new Set();
    const kept: string[] = [];
    for (const name of names) {
      if (live.has(name)) kept.push(name);
      else if (name.startsWith(`${jobId}-${stage}-`)) names.delete(name);
    }
    return this.disk.removeStage(jobId, stage, kept);
  }

  /**
   * Removes the files of all jobs when the worker leaves for good. After a restart it has a new id, so nobody
   * would fetch them.
   */
  removeAll(): Promise<void> {
    this.#held.clear();
    return this.disk.removeAllJobs();
  }
}
