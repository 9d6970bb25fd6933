/** Divides a job's splits among messages or log entries. */
import type { Split } from "@fanfold/job";
import { splitsPerCommandMax } from "../limits.js";

/** The approximate logged size of a range with a typical path. */
const rangeBytes = 150;

/** Returns at least one batch. A split of many files counts as several. */
export function splitBatches(splits: readonly Split[]): Split[][] {
  const batches: Split[][] = [[]];
  let weight = 0;
  for (const split of splits) {
    if (weight >= splitsPerCommandMax) {
      batches.push([]);
      weight = 0;
    }
    batches.at(-1)!.push(split);
    const bytes = (split.compressed?.ranges.length ?? 0) + (split.data?.length ?? 0);
    weight += Math.max(1, split.ranges.length + bytes / rangeBytes);
  }
  return batches;
}
