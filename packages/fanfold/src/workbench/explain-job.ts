/**
 * Describes how a job would run, without running it. It writes nothing, and runs only the module's top level
 * and the `splits` functions of its sources.
 */

import { type Compiled, compile } from "@fanfold/dataflow";
import {
  type AnyJob,
  checkOptions,
  FanfoldError,
  formatName,
  inputBytesOf,
  isMergeOutput,
  type NewRowCounts,
  type ScanRequest,
  type Split,
  type Stage,
  taskCount,
} from "@fanfold/job";
import { adviceOn, type PipelineSteps, planOf } from "@fanfold/planner";
import { cacheDirOf, cachedResults, TaskCache } from "@fanfold/reuse";
import {
  type JobSource,
  partitionCountOf,
  partitionsFor,
  type TaskReuse,
  taskCacheOf,
} from "@fanfold/scheduler";
import { resolveLocation } from "@fanfold/stores";
import { partsOfSplit, tableOf, temporaryFolder } from "@fanfold/tables";
import { defaultSlots, forecastOf, resolveParams } from "@fanfold/worker";
import { runOptions } from "../client/run-job.js";
import { bundleJob } from "../submission/bundle-job.js";
import { scanOfInput } from "../submission/pipeline-spec.js";
import {
  bundlePathIn,
  keepsFilesWhole,
  type Prepared,
  prepareRun,
  type SubmitOptions,
} from "../submission/submission.js";
import { hintsOf, switchHints, unsplitHint } from "./explain-hints.js";
import { hintsOfPipeline, oneTaskHints, stepsOfStage } from "./explain-pipeline.js";
import { type ExplainedStep, stepsOf } from "./explain-steps.js";
import { splitsOfRun } from "./input-splits.js";
import { temporaryBytesOf } from "./temporary-bytes.js";

export interface ExplainOptions extends Omit<SubmitOptions, "force" | "mode"> {
  /** For an incremental run: whether the run would keep its output for `run.output()`. The default is true, as in `runJob`. */
  readonly collectRecords?: boolean;
  /** Executor processes that it would run on; default one per core, as far as memory allows. */
  readonly workers?: number;
}

export interface JobExplanation {
  readonly name: string;
  /** SHA-256 of the bundle, and its size. */
  readonly code: { readonly digest: string; readonly bytes: number };
  readonly input: {
    readonly reader: string;
    /** Set if the input is a source, whose splits have no known size. */
    readonly isSource?: true;
    /** The detected dialect of the first file, if the reader detects one. */
    readonly written?: string;
    readonly files: number;
    readonly bytes: number;
    readonly splits: number;
    readonly smallestSplitBytes: number;
    readonly largestSplitBytes: number;
  };
  /** Set for pipelines: the details of each input. `input` has the totals. */
  readonly inputs?: readonly (JobExplanation["input"] & { readonly name: string })[];
  /** Set for a job with `newFiles()`, if `out` is given: the files that a run would load, and how many new ones would wait. */
  readonly newFiles?: { readonly paths: readonly string[]; readonly waiting: number };
  /** Set for a job with `newRows()`, if `out` is given. */
  readonly newRows?: NewRowCounts;
  readonly stages: readonly ExplainedStage[];
  /** The number of shuffle partitions; 0 for a map-only job. */
  readonly partitions: number;
  /** The origin of the number of partitions. */
  readonly partitionsFrom: "option" | "job" | "workers" | "none";
  /** Set if the input's size has raised the number of partitions above two for each slot. */
  readonly partitionsFollowInput?: true;
  readonly partitioner: string;
  readonly writer: string;
  readonly slots: number;
  readonly memoryBytes: number;
  /** An estimate of the temporary disk on all workers together, if no step drops rows or fields. Aggregations and sources are left out. */
  readonly temporaryBytes?: number;
  /** Advice on making the job faster. */
  readonly hints: readonly string[];
  /** For a pipeline: the planner's rules that applied. */
  readonly rules?: readonly string[];
  /** For async steps with `cache`: the number of cached results for their version. */
  readonly caches?: readonly { readonly step: string; readonly dir: string; readonly results: number }[];
}

export interface ExplainedStage {
  readonly id: number;
  readonly kind: "sample" | "map" | "reduce";
  /** Set for pipelines: the name of the stage's first step. */
  readonly name?: string;
  readonly tasks: number;
  /** The number of tasks divided by the number of slots, rounded up. */
  readonly waves: number;
  readonly after: readonly number[];
  /** The steps of a task, in order. */
  readonly steps: readonly ExplainedStep[];
  /** With `incremental`: how many tasks a run on this machine would reuse, and why the others would run. */
  readonly incremental?: TaskReuse;
}

