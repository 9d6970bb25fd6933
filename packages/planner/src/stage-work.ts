/**
 * Derives from a stage of a stored plan which steps its tasks run, and how rows pass between them. No planner
 * rules are applied here.
 */
import { jsonLines, type StageSteps } from "@fanfold/job";
import { type Decisions, noDecisions } from "./decisions.js";
import type { PipelineSteps, StepOutput } from "./pipeline-steps.js";
import { kindOf, needsOf } from "./steps/known-steps.js";

export interface StageWork {
  /** The steps that get the rows first: the head, or the steps of an input with and without `withPath()`. */
  readonly heads: readonly number[];
  /** The steps that the stage's first step runs itself, while it reads its shuffle. */
  readonly absorbed: readonly number[];
  /**
   * Maps each step after the heads to the step that it receives its rows from. The keys are in ascending
   * order.
   */
  readonly parents: ReadonlyMap<number, number>;
  readonly outputs: readonly StepOutput[];
}

export function workOf(pipeline: PipelineSteps, stage: StageSteps): StageWork {
  const { steps } = pipeline;
  const outputs =
    stage.shows === undefined
      ? pipeline.outputs.filter(({ name }) => stage.outputs.includes(name))
      : [{ name: "shown", of: stage.shown ?? stage.head, writer: jsonLines().writer }];
  const broadcasts = new Map(stage.broadcasts?.map(({ step, side }) => [step, side]));
  const decided: Decisions = { ...noDecisions, broadcasts, inPlace: new Set(stage.inPlace) };
  // Nothing need read a verdict.
  const heads = new Set(pipeline.verdicts.filter((id) => id === stage.head));
  const parents = new Map<number, number>();
  for (const { of } of [...stage.exchanges, ...outputs]) {
    for (let id = of; !parents.has(id); id = parents.get(id)!) {
      const needs = id === stage.head ? undefined : needsOf(steps, id, decided);
      if (needs?.type !== "sameTask") {
        heads.add(id);
        break;
      }
      parents.set(id, needs.of);
      if (parents.has(needs.of)) break;
    }
  }
  return {
    heads: [...heads].sort((a, b) => a - b),
    absorbed: stage.folds === undefined ? [] : absorbedBy(pipeline, stage.head, stage.folds),
    parents: new Map([...parents].sort(([a], [b]) => a - b)),
    outputs,
  };
}

/**
 * Returns the chain of steps that a stage's head runs while it reads its input `side` (see
 * `Decisions.folded`); empty if there is none.
 */
export function foldedChain(
  { steps }: PipelineSteps,
  side: number,
  folds: readonly number[],
): readonly number[] {
  const chain = [side];
  for (let step = steps[side]!; !folds.includes(chain.at(-1)!); step = steps[step.of]!) {
    if (step.type !== "mapValues") return [];
    chain.push(step.of);
  }
  return chain.reverse();
}

function absorbedBy(pipeline: PipelineSteps, head: number, folds: readonly number[]): readonly number[] {
  const step = pipeline.steps[head]!;
  return kindOf(step)
    .inputs(step)
    .flatMap((side) => foldedChain(pipeline, side, folds));
}
