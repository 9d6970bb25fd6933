/**
 * `quantiles`: exact counts while the values are few, and then DDSketch (Masson, Rim and Lee, 2019), which counts in buckets whose bounds grow
 * geometrically. Buckets are never collapsed, so the result is the same however the input is split; a million-fold range of values takes 700 of them.
 */

import { FanfoldError } from "../errors/fanfold-error.js";
import { warnJob } from "../job-warnings.js";
import { isMissing, isNumeric } from "../values/key-order.js";
import type { Aggregator, AlwaysOf, FieldOf, Missing, WithField } from "./aggregator.js";
import { notNumeric } from "./aggregators.js";
import { ofField, type Taken } from "./composition.js";
import { refuseSurplus } from "./surplus-arguments.js";

const relativeError = 0.01;
const growth = (1 + relativeError) / (1 - relativeError);
const logGrowth = Math.log(growth);
/**
 * An offset that makes the bucket number of every positive double positive, so that bucket numbers have the
 * order of the values.
 */
const bucketOffset = 40_000;
/** The most distinct values that are counted one by one. */
const exactMax = 4096;
/** An estimate gets advice if its error may exceed this share of the spread. */
const coarseShare = 0.1;

interface Sketch {
  /** The counts by value while `isExact`, and then by bucket. */
  counts: Map<number, number>;
  isExact: boolean;
  least: number;
  greatest: number;
}

/** One number for each of the ranks `Q`. */
export type Quantiles<Q extends readonly number[], N = number> = { -readonly [I in keyof Q]: N };

/**
 * Finds quantiles: for each rank from 0 to 1, the smallest value that at least this share of the values
 * does not exceed (SQL's `percentile_disc`). The results are exact for up to 4,096 distinct values. Beyond that, each is within 1 % of the
 * true value, and 0 and 1 give the exact extremes. Missing values and `NaN` are skipped, and each quantile of no values is `undefined`. The result
 * does not depend on the order of the values.
 *
 * @throws `JOB_INVALID` for a rank outside 0 to 1.
 *
 * @example
 * sales.total("result", quantiles("price", [0.5, 1]))
 * // [5, 8]
 */
export function quantiles<const Q extends readonly number[]>(
  ranks: Q,
): Aggregator<number | bigint | Missing, Quantiles<Q>>;
export function quantiles<V, const Q extends readonly number[]>(
  of: AlwaysOf<V, number | bigint>,
  ranks: Q,
): Aggregator<V, Quantiles<Q>>;
export function quantiles<V, const Q extends readonly number[]>(
  of: NoInfer<FieldOf<V, number | bigint>> | ((value: V) => number | bigint | Missing),
  ranks: Q,
): Aggregator<V, Quantiles<Q, number | undefined>>;
export function quantiles<F extends string, const Q extends readonly number[]>(
  field: F,
  ranks: Q,
): Aggregator<WithField<F, number | bigint | Missing>, Quantiles<Q>>;
export function quantiles(...given: readonly unknown[]): Aggregator<never, unknown> {
  const ranks = given.at(-1) as readonly number[];
  if (
    !Array.isArray(ranks) ||
    ranks.length === 0 ||
    !ranks.every((rank) => typeof rank === "number" && rank >= 0 && rank <= 1)
  )
    throw new FanfoldError(
      "JOB_INVALID",
      'quantiles: the last argument must be a list of ranks from 0 to 1, as in quantiles("price", [0.5, 0.9])',
    );
  const of = given.length > 1 ? (given[0] as Taken) : undefined;
  refuseSurplus("quantiles", given.slice(1, -1));
  return sketchOf(of, ranks);
}

function sketchOf(of: Taken | undefined, ranks: readonly number[]): Aggregator<never, unknown> {
  return ofField(of, {
    kind: "quantiles",
    args: [exactMax],
    initial: (): Sketch => ({
      counts: new Map(),
      isExact: true,
      least: Number.POSITIVE_INFINITY,
      greatest: Number.NEGATIVE_INFINITY,
    }),
    add: (sketch: Sketch, value: unknown) => {
      if (isMissing(value) || Number.isNaN(value)) return sketch;
      if (!isNumeric(value)) throw notNumeric("quantiles", value);
      const number = Number(value) + 0;
      addValue(sketch, number, 1);
      return extended(sketch, number, number);
    },
    merge: (sketch: Sketch, later: Sketch) => {
      if (sketch.isExact && !later.isExact) makeBuckets(sketch);
      for (const [key, times] of later.counts) (later.isExact ? addValue : count)(sketch, key, times);
      return extended(sketch, later.least, later.greatest);
    },
    finish: (sketch: Sketch) => {
      const keys = Float64Array.from(sketch.counts.keys()).sort();
      return ranks.map((rank) => quantileOf(sketch, keys, rank));
    },
  });
}

function count({ counts }: Sketch, key: number, times: number): void {
  counts.set(key, (counts.get(key) ?? 0) + times);
}

function addValue(sketch: Sketch, value: number, times: number): void {
  count(sketch, sketch.isExact ? value : bucketOf(value), times);
  if (sketch.isExact && sketch.counts.size > exactMax) makeBuckets(sketch);
}

function makeBuckets(sketch: Sketch): void {
  const { counts } = sketch;
  sketch.counts = new Map();
  sketch.isExact = false;
  for (const [value, times] of counts) count(sketch, bucketOf(value), times);
}

function extended(sketch: Sketch, least: number, greatest: number): Sketch {
  sketch.least = Math.min(sketch.least, least);
  sketch.greatest = Math.max(sketch.greatest, greatest);
  return sketch;
}

function bucketOf(value: number): number {
  return value === 0
    ? 0
    : Math.sign(value) * (Math.ceil(Math.log(Math.abs(value)) / logGrowth) + bucketOffset);
}

/** @param keys the keys of the counts, in order */
function quantileOf(
  { counts, isExact, least, greatest }: Sketch,
  keys: Float64Array,
  rank: number,
): number | undefined {
  let total = 0;
  for (const times of counts.values()) total += times;
  if (total === 0) return undefined;
  // Allow for rounding errors: 0.07 * 100 is slightly more than 7.
  let left = Math.ceil(rank * total * (1 - Number.EPSILON));
  if (left <= 1 || left >= total) return left <= 1 ? least : greatest;
  const key = keys.find((each) => {
    left -= counts.get(each)!;
    return left <= 0;
  })!;
  if (isExact) return key;
  const middle = Math.sign(key) * growth ** (Math.abs(key) - bucketOffset - 1) * (1 + relativeError);
  if (relativeError * Math.abs(middle) > coarseShare * (greatest - least))
    warnJob({
      code: "ESTIMATE_COARSE",
      topic: "quantiles",
      text: `With more than ${exactMax} distinct values, quantiles() is exact only to 1 % of a value, which cannot tell apart values from ${least} to ${greatest}. Use percentile(), or subtract an offset.`,
    });
  return Math.max(least, Math.min(greatest, middle));
}
