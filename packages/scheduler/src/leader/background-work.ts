import { type Basis, type ErrorReport, outputOptionsOf, type Split } from "@fanfold/job";
import type { JobRun } from "../attempts/job-run.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import { listersMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { JobRecord } from "../table/job-record.js";
import { digestsRelease, type JobSource, taskCacheOf } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";
import { type PartitionCount, partitionCountOf } from "../table/partition-count.js";
import { appendedAround } from "./appended-times.js";
import { Publications } from "./publications.js";
import { splitBatches } from "./split-batches.js";
import { type Listing, placesOf, type StorageChecks, storageMismatch } from "./storage-checks.js";

type InputsListed = Extract<SchedulerInput, { type: "inputsListed" }>;
type OutputPublished = Extract<SchedulerInput, { type: "outputPublished" }>;

/** The state of listing a job's input, which may be tried on several workers. */
interface Planning {
  /** Workers whose listing failed, or differed from the files that most other workers see. */
  readonly tried: Set<string>;
  /** The workers to try next; `undefined` for any. */
  candidates: readonly string[] | undefined;
  /** The error with which the job fails if no worker succeeds. */
  error: ErrorReport | undefined;
  /** The worker whose listing is being compared or logged. */
  lister?: PoolWorker | undefined;
  /** The number of partitions that the latest listing reported. */
  partitions?: number | undefined;
  count?: PartitionCount;
  basis?: Basis | undefined;
  sources?: readonly JobSource[] | undefined;
  warnings?: InputsListed["warnings"];
}

export class BackgroundWork {
  readonly #epoch: number;
  readonly #checks: StorageChecks;
  readonly #plannings: WeakMap<JobRun, Planning> = new WeakMap();
  #listings = 0;
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #table: JobTable;
  readonly #publications: Publications;
  /** Jobs that wait for the listing of their input. */
  readonly #waiting: Set<JobRun> = new Set();

  constructor(epoch: number, pool: WorkerPool, outbox: Outbox, checks: StorageChecks, table: JobTable) {
    this.#epoch = epoch;
    this.#checks = checks;
    this.#pool = pool;
    this.#outbox = outbox;
    this.#table = table;
    this.#publications = new Publications(pool, outbox, checks, table);
  }

  /**
   * Starts listing the job's input, or the next step of its publication, if that is due. Call it when the
   * job's state or its stages have changed.
   */
  advance(run: JobRun, nowMs: number): void {
    const { job } = run;
    if (job.state === "pending" && !run.isPlanProposed) this.#ask(run, nowMs);
    if (job.state === "running" && job.areSinksDone && !run.isCommitProposed) {
      run.isCommitProposed = true;
      this.#outbox.propose({ type: "jobPrepareBegan", jobId: job.id, atMs: nowMs });
    }
    this.#publications.advance(run, nowMs);
  }

  workerLost(workerId: string, all: Iterable<JobRun>, nowMs: number): void {
    const runs = [...all];
    this.#checks.workerLost(workerId, runs, nowMs);
    for (const run of runs) {
      if (!run.listers.delete(workerId)) continue;
      this.#ask(run, nowMs);
    }
    this.#publications.workerLost(workerId, nowMs);
  }

