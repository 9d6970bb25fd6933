/** Loads the in-process executor on demand, because it imports all the code that processes records. */
import type { PoolDependencies } from "./executor-pool.js";

/** Returns a `WorkerDependencies.startExecutor` that runs executors in the daemon's own process. */
export async function loadInlineExecutor(): Promise<PoolDependencies["startExecutor"]> {
  return (await import("./inline-executor.js")).startInlineExecutor;
}
