/**
 * Assigns waiting tasks to free slots. The least loaded worker chooses first. It takes the job that is
 * furthest below its fair share; then the job's earliest ready stage whose resources it has free;
 * then the task that `PendingTasks` offers: close to the worker on the ring, and large
 * ones first.
 */
import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { AttemptRun, JobRun, StageRun } from "../attempts/job-run.js";
import { fits, isChoosy, takerOf } from "../attempts/task-needs.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import { FairShares } from "./fair-shares.js";
import type { LeaderState } from "./leader-state.js";
import type { Prefetcher } from "./prefetcher.js";
import type { SlowWorkers } from "./slow-workers.js";
import type { StorageChecks } from "./storage-checks.js";

/** How many jobs are compared for a slot. If more wait, they take turns. */
const jobsCompared = 64;

/**
 * A step fills at most this many slots, and the next ones are filled after a pause. Filling 8,000 at once keeps a
 * leader silent for longer than an election timeout.
 */
const burst = { slotsMax: 1_000, pauseMs: 300 } as const;

export class Dispatcher {
  readonly #registry: AttemptRegistry;
  readonly #pool: WorkerPool;
  readonly #prefetcher: Prefetcher;
  readonly #slow: SlowWorkers;
  readonly #checks: StorageChecks;
  readonly #shares: FairShares;
  readonly #leader: Pick<LeaderState, "runs" | "nowMs">;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(leader: LeaderState) {
    const { registry, pool, prefetcher, slowWorkers, storageChecks } = leader;
    this.#leader = leader;
    this.#shares = new FairShares(registry);
    this.#checks = storageChecks;
    this.#registry = registry;
    this.#pool = pool;
    this.#prefetcher = prefetcher;
    this.#slow = slowWorkers;
  }

  /** Fills free slots while there are tasks for them. */
  dispatch(): void {
    this.#fillSlots();
    // Slots are still free, so nothing must be preempted.
    if (this.#isPaused) return;
    // A free slot may be useless: the waiting tasks have failed on its worker, or the worker is slow.
    while (this.#registry.runnable.size > 0 && this.#prefetcher.preempt((worker) => this.#wouldTake(worker)))
      this.#fillSlots();
    if (this.#makeRoom()) this.#fillSlots();
    this.#shares.rebalance(
      this.#leader.runs,
      this.#leader.nowMs,
      (run, victim) => !this.#spares(run, victim) && this.#canReplace(run, victim),
      (run, workerId) => this.#startFor(run, this.#pool.get(workerId)!),
    );
    this.#prefetcher.start();
  }

  get #isPaused(): boolean {
    return this.#leader.nowMs < this.#pausedUntilMs;
  }

  #fillSlots(): void {
    if (this.#registry.runnable.size === 0 || this.#pool.isFull || this.#isPaused) return;
    let started = 0;
    for (const worker of this.#pool.withRoom()) {
      if (started === burst.slotsMax) {
        this.#pausedUntilMs = this.#leader.nowMs + burst.pauseMs;
        return;
      }
      if (this.#startOne(worker)) started += 1;
      if (this.#registry.runnable.size === 0) return;
    }
  }

  /** Returns whether a task has started. */
  #startOne(worker: PoolWorker): boolean {
    const { runnable } = this.#registry;
    const candidates = this.#candidates();
    if (candidates.some((run) => this.#startFor(run, worker))) return true;
    if (runnable.size <= candidates.length) return false;
    // None of these jobs can use the slot. Move them to the end of the queue, so that the jobs behind them
    // are considered next.
    for (const run of candidates) if (runnable.delete(run)) runnable.add(run);
    return false;
  }

  /** Tries to start a task of the job on the worker, and returns whether one has started. */
  #startFor(run: JobRun, worker: PoolWorker): boolean {
    if (run.isCapped || !this.#checks.admits(run, worker.workerId)) return false;
    for (const stage of run.stages) {
      if (!run.canStart(stage) || !fits(run, stage, worker)) continue;
      run.sizeUp(stage);
      const task = this.#slow.isOutdone(run, stage, worker)
        ? this.#slow.takeShunned(run, stage, worker)
        : stage.pending.take(takerOf(run, stage, worker, this.#pool));
      if (task === undefined) continue;
      // Move the job to the end of the queue, so that jobs with an equal claim take turns.
      this.#registry.runnable.delete(run);
      this.#registry.start(run, stage, task, worker);
      return true;
    }
    return false;
  }

  /** Returns whether a waiting task would start on that worker if it had a free slot. */
  #wouldTake(worker: PoolWorker): boolean {
    return this.#candidates().some((run) => !run.isCapped && this.#hasTaskFor(run, worker));
  }

  #hasTaskFor(run: JobRun, worker: PoolWorker, freed?: AttemptRun, stages = run.stages): boolean {
    return stages.some(
      (stage) =>
        run.canStart(stage) &&
        fits(run, stage, worker, freed) &&
        stage.pending.hasFor(takerOf(run, stage, worker, this.#pool)) &&
        !this.#slow.isOutdone(run, stage, worker),
    );
  }

  /** A job that leaves slots because it hangs there must not make another job repeat paid calls. */
  #spares({ job }: JobRun, { stage }: AttemptRun): boolean {
    return (
      stage.table.stage.makesCalls === true &&
      [...this.#pool.hanging].some((worker) => worker.hasRoom && worker.hangs.affects(job.id))
    );
  }

  #canReplace(run: JobRun, victim: AttemptRun, stages = run.stages): boolean {
    const worker = this.#pool.get(victim.workerId);
    if (worker === undefined || worker.isDraining || worker.isQuarantined) return false;
    return this.#checks.admits(run, worker.workerId) && this.#hasTaskFor(run, worker, victim, stages);
  }

  #candidates(): readonly JobRun[] {
    if (this.#registry.runnable.size === 1) return [...this.#registry.runnable];
    const candidates: JobRun[] = [];
    for (const run of this.#registry.runnable) {
      candidates.push(run);
      if (candidates.length === jobsCompared) break;
    }
    return this.#shares.ordered(candidates);
  }

  /**
   * Preempts an attempt to avoid a deadlock. Tasks of a later stage may occupy all available slots while they wait
   * for lost outputs, which then cannot be recomputed. So if an earlier stage has no slot and cannot get one, the
   * newest attempt of a later stage that lacks inputs is preempted.
   */
  #makeRoom(): boolean {
    const { isFull } = this.#pool;
    let hasMadeRoom = false;
    for (const run of [...this.#registry.runnable]) {
      const starved = run.starvedStage;
      if (starved === undefined) continue;
      const mustFit = isChoosy(run, starved, this.#pool);
      if (!isFull && !run.isCapped && !mustFit) continue;
      const isOfUse = (attempt: AttemptRun): boolean => !mustFit || this.#canReplace(run, attempt, [starved]);
      const victim = newestAfter(run, starved, isOfUse);
      if (victim === undefined) continue;
      this.#registry.preempt(victim);
      hasMadeRoom = true;
      // Start the task at once. Otherwise another job might take the freed resource, again and again.
      if (mustFit && this.#pool.get(victim.workerId)!.hasRoom)
        this.#startFor(run, this.#pool.get(victim.workerId)!);
    }
    return hasMadeRoom;
  }
}

function newestAfter(
  run: JobRun,
  stage: StageRun,
  isOfUse: (attempt: AttemptRun) => boolean,
): AttemptRun | undefined {
  for (const later of run.stages.toReversed()) {
    if (later.table.stage.id <= stage.table.stage.id) return undefined;
    if (!run.isBlocked(later)) continue;
    const newest = [...later.current.values()].findLast(
      (attempt) => !attempt.hasReported && isOfUse(attempt),
    );
    if (newest !== undefined) return newest;
  }
  return undefined;
}
