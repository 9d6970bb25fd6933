/** One step of a job by itself, in this process: for looking at what `map` or `reduce` does. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type AttemptSettings,
  compile,
  memoryBytesDefault,
  PlanRun,
  type SinkFactory,
} from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  compilePlan,
  FanfoldError,
  fileReaderOf,
  isPipeline,
  type JobLog,
  type Plan,
  textLines,
} from "@fanfold/job";
import { createRecordSource, planSplits } from "@fanfold/storage";
import { loadDefinition, resolveParams } from "@fanfold/worker";
import { type BundleOptions, bundleJob } from "../submission/bundle-job.js";

export interface StepOptions extends BundleOptions {
  readonly params: Readonly<Record<string, unknown>>;
  /** An absolute path, or a function that returns one when it is needed. */
  readonly input: string | (() => Promise<string>);
  /** For a pipeline: the files of its inputs, by name. The input that has no files reads `input`. */
  readonly inputs?: Readonly<Record<string, readonly string[]>>;
  /** For a pipeline: the step whose rows to return. */
  readonly step?: string;
  /** An empty folder that only this step uses. */
  readonly dir: string;
  readonly log: JobLog;
  /** Where the pairs go; the main output's stem ends in `part`. */
  readonly sinks: SinkFactory;
}

/**
 * The records of `input`, in the job's own format, through `map`; of a pipeline, to where its first step with a name gathers them, or to the
 * end of another step.
 *
 * @throws as a run of the job.
 */
export async function runMapStep(jobFile: string, options: StepOptions): Promise<void> {
  const definition = await load(jobFile, options);
  const params = await resolveParams(definition, options.params);
  const code = compile(definition, params);
  const { job } = code;
  if (job === undefined) {
    const { runPipelineStep } = await import("./pipeline-step.js");
    await runPipelineStep(code, { ...options, attempt: attemptsOf(params, options) });
    return;
  }
  if (options.step !== undefined || Object.keys(options.inputs ?? {}).length > 0)
    throw new FanfoldError("USAGE", `${job.name} is not a pipeline: it has no named steps or inputs.`);
  const { reduce: _reduce, ...mapOnly } = job;
  await runAll(job, compilePlan(mapOnly), options);
}

/**
 * Pairs, one a line of `input`, sorted by key, through `reduce`. `parse` makes a pair of a line and its number.
 *
 * @throws as a run of the job; `USAGE` for a job without `reduce`; what `parse` throws.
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
  await runAll(job, compilePlan(job), options);
}

/** The job with lines for its records, each of them a pair that `reduce` is to see as it is. */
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
    // The pairs do not come from the job's own maps, so these have no hooks.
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

/** Runs a plan with all of the input as one split, and one partition. */
async function runAll(job: AnyJob, plan: Plan, options: StepOptions): Promise<void> {
  const { params, input, sinks } = options;
  const reader = fileReaderOf(job.input.reader);
  const path = typeof input === "string" ? input : await input();
  const splits = await planSplits({ inputs: [path], reader, splitBytes: undefined });
  const split = { ranges: splits.flatMap(({ ranges }) => ranges) };
  const ports = { source: createRecordSource(reader), sinks };
  const attempt = attemptsOf(await resolveParams(job, params), options);
  const partitions = plan.stages.some(({ kind }) => kind === "reduce") ? 1 : 0;
  const run = new PlanRun(
    { code: compile(job, params), plan, splits: [split], partitions },
    { attempt, ports: () => ports },
  );
  await run.all();
}

/** One task runs of each stage. */
function attemptsOf(
  params: unknown,
  { dir, log }: StepOptions,
): (stage: { readonly id: number; readonly kind: AttemptSettings["stage"] }) => AttemptSettings {
  return ({ id, kind }) => {
    const [workDir, outputDir] = [join(dir, `${id}-work`), join(dir, `${id}-output`)];
    mkdirSync(workDir);
    mkdirSync(outputDir);
    return {
      jobId: "here",
      stage: kind,
      taskIndex: 0,
      attempt: 1,
      params,
      memoryBytes: memoryBytesDefault,
      workDir,
      outputDir,
      collectRecords: false,
      log,
      signal: new AbortController().signal,
      onProgress: () => undefined,
    };
  };
}

async function load(jobFile: string, { dir, external = [] }: StepOptions): Promise<AnyJob | AnyPipeline> {
  const bundle = await bundleJob(jobFile, { external });
  const path = join(dir, `${bundle.digest}.mjs`);
  writeFileSync(path, bundle.code);
  return loadDefinition(path, jobFile);
}
