/**
 * Delays the retry of a task after a transient error, such as a service that restarts. Without a delay, the
 * task would use up its attempts before the service is back. Other tasks run meanwhile.
 *
 * Delays exist only in the leader's memory. A new leader may start such a task at once, which costs one attempt at
 * worst.
 */
import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { JobRun, StageRun } from "../attempts/job-run.js";
import { retryDelaysMs } from "../limits.js";

interface Delayed {
  readonly run: JobRun;
  readonly stage: StageRun;
  readonly task: number;
  readonly notBeforeMs: number;
}

export class RetryBackoff {
  readonly #registry: AttemptRegistry;
  readonly #delayed: Set<Delayed> = new Set();

  constructor(registry: AttemptRegistry) {
    this.#registry = registry;
  }

  /**
   * Removes a task from the queue for slots until its retry delay is over. Does nothing while an attempt of
   * the task runs.
   */
  delay(run: JobRun, stage: StageRun, task: number, nowMs: number): void {
    if (!stage.pending.has(task)) return;
    const tries = stage.table.failuresOf(task, "failed");
    const delayMs = retryDelaysMs[Math.min(tries, retryDelaysMs.length) - 1] ?? 0;
    stage.pending.remove(task);
    this.#delayed.add({ run, stage, task, notBeforeMs: nowMs + delayMs });
    this.#registry.review(run);
  }

  /** Lets tasks wait for a slot again when their delay is over. Call it at each tick. */
  release(nowMs: number): void {
    for (const delayed of this.#delayed) {
      if (nowMs < delayed.notBeforeMs) continue;
      this.#delayed.delete(delayed);
      this.#registry.requeue(delayed.run, delayed.stage, delayed.task);
    }
  }
}
