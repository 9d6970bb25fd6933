/**
 * Remembers departed workers, and what became of their tasks. It uses only the log, so all replicas have the
 * same information.
 */
import { type AttemptId, type Command, isFinalState, type TableEvent } from "@fanfold/scheduler";
import { goneWorkersMax } from "./limits.js";

export interface GoneWorker {
  readonly workerId: string;
  readonly goneMs: number;
  /** Whether the worker drained and left; otherwise it was lost. */
  readonly isDrained: boolean;
  /** The tasks that were lost with it, per job, in the order of each job's first loss. */
  readonly losses: readonly LostTasks[];
}

/** The tasks that a job lost with a worker. */
export interface LostTasks {
  readonly jobId: string;
  /** Tasks that ran on the worker. */
  readonly running: number;
  /** Finished tasks whose output only this worker had and that are run again. */
  readonly finished: number;
  /** How many of the lost tasks have since finished on other workers. */
  readonly redone: number;
}

interface Loss {
  readonly jobId: string;
  running: number;
  finished: number;
  redone: number;
  /** Whether each lost task has finished since; empty once the job has ended. */
  readonly tasks: Map<string, boolean>;
}

export type StoredWorkers = ReadonlyMap<string, Worker>;

interface Worker {
  goneMs: number | undefined;
  isDrained: boolean;
  readonly losses: Map<string, Loss>;
}

export class GoneWorkers {
  /** The workers, in the order of their first loss. Those without `goneMs` are still connected. */
  readonly #workers = new Map<string, Worker>();

  /** Returns the workers that are gone, newest first. */
  all(): GoneWorker[] {
    const gone = [...this.#workers].flatMap(([workerId, { goneMs, isDrained, losses }]) => {
      if (goneMs === undefined) return [];
      const told = [...losses.values()].map(({ tasks: _, ...loss }) => loss);
      return { workerId, goneMs, isDrained, losses: told };
    });
    return gone.sort((a, b) => b.goneMs - a.goneMs);
  }

  stored(): StoredWorkers {
    return this.#workers;
  }

  restore(stored: StoredWorkers): void {
    for (const [workerId, worker] of stored) this.#workers.set(workerId, worker);
  }

  decided(command: Command, events: readonly TableEvent[]): void {
    switch (command.type) {
      case "fleetChanged":
        for (const workerId of command.joined) this.#workers.delete(workerId);
        for (const workerId of command.left)
          this.#left(workerId, command.atMs, command.drained?.includes(workerId) ?? false);
        break;
      case "attemptsFailed":
        for (const { kind, attempt, workerId } of command.failures)
          if (kind === "lost") this.#lost(workerId, attempt, "running");
        break;
      case "outputsLost":
        for (const event of events)
          if (event.type === "taskRequeued") this.#lost(command.workerId, event, "finished");
        break;
    }
    for (const event of events) {
      if (event.type === "attemptWon") this.#won(event.attempt);
      else if (event.type === "jobStateChanged" && isFinalState(event.state)) this.#ended(event.jobId);
      else if (event.type === "jobForgotten") this.#forgotten(event.jobId);
    }
  }

  #left(workerId: string, atMs: number, isDrained: boolean): void {
    const worker = this.#of(workerId);
    worker.goneMs = atMs;
    worker.isDrained = isDrained;
    const gone = [...this.#workers].filter(([, { goneMs }]) => goneMs !== undefined);
    const [oldest] = gone;
    if (gone.length > goneWorkersMax && oldest !== undefined) this.#workers.delete(oldest[0]);
  }

  #lost(workerId: string, task: TaskName, what: "running" | "finished"): void {
    const { losses } = this.#of(workerId);
    const { jobId } = task;
    const loss = losses.get(jobId) ?? { jobId, running: 0, finished: 0, redone: 0, tasks: new Map() };
    losses.set(jobId, loss);
    const key = keyOf(task);
    // Ignore a duplicate, because a new leader may log a loss again.
    if (loss.tasks.has(key)) return;
    loss.tasks.set(key, false);
    loss[what] += 1;
  }

  #won(attempt: AttemptId): void {
    for (const { losses } of this.#workers.values()) {
      const loss = losses.get(attempt.jobId);
      const key = loss === undefined || loss.tasks.size === 0 ? "" : keyOf(attempt);
      if (loss?.tasks.get(key) !== false) continue;
      loss.tasks.set(key, true);
      loss.redone += 1;
    }
  }

  #ended(jobId: string): void {
    for (const { losses } of this.#workers.values()) losses.get(jobId)?.tasks.clear();
  }

  #forgotten(jobId: string): void {
    for (const { losses } of this.#workers.values()) losses.delete(jobId);
  }

  #of(workerId: string): Worker {
    let worker = this.#workers.get(workerId);
    if (worker === undefined) {
      worker = { goneMs: undefined, isDrained: false, losses: new Map() };
      this.#workers.set(workerId, worker);
    }
    return worker;
  }
}

type TaskName = Pick<AttemptId, "jobId" | "stage" | "task">;

function keyOf({ stage, task }: TaskName): string {
  return `${stage}.${task}`;
}
