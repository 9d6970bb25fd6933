/**
 * Builds a job's spec from its bundle and options, and reports as many errors as possible before it is
 * submitted.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Compiled, chainBindingOf, compile, compileAccepted, keepsNumbers } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  checkedJobOptions,
  compilePlan,
  FanfoldError,
  isMergeOutput,
  isOutputName,
  type JobOptions,
  jobOptions,
  loggedReader,
  mapperSpecOf,
  type OptionNames,
  type OutputMode,
  type OutputOptions,
  outputModes,
  ownPathsOf,
  type Plan,
  settingName,
  shownOption,
  textsOf,
  type Warning,
  WarningList,
  withCode,
  withFlags,
} from "@fanfold/job";
import { type PipelineSteps, planWarnings, scriptWarnings } from "@fanfold/planner";
import { encodeValue, memoryBytesDefault } from "@fanfold/records";
import { cacheDirOf } from "@fanfold/reuse";
import type { JobSpec } from "@fanfold/scheduler";
import {
  builtInSchemes,
  isWithin,
  outputError,
  resolveLocation,
  type StoreRun,
  urlLikeWarnings,
} from "@fanfold/stores";
import { loadDefinition, resolveParams } from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import { checkBatchWrites } from "./batch-writes.js";
import type { Bundle, BundleOptions } from "./bundle-job.js";
import { bundleOptions } from "./bundle-job.js";
import { withCombinedInputs } from "./combined-inputs.js";
import { jobEffectWarnings, pipelineEffectWarnings } from "./effect-warnings.js";
import { fileList, type GivenInputs, refuseFiles } from "./given-inputs.js";
import { type GivenRecords, onlyRecords, type RecordInputs, recordInputsOf } from "./given-records.js";
import { withGroupedInputs } from "./grouped-inputs.js";
import { withMappedStacks } from "./mapped-stacks.js";
import { outputEffectsIn } from "./output-effects.js";
import { checkCombining, loadingOf, outputTablesOf } from "./output-tables.js";
import { pipelinePart, scanOfInput } from "./pipeline-spec.js";
import { identityOf } from "./run-identity.js";
import type { SecretOptions } from "./secret-options.js";
import { unusedOptionsOf } from "./unused-options.js";

export interface SubmitOptions extends BundleOptions, JobOptions, SecretOptions {
  /**
   * Files, folders and globs. Relative paths are resolved against the working directory. For a pipeline with several
   * inputs, pass an object with the paths of each. An input that is a source needs none.
   */
  readonly inputs?: GivenInputs;
  /**
   * The output folder. It is created with its parents, and must be empty if it exists. Without it nothing is published,
   * and `run.output()` has the result.
   */
  readonly out?: string;
  /** Replace an earlier output in that folder, at the moment of publication. Files added to it are kept. */
  readonly force?: boolean;
  /** Update the output in that folder: `"append"` adds files, and `"replace-partitions"` replaces only the folders that the job writes. */
  readonly mode?: OutputMode;
  /** For an input of `newFiles()`: files, folders or globs to read even if they are already loaded. */
  readonly reload?: string | readonly string[];
  /** Each output takes the rows of this job's name and this key, such as a day, only once. A repeated run does nothing. */
  readonly once?: string;
  /** With the mode `"replace-partitions"`: replaces exactly this partition, as in `{ day: "2026-03-01" }`. A row outside it fails the run. */
  readonly partition?: Readonly<Record<string, string | number>>;
  /** With the mode `"replace-partitions"`: the largest share of its rows that a partition may lose, from 0 to 1. Default: 0.5. */
  readonly maxDeleted?: number;
  /** Answers a refusal that names this option, for example after a table was replaced by its copy. */
  readonly recover?: string | readonly string[];
  /** Separate folders for named outputs, by output name. They are committed atomically with `out`. */
  readonly folders?: Readonly<Record<string, string>>;
  /** The job's parameters, as plain values. If the job has a `params` schema, they must match it. */
  readonly params?: Readonly<Record<string, unknown>>;
}

export const howToRun: OptionNames<JobOptions> = Object.fromEntries<readonly string[]>(
  Object.entries(jobOptions).map(([name, { alias }]) => [name, [settingName(name), alias ?? name]]),
) as OptionNames<JobOptions>;

