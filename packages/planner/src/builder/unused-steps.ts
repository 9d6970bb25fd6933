/** Warns about steps that no output depends on. They never run, which is a surprise if they check or save something. */
import { type CallSite, type Warning, withCode } from "@fanfold/job";
import { nameOf, type PipelineSteps } from "../pipeline-steps.js";
import { StepGraph } from "../step-graph.js";
import { functionsOf, kindOf } from "../steps/known-steps.js";
import type { WrittenRows } from "./written-rows.js";

const stepsShownMax = 5;

/** @param written the results of `write()` that are not returned as outputs */
export function unusedStepWarnings(
  pipeline: PipelineSteps,
  written: readonly WrittenRows[],
): readonly Warning[] {
  const needed = new Set(new StepGraph(pipeline).needed);
  const unused = pipeline.steps.flatMap((step, id) => {
    // A loop adds steps of its own, and its later rounds would repeat the warning.
    if (needed.has(id) || step.type === "kept" || (step.round?.number ?? 1) > 1) return [];
    if (nameOf(step) !== undefined) return originOf(pipeline, id) + lineOf(pipeline.sites?.[id]);
    return functionsOf(step).length === 0
      ? []
      : `${step.type === "mapped" ? "map" : step.type}() after ${originOf(pipeline, id)}${lineOf(pipeline.sites?.[id])}`;
  });
  const writes = written.map(
    ({ rows, site }) => `write() after ${originOf(pipeline, rows.step)}${lineOf(site)}`,
  );
  // An unused step costs nothing, but a write that is left out loses rows.
  return withCode(
    writes.length > 0 ? "STEP_UNUSED" : "WORK_WASTED",
    textsOf([...new Set([...unused, ...writes])]),
  );
}

function textsOf(all: readonly string[]): readonly string[] {
  if (all.length === 0) return [];
  const more = all.length > stepsShownMax ? `, and ${all.length - stepsShownMax} more` : "";
  return [
    `These steps do not run, because no output uses them: ${all.slice(0, stepsShownMax).join(", ")}${more}. Return their results from plan(), or remove them.`,
  ];
}

function lineOf(site: CallSite | undefined): string {
  const line = site?.line;
  return line === undefined ? "" : ` (${line})`;
}

/** Returns the name of a step, or of the nearest one before it that has a name. */
function originOf({ steps, sources }: PipelineSteps, id: number): string {
  for (let step = steps[id]; step !== undefined; step = steps[kindOf(step).inputs(step)[0] ?? -1]) {
    const name = step.type === "input" ? sources[step.source]!.name : nameOf(step);
    if (name !== undefined) return `"${name}"`;
  }
  return "value()";
}
