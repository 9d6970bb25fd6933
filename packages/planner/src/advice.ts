/** Returns advice on what the user could change so that the planner's rules save more time. */
import { aggregatesNumbers, type Plan, readerFacts } from "@fanfold/job";
import { fieldsReadBy } from "./function-fields.js";
import { nameOf, type PipelineSteps } from "./pipeline-steps.js";
import { type PlanHints, StepGraph } from "./step-graph.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";

export function adviceOn(pipeline: PipelineSteps, { stages }: Plan, hints: PlanHints): readonly string[] {
  const graph = new StepGraph(pipeline, hints);
  const filtered = stages.flatMap(({ steps }) =>
    steps!.exchanges.filter(({ isKeys }) => isKeys).map(({ by }) => by),
  );
  const advice = stages.flatMap(({ steps: own }) => {
    const { head, reads, merges = [], isStored } = own!;
    const step = pipeline.steps[head]!;
    const name = `"${nameOf(step)}"`;
    if (isStored || (step.round?.number ?? 1) > 1) return [];
    if (step.type === "input") return reads === undefined ? adviceOnInput(graph, head) : [];
    if (step.type === "joinOn" && step.kind !== "full" && !filtered.includes(head))
      return `${name} shuffles all rows of both sides; if one side has few rows, mark it with broadcast()`;
    const by = kindOf(step).aggregators?.(step) ?? [];
    return merges.includes(head) || by.every((each) => each.kind === "first" || aggregatesNumbers(each))
      ? []
      : `${name} shuffles a value for each row, because an aggregator has no merge function, like collect() and distinct()`;
  });
  return [...new Set(advice)];
}

function adviceOnInput({ pipeline, steps, needed, top }: StepGraph, input: number): readonly string[] {
  const { name, reader } = pipeline.sources[input]!;
  if (reader.kind === "source" || !readerFacts[reader.kind].hasColumns) return [];
  // Give no advice for text without declared fields, because its lines are parsed whole in any case.
  if (steps[input]!.schema === undefined && readerFacts[reader.kind].isText) return [];
  const carriers = new Set([input]);
  for (const id of needed) {
    const step = steps[id]!;
    const kind = kindOf(step);
    if (
      !kind.inputs(step).some((each) => carriers.has(each)) ||
      step.type === "window" ||
      (kind.uses === undefined && step.type !== "joinOn")
    )
      continue;
    if (functionsOf(step).some((f) => fieldsReadBy(f, top) === undefined))
      return [
        `all fields of "${name}" are read, because a function of ${step.type}() uses the whole row; add a select() of the needed fields before it`,
      ];
    if (kind.rows?.fields === "kept") carriers.add(id);
  }
  return [];
}
