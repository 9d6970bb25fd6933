/**
 * Long-running file work, written as a generator that yields wherever it may pause.
 *
 * Synchronous calls are several times faster than asynchronous ones, and an exiting process can use no
 * others. But a daemon must keep sending heartbeats. So the caller chooses how the steps run.
 */
import { setImmediate } from "node:timers/promises";

export type Steps<Result = void> = Generator<undefined, Result>;

const turnMs = 10;
/**
 * The most steps that `atOnceIfFew` runs without pausing. It is a count rather than a time, so that a
 * simulated run is repeatable.
 */
const promptStepsMax = 500;

export function atOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/** Lets the event loop run between the steps. */
export async function inTurns<Result>(steps: Steps<Result>): Promise<Result> {
  const pause = pauses();
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    await pause();
  }
}

/**
 * Runs the steps synchronously if they are few. If there are many, it runs the rest with pauses and returns a
 * promise.
 */
export function atOnceIfFew(steps: Steps): Promise<void> | undefined {
  for (let count = 0; count < promptStepsMax; count += 1) if (steps.next().done === true) return undefined;
  return inTurns(steps);
}

/** Yields the values that are not `undefined`, and lets the event loop run in between. */
export async function* paced<T>(values: Iterable<T | undefined>): AsyncGenerator<T> {
  const pause = pauses();
  for (const value of values) {
    if (value !== undefined) yield value;
    await pause();
  }
}

function pauses(): () => Promise<void> | undefined {
  let sinceMs = performance.now();
  const pause = async (): Promise<void> => {
    await setImmediate();
    sinceMs = performance.now();
  };
  return () => (performance.now() - sinceMs < turnMs ? undefined : pause());
}
