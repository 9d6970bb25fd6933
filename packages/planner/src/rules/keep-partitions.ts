import type { Step } from "../pipeline-steps.js";
import { pathToSameGroups } from "../row-order.js";
import type { Rule } from "./rule.js";

/** Runs a step in the tasks of an earlier step that has formed the same groups. That saves a shuffle. */
export const keepPartitions: Rule = {
  name: "keep-partitions",
  apply: ({ steps, needed }) => ({
    inPlace: new Set(needed.filter((id) => canRunInPlace(steps, steps[id]!))),
  }),
};

function canRunInPlace(steps: readonly Step[], step: Step): boolean {
  // A `groupBy` without fields returns one row even if its input is empty.
  if (step.type === "groupBy" && (step.fields.length === 0 || !step.isHarmless)) return false;
  const path = pathToSameGroups(steps, step);
  // The steps in between must not modify rows, because that could move a row to another group. Their rows
  // must also be plain data already, because the omitted shuffle would have converted them.
  return path?.every(({ isHarmless, isPlain }) => isHarmless && isPlain) === true;
}
