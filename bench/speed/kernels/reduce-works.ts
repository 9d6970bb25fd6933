/** Kernels that merge, reduce and write output: on the segments of eight maps. */
import { join } from "node:path";
import {
  type Aggregator,
  type AnyJob,
  all,
  count,
  defineJob,
  type Emit,
  fixedRecords,
  identity,
  keyBy,
  mean,
  pick,
  sum,
  textLines,
  tsv,
  words,
} from "fanfold";
import type * as Dataflow from "../../../packages/dataflow/dist/index.js";
import { reduceRounds, segmentsOf } from "./attempts.js";
import { dataflow } from "./dataflow-classes.js";
import type { KernelInput, KernelWork, Round } from "./kernel-work.js";
import { segmentRound } from "./segment-round.js";

type Segments = readonly Dataflow.SegmentSlice[];

const maps = 8;
const memoryBytes: number = dataflow.memoryBytesDefault / 2;
const pace = { restWhenDue: async (): Promise<void> => {} };

const countWords = defineJob({
  name: "count",
  input: words(),
  map: (word: string, emit: Emit<string, number>) => emit(word, 1),
  combine: sum(),
  reduce: sum(),
  output: tsv(),
});
const totals = all({ rows: count(), sum: sum(), mean: mean() }) as Aggregator<unknown, unknown>;
const stateKeys = 100_000;
const sortRecords = defineJob({
  name: "sort",
  input: fixedRecords({ bytes: 100, keyBytes: 10 }),
  map: keyBy("key", pick("value")),
  reduce: identity(),
  output: fixedRecords({ bytes: 100 }),
});
const sortLines = defineJob({
  name: "lines",
  input: textLines(),
  map: (line: string, emit: Emit<string, string>) => emit(line.slice(0, 10), line),
  reduce: identity(),
  output: textLines(),
});

export const reduceWorks: readonly KernelWork[] = [
  mergeWork("records with keys of ten bytes merged for JavaScript", sortRecords, "records"),
  mergeWork("words that most segments share merged for JavaScript", countWords, "words"),
  {
    name: "foldBlock",
    about: "sums of words folded into a table, or merged and added up",
    prepare: async ({ words: path, dir }, isWith) => {
      const segments = await segmentsOf(countWords, path, dir, maps);
      return () => (isWith ? foldRound(segments) : mergedSumsRound(segments, dir));
    },
  },
  {
    name: "mergeStates",
    about: "a count, a sum and a mean per key merged into a segment, as the parts of a combined split are",
    prepare({ dir }, isWith) {
      const segments = Array.from({ length: maps }, (_, order) => statesSegment(dir, order));
      return () => mergedStatesRound(segments, dir, isWith);
    },
  },
  reduceWork("writeLines", "a whole reduce of word counts with lines of TSV made from the table", {
    job: countWords,
    input: "words",
    hidden: "kernelLines",
  }),
  reduceWork("copyValues", "the same of sums that are not whole", {
    job: {
      ...countWords,
      map: (word: string, emit: Emit<string, number>) => emit(word, 0.1),
    } as AnyJob,
    input: "words",
    hidden: "kernelLines",
  }),
  reduceWork("mergeSome with gatherFixed", "a whole reduce by identity() of fixed records in a kernel", {
    job: sortRecords,
    input: "records",
  }),
  reduceWork("foldBlock with writeLines", "a whole reduce of word counts in a kernel", {
    job: countWords,
    input: "words",
  }),
  reduceWork("gatherFixed", "a whole reduce by identity() of fixed records", {
    job: sortRecords,
    input: "records",
    hidden: "gathers",
  }),
  reduceWork("gatherLines", "a whole reduce by identity() of lines", {
    job: sortLines,
    input: "records",
    hidden: "gathers",
  }),
];

function mergeWork(about: string, job: AnyJob, input: "words" | "records"): KernelWork {
  return {
    name: "mergeSome",
    about,
    prepare: async (files, isWith) => {
      const segments = await segmentsOf(job, files[input], files.dir, maps);
      return () => mergeRound(segments, files.dir, isWith);
    },
  };
}

interface ReduceWork {
  readonly job: AnyJob;
  readonly input: "words" | "records";
  /** Undefined: there are no kernels at all. */
  readonly hidden?: "gathers" | "kernelLines";
}

