/** Aggregators that compare values: `min`, `max`, `topK`, `minBy` and `maxBy`. All of them use the order of keys. */

import { FanfoldError } from "../errors/fanfold-error.js";
import { warnJob } from "../job-warnings.js";
import { copyOf } from "../values/copy-of.js";
import type { Key, StepKey } from "../values/key.js";
import { compareKeys, isMissing, isNumeric, keyTypeOf } from "../values/key-order.js";
import { isDateObject } from "../values/realms.js";
import type { Aggregator, Combiner, FieldOf, Missing, UntypedField, WithField } from "./aggregator.js";
import { checkTaken, ofField, type Taken, takenOf } from "./composition.js";
import type { Takes } from "./row-results.js";
import { refuseSurplus } from "./surplus-arguments.js";

/** The usual types of values that are compared. Booleans, bytes and tuples have the order of keys too. */
export type Ordered = number | bigint | string | Date;

/**
 * Finds the smallest value, or the smallest of a part of each. Missing values are skipped, the first value wins a tie, and the
 * result is `NaN` only if all values are. Without an argument, it can be a combiner. Values are ordered like keys, except that
 * numbers and bigints are ordered together. Objects cannot be ordered.
 *
 * @example
 * sales.total("result", min("price"))
 * // 2
 */
export function min<V extends StepKey | undefined = number>(): Combiner<V>;
export function min(): Combiner<number>;
export function min<V, R extends StepKey | undefined>(of: (value: V) => R): Aggregator<V, R>;
export function min<F extends string, T, _Inferred>(field: UntypedField<T, F>): Aggregator<T, T[F & keyof T]>;
export function min<
  F extends string,
  T extends Partial<WithField<F, StepKey | undefined>> = WithField<F, number>,
>(field: F): Aggregator<T, T[F]> & Takes<"extreme", F>;
export function min(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  refuseSurplus("min", surplus);
  return ofField(of, extreme("min"));
}

/**
 * Finds the largest value, or the largest of a part of each. Missing values are skipped, the first value wins a tie, and the result
 * is `NaN` only if all values are. Without an argument, it can be a combiner. Values are ordered like keys, except that numbers and
 * bigints are ordered together. Objects cannot be ordered.
 *
 * @example
 * sales.total("result", max("price"))
 * // 8
 */
export function max<V extends StepKey | undefined = number>(): Combiner<V>;
export function max(): Combiner<number>;
export function max<V, R extends StepKey | undefined>(of: (value: V) => R): Aggregator<V, R>;
export function max<F extends string, T, _Inferred>(field: UntypedField<T, F>): Aggregator<T, T[F & keyof T]>;
export function max<
  F extends string,
  T extends Partial<WithField<F, StepKey | undefined>> = WithField<F, number>,
>(field: F): Aggregator<T, T[F]> & Takes<"extreme", F>;
export function max(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  refuseSurplus("max", surplus);
  return ofField(of, extreme("max"));
}

function extreme(kind: "min" | "max"): Combiner<unknown> {
  const sign = kind === "min" ? -1 : 1;
  const add = (best: unknown, value: unknown): unknown => {
    // If all values are missing, the result is `null` if at least one of them was `null`.
    if (isMissing(value)) return best === undefined ? value : best;
    if (typeof value === "object" || typeof value === "function") checkOrdered(value, kind);
    return isMissing(best) || beats(value as Key, best as Key, kind, sign) ? copyOf(value) : best;
  };
  return {
    kind,
    combinable: true,
    initial: () => undefined,
    add,
    addNumbers: (best, { least, greatest }) => add(best, kind === "min" ? least : greatest),
    merge: add,
    finish: (best) => best,
  };
}

/**
 * Whether `value` replaces `best`. `NaN` and invalid dates lose against every other value, in both
 * directions.
 */
function beats(value: Key, best: Key, kind: string, sign: number): boolean {
  if (typeof value === "number" && typeof best === "number")
    return (sign > 0 ? value > best : value < best) || (Number.isNaN(best) && !Number.isNaN(value));
  if (isUnordered(value)) return false;
  if (isUnordered(best)) return true;
  if (keyTypeOf(value) !== keyTypeOf(best) && !areNumbers(value, best)) {
    const types = [keyTypeOf(value), keyTypeOf(best)].sort().join(" and ");
    const text = `${kind}() compares values of types ${types}, which are ordered by type and not by value. Convert them to one type.`;
    warnJob({ code: "TYPES_MIXED", topic: `types of ${kind}`, text });
  }
  return sign * compareKeys(value, best) > 0;
}

function isUnordered(value: Key): boolean {
  return Number.isNaN(isDateObject(value) ? value.getTime() : value);
}

/**
 * Throws if a value cannot be ordered. Only the first part of a tuple must have an order, so that
 * `[day, row]` finds the latest row. Objects in later parts tie.
 */
export function checkOrdered(value: unknown, kind: string): void {
  const type = keyTypeOf(value);
  if (type === "tuple") checkOrdered((value as readonly unknown[])[0], kind);
  if (type !== undefined) return;
  const advice =
    kind === "topK"
      ? "specify what to order by: topK(k, (value) => …)"
      : `specify a field, as in ${kind}("price")`;
  throw new FanfoldError("USER_CODE_FAILED", `${kind}() cannot order objects; ${advice}`);
}

