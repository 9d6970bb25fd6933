/**
 * Assigns waiting tasks to free slots. The least loaded worker chooses first. It takes the job with the fewest
 * running attempts, so that jobs share the slots evenly and a small job does not wait behind a large one; then the
 * job's earliest ready stage; then the task that `PendingTasks` offers: close to the worker on the ring, and large
 * ones first.
 */
import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { JobRun, StageRun } from "../attempts/job-run.js";
import type { PoolWorker, WorkerPool } from "../health/worker-pool.js";
import type { LeaderState } from "./leader-state.js";
import type { Prefetcher } from "./prefetcher.js";
import type { SlowWorkers } from "./slow-workers.js";
import type { StorageChecks } from "./storage-checks.js";

/** How many jobs are compared for a slot. If more wait, they take turns. */
const jobsCompared = 64;

export class Dispatcher {
  readonly #registry: AttemptRegistry;
  readonly #pool: WorkerPool;
  readonly #prefetcher: Prefetcher;
  readonly #slow: SlowWorkers;
  readonly #checks: StorageChecks;

  constructor({ registry, pool, prefetcher, slowWorkers, storageChecks }: LeaderState) {
    this.#checks = storageChecks;
    this.#registry = registry;
    this.#pool = pool;
    this.#prefetcher = prefetcher;
    this.#slow = slowWorkers;
  }

  /** Fills free slots while there are tasks for them. */
  dispatch(): void {
    this.#fillSlots();
    // A free slot may be useless: the waiting tasks have failed on its worker, or the worker is slow.
    while (this.#registry.runnable.size > 0 && this.#prefetcher.preempt((worker) => this.#wouldTake(worker)))
      this.#fillSlots();
    if (this.#pool.isFull && this.#makeRoom()) this.#fillSlots();
    this.#prefetcher.start();
  }

  #fillSlots(): void {
    if (this.#registry.runnable.size === 0 || this.#pool.isFull) return;
    for (const worker of this.#pool.withRoom()) {
      this.#startOne(worker);
      if (this.#registry.runnable.size === 0) return;
    }
  }

  #startOne(worker: PoolWorker): void {
    for (const run of this.#candidates()) {
      if (!this.#checks.admits(run, worker.workerId)) continue;
      for (const stage of run.stages) {
        if (!run.canStart(stage)) continue;
        run.sizeUp(stage);
        const task = this.#slow.isOutdone(run, stage, worker)
          ? this.#slow.takeShunned(run, stage, worker)
          : stage.pending.take(run.access.takerOf(worker));
        if (task === undefined) continue;
        // Moves the job behind the others with equally few attempts.
        this.#registry.runnable.delete(run);
        this.#registry.start(run, stage, task, worker);
        return;
      }
    }
  }

  /** Returns whether a waiting task would start on that worker if it had a free slot. */
  #wouldTake(worker: PoolWorker): boolean {
    return this.#candidates().some((run) =>
      run.stages.some(
        (stage) =>
          run.canStart(stage) &&
          run.access.admits(worker.workerId) &&
          stage.pending.hasFor(run.access.takerOf(worker)) &&
          !this.#slow.isOutdone(run, stage, worker),
      ),
    );
  }

  #candidates(): readonly JobRun[] {
    if (this.#registry.runnable.size === 1) return [...this.#registry.runnable];
    const candidates: JobRun[] = [];
    for (const run of this.#registry.runnable) {
      candidates.push(run);
      if (candidates.length === jobsCompared) break;
    }
    return candidates.sort((a, b) => a.running - b.running);
  }

  /**
   * Avoids a deadlock: tasks of a late stage may use every slot while they wait for lost outputs, which then cannot
   * be made again. So if no slot is free and no task of an earlier stage runs that must, the newest attempt that
   * depends on it is preempted.
   */
  #makeRoom(): boolean {
    let hasMadeRoom = false;
    for (const run of this.#registry.runnable) {
      const starved = run.stages.find((stage) => stage.running === 0 && run.canStart(stage));
      const victim = starved === undefined ? undefined : newestAfter(run, starved);
      if (victim === undefined) continue;
      this.#registry.stop(victim, "preempted");
      this.#registry.requeue(run, victim.stage, victim.id.task);
      hasMadeRoom = true;
    }
    return hasMadeRoom;
  }
}

function newestAfter(run: JobRun, stage: StageRun): ReturnType<StageRun["current"]["get"]> {
  for (const later of run.stages.toReversed()) {
    if (later.table.stage.id <= stage.table.stage.id) return undefined;
    const newest = [...later.current.values()].findLast((attempt) => !attempt.hasReported);
    if (newest !== undefined) return newest;
  }
  return undefined;
}