function reduceWork(name: string, about: string, { job, input, hidden }: ReduceWork): KernelWork {
  return {
    name,
    about: `${about}, or pair by pair`,
    isWithoutAny: hidden === undefined,
    prepare: async (files: KernelInput, isWith) => {
      const segments = await segmentsOf(job, files[input], files.dir, maps);
      return reduceRounds(job, segments, files.dir, isWith ? undefined : hidden);
    },
  };
}

function openMerge(
  segments: Segments,
  workDir: string,
  kernel: InstanceType<typeof dataflow.Kernel> | undefined,
): ReturnType<typeof dataflow.PartitionMerge.open> {
  const options = { partition: 0, memoryBytes, workDir, combine: undefined, pace, kernel };
  return dataflow.PartitionMerge.open(segments, options);
}

/** Reads all records in order. */
function mergeRound(segments: Segments, dir: string, isWith: boolean): Round {
  const kernel = dataflow.takeKernel()!;
  let read = 0;
  return {
    async run() {
      const merge = await openMerge(segments, dir, isWith ? kernel : undefined);
      const { stream } = merge;
      const { view } = stream;
      for (let i = 1; stream.next(); i += 1) read = (read + i * view.bytes[view.keyStart + 1]!) % 2 ** 40;
      merge.close();
    },
    answer() {
      dataflow.returnKernel(kernel);
      return read;
    },
  };
}

function foldRound(segments: Segments): Round {
  let total = 0;
  return {
    async run() {
      const aggregator = sum() as Aggregator<unknown, unknown>;
      const folded = dataflow.HashAggregation.take({ partition: 0, aggregator, memoryBytes, pace })!;
      await folded.fill(segments);
      for (let index = 0; index < folded.count; index += 1) {
        const { key, value } = folded.at(index);
        total = (total + index * value * (key as string).length) % 2 ** 40;
      }
      folded.close();
    },
    answer: () => total,
  };
}

function mergedSumsRound(segments: Segments, dir: string): Round {
  const kernel = dataflow.takeKernel()!;
  let total = 0;
  return {
    async run() {
      const merge = await openMerge(segments, dir, kernel);
      const groups = new dataflow.GroupStream(merge.stream);
      const aggregator = sum() as Aggregator<unknown, unknown>;
      for (let index = 0; groups.nextGroup(); index += 1) {
        const value = dataflow.foldGroup(groups, aggregator) as number;
        total = (total + index * value * (groups.keyOfGroup() as string).length) % 2 ** 40;
      }
      merge.close();
    },
    answer() {
      dataflow.returnKernel(kernel);
      return total;
    },
  };
}

function statesSegment(dir: string, order: number): Dataflow.SegmentSlice {
  const path = join(dir, `states-${order}`);
  const writer = new dataflow.SegmentWriter(path, { partitions: 1, compression: "none", isDigested: false });
  const [states, keys, values] = [
    new dataflow.Accumulators(totals),
    new dataflow.KeyEncoder(),
    new dataflow.ValueEncoder(),
  ];
  states.growTo(stateKeys);
  for (let key = 0; key < stateKeys; key += 1) {
    for (const part of states.parts) part.add(key, (key + order) / 4);
    states.write(key, values);
    keys.encode(key);
    writer.append(0, keys.bytes, 0, keys.length, values.bytes, 0, values.length);
  }
  writer.finish();
  return { path, start: 0, end: writer.ends[0]!, order };
}

function mergedStatesRound(segments: Segments, dir: string, isWith: boolean): Round {
  const [kernel, states] = [dataflow.takeKernel()!, new dataflow.Accumulators(totals)];
  const options = { partition: 0, memoryBytes, workDir: dir, pace, kernel };
  let merge: Awaited<ReturnType<typeof openMerge>>;
  const round = segmentRound({
    dir,
    partitions: 1,
    gatherer: new dataflow.BlockGatherer(kernel),
    write(writer) {
      const combine = isWith ? merge.combine : states;
      const steps = new dataflow.StreamWriter({ stream: merge.stream, partition: 0, writer, combine });
      while (!steps.writeSome());
    },
  });
  return {
    async run() {
      merge = await dataflow.PartitionMerge.open(segments, {
        ...options,
        combine: isWith ? states : undefined,
      });
      await round.run();
      merge.close();
    },
    answer() {
      dataflow.returnKernel(kernel);
      return round.answer();
    },
  };
}
