/**
 * The public types of pipelines. `Rows` is a collection of records, `Keyed` a collection of pairs that can be
 * grouped and joined, and `Value` a small result that functions can receive as a side input.
 *
 * These methods process no data. `plan` or a chain calls them to describe the steps, and the planner records the calls.
 */

import type { Aggregator, FieldOf } from "../aggregators/aggregator.js";
import type { FieldSummary } from "../aggregators/describing.js";
import type { PivotOf } from "../aggregators/row-results.js";
import type { AnyJob, OutputPair } from "../definition.js";
import type { ResourceNeeds } from "../resources.js";
import type { StepKey } from "../values/key.js";
import type { AsyncOptions, BatchOptions, CallContext } from "./async-steps.js";
import type { BranchRows, BranchTests, SplitBy, SplitOptions } from "./branches.js";
import type { Extended, Flat, NewNames, OfKnownFields, Renamed, StepOptions, Verdict } from "./flat-rows.js";
import type { Fitted, FittedRow, KeysNamed, NamedKeys } from "./grouped-rows.js";
import type { Joined, JoinKind } from "./joined-pairs.js";
import type { AsOfOptions, JoinFields, JoinOnKind, Prefixed, Where } from "./joined-rows.js";
import type { KeyField, KeyFields, KeyIn, KeysOf, Order } from "./key-fields.js";
import type { OutputSteps } from "./output-steps.js";
import type { Given, NoSides, Planned, planned, Sides, StepContext, Value } from "./planned.js";
import type { IfFieldsDiffer, IfVariants, Matched, United, Variants } from "./row-unions.js";
import type { CountingSteps, Runnable } from "./runnable.js";
import type { SummarySteps } from "./summary-steps.js";
import type { WindowFunction } from "./window-functions.js";

/**
 * The rows at some point of a pipeline. Steps without a name run in the same tasks as their neighbours. A named step
 * gathers rows from all tasks, and its name appears in progress reports, errors and `explain`.
 */
