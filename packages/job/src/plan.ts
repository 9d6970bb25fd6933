/**
 * A job's plan is a DAG of stages. A stage is a set of tasks that run the same code on different data. It
 * reads files or the shuffles of earlier stages, and writes a shuffle or the job's output. A MapReduce job
 * has two stages. A total-order sort adds a `sample` stage, whose result is broadcast to the maps. A pipeline
 * has as many stages as its steps need.
 *
 * Plans are stored in the log. A pipeline's job is planned again if its steps no longer have the plan's digest, so the
 * builder may change freely. If a field here changes its meaning, add a mark to `shapeOf`, which changes all digests.
 */

import type { AnyJob } from "./definition.js";
import type { ErrorReport } from "./errors/fanfold-error.js";
import type { Resources } from "./resources.js";
import type { FieldCondition, FieldPath, ScanRequest } from "./scan-request.js";
import type { Split } from "./split.js";
import { isSwitchedOff } from "./switches.js";

/** Identifies one exchange of a stage's output. */
export interface ExchangePlace {
  readonly stage: number;
  readonly exchange: number;
}

/**
 * An exchange to read. For a loop, `from` lists one per round, and the last one whose stage was not skipped
 * is read.
 */
export interface StageRead {
  readonly from: readonly ExchangePlace[];
}

export type StageInput =
  /** One task per split of a source. Default: the first source. */
  | { readonly type: "splits"; readonly source?: number }
  /** At most `tasksMax` tasks, on splits spread evenly over the input; see `taskCount`. */
  | { readonly type: "splitSample"; readonly tasksMax: number; readonly source?: number }
  /** One task per partition, fed by every task of the stage `from`. */
  | { readonly type: "shuffle"; readonly from: number }
  /**
   * One task per partition, fed by exchanges of earlier stages; a join reads several. With `tasks: "one"`, a
   * single task reads unpartitioned exchanges, or only values. `tasksMax` limits the partitions that a sample
   * or an async step reads.
   */
  | {
      readonly type: "exchanges";
      readonly reads: readonly StageRead[];
      readonly tasks: "partitions" | "one";
      readonly tasksMax?: number;
    };

/**
 * One shuffle that a stage writes. Each task writes all its exchanges into one segment, one after the other.
 */
export interface Exchange {
  readonly partitions: "all" | "one";
}

export type StageOutput =
  /** Without `exchanges`, there is a single exchange with all partitions. */
  | { readonly type: "shuffle"; readonly exchanges?: readonly Exchange[] }
  /** The boundaries of key ranges for the stage `to`. They are small enough to be stored in the log. */
  | { readonly type: "boundaries"; readonly to: number; readonly sampleRecordsMax: number }
  | { readonly type: "sink" };

/** The rows that one exchange of a stage carries. */
export interface StepExchange {
  readonly of: number;
  /** The step that reads the exchange; absent if several steps can share it. */
  readonly by?: number;
  /**
   * The input of the step `by` that this exchange feeds, such as the left or right side of a join. It is set if
   * that step treats its inputs differently.
   */
  readonly side?: number;
  /** Only in stored plans. Nothing reads such an exchange, so it stays empty. */
  readonly isKeys?: true;
  /** Set if the rows go only to the first partitions, because their reader has this `tasksMax`. */
  readonly tasksMax?: number;
  /** Set if the exchange stores the rows in their order, for later stages with `isStored`. */
  readonly isStored?: true;
}

