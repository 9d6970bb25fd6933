/**
 * Manages failed jobs that keep their results for a resume (`table/resume-rules.ts`). It releases them when
 * their time is over, and forgets old finished jobs.
 */
import { JobRun } from "../attempts/job-run.js";
import type { Outbox } from "../messages/outbox.js";
import { keepMsOf } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";

/** The interval between checks for expired jobs. */
const checkMs = 1_000;

export class KeptJobs {
  readonly #table: JobTable;
  readonly #outbox: Outbox;
  /**
   * The runs of the jobs that failed under this leader, so that a resume does not reuse their attempt
   * numbers.
   */
  readonly #before: Map<string, JobRun> = new Map();
  /** Jobs whose discarding is proposed and not yet decided. */
  readonly #discarding: Set<string> = new Set();
  /** Placeholder runs that start no tasks. They let draining workers hand over the kept outputs. */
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

  /** Creates the run of a resumed job. `isRecovering` means that its workers have yet to connect. */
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

  /** `stepMs` comes from the tick. It converts `nowMs` to the system clock, which the table uses. */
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
