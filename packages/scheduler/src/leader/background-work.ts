/**
 * Runs the steps of a job that are not tasks: it has the input listed before the first task, proposes the commit and has
 * the output published after the last, and cleans up. Each step is assigned to one worker, and to another if that one is
 * lost. All steps are idempotent.
 */
import type { Split } from "@fanfold/job";
import type { JobRun } from "../attempts/job-run.js";
import type { WorkerPool } from "../health/worker-pool.js";
import type { Outbox } from "../messages/outbox.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { JobRecord } from "../table/job-record.js";
import type { JobTable } from "../table/job-table.js";
import { foldersOf } from "../table/participants.js";
import { partitionsFor } from "../table/plan-rules.js";
import { Publications } from "./publications.js";
import { splitBatches } from "./split-batches.js";

type InputsListed = Extract<SchedulerInput, { type: "inputsListed" }>;
type OutputPublished = Extract<SchedulerInput, { type: "outputPublished" }>;

export class BackgroundWork {
  readonly #table: JobTable;
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #publications: Publications;
  /** Jobs whose background work waits for a worker. */
  readonly #waiting: Set<JobRun> = new Set();

  constructor(table: JobTable, pool: WorkerPool, outbox: Outbox) {
    this.#table = table;
    this.#pool = pool;
    this.#outbox = outbox;
    this.#publications = new Publications(pool, outbox);
  }

  /** Takes the next step if it is due. Call it when the job's state or its stages have changed. */
  advance(run: JobRun, nowMs: number): void {
    const { job } = run;
    if (job.state === "pending" && !run.isPlanProposed) this.#ask(run);
    if (job.state === "running" && job.areSinksDone && !run.isCommitProposed) {
      run.isCommitProposed = true;
      this.#outbox.propose({ type: "jobPrepareBegan", jobId: job.id, atMs: nowMs });
    }
    this.#publications.advance(run, nowMs);
  }

  /** A worker has joined: work that waits for one can start. */
  workerJoined(nowMs: number): void {
    for (const run of this.#waiting) this.#ask(run);
    this.#publications.resume(nowMs);
  }

  workerLost(workerId: string, runs: Iterable<JobRun>, nowMs: number): void {
    for (const run of runs) {
      if (run.listerId !== workerId) continue;
      run.listerId = undefined;
      this.#ask(run);
    }
    this.#publications.workerLost(workerId, nowMs);
  }

  /** Retries failed steps after a delay. */
  tick(nowMs: number): void {
    this.#publications.resume(nowMs);
  }

  inputsListed({ jobId, workerId, outcome }: InputsListed, run: JobRun | undefined, nowMs: number): void {
    if (run === undefined || run.listerId !== workerId || run.job.isPlanned || run.isPlanProposed) return;
    run.listerId = undefined;
    if ("error" in outcome) {
      this.#outbox.propose({ type: "jobFailed", jobId, atMs: nowMs, error: outcome.error });
    } else {
      this.#proposePlan(run, outcome.splits, nowMs);
    }
    run.isPlanProposed = true;
  }

  outputPublished(answer: OutputPublished, run: JobRun | undefined, nowMs: number): void {
    this.#publications.answered(answer, run, nowMs);
  }

  /** Aborts what participants may have prepared for jobs that failed or were cancelled, also under earlier leaders. */
  oweAborts(job: JobRecord, nowMs: number): void {
    this.#publications.abort(job, nowMs);
  }

  /** Tells workers to delete all that they have of a job. */
  discard(jobId: string, out: string | null): void {
    this.#outbox.add({ type: "discardJob", workerIds: this.#pool.ids(), jobId, out });
  }

  /** Cleans up after a job that is over; its attempts are stopped already. */
  clearUp(run: JobRun, nowMs: number): void {
    const { id: jobId, spec } = run.job;
    this.#waiting.delete(run);
    this.#publications.forget(jobId);
    this.#publications.abort(run.job, nowMs);
    if (!run.job.isKept) this.discard(jobId, spec.out);
    for (const old of this.#table.jobsToDiscard()) {
      this.#outbox.propose({ type: "jobDiscarded", jobId: old, atMs: nowMs });
    }
  }

  #proposePlan(run: JobRun, splits: readonly Split[], nowMs: number): void {
    const { id: jobId, spec } = run.job;
    const partitions = partitionsFor(spec.plan, spec.options.reducers, this.#pool.slots);
    let from = 0;
    for (const some of splitBatches(splits)) {
      const isLast = from + some.length === splits.length;
      this.#outbox.propose({
        type: "jobPlanned",
        jobId,
        atMs: nowMs,
        from,
        splits: some,
        isLast,
        partitions,
      });
      from += some.length;
    }
  }

  #ask(run: JobRun): void {
    if (run.listerId !== undefined) return;
    const { job } = run;
    if (job.state !== "pending") {
      this.#waiting.delete(run);
      return;
    }
    const worker = this.#pool.forBackgroundWork();
    if (worker === undefined) {
      this.#waiting.add(run);
      return;
    }
    this.#waiting.delete(run);
    run.listerId = worker.workerId;
    const { inputs, reader, sources = [{ inputs, reader }], out, options } = job.spec;
    const { splitBytes, keepsNumbers = false, force } = options;
    const { workerId } = worker;
    const folders = foldersOf(job.spec).filter((folder) => folder !== out);
    const { name: jobName, bundle, params, checksSinks = false } = job.spec;
    const needsCode = checksSinks || sources.some((source) => source.reader.kind === "source");
    this.#outbox.add({
      type: "listInputs",
      workerId,
      jobId: job.id,
      sources,
      splitBytes,
      keepsNumbers,
      out,
      folders,
      force,
      ...(needsCode ? { code: { bundle, jobName, params } } : {}),
    });
  }
}
