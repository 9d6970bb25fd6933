/** Decides which stage a `needs()` applies to. */
import { mergedResources, type Resources } from "@fanfold/job";
import type { StepGraph } from "../step-graph.js";
import type { Draft, Layout } from "./layout.js";

/**
 * A `needs()` directly after an async step applies to the stage that makes the calls. It also stays with its own stage if a
 * function there may use the resource, as in `mapAsync(download).needs({ gpu: 1 }).map(classify)`.
 */
export function resourcesOfStage(
  { head, within }: Draft,
  { steps, needed }: StepGraph,
  layout: Layout,
): Resources | undefined {
  const callsBefore = (id: number): number | undefined => {
    const step = steps[id]!;
    if (step.type === "hint") return callsBefore(step.of);
    return step.type === "results" ? step.of : undefined;
  };
  const mayUseThem = within.some((id) => !layout.isPureAt(id));
  const ids =
    steps[head]!.type === "mapAsync"
      ? needed.filter((id) => callsBefore(id) === head)
      : within.filter((id) => mayUseThem || callsBefore(id) === undefined);
  const hints = ids.map((id) => steps[id]!).filter((step) => step.type === "hint");
  return mergedResources(hints.map((step) => step.resources));
}
