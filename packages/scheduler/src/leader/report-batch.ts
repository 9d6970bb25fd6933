/**
 * Batches results and failures into few log entries. While one entry is being logged, new results wait for
 * the next. So entries grow under load, and nothing waits without load, as in group commit.
 */
import { type AttemptId, isSameAttempt } from "../attempt-id.js";
import { resultsPerCommandMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import { pageEnd, pagesOf } from "../messages/pages.js";
import type { Command } from "../table/command.js";
import type { FailedAttempt, FinishedAttempt } from "../table/task-result.js";

/** The size of an entry with results. It is enough for `resultsPerCommandMax` ordinary ones. */
const pagesPerBatch = 4;

export class ReportBatch {
  readonly #results: FinishedAttempt[] = [];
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
      for (const failures of pagesOf(this.#failures, outbox.pageBytes))
        outbox.propose({ type: "attemptsFailed", atMs, failures });
      this.#failures = [];
    }
    if (this.#results.length === 0 || this.#inFlight !== undefined) return;
    // A result may be large: it has a task's files, or its sample of keys.
    const count = pageEnd(this.#results.slice(0, resultsPerCommandMax), 0, pagesPerBatch * outbox.pageBytes);
    const results = this.#results.splice(0, count);
    this.#inFlight = results[0]!.attempt;
    outbox.propose({ type: "tasksFinished", atMs, results });
  }
}