export interface Rows<T> extends Planned, Runnable<T>, CountingSteps, SummarySteps<T>, OutputSteps<T> {
  readonly [planned]: "rows";
  /**
   * Maps each row to a new row. `side` names values of earlier steps, which `f` gets as its second argument.
   *
   * @example
   * sales.map((sale, { top }) => (100 * sale.price) / top, { top: sales.total("top", max("price")) })
   * // 25, 62.5, 100
   */
  map<U, S extends Sides = NoSides>(
    f: (row: T, side: Given<S>, context: StepContext) => U,
    side?: S,
  ): Rows<U>;
  /**
   * Maps each row to any number of rows.
   *
   * @example
   * shops.flatMap((row) => [row.shop, row.town])
   * // "a", "Ulm", "b", "Graz"
   */
  flatMap<U, S extends Sides = NoSides>(
    f: (row: T, side: Given<S>, context: StepContext) => Iterable<U>,
    side?: S,
  ): Rows<U>;
  /**
   * Maps rows with a function that waits or is expensive, such as an API call. Limits apply to the whole job.
   * A job journals the results, so a failure does not repeat finished calls. Equal rows share one call; a script guarantees that only
   * with `cache`. Rows and results must be plain data; their order is kept.
   *
   * @example
   * shops.mapAsync("look up", async ({ town }) => town.toUpperCase(), { concurrency: 8, retries: 5 })
   * // "ULM", "GRAZ"
   */
  mapAsync<U, R = undefined, S extends Sides = NoSides, E = never>(
    name: string,
    f: (row: T, context: CallContext<R, Given<S>>) => U | PromiseLike<U>,
    options?: AsyncOptions<T, R, S, E>,
  ): Rows<U | NoInfer<E>>;
  /**
   * Works like `mapAsync`, but `f` gets up to `size` rows and returns one result for each, in the same order. If `f` begins with
   * `batch.sort(…)`, that is the sorted order; any other reordering in place causes a warning. A batch has rows of similar size
   * rather than consecutive ones, which saves a model the work of padding short texts, except in a `pipelined` script.
   *
   * @example
   * sales.mapBatches("score", async (batch) => batch.map(({ price }) => price * 10), { size: 100 })
   * // 20, 50, 80
   */
  mapBatches<U, R = undefined, S extends Sides = NoSides, E = never>(
    name: string,
    f: (rows: T[], context: CallContext<R, Given<S>>) => readonly U[] | PromiseLike<readonly U[]>,
    options: BatchOptions<T, R, S, E>,
  ): Rows<U | NoInfer<E>>;
  /**
   * Keeps the rows for which `f` gives a truthy value. A type guard narrows the type of the rows.
   *
   * @example
   * sales.filter((sale) => sale.price > 5)
   * // { shop: "a", day: 2, price: 8 }
   */
  filter<U extends T, S extends Sides = NoSides>(
    f: (row: T, side: Given<S>, context: StepContext) => row is U,
    side?: S,
  ): Rows<U>;
  filter<S extends Sides = NoSides>(
    f: (row: T, side: Given<S>, context: StepContext) => Verdict,
    side?: S,
  ): Rows<T>;
  /**
   * Gives each row a key: a field, a tuple of fields, or the result of a function. The value is the row, one of its fields, or the
   * result of a second function. Field names are faster than functions directly after an input with declared fields. Directly before
   * `reduce` or `groups`, a field that is declared as optional gives the key `null` if it is missing. Elsewhere, and in a job that
   * skips bad records, its key is `undefined`, which makes the row a bad record in any step that needs the key. `keyBy((row) =>
   * row.shop ?? null)` always gives `null`.
   * Lower level: prefer `groupBy` or `joinOn`, which take field names and return flat rows.
   *
   * @example
   * sales.keyBy("shop", "price")
   * // ["a", 2], ["b", 5], ["a", 8]
   */
  keyBy<const F extends KeyField<T>>(field: F): Keyed<KeyIn<T, F>, T>;
  keyBy<const F extends KeyField<T>, const W extends keyof T & string>(
    field: F,
    value: W,
  ): Keyed<KeyIn<T, F>, T[W]>;
  keyBy<const F extends readonly [KeyField<T>, ...KeyField<T>[]]>(fields: F): Keyed<KeysOf<T, F>, T>;
  keyBy<const F extends readonly [KeyField<T>, ...KeyField<T>[]], const W extends keyof T & string>(
    fields: F,
    value: W,
  ): Keyed<KeysOf<T, F>, T[W]>;
  keyBy<const K extends StepKey>(key: (row: T) => K): Keyed<K, T>;
  keyBy<const K extends StepKey, V>(key: (row: T) => K, value: (row: T) => V): Keyed<K, V>;
  /**
   * Sorts the rows across all output files. Rows with equal keys come in an arbitrary but repeatable order. Descending order is the
   * reverse of key order, so it puts `NaN` first.
   * Lower level: prefer `orderBy`, after `withFields` if the key is computed.
   *
   * @example
   * sales.sortBy("by price", (sale) => sale.price, "descending").map((sale) => sale.price)
   * // 8, 5, 2
   */
  sortBy<const K extends StepKey>(
    name: string,
    key: (row: T) => K,
    order?: "ascending" | "descending",
  ): Rows<T>;
  /**
   * Runs a job as a step. Its `map` is called with each row, and its output becomes the new rows.
   * Lower level: prefer `flatMap` and `groupBy`, unless the job already exists.
   *
   * @example
   * shops.map((row) => row.town).through(
   *   "count towns",
   *   defineJob({ name: "count", input: words(), map: countEach(), reduce: sum() }),
   * )
   * // ["Graz", 1], ["Ulm", 1]
   */
  through<J extends AnyJob>(name: string, job: J): Rows<OutputPair<J>>;
  /**
   * Keeps these fields of each row.
   *
   * @example
   * shops.select("town")
   * // { town: "Ulm" }, { town: "Graz" }
   */
  select<const F extends FieldOf<T>>(...fields: readonly F[]): Rows<Flat<Pick<T, F>>>;
  /**
   * Adds or replaces fields. The functions get the row as it was before this step.
   *
   * @example
   * shops.withFields({ letters: (row) => row.town.length })
   * // { shop: "a", town: "Ulm", letters: 3 }, { shop: "b", town: "Graz", letters: 4 }
   */
  withFields<R, S extends Sides = NoSides>(
    fields: { readonly [N in keyof R]: (row: T, side: Given<S>, context: StepContext) => R[N] },
    side?: S,
  ): Rows<Extended<T, R>["row"] & Variants<T, keyof R, R>>;
  /**
   * Renames fields, as in `{ id: "customer" }`. They keep their place in the row.
   *
   * @example
   * shops.rename({ shop: "id" })
   * // { id: "a", town: "Ulm" }, { id: "b", town: "Graz" }
   */
  rename<const M extends NewNames<T, M>>(names: M): Rows<Renamed<T, M>>;
  /**
   * Removes these fields from each row.
   *
   * @example
   * shops.drop("shop")
   * // { town: "Ulm" }, { town: "Graz" }
   */
  drop<const F extends FieldOf<T>>(...fields: readonly F[]): Rows<Flat<Omit<T, F>> & Variants<T, F>>;
  /**
   * Adds fields that depend on the neighbouring rows of a group, like SQL's `OVER (PARTITION BY … ORDER BY …)`. Without `by`, all rows
   * form one group. Only `overGroup` needs no `order`; it then gets the rows as `first` does. Rows that tie in `order` keep a repeatable order. This is the input order, or the order of their hashes after a
   * step that regroups or joins rows. A window keeps the order of an earlier one with the same `by` and `order`, if only `filter`,
   * `select`, `withFields`, `rename` and `drop` are between them and leave those fields unchanged.
   *
   * The functions do not see each other's results, and an aggregator's changes to a row are dropped. In `by`, a number equals a bigint
   * of the same value, whereas `groupBy` and `distinct` keep them apart.
   *
   * @example
   * sales.window({ by: "shop", order: "day" }, { soFar: running(sum("price")) }).select("shop", "soFar")
   * // { shop: "a", soFar: 2 }, { shop: "a", soFar: 10 }, { shop: "b", soFar: 5 }
   */
  window<R>(
    over: { readonly by?: KeyFields<T>; readonly order?: Order<T>; readonly name?: string },
    fields: { readonly [N in keyof R]: WindowFunction<T, R[N]> },
  ): Rows<Extended<T, R>["row"] & Variants<T, keyof R, R>>;
  /**
   * Keeps the first `rows` rows (default 1) of each group, in this order. Each task drops the other rows before the shuffle. `rows` is
   * at most 10,000. Groups and ties are the same as in `window`. Without `order`, it keeps the rows that come first, as `first` does. A union or a join has no defined order.
   *
   * @example
   * sales.distinctOn("shop", { order: "-day" })
   * // { shop: "a", day: 2, price: 8 }, { shop: "b", day: 1, price: 5 }
   */
  distinctOn(
    by: KeyFields<T>,
    options?: { readonly order?: Order<T>; readonly rows?: number; readonly name?: string },
  ): Rows<T>;
  /**
   * Joins each row with the latest row of `other` that has the same `by` and whose `on` is not after its own, or with the next one if `direction` is
   * `"forward"`. A row without a match within `tolerance` is kept, as in a left join. `tolerance` is a number, or a duration such as `"5m"` for dates and exact times.
   *
   * `on` must have one type, or be numbers and bigints. A row matches nothing if `on` is missing or `NaN`, or if a field of `by` is
   * missing. Without `by`, one task joins all rows. Groups and ties are the same as in `window`; of several rows that tie, a backward
   * join takes the last and a forward join the first. `prefix` works as in `joinOn`, and also keeps the right side's `on`.
   *
   * @example
   * sales.joinAsOf(rates, { on: "day" }).select("price", "rate")
   * // { price: 2, rate: 1.1 }, { price: 5, rate: 1.1 }, { price: 8, rate: 1.2 }
   */
  joinAsOf<
    U,
    const On extends FieldOf<T, StepKey> & FieldOf<U, StepKey>,
    const By extends FieldOf<T, StepKey> & FieldOf<U, StepKey> = never,
    const Prefix extends string = never,
  >(
    other: Rows<U>,
    options: AsOfOptions<T, U, By, On, Prefix>,
  ): Rows<Matched<T, Prefixed<T, U, By, Prefix>, "left">>;
  /**
   * Joins by some fields, and gives one flat row per match. With `[]`, all pairs match. A row whose key is missing matches nothing, as in SQL. Other
   * fields may have the same name on both sides only with a `prefix`, which renames those of the right side. A prefix requires that the left
   * side's fields are known: declared by its reader, or listed by `select`, `groupBy` or the object literal of a `map`.
   *
   * With `where`, rows with equal keys match only if it is true, as in SQL's `ON`. It gets both rows without a prefix, and its changes to them are
   * dropped. Right and full joins refuse it. A number matches a bigint of the same value. In an outer join, the fields of the unmatched side are
   * `undefined`, or absent if they are not declared. To write rows with absent fields as CSV or Parquet, `select` the columns first.
   *
   * @example
   * sales.joinOn(shops, "shop").select("town", "price")
   * // { town: "Ulm", price: 2 }, { town: "Ulm", price: 8 }, { town: "Graz", price: 5 }
   */
  joinOn<U, const On extends JoinFields<T, U>, const Prefix extends string = never>(
    other: Rows<U>,
    on: OfKnownFields<On, T>,
    options: StepOptions & { readonly prefix?: Prefix; readonly where?: Where<T, U, "inner"> },
  ): Rows<Matched<T, Prefixed<T, U, On, Prefix>, "inner">>;
  joinOn<
    U,
    H extends JoinOnKind = "inner",
    const On extends JoinFields<T, U> = JoinFields<T, U>,
    const Prefix extends string = never,
  >(
    other: Rows<U>,
    on: OfKnownFields<On, T>,
    kind?: H,
    options?: StepOptions & { readonly prefix?: Prefix; readonly where?: Where<T, U, H> },
  ): Rows<Matched<T, Prefixed<T, U, On, Prefix>, H>>;
  /**
   * Marks the rows as a small table. A `joinOn` then sends them to every task, and does not shuffle its other side. The mark is
   * ignored on a side whose unmatched rows the join keeps, such as the left side of a left join.
   *
   * @example
   * sales.joinOn(shops.broadcast(), "shop").map((row) => row.town)
   * // "Ulm", "Graz", "Ulm"
   */
  broadcast(): Rows<T>;
  /**
   * Gives one flat row per distinct combination of the fields, with the result of each aggregator. Missing values form one group.
   * `groupBy([], …)` returns exactly one row, even if the input is empty. An object names the keys, each a field or a function of the
   * row, as in `groupBy({ shop: "shop", isCheap: (row) => row.price < 5 }, …)`. The aggregators do not see those keys.
   *
   * @example
   * sales.groupBy("shop", { orders: count(), revenue: sum("price") })
   * // { shop: "a", orders: 2, revenue: 10 }, { shop: "b", orders: 1, revenue: 5 }
   */
  groupBy<const K extends NamedKeys<T>, R = Record<never, never>>(
    keys: K,
    aggregators?: { readonly [N in keyof R]: Aggregator<T, R[N]> } | PivotOf<T>,
    options?: StepOptions,
  ): Rows<Flat<KeysNamed<T, K> & R>>;
  groupBy<const K extends NamedKeys<T> | KeyFields<T>, A, _Inferred>(
    keys: K,
    aggregators: Fitted<T, A>,
    options?: StepOptions,
  ): Rows<FittedRow<T, K, A>>;
  groupBy<const F extends FieldOf<T, StepKey>, R = Record<never, never>>(
    fields: F | readonly F[],
    aggregators?: { readonly [N in keyof R]: Aggregator<T, R[N]> },
    options?: StepOptions,
  ): Rows<Flat<Pick<T, F> & R>>;
  /**
   * Summarizes flat rows in one pass, with a row for each field: its `type`, how many values are `missing`, an estimate of the
   * `distinct` ones, and its `min`, `max` and `mean`. The rows may have up to 2,000 fields. `min` and `max` mix types, so Parquet cannot store them.
   *
   * @example
   * sales.select("price").describe()
   * // { field: "price", type: "number", missing: 0, distinct: 3, min: 2, max: 8, mean: 5 }
   */
  describe(): Rows<FieldSummary>;
  /**
   * Sorts over all output files by these fields; `"-price"` is descending. Missing values come last in both directions. `NaN` comes
   * just before them.
   *
   * @example
   * sales.orderBy(["day", "-price"]).map((sale) => sale.price)
   * // 5, 2, 8
   */
  orderBy(fields: Order<T>, options?: StepOptions): Rows<T>;
  /**
   * Keeps the first rows: in sorted order after `orderBy` or `sortBy`, and in input order after an input. After another step that
   * regroups rows, such as `distinct`, it keeps any rows. Tasks stop reading when they have enough.
   *
   * @example
   * sales.orderBy("-price").limit(1)
   * // { shop: "a", day: 2, price: 8 }
   */
  limit(rows: number, options?: StepOptions): Rows<T>;
  /**
   * Gives all rows of all sides, including duplicates (SQL's `UNION ALL`). Fields match by name, and those that only some sides have
   * become optional. The order of the rows is not guaranteed.
   *
   * @example
   * sales.select("day").union(rates.select("day")).map((row) => row.day)
   * // 1, 1, 2, 0, 2
   */
  union<U extends readonly unknown[]>(
    this: NoInfer<IfFieldsDiffer<T, U[number]>>,
    ...others: { readonly [I in keyof U]: Rows<U[I]> }
  ): Rows<United<T, U[number]>>;
  union(...others: readonly Rows<T>[]): Rows<T>;
  union<U>(this: NoInfer<[T] extends [U] ? unknown : never>, ...others: readonly Rows<U>[]): Rows<U>;
  union<U extends readonly unknown[]>(
    this: NoInfer<IfVariants<T, U[number]>>,
    ...others: { readonly [I in keyof U]: Rows<U[I]> }
  ): Rows<United<T, U[number]>>;
  /**
   * Keeps the first of equal rows. Objects are equal if their fields are, and `null` equals `undefined`.
   *
   * @example
   * sales.select("shop").distinct()
   * // { shop: "a" }, { shop: "b" }
   */
  distinct(options?: StepOptions): Rows<T>;
  /**
   * Keeps each row with the probability `share`. The same input and `seed` give the same sample. The choice depends on the row's
   * content and the seed (default 0), and is independent of earlier samples. Duplicate rows are numbered within each task, so their
   * sample depends on how the input is split.
   *
   * @example
   * sales.sample(0.01, 42)
   */
  sample(share: number, seed?: number): Rows<T>;
  /**
   * Gives each row to the first branch that takes it, or else to `rest`, and counts the rows of each. A branch is a test, or a share
   * of the rows, which is chosen by their content, or by the fields or the function in the option `by`. A type guard narrows its
   * branch. The steps before `split` run once.
   *
   * A share applies to the rows that no earlier test took. Shares do not overlap: `{ test: 0.1, validation: 0.1 }` leaves 80%. They
   * depend on the option `seed` and on the order of a row's fields, unless `by` is `(row) => row`. In `by`, missing values count as
   * one value, and the job warns if a function returns `undefined` for all rows.
   *
   * @example
   * sales.split({ cheap: (sale) => sale.price < 3, test: 0 }).rest.map((sale) => sale.price)
   * // 5, 8
   */
  split<const B extends BranchTests<T, S>, S extends Sides = NoSides>(
    branches: B,
    options?: SplitOptions<S> & SplitBy<T>,
  ): { readonly [N in keyof B | "rest"]: Rows<BranchRows<T, B, N>> };
  /**
   * Puts the rows in a random order across all output files. The same rows and `seed` give the same order. The default seed is 0. It
   * takes two shuffles, so that duplicates are spread too. Later steps run on all cores, even after one large compressed file.
   *
   * @example
   * sales.shuffle(42)
   */
  shuffle(seed?: number): Rows<T>;
  /**
   * Divides the rows into equal, consecutive runs, one for each partition, so that a costly function after it uses all slots.
   * Use it after a small or compressed file, a selective `filter` or a `limit`. The rows keep their order, and must be plain data.
   * In a script it does nothing.
   *
   * @example
   * sales.repartition().map((sale) => sale.price)
   * // 2, 5, 8
   */
  repartition(): Rows<T>;
  /**
   * Computes the rows once and stores them on the workers' disks for all later steps. They must be plain data.
   *
   * @example
   * sales.map((sale) => ({ ...sale, lot: Math.random() })).persist()
   */
  persist(): Rows<T>;
  /**
   * In a script, lets the later async steps overlap, and stop early for `limit`, `show`, `break` or an error. Rows keep their order.
   * Do not use it if the calls change what the input has yet to read. A job gives the same rows, but keeps its barriers.
   *
   * @example
   * sales.pipelined().mapAsync("price", async (sale) => sale.price).limit(2)
   * // 2, 5
   */
  pipelined(): Rows<T>;
  /**
   * On a cluster, computes these rows only on workers that have these resources free, as in `{ gpu: 1 }`.
   * This applies to their whole stage.
   *
   * @example
   * sales.map((sale) => sale.price * 2).needs({ gpu: 1, memory: "8G" })
   */
  needs(resources: ResourceNeeds): Rows<T>;
  /**
   * Declares a version for the outside data that the steps up to here read directly, such as files, services or the clock. An incremental run reuses
   * their stages until `version` changes.
   *
   * @example
   * sales.map((sale) => sale.price).versioned("2026-12")
   * // 2, 5, 8
   */
  versioned(version: string): Rows<T>;
}

