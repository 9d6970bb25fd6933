/**
 * Batches results and failures into few log entries. While one entry is being logged, new results wait for
 * the next. So entries grow under load, and nothing waits without load, as in group commit.
 */
import { type AttemptId, isSameAttempt } from "../attempt-id.js";
import { resultsPerCommandMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import type { Command } from "../table/command.js";
import type { FailedAttempt, FinishedAttempt } from "../table/task-result.js";

export class ReportBatch {
  #results: FinishedAttempt[] = [];
  #failures: FailedAttempt[] = [];
  /** The first attempt in the log entry that is proposed but not yet decided. It identifies that entry. */
  #inFlight: AttemptId | undefined = undefined;

  addResult(result: FinishedAttempt): void {
    this.#results.push(result);
  }

  addFailure(failure: FailedAttempt): void {
    this.#failures.push(failure);
  }

  /** Call it for every decided command, so that the next entry can be proposed. */
  noteDecided(command: Command): void {
    if (command.type !== "tasksFinished" || this.#inFlight === undefined) return;
    const first = command.results[0];
    if (first !== undefined && isSameAttempt(first.attempt, this.#inFlight)) this.#inFlight = undefined;
  }

  flush(atMs: number, outbox: Outbox): void {
    if (this.#failures.length > 0) {
      outbox.propose({ type: "attemptsFailed", atMs, failures: this.#failures });
      this.#failures = [];
    }
    if (this.#results.length === 0 || this.#inFlight !== undefined) return;
    const results = this.#results.slice(0, resultsPerCommandMax);
    this.#results = this.#results.slice(resultsPerCommandMax);
    this.#inFlight = results[0]!.attempt;
    outbox.propose({ type: "tasksFinished", atMs, results, mayRollBack: true });
  }
}
