import type { MemoryBudget } from "@fanfold/records";
import type { TaskRoom } from "./accumulator.js";
import { SpillingCounts } from "./spilling-counts.js";
import { SpillingNumbers } from "./spilling-numbers.js";
import { SpillingSet } from "./spilling-set.js";

/** Returns the storage for aggregators that finish once per group, which can therefore spill to disk. */
export function roomOf({
  workDir,
  memory,
}: {
  readonly workDir: string;
  readonly memory: MemoryBudget;
}): TaskRoom {
  return {
    set: () => new SpillingSet(workDir, memory),
    numbers: () => new SpillingNumbers(workDir),
    counts: () => new SpillingCounts(workDir, memory),
  };
}
