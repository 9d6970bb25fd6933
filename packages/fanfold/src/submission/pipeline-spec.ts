/** Builds the job spec of a pipeline: its plan, and the files of each input. */

import { type Compiled, compile, compileAccepted, hasJoin } from "@fanfold/dataflow";
import {
  type AnyPipeline,
  catalogScheme,
  FanfoldError,
  loggedReader,
  nearestName,
  ownPathsOf,
  type Plan,
  type ScanRequest,
  type SourceBytes,
  scanOf,
} from "@fanfold/job";
import { conditionsOnFiles } from "@fanfold/planner";
import type { JobSource, JobSpec } from "@fanfold/scheduler";
import { inStoreRunAt, resolveLocation, type StoreRun } from "@fanfold/stores";
import { tableOf } from "@fanfold/tables";
import { planHere } from "@fanfold/worker";
import { fileList, type GivenFiles, type GivenInputs, refuseFiles } from "./given-inputs.js";
import { onlyRecords, type RecordInputs } from "./given-records.js";

interface PipelineGiven {
  readonly records: RecordInputs;
  readonly inputs: GivenInputs | undefined;
  readonly params: unknown;
  readonly bundle: Uint8Array;
  /** The plan of a job that is resumed. Its joins must be planned as they were. */
  readonly earlier?: Plan | undefined;
  readonly skipsRecords: boolean;
  readonly setsPartitions: boolean;
  readonly isIncremental: boolean;
  readonly storeRun?: StoreRun | undefined;
  readonly isRepeated?: boolean | undefined;
}

/** @throws `JOB_INVALID` for an invalid plan, `PLAN_DIFFERS` for one that is not deterministic, `USAGE` */
export async function pipelinePart(
  pipeline: AnyPipeline,
  code: Compiled,
  {
    inputs = [],
    records,
    params,
    bundle,
    earlier,
    skipsRecords,
    setsPartitions,
    isIncremental,
    isRepeated,
    storeRun,
  }: PipelineGiven,
): Promise<Pick<JobSpec, "name" | "plan" | "inputs" | "reader" | "sources">> {
  const sources = sourcesOf(pipeline, inputs, records);
  const paths = sources.flatMap((source) => source.inputs);
  // The client may have no credentials, unless it has guessed the reader. A job that sets its partitions keeps a file for
  // each, which a broadcast join would not.
  const asksStores = ({ reader }: JobSource): boolean => "guessed" in reader && !setsPartitions;
  const sourceBytes =
    earlier === undefined
      ? await inStoreRunAt(paths, () => sourceBytesOf(code, sources, asksStores), { run: storeRun })
      : earlier.sourceBytes;
  const hints = {
    sourceBytes,
    isIncremental,
    isRepeated,
    skipsRecords,
    bundle: new TextDecoder().decode(bundle),
  };
  const plan = planHere(code, hints, earlier);
  (earlier ? compileAccepted : compile)(pipeline, params).check(plan.digest);
  return { name: pipeline.name, plan, ...sources[0]!, sources: withScans(sources, plan, skipsRecords) };
}

/** Tells the listing which fields are used and, unless bad records are counted in all files, which files a filter rules out. */
export function withScans(sources: readonly JobSource[], plan: Plan, skipsRecords: boolean): JobSource[] {
  return sources.map((source, index) => {
    const { columns, where: all } = scanOfInput(plan, index);
    const where = skipsRecords ? [] : conditionsOnFiles(source.reader, all);
    return { ...source, ...(where.length > 0 && { where }), ...(columns && { columns }) };
  });
}

export function scanOfInput({ stages }: Plan, index: number): ScanRequest {
  const steps = stages.find(({ input }) => input.type === "splits" && input.source === index)?.steps;
  return steps === undefined ? {} : scanOf(steps);
}

/** Measures the inputs, so that the planner can choose how to join them. */
export async function sourceBytesOf(
  code: Compiled,
  sources: readonly JobSource[],
  asksStores: (source: JobSource) => boolean,
): Promise<SourceBytes | undefined> {
  if (!hasJoin(code)) return undefined;
  return await Promise.all(
    sources.map(async (source) => (await tableOf(source).statistics(asksStores(source))).bytes ?? null),
  );
}

function sourcesOf(pipeline: AnyPipeline, given: GivenInputs, records: RecordInputs): readonly JobSource[] {
  const names = Object.keys(pipeline.inputs);
  const filesOf = namedFiles(pipeline, given, records);
  return names.map((name) => {
    const { reader } = pipeline.inputs[name]!;
    const named = fileList(filesOf.get(name) ?? []);
    if (records.has(name)) return onlyRecords(records.get(name)!, named);
    const files = named.length > 0 ? named : (ownPathsOf(pipeline.inputs[name]!) ?? []);
    if (reader.kind === "source") refuseFiles(reader.name, files);
    else if (files.length === 0)
      throw new FanfoldError(
        "USAGE",
        `No files were given for the input ${name}. Use --input ${name}=FILES.`,
      );
    return { inputs: files.map((file) => resolveLocation(file)), reader: loggedReader(reader) };
  });
}

/** Returns the files of each input. Files without an input name go to the only input that reads files. */
function namedFiles(
  { name, inputs }: AnyPipeline,
  given: GivenInputs,
  records: RecordInputs,
): ReadonlyMap<string, GivenFiles> {
  const names = Object.keys(inputs);
  if (typeof given === "object" && !Array.isArray(given)) {
    const unknown = Object.keys(given).find((each) => !names.includes(each));
    if (unknown === undefined) return new Map(Object.entries(given));
    const meant = nearestName(unknown, Object.fromEntries(names.map((each) => [each, []])));
    const question = meant === undefined ? `; its inputs: ${names.join(", ")}` : `; did you mean ${meant}?`;
    throw new FanfoldError("USAGE", `${name} has no input ${unknown}${question}`);
  }
  const files = given as GivenFiles;
  if (fileList(files).length === 0 && Object.values(inputs).every(ownPathsOf)) return new Map();
  const isNamed = ({ reader, ...input }: AnyPipeline["inputs"][string]): boolean =>
    reader.kind === "source" || ownPathsOf(input)?.[0]?.startsWith(catalogScheme) === true;
  const ofFiles = names.filter((each) => !isNamed(inputs[each]!) && !records.has(each));
  if (ofFiles.length <= 1) return new Map([[ofFiles[0] ?? names[0]!, files]]);
  const example = ofFiles.map((each) => `--input ${each}=${each}.csv`).join(" ");
  throw new FanfoldError(
    "USAGE",
    `${name} has ${ofFiles.length} inputs: specify the files for each, as in ${example}, or in a program with inputs: { ${ofFiles.join(", ")} }.`,
  );
}
