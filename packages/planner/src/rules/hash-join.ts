import { type Aggregator, partsWithin } from "@fanfold/job";
import type { Step } from "../pipeline-steps.js";
import { keepsUnmatched } from "../steps/join-on.js";
import { usedBy } from "../steps/known-steps.js";
import type { Rule } from "./rule.js";

/** Steps that give the same rows, in some order, whatever the order of their input is. */
const passesOrder: readonly Step["type"][] = [
  "map",
  "flatMap",
  "filter",
  "mapValues",
  "keyBy",
  "select",
  "withFields",
  "rename",
  "drop",
  "hint",
  "joinOn",
  "union",
];

/**
 * Aggregators whose results do not depend on the order of their values. Sums are exact. `min` and `max` are
 * missing because they keep the first of two values that compare as equal, such as 0 and -0.
 */
const commutative: readonly string[] = [
  "count",
  "countWhere",
  "countDistinct",
  "sum",
  "mean",
  "variance",
  "stddev",
  "corr",
];

/**
 * Joins by a hash table instead of sorting both sides. That changes the order of the joined rows, so the rule
 * applies only if no result depends on it.
 */
export const hashJoin: Rule = {
  name: "hash-join",
  apply({ steps, needed, pipeline }, { broadcasts }) {
    // The steps whose row order may affect a result.
    const ordered = new Set(pipeline.outputs.map(({ of }) => of));
    const hashed = new Set<number>();
    for (const id of needed.toReversed()) {
      const step = steps[id]!;
      const isFree = !ordered.has(id);
      if (step.type === "joinOn" && isFree && !broadcasts.has(id) && !keepsUnmatched(step.kind, 1))
        hashed.add(id);
      const ignoresOrder = passesOrder.includes(step.type) ? isFree : isCommutative(step);
      // A stateful function could observe the order of its calls.
      if (!ignoresOrder || !step.isPure) for (const used of usedBy(step)) ordered.add(used);
    }
    return { hashed };
  },
};

function isCommutative(step: Step): boolean {
  const isKnown = (by: Aggregator<never, unknown>): boolean =>
    partsWithin(by).every((part) => commutative.includes(part.by.kind));
  if (step.type === "groupBy") return step.aggregators.every(isKnown);
  return (step.type === "reduce" || step.type === "total") && isKnown(step.by);
}
