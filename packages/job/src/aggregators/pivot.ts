/** `pivot`: one aggregator for each listed value of a field. */

import { FanfoldError } from "../errors/fanfold-error.js";
import { asDate, type TemporalTime } from "../values/temporal.js";
import type { Aggregator, FieldOf, Missing, WithField } from "./aggregator.js";
import { aggregatorSignature, type RowAggregator, savedOf, takenOf } from "./composition.js";
import type { NotesOf } from "./row-results.js";
import { refuseSurplus } from "./surplus-arguments.js";

type Label = string | number;

/**
 * Returns one aggregator per listed value, named after it. Each aggregates the rows whose field has that
 * value; other rows are ignored. List days as text, such as `"2026-03-02"`. Pass the result to `groupBy` or `all`, or spread it among other aggregators.
 *
 * @throws `JOB_INVALID` unless the values are a list of strings or numbers.
 *
 * @example
 * sales.groupBy("day", pivot("shop", ["a", "b"], sum("price")))
 * // { day: 1, a: 2, b: 5 }, { day: 2, a: 8, b: 0 }
 */
export function pivot<T, const V extends Label, R>(
  field: NoInfer<FieldOf<T, Label | bigint | Date | TemporalTime>>,
  values: readonly V[],
  by: Aggregator<T, R>,
): Record<V, Aggregator<T, R>>;
export function pivot<F extends string, T, const V extends Label, R, A = unknown>(
  field: F,
  values: readonly V[],
  by: Aggregator<T, R> & A,
): Record<V, Aggregator<T & WithField<F, Label | bigint | Date | TemporalTime | Missing>, R> & NotesOf<A>>;
export function pivot(
  field: string,
  values: readonly Label[],
  by: Aggregator<unknown, unknown>,
  ...surplus: unknown[]
): Record<Label, Aggregator<never, unknown>> {
  const isLabel = (value: unknown): boolean => typeof value === "string" || typeof value === "number";
  if (typeof field !== "string" || !Array.isArray(values) || !values.every(isLabel) || !by?.add)
    throw new FanfoldError(
      "JOB_INVALID",
      'pivot: pass a field, a list of its values and an aggregator, as in pivot("kind", ["books", "toys"], sum("amount"))',
    );
  refuseSurplus("pivot", surplus);
  return Object.fromEntries(values.map((value) => [value, ofRowsWith(field, value, by)]));
}

function ofRowsWith(field: string, value: Label, by: Aggregator<unknown, unknown>): RowAggregator<unknown> {
  // A result is named by the text of its value, so that text decides.
  const [text, number] = [String(value), String(Number(value)) === String(value) ? Number(value) : value];
  const asBigint = Number.isInteger(number) ? BigInt(number) : value;
  const dayMs = /^\d{4}-\d\d-\d\d$/.test(String(value)) ? Date.parse(String(value)) : undefined;
  const has = (row: unknown): boolean => {
    const own = takenOf(row, field);
    return (
      own === text ||
      own === number ||
      (typeof value === "number" &&
        typeof own === "string" &&
        own.startsWith("0") &&
        Number(own) === value) ||
      (typeof own === "boolean" && String(own) === text) ||
      own === asBigint ||
      (typeof own === "object" && dayMs !== undefined && asDate(own)?.getTime() === dayMs)
    );
  };
  const ifChosen =
    (add: typeof by.add): typeof by.add =>
    (state, row) =>
      has(row) ? add(state, row) : state;
  const { addUncopied } = by as { readonly addUncopied?: typeof by.add };
  return {
    kind: "pivot",
    fields: [field],
    inner: by,
    chosen: { has, with: (other) => ofRowsWith(field, value, other) },
    args: [field, JSON.stringify(value), aggregatorSignature(by)],
    initial: (room) => by.initial(room),
    add: ifChosen((state, row) => by.add(state, row)),
    ...(addUncopied && { addUncopied: ifChosen(addUncopied) }),
    finish: (state) => by.finish(state),
    ...(by.merge && {
      save: (state: never) => savedOf(by, state),
      merge: (state: never, saved: never) => by.merge!(state, saved),
    }),
  };
}
