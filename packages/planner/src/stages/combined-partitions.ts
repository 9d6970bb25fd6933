import { isSwitchedOff, type Stage } from "@fanfold/job";
import type { StepGraph } from "../step-graph.js";
import type { Draft, Layout } from "./layout.js";

/** Returns how a large partition of the stage may be split, if at all. */
export function allowedCut(draft: Draft, layout: Layout): Stage["cut"] {
  const needs = layout.needs[draft.head];
  return needs?.type === "shuffle" && !needsItsTasks(draft, layout) ? needs.cut : undefined;
}

export function coalesces(draft: Draft, graph: StepGraph, layout: Layout): boolean {
  const needs = layout.needs[draft.head];
  if (needs?.type !== "shuffle" || needs.tasks !== "partitions" || draft.outputs.length === 0) return false;
  if (needsItsTasks(draft, layout) || isSwitchedOff("combine-partitions")) return false;
  // These steps cannot be split, because a group spans several keys, but they can take more groups.
  return needs.cut !== undefined || ["window", "joinAsOf"].includes(graph.steps[draft.head]!.type);
}

/** Whether the stage's result depends on which rows share a task. */
function needsItsTasks({ isStored, within, exchanges }: Draft, layout: Layout): boolean {
  return (
    Boolean(isStored) ||
    // Such an exchange assigns rows to partitions by task numbers and row positions.
    exchanges.some(({ spread }) => spread === "tasks") ||
    within.some((id) => "keepsTasks" in layout.needs[id]!)
  );
}

/**
 * Returns which partitions of a stage may share a task. Few bytes mean little work only if Fanfold's own code does it, so the
 * rows of a costly function or a join keep their tasks.
 */
export function combinesOf(draft: Draft, graph: StepGraph, layout: Layout): Stage["combines"] {
  const { head, isStored, within, exchanges, outputs } = draft;
  const needs = layout.needs[head];
  const shuffle = !isStored && needs?.type === "shuffle" ? needs : undefined;
  if (isSwitchedOff("combine-partitions") || !(isStored || shuffle?.tasks === "partitions")) return undefined;
  // The work of these tasks does not follow from their rows.
  if (shuffle?.makesCalls || graph.steps[head]!.type === "merge" || layout.valuesOf(within).length > 0)
    return undefined;
  // A side value is read segment by segment, so merged segments would give it another order.
  const isMerged = exchanges.every(
    ({ by, partitions }) => partitions === "all" || layout.needs[by ?? -1]?.type === "shuffle",
  );
  // `mergeSegments` joins segments of one exchange only.
  if (!isMerged || exchanges.length > 1) return undefined;
  const isCheap =
    (shuffle?.sides.length ?? 1) === 1 &&
    !layout.callsCostly(draft) &&
    !graph.pipeline.outputs.some(({ name, writer }) => outputs.includes(name) && writer.kind === "own");
  const step = graph.steps[head]!;
  return isCheap && !(step.type === "repartition" && step.isSecond) ? "small" : "empty";
}