/** The steps of a pipeline that a stage runs. Workers get the steps from the pipeline's module, and find them by number. */
export interface StageSteps {
  /** The first step of the stage: an input, or a step that reads a shuffle. */
  readonly head: number;
  /** Set if the rows of `head` were stored by an earlier stage, and are read from there. */
  readonly isStored?: true;
  readonly exchanges: readonly StepExchange[];
  /** The names of the pipeline outputs that the stage writes. */
  readonly outputs: readonly string[];
  /** Steps whose values are read, in the order of `Stage.values`. */
  readonly values: readonly number[];
  /** Steps that are computed while the first step (`head`) reads their shuffle: a `reduce` before a join, or a sort before a limit. */
  readonly folds?: readonly number[];
  /** Steps of this stage or the next whose shuffle carries the states of their aggregator, and not rows. */
  readonly merges?: readonly number[];
  /** Steps that run in this stage without their shuffle, because the rows are already in their groups. */
  readonly inPlace?: readonly number[];
  /** Joins that run in this stage on a table in memory, and the side that is in the table: 0 is the left one. */
  readonly broadcasts?: readonly { readonly step: number; readonly side: number }[];
  /** The fields of the input that the stage's steps use. Absent: all. */
  readonly reads?: readonly string[];
  /** The parts of those fields that the steps use. Absent: each field whole. */
  readonly paths?: readonly FieldPath[];
  /** The paths that are used before a step of `parses`, in this stage or the next. */
  readonly early?: readonly FieldPath[];
  /** Steps after which rows with an `unparsedField` are made whole. `keeps` lists the fields that earlier steps have set. */
  readonly parses?: readonly { readonly step: number; readonly keeps: readonly string[] }[];
  /** The conditions that the filters after the input imply. */
  readonly where?: readonly FieldCondition[];
  /**
   * Joins of this or a later stage whose rows are shuffled as arrays. `fields` lists the fields of each side,
   * left first.
   */
  readonly joins?: readonly { readonly step: number; readonly fields: readonly (readonly string[])[] }[];
  /**
   * Steps whose rows another stage also computes. Both stages report a hash of the rows, to detect functions that
   * are not deterministic. If this stage stores the rows of a listed step, only the fallback computes them twice.
   */
  readonly compares?: readonly number[];
  /** Steps of `compares` whose stages must agree only in these fields. */
  readonly shares?: readonly { readonly step: number; readonly fields: readonly string[] }[];
  /**
   * Steps whose functions may look up rows by identity in a helper, and so get the original rows instead of
   * copies.
   */
  readonly lends?: readonly number[];
  /** Steps whose functions already ran in an earlier stage, so their counters must not be added again. */
  readonly repeats?: readonly number[];
  /** Set for a sort's sample that calls the stage's functions for at most a tenth of the rows, however few there are. */
  readonly sparesCalls?: true;
  /** Set if the stage reads an input, and no step before its shuffles can drop rows. */
  readonly keepsRows?: true;
  /** Set to preview a stage: it then writes only this many rows of `head`. */
  readonly shows?: number;
  /** For a preview: the step whose rows are written, if it is not the stage's first step (`head`). */
  readonly shown?: number;
}

/** Returns the columns and rows that a stage needs from its input. A stage that previews the input needs all of it. */
export function scanOf({ reads, paths, early, where, shows }: StageSteps): ScanRequest {
  return shows === undefined ? { columns: reads, paths, early, where } : {};
}

