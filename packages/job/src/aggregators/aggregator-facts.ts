/**
 * The properties of each kind of aggregator, by which the planner and the engine choose how to run it. A new
 * kind does not compile until it is listed here.
 */
import type { Aggregator, AggregatorKind } from "./aggregator.js";

export interface AggregatorFacts {
  /**
   * `ordered`: it orders its values or computes with them, so it cannot take decimals, which are text. `any`:
   * it only keeps values, counts them or compares them for equality.
   */
  readonly takes: "ordered" | "any";
  /**
   * `skipped`: a missing value leaves the state unchanged. `kept`: it is a value like any other, so there is
   * no warning if all values are missing. `other`: neither, as in `min`, whose result it is if there is no other.
   */
  readonly missing: "skipped" | "kept" | "other";
  /** The consequence of a field that no row has. */
  readonly noField: "error" | "warning";
  /**
   * `numbers`: a part of a `NumberSummary`, which the kernels must implement. `fixed`: it has a fixed size,
   * and `merge` never modifies a saved state. `custom`: the user's functions maintain it. `other`: anything else.
   */
  readonly state: "numbers" | "fixed" | "custom" | "other";
  /**
   * A `count` or a `number`, which decides the type of its column; one `value` of those that it takes; data
   * of `unbounded` size, which may be too large to store; or any `other` data.
   */
  readonly result: "count" | "number" | "value" | "unbounded" | "other";
}

const facts: Readonly<Record<AggregatorKind, AggregatorFacts>> = {
  sum: { takes: "ordered", missing: "skipped", noField: "error", state: "numbers", result: "other" },
  count: { takes: "any", missing: "kept", noField: "error", state: "numbers", result: "count" },
  countWhere: { takes: "any", missing: "kept", noField: "error", state: "fixed", result: "count" },
  countPresent: { takes: "any", missing: "skipped", noField: "error", state: "fixed", result: "count" },
  countDistinct: { takes: "any", missing: "skipped", noField: "error", state: "other", result: "count" },
  approxDistinct: { takes: "any", missing: "skipped", noField: "error", state: "other", result: "count" },
  min: { takes: "ordered", missing: "other", noField: "warning", state: "numbers", result: "value" },
  max: { takes: "ordered", missing: "other", noField: "warning", state: "numbers", result: "value" },
  mean: { takes: "ordered", missing: "skipped", noField: "error", state: "numbers", result: "number" },
  median: { takes: "ordered", missing: "skipped", noField: "error", state: "other", result: "number" },
  percentile: { takes: "ordered", missing: "skipped", noField: "error", state: "other", result: "number" },
  mode: { takes: "ordered", missing: "skipped", noField: "error", state: "other", result: "value" },
  variance: { takes: "ordered", missing: "skipped", noField: "error", state: "fixed", result: "number" },
  stddev: { takes: "ordered", missing: "skipped", noField: "error", state: "fixed", result: "number" },
  corr: { takes: "ordered", missing: "skipped", noField: "error", state: "fixed", result: "number" },
  quantiles: { takes: "ordered", missing: "skipped", noField: "error", state: "other", result: "other" },
  first: { takes: "any", missing: "kept", noField: "warning", state: "fixed", result: "value" },
  last: { takes: "any", missing: "kept", noField: "error", state: "fixed", result: "value" },
  collect: { takes: "any", missing: "kept", noField: "warning", state: "other", result: "unbounded" },
  distinct: { takes: "any", missing: "kept", noField: "warning", state: "other", result: "unbounded" },
  topK: { takes: "ordered", missing: "skipped", noField: "error", state: "other", result: "other" },
  maxBy: { takes: "ordered", missing: "skipped", noField: "error", state: "fixed", result: "other" },
  minBy: { takes: "ordered", missing: "skipped", noField: "error", state: "fixed", result: "other" },
  describe: { takes: "any", missing: "kept", noField: "error", state: "other", result: "other" },
  // The inner aggregator of `pivot` and the parts of `all` have facts of their own (see `partsWithin`).
  pivot: { takes: "any", missing: "skipped", noField: "error", state: "fixed", result: "unbounded" },
  all: { takes: "ordered", missing: "other", noField: "error", state: "other", result: "other" },
  own: { takes: "any", missing: "kept", noField: "error", state: "custom", result: "unbounded" },
};

/** Returns the facts of an aggregator's kind. A hand-written object of an unknown kind gets those of `all`. */
export function aggregatorFacts({ kind }: Aggregator<never, unknown>): AggregatorFacts {
  return Object.hasOwn(facts, kind) ? facts[kind] : facts.all;
}

const exactKinds: readonly AggregatorKind[] = [
  "sum",
  "count",
  "countWhere",
  "countPresent",
  "countDistinct",
  "approxDistinct",
  "min",
  "max",
  "mean",
  "median",
  "percentile",
  "mode",
  "first",
  "last",
  "collect",
  "distinct",
  "topK",
  "maxBy",
  "minBy",
  "pivot",
];

/** Whether the result is known to be the same wherever the values are divided among tasks. It ignores inner aggregators. */
export function mergesExactly({ kind }: Aggregator<never, unknown>): boolean {
  return exactKinds.includes(kind);
}
