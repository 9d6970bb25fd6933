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
      run.unproposedSplits = splitBatches(outcome.splits);
      this.proposeSplits(run, 0, nowMs);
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

  /** Proposes the next batch. One at a time, because a long list would hold up the log, and the leader's heartbeats. */
  proposeSplits(run: JobRun | undefined, from: number, nowMs: number): void {
    const splits = run?.unproposedSplits.shift();
    if (run === undefined || splits === undefined) return;
    const { id: jobId, spec } = run.job;
    const partitions = partitionsFor(spec.plan, spec.options.reducers, this.#pool.slots);
    const isLast = run.unproposedSplits.length === 0;
    this.#outbox.propose({ type: "jobPlanned", jobId, atMs: nowMs, from, splits, isLast, partitions });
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