export interface Stage {
  /** Index in `Plan.stages`; a stage only depends on stages with smaller ids. */
  readonly id: number;
  readonly kind: "sample" | "map" | "reduce";
  readonly input: StageInput;
  readonly output: StageOutput;
  /** Stages that must be done before a task of this one may start. */
  readonly after: readonly number[];
  /** The name of the pipeline step, for display. */
  readonly name?: string;
  /**
   * The named steps that run in this stage besides its first one. They are broadcast joins, steps that need no
   * shuffle, and a sort that runs together with the `limit` that begins the stage.
   */
  readonly within?: readonly { readonly name: string; readonly step: number }[];
  readonly steps?: StageSteps;
  /** Small results of earlier stages that every task reads whole. */
  readonly values?: readonly StageRead[];
  /**
   * Set at the end of a loop's round. By default, two workers then hold the output, so that losing one does
   * not restart the loop.
   */
  readonly isKeptTwice?: true;
  /** The resources that each task of the stage needs, besides those of the job. */
  readonly needs?: Resources;
  /** How a very large partition may be split among several tasks, whose files are concatenated. */
  readonly cut?: PartitionPiece["by"];
  /** The same, if each piece may be a file of its own. With neither, a partition is never split. */
  readonly cutIntoFiles?: PartitionPiece["by"];
  /**
   * The neighbouring partitions that one task may read in turn. It is `empty` if even a few rows may take long. If
   * absent, each partition has a task.
   */
  readonly combines?: "empty" | "small";
  /**
   * Set if the stage writes files, and one task may merge neighbouring partitions by key, as if the job had fewer. Only
   * then may the number of partitions grow with the input, since a small result would otherwise be many tiny files.
   */
  readonly coalesces?: true;
  /** Set if the stage calls the function of an async step, so that its tasks get no backup attempts. */
  readonly makesCalls?: true;
  /**
   * Set for a stage in a loop: the id of the stage that may end the loop before this round. This stage is skipped
   * if that one ends the loop or is skipped itself.
   */
  readonly unless?: number;
  /** The stage's round in its innermost loop, from 1. */
  readonly round?: number;
}

/**
 * A part of a partition. Concatenated, the pieces have the partition's rows in the same order. With `keys`,
 * all rows of a key are in one piece. With `rows`, a key may span pieces, each of which gets all rows of that
 * key from the other side of a join.
 */
export interface PartitionPiece {
  readonly index: number;
  readonly of: number;
  readonly by: "keys" | "rows";
}

/** The size of each input's files, as measured by the client; `null` if it is unknown. */
export type SourceBytes = readonly (number | null)[];

export interface Plan {
  readonly stages: readonly Stage[];
  /** The input sizes that joins were planned with. A resume reuses them. */
  readonly sourceBytes?: SourceBytes;
  /**
   * The stages without broadcast joins, or with fewer stored rows. The job switches to them if a broadcast side outgrows
   * its memory, if it skips bad records, or if rows cannot be stored. It is then marked `hasFallenBack`.
   */
  readonly fallback?: readonly Stage[];
  readonly hasFallenBack?: true;
  /** Set for pipelines: the digest of the steps, to which the stages refer by number. */
  readonly digest?: string;
  /** Identifies the build and the switches that made the steps. If they make others, the `plan` function is not deterministic. */
  readonly planner?: string;
}

/** Whether a stored plan is that of a pipeline, whose outputs have a folder each. */
export function isPipelinePlan({ digest }: Plan): boolean {
  return digest !== undefined;
}

/** The maximum number of stages: enough for most loops, and few enough to scan at every event. */
export const stagesMax = 1_000;

/** The most splits that a sample is taken from. */
export const sampleTasksMax = 32_768;
const sampleTasksMin = 8;
/**
 * If the input is in the order of its keys, all rows between two sampled splits fall into one partition. With two samples
 * for each, no partition gets over one and a half times its share.
 */
const sampleTasksPerPartition = 2;
/** More tasks than this make the sample larger instead of sharing it, so that each partition keeps enough keys. */
const sampleSharesMax = 2_000;

/** The stages that a job compiles to. @internal */
export function compilePlan(job: AnyJob): Plan {
  if (job.reduce === undefined) {
    return {
      stages: [{ id: 0, kind: "map", input: { type: "splits" }, output: { type: "sink" }, after: [] }],
    };
  }
  const partitioner = job.partitioner;
  const isRange = typeof partitioner === "object";
  const first = isRange ? 1 : 0;
  const stages: Stage[] = [];
  if (isRange) {
    const output = { type: "boundaries", to: 1, sampleRecordsMax: partitioner.sampleRecordsMax } as const;
    stages.push({
      id: 0,
      kind: "sample",
      input: { type: "splitSample", tasksMax: sampleTasksMax },
      output,
      after: [],
    });
  }
  stages.push({
    id: first,
    kind: "map",
    input: { type: "splits" },
    output: { type: "shuffle" },
    after: isRange ? [0] : [],
  });
  stages.push({
    id: first + 1,
    kind: "reduce",
    input: { type: "shuffle", from: first },
    output: { type: "sink" },
    after: [first],
    // A function that chooses the partition also chooses the file.
    ...(typeof partitioner !== "function" && !isSwitchedOff("combine-partitions") && { coalesces: true }),
  });
  return { stages };
}

