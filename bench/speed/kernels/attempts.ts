/** Attempts of jobs whose reader or writer is kept from using a kernel, where that is what decides. */

import { mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { type JobProgram, programOfJob } from "@fanfold/dataflow";
import { createSinkFactory } from "@fanfold/formats";
import { fileReaderOf } from "@fanfold/job";
import type { RecordBatch, RecordSource, SinkFactory } from "@fanfold/records";
import { createRecordSource, planSplits } from "@fanfold/tables";
import type { AnyJob } from "fanfold";
import type * as Dataflow from "../../../packages/dataflow/dist/index.js";
import { dataflow } from "./dataflow-classes.js";
import type { Round, RoundMaker } from "./kernel-work.js";

type Source = RecordSource;
type Batch = RecordBatch;

const partitions = 4;

/** Rounds of a map attempt over the whole of a file; the answer is the digest of its segment. */
export function mapRounds(
  job: AnyJob,
  path: string,
  dir: string,
  change: (source: Source) => Source = (source) => source,
): RoundMaker {
  const ports = { source: change(createRecordSource(job.input.reader)), sinks: createSinkFactory() };
  const bytes = statSync(path).size;
  const split = {
    ranges: [{ path, start: 0, end: bytes, fileBytes: bytes, modifiedMs: statSync(path).mtimeMs }],
  };
  return (): Round => {
    const options = attemptOptions(job, "map", join(dir, "map"));
    let digest = "";
    return {
      async run() {
        const more = { split, partitions, boundaries: undefined, compression: "none" } as const;
        digest = (await dataflow.runMapAttempt({ ...options, ...more }, ports)).segment!.digest;
      },
      answer: () => digest,
    };
  };
}

/** A source whose batches nobody can map as a block. */
export function withoutBlocks(source: Source): Source {
  return changed(source, (batch) => ({
    ...plain(batch),
    // Asked for when they are mapped, as those of the batch itself are.
    get numbered() {
      return batch.numbered;
    },
    get records() {
      return batch.records;
    },
  }));
}

/** A source whose records are strings of which nobody is told that they repeat. */
export function withoutNumbers(source: Source): Source {
  return changed(source, (batch) => ({ ...plain(batch), records: batch.records }));
}

function plain(batch: Batch): Pick<Batch, "path" | "inputBytes" | "offsetOf"> {
  return { path: batch.path, inputBytes: batch.inputBytes, offsetOf: (index) => batch.offsetOf(index) };
}

function changed(source: Source, change: (batch: Batch) => Batch): Source {
  return {
    async *batches(split) {
      for await (const batch of source.batches(split)) yield change(batch);
    },
  };
}

/** A source that reads as it does where there are no kernels, for an attempt that has taken its own already. */
export function withoutKernels(source: Source): Source {
  return {
    async *batches(split) {
      process.env["FANFOLD_OFF"] = "kernels,generated-code";
      try {
        yield* source.batches(split);
      } finally {
        process.env["FANFOLD_OFF"] = "";
      }
    },
  };
}

/** What a job's maps leave for one partition, of a file in so many splits. */
export async function segmentsOf(
  job: AnyJob,
  path: string,
  dir: string,
  splits: number,
): Promise<Dataflow.SegmentSlice[]> {
  const ports = { source: createRecordSource(job.input.reader), sinks: createSinkFactory() };
  const splitBytes = Math.ceil(statSync(path).size / splits);
  const planned = await planSplits({ inputs: [path], reader: fileReaderOf(job.input.reader), splitBytes });
  const slices: Dataflow.SegmentSlice[] = [];
  for (const [order, split] of planned.entries()) {
    const options = attemptOptions(job, "map", join(dir, `segment-${order}`));
    const more = { split, partitions: 1, boundaries: undefined, compression: "none" } as const;
    const { segment } = await dataflow.runMapAttempt({ ...options, ...more }, ports);
    const { offset, bytes } = dataflow.readSegmentIndex(segment!.path).partition(0);
    slices.push({ path: segment!.path, start: offset, end: offset + bytes, order });
  }
  return slices;
}

/** What a writer says of itself for kernels to make its bytes. */
type SinkTrait = "gathers" | "kernelLines";

/** Rounds of a reduce attempt; `hidden` is what its writer does not say. The answer is the digest of the output. */
export function reduceRounds(
  job: AnyJob,
  segments: readonly Dataflow.SegmentSlice[],
  dir: string,
  hidden: SinkTrait | undefined,
): RoundMaker {
  const files = createSinkFactory();
  const sinks: SinkFactory = {
    open(writer, fileStem) {
      const sink = files.open(writer, fileStem);
      return hidden === undefined ? sink : Object.defineProperty(sink, hidden, { value: undefined });
    },
  };
  const ports = { source: createRecordSource(job.input.reader), sinks };
  return (): Round => {
    const options = attemptOptions(job, "reduce", join(dir, "reduce"));
    let digest = "";
    return {
      async run() {
        const { outputs } = await dataflow.runReduceAttempt({ ...options, partition: 0, segments }, ports);
        digest = outputs.map(({ sha256 }) => sha256).join(" ");
      },
      answer: () => digest,
    };
  };
}

function attemptOptions<K extends "map" | "reduce">(
  job: AnyJob,
  stage: K,
  dir: string,
): Dataflow.AttemptOptions<JobProgram<K>> {
  return { ...attemptSettings(stage, 0, dir), program: programOfJob(job, stage) };
}

/** Of an attempt with the folder `dir`, which is emptied. */
export function attemptSettings(
  stage: Dataflow.AttemptSettings["stage"],
  taskIndex: number,
  dir: string,
): Dataflow.AttemptSettings {
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(dir, { recursive: true });
  return {
    jobId: "bench",
    stage,
    taskIndex,
    attempt: 1,
    params: {},
    memoryBytes: dataflow.memoryBytesDefault,
    workDir: dir,
    outputDir: dir,
    collectRecords: false,
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    signal: new AbortController().signal,
    onProgress: ignore,
  };
}

function ignore(): void {}
