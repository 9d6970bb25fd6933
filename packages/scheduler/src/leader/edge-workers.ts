/**
 * Keeps map outputs where their readers can fetch them. An edge worker, which accepts no connections, sends
 * its outputs to a worker that does. Outputs that it has kept from before that was known or possible count as
 * lost. While no worker accepts connections, each job with a shuffle runs on a single worker, which reads its
 * own files.
 */
import type { JobRun } from "../attempts/job-run.js";
import { meetsAllNeeds } from "../attempts/task-needs.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import type { LostOutputs } from "./lost-outputs.js";

export class EdgeWorkers {
  readonly #pool: WorkerPool;
  readonly #lostOutputs: LostOutputs;
  /** For each job, the list of reachable workers at the time of its last check. */
  readonly #checked: WeakMap<JobRun, readonly PoolWorker[]> = new WeakMap();
  #hadEdges = false;

  constructor(pool: WorkerPool, lostOutputs: LostOutputs) {
    this.#pool = pool;
    this.#lostOutputs = lostOutputs;
  }

  /**
   * Applies the rules for edge workers to all jobs. Call it in every scheduler step, before losses are
   * proposed and tasks are assigned.
   */
  review(runs: Iterable<JobRun>): void {
    const { edges } = this.#pool;
    if (edges.size === 0 && !this.#hadEdges) return;
    this.#hadEdges = edges.size > 0;
    const { reachable } = this.#pool;
    for (const run of runs) {
      // A new leader waits for the workers of a job before it chooses among them.
      const isCurrent =
        this.#checked.get(run) === reachable && !run.access.refused.has(run.soleWorkerId ?? "");
      if (run.isRecovering || isCurrent) continue;
      if (!run.stages.some(({ table }) => table.feedsShuffle)) continue;
      this.#checked.set(run, reachable);
      const serves = (worker: PoolWorker): boolean => worker.serves(run.job);
      run.soleWorkerId =
        !reachable.some(serves) && [...edges].some(serves) ? this.#soleWorkerOf(run) : undefined;
      for (const { workerId } of edges)
        if (workerId !== run.soleWorkerId) this.#lostOutputs.workerLost(run, workerId);
    }
  }

  /**
   * Chooses the one worker that runs the job: the current one, or else one that has outputs of the job, or
   * else the largest.
   */
  #soleWorkerOf(run: JobRun): string | null {
    const rankOf = ({ workerId }: PoolWorker): number =>
      workerId === run.soleWorkerId ? 2 : Number(run.stages.some(({ holders }) => holders?.has(workerId)));
    const able = [...this.#pool.edges].filter(
      (worker) =>
        worker.serves(run.job) &&
        !worker.isDraining &&
        !worker.isQuarantined &&
        !run.access.refused.has(worker.workerId) &&
        meetsAllNeeds(run, worker),
    );
    return able.sort((a, b) => rankOf(b) - rankOf(a) || b.info.slots - a.info.slots)[0]?.workerId ?? null;
  }
}
