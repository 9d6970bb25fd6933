/**
 * Detects map outputs whose worker is gone, and proposes to recompute them. The job table decides whether they are
 * still needed, and whether another worker has recomputed them meanwhile.
 */
import type { AttemptId } from "../attempt-id.js";
import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { JobRun, StageRun } from "../attempts/job-run.js";
import type { WorkerPool } from "../attempts/worker-pool.js";
import { resultsPerCommandMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import type { Command } from "../table/command.js";
import { taskDone, taskOutputLost } from "../table/task-columns.js";
import type { MapOutputRef } from "../table/task-result.js";

interface Loss {
  readonly run: JobRun;
  readonly stage: number;
  readonly workerId: string;
  readonly tasks: Set<number>;
}

export class LostOutputs {
  readonly #registry: AttemptRegistry;
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  /** The lost outputs that were found during the current scheduler step, and are not yet proposed. */
  readonly #losses: Map<string, Loss> = new Map();
  readonly #toSweep: Set<JobRun> = new Set();

  constructor(registry: AttemptRegistry, pool: WorkerPool, outbox: Outbox) {
    this.#registry = registry;
    this.#pool = pool;
    this.#outbox = outbox;
  }

  /** Marks as lost the job's map outputs that the worker held and that may still be read. */
  workerLost(run: JobRun, workerId: string): void {
    for (const { table, holders, replicas } of run.stages) {
      if (holders === undefined || !run.job.isNeeded(table)) continue;
      for (const task of holders.tasksOf(workerId)) this.#note(run, table.stage.id, workerId, task);
      for (const task of replicas?.tasksOf(workerId) ?? []) this.#note(run, table.stage.id, workerId, task);
    }
  }

  /**
   * Checks a new or moved map output. It counts as lost if its worker has left meanwhile, or accepts no
   * connections.
   */
  outputMade(run: JobRun, { table }: StageRun, task: number): void {
    if (!table.feedsShuffle) return;
    for (const workerId of [run.job.workerOf(table, task), run.job.replicaOf(table, task)]) {
      if (workerId === undefined) continue;
      const reach = this.#pool.get(workerId)?.reach;
      const isFetchable =
        reach === "edge" ? run.isRecovering || workerId === run.soleWorkerId : reach !== undefined;
      if (!isFetchable) this.#note(run, table.stage.id, workerId, task);
    }
  }

  /** Like `sweep`, but once at the end of the step, because many tasks may be reopened together. */
  sweepLater(run: JobRun): void {
    this.#toSweep.add(run);
  }

  /** Marks as lost the job's map outputs on all workers that are not connected. */
  sweep(run: JobRun): void {
    for (const workerId of new Set(run.stages.flatMap(holdersOf))) {
      if (this.#pool.get(workerId) === undefined) this.workerLost(run, workerId);
    }
  }

  /** Marks as lost the outputs that a reader could not fetch, if their worker is gone or its disk hangs. */
  noteUnfetched(run: JobRun, missing: readonly MapOutputRef[]): void {
    for (const ref of missing) {
      const table = run.job.stages[ref.stage];
      if (table === undefined || table.columns.state[ref.task] !== taskDone || !table.columns.isWinner(ref))
        continue;
      const workerId = run.job.workerOf(table, ref.task);
      if (workerId === undefined || this.#pool.get(workerId)?.hangs.isTotal === false) continue;
      this.#note(run, ref.stage, workerId, ref.task);
    }
  }

  /**
   * Proposes an `outputsLost` command for the losses found in this scheduler step. Call it before the step's
   * attempt reports are proposed, so that the job table knows the losses when it applies the reports. Tasks
   * that read these outputs cannot start until the command is decided.
   */
  flush(atMs: number): void {
    for (const run of this.#toSweep) this.sweep(run);
    this.#toSweep.clear();
    for (const { run, stage, workerId, tasks } of this.#losses.values()) {
      run.stages[stage]!.lossesInFlight += 1;
      this.#registry.review(run);
      this.#outbox.propose({
        type: "outputsLost",
        jobId: run.job.id,
        stage,
        tasks: [...tasks],
        workerId,
        atMs,
      });
    }
    this.#losses.clear();
  }

  /**
   * Proposes an `outputsFound` command for outputs that counted as lost, but that a returning worker still
   * has.
   */
  offered(
    workerId: string,
    held: readonly AttemptId[],
    runs: ReadonlyMap<string, JobRun>,
    atMs: number,
  ): void {
    const found = new Map<string, MapOutputRef[]>();
    for (const { jobId, ...output } of held) {
      const run = runs.get(jobId);
      const stage = run?.stages[output.stage];
      if (run === undefined || stage === undefined || !stage.table.columns.isWinner(output)) continue;
      if (run.isMoveProposed || this.#pool.get(workerId)?.serves(run.job) === false) continue;
      const isLost = stage.table.columns.state[output.task] === taskOutputLost || stage.lossesInFlight > 0;
      if (!isLost || run.job.workerOf(stage.table, output.task) !== workerId) continue;
      found.getOrInsert(jobId, []).push(output);
    }
    for (const [jobId, all] of found) {
      for (let from = 0; from < all.length; from += resultsPerCommandMax) {
        const outputs = all.slice(from, from + resultsPerCommandMax);
        runs.get(jobId)!.findsInFlight += 1;
        this.#outbox.propose({ type: "outputsFound", jobId, workerId, outputs, atMs });
      }
      this.#registry.review(runs.get(jobId)!);
    }
  }

  /** Updates the counts of undecided proposals when an `outputsLost` or `outputsFound` command is decided. */
  noteDecided(command: Command, run: JobRun | undefined): void {
    if (command.type === "outputsFound" && run !== undefined && run.findsInFlight > 0) {
      run.findsInFlight -= 1;
      this.#registry.review(run);
    }
    const stage = command.type === "outputsLost" ? run?.stages[command.stage] : undefined;
    if (run === undefined || stage === undefined || stage.lossesInFlight === 0) return;
    stage.lossesInFlight -= 1;
    this.#registry.review(run);
  }

  #note(run: JobRun, stage: number, workerId: string, task: number): void {
    const name = `${run.job.id}/${stage}/${workerId}`;
    this.#losses.getOrInsert(name, { run, stage, workerId, tasks: new Set() }).tasks.add(task);
  }
}

function holdersOf({ holders, replicas }: StageRun): string[] {
  return [...(holders?.workerIds() ?? []), ...(replicas?.workerIds() ?? [])];
}
