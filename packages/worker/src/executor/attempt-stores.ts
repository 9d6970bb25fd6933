/** Gives an attempt its access to stores, and a run in them. */
import { storeMetrics } from "@fanfold/job";
import type { DaemonToExecutor } from "@fanfold/protocol";
import type { TaskResult } from "@fanfold/scheduler";
import {
  acceptAccess,
  inStoreRun,
  isAttached,
  needsStoreRun,
  storeUsageSoFar,
  useAttachedFiles,
} from "@fanfold/stores";
import { pinnedVariables } from "../job-variables.js";

export function withStores(
  { assignment, storeAccess, bundlePath }: Extract<DaemonToExecutor, { type: "run" }>,
  signal: AbortSignal,
  execute: () => Promise<TaskResult>,
): Promise<TaskResult> {
  const { split, out, options } = assignment;
  if (storeAccess !== undefined) acceptAccess(storeAccess);
  if (isAttached(split?.ranges[0]) || options.listedFiles) useAttachedFiles(bundlePath);
  const inputs = split?.ranges.map(({ path }) => path) ?? [];
  if (storeAccess === undefined && !needsStoreRun([out, options.cacheDir, ...inputs])) return execute();
  return inStoreRun(
    async () => {
      const result = await execute();
      // They come first, because a stage keeps a limited number of names.
      return { ...result, metrics: { ...storeMetrics(storeUsageSoFar().storeUsage), ...result.metrics } };
    },
    { signal, variables: pinnedVariables(assignment.attempt.jobId) },
  );
}
