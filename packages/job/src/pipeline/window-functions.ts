/** The functions of `window()`. They are descriptions: the planner checks them, and the step's operator computes them. */
import type { Aggregator } from "../aggregators/aggregator.js";
import { refuseSurplus } from "../aggregators/surplus-arguments.js";
import type { Duration } from "./async-steps.js";

declare const computes: unique symbol;

/** Computes a field `R` of each row `T` from its neighbours, in `window()`. */
export interface WindowFunction<in T, out R> {
  readonly [computes]: (row: T) => R;
}

/** The unchecked arguments of a window function. */
export interface WindowCall {
  readonly windowFunction:
    | "rowNumber"
    | "rank"
    | "lag"
    | "lead"
    | "running"
    | "rolling"
    | "overGroup"
    | "fillDown";
  readonly given: readonly unknown[];
}

const argumentCounts: Readonly<Record<WindowCall["windowFunction"], number>> = {
  rowNumber: 0,
  rank: 1,
  lag: 2,
  lead: 2,
  fillDown: 1,
  overGroup: 1,
  running: 1,
  rolling: 2,
};

function called(
  windowFunction: WindowCall["windowFunction"],
  given: readonly unknown[],
): WindowFunction<unknown, unknown> {
  refuseSurplus(windowFunction, given.slice(argumentCounts[windowFunction]));
  return { windowFunction, given } satisfies WindowCall as unknown as WindowFunction<unknown, unknown>;
}

/**
 * Numbers the rows of each group from 1.
 *
 * @example
 * sales.window({ order: "day" }, { result: rowNumber() }).map((row) => row.result)
 * // 1, 2, 3
 */
export function rowNumber(): WindowFunction<unknown, number>;
export function rowNumber(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("rowNumber", given);
}

/**
 * Numbers the rows of each group from 1, with the same number for rows that tie: 1, 1, 3. With `dense`, there
 * are no gaps: 1, 1, 2.
 *
 * @example
 * sales.window({ order: "day" }, { result: rank() }).map((row) => row.result)
 * // 1, 1, 3
 */
export function rank(options?: { readonly dense?: boolean }): WindowFunction<unknown, number>;
export function rank(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("rank", given);
}

/**
 * Returns a field of the row that comes `rows` rows earlier in the group (default 1); `undefined` if there is
 * none.
 *
 * @example
 * sales.window({ order: "price" }, { result: lag("price") }).map((row) => row.result)
 * // undefined, 2, 5
 */
export function lag<T, F extends keyof T & string>(
  field: F,
  rows?: number,
): WindowFunction<T, T[F] | undefined>;
export function lag(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("lag", given);
}

/**
 * Returns a field of the row that comes `rows` rows later in the group (default 1); `undefined` if there is
 * none.
 *
 * @example
 * sales.window({ order: "price" }, { result: lead("price") }).map((row) => row.result)
 * // 5, 8, undefined
 */
export function lead<T, F extends keyof T & string>(
  field: F,
  rows?: number,
): WindowFunction<T, T[F] | undefined>;
export function lead(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("lead", given);
}

/**
 * Returns the latest value of a field that is not missing, up to this row of the group. Before the first one, it stays missing.
 *
 * @example
 * sales.withFields({ high: (row) => (row.price === 5 ? 5 : undefined) }).window({ order: "price" }, { result: fillDown("high") }).map((row) => row.result)
 * // undefined, 5, 5
 */
export function fillDown<T, F extends keyof T & string>(field: F): WindowFunction<T, T[F]>;
export function fillDown(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("fillDown", given);
}

/**
 * Aggregates all rows of the group, and gives the result to each of them, like SQL's `OVER (PARTITION BY …)`. It needs no `order`.
 *
 * @example
 * sales.window({ by: "shop" }, { result: overGroup(sum("price")) }).orderBy("price").map((row) => row.result)
 * // 10, 5, 10
 */
export function overGroup<T, R>(by: Aggregator<T, R>): WindowFunction<T, R>;
export function overGroup(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("overGroup", given);
}

/**
 * Aggregates the rows from the first of the group to this one, like SQL's `ROWS UNBOUNDED PRECEDING`.
 *
 * @example
 * sales.window({ order: "price" }, { result: running(sum("price")) }).map((row) => row.result)
 * // 2, 7, 15
 */
export function running<T, R>(by: Aggregator<T, R>): WindowFunction<T, R>;
export function running(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("running", given);
}

/**
 * Aggregates the last `rows` rows, including this one, and also the next `following` rows. So `{ rows: 4, following: 3 }` is a centred
 * week of days.
 *
 * With `range`, it aggregates the rows whose `order` field is less than that
 * far before this row's, including all ties: `"7d"` is this day and the six before it. The range of dates is a duration, and that of
 * numbers a number. A range needs an `order` of one field. Unlike SQL's `RANGE … PRECEDING`, it excludes a row that is exactly that
 * far away. `{ days: 7 }` counts calendar days, also where the clocks change. Rows in which the field is missing form a range of their own.
 *
 * @example
 * sales.window({ order: "price" }, { result: rolling(sum("price"), { rows: 2 }) }).map((row) => row.result)
 * // 2, 7, 13
 */
export function rolling<T, R>(
  by: Aggregator<T, R>,
  last:
    | { readonly rows: number; readonly following?: number }
    | { readonly range: number | bigint | Duration | { readonly days: number } },
): WindowFunction<T, R>;
export function rolling(...given: unknown[]): WindowFunction<unknown, unknown> {
  return called("rolling", given);
}
