/**
 * `variance`, `stddev` and `corr`. The textbook formula n·Σxy − Σx·Σy cancels nearly all digits of values such as 1e9 + 0.1, and a running
 * mean depends on the order of the values. So the sums and the formula are computed without rounding, which has neither fault.
 */

import { FanfoldError } from "../errors/fanfold-error.js";
import { isMissing } from "../values/key-order.js";
import type { Aggregator, FieldOf, Missing, WithField } from "./aggregator.js";
import { notNumeric } from "./aggregators.js";
import { ofField, type RowAggregator, type Taken, takenOf, thrownInField } from "./composition.js";
import { ExactSum } from "./exact-sum.js";
import { refuseSurplus } from "./surplus-arguments.js";

type Numeric = number | bigint;

/** Splits a double into two halves whose products are exact (Dekker, 1971). */
const splitter = 2 ** 27 + 1;

/**
 * Adds the rounded product `a * b` to `high`, and its rounding error to `low`. Two sums are used because a
 * single `ExactSum` would often need its slow bigint path.
 */
function addProduct(high: ExactSum, low: ExactSum, a: number, b: number): void {
  const product = a * b;
  const aHigh = splitter * a - (splitter * a - a);
  const bHigh = splitter * b - (splitter * b - b);
  const aLow = a - aHigh;
  const bLow = b - bHigh;
  high.add(product);
  low.add(aLow * bLow - (product - aHigh * bHigh - aLow * bHigh - aHigh * bLow));
}

interface Moments {
  count: number;
  /** The sums Σx and Σx², the latter in two parts. For `corr`, the same sums of y follow, and then Σxy in two parts. */
  readonly sums: readonly ExactSum[];
}

type SavedMoments = readonly [count: number, ...sums: (readonly number[])[]];

const [ofX, ofY, ofPairs] = [0, 3, 6];

function summing(length: number): Pick<Aggregator<never, unknown>, "initial" | "save" | "merge"> {
  return {
    initial: (): Moments => {
      const sums: ExactSum[] = [];
      while (sums.length < length) sums.push(new ExactSum());
      return { count: 0, sums };
    },
    save: ({ count, sums }: Moments): SavedMoments => [count, ...sums.map((sum) => sum.parts())],
    merge: (moments: Moments, [count, ...sums]: SavedMoments) => {
      moments.count += count;
      for (const [index, parts] of sums.entries()) for (const part of parts) moments.sums[index]!.add(part);
      return moments;
    },
  };
}

function addValue({ sums }: Moments, at: number, value: number): void {
  sums[at]!.add(value);
  addProduct(sums[at + 1]!, sums[at + 2]!, value, value);
}

/** Returns n·Σab − Σa·Σb, rounded once. The arguments are indexes into `sums`. */
function spreadOf({ count, sums }: Moments, a: number, b: number, products: number): number {
  const total = new ExactSum();
  for (const part of [...sums[products]!.parts(), ...sums[products + 1]!.parts()])
    addProduct(total, total, count, part);
  for (const left of sums[a]!.parts())
    for (const right of sums[b]!.parts()) addProduct(total, total, -left, right);
  return total.value;
}

/**
 * Returns n·Σx² − (Σx)², but at least 0. A square that underflows is not exact, and could make the result
 * negative.
 */
function ownSpreadOf(moments: Moments, at: number): number {
  return Math.max(0, spreadOf(moments, at, at, at + 1));
}

export function numberOf(value: unknown, kind: string): number {
  if (typeof value === "number") return value;
  if (typeof value === "bigint") return Number(value);
  throw notNumeric(kind, value);
}

function spread(kind: "variance" | "stddev"): Aggregator<never, number | undefined> {
  return {
    kind,
    ...summing(ofY),
    add: (moments: Moments, value) => {
      if (isMissing(value)) return moments;
      addValue(moments, ofX, numberOf(value, kind));
      moments.count += 1;
      return moments;
    },
    finish: (moments: Moments) => {
      const { count } = moments;
      if (count < 2) return undefined;
      const result = ownSpreadOf(moments, ofX) / (count * (count - 1));
      return kind === "variance" ? result : Math.sqrt(result);
    },
  };
}

