/** Without `pipelined()`, a `limit` after an async step saves no calls. They must stay, because they may have effects. */
import type { PipelineSteps, Step } from "../pipeline-steps.js";
import { inputOf } from "../row-order.js";
import { StepGraph } from "../step-graph.js";
import { kindOf } from "../steps/known-steps.js";

export function lateLimitWarnings(pipeline: PipelineSteps): readonly string[] {
  const { steps } = pipeline;
  if (!steps.some(({ type }) => type === "results")) return [];
  const graph = new StepGraph(pipeline);
  return graph.needed.flatMap((id) => {
    const step = steps[id]!;
    if (step.type !== "mapAsync" || step.isPipelined || step.round !== undefined || isLimited(steps, step))
      return [];
    let next = graph.onlyReaderOf(id);
    while (next !== undefined && kindOf(steps[next]!).rows?.keepsOrder) next = graph.onlyReaderOf(next);
    const limit = steps[next ?? -1];
    return limit?.type === "limit"
      ? `"${step.name}" is called for all its rows, although limit(${limit.rows}) follows. To save calls, put the limit before it${pipeline.runsOnce ? ", or add pipelined() after from()" : ""}.`
      : [];
  });
}

function isLimited(steps: readonly Step[], step: Step): boolean {
  return kindOf(step).rows?.keepsOrder ? isLimited(steps, inputOf(steps, step)) : step.type === "limit";
}
