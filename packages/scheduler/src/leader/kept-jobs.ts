/**
 * Manages failed jobs that keep their results for a resume (`table/resume-rules.ts`). It releases them when
 * their time is over or a disk is full, and forgets old finished jobs.
 */
import { JobRun } from "../attempts/job-run.js";
import type { Outbox } from "../messages/outbox.js";
import type { JobRecord } from "../table/job-record.js";
import { keepMsOf } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";

/** The interval between checks for expired jobs. */
const checkMs = 1_000;

export class KeptJobs {
  readonly #table: JobTable;
  readonly #outbox: Outbox;
  /**
   * The last state of each job that failed under this leader, kept so that a resume does not reuse attempt
   * numbers.
   */
  readonly #before: Map<string, JobRun> = new Map();
  /** Jobs whose discarding is proposed and not yet decided. */
  readonly #discarding: Set<string> = new Set();
  /**
   * A placeholder `JobRun` for each failed job that keeps its results. It starts no tasks, and only lets
   * draining workers hand over the job's map outputs.
   */
  readonly #idleRuns: Map<string, JobRun> = new Map();
  /** Jobs whose eviction is proposed and not yet decided. */
  readonly #evicting: Set<string> = new Set();
  #checkedMs = 0;

  constructor(table: JobTable, outbox: Outbox) {
    this.#table = table;
    this.#outbox = outbox;
  }

  add(run: JobRun): void {
    this.#before.set(run.job.id, run);
  }

  /**
   * Returns a placeholder `JobRun` for each failed job that keeps its results. Its lists of the workers that
   * hold outputs are not kept up to date, so read those from the job table.
   */
  idleRuns(): JobRun[] {
    return this.#table.keptJobs().map((job) => {
      const known = this.#idleRuns.get(job.id);
      if (known !== undefined && this.isIdle(known)) return known;
      const run = new JobRun(job, false);
      run.createStages();
      this.#idleRuns.set(job.id, run);
      return run;
    });
  }

  /**
   * Returns whether `run` is the placeholder (see `idleRuns`) of a failed job that still keeps its results
   * for a resume.
   */
  isIdle(run: JobRun): boolean {
    return this.#idleRuns.get(run.job.id) === run && run.job.isKept && run.plan === run.job.spec.plan;
  }

  /**
   * Creates the leader's state for a resumed job. `isRecovering` means that the job's workers have yet to
   * connect.
   */
  resume(jobId: string, isRecovering: boolean): JobRun {
    const run = new JobRun(this.#table.job(jobId)!, isRecovering, this.#before.get(jobId));
    this.#before.delete(jobId);
    this.#evicting.delete(jobId);
    this.#idleRuns.delete(jobId);
    return run;
  }

  forget(jobId: string): void {
    this.#discarding.delete(jobId);
    this.#evicting.delete(jobId);
    this.#idleRuns.delete(jobId);
    this.#before.delete(jobId);
  }

  /** Proposes to release the jobs with results on a worker whose disk is full. */
  evictFrom(workerId: string, atMs: number): void {
    for (const job of this.#table.keptJobs()) {
      if (this.#evicting.has(job.id) || !job.workers.includes(workerId) || !isEvictable(job)) continue;
      this.#evicting.add(job.id);
      this.#outbox.propose({ type: "jobCancelRequested", jobId: job.id, atMs, evictedFrom: workerId });
    }
  }

  /**
   * Proposes to drop the results and the finished jobs that have expired. `stepMs` converts the monotonic
   * `nowMs` to the system clock, which the job table uses.
   */
  tick(nowMs: number, stepMs: number, historyJobs: number | undefined): void {
    if (nowMs - this.#checkedMs < checkMs) return;
    this.#checkedMs = nowMs;
    for (const job of this.#table.keptJobs()) {
      if ((job.finishedMs ?? 0) + keepMsOf(job.spec) <= nowMs + stepMs)
        this.#outbox.propose({ type: "jobCancelRequested", jobId: job.id, atMs: nowMs });
    }
    for (const jobId of this.#table.jobsToDiscard(nowMs + stepMs, historyJobs)) {
      if (this.#discarding.has(jobId)) continue;
      this.#discarding.add(jobId);
      this.#outbox.propose({ type: "jobDiscarded", jobId, atMs: nowMs });
    }
  }
}

/**
 * Whether a job has map outputs, and running it again costs only time. A decided commit can only be completed by a
 * resume, and the calls of an async step may have been paid for.
 */
function isEvictable({ committedMs, stages }: JobRecord): boolean {
  const hasCalled = stages.some(({ stage, startedMs }) => stage.makesCalls && startedMs !== null);
  return (
    committedMs === null && !hasCalled && stages.some(({ feedsShuffle, done }) => feedsShuffle && done > 0)
  );
}
