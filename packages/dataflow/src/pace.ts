/**
 * Keeps user code from blocking the process. An attempt periodically yields to the event loop, reports its
 * progress, and stops if it was aborted.
 */

import { progressIntervalMs, yieldIntervalMs } from "@fanfold/records";
import type { AttemptProgress, AttemptSettings } from "./attempt-settings.js";

/** A check counts as overdue after this many times `yieldIntervalMs`. */
const overdueFactor = 2;
const rowsAtOnceMax = 1024;

export interface PaceOptions {
  readonly signal: AbortSignal;
  readonly backlog?: AttemptSettings["backlog"];
  readonly onProgress: (progress: AttemptProgress) => void;
}

export class Pace {
  /** Set if any row may make the feed wait, so that it must ask after each one. */
  isRowByRow = false;
  readonly #options: PaceOptions;
  readonly #progress: () => AttemptProgress;
  #restedAt: number = performance.now();
  #reportedAt: number = performance.now();

  /** `progress` is called only when a report is due. */
  constructor(options: PaceOptions, progress: () => AttemptProgress) {
    this.#options = options;
    this.#progress = progress;
  }

  /** Whether it is time to call `rest`. */
  isDue(): boolean {
    return performance.now() - this.#restedAt >= yieldIntervalMs || this.#options.backlog?.() !== undefined;
  }

  /**
   * Whether the clock was checked much later than intended. The caller should then process fewer records
   * between checks.
   */
  isOverdue(): boolean {
    return this.isRowByRow || performance.now() - this.#restedAt >= overdueFactor * yieldIntervalMs;
  }

  /**
   * Returns how many rows to process before the clock is checked again, given the number processed since the
   * last check. The number starts small, in case rows are slow.
   */
  rowsAfter(rows: number): number {
    return this.isOverdue() ? 1 : Math.min(2 * rows, rowsAtOnceMax);
  }

  /**
   * Yields to the event loop.
   * @throws the signal's reason if the attempt was aborted
   */
  async rest(): Promise<void> {
    this.report();
    await new Promise<void>((resolve) => setImmediate(resolve));
    if (this.#options.backlog !== undefined) await this.#options.backlog();
    this.#options.signal.throwIfAborted();
    this.#restedAt = performance.now();
  }

  /** Reports the progress, unless the last report is recent. */
  report(): void {
    const now = performance.now();
    if (now - this.#reportedAt < progressIntervalMs) return;
    this.#reportedAt = now;
    this.#options.onProgress(this.#progress());
  }

  /** Calls `rest` if it is due; otherwise returns `undefined`. */
  restWhenDue(): Promise<void> | undefined {
    return this.isDue() ? this.rest() : undefined;
  }

  /** Sends the last progress report. */
  finish(): void {
    this.#options.signal.throwIfAborted();
    this.#options.onProgress(this.#progress());
  }
}

/** Whether a user function returned a promise. */
export function isThenable(returned: unknown): returned is PromiseLike<unknown> {
  return (
    typeof returned === "object" &&
    returned !== null &&
    typeof (returned as { then?: unknown }).then === "function"
  );
}