export const submitOptions: OptionNames<SubmitOptions> = {
  ...bundleOptions,
  ...howToRun,
  secrets: ["secret", "env"],
  inputs: [],
  out: ["output", "outputs", "outDir"],
  force: ["overwrite"],
  mode: [],
  reload: [],
  once: [],
  partition: [],
  maxDeleted: [],
  recover: [],
  folders: [],
  params: ["parameters", "set"],
};

/** A spec states these, because a later release may have other defaults. */
const defaultOptions = { memoryBytes: memoryBytesDefault, failOnWarnings: true } as const;

export interface Submission {
  readonly bundle: Bundle;
  readonly job: AnyJob;
  readonly spec: JobSpec;
}

/** A job, or a pipeline with its steps, as it is submitted. */
export type Prepared =
  | (Submission & { readonly steps?: undefined })
  | {
      readonly bundle: Bundle;
      readonly pipeline: AnyPipeline;
      readonly steps: PipelineSteps;
      readonly spec: JobSpec;
    };

interface Place {
  /** The run that the guesses and the measuring of inputs share. @internal */
  readonly storeRun?: StoreRun | undefined;
  /** The folder to which the bundle is written, so that it can be loaded. */
  readonly dir: string;
  /** The definition, if the bundle is already loaded. */
  readonly definition?: AnyJob | AnyPipeline;
  readonly collectRecords: boolean;
  /** The output folder is temporary, so no cache goes beside it. */
  readonly hidesOutput?: boolean;
  /** The slots of a cluster that cannot grow. */
  readonly slots?: number | undefined;
  /** The plan of a job that is resumed. */
  readonly earlier?: Plan;
  /** Whether the job is resumed with the same code, which is then not judged again. */
  readonly isAccepted?: boolean;
  /** The plan serves all runs of a schedule. */
  readonly isRepeated?: boolean;
  /** Records in place of input files. They are written to `dir`. */
  readonly records?: GivenRecords | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Loads a job or pipeline from its bundle, and builds its spec. @throws `JOB_LOAD_FAILED`,
 * `JOB_NO_DEFAULT_EXPORT`, `JOB_INVALID`, `PARAMS_INVALID`, `USAGE`, `PLAN_DIFFERS`.
 * @internal
 */
export async function prepareRun(bundle: Bundle, options: SubmitOptions, place: Place): Promise<Prepared> {
  const definition = place.definition ?? (await loadBundle(bundle, place.dir));
  const params = options.params ?? {};
  const resolved = await resolveParams(definition, params);
  checkOutput(options);
  const code = await withMappedStacks(() => compilerOf(place)(definition, resolved));
  const output = outputPart(code, options, place.isRepeated);
  const records = await recordInputsOf(definition, place.records, place);
  const common = {
    bundle: bundle.digest,
    out: options.out === undefined ? null : resolveLocation(options.out),
    options: {
      ...defaultOptions,
      ...checkedJobOptions({ ...options, reducers: options.reducers ?? definition.reducers }),
      ...cachePart(code.pipeline, options, place),
      ...output,
      collectRecords: place.collectRecords,
      ...(place.isRepeated && outputEffectsIn(code, output)),
      ...(code.job !== undefined && keepsNumbers(code.job) ? { keepsNumbers: true } : {}),
    },
    params: encodeValue(params),
  };
  if (place.hidesOutput && common.options.loading !== undefined) throw needsOut();
  if ((place.hidesOutput || options.out === undefined) && output.once?.knownBy === "folder")
    throw new FanfoldError("USAGE", "--once keeps its keys with the output, so it needs a folder for --out.");
  if (code.job !== undefined) {
    const { job } = code;
    const own = { ...common, ...jobPart(job, options, records) };
    const unused = withCode("OPTION_IGNORED", unusedOptionsOf(job));
    const warnings = [...unused, ...jobEffectWarnings(job), ...pathWarnings(own)];
    const spec = { ...own, ...toldPart(bundle, warnings, options) };
    return { bundle, job, spec: withSplitChoices(spec, code, place) };
  }
  if (Object.keys(options.folders ?? {}).length > 0)
    throw new FanfoldError(
      "USAGE",
      "A pipeline writes each output to a subfolder of the output folder; separate folders are not supported.",
    );
  const [pipeline, steps] = [definition as AnyPipeline, code.pipeline!];
  const spec = await withMappedStacks(() =>
    pipelinePart(pipeline, code, {
      inputs: options.inputs,
      records,
      params: resolved,
      bundle: bundle.code,
      earlier: place.earlier,
      storeRun: place.storeRun,
      isRepeated: place.isRepeated,
      skipsRecords: (common.options.skipBadRecords ?? 0) > 0,
      setsPartitions: common.options.reducers !== undefined,
      isIncremental: options.incremental === true,
    }),
  );
  const sinks = sinkPart(code.sinks);
  if (sinks.sinks !== undefined) checkHasOut(options);
  const whole = {
    ...common,
    ...spec,
    ...sinks,
    ...toldPart(
      bundle,
      await withMappedStacks(() => [
        ...planWarnings(steps, (source) => scanOfInput(spec.plan, source).columns),
        ...folderNameWarnings(steps, options),
        ...pathWarnings({ ...common, ...spec }),
        ...pipelineEffectWarnings(steps, resolved, chainBindingOf(bundle.code) !== undefined),
      ]),
      options,
    ),
  };
  checkBatchWrites(steps, whole);
  return { bundle, pipeline, steps, spec: withSplitChoices(whole, code, place) };
}

function compilerOf({ isAccepted }: Place): typeof compileAccepted {
  return isAccepted ? compileAccepted : compile;
}

function withSplitChoices(spec: JobSpec, code: Compiled, { slots }: Place): JobSpec {
  return withGroupedInputs(withCombinedInputs(withInputMarks(spec), code), code, slots);
}

/** Adds what the listing and the workers must know about the inputs, without loading the job's code. */
export function withInputMarks(spec: JobSpec): JobSpec {
  const marked = ({ reader }: Pick<JobSpec, "reader">): JobSpec["reader"] =>
    spec.options.skipBadFiles && reader.kind !== "source" && reader.table === undefined
      ? { ...reader, skipsBadFiles: true }
      : reader;
  const listed = (spec.sources ?? [spec]).flatMap(({ reader, inputs }) =>
    reader.kind === "files" ? inputs : [],
  );
  const listedFiles = builtInSchemes(listed);
  return {
    ...spec,
    reader: marked(spec),
    ...(spec.sources && { sources: spec.sources.map((source) => ({ ...source, reader: marked(source) })) }),
    ...(listed.length > 0 && { options: { ...spec.options, listedFiles } }),
  };
}

/** Returns the options of a spec that say how its outputs are written. @throws `USAGE`, `JOB_INVALID` */
export function outputPart(code: Compiled, options: SubmitOptions, isRepeated = false): OutputOptions {
  checkNamesOfFiles(code, options);
  const output = {
    force: options.force ?? false,
    ...modePart(options),
    ...outputTablesOf(code, options),
    ...loadingOf(code, options),
  };
  const all = { ...output, ...identityOf(code, { ...options, ...output }) };
  // The leader gives each run of an appending schedule its key.
  if (!(isRepeated && all.mode === "append")) checkCombining(code, all);
  return all;
}

function needsOut(): FanfoldError {
  return new FanfoldError(
    "USAGE",
    "A job with newFiles() keeps its lists of loaded files in its output folder, so it needs one: give --out a folder.",
  );
}

/** @throws `USAGE` */
function checkNamesOfFiles({ job, pipeline }: Compiled, { mode, force }: SubmitOptions): void {
  const written = pipeline?.outputs ?? [job?.output, ...Object.values(job?.outputs ?? {})];
  const replacesInPlace =
    mode === "replace-partitions" || (force && written.some((each) => each?.writer.table));
  if (written.some((each) => each?.writer.archives !== undefined && each.writer.kind !== "wholeFiles"))
    throw new FanfoldError(
      "USAGE",
      "inArchives() can write only wholeFiles(). To compress another format, use its option compression.",
    );
  if (replacesInPlace && written.some((each) => each?.writer.kind === "wholeFiles" && !each.writer.archives))
    throw new FanfoldError(
      "USAGE",
      `${mode ? withFlags`--mode ${mode}` : withFlags`Beside a table, --force`} cannot be used with an output of wholeFiles(), whose files could replace earlier ones.`,
    );
}

/**
 * Returns the cache settings of a job's spec. Only an incremental job, or a pipeline with a cached step, has
 * a cache.
 */
function cachePart(
  pipeline: PipelineSteps | undefined,
  { cacheDir, out, incremental }: SubmitOptions,
  { hidesOutput = false }: Place,
): Pick<JobOptions, "cacheDir"> {
  const isCached = pipeline?.steps.some(
    (step) => step.type === "mapAsync" && step.policy.version !== undefined,
  );
  return isCached || incremental === true || cacheDir !== undefined
    ? { cacheDir: cacheDirOf(cacheDir, hidesOutput ? undefined : out) }
    : {};
}

/**
 * Prints the warnings, and returns them for the job's spec. They are printed now because the job may have to wait,
 * or nobody may watch it. @throws `DOUBTFUL_RESULT`
 */
function toldPart(
  { code }: Bundle,
  ofPlan: readonly Warning[],
  options: SubmitOptions,
): Pick<JobSpec, "warnings" | "warningCodes"> {
  const ofScript = scriptWarnings(new TextDecoder().decode(code), process.argv.length > 2);
  const { shown } = new WarningList([...withCode("OUTER_STATE", ofScript), ...ofPlan]);
  warnCaller(shown, options);
  return shown.length === 0 ? {} : textsOf(shown);
}

function pathWarnings(spec: JobSpec): readonly Warning[] {
  const { out, folders = [], options } = spec;
  const inputs = (spec.sources ?? [spec]).flatMap((source) => source.inputs);
  return urlLikeWarnings([out, ...folders.map((folder) => folder.out), options.cacheDir, ...inputs]);
}

/** In a script, `save("a.parquet")` writes one file in that format. In a job, such a name is only that of a folder. */
function folderNameWarnings({ outputs }: PipelineSteps, { out = "" }: SubmitOptions): readonly Warning[] {
  return outputs.flatMap(({ name, writer, sink }) => {
    const named = [name, out].find((each) => /\.(?:parquet|arrow|csv|tsv)$/i.test(each));
    if (named === undefined || sink !== undefined || writer.kind !== "jsonLines" || isMergeOutput(name))
      return [];
    const format = named.slice(named.lastIndexOf(".") + 1).toLowerCase();
    return {
      code: "OUTPUT_FORM",
      text: `The output ${named} is a folder of JSON lines, whatever its name. For that format, end the chain with write(${format}()).`,
    };
  });
}

/** Returns the fields of the spec that come from the job's definition. */
function jobPart(
  job: AnyJob,
  options: SubmitOptions,
  records: RecordInputs,
): Omit<JobSpec, "bundle" | "out" | "options" | "params" | "sources"> {
  const { inputs: given = [] } = options;
  if (typeof given === "object" && !Array.isArray(given))
    throw new FanfoldError("USAGE", "A job has a single unnamed input; only pipelines have named inputs.");
  const { reader } = job.input;
  const named = fileList(given);
  const inputs = (named.length > 0 ? named : (ownPathsOf(job.input) ?? [])).map((input) =>
    resolveLocation(input),
  );
  const own = { name: job.name, plan: compilePlan(job), ...participantsOf(job, options) };
  if (records.has("")) return { ...own, ...onlyRecords(records.get("")!, inputs) };
  if (reader.kind === "source") refuseFiles(reader.name, inputs);
  else if (inputs.length === 0)
    throw new FanfoldError(
      "USAGE",
      `No input was given. Specify files, folders or globs${options.files === undefined ? "" : " as inputs; the option files is for what the code itself reads"}.`,
    );
  return {
    ...own,
    inputs,
    reader: loggedReader(keepsFilesWhole(job) ? ({ ...reader, isUnsplit: true } as typeof reader) : reader),
  };
}

/**
 * Whether one task reads each CSV file by default. That applies to a job with its own `map` and a `setup` or
 * `teardown`, which may keep state from row to row.
 */
export function keepsFilesWhole({ input: { reader }, map, setup, teardown }: AnyJob): boolean {
  const hasState = (setup ?? teardown) !== undefined && mapperSpecOf(map) === undefined;
  return hasState && reader.kind === "csv" && reader.isMultiline;
}

/** Returns the separate folders and the sinks of named outputs. @throws `USAGE` */
function participantsOf(
  job: AnyJob,
  options: SubmitOptions,
): Pick<JobSpec, "folders" | "sinks" | "checksSinks"> {
  const sinks = Object.keys(job.sinks ?? {});
  const folders = Object.entries(options.folders ?? {}).map(([output, folder]) => {
    if (!isOutputName(output))
      throw new FanfoldError("OUTPUT_NAME_INVALID", `${JSON.stringify(output)} is not a valid output name`);
    if (sinks.includes(output))
      throw new FanfoldError(
        "USAGE",
        `The output ${output} goes to the job's own sink, and not to a folder.`,
      );
    checkDeclared(output, job);
    return { output, out: resolveLocation(folder) };
  });
  if (folders.length + sinks.length > 0) checkHasOut(options);
  const outs = [...folders.map(({ out }) => out), resolveLocation(options.out ?? "")];
  const nested = outs.find((out) => outs.some((other) => out !== other && isWithin(out, other)));
  if (new Set(outs).size < outs.length || nested !== undefined)
    throw new FanfoldError("USAGE", "Output folders must be different, and must not be nested.");
  return { ...(folders.length === 0 ? {} : { folders }), ...sinkPart(job.sinks) };
}

/** @throws `USAGE` */
function checkHasOut({ out }: SubmitOptions): void {
  if (out === undefined)
    throw new FanfoldError("USAGE", "Folders and sinks of named outputs need an output folder as well.");
}

function sinkPart(sinks: AnyJob["sinks"] = {}): Pick<JobSpec, "sinks" | "checksSinks"> {
  if (Object.keys(sinks).length === 0) return {};
  const hasChecks = Object.values(sinks).some(({ check }) => check !== undefined);
  return { sinks: Object.keys(sinks), ...(hasChecks ? { checksSinks: true } : {}) };
}

/** Rejects a folder for an undeclared output, which would silently stay empty. */
function checkDeclared(output: string, { outputs }: AnyJob): void {
  if (outputs === undefined || Object.hasOwn(outputs, output)) return;
  const declared = Object.keys(outputs).join(", ");
  throw new FanfoldError(
    "OUTPUT_NAME_INVALID",
    `The job has no output ${output} that can be given a separate folder. Available outputs: ${declared}.`,
  );
}

/**
 * Writes a bundle into `dir`, and returns the definition that it exports. @throws `JOB_LOAD_FAILED`,
 * `JOB_NO_DEFAULT_EXPORT`, `JOB_INVALID`
 */
export async function loadBundle(bundle: Bundle, dir: string): Promise<AnyJob | AnyPipeline> {
  const path = bundlePathIn(dir, bundle.digest);
  try {
    mkdirSync(dir, { recursive: true });
    writeFileSync(path, bundle.code);
  } catch (error) {
    throw outputError(path, error, "temporary files");
  }
  return await withMappedStacks(() => loadDefinition(path, bundle.jobFile));
}

export function bundlePathIn(dir: string, digest: string): string {
  return join(dir, `${digest}.mjs`);
}

function modePart({ mode, force, incremental, folders = {} }: SubmitOptions): { readonly mode?: OutputMode } {
  if (mode === undefined) return {};
  if (!outputModes.includes(mode))
    throw new FanfoldError(
      "USAGE",
      `The mode must be ${outputModes.join(" or ")}, not ${shownOption(mode)}.`,
    );
  if (incremental === true && mode === "append")
    throw new FanfoldError(
      "USAGE",
      "--incremental cannot be used with --mode append: it writes the whole result, so every run would add all rows again.",
    );
  if (force === true)
    throw new FanfoldError(
      "USAGE",
      withFlags`--force replaces the whole output, and --mode ${mode} keeps it: use only one of them.`,
    );
  if (Object.keys(folders).length > 0)
    throw new FanfoldError(
      "USAGE",
      "--mode cannot be used with --folder: only one folder can be updated atomically.",
    );
  return { mode };
}

function checkOutput({ out }: SubmitOptions): void {
  if (out === undefined || (typeof out === "string" && out !== "")) return;
  throw new FanfoldError("USAGE", "The output must be a non-empty folder path.");
}
