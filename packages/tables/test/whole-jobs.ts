/** Runs whole jobs on a file, with kernels and without. */
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { gzipSync } from "node:zlib";
import { createSinkFactory } from "@fanfold/formats";
import type { AnyJob, InputRange } from "@fanfold/job";
import type { SinkFactory } from "@fanfold/records";
import * as fc from "fast-check";
import { afterEach, expect } from "vitest";
import {
  type AttemptOptions,
  type JobProgram,
  type OutputFile,
  programOfJob,
  readSegmentIndex,
  runMapAttempt,
  runReduceAttempt,
  type SegmentSlice,
} from "../../dataflow/src/index.js";
import { fileOf, rangeOf, temporaryFolder } from "../../formats/test/files.js";
import { createRecordSource } from "../src/index.js";
import { fastDisk } from "./fast-disk.js";

/** By default no array has more than some ten elements, whatever is allowed. */
fc.configureGlobal({ defaultSizeToMaxWhenMaxSpecified: true });

/** In memory, where there is such a folder: every output file is synced, which took longer than the jobs. */
const folder: string = temporaryFolder(fastDisk);
/** Of the attempts of a run, by the name of the job. Thousands of folders made and removed took longer than the jobs: runs empty them. */
const attemptFolders = new Map<string, Set<string>>();
afterEach(() => {
  env["FANFOLD_OFF"] = "";
});
const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

export interface How {
  readonly kernels?: "on" | "off";
  readonly off?: readonly string[];
  /** As little as one likes. */
  readonly memoryBytes?: number;
  readonly blockBytes?: number;
  readonly splits?: number;
  /** The contents of further files, which each split has behind its own range. */
  readonly others?: readonly string[];
  /** Reads the content from a gzip file, which is one split. */
  readonly isCompressed?: boolean;
  /** 0 for a job without `reduce`; default 2, or as many as the boundaries make. */
  readonly partitions?: number;
  readonly boundaries?: readonly Uint8Array[] | undefined;
  readonly collectRecords?: boolean;
  readonly skipBadRecords?: number;
  /** Of a job that runs while another one does. */
  readonly name?: string;
  readonly sinks?: SinkFactory;
}

export interface Ran {
  /** The output files, by partition, or by split where there is no `reduce`. */
  readonly files: readonly Buffer[];
  /** Named outputs of maps and then reduces. */
  readonly named: readonly Buffer[];
  readonly pairs: number;
  /** Of the maps, and of the reduces. */
  readonly spills: number;
  readonly reduceSpills: number;
  /** Of each reduce: records in, pairs out, different keys. */
  readonly reduced: readonly (readonly number[])[];
}

/** Runs a job on a file: its maps, then its reduces. */
export async function run(job: AnyJob, content: string | Uint8Array, how: How = {}): Promise<Ran> {
  const kernels = how.kernels === "off" ? ["kernels", "generated-code"] : [];
  env["FANFOLD_OFF"] = [...kernels, ...(how.off ?? [])].join();
  const { name = "job" } = how;
  const { blockBytes = 4096, skipBadRecords = 0 } = how;
  const source = createRecordSource(job.input.reader, { blockBytes, skipsMalformed: skipBadRecords > 0 });
  const ports = { source, sinks: how.sinks ?? createSinkFactory() };
  const partitions = how.partitions ?? (how.boundaries === undefined ? 2 : how.boundaries.length + 1);
  const ran = { files: [] as Buffer[], named: [] as Buffer[], pairs: 0, spills: 0, reduceSpills: 0 };
  const read = (outputs: readonly OutputFile[]): void => {
    for (const { kind, path } of outputs) ran[kind === "named" ? "named" : "files"].push(readFileSync(path));
  };
  try {
    const others = (how.others ?? []).map((text, index) => rangeOf(fileOf(folder, `${name}-${index}`, text)));
    const segments: string[] = [];
    for (const [task, range] of rangesOf(
      fileOf(folder, `${name}-input`, stored(content, how)),
      how,
    ).entries()) {
      const { segment, outputs, metrics } = await runMapAttempt(
        {
          ...options(job, "map", task, how),
          split: { ranges: [range, ...others] },
          partitions,
          boundaries: how.boundaries,
        },
        ports,
      );
      if (segment !== undefined) segments.push(segment.path);
      read(outputs);
      ran.pairs += metrics.pairsEmitted;
      ran.spills += metrics.spills;
    }
    const reduced: number[][] = [];
    for (let partition = 0; partition < partitions; partition++) {
      const { outputs, metrics } = await runReduceAttempt(
        {
          ...options(job, "reduce", partition, how),
          partition,
          segments: segments.map((file, order) => sliceOf(file, partition, order)),
        },
        ports,
      );
      read(outputs);
      ran.reduceSpills += metrics.spills;
      reduced.push([metrics.recordsIn, metrics.pairsEmitted, metrics.recordsOut, metrics.groups]);
    }
    return { ...ran, reduced };
  } finally {
    for (const used of attemptFolders.get(name) ?? [])
      for (const file of readdirSync(used)) rmSync(join(used, file));
  }
}

