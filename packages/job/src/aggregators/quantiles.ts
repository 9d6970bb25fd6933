/**
 * `quantiles`: DDSketch (Masson, Rim and Lee, 2019). Values are counted in buckets whose bounds grow geometrically. Buckets are never
 * collapsed, so the result is the same however the input is split; a million-fold range of values takes 700 of them.
 */

import { FanfoldError } from "../errors/fanfold-error.js";
import { warnJob } from "../job-warnings.js";
import { isMissing, isNumeric } from "../values/key-order.js";
import type { Aggregator, FieldOf, Missing, WithField } from "./aggregator.js";
import { notNumeric } from "./aggregators.js";
import { ofField, type Taken } from "./composition.js";
import { withSurplus } from "./surplus-arguments.js";

const relativeError = 0.01;
const growth = (1 + relativeError) / (1 - relativeError);
const logGrowth = Math.log(growth);
/**
 * An offset that makes the bucket number of every positive double positive, so that bucket numbers have the
 * order of the values.
 */
const bucketOffset = 40_000;
/** An estimate gets a warning if its error may exceed this share of the spread. Small groups often have little spread by chance. */
const coarse = { share: 0.1, valuesMin: 20 } as const;

/** The number of values in a bucket, and their value if they are all the same; otherwise `NaN`. */
type Bucket = [values: number, only: number];

interface Sketch {
  readonly counts: Map<number, Bucket>;
  least: number;
  greatest: number;
}

/** One number for each of the ranks `Q`. */
export type Quantiles<Q extends readonly number[]> = { -readonly [I in keyof Q]: number };

/**
 * Estimates quantiles: for each rank from 0 to 1, the smallest value that at least this share of the values
 * does not exceed (SQL's `percentile_disc`). Each result is within 1 % of the true value; 0 and 1 give the
 * exact extremes. Missing values and `NaN` are skipped, and the quantiles of no values are `NaN`. The result
 * does not depend on the order of the values.
 *
 * @throws `JOB_INVALID` for a rank outside 0 to 1.
 *
 * @example
 * sales.total("result", quantiles("price", [0.5, 1])).map((found) => found.map(Math.round))
 * // [5, 8]
 */
export function quantiles<const Q extends readonly number[]>(
  ranks: Q,
): Aggregator<number | bigint | Missing, Quantiles<Q>>;
export function quantiles<V, const Q extends readonly number[]>(
  of: NoInfer<FieldOf<V, number | bigint>> | ((value: V) => number | bigint | Missing),
  ranks: Q,
): Aggregator<V, Quantiles<Q>>;
export function quantiles<F extends string, const Q extends readonly number[]>(
  field: F,
  ranks: Q,
): Aggregator<WithField<F, number | bigint | Missing>, Quantiles<Q>>;
export function quantiles(...given: readonly unknown[]): Aggregator<never, readonly number[]> {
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
  return withSurplus("quantiles", given.slice(1, -1), sketchOf(of, ranks));
}

function sketchOf(of: Taken | undefined, ranks: readonly number[]): Aggregator<never, readonly number[]> {
  return ofField(of, {
    kind: "quantiles",
    initial: (): Sketch => ({
      counts: new Map(),
      least: Number.POSITIVE_INFINITY,
      greatest: Number.NEGATIVE_INFINITY,
    }),
    add: (sketch: Sketch, value: unknown) => {
      if (isMissing(value) || Number.isNaN(value)) return sketch;
      if (!isNumeric(value)) throw notNumeric("quantiles", value);
      const number = Number(value) + 0;
      count(sketch, bucketOf(number), 1, number);
      return extended(sketch, number, number);
    },
    merge: (sketch: Sketch, later: Sketch) => {
      for (const [bucket, [values, only]] of later.counts) count(sketch, bucket, values, only);
      return extended(sketch, later.least, later.greatest);
    },
    finish: (sketch: Sketch) => {
      const buckets = [...sketch.counts].sort(([a], [b]) => a - b);
      const found = ranks.map((rank) => quantileOf(sketch, buckets, rank));
      if (
        found.some((a) =>
          found.some((b) => a.isBlurred && b.isBlurred && a.value === b.value && a.position !== b.position),
        )
      )
        warnJob({
          code: "ESTIMATES_EQUAL",
          text: "quantiles() gives one estimate for several ranks, because it cannot tell apart values within 2 % of each other. Use percentile() for exact results.",
        });
      return found.map(({ value }) => value);
    },
  });
}

function count({ counts }: Sketch, bucket: number, values: number, only: number): void {
  const known = counts.get(bucket);
  if (known === undefined) counts.set(bucket, [values, only]);
  else {
    known[0] += values;
    if (known[1] !== only) known[1] = Number.NaN;
  }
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

interface Estimate {
  readonly value: number;
  /** The place of the true quantile among the sorted values. */
  readonly position?: number;
  /** Whether the estimate stands for different values, and no other warning has said so. */
  readonly isBlurred?: boolean;
}

function quantileOf(
  { least, greatest }: Sketch,
  buckets: readonly (readonly [number, Bucket])[],
  rank: number,
): Estimate {
  const total = buckets.reduce((sum, [, [values]]) => sum + values, 0);
  if (total === 0) return { value: Number.NaN };
  // Allow for rounding errors: 0.07 * 100 is slightly more than 7.
  const position = Math.ceil(rank * total * (1 - Number.EPSILON));
  if (position <= 1) return { value: least };
  let left = position;
  for (const [bucket, [values, only]] of position < total ? buckets : []) {
    left -= values;
    if (left > 0) continue;
    const middle = Math.sign(bucket) * growth ** (Math.abs(bucket) - bucketOffset - 1) * (1 + relativeError);
    const spread = greatest - least;
    const isCoarse =
      total >= coarse.valuesMin && spread > 0 && relativeError * Math.abs(middle) > coarse.share * spread;
    if (isCoarse)
      warnJob({
        code: "ESTIMATE_COARSE",
        topic: "quantiles",
        text: `quantiles() is exact only to 1 % of a value, which cannot tell apart values from ${least} to ${greatest}. Use percentile(), or subtract an offset.`,
      });
    const value = Math.max(least, Math.min(greatest, middle));
    return { value, position, isBlurred: !isCoarse && Number.isNaN(only) };
  }
  return { value: greatest };
}
