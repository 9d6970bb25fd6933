/**
 * Keeps the map outputs that are still needed on enough workers that stay. A draining worker hands its outputs over to others, as in
 * Spark's decommissioning, and a second copy that was lost or never made is made in the background. The outputs that a failed job keeps
 * are only handed over.
 *
 * One worker sends a batch of outputs to another and says so, and only then is the copy logged. So the log never names a copy that
 * does not exist. Open orders are lost with the leader: the next one repeats them, and a receiver keeps the files that it has.
 */
import { backoffMs } from "@fanfold/job";
import { type JobRun, type StageRun, taskHash } from "../attempts/job-run.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import { copyBackoff, copyBytesMax, copyOutputsMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import type { SchedulerInput, WorkerInfo } from "../messages/scheduler-input.js";
import { addressOf } from "../messages/task-assignment.js";
import type { Command } from "../table/command.js";
import type { MapOutputRef } from "../table/task-result.js";
import type { KeptJobs } from "./kept-jobs.js";

/**
 * The maximum number of unanswered copy orders per worker. A worker that is not draining gets fewer, because
 * it needs its bandwidth for its own tasks.
 */
const ordersMax = { draining: 2, staying: 1 } as const;
/** How often a job's outputs are checked while some may lack a copy. A check visits every task. */
const checkMs = 250;

interface Order {
  readonly run: JobRun;
  readonly source: PoolWorker;
  readonly target: WorkerInfo;
  readonly outputs: MapOutputRef[];
  bytes: number;
}

export interface OutputCopiesDependencies {
  readonly pool: WorkerPool;
  readonly outbox: Outbox;
  readonly runs: ReadonlyMap<string, JobRun>;
  readonly keptJobs: KeptJobs;
  readonly nowMs: number;
}

export class OutputCopies {
  readonly #leader: OutputCopiesDependencies;
  /** Jobs with outputs that may lack a copy. */
  readonly #wanting: Set<JobRun> = new Set();
  readonly #orders: Map<number, Order> = new Map();
  /** The outputs for which a copy has been ordered, or has been made but not yet logged. */
  readonly #underWay: Set<string> = new Set();
  /** Failed copies, by sender and receiver. */
  readonly #failures: WeakMap<PoolWorker, Map<string, { count: number; retryMs: number }>> = new WeakMap();
  /** The draining workers that hold the only copy of a failed job's output, as of the latest check. */
  readonly #lastKeepers: Set<PoolWorker> = new Set();
  #ordered = 0;
  #checkAtMs = 0;

  constructor(leader: OutputCopiesDependencies) {
    this.#leader = leader;
  }

  /** Schedules a check of these jobs for missing copies, at the end of the current scheduler step. */
  check(runs: Iterable<JobRun>): void {
    for (const run of runs) this.#wanting.add(run);
    this.#checkAtMs = 0;
  }

