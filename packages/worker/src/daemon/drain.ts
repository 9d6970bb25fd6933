/** Tracks a worker's drain: whether it has begun, whether the worker is still needed, and its time limit. */
import type { Cancel, Clock } from "@fanfold/transport";

/** The default time for which a draining worker keeps finishing tasks and serving segments. */
export const drainTimeoutMsDefault = 300_000;

export class Drain {
  #onDone: (() => void) | undefined;
  #stopTimer: Cancel | undefined;
  /** Set once the coordinator has said that nobody needs the worker any more. */
  isReleased = false;

  get hasBegun(): boolean {
    return this.#onDone !== undefined;
  }

  /** Starts the drain. Resolves when `finish` is called or the timeout expires. */
  begin(clock: Clock, timeoutMs: number, onTimeout: () => void): Promise<void> {
    return new Promise((resolve) => {
      this.#onDone = resolve;
      this.#stopTimer = clock.after(timeoutMs, () => {
        onTimeout();
        resolve();
      });
    });
  }

  finish(): void {
    this.#onDone?.();
  }

  close(): void {
    this.#stopTimer?.();
  }
}
