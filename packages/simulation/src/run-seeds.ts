/** Runs many seeds on several threads. A seed's result does not depend on its thread. */

import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import type { SeedResult } from "./run-seed.js";
import type { SimulationOptions } from "./simulate.js";

export interface ThreadData {
  readonly jobFile: string;
  readonly options: SimulationOptions;
}

export type ToThread = { readonly type: "run"; readonly seed: number } | { readonly type: "end" };
export type FromThread =
  | { readonly type: "ready" }
  | { readonly type: "done"; readonly result: SeedResult }
  | { readonly type: "failed"; readonly error: ErrorReport };

export interface SeedsRequest extends ThreadData {
  readonly first: number;
  readonly count: number;
  /** Default: one per core. */
  readonly threads?: number;
  /** Called with each result, in any order. Returning false ends the run. */
  onResult(result: SeedResult): boolean;
}

/** Returns the thread's entry file, which stays a separate file when this one is bundled. */
function threadEntry(): string {
  return fileURLToPath(import.meta.resolve("@fanfold/simulation/seed-thread"));
}

/** @throws what a seed threw: a failure of the simulation itself. */
export async function runSeeds(request: SeedsRequest): Promise<void> {
  const { first, count, threads = availableParallelism() } = request;
  let next = first;
  const takeSeed = (): number | undefined => {
    if (next >= first + count) return undefined;
    next += 1;
    return next - 1;
  };
  const stop = (): void => {
    next = first + count;
  };
  const running = Array.from({ length: Math.min(threads, count) }, () => runThread(request, takeSeed, stop));
  await Promise.all(running);
}

async function runThread(
  { jobFile, options, onResult }: SeedsRequest,
  takeSeed: () => number | undefined,
  stop: () => void,
): Promise<void> {
  const thread = new Worker(threadEntry(), { workerData: { jobFile, options } satisfies ThreadData });
  const send = (message: ToThread): void => thread.postMessage(message);
  let isOver = false;
  const goOn = (): void => {
    const seed = takeSeed();
    isOver = seed === undefined;
    send(seed === undefined ? { type: "end" } : { type: "run", seed });
  };
  await new Promise<void>((resolve, reject) => {
    thread.on("error", reject);
    thread.on("exit", (code) => {
      if (isOver) resolve();
      else reject(threadEnded(code));
    });
    thread.on("message", (message: FromThread) => {
      if (message.type === "failed") {
        stop();
        reject(FanfoldError.fromReport(message.error));
        void thread.terminate();
        return;
      }
      if (message.type === "done" && !onResult(message.result)) stop();
      goOn();
    });
  });
}

/**
 * Returns the error for a thread that ended in a way that the simulation cannot intercept, such as native
 * code.
 */
function threadEnded(code: number): FanfoldError {
  const message = `The job's code ended a simulation thread with exit code ${code}.`;
  return new FanfoldError("EXECUTOR_EXITED", message);
}
