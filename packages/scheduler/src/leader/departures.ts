/**
 * Decides when a draining worker may leave: when it runs nothing, has no background work, and workers that stay have all its map
 * outputs that are still needed. `OutputCopies` hands them over. If no worker can take them, it serves them until their last reader
 * has finished. So no work is lost when it leaves.
 */
import type { JobRun, StageRun } from "../attempts/job-run.js";
import type { PoolWorker } from "../attempts/worker-pool.js";
import type { LeaderState } from "./leader-state.js";
import { holdersOf } from "./output-copies.js";

export class Departures {
  readonly #leader: LeaderState;

  constructor(leader: LeaderState) {
    this.#leader = leader;
  }

  /** Releases workers that may leave. Call it at the end of each step; it costs nothing while no worker drains. */
  flush(): void {
    for (const worker of this.#leader.pool.draining) {
      if (worker.isReleased || worker.running.size > 0 || this.#isNeeded(worker)) continue;
      if (this.#leader.copies.isHandingOverKept(worker)) continue;
      worker.isReleased = true;
      this.#leader.outbox.add({ type: "releaseWorker", workerId: worker.workerId });
    }
  }

  #isNeeded({ workerId, formerReaders }: PoolWorker): boolean {
    for (const [reader, untilMs] of formerReaders)
      if (reader.hasReported || untilMs <= this.#leader.nowMs) formerReaders.delete(reader);
    if (formerReaders.size > 0) return true;
    for (const run of this.#leader.runs.values()) {
      if (run.listers.has(workerId)) return true;
      for (const stage of run.stages) {
        if (!stage.table.feedsShuffle || !run.job.isNeeded(stage.table)) continue;
        if (this.#hasLastCopy(run, stage, workerId)) return true;
        // The worker must stay while it has results that are not yet logged, because they would be lost with it.
        if (stage.allAttempts().some((attempt) => attempt.workerId === workerId)) return true;
      }
    }
    return false;
  }

  /** Counts the needed outputs of which only this worker has a copy, for display. */
  lastCopiesOf(workerId: string): number {
    let count = 0;
    const countAll = (): boolean => {
      count += 1;
      return false;
    };
    for (const run of this.#leader.runs.values())
      for (const stage of run.stages)
        if (stage.table.feedsShuffle && run.job.isNeeded(stage.table))
          this.#hasLastCopy(run, stage, workerId, countAll);
    return count;
  }

  /** Returns whether the worker holds an output of which no remaining worker has a copy, and for which `counts` holds. */
  #hasLastCopy(run: JobRun, stage: StageRun, workerId: string, counts: () => boolean = () => true): boolean {
    const isKept = (task: number): boolean =>
      holdersOf(run, stage, task, this.#leader.pool).some(({ keepsOutputs }) => keepsOutputs);
    return [stage.holders, stage.replicas].some((held) =>
      held?.some(workerId, (task) => !isKept(task) && counts()),
    );
  }
}
