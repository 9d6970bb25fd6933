/** The `Aggregator` interface, and `defineAggregator` for custom ones. */

import { FanfoldError } from "../errors/fanfold-error.js";
import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { copyOf } from "../values/copy-of.js";

/**
 * Computes one result from the values of a key. For each key, the engine calls `initial`, then `add` for each
 * value, and then `finish` once. Make your own with `defineAggregator`.
 */
export interface Aggregator<in V, out R> {
  /** Identifies a built-in aggregator, so that the engine can choose a faster implementation. */
  readonly kind: AggregatorKind;
  readonly initial: (room?: AggregatorRoom) => unknown;
  /** Returns the new state, which may be the old one changed in place. */
  readonly add: (state: never, value: V) => unknown;
  readonly finish: (state: never) => R;
  /**
   * Adds a summary of many numbers and returns the new state. Absent if the aggregator needs the individual
   * values.
   */
  readonly addNumbers?: (state: never, numbers: NumberSummary) => unknown;
  /** Returns a state as plain data, which a map task sends in place of the values. It is absent if the state is already plain data. */
  readonly save?: (state: never) => unknown;
  /** Merges a saved state, whose values come later in the input, and returns the new state. */
  readonly merge?: (state: never, saved: never) => unknown;
  /**
   * The arguments and functions that affect the state. If they differ when a job is resumed, its map tasks
   * run again.
   */
  readonly args?: readonly unknown[];
  /**
   * Whether the planner may count in two groupings. The bundles of earlier releases lack it, and so keep the steps
   * that their stored plans name.
   */
  readonly isSpread?: true;
  /** The field or function by which the aggregator ranks values. */
  readonly rank?: string | ((value: never) => unknown) | undefined;
}

/** Storage that the engine lends to aggregators whose state may not fit in memory. */
export interface AggregatorRoom {
  /** Returns a set of primitives that spills to disk. Its size may be read once per `finish`. */
  set(): { add(value: unknown): void; readonly size: number };
  /**
   * Returns a list of numbers that spills to disk. `atRanks` returns the numbers at the given positions of
   * the sorted list, and may be called once per `finish`.
   */
  numbers(): { add(value: number): void; atRanks(ranks: readonly number[]): readonly number[] };
  /**
   * Returns a table of counts that spills to disk. `totals` gives at least the values that were added since its last call, and may
   * be called once per `finish`.
   */
  counts(): { add(value: unknown, count: number): void; totals(): Iterable<readonly [unknown, number]> };
}

/** A summary of many numbers, which is enough for `sum`, `count`, `mean`, `min` and `max`. */
export interface NumberSummary {
  readonly count: number;
  /** The smallest number. It is `NaN` only if all numbers are `NaN`. */
  readonly least: number;
  readonly greatest: number;
  /** Numbers that add up to the exact sum. */
  readonly sum: readonly number[];
}

/** An aggregator whose result may be fed to it again, so that it can be a job's `combine`. */
export interface Combiner<V> extends Aggregator<V, V> {
  readonly combinable: true;
}

export type AggregatorKind =
  | "sum"
  | "count"
  | "countWhere"
  | "countPresent"
  | "countDistinct"
  | "approxDistinct"
  | "min"
  | "max"
  | "mean"
  | "median"
  | "percentile"
  | "mode"
  | "variance"
  | "stddev"
  | "corr"
  | "quantiles"
  | "first"
  | "last"
  | "collect"
  | "distinct"
  | "topK"
  | "maxBy"
  | "minBy"
  | "pivot"
  | "describe"
  | "all"
  | "own";

/** An object with a field `F` of type `T`. */
export type WithField<F extends string, T> = { readonly [N in F]: T };

/** The names of the fields of `T` whose values are `V` or missing. */
export type FieldOf<T, V = unknown> = keyof { [N in keyof T as T[N] extends V | Missing ? N : never]: 1 } &
  string;

/**
 * A field or a function that gives a `V` for each `T`. A group has at least one value, so its mean is then never missing.
 */
export type AlwaysOf<T, V> =
  NoInfer<keyof { [N in keyof T as T[N] extends V ? N : never]: 1 } & string> | ((value: T) => V);

/**
 * The field `F` of rows with an index signature, which do not extend `WithField`. An overload with it has a third type
 * parameter, so that a call with two type arguments does not choose it.
 */
export type UntypedField<T, F> = F & NoInfer<string extends keyof T ? unknown : never>;

/** Aggregators skip these values, as SQL skips NULL. */
export type Missing = null | undefined;

/** The functions of a custom aggregator. The state `S` must be plain data. */
export interface AggregatorDefinition<V, S, R> {
  /** Returns a new, empty state. */
  readonly initial: () => S;
  /** Returns the state after one more value. It may change `state` and return it. */
  readonly add: (state: S, value: V) => S;
  /** Returns the state for the values of `state` followed by those of `later`. With it, map tasks aggregate before the shuffle. */
  readonly merge?: (state: S, later: S) => S;
  /** Returns the result. Default: the state. */
  readonly finish?: (state: S) => R;
}

const options: OptionNames<AggregatorDefinition<never, never, unknown>> = {
  initial: ["init", "zero", "create"],
  add: ["update", "reduce"],
  merge: ["combine"],
  finish: ["result", "finalize"],
};

/**
 * Creates an aggregator from your own functions. It works wherever a built-in one does, except as a combiner.
 *
 * @throws `JOB_INVALID` if a function is missing or `async`.
 * @example
 * export const product = defineAggregator({
 *   initial: () => 1,
 *   add: (state, value: number) => state * value,
 *   merge: (state, later) => state * later,
 * });
 */
export function defineAggregator<V, S, R = S>(definition: AggregatorDefinition<V, S, R>): Aggregator<V, R> {
  checkOptions("defineAggregator", definition ?? {}, options);
  for (const name of ["initial", "add", "merge", "finish"] as const) {
    const given: unknown = definition?.[name];
    if (given === undefined && (name === "merge" || name === "finish")) continue;
    if (typeof given !== "function" || isAsyncFunction(given))
      throw new FanfoldError("JOB_INVALID", `defineAggregator: ${name} must be a function that is not async`);
  }
  const { initial, add, merge, finish = (state: S): R => state as unknown as R } = definition;
  return {
    kind: "own",
    args: [initial, add, merge],
    initial: () => initial(),
    // `add` gets a copy, because it may keep or modify the value. Other aggregators get the same value, and
    // an earlier function may reuse it.
    add: (state: S, value) => returned("add", state, add(state, copyOf(value))),
    ...{ addUncopied: (state: S, value: V) => returned("add", state, add(state, value)) },
    finish: (state: S) => finish(state),
    ...(merge && { merge: (state: S, later: S) => returned("merge", state, merge(state, later)) }),
  };
}

/**
 * Returns the new state, and throws if the user's function returned none. A function that changes its state
 * and forgets to return it would lose all earlier values.
 */
function returned<S>(name: string, before: S, after: S): S {
  if (after !== undefined || before === undefined) return after;
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `${name} of an aggregator returned undefined; it must return the state`,
    {
      details: { retry: "never" },
    },
  );
}

export function isAsyncFunction(given: unknown): boolean {
  return typeof given === "function" && Object.prototype.toString.call(given).startsWith("[object Async");
}
