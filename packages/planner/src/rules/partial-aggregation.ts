import { kindOf } from "../steps/known-steps.js";
import type { Rule } from "./rule.js";

/**
 * Makes map tasks aggregate the rows of each key, and shuffle the aggregator states instead of the rows.
 * Simple numeric aggregators do not need this rule, because kernels pre-aggregate them anyway.
 */
export const partialAggregation: Rule = {
  name: "partial-aggregation",
  apply: ({ steps, needed }) => ({
    merges: new Set(needed.filter((id) => kindOf(steps[id]!).canMerge?.(steps[id]!))),
  }),
};
