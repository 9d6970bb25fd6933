/**
 * The engine may give an aggregator a row several times, or after a shuffle: to try the row before it is skipped, to slide
 * a window, or because the aggregator cannot merge. So in the calling process, the function of an aggregator such as `sum(f)`
 * moves into a step of its own, and the aggregator takes the result as a field.
 */

import { type Aggregator, fieldsTakenBy, partsWithin, type WindowCall, withOwnFields } from "@fanfold/job";
import { areNamedKeys } from "../builder/computed-keys.js";
import { type Take, withFieldsFor } from "../builder/hoisted-parts.js";
import { KeyedRows, PlannedRows } from "../builder/planned-rows.js";
import { hoistingMaps } from "../traced-rows.js";

type AnyAggregator = Aggregator<unknown, unknown>;

/** Plans an aggregating step whose aggregators have functions. Returns undefined for any other call. */
export function withHoistedFunctions(
  rows: PlannedRows,
  method: string,
  [first, second, third]: readonly unknown[],
): unknown {
  const fields: Record<string, Take> = {};
  const hoisted = (by: unknown): unknown => (isAggregator(by) ? withFieldsFor(by, fields) : by);
  const extendedRows = (hoistedFor: readonly string[]): PlannedRows => {
    const own = {
      fields: Object.keys(fields),
      runs: Object.values(fields),
      side: {},
      hoistedFor,
      dropsChanges: method === "window",
    };
    return new PlannedRows(rows.list, rows.list.add({ type: "withFields", of: rows.step, ...own }));
  };
  const namedBy = (all: readonly unknown[]): readonly string[] =>
    all
      .filter(isAggregator)
      .flatMap(fieldsTakenBy)
      .filter((name) => !Object.hasOwn(fields, name));
  const entries: [string, unknown][] = Object.entries(second ?? {});
  if (method === "groupBy" && !areNamedKeys(first) && hasFunctions(entries.map(([, by]) => by))) {
    const aggregators = Object.fromEntries(entries.map(([name, by]) => [name, hoisted(by)]));
    const keys = [first].flat().filter((name) => typeof name === "string");
    return extendedRows([...keys, ...namedBy(Object.values(aggregators))]).groupBy(first, aggregators, third);
  }
  const givenTo = (call: unknown): readonly unknown[] => (call as WindowCall | undefined)?.given ?? [];
  if (method === "window" && hasFunctions(entries.flatMap(([, call]) => givenTo(call)))) {
    const calls = Object.fromEntries(
      entries.map(([name, call]) => [name, { ...(call as object), given: givenTo(call).map(hoisted) }]),
    );
    return extendedRows([]).window(first, calls).drop(Object.keys(fields));
  }
  if (!(method === "total" || (method === "reduce" && rows instanceof KeyedRows)) || !hasFunctions([second]))
    return undefined;
  const by = hoisted(second);
  const named = namedBy([by]);
  if (method === "total" && rows.schema !== undefined) return extendedRows(named).total(first, by);
  // These rows need not be objects.
  const takes = Object.entries(fields);
  const extended = (row: unknown): object => {
    const own: Record<string, unknown> = named.length > 0 ? { ...(withOwnFields(row, named) as object) } : {};
    for (const [name, take] of takes) own[name] = take(row);
    return own;
  };
  hoistingMaps.set(extended, fields);
  return method === "total"
    ? rows.map(extended).total(first, by)
    : (rows as KeyedRows).mapValues(extended).reduce(first, by);
}

function isAggregator(by: unknown): by is AnyAggregator {
  return typeof (by as Partial<AnyAggregator> | undefined)?.add === "function";
}

function hasFunctions(given: readonly unknown[]): boolean {
  return given
    .filter(isAggregator)
    .flatMap(partsWithin)
    .some(({ of, by }) => typeof (of ?? by.rank) === "function");
}
