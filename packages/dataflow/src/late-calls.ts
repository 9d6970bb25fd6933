/**
 * Finds what user code does through the framework after its functions have returned, because a promise was not awaited: it
 * comes too late for the result, which therefore lacks something, and must not be used.
 */

import { setTimeout as pause } from "node:timers/promises";
import { type ErrorDetails, FanfoldError, userStack } from "@fanfold/job";
import type { AttemptOptions, AttemptProgress } from "./attempt-options.js";
import { collectGarbage } from "./collect-garbage.js";
import { PendingWork } from "./pending-work.js";

/** Of this process, whose event loop all attempts in it share. */
const pendingWork: PendingWork = new PendingWork({
  elapsedMs: () => performance.now(),
  pause,
  resources: () => {
    // Who prints first opens them; they count from the beginning.
    void [process.stdout, process.stderr];
    return process.getActiveResourcesInfo();
  },
  collectGarbage,
});

/**
 * Notes what keeps this process alive by itself, so that it is not taken for work of user code. To be called before a job's
 * module is loaded; else the first attempt does it, and does not know what connections the module has opened.
 */
export function noteOwnResources(): void {
  pendingWork.begin();
}

/** A call that came too late. The code that made it may still be running. */
export class LateCall extends FanfoldError {
  readonly jobId: string;

  constructor(jobId: string, message: string, options: { details: ErrorDetails; cause: unknown }) {
    super("USER_CODE_FAILED", message, options);
    this.jobId = jobId;
  }
}

/** Runs an attempt, and waits until nothing can come late. @throws {LateCall} if something did; what `run` throws. */
export async function untilNothingIsLate<O extends AttemptOptions, R>(
  options: O,
  run: (options: O, late: LateCalls) => Promise<R>,
): Promise<R> {
  pendingWork.begin();
  const late = new LateCalls(options);
  let last: AttemptProgress | undefined;
  const onProgress = (progress: AttemptProgress): void => {
    last = progress;
    options.onProgress(progress);
  };
  const result = await run({ ...options, onProgress }, late);
  await late.end(() => {
    if (last !== undefined) options.onProgress(last);
  });
  return result;
}

/** Of one attempt. */
export class LateCalls {
  readonly #options: AttemptOptions;
  #reach: WeakRef<object> | undefined;
  #isAwaited = true;
  #fail: (error: LateCall) => void = () => undefined;
  readonly #failure: Promise<never>;

  constructor(options: AttemptOptions) {
    this.#options = options;
    this.#failure = new Promise((_resolve, reject) => {
      this.#fail = reject;
    });
    // An attempt that fails by itself does not ask.
    this.#failure.catch(() => undefined);
  }

  /** The last of the user's functions has returned. All that user code can call reaches `guard`. */
  begin(guard: object): void {
    this.#reach = new WeakRef(guard);
  }

  /** `call` is what was called: `emit`, or a function of the context. @throws {LateCall} when nobody waits for it any more. */
  refuse(call: string): void {
    const error = lateCall(call, this.#options);
    if (!this.#isAwaited) throw error;
    this.#fail(error);
  }

  /** @throws {LateCall} */
  async end(onWaiting: () => void): Promise<void> {
    if (this.#reach === undefined) return;
    const { signal, log } = this.#options;
    const onGivenUp = (): void =>
      log.warn(
        "The functions of this task have returned, but something that they started is still open and could call emit. Later output is not included. Close connections and stop timers in teardown.",
      );
    const ended = pendingWork.ended({ reach: this.#reach, signal, onWaiting, onGivenUp });
    await Promise.race([this.#failure, ended]);
    this.#isAwaited = false;
  }
}

function lateCall(call: string, options: AttemptOptions): LateCall {
  const main = options.stage === "reduce" ? "reduce" : "map";
  const { setup, teardown } = options.program;
  const able = [setup && "setup", main, teardown && "teardown"].filter((name) => name !== undefined);
  const functions = call === "emit" ? main : able.join(" and ");
  const cause = new Error(`${call} was called too late`);
  const line = userLine(cause.stack ?? "");
  const where = line === undefined ? "" : ` (${line})`;
  const message = `${call} was called after ${functions} had returned${where}: is an await missing?`;
  const { stage, taskIndex: task, attempt } = options;
  const details = { function: main, retry: "never", stage, task, attempt };
  return new LateCall(options.jobId, message, { details, cause });
}

/** File and line of the innermost frame that is the user's own: `job.ts:14`. */
function userLine(stack: string): string | undefined {
  return /^\s+at .*?([^/\\(\s]+:\d+):\d+\)?$/m.exec(userStack(stack))?.[1];
}