async function cachesOf(
  pipeline: PipelineSteps | undefined,
  { cacheDir, out }: ExplainOptions,
): Promise<Pick<JobExplanation, "caches">> {
  const dir = cacheDirOf(cacheDir, out);
  const caches = [];
  for (const step of pipeline?.steps ?? []) {
    if (step.type === "mapAsync" && step.policy.version !== undefined)
      caches.push({
        step: step.name,
        dir,
        results: await cachedResults(dir, step.name, step.policy.version),
      });
  }
  return caches.length === 0 ? {} : { caches };
}

/** @throws the errors that `runJob` reports before the job starts. */
export async function explainJob(module: string, options: ExplainOptions): Promise<JobExplanation> {
  // It accepts all options of `runJob`, so that one object serves both calls.
  checkOptions("explainJob", options, runOptions, "USAGE");
  const bundle = await bundleJob(module, options);
  using dir = temporaryFolder("fanfold-explain-");
  try {
    const { incremental = false, collectRecords = true, out } = options;
    const cache = incremental && { cacheDir: cacheDirOf(options.cacheDir, out) };
    const place = { dir: dir.path, collectRecords: incremental && collectRecords };
    const shown = { failOnWarnings: false, ...options, ...cache, out: dir.path };
    const prepared = await prepareRun(bundle, shown, place);
    const { spec } = prepared;
    const { inputs, reader, sources = [{ inputs, reader }] } = spec;
    const definition = prepared.steps === undefined ? prepared.job : prepared.pipeline;
    const params = await resolveParams(definition, options.params ?? {});
    const code = compile(definition, params);
    const { workers } = options;
    const {
      slots,
      cores = slots,
      reason,
    } = workers === undefined ? defaultSlots(spec.options.memoryBytes) : { slots: workers };
    const { splits, newFiles, newRows } = await splitsOfRun(code, spec, {
      params,
      slots: cores,
      out: out && resolveLocation(out),
    });
    const looked = await Promise.all(
      sources.map((source, index) =>
        inputOf(source, splits[index]!, spec.options.skipBadRecords ? {} : scanOfInput(spec.plan, index)),
      ),
    );
    const asked = spec.options.reducers;
    const { partitions, isRaised, reuse } = await tasksOf(prepared, { splits, slots: cores, dir: dir.path });
    const parts =
      prepared.steps === undefined
        ? partsOfJob(prepared.job, spec, looked[0]!)
        : partsOfPipeline(prepared.steps, spec, { code, looked, splits: splits.flat(), bundle: bundle.code });
    const serial = slots > 1 && prepared.steps ? oneTaskHints(prepared.steps, spec.plan.stages, looked) : [];
    const aggregates = (step = -1): boolean =>
      code.job?.combine !== undefined ||
      ["groupBy", "reduce"].includes(prepared.steps?.steps[step]?.type ?? "");
    const planned = { sources: splits.map(({ length }) => length), partitions };
    return {
      name: spec.name,
      code: { digest: bundle.digest, bytes: bundle.code.byteLength },
      ...parts.inputs,
      ...(newFiles && { newFiles }),
      ...(newRows && { newRows }),
      ...(await cachesOf(prepared.steps, options)),
      stages: spec.plan.stages.map((stage) => {
        const { id, kind, name, after } = stage;
        const tasks = taskCount(stage, planned);
        return {
          id,
          kind,
          ...(name === undefined ? {} : { name }),
          tasks,
          waves: Math.ceil(tasks / slots),
          after,
          steps: parts.stepsOf(stage),
          ...(reuse[id] && { incremental: reuse[id] }),
        };
      }),
      partitions,
      partitionsFrom: partitions === 0 ? "none" : originOf(options.reducers, asked),
      ...(isRaised && { partitionsFollowInput: true }),
      partitioner: parts.partitioner,
      writer: parts.writer,
      slots,
      memoryBytes: spec.options.memoryBytes,
      temporaryBytes: temporaryBytesOf(spec.plan, splits, aggregates),
      hints: [...parts.hints, ...serial, ...(reason === undefined ? [] : [reason])],
    };
  } catch (error) {
    throw FanfoldError.from(error);
  }
}

/** Returns the number of partitions and, for an incremental job, what each stage would reuse. */
async function tasksOf(
  { spec }: Prepared,
  {
    splits,
    slots,
    dir,
  }: { readonly splits: readonly (readonly Split[])[]; readonly slots: number; readonly dir: string },
): Promise<{
  readonly partitions: number;
  readonly isRaised: boolean;
  readonly reuse: readonly TaskReuse[];
}> {
  const cacheDir = taskCacheOf(spec.options);
  const cache = cacheDir === undefined ? undefined : new TaskCache(cacheDir, spec.name);
  const cached = await cache?.partitions();
  const { partitions } = partitionCountOf(spec, splits.flat(), { slots, cached });
  const run = { spec, splits: numbered(splits), partitions, dir };
  return {
    partitions,
    isRaised: partitions > partitionsFor(spec.plan, spec.options.reducers ?? cached, slots),
    reuse: cache === undefined ? [] : await forecastOf(bundlePathIn(dir, spec.bundle), run),
  };
}

