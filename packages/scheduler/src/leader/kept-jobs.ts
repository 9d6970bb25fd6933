/**
 * Failed jobs whose results are kept, so that they can go on (`table/resume-rules.ts`). Releases them when their time is over,
 * and forgets old finished jobs.
 */
import { JobRun } from "../attempts/job-run.js";
import type { Outbox } from "../messages/outbox.js";
import { keepMsOf } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";

/** How often it is looked whether a job's time is over. */
const checkMs = 1_000;

export class KeptJobs {
  readonly #table: JobTable;
  readonly #outbox: Outbox;
  /** How the jobs that failed under this leader were run: an attempt after that may not have the number of one before. */
  readonly #before: Map<string, JobRun> = new Map();
  /** Jobs whose discarding is proposed and not yet decided. */
  readonly #discarding: Set<string> = new Set();
  /** Runs that start nothing, through which draining workers hand over the kept outputs. */
  readonly #idleRuns: Map<string, JobRun> = new Map();
  #checkedMs = 0;

  constructor(table: JobTable, outbox: Outbox) {
    this.#table = table;
    this.#outbox = outbox;
  }

  add(run: JobRun): void {
    this.#before.set(run.job.id, run);
  }

  /** Returns a run for each kept job. Its lists of holders are not kept up to date; those of the table are. */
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

  /** Returns whether this is one of `idleRuns`, and its job is still kept. */
  isIdle(run: JobRun): boolean {
    return this.#idleRuns.get(run.job.id) === run && run.job.isKept && run.plan === run.job.spec.plan;
  }

  /** The job goes on. With `isRecovering`, its workers have yet to connect. */
  resume(jobId: string, isRecovering: boolean): JobRun {
    const run = new JobRun(this.#table.job(jobId)!, isRecovering, this.#before.get(jobId));
    this.#before.delete(jobId);
    this.#idleRuns.delete(jobId);
    return run;
  }

  forget(jobId: string): void {
    this.#discarding.delete(jobId);
    this.#idleRuns.delete(jobId);
    this.#before.delete(jobId);
  }

  /** `stepMs`: as in a tick. The times in the table are those of the system's clock. */
  tick(nowMs: number, stepMs: number): void {
    if (nowMs - this.#checkedMs < checkMs) return;
    this.#checkedMs = nowMs;
    for (const job of this.#table.keptJobs()) {
      if ((job.finishedMs ?? 0) + keepMsOf(job.spec) <= nowMs + stepMs)
        this.#outbox.propose({ type: "jobCancelRequested", jobId: job.id, atMs: nowMs });
    }
    for (const jobId of this.#table.jobsToDiscard(nowMs + stepMs)) {
      if (this.#discarding.has(jobId)) continue;
      this.#discarding.add(jobId);
      this.#outbox.propose({ type: "jobDiscarded", jobId, atMs: nowMs });
    }
  }
}
