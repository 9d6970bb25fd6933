/** Runs a job on the beginning of its inputs for `fanfold dev`, without any effect on its outputs. */
import { basename, join, resolve } from "node:path";
import { readRecords } from "@fanfold/formats";
import { isInProgram, type Warn, withoutCatalogTables } from "@fanfold/job";
import type { JobSource, JobSpec } from "@fanfold/scheduler";
import { tableOf } from "@fanfold/tables";
import type { JobRun } from "../client/job-run.js";
import { type RunOptions, runChanged } from "../client/run-job.js";

export interface TrialOptions
  extends Omit<
    RunOptions,
    "out" | "folders" | "mode" | "reload" | "once" | "partition" | "maxDeleted" | "recover" | "collectRecords"
  > {
  /** An empty folder, which the caller removes. */
  readonly tempDir: string;
  /** Each input gets an equal share of this. */
  readonly sampleBytes: number;
  readonly warn: Warn;
}

export interface Trial {
  readonly run: JobRun;
  /**
   * Yields what the job wrote, once it has succeeded: the rows of each output or sink under its name, and a job's
   * pairs under their keys.
   */
  written(): Generator<{
    readonly output: string | undefined;
    readonly key: unknown;
    readonly value: unknown;
  }>;
}

/** The largest number of files of one input in a sample. */
const filesMax = 16;
/** With splits of this size, every task starts at the beginning of a file. */
const splitBytes: number = 2 ** 50;

/** @throws the same errors as `runJob` */
export async function startTrial(
  jobFile: string,
  { sampleBytes, warn, ...options }: TrialOptions,
): Promise<Trial> {
  const out = join(options.tempDir, "output");
  const submission = { ...options, out, splitBytes, incremental: false, collectRecords: true };
  let sinks: readonly string[] = [];
  // Without participants for the sinks, their rows are published as files of typed records.
  const run = await runChanged(
    jobFile,
    submission,
    async ({ sinks: names = [], checksSinks: _, ...spec }) => {
      sinks = spec.sources === undefined ? names : [];
      return await sampled(spec, sampleBytes, warn);
    },
  );
  return {
    run,
    *written() {
      const files = run.job!.outputs.filter(({ name }) => name.endsWith(".records"));
      const named = files.map(({ name }) => ({
        name,
        output: basename(name).replace(/(-map)?-\d+\.records$/, ""),
      }));
      const isPipeline = run.job!.stages.some(({ name }) => name !== undefined);
      // The typed copies of outputs are outside the output folder. A job has one only for its pairs.
      const wanted = named.filter(({ name, output }) => name === resolve(name) || sinks.includes(output));
      for (const { name, output } of wanted) {
        const hasPairs = !isPipeline && name === resolve(name);
        for (const [key, value] of readRecords(resolve(out, name)))
          yield hasPairs ? { output: undefined, key, value } : { output, key: output, value };
      }
    },
  };
}

async function sampled(spec: JobSpec, bytes: number, warn: TrialOptions["warn"]): Promise<JobSpec> {
  const { sources = [spec] } = spec;
  // The sample is taken from all files, loaded or not.
  const { loading: _, ...options } = withoutCatalogTables(spec.options);
  const samples: Sample[] = [];
  for (const source of sources) samples.push(await sampleOf(source, bytes / sources.length, warn));
  const chosen = samples.map(({ inputs }, index) => ({ ...sources[index]!, inputs }));
  return {
    ...spec,
    inputs: chosen[0]!.inputs,
    ...(spec.sources && { sources: chosen }),
    options: { ...options, sampleBytes: samples.map(({ bytesEach }) => Math.ceil(bytesEach)) },
  };
}

interface Sample {
  readonly inputs: readonly string[];
  /** How much is read of each split. */
  readonly bytesEach: number;
}

async function sampleOf(source: JobSource, bytes: number, warn: TrialOptions["warn"]): Promise<Sample> {
  const { inputs, reader } = source;
  if (reader.kind === "source") return { inputs, bytesEach: isInProgram(reader) ? splitBytes : bytes };
  // A table's files cannot be read without its log, so all of them stay in the input.
  const isTable = reader.table !== undefined;
  const splits = await tableOf(source).splits({ splitBytes, warn: isTable ? () => undefined : warn });
  if (isTable || splits.length === 0) return { inputs, bytesEach: bytes / Math.max(1, splits.length) };
  const files = splits.flatMap(({ ranges }) => ranges).slice(0, filesMax);
  return { inputs: files.map(({ path }) => path), bytesEach: bytes / files.length };
}
