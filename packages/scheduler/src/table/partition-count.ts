/** Chooses a job's number of partitions, from the slots and from the size of its input. */
import { inputBytesOf, type Plan, type Split, type Stage } from "@fanfold/job";
import {
  combining,
  partitionMemoryShare,
  partitionsPerSlot,
  sizedPartitionsMax,
  sliceBytesMin,
} from "../limits.js";
import type { JobPlanned } from "./command.js";
import type { JobSpec } from "./job-spec.js";

export type PartitionCount = Pick<JobPlanned, "partitions" | "coalescesUpTo">;

/** Returns the number of partitions if the input's size is left aside: `reducers`, or else two per slot, at least two. */
export function partitionsFor(plan: Plan, reducers: number | undefined, slots: number): number {
  if (!plan.stages.some((stage) => stage.output.type === "shuffle")) return 0;
  return Math.max(1, Math.floor(reducers ?? Math.max(2, partitionsPerSlot * slots)));
}

/**
 * The slots alone are no measure of a large job: an autoscaled cluster is at its smallest when the job arrives.
 *
 * @param cached the number of partitions of an incremental job's first run
 */
export function partitionCountOf(
  { plan, options }: Pick<JobSpec, "plan" | "options">,
  splits: readonly Split[],
  { slots, cached }: { readonly slots: number; readonly cached?: number | undefined },
): PartitionCount {
  const asked = options.reducers ?? cached;
  const least = partitionsFor(plan, asked, slots);
  // The cache of an incremental job holds one partition per task, so they could not be coalesced.
  if (least === 0 || asked !== undefined || options.incremental || plan.stages.some(writesEachPartition))
    return { partitions: least };
  const bytes = splits.reduce((sum, split) => sum + inputBytesOf(split), 0);
  const needed = Math.ceil(bytes / (options.memoryBytes * partitionMemoryShare));
  const worthFetching = Math.floor(bytes / Math.max(1, splits.length) / sliceBytesMin);
  const partitions = Math.max(least, Math.min(needed, worthFetching, sizedPartitionsMax));
  const coalescesUpTo = Math.min(combining.partitionsMax, Math.floor(partitions / least));
  return { partitions, ...(coalescesUpTo > 1 && { coalescesUpTo }) };
}

/** Whether the stage writes a file for each partition, however small. */
function writesEachPartition({ input, output, steps, coalesces }: Stage): boolean {
  const readsAll =
    input.type === "shuffle" ||
    (input.type === "exchanges" && input.tasks === "partitions" && input.tasksMax === undefined);
  return readsAll && coalesces !== true && (output.type === "sink" || (steps?.outputs.length ?? 0) > 0);
}
