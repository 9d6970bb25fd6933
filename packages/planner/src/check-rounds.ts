/** Rejects a plan that uses a step from a loop round that may be skipped because the loop ends early. */
import { atSite, type CallSite, FanfoldError } from "@fanfold/job";
import { nameOf, type PipelineSteps, type Step } from "./pipeline-steps.js";
import { StepGraph } from "./step-graph.js";
import { needsOf, usedBy } from "./steps/known-steps.js";

/** @throws `JOB_INVALID` naming the loop */
export function checkRounds(pipeline: PipelineSteps): void {
  const { steps } = pipeline;
  /**
   * For each step, the number of the step that decides whether it is skipped because its loop ended early. A
   * value that each task computes itself is skipped only if its inputs are skipped.
   */
  const guards: (number | undefined)[] = [];
  const check = (used: number, unless: number | undefined, user: string, site?: CallSite): void => {
    const guard = guards[used];
    if (guard === undefined) return;
    let own = unless;
    while (own !== undefined && own > guard) own = steps[own]!.unless;
    if (own === guard) return;
    const { loop } = steps[guard]!.round!;
    throw new FanfoldError(
      "JOB_INVALID",
      atSite(
        site,
        `Pipeline ${pipeline.name}: ${user} uses a step from within repeat("${loop}"), whose round is skipped if the loop ends early. Use the result of repeat() instead.`,
      ),
    );
  };
  for (const id of new StepGraph(pipeline).needed) {
    const step = steps[id]!;
    const [used, site] = [usedBy(step), pipeline.sites?.[id]];
    // A step that picks among the results of rounds expects some of them to be skipped.
    if (!("rounds" in step)) for (const each of used) check(each, step.unless, userText(step), site);
    const isInPlace = needsOf(steps, id).type === "computed";
    const inner = used.flatMap((each) => guards[each] ?? []);
    guards[id] = isInPlace ? (inner.length === 0 ? undefined : Math.max(...inner)) : step.unless;
    if (step.type === "lastRows")
      for (const [round, rows] of step.rounds.entries())
        check(rows, step.guards[round], userText(step), site);
  }
  for (const { name, of } of pipeline.outputs) check(of, undefined, `the output ${name}`);
}

function userText(step: Step): string {
  const name = nameOf(step);
  return name === undefined ? `${step.type === "mapped" ? "map" : step.type}()` : `"${name}"`;
}
