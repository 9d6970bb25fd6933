/**
 * Chooses how a task's records are processed, from its program alone: which steps a kernel does on the bytes,
 * and which ones call functions with values. Data may force a task from a fast path to its fallback (a value
 * that is not a number, a line that is too long for a kernel), but never the other way. `explain` shows the
 * path.
 */
import { type Aggregator, type AnyJob, isIdentity } from "@fanfold/job";
import { combineOf, numericFoldOf } from "../aggregate/combine-groups.js";
import { compiledAggregator } from "../aggregate/compiled-aggregator.js";
import { foldOf } from "../aggregate/hash-aggregation.js";
import { partialAggregatorOf } from "../aggregate/partial-aggregation.js";
import { type Program, programOfJob, type ReduceProgram, type Shuffle } from "../program/program.js";
import { type KernelPath, kernelPathOf, type Obstacle } from "./map-path.js";

export type MapPath =
  | KernelPath
  /** `map` is called with each record. */
  | { readonly kind: "records" };

export interface RecordPath {
  readonly map: MapPath;
  /**
   * The content of a map task's buffer. `numbers`: one or two aggregated numbers per key. `pairs`: all
   * emitted pairs. `nothing`: there is no shuffle, so map tasks write the output directly.
   */
  readonly collect: "numbers" | "pairs" | "nothing";
  /**
   * The work of reduce tasks: aggregate numbers in a kernel; pass pairs on undecoded; or call `reduce` with
   * each key.
   */
  readonly reduce: "numbers" | "undecoded" | "groups" | "nothing";
  /** The reason why the job has no faster path. */
  readonly obstacle: Obstacle | undefined;
}

export interface PathOptions {
  readonly skipBadRecords?: number | undefined;
}

/** Returns how both the map tasks and the reduce tasks of a job process their records. */
export function recordPathOf(job: AnyJob, options: PathOptions = {}): RecordPath {
  const maps = taskPathOf(programOfJob(job, "map"), options);
  const { reduce, obstacle = maps.obstacle } = taskPathOf(programOfJob(job, "reduce"), options);
  return { ...maps, reduce, obstacle };
}

export function taskPathOf(program: Program, { skipBadRecords = 0 }: PathOptions = {}): RecordPath {
  const found = program.kind === "map" ? kernelPathOf(program) : undefined;
  const [map, obstacle] = typeof found === "object" ? [found] : [{ kind: "records" } as const, found];
  const collect = collectOf(program.exchanges[0]);
  const reduce = program.kind === "reduce" ? reducePathOf(program) : "nothing";
  if (skipBadRecords === 0) return { map, collect, reduce, obstacle };
  const isSlowed = map.kind !== "records" || reduce === "numbers" || reduce === "undecoded";
  return {
    map: { kind: "records" },
    collect,
    reduce: reduce === "nothing" ? "nothing" : "groups",
    obstacle: isSlowed ? "skipping" : obstacle,
  };
}

export function collectOf(shuffle: Shuffle | undefined): RecordPath["collect"] {
  if (shuffle === undefined) return "nothing";
  return numericFoldOf(combineOf(shuffle)) === undefined ? "pairs" : "numbers";
}

function reducePathOf({ shuffle, outputs }: ReduceProgram): RecordPath["reduce"] {
  const { reduce, groupBy } = shuffle;
  if (reduce === undefined) return outputs.main === undefined ? "groups" : "nothing";
  if (groupBy !== undefined) return "groups";
  const takesBytes = outputs.main?.kind === "textLines" || outputs.main?.kind === "fixedRecords";
  if (isIdentity(reduce)) return takesBytes ? "undecoded" : "groups";
  if (typeof reduce !== "object" || shuffle.merges === true || getsSums(shuffle)) return "groups";
  return foldOf(aggregatorOf(shuffle)) === undefined ? "groups" : "numbers";
}

/** Returns the aggregator that takes the values or partial results of a shuffle. */
export function aggregatorOf(shuffle: Shuffle): Aggregator<unknown, unknown> {
  return partialAggregatorOf(shuffle) ?? compiledAggregator(shuffle.reduce as Aggregator<unknown, unknown>);
}

/** Returns whether map tasks combine values with `sum()`, but the reducer is something other than a sum. */
export function getsSums({ combine, reduce }: Shuffle): boolean {
  return kindOf(combine) === "sum" && kindOf(reduce) !== "sum";
}

function kindOf(fold: unknown): unknown {
  return typeof fold === "object" ? (fold as { readonly kind?: unknown }).kind : undefined;
}
