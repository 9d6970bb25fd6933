/** Runs only the `map` or the `reduce` of a job in this process, for `fanfold map` and `fanfold reduce`. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Compiled, compile, localAttempts, type PlannedJob, PlanRun } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  compilePlan,
  FanfoldError,
  fileReaderOf,
  isPipeline,
  type Plan,
  textLines,
} from "@fanfold/job";
import { taskPorts, wholeSplitOf } from "@fanfold/tables";
import { loadDefinition, resolveParams } from "@fanfold/worker";
import { bundleJob } from "../submission/bundle-job.js";
import type { StepOptions } from "./step-options.js";

/**
 * Runs `map` on the records of `input`. For a pipeline, it runs the steps up to `step`, or by default up to
 * the first named step.
 *
 * @throws the errors of a normal run.
 */
export async function runMapStep(jobFile: string, options: StepOptions): Promise<void> {
  const definition = await load(jobFile, options);
  const params = await resolveParams(definition, options.params);
  const code = compile(definition, params);
  await run(await (code.job === undefined ? pipelineStep : mapOnly)(code, options), params, options);
}

async function pipelineStep(code: Compiled, options: StepOptions): Promise<PlannedJob> {
  return (await import("./pipeline-step.js")).planPipelineStep(code, options);
}

function mapOnly(code: Compiled, options: StepOptions): Promise<PlannedJob> {
  const { reduce: _reduce, ...job } = code.job!;
  if (options.step !== undefined || Object.keys(options.inputs ?? {}).length > 0)
    throw new FanfoldError("USAGE", `${job.name} is not a pipeline: it has no named steps or inputs.`);
  return planJob(code, compilePlan(job), options);
}

/**
 * Reads one pair per line of `input`, sorts the pairs by key, and runs `reduce`. `parse` converts a line to a
 * pair.
 *
 * @throws the errors of a normal run or of `parse`; `USAGE` for a job without `reduce`.
 */
export async function runReduceStep(
  jobFile: string,
  options: StepOptions,
  parse: (line: string, number: number) => readonly [key: unknown, value: unknown],
): Promise<void> {
  const own = await load(jobFile, options);
  if (isPipeline(own))
    throw new FanfoldError("USAGE", `${own.name} is a pipeline: fanfold map shows the rows of any step.`);
  if (own.reduce === undefined) throw new FanfoldError("USAGE", `${own.name} has no reduce.`);
  const job = withPairs(own, parse);
  const params = await resolveParams(job, options.params);
  await run(await planJob(compile(job, params), compilePlan(job), options), params, options);
}

/** Returns a variant of the job whose `map` parses each line as a pair and emits it unchanged. */
function withPairs(job: AnyJob, parse: Parameters<typeof runReduceStep>[2]): AnyJob {
  let number = 0;
  const { combine: _combine, partitioner: _own, setup, teardown, ...rest } = job;
  type Hook = NonNullable<AnyJob["setup"]>;
  const inReduce =
    (hook: Hook): Hook =>
    (context) =>
      context.task.stage === "reduce" ? hook.call(job, context) : undefined;
  return {
    ...rest,
    // The job's own `map` does not run, so the hooks run only in reduce tasks.
    ...(setup && { setup: inReduce(setup) }),
    ...(teardown && { teardown: inReduce(teardown) }),
    input: textLines(),
    map: (line: string, emit) => {
      number += 1;
      if (line === "") return;
      const [key, value] = parse(line, number);
      emit(key as never, value as never);
    },
  };
}

/** Plans a job with all of the input as one split, and one partition. */
async function planJob(code: Compiled, plan: Plan, { input }: StepOptions): Promise<PlannedJob> {
  const reader = fileReaderOf(code.job!.input.reader);
  const split = await wholeSplitOf({ inputs: [typeof input === "string" ? input : await input()], reader });
  return {
    code,
    plan,
    splits: [split],
    partitions: plan.stages.some(({ kind }) => kind === "reduce") ? 1 : 0,
  };
}

function run(planned: PlannedJob, params: unknown, options: StepOptions): Promise<void> {
  const { sinks, dir, log } = options;
  const attempt = localAttempts({ jobId: "here", params, workDir: dir, log });
  return new PlanRun(planned, { attempt, ports: (task) => ({ ...taskPorts(task), sinks }) }).all();
}

async function load(
  jobFile: string,
  { dir, external = [], params, inputs }: StepOptions,
): Promise<AnyJob | AnyPipeline> {
  const bundle = await bundleJob(jobFile, { external, params, inputs });
  const path = join(dir, `${bundle.digest}.mjs`);
  writeFileSync(path, bundle.code);
  return loadDefinition(path, jobFile);
}