/**
 * Computes the variance of a sample, like SQL's `var_samp`, from exact sums of the values as doubles. Missing
 * values are skipped. The result is `undefined` for fewer than two values, and `NaN` if their squares overflow.
 *
 * @example
 * sales.total("result", variance("price"))
 * // 9
 */
export function variance(): Aggregator<Numeric | Missing, number | undefined>;
export function variance<V>(
  of: NoInfer<FieldOf<V, Numeric>> | ((value: V) => Numeric | Missing),
): Aggregator<V, number | undefined>;
export function variance<F extends string>(
  field: F,
): Aggregator<WithField<F, Numeric | Missing>, number | undefined>;
export function variance(of?: Taken, ...surplus: unknown[]): Aggregator<never, number | undefined> {
  refuseSurplus("variance", surplus);
  return ofField(of, spread("variance"));
}

/**
 * Computes the standard deviation of a sample, like SQL's `stddev_samp`. It is the square root of `variance`.
 *
 * @example
 * sales.total("result", stddev("price"))
 * // 3
 */
export function stddev(): Aggregator<Numeric | Missing, number | undefined>;
export function stddev<V>(
  of: NoInfer<FieldOf<V, Numeric>> | ((value: V) => Numeric | Missing),
): Aggregator<V, number | undefined>;
export function stddev<F extends string>(
  field: F,
): Aggregator<WithField<F, Numeric | Missing>, number | undefined>;
export function stddev(of?: Taken, ...surplus: unknown[]): Aggregator<never, number | undefined> {
  refuseSurplus("stddev", surplus);
  return ofField(of, spread("stddev"));
}

/**
 * Computes Pearson's correlation of two fields, from exact sums. Rows in which either is missing are skipped.
 * The result is `NaN` unless both fields vary.
 *
 * @example
 * sales.total("result", corr("day", "price")).map((r) => r.toFixed(3))
 * // "0.866"
 */
export function corr<V>(
  a: NoInfer<FieldOf<V, Numeric>>,
  b: NoInfer<FieldOf<V, Numeric>>,
): Aggregator<V, number>;
export function corr<F extends string>(a: F, b: F): Aggregator<WithField<F, Numeric | Missing>, number>;
export function corr(a: string, b: string, ...surplus: unknown[]): Aggregator<never, number> {
  if (typeof a !== "string" || typeof b !== "string")
    throw new FanfoldError("JOB_INVALID", 'corr: pass the names of two fields, as in corr("price", "units")');
  refuseSurplus("corr", surplus);
  const numberIn = (row: unknown, field: string): number | undefined => {
    const value = takenOf(row, field);
    try {
      return isMissing(value) ? undefined : numberOf(value, "corr");
    } catch (thrown) {
      throw thrownInField(thrown, field);
    }
  };
  const correlation: RowAggregator<number> = {
    kind: "corr",
    fields: [a, b],
    args: [a, b],
    ...summing(ofPairs + 2),
    add: (moments: Moments, row) => {
      const x = numberIn(row, a);
      const y = numberIn(row, b);
      if (x === undefined || y === undefined) return moments;
      addValue(moments, ofX, x);
      addValue(moments, ofY, y);
      addProduct(moments.sums[ofPairs]!, moments.sums[ofPairs + 1]!, x, y);
      moments.count += 1;
      return moments;
    },
    finish: (moments: Moments) => {
      const [x, y] = [ownSpreadOf(moments, ofX), ownSpreadOf(moments, ofY)];
      // A single square root gives exactly 1 for equal fields, but the product can overflow or underflow.
      const scale = x * y > 1e-300 && x * y < 1e300 ? Math.sqrt(x * y) : Math.sqrt(x) * Math.sqrt(y);
      return Math.max(-1, Math.min(1, spreadOf(moments, ofX, ofY, ofPairs) / scale));
    },
  };
  return correlation;
}