  /**
   * Starts the hand-over of a draining worker's outputs. The worker has little time, so receivers that failed
   * earlier are tried again.
   */
  draining(worker: PoolWorker): void {
    this.#failures.delete(worker);
    this.check(this.#leader.runs.values());
    this.checkKept();
  }

  /** Checks the failed jobs that keep their outputs, if a worker drains. */
  checkKept(): void {
    if (this.#leader.pool.draining.size > 0) this.check(this.#leader.keptJobs.idleRuns());
  }

  /** Returns whether the worker has yet to hand over outputs of a failed job. It need not do so if no other worker remains. */
  isHandingOverKept(worker: PoolWorker): boolean {
    return (
      this.#lastKeepers.has(worker) &&
      this.#leader.pool.reachable.some(({ release }) => release === worker.release)
    );
  }

  /** Checks whether a map output needs another copy, after it was computed or its workers have changed. */
  outputChanged(run: JobRun, stage: StageRun, task: number): void {
    const source = this.#sourceOf(run, stage, task);
    if (source?.isDraining === true) this.check([run]);
    else if (source !== undefined) this.#wanting.add(run);
  }

  /** Abandons the copy orders from and to a worker that is gone, or whose broken connection may have lost them. */
  linkLost(workerId: string): void {
    for (const [id, order] of this.#orders) {
      if (order.source.workerId === workerId || order.target.workerId === workerId) this.#close(id, order);
    }
  }

  answered({ workerId, order: id, copies }: Extract<SchedulerInput, { type: "outputsCopied" }>): void {
    const order = this.#orders.get(id);
    if (order?.source.workerId !== workerId) return;
    const { run, source, target } = order;
    const jobId = run.job.id;
    const ordered = new Set(order.outputs.map((output) => nameOf(jobId, output)));
    const made = copies.filter((copy) => ordered.has(nameOf(jobId, copy)));
    this.#close(id, order);
    this.#noteOutcome(order, made.length > 0);
    if (made.length === 0) return;
    for (const copy of made) this.#underWay.add(nameOf(jobId, copy));
    const { outbox, nowMs: atMs } = this.#leader;
    const route = { from: workerId, to: target.workerId, isHandOver: source.isDraining };
    outbox.propose({ type: "outputsCopied", jobId, atMs, ...route, copies: made });
  }

  noteDecided(command: Command, run: JobRun | undefined): void {
    if (command.type === "outputsCopied")
      for (const copy of command.copies) this.#underWay.delete(nameOf(command.jobId, copy));
    if (command.type !== "outputsCopied" && command.type !== "outputsLost") return;
    if (run === undefined) this.checkKept();
    else this.check([run]);
  }

  /** Orders the missing copies. Call it at the end of each step; it costs nothing while none is missing. */
  flush(): void {
    const { runs, keptJobs, nowMs } = this.#leader;
    if (this.#wanting.size === 0 || nowMs < this.#checkAtMs) return;
    this.#checkAtMs = nowMs + checkMs;
    this.#lastKeepers.clear();
    for (const run of this.#wanting) {
      const isOver = !keptJobs.isIdle(run) && (runs.get(run.job.id) !== run || !run.job.takesResults);
      if (isOver || (!run.isRecovering && !this.#orderFor(run))) this.#wanting.delete(run);
    }
  }

  /** Orders the missing copies of a job's outputs, and returns whether any output lacks a copy. */
  #orderFor(run: JobRun): boolean {
    const { pool, outbox } = this.#leader;
    const free = this.#freeOrders();
    const batches = new Map<PoolWorker, Order>();
    const send = (order: Order): void => {
      const { source, target, outputs } = order;
      batches.delete(source);
      this.#ordered += 1;
      this.#orders.set(this.#ordered, order);
      const { workerId } = source;
      outbox.add({
        type: "copyOutputs",
        workerId,
        order: this.#ordered,
        jobId: run.job.id,
        outputs,
        target: addressOf(target),
      });
    };
    let isWanting = false;
    for (const { stage, task, source } of this.#lacking(run)) {
      isWanting = true;
      if (run.job.isKept) this.#lastKeepers.add(source);
      if (pool.reachable.length <= (source.isDraining ? 0 : 1)) continue;
      const { columns } = stage.table;
      const output = {
        stage: stage.table.stage.id,
        task,
        attempt: columns.attempt[task]!,
        epoch: columns.epoch[task]!,
      };
      if (this.#underWay.has(nameOf(run.job.id, output))) continue;
      let order = batches.get(source);
      if (order === undefined) {
        const target = free.take(source)
          ? this.#targetFor(source, taskHash(run.job, stage.table, task))
          : undefined;
        if (target === undefined) continue;
        order = { run, source, target, outputs: [], bytes: 0 };
        batches.set(source, order);
      }
      this.#underWay.add(nameOf(run.job.id, output));
      order.outputs.push(output);
      order.bytes += columns.segmentBytes[task]!;
      if (order.outputs.length >= copyOutputsMax || order.bytes >= copyBytesMax) send(order);
    }
    for (const order of [...batches.values()]) send(order);
    return isWanting;
  }

  /**
   * Returns a budget of copy orders. Its `take` reserves one for a worker, and returns false if the worker
   * has reached its limit.
   */
  #freeOrders(): { take(worker: PoolWorker): boolean } {
    const open = new Map<PoolWorker, number>();
    const add = (worker: PoolWorker): number => open.set(worker, (open.get(worker) ?? 0) + 1).get(worker)!;
    for (const { source } of this.#orders.values()) add(source);
    return { take: (worker) => add(worker) <= (worker.isDraining ? ordersMax.draining : ordersMax.staying) };
  }

  /** Yields the needed outputs that lack a copy, each with the worker that should send it. */
  *#lacking(run: JobRun): Iterable<{ stage: StageRun; task: number; source: PoolWorker }> {
    const { draining } = this.#leader.pool;
    for (const stage of run.stages) {
      const { table, holders, replicas } = stage;
      if (holders === undefined || table.done === 0 || table.isDropped || !run.job.isNeeded(table)) continue;
      const tasks =
        run.copiesOf(stage) > 1 || run.job.isKept
          ? table.columns.state.keys()
          : [...draining].flatMap(({ workerId }) => [
              ...holders.tasksOf(workerId),
              ...replicas!.tasksOf(workerId),
            ]);
      for (const task of tasks) {
        const source = this.#sourceOf(run, stage, task);
        if (source !== undefined) yield { stage, task, source };
      }
    }
  }

  /** Returns the worker that should send a copy of this output; `undefined` if it has enough copies, or none. */
  #sourceOf(run: JobRun, stage: StageRun, task: number): PoolWorker | undefined {
    if (!stage.table.feedsShuffle || !stage.isDone(task)) return undefined;
    const holders = holdersOf(run, stage, task, this.#leader.pool);
    const staying = holders.filter(({ keepsOutputs }) => keepsOutputs);
    if (staying.length >= (run.job.isKept ? 1 : run.copiesOf(stage))) return undefined;
    return staying[0] ?? holders.find(({ isDraining, isReleased }) => isDraining && !isReleased);
  }

  #targetFor(source: PoolWorker, hash: number): WorkerInfo | undefined {
    const { pool, nowMs } = this.#leader;
    const failures = this.#failures.get(source);
    return pool.replicaFor(
      hash,
      source.info,
      ({ workerId }) => (failures?.get(workerId)?.retryMs ?? 0) <= nowMs,
    );
  }

  #noteOutcome({ source, target }: Order, hasSucceeded: boolean): void {
    const failures = this.#failures.getOrInsert(source, new Map());
    const count = failures.get(target.workerId)?.count ?? 0;
    const retryMs = this.#leader.nowMs + backoffMs(copyBackoff, count);
    if (hasSucceeded) failures.delete(target.workerId);
    else failures.set(target.workerId, { count: count + 1, retryMs });
  }

  #close(id: number, { run, outputs }: Order): void {
    this.#orders.delete(id);
    for (const output of outputs) this.#underWay.delete(nameOf(run.job.id, output));
    this.check([run]);
  }
}

/** Returns the connected workers that hold a map output, according to the table. */
export function holdersOf(
  { job }: JobRun,
  { table }: StageRun,
  task: number,
  pool: WorkerPool,
): PoolWorker[] {
  return [job.workerOf(table, task), job.replicaOf(table, task)].flatMap(
    (workerId) => pool.get(workerId ?? "") ?? [],
  );
}

function nameOf(jobId: string, { stage, task, attempt, epoch }: MapOutputRef): string {
  return `${jobId}/${stage}/${task}/${attempt}/${epoch}`;
}