/** The facts about a job's input that determine the number of tasks. */
export interface PlannedInput {
  /** How many splits each source has. */
  readonly sources: readonly number[];
  readonly partitions: number;
}

/** How many splits each source has. */
export function splitsPerSource(splits: readonly Split[]): readonly number[] {
  const counts: number[] = [0];
  for (const { source = 0 } of splits) {
    while (counts.length <= source) counts.push(0);
    counts[source]! += 1;
  }
  return counts;
}

export function taskCount({ input }: Stage, { sources, partitions }: PlannedInput): number {
  switch (input.type) {
    case "splits":
      return sources[input.source ?? 0] ?? 0;
    case "splitSample": {
      const wanted = Math.max(sampleTasksMin, sampleTasksPerPartition * partitions);
      return Math.min(input.tasksMax, wanted, sources[input.source ?? 0] ?? 0);
    }
    case "shuffle":
      return partitions;
    case "exchanges":
      return input.tasks === "one" ? 1 : Math.min(input.tasksMax ?? partitions, partitions);
  }
}

/** Which split a task reads; those of a sample are spread evenly. `undefined` for a task that reads no files. */
export function splitIndexOf(stage: Stage, task: number, planned: PlannedInput): number | undefined {
  const { input } = stage;
  if (input.type === "shuffle" || input.type === "exchanges") return undefined;
  const source = input.source ?? 0;
  let first = 0;
  for (let earlier = 0; earlier < source; earlier++) first += planned.sources[earlier] ?? 0;
  return first + Math.floor((task * (planned.sources[source] ?? 0)) / taskCount(stage, planned));
}

/** How many records each task of a sample takes; 0 for other stages. */
export function sampleRecordsPerTask(stage: Stage, planned: PlannedInput): number {
  const { output } = stage;
  if (output.type !== "boundaries") return 0;
  return Math.ceil(output.sampleRecordsMax / Math.min(taskCount(stage, planned), sampleSharesMax));
}

/** Returns the exchanges that a stage reads, side values first. */
export function readsOf({ input, values = [] }: Stage): readonly StageRead[] {
  if (input.type === "shuffle") return [{ from: [{ stage: input.from, exchange: 0 }] }];
  return input.type === "exchanges" ? [...values, ...input.reads] : values;
}

/** Returns the number of partitions in a segment of this stage, over all its exchanges. */
export function segmentPartitions({ output }: Stage, partitions: number): number {
  return output.type === "shuffle"
    ? firstPartitionOf(output.exchanges ?? [all], Number.POSITIVE_INFINITY, partitions)
    : 0;
}

/** Returns the index of an exchange's first partition in a segment of this stage. */
export function exchangeStart({ output }: Stage, exchange: number, partitions: number): number {
  return output.type === "shuffle" ? firstPartitionOf(output.exchanges ?? [all], exchange, partitions) : 0;
}

const all: Exchange = { partitions: "all" };

function firstPartitionOf(exchanges: readonly Exchange[], exchange: number, partitions: number): number {
  return exchanges.slice(0, exchange).reduce((sum, each) => sum + partitionsOf(each, partitions), 0);
}

/** The error of a job with a stage that reads a skipped round of a loop. Such a plan is refused at its submission, but a stored one is not judged again. */
export function skippedSourceError({ name }: Stage): ErrorReport {
  const message = `A step needs the result of "${name}", but its loop ended before that round. Use the result of repeat() instead.`;
  return { code: "JOB_INVALID", message };
}

export function partitionsOf(exchange: Exchange, partitions: number): number {
  return exchange.partitions === "one" ? 1 : partitions;
}
