import { isJoinable } from "@fanfold/job";
import { type Draft, Layout } from "../stages/layout.js";
import type { StepGraph } from "../step-graph.js";
import type { Rule } from "./rule.js";

/**
 * Allows a large partition to be split if concatenating the pieces' results gives the same result as one
 * task.
 */
export const splitPartitions: Rule = {
  name: "split-partitions",
  apply(graph, decided) {
    const layout = new Layout(graph, decided);
    return {
      split: new Set(
        layout.drafts.flatMap((draft, index) => (maySplit(graph, layout, draft) ? [index] : [])),
      ),
    };
  },
};

function maySplit(
  { pipeline }: StepGraph,
  layout: Layout,
  { head, isStored, within, exchanges, outputs }: Draft,
): boolean {
  const needs = layout.needs[head];
  if (isStored || needs?.type !== "shuffle" || needs.cut === undefined) return false;
  // Splitting would change the task numbers and row positions, by which this exchange assigns rows to
  // partitions.
  if (exchanges.some(({ spread }) => spread === "tasks")) return false;
  if (within.some((id) => "keepsTasks" in layout.needs[id]!)) return false;
  return pipeline.outputs.every(
    ({ name, writer, sink }) => !outputs.includes(name) || (sink === undefined && isJoinable(writer)),
  );
}
