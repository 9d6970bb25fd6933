import type { Decisions } from "../decisions.js";
import type { StepGraph } from "../step-graph.js";
import { needsOf } from "../steps/known-steps.js";

/**
 * Whether the stage that computes the step `last` can be delayed without extra work. It cannot if other steps
 * also read the rows of `last` or of an earlier step in the stage, because those rows would be computed
 * twice.
 */
export function canWait(graph: StepGraph, decided: Decisions, last: number): boolean {
  const { steps, needed } = graph;
  for (let id = last; graph.onlyReaderOf(id) !== undefined && !decided.folded.has(id);) {
    const needs = needsOf(steps, id, decided);
    if (needs.type === "shuffle") return true;
    if (needs.type !== "sameTask")
      return !needed.some((other) => other !== id && isSameInput(graph, other, id));
    id = needs.of;
  }
  return false;
}

/**
 * Whether two steps read the same input. An input with and without `withPath()` counts as the same, because
 * one stage reads both.
 */
function isSameInput({ steps }: StepGraph, a: number, b: number): boolean {
  const [one, other] = [steps[a]!, steps[b]!];
  return one.type === "input" && other.type === "input" && one.source === other.source;
}
