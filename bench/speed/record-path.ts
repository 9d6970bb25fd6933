/**
 * A job's record path by itself: the same reader, map, shuffle files, merge, reduce and writer that an executor runs,
 * one attempt after the other in this process. What the framework adds to it is the difference to `fanfold run`; and
 * unlike an executor, this process can be profiled.
 */

import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import * as dataflow from "@fanfold/dataflow";
import { type JobProgram, programOfJob } from "@fanfold/dataflow";
import { createSinkFactory } from "@fanfold/formats";
import { fileReaderOf } from "@fanfold/job";
import { memoryBytesDefault } from "@fanfold/records";
import { createRecordSource, planSplits } from "@fanfold/tables";
import type { AnyJob } from "fanfold";
import { jobFile } from "./contender.js";

export interface RecordPathRequest {
  /** Name of a job in `jobs/`. */
  readonly job: string;
  readonly input: string;
  /** A folder that is made, and replaced when there is one. */
  readonly output: string;
  readonly partitions: number;
}

/** Processes that share the work of one record path, as workers do. */
export interface Team {
  readonly size: number;
  /** Which of them this one is. */
  readonly index: number;
  /** Waits for all; everybody gets what one of them has brought. */
  meet<T>(brought?: T): Promise<T | undefined>;
}

const alone: Team = { size: 1, index: 0, meet: async (brought) => brought };

/** Runs a phase; a profiler sets itself around it. */
export type PhaseRunner = <T>(name: "sample" | "map" | "reduce", phase: () => Promise<T>) => Promise<T>;

type Split = Awaited<ReturnType<typeof planSplits>>[number];

interface Attempts {
  readonly job: AnyJob;
  readonly ports: dataflow.AttemptPorts;
  readonly request: RecordPathRequest;
  readonly workDir: string;
  readonly team: Team;
}

/** What an embedded cluster samples from. */
const sampleSplitsMax = 8;

export async function runRecordPath(
  request: RecordPathRequest,
  runPhase: PhaseRunner,
  team: Team = alone,
): Promise<void> {
  const workDir = `${request.output}.work`;
  if (team.index === 0) makeFolders(request.output, workDir);
  await team.meet();
  try {
    const bundle = await team.meet(team.index === 0 ? await bundled(request.job, workDir) : undefined);
    const { default: job } = (await import(pathToFileURL(bundle!).href)) as { readonly default: AnyJob };
    const ports = { source: createRecordSource(job.input.reader), sinks: createSinkFactory() };
    const attempts: Attempts = { job, ports, request, workDir, team };
    const splits = await planSplits({
      inputs: [request.input],
      reader: fileReaderOf(job.input.reader),
      splitBytes: undefined,
      keepsNumbers: dataflow.keepsNumbers(job),
    });
    const sample = team.index === 0 ? await sampled(attempts, splits, runPhase) : undefined;
    const boundaries = await team.meet(sample);
    await runPhase("map", () => mapAll(attempts, splits, boundaries));
    await team.meet();
    await runPhase("reduce", () => reduceAll(attempts, splits.length));
    await team.meet();
  } finally {
    if (team.index === 0) rmSync(workDir, { recursive: true, force: true });
  }
}

function makeFolders(output: string, workDir: string): void {
  for (const folder of [output, workDir]) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
  }
}

/** Those of so many tasks that this process runs. */
function* ownTasks({ size, index }: Team, tasks: number): Generator<number> {
  for (let task = index; task < tasks; task += size) yield task;
}

/** The job as one module, by its path. */
async function bundled(job: string, dir: string): Promise<string> {
  // Only who bundles pays for the bundler.
  const { bundleJob } = await import("fanfold");
  const path = join(dir, `${job}.mjs`);
  writeFileSync(path, (await bundleJob(jobFile(job))).code);
  return path;
}

async function sampled(
  attempts: Attempts,
  splits: readonly Split[],
  runPhase: PhaseRunner,
): Promise<readonly Uint8Array[] | undefined> {
  const { job, request } = attempts;
  if (typeof job.partitioner !== "object") return undefined;
  const { sampleRecordsMax: recordsMax } = job.partitioner;
  const stride = Math.max(1, Math.floor(splits.length / sampleSplitsMax));
  const chosen = splits.filter((_, index) => index % stride === 0).slice(0, sampleSplitsMax);
  const sampleRecordsMax = Math.ceil(recordsMax / chosen.length);
  return runPhase("sample", async () => {
    const samples: Uint8Array[] = [];
    for (const [index, split] of chosen.entries()) {
      const options = { ...optionsFor(attempts, "sample", index), split, boundaries: undefined };
      const partitions = request.partitions;
      const sample = await dataflow.runSampleAttempt(
        { ...options, partitions, sampleRecordsMax },
        attempts.ports,
      );
      samples.push(sample.keySample);
    }
    return dataflow.boundariesOf(samples, request.partitions);
  });
}

async function mapAll(
  attempts: Attempts,
  splits: readonly Split[],
  boundaries: readonly Uint8Array[] | undefined,
): Promise<void> {
  for (const task of ownTasks(attempts.team, splits.length)) {
    const options = { ...optionsFor(attempts, "map", task), split: splits[task]!, boundaries };
    const { partitions } = attempts.request;
    // As on one host, where segments are read as files.
    const mapOptions = { ...options, partitions, compression: "none" } as const;
    const { segment } = await dataflow.runMapAttempt(mapOptions, attempts.ports);
    if (segment === undefined) throw new Error(`map task ${task} left no segment`);
    renameSync(segment.path, segmentPath(attempts, task));
  }
}

function segmentPath({ workDir }: Attempts, task: number): string {
  return join(workDir, `segment-${task}`);
}

async function reduceAll(attempts: Attempts, maps: number): Promise<void> {
  const indexes = Array.from({ length: maps }, (_, task) => {
    const path = segmentPath(attempts, task);
    return { path, index: dataflow.readSegmentIndex(path) };
  });
  for (const partition of ownTasks(attempts.team, attempts.request.partitions)) {
    const slices = indexes.map(({ path, index }, order): dataflow.SegmentSlice => {
      const range = index.partition(partition);
      return { path, start: range.offset, end: range.offset + range.bytes, order };
    });
    const options = { ...optionsFor(attempts, "reduce", partition), partition, segments: slices };
    const { outputs } = await dataflow.runReduceAttempt(options, attempts.ports);
    for (const { path } of outputs) {
      const part = basename(path).replace("part", `part-${String(partition).padStart(5, "0")}`);
      renameSync(path, join(attempts.request.output, part));
    }
  }
}

function optionsFor<K extends "sample" | "map" | "reduce">(
  attempts: Attempts,
  stage: K,
  taskIndex: number,
): dataflow.AttemptOptions<JobProgram<K>> {
  const workDir = join(attempts.workDir, `${stage}-${taskIndex}`);
  mkdirSync(workDir);
  return {
    program: programOfJob(attempts.job, stage),
    jobId: "bench",
    stage,
    taskIndex,
    attempt: 1,
    params: {},
    memoryBytes: memoryBytesDefault,
    workDir,
    outputDir: workDir,
    collectRecords: false,
    log: { debug: quiet, info: quiet, warn: quiet, error: quiet },
    signal: new AbortController().signal,
    onProgress: quiet,
  };
}

function quiet(): void {
  // Nobody looks on.
}
