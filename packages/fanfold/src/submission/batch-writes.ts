/** Refuses the jobs in which `writeBatches` would repeat finished batches. */
import { FanfoldError } from "@fanfold/job";
import type { PipelineSteps } from "@fanfold/planner";
import type { JobSpec } from "@fanfold/scheduler";

/** @throws `USAGE` */
export function checkBatchWrites(steps: PipelineSteps, { out, options }: JobSpec): void {
  if (!steps.outputs.some(({ isWrittenByCalls }) => isWrittenByCalls)) return;
  if (out === null)
    throw new FanfoldError(
      "USAGE",
      "On a cluster, writeBatches() records its finished batches in the output folder: give --out a folder that all workers share.",
    );
  const other = steps.outputs.find(({ sink, writer }) => sink ?? writer.table);
  if (options.loading !== undefined && other !== undefined)
    throw new FanfoldError(
      "USAGE",
      `With newFiles(), writeBatches() cannot be used beside the output ${other.name}: if that fell behind, its files would be read and written again. Use two jobs.`,
    );
}