  /** Assigns the work that waits for a suitable worker or for its retry, and the work whose workers hang. */
  tick(nowMs: number): void {
    if (this.#pool.size > 0) for (const run of this.#waiting) this.#ask(run, nowMs);
    this.#publications.resume(nowMs);
  }

  inputsListed(
    { workerId, outcome, view, mark, partitions, warnings }: InputsListed,
    run: JobRun | undefined,
    nowMs: number,
  ): void {
    const askedMs = run?.listers.get(workerId);
    if (run === undefined || askedMs === undefined || run.job.isPlanned || run.isPlanProposed) return;
    run.listers.delete(workerId);
    // A worker that has given up a hanging call must not end the listing of the one that has taken over.
    if ("error" in outcome && !this.#pool.allHang(run.job.id, run.listers.keys())) return;
    if (!("error" in outcome) && !run.hungOn.has(workerId)) this.#pool.blame(run.job.id, run.listers.keys());
    run.listers.clear();
    run.listers.set(workerId, askedMs);
    this.#waiting.delete(run);
    const planning = this.#plannings.get(run)!;
    planning.lister = this.#pool.get(workerId);
    planning.partitions = partitions;
    planning.warnings = warnings;
    planning.basis = "error" in outcome ? undefined : outcome.basis;
    planning.sources = outcome.sources;
    if ("error" in outcome) {
      const isOwn = view !== undefined && this.#pool.size > 1;
      const { error } = outcome;
      planning.error ??= isOwn ? { ...error, message: `${error.message} (on worker ${workerId})` } : error;
      this.#listAgain(run, isOwn ? this.#pool.ids() : [], nowMs);
    } else if (view === undefined || mark === undefined) this.#plan(run, outcome.splits, nowMs);
    else {
      const listing = { listerId: workerId, mark, view, tookMs: nowMs - askedMs, sources: planning.sources };
      const onVerdict: Listing["onVerdict"] = (verdict, atMs) => {
        if (verdict.type === "agreed") this.#plan(run, outcome.splits, atMs);
        else {
          planning.error = storageMismatch(verdict.message);
          this.#listAgain(run, verdict.others, atMs);
        }
      };
      this.#checks.compare(run, { ...listing, onVerdict }, nowMs);
    }
  }

  #plan(run: JobRun, splits: readonly Split[], nowMs: number): void {
    run.listers.clear();
    run.isPlanProposed = true;
    run.unproposedSplits = splitBatches(splits);
    const planning = this.#plannings.get(run)!;
    const slots = this.#pool.plannedSlots;
    planning.count = partitionCountOf(run.job.spec, splits, { slots, cached: planning.partitions });
    this.proposeSplits(run, 0, nowMs);
  }

  /**
   * Has one of `others` list the input, after the previous listing failed or was rejected. If no worker is left to
   * try, the job fails.
   */
  #listAgain(run: JobRun, others: readonly string[], nowMs: number): void {
    const planning = this.#plannings.get(run)!;
    planning.tried.add(planning.lister!.workerId);
    planning.candidates = others.filter((workerId) => !planning.tried.has(workerId));
    run.listers.clear();
    if (planning.candidates.length > 0 && planning.tried.size < listersMax) this.#ask(run, nowMs);
    else {
      run.isPlanProposed = true;
      const failure = { error: planning.error!, ...(planning.sources && { sources: planning.sources }) };
      this.#outbox.propose({ type: "jobFailed", jobId: run.job.id, atMs: nowMs, ...failure });
    }
  }

  filesListed(jobId: string, participant: number): void {
    this.#publications.proposeVote(jobId, participant);
  }

  outputPublished(answer: OutputPublished, run: JobRun | undefined, nowMs: number): void {
    this.#publications.answered(answer, run, nowMs);
  }

  /**
   * Tells the output folders and sinks of a failed or cancelled job to discard what they prepared for the
   * commit. The job may have ended under an earlier leader.
   */
  oweAborts(job: JobRecord, nowMs: number): void {
    this.#publications.abort(job, nowMs);
  }

  /** Tells all workers to delete their files and state of a job. */
  discard(jobId: string, out: string | null): void {
    this.#outbox.add({ type: "discardJob", workerIds: this.#pool.ids(), jobId, out });
  }

  /** Cleans up after a job that has ended. Its attempts must already be stopped. */
  clearUp(run: JobRun, nowMs: number): void {
    const { id: jobId, spec } = run.job;
    this.forget(run);
    this.#publications.forget(jobId);
    this.#publications.abort(run.job, nowMs);
    if (!run.job.isKept) this.discard(jobId, spec.out);
  }

  forget(run: JobRun): void {
    this.#waiting.delete(run);
    this.#checks.forget(run);
  }

