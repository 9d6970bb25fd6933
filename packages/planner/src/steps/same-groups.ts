/**
 * Finds `window` and `groupBy` steps whose input is already partitioned and sorted, because an earlier step
 * has grouped the rows in the same way.
 */
import type { Step } from "../pipeline-steps.js";

/**
 * Returns the steps from the input of `step` back to the step that formed its groups, inclusive; `undefined`
 * if there is none. A `window` needs a window with the same groups and order, and a `groupBy` needs a
 * `groupBy` with the same fields.
 */
export function pathToSameGroups(steps: readonly Step[], step: Step): readonly Step[] | undefined {
  if (step.type !== "window" && step.type !== "groupBy") return undefined;
  const keys = step.type === "window" ? [...step.by, ...step.order] : step.fields;
  const path: Step[] = [];
  for (let earlier = steps[step.of]!; keepsFields(earlier, keys); earlier = steps[earlier.of]!) {
    path.push(earlier);
    if (earlier.type === "window" || earlier.type === "groupBy")
      return groupingOf(earlier) === groupingOf(step) ? path : undefined;
  }
  return undefined;
}

function keepsFields(step: Step, keys: readonly string[]): step is Step & { readonly of: number } {
  const isApart = (fields: readonly string[]): boolean => !fields.some((field) => keys.includes(field));
  switch (step.type) {
    case "filter":
    case "groupBy":
      return true;
    case "select":
      return keys.every((key) => step.fields.includes(key));
    case "window":
    case "withFields":
      return isApart(step.fields);
    case "drop":
    case "rename":
      return isApart([...step.fields, ...step.names]);
    default:
      return false;
  }
}

function groupingOf(step: Step & { readonly type: "window" | "groupBy" }): string {
  return JSON.stringify(step.type === "window" ? [step.by, step.order, step.descending] : [step.fields]);
}