/** Compressed files have two members, of which the second begins anywhere. */
function stored(content: string | Uint8Array, { isCompressed = false }: How): string | Uint8Array {
  if (!isCompressed) return content;
  const bytes = Buffer.from(content);
  const cut = Math.floor(bytes.length / 3);
  return Buffer.concat([gzipSync(bytes.subarray(0, cut)), gzipSync(bytes.subarray(cut))]);
}

function rangesOf(path: string, { isCompressed = false, splits = 3 }: How): InputRange[] {
  const whole = rangeOf(path);
  const count = isCompressed ? 1 : Math.min(splits, Math.max(1, whole.end));
  return Array.from({ length: count }, (_, task) => {
    const [start, end] = [task, task + 1].map((cut) => Math.floor((whole.end * cut) / count));
    return { ...whole, start: start!, end: end! };
  });
}

function sliceOf(path: string, partition: number, order: number): SegmentSlice {
  const { offset, bytes } = readSegmentIndex(path).partition(partition);
  return { path, start: offset, end: offset + bytes, order };
}

function options<K extends "map" | "reduce">(
  job: AnyJob,
  stage: K,
  taskIndex: number,
  how: How,
): AttemptOptions<JobProgram<K>> {
  const [workDir, outputDir] = ["work", "out"].map((use) =>
    attemptFolder(how.name ?? "job", `${stage}-${taskIndex}-${use}`),
  );
  return {
    program: programOfJob(job, stage),
    jobId: "j1",
    stage,
    taskIndex,
    attempt: 1,
    params: {},
    memoryBytes: how.memoryBytes ?? 8 * 1024 * 1024,
    limits: { memoryBytesMin: 0 },
    workDir: workDir!,
    outputDir: outputDir!,
    collectRecords: how.collectRecords ?? false,
    skipBadRecords: how.skipBadRecords,
    log,
    signal: new AbortController().signal,
    onProgress: () => {},
  };
}

/** An empty folder. */
function attemptFolder(jobName: string, use: string): string {
  const path = join(folder, `${jobName}-${use}`);
  const known = attemptFolders.get(jobName) ?? new Set();
  if (!known.has(path)) mkdirSync(path);
  attemptFolders.set(jobName, known.add(path));
  return path;
}

/** With kernels and without, whatever the blocks and splits, a job's files are the same; returns them. */
export async function sameEitherWay(job: AnyJob, content: string | Uint8Array, how: How = {}): Promise<Ran> {
  const expected = await run(job, content, { ...how, kernels: "off" });
  const found = await run(job, content, how);
  expect(found.files.map(String)).toEqual(expected.files.map(String));
  expect(found.named.map(String)).toEqual(expected.named.map(String));
  expect(found.pairs).toBe(expected.pairs);
  expect(found.reduced).toEqual(expected.reduced);
  return found;
}

/** Words of all kinds. */
export const word: fc.Arbitrary<string> = fc.oneof(
  fc.constantFrom("a", "at", "foo", "bar", "zz", "__proto__", "x".repeat(15), "x".repeat(16), "é", "\u0000"),
  fc.string({ unit: "binary", minLength: 1, maxLength: 20 }),
);
export const shape: fc.Arbitrary<Required<Pick<How, "blockBytes" | "splits">>> = fc.record({
  blockBytes: fc.constantFrom(16, 64, 4096),
  splits: fc.integer({ min: 1, max: 4 }),
});
export const runs: { readonly numRuns: number } = { numRuns: 25 };
/** Of each of a table of jobs that are alike, and of what takes most of the time. */
export const fewerRuns: { readonly numRuns: number } = { numRuns: 10 };
