/**
 * Detects calls that user code makes after its functions have returned, because a promise was not awaited.
 * The attempt's result lacks the effect of such a call, so it must not be used.
 */

import { setTimeout as pause } from "node:timers/promises";
import { type ErrorDetails, FanfoldError, userStack } from "@fanfold/job";
import type { AttemptProgress } from "../attempt-settings.js";
import { collectGarbage } from "../collect-garbage.js";
import type { AttemptOptions } from "./attempt-options.js";
import { watchNewTimers } from "./new-timers.js";
import { PendingWork } from "./pending-work.js";

/**
 * The tracker of unfinished asynchronous work. There is one per process, because all attempts share its event
 * loop.
 */
const pendingWork: PendingWork = new PendingWork({
  elapsedMs: () => performance.now(),
  pause,
  resources: () => {
    // The standard streams are opened on first use. Open them now, so that they are not counted as new work.
    void [process.stdout, process.stderr];
    return process.getActiveResourcesInfo();
  },
  collectGarbage,
});

/**
 * Records the process's own active resources, so that they are not mistaken for work of user code. Call it
 * before loading a job's module. Otherwise the first attempt does it, and cannot tell which connections the
 * module has opened.
 */
export function noteOwnResources(): void {
  pendingWork.begin();
}

/**
 * The error for a call of `emit` or of the context after the user's function has returned. The code that made
 * the call may still be running.
 */
export class LateCall extends FanfoldError {
  readonly jobId: string;

  constructor(jobId: string, message: string, options: { details: ErrorDetails; cause: unknown }) {
    super("USER_CODE_FAILED", message, options);
    this.jobId = jobId;
  }
}

/**
 * Runs an attempt, and waits until user code can no longer call `emit` or the context from a promise that was
 * not awaited.
 * @throws {LateCall} after a late call; and whatever `run` throws
 */
export async function untilNothingIsLate<O extends AttemptOptions, R>(
  options: O,
  run: (options: O, late: LateCalls) => Promise<R>,
): Promise<R> {
  const late = new LateCalls(options);
  if (options.isGuest) return await run(options, late);
  pendingWork.begin();
  let last: AttemptProgress | undefined;
  const onProgress = (progress: AttemptProgress): void => {
    last = progress;
    options.onProgress(progress);
  };
  const timers = options.isInTest ? watchNewTimers() : undefined;
  const result = await run({ ...options, onProgress }, late).finally(timers?.stop);
  // The context of an async step cannot reach the output, and the connections of its `open` outlive the task on purpose.
  if (options.program.kind === "reduce" && options.program.makesCalls) return result;
  await late.end(() => {
    if (last !== undefined) options.onProgress(last);
  }, timers?.isAnyPending);
  return result;
}

/** Tracks the late calls of one attempt. */
export class LateCalls {
  readonly #options: AttemptOptions;
  #reach: WeakRef<object> | undefined;
  #isAwaited = true;
  readonly #failure = Promise.withResolvers<never>();

  constructor(options: AttemptOptions) {
    this.#options = options;
    // An attempt that fails for another reason never awaits this promise.
    this.#failure.promise.catch(() => undefined);
  }

  /**
   * Starts watching for late calls. Call it when the last user function has returned. `emit` and the context
   * hold a reference to `guard`, so no call is possible once it has been garbage collected.
   */
  begin(guard: object): void {
    // A new `WeakRef` keeps its target until the event loop runs, which a loop of small runs may never let it.
    if (!this.#options.isGuest) this.#reach = new WeakRef(guard);
  }

  /**
   * Fails the attempt because of a late call.
   *
   * @param call the name of the called function: `emit` or a function of the context
   * @throws {LateCall} if nothing waits for the attempt's result any more
   */
  refuse(call: string): void {
    const error = lateCall(call, this.#options);
    if (!this.#isAwaited) throw error;
    this.#failure.reject(error);
  }

  /** @throws {LateCall} */
  async end(onWaiting: () => void, hasNewTimer?: () => boolean): Promise<void> {
    if (this.#reach === undefined) return;
    const { signal, log, program } = this.#options;
    const { mayCallLate } = program;
    const onGivenUp = (): void =>
      log.warn(
        "The functions of this task have returned, but something that they started is still open and could call emit. Later output is not included. Close connections and stop timers in teardown.",
      );
    const ended = pendingWork.ended({
      reach: this.#reach,
      signal,
      mayCallLate,
      hasNewTimer,
      onWaiting,
      onGivenUp,
    });
    await Promise.race([this.#failure.promise, ended]);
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

/** Returns the file and line of the innermost frame of user code, such as `job.ts:14`. */
function userLine(stack: string): string | undefined {
  return /^\s+at .*?([^/\\(\s]+:\d+):\d+\)?$/m.exec(userStack(stack))?.[1];
}
