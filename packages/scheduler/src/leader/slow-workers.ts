/**
 * Keeps a task away from a slow worker if other workers would finish it sooner, even after their current
 * tasks. So the last tasks of a stage do not wait for one machine, and need no backup. (This is list
 * scheduling by earliest finish on machines of unequal speed: Ibarra, Kim, JACM 1977. LATE keeps only backups
 * off slow machines, so each task that starts there costs a backup.)
 *
 * Time is measured in task durations on an average worker. On the slow worker, the next task ends after
 * `slowness`. Elsewhere, it ends after its own time plus that of the tasks before it, which all other slots
 * share. Slowness is measured from the job's own attempts, initially from earlier stages.
 */
import type { JobRun, StageRun } from "../attempts/job-run.js";
import { fits, suits } from "../attempts/task-needs.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import { backupCheckMs } from "../limits.js";

export class SlowWorkers {
  readonly #pool: WorkerPool;
  /**
   * For each stage, the number of slots on workers that are not slow. It is counted once per tick, because
   * counting at each event would take most of the scheduler's time.
   */
  readonly #others: Map<StageRun, number> = new Map();

  constructor(pool: WorkerPool) {
    this.#pool = pool;
  }

  /** Updates which workers count as slow at each stage. Call it at each tick. */
  judge(runs: Iterable<JobRun>, nowMs: number): void {
    this.#others.clear();
    if (this.#pool.size < 2) return;
    for (const run of runs) {
      for (const stage of run.stages) {
        if (stage.running === 0 || nowMs - stage.judgedMs < backupCheckMs) continue;
        stage.judgedMs = nowMs;
        const running = stage
          .allAttempts()
          .filter((attempt) => !attempt.hasReported && !attempt.isPrefetching);
        stage.slowWorkers = stage.pace.slowWorkers(
          running.map((attempt) => ({
            workerId: attempt.workerId,
            elapsedMs: stage.elapsedMs(attempt, nowMs),
          })),
        );
      }
    }
  }

  /** Returns whether the stage's next task would end sooner if it waited for another worker. */
  isOutdone(run: JobRun, stage: StageRun, worker: PoolWorker): boolean {
    const slowness = slownessOf(run, stage, worker.workerId);
    if (slowness === 1) return false;
    let others = this.#others.get(stage);
    if (others === undefined) {
      others = 0;
      for (const { slots } of this.#otherSlots(run, stage)) others += slots;
      this.#others.set(stage, others);
    }
    return others > 0 && slowness > 1 + stage.pending.size / others;
  }

  /**
   * Takes a task for a slow worker, if that task has failed on all faster workers and so cannot wait for
   * them.
   */
  takeShunned(run: JobRun, stage: StageRun, worker: PoolWorker): number | undefined {
    return stage.pending.takeShunned(worker, (avoided) => {
      for (const { workerId } of this.#otherSlots(run, stage)) if (!avoided.has(workerId)) return true;
      return false;
    });
  }

  /**
   * Yields the slots of workers that are not slow, if those slots are free or run this stage or an earlier one.
   * Slots of later stages do not count, because those attempts may be waiting for this stage.
   */
  *#otherSlots(run: JobRun, stage: StageRun): IterableIterator<{ workerId: string; slots: number }> {
    for (const worker of this.#pool.withRoom()) {
      const { info, running, workerId } = worker;
      if (!fits(run, stage, worker)) continue;
      if (slownessOf(run, stage, workerId) === 1) yield { workerId, slots: info.slots - running.size };
    }
    const isChoosy = stage.needs.length > 0 || run.soleWorkerId !== undefined;
    for (const { current } of run.stages.slice(0, stage.table.stage.id + 1)) {
      for (const { hasReported, workerId } of current.values()) {
        if (hasReported || (isChoosy && !suits(run, stage, this.#pool.get(workerId)!))) continue;
        if (slownessOf(run, stage, workerId) === 1) yield { workerId, slots: 1 };
      }
    }
  }
}

/** Returns the worker's latest slowness in this job; 1 if it is not known to be slow. */
function slownessOf({ stages }: JobRun, stage: StageRun, workerId: string): number {
  for (let index = stage.table.stage.id; index >= 0; index -= 1) {
    const { slowWorkers, pace } = stages[index]!;
    const slowness = slowWorkers.get(workerId);
    if (slowness !== undefined) return slowness;
    if (pace.hasSeen(workerId)) return 1;
  }
  return 1;
}