function originOf(option: number | undefined, asked: number | undefined): JobExplanation["partitionsFrom"] {
  return option !== undefined ? "option" : asked === undefined ? "workers" : "job";
}

/**
 * Combines the splits of all inputs into one list, as a worker does. If there are several inputs, each split gets
 * the index of its input.
 */
function numbered(splits: readonly (readonly Split[])[]): readonly Split[] {
  return splits.length === 1
    ? splits[0]!
    : splits.flatMap((own, source) => own.map((split) => ({ ...split, source })));
}

/** The parts of an explanation that differ between jobs and pipelines. */
interface OwnParts extends Pick<JobExplanation, "partitioner" | "writer" | "hints"> {
  readonly inputs: Pick<JobExplanation, "input" | "inputs" | "rules">;
  stepsOf(stage: Stage): readonly ExplainedStep[];
}

function partsOfJob(job: AnyJob, { options }: Prepared["spec"], input: JobExplanation["input"]): OwnParts {
  const isUnsplit = keepsFilesWhole(job) && options.splitBytes === undefined;
  return {
    inputs: { input },
    stepsOf: ({ kind }) => stepsOf(kind, job, options),
    partitioner: partitionerText(job),
    writer: formatName(job.output?.writer ?? { kind: "jsonLines" }),
    hints: [...switchHints(), ...hintsOf(job, options), ...(isUnsplit ? [unsplitHint] : [])],
  };
}

function partsOfPipeline(
  steps: PipelineSteps,
  { plan, options }: Prepared["spec"],
  {
    code,
    looked,
    splits,
    bundle,
  }: {
    readonly code: Compiled;
    readonly looked: readonly JobExplanation["input"][];
    readonly splits: readonly Split[];
    readonly bundle: Uint8Array;
  },
): OwnParts {
  const planHints = {
    sourceBytes: plan.sourceBytes,
    shufflesAll: plan.hasFallenBack,
    ...(plan.stages.some(({ steps }) => steps?.isStored) && { storesUnproven: true }),
    isIncremental: options.incremental,
    skipsRecords: Boolean(options.skipBadRecords),
    bundle: new TextDecoder().decode(bundle),
  };
  return {
    inputs: {
      input: { reader: looked.map((each) => each.reader).join(", "), ...sizesOf(splits) },
      rules: planOf(steps, planHints).rules,
      inputs: steps.sources.map(({ name }, index) => ({ name, ...looked[index]! })),
    },
    stepsOf: (stage) => stepsOfStage(code, stage, options),
    partitioner: "stable hash of the key",
    writer: steps.outputs
      .filter(({ name }) => !isMergeOutput(name))
      .map(({ writer, sink }) => (sink === undefined ? formatName(writer) : "sink"))
      .join(", "),
    hints: [
      ...switchHints(),
      ...hintsOfPipeline(code, plan.stages, options),
      ...adviceOn(steps, plan, planHints),
    ],
  };
}

async function inputOf(
  source: JobSource,
  splits: readonly Split[],
  scan: ScanRequest,
): Promise<JobExplanation["input"]> {
  const { reader } = source;
  const written = splits[0] && (await tableOf(source).describe(splits[0], scan));
  const isSource = reader.kind === "source" ? { isSource: true as const } : {};
  return {
    reader: formatName(reader),
    ...isSource,
    ...(written === undefined ? {} : { written }),
    ...sizesOf(splits),
  };
}

function sizesOf(given: readonly Split[]): Omit<JobExplanation["input"], "reader"> {
  const splits = given.flatMap((each) => (each.parts ? partsOfSplit(each).map(({ split }) => split) : each));
  const sizes = splits.map(inputBytesOf);
  const files = new Set(splits.flatMap(({ ranges }) => ranges.map(({ path }) => path)));
  return {
    files: files.size,
    bytes: sizes.reduce((sum, bytes) => sum + bytes, 0),
    splits: splits.length,
    smallestSplitBytes: sizes.reduce((least, bytes) => Math.min(least, bytes), sizes[0] ?? 0),
    largestSplitBytes: sizes.reduce((most, bytes) => Math.max(most, bytes), 0),
  };
}

function partitionerText({ partitioner, reduce }: AnyJob): string {
  if (reduce === undefined) return "none";
  if (partitioner === undefined) return "stable hash of the key";
  return typeof partitioner === "function" ? "the job's own" : "ranges of keys, from a sample";
}
