/**
 * Decides which reduce attempts start to fetch while maps still run, and which locations they get.
 *
 * When the last maps have started, slots become free one by one, and most map outputs are there. Reduce tasks take
 * these slots, load their code and fetch. Any other task may take such a slot back: a map that runs again, another
 * job, a backup. What was fetched is then lost. So prefetching never delays other work, and cannot block the maps it
 * waits for. (Hadoop calls this slow start; its reducers can do both.)
 *
 * A worker with prefetching attempts gets new locations at each survey, and at once when the last map output
 * exists.
 */

import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { AttemptRun, JobRun, StageRun } from "../attempts/job-run.js";
import { outputsFor } from "../attempts/output-locations.js";
import { suits } from "../attempts/task-needs.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import type { Outbox } from "../messages/outbox.js";
import type { SlowWorkers } from "./slow-workers.js";

export class Prefetcher {
  readonly #registry: AttemptRegistry;
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #slow: SlowWorkers;
  /** Whether the last task of a stage has finished during the current scheduler step. */
  hasNews = false;

  constructor(registry: AttemptRegistry, pool: WorkerPool, outbox: Outbox, slow: SlowWorkers) {
    this.#registry = registry;
    this.#pool = pool;
    this.#outbox = outbox;
    this.#slow = slow;
  }

  /** Gives spare slots to tasks that can prefetch. */
  start(): void {
    const { runnable, prefetchable } = this.#registry;
    if (prefetchable.size === 0) return;
    for (const worker of this.#pool.withRoom()) {
      if (runnable.size > 0) return;
      const next = firstOf(prefetchable);
      if (next === undefined) return;
      const { run, stage } = next;
      if (!suits(run, stage, worker) || this.#slow.isOutdone(run, stage, worker)) continue;
      run.sizeUp(stage);
      const task = stage.pending.take(worker);
      if (task === undefined) return;
      this.#registry.start(run, stage, task, worker);
    }
  }

  /**
   * Preempts a prefetching attempt on a worker that a waiting task can use. Returns whether a slot is free now.
   *
   * @param isWanted whether a waiting task would start on that worker
   */
  preempt(isWanted: (worker: PoolWorker) => boolean): boolean {
    const victim = [...this.#registry.prefetching].findLast((attempt) => {
      const worker = this.#pool.get(attempt.workerId);
      if (worker === undefined || worker.isDraining || worker.isQuarantined) return false;
      // Do not preempt an attempt that already knows all input locations. It is as useful as the task that would take its slot.
      return !sourceOf(attempt).table.isDone && isWanted(worker);
    });
    if (victim === undefined) return false;
    this.#registry.preempt(victim);
    return true;
  }

  /** Sends workers the locations of outputs that are new since the last time. */
  tell(isDue: boolean): void {
    if (!isDue && !this.hasNews) return;
    this.hasNews = false;
    for (const attempt of [...this.#registry.prefetching]) {
      const source = sourceOf(attempt);
      if (!isDue && !source.areOutputsKnown) continue;
      const worker = this.#pool.get(attempt.workerId);
      const outputs =
        worker === undefined ? undefined : outputsFor(worker, attempt.job.job, source, this.#pool);
      if (outputs !== undefined) this.#outbox.add(outputs);
      if (source.areOutputsKnown) this.#registry.markComplete(attempt);
    }
  }
}

function firstOf(
  prefetchable: Iterable<JobRun>,
): { readonly run: JobRun; readonly stage: StageRun } | undefined {
  for (const run of prefetchable) {
    const stage = run.stages.find((each) => run.canPrefetch(each));
    if (stage !== undefined) return { run, stage };
  }
  return undefined;
}

function sourceOf({ job, stage }: AttemptRun): StageRun {
  const { input } = stage.table.stage;
  if (input.type !== "shuffle") throw new Error("only a stage that reads a shuffle can prefetch");
  return job.stages[input.from]!;
}