type Ranked = readonly [rank: Key, value: unknown];

/**
 * Keeps the `k` largest values, largest first; the earlier value wins a tie. With `by`, a field or a
 * function, values are ranked by it. Values with a missing rank are skipped, and `NaN` ranks lowest. Only `k`
 * values are kept in memory.
 *
 * @example
 * sales.map((sale) => sale.price).total("result", topK(2))
 * // [8, 5]
 */
export function topK<V extends StepKey | undefined>(k: number): Aggregator<V, V[]>;
export function topK<V>(
  k: number,
  by: NoInfer<FieldOf<V, StepKey>> | ((value: V) => StepKey | Missing),
): Aggregator<V, V[]>;
export function topK(k: number, by?: Taken, ...surplus: unknown[]): Aggregator<never, unknown[]> {
  if (!Number.isSafeInteger(k) || k < 1) {
    throw new FanfoldError("JOB_INVALID", `topK(${String(k)}): k must be a whole number of at least 1`);
  }
  checkTaken("topK", by);
  const rankOf = typeof by === "string" ? (value: Readonly<Record<string, unknown>>) => value?.[by] : by;
  const fits = (top: readonly Ranked[], rank: Key): boolean =>
    top.length < k || beats(rank, top[k - 1]![0], "topK", 1);
  refuseSurplus("topK", surplus);
  return {
    kind: "topK",
    args: [k, by],
    rank: by,
    initial: () => [],
    add: (top: Ranked[], value) => {
      const rank = (rankOf === undefined ? value : rankOf(value)) as Key | undefined;
      if (isMissing(rank)) return top;
      if (typeof rank === "object" || typeof rank === "function") checkOrdered(rank, "topK");
      if (fits(top, rank)) insertRanked(top, [copyOf(rank), copyOf(value)], k);
      return top;
    },
    merge: (top: Ranked[], later: readonly Ranked[]) => {
      for (const entry of later) if (fits(top, entry[0])) insertRanked(top, entry, k);
      return top;
    },
    finish: (top: readonly Ranked[]) => top.map(([, value]) => value),
  };
}

function insertRanked(top: Ranked[], entry: Ranked, k: number): void {
  let low = 0;
  let high = top.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (beats(entry[0], top[middle]![0], "topK", 1)) high = middle;
    else low = middle + 1;
  }
  top.splice(low, 0, entry);
  if (top.length > k) top.pop();
}

/**
 * Finds the row with the largest key, which is a field or a function. Missing keys are skipped, and the
 * earlier row wins a tie.
 *
 * @example
 * sales.total("result", maxBy("price"))
 * // { shop: "a", day: 2, price: 8 }
 */
export function maxBy<V>(
  key: NoInfer<FieldOf<V, StepKey>> | ((value: V) => StepKey | Missing),
): Aggregator<V, V | undefined>;
export function maxBy<V>(
  key: NoInfer<FieldOf<V, StepKey>> | ((value: V) => StepKey | Missing),
  ...surplus: unknown[]
): Aggregator<V, V | undefined> {
  refuseSurplus("maxBy", surplus);
  return extremeBy("maxBy", key);
}

/**
 * Finds the row with the smallest key, which is a field or a function. Missing keys are skipped, and the
 * earlier row wins a tie.
 *
 * @example
 * sales.total("result", minBy("price"))
 * // { shop: "a", day: 1, price: 2 }
 */
export function minBy<V>(
  key: NoInfer<FieldOf<V, StepKey>> | ((value: V) => StepKey | Missing),
): Aggregator<V, V | undefined>;
export function minBy<V>(
  key: NoInfer<FieldOf<V, StepKey>> | ((value: V) => StepKey | Missing),
  ...surplus: unknown[]
): Aggregator<V, V | undefined> {
  refuseSurplus("minBy", surplus);
  return extremeBy("minBy", key);
}

function extremeBy<V>(kind: "minBy" | "maxBy", key: Taken): Aggregator<V, V | undefined> {
  checkTaken(kind, key ?? null);
  const sign = kind === "minBy" ? -1 : 1;
  const wins = (rank: Key, best: Ranked | undefined): boolean =>
    best === undefined || beats(rank, best[0], kind, sign);
  return {
    kind,
    args: [key],
    rank: key,
    initial: () => undefined,
    add: (best: Ranked | undefined, value) => {
      const rank = (typeof key === "string" ? takenOf(value, key) : key(value as never)) as Key | undefined;
      if (isMissing(rank)) return best;
      if (typeof rank === "object" || typeof rank === "function") checkOrdered(rank, kind);
      return wins(rank, best) ? [copyOf(rank), copyOf(value)] : best;
    },
    merge: (best: Ranked | undefined, later: Ranked | undefined) =>
      later !== undefined && wins(later[0], best) ? later : best,
    finish: (best: Ranked | undefined) => best?.[1] as V | undefined,
  };
}

/** Whether two values of different types are still compared by value. */
function areNumbers(a: Key, b: Key): boolean {
  return (isNumeric(a) && isNumeric(b)) || [keyTypeOf(a), keyTypeOf(b)].sort().join() === "Decimal,number";
}