/** Rows that are pairs of key and value. */
export interface Keyed<K extends StepKey, V> extends Rows<readonly [key: K, value: V]> {
  filter<S extends Sides = NoSides>(
    f: (row: readonly [key: K, value: V], side: Given<S>, context: StepContext) => Verdict,
    side?: S,
  ): Keyed<K, V>;
  repartition(): Keyed<K, V>;
  persist(): Keyed<K, V>;
  pipelined(): Keyed<K, V>;
  needs(resources: ResourceNeeds): Keyed<K, V>;
  versioned(version: string): Keyed<K, V>;
  /**
   * Maps the values, and keeps the keys.
   * Lower level: prefer `withFields` on flat rows.
   *
   * @example
   * sales.keyBy("shop").mapValues((sale) => sale.price * 2)
   * // ["a", 4], ["b", 10], ["a", 16]
   */
  mapValues<U, S extends Sides = NoSides>(
    f: (value: V, side: Given<S>, context: StepContext) => U,
    side?: S,
  ): Keyed<K, U>;
  /**
   * Aggregates the values of each key.
   * Lower level: prefer `groupBy` on flat rows.
   *
   * @example
   * sales.keyBy("shop", "price").reduce("revenue", sum())
   * // ["a", 10], ["b", 5]
   */
  reduce<R>(name: string, by: Aggregator<V, R>): Keyed<K, R>;
  /**
   * Calls `f` once per key with all of its values, which can be read once. `order` sorts them in the shuffle, so they do not have to fit in memory.
   * Lower level: prefer `groupBy` or `window`, unless your function needs all values of a key.
   *
   * @example
   * sales.keyBy("shop", "price").groups("list", (shop, prices) => [[shop, ...prices].join(" ")], {
   *   order: (price) => -price,
   * })
   * // "a 8 2", "b 5"
   */
  groups<U, S extends Sides = NoSides>(
    name: string,
    f: (key: K, values: Iterable<V>, side: Given<S>, context: StepContext) => Iterable<U>,
    options?: { readonly order?: (value: V) => StepKey; readonly side?: S },
  ): Rows<U>;
  /**
   * Joins by key: pairs each value with each of the other side's values for the same key. In an outer join, the unmatched side is
   * `undefined`. A `null` key matches `null`, with a warning.
   * Lower level: prefer `joinOn` on flat rows.
   *
   * @example
   * sales.keyBy("shop", "price").join("with towns", shops.keyBy("shop", "town"))
   * // ["a", [2, "Ulm"]], ["a", [8, "Ulm"]], ["b", [5, "Graz"]]
   */
  join<W, H extends JoinKind = "inner">(
    name: string,
    other: Keyed<K, W>,
    kind?: H,
  ): Keyed<K, Joined<V, W, H>>;
  /**
   * Collects all pairs into one map, for small lookup tables. If a key has several values, the last one is kept.
   * Lower level: prefer `joinOn`, whose sides do not have to fit in memory.
   *
   * @example
   * sales.map((sale, { towns }) => towns.get(sale.shop), {
   *   towns: shops.keyBy("shop", "town").toMap("towns"),
   * })
   * // "Ulm", "Graz", "Ulm"
   */
  toMap(name: string): Value<ReadonlyMap<K, V>>;
}
