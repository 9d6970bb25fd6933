/**
 * Applies the rules to a pipeline's steps, and groups the steps into stages. Only the client does this;
 * workers get the result from the log.
 */
import { FanfoldError, notePath, type Plan, stagesMax, switchedOff, switches } from "@fanfold/job";
import { noDecisions } from "./decisions.js";
import type { PipelineSteps } from "./pipeline-steps.js";
import { knownRules } from "./rules/known-rules.js";
import type { Rule } from "./rules/rule.js";
import { stagesOf } from "./stages/stages.js";
import { type PlanHints, StepGraph } from "./step-graph.js";

export interface PlannedStages extends Plan {
  /** The names of the optimizer rules that affected this plan. */
  readonly rules: readonly string[];
}

/** @throws `JOB_INVALID` for a plan with too many stages */
export function planOf(
  pipeline: PipelineSteps,
  hints: PlanHints = {},
  rules: readonly Rule[] = knownRules,
): PlannedStages {
  const graph = new StepGraph(pipeline, hints);
  let decided = noDecisions;
  // This optimization adds steps, so the builder has already applied it.
  const applied = graph.needed.some((id) => graph.steps[id]!.type === "identities") ? ["split-distinct"] : [];
  const off = switchedOff();
  for (const rule of rules.filter(({ name }) => !off.includes(name))) {
    const before = decided;
    decided = { ...before, ...rule.apply(graph, before) };
    const names = Object.keys(before) as (keyof typeof before)[];
    if (names.some((name) => decided[name].size > before[name].size)) applied.push(rule.name);
  }
  // Two rules only permit something, so tasks note whether it happens.
  for (const name of switches)
    if (applied.includes(name) && name !== "skip-data" && name !== "split-partitions") notePath(name);
  const stages = stagesOf(graph, decided);
  if (stages.length <= stagesMax) return { stages, rules: applied };
  throw new FanfoldError(
    "JOB_INVALID",
    `Pipeline ${pipeline.name}: its plan has ${stages.length} stages, but the limit is ${stagesMax}. A loop adds stages for each round: give repeat() fewer rounds.`,
  );
}