  /**
   * Proposes the next batch of splits. Only one is proposed at a time, because a long list would hold up the
   * log and the leader's heartbeats.
   */
  proposeSplits(run: JobRun | undefined, from: number, nowMs: number): void {
    const splits = run?.unproposedSplits.shift();
    if (run === undefined || splits === undefined) return;
    const { id: jobId } = run.job;
    const isLast = run.unproposedSplits.length === 0;
    const { storage } = run.access;
    const { basis, sources, lister, warnings, count } = this.#plannings.get(run)!;
    const release = lister?.info.release;
    const last = isLast && {
      ...(storage && { storage }),
      ...(basis && { basis }),
      ...(sources && { sources }),
      ...(release && { release }),
      ...(warnings && { warnings }),
    };
    this.#outbox.propose({
      type: "jobPlanned",
      jobId,
      atMs: nowMs,
      from,
      splits,
      isLast,
      ...count!,
      ...last,
    });
  }

  /** The lister's release will run the job, so the newest is preferred. */
  #listerFor(run: JobRun): PoolWorker | undefined {
    const pool = this.#pool;
    const isNext = pool.successorsOf(run.job.id, run.listers);
    if (isNext === undefined) return undefined;
    const fits = (worker: PoolWorker): boolean => isNext(worker) && worker.knows(run.job.spec);
    const { candidates } = this.#plannings.get(run) ?? {};
    const isCandidate = (worker: PoolWorker): boolean =>
      fits(worker) && (candidates?.includes(worker.workerId) ?? true);
    return (
      pool.forBackgroundWork(
        (worker) => isCandidate(worker) && worker.isSound && worker.release === pool.releases[0],
      ) ??
      pool.forBackgroundWork(isCandidate) ??
      pool.forBackgroundWork(fits)
    );
  }

  #ask(run: JobRun, nowMs: number): void {
    if (run.listers.size > 0 && !this.#waiting.has(run)) return;
    const { job } = run;
    if (job.state !== "pending") {
      if (run.listers.size === 0) this.#waiting.delete(run);
      return;
    }
    this.#waiting.add(run);
    const worker = this.#listerFor(run);
    if (worker === undefined) return;
    run.listers.set(worker.workerId, nowMs);
    this.#listings += 1;
    const mark = `${this.#epoch}-${this.#listings}`;
    this.#plannings.getOrInsert(run, { tried: new Set(), candidates: undefined, error: undefined });
    const places = placesOf(job);
    const { name: jobName, bundle, params, options, checksSinks = false, bindsInputs } = job.spec;
    // Bad records are counted in all files. A resume may have added that option.
    const withConditions = bindsInputs === "all" && !options.skipBadRecords;
    const needsCode = checksSinks || places.sources.some((source) => source.reader.kind === "source");
    const skipsSinks = (!checksSinks && job.spec.sinks === undefined) || options.sampleBytes !== undefined;
    const [dir, { combinedInputs = [] }] = [taskCacheOf(options), options];
    const isIdentified = (options.once ?? options.mode) !== undefined && worker.release >= digestsRelease;
    const appended = worker.release >= digestsRelease ? appendedAround(job.spec, this.#table) : [];
    this.#outbox.add({
      type: "listInputs",
      workerId: worker.workerId,
      ...places,
      ...outputOptionsOf(options),
      ...(options.stallTimeoutMs !== undefined && { stallTimeoutMs: options.stallTimeoutMs }),
      ...(dir === undefined
        ? {}
        : { cache: { dir, jobName, combinedInputs, slots: this.#pool.plannedSlots } }),
      mark,
      ...(isIdentified && { run: { name: jobName, params, isScheduled: job.spec.schedule !== undefined } }),
      ...(bindsInputs && {
        binding: { bundle, jobName, params, withConditions, ...(appended.length > 0 && { appended }) },
      }),
      ...(needsCode ? { code: { bundle, jobName, params, ...(skipsSinks && { skipsSinks }) } } : {}),
    });
  }
}
