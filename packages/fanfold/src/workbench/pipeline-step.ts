/** Plans the computation of one pipeline step, for `fanfold map`. */
import type { Compiled, PlannedJob } from "@fanfold/dataflow";
import { FanfoldError, fileReaderOf, type Plan, type Split } from "@fanfold/job";
import { nameOf, type PipelineSteps } from "@fanfold/planner";
import { resolveLocation } from "@fanfold/stores";
import { wholeSplitOf } from "@fanfold/tables";
import type { StepOptions } from "./step-options.js";

/** The maximum number of step names in a message. */
const stepsShown = 20;

/** Plans only the work that the step needs, as if it were the pipeline's only output. */
export async function planPipelineStep(whole: Compiled, options: StepOptions): Promise<PlannedJob> {
  const { step } = options;
  const steps = whole.pipeline!;
  const code = whole.upTo!(step === undefined ? firstRows(steps) : stepNamed(steps, step), "part");
  const plan = code.plan();
  return { code, plan, splits: await splitsOf(plan, steps, options), partitions: 1 };
}

/** Returns the last step of the chain from an input to the first named step, or to an output. */
function firstRows({ steps, outputs }: PipelineSteps): number {
  const ofInputs = new Set<number>();
  for (const [id, step] of steps.entries()) {
    const follows = "of" in step && ofInputs.has(step.of);
    if (follows && nameOf(step) !== undefined) return step.of;
    if (follows || step.type === "input") ofInputs.add(id);
  }
  return outputs[0]!.of;
}

function stepNamed({ steps, sources, name }: PipelineSteps, wanted: string): number {
  const found = steps.findIndex(
    (step) =>
      ("name" in step && step.name === wanted) ||
      (step.type === "input" && !step.withPath && sources[step.source]!.name === wanted),
  );
  // For an async step, return the step after it, which puts the results back in order.
  if (found >= 0) return steps[found]!.type === "mapAsync" ? found + 1 : found;
  const named = steps.flatMap((step) => ("name" in step ? [step.name] : []));
  const names = [...sources.map((source) => source.name), ...named].map((each) => `"${each}"`);
  const more = names.length > stepsShown ? `, and ${names.length - stepsShown} more` : "";
  throw new FanfoldError(
    "USAGE",
    `${name} has no step "${wanted}". Available steps: ${names.slice(0, stepsShown).join(", ")}${more}.`,
  );
}

/** Returns each input as one split. The input that was given no files reads `input`. */
async function splitsOf(
  { stages }: Plan,
  { sources, name }: PipelineSteps,
  { input, inputs = {} }: StepOptions,
): Promise<readonly Split[]> {
  const unknown = Object.keys(inputs).find((each) => !sources.some((source) => source.name === each));
  if (unknown !== undefined)
    throw new FanfoldError(
      "USAGE",
      `${name} has no input ${unknown}. Available inputs: ${sources.map((source) => source.name).join(", ")}.`,
    );
  const read = new Set(stages.map((stage) => ("source" in stage.input ? stage.input.source : undefined)));
  const without = sources.filter((source, index) => read.has(index) && inputs[source.name] === undefined);
  if (without.length > 1) {
    const [, ...others] = without.map((source) => `--input ${source.name}=FILES`);
    const message = `The step needs ${without.length} inputs, and standard input can be only one of them: add ${others.join(" ")}.`;
    throw new FanfoldError("USAGE", message);
  }
  const given = without.length === 0 ? "" : typeof input === "string" ? input : await input();
  const splits: Split[] = [];
  for (const [source, { name: own, reader }] of sources.entries()) {
    if (!read.has(source)) continue;
    const files = inputs[own]?.map((file) => resolveLocation(file)) ?? [given];
    splits.push({ ...(await wholeSplitOf({ inputs: files, reader: fileReaderOf(reader) })), source });
  }
  return splits;
}
