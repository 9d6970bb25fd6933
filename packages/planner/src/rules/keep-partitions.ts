import type { Step } from "../pipeline-steps.js";
import { pathToSameGroups } from "../steps/same-groups.js";
import type { Rule } from "./rule.js";

/** Runs a step in the tasks of an earlier step that has formed the same groups. That saves a shuffle. */
export const keepPartitions: Rule = {
  name: "keep-partitions",
  apply: ({ steps, needed }) => ({
    inPlace: new Set(needed.filter((id) => canRunInPlace(steps, steps[id]!))),
  }),
};

function canRunInPlace(steps: readonly Step[], step: Step): boolean {
  // A `groupBy` without fields gives a row even if it gets none.
  if (step.type === "groupBy" && (step.fields.length === 0 || !step.isHarmless)) return false;
  const path = pathToSameGroups(steps, step);
  // A function that modifies a row could move it to another group, and a shuffle would turn other values into plain data.
  return path?.every(({ isHarmless, isPlain }) => isHarmless && isPlain) === true;
}
