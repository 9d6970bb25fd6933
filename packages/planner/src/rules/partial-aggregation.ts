import { mergesStates } from "@fanfold/job";
import type { Step } from "../pipeline-steps.js";
import type { Rule } from "./rule.js";

/**
 * Makes map tasks aggregate the rows of each key, and shuffle the aggregator states instead of the rows.
 * Simple numeric aggregators do not need this rule, because kernels pre-aggregate them anyway.
 */
export const partialAggregation: Rule = {
  name: "partial-aggregation",
  apply: ({ steps, needed }) => ({ merges: new Set(needed.filter((id) => canMerge(steps[id]!))) }),
};

function canMerge(step: Step): boolean {
  if (step.type === "distinctOn") return true;
  if (step.type === "groupBy") return step.aggregators.every(({ merge }) => merge !== undefined);
  return (step.type === "reduce" || step.type === "total") && mergesStates(step.by);
}
