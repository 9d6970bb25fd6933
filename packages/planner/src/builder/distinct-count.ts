/**
 * Plans a `countDistinct` of all rows as two groupings, because one task would otherwise merge all values. The
 * first groups by the value, in all tasks. The second counts those groups.
 */
import { type Aggregator, count, isComposition, partsOf } from "@fanfold/job";
import type { StepList } from "./step-list.js";

type AnyAggregator = Aggregator<unknown, unknown>;

interface Total {
  readonly type: "total" | "groupBy";
  readonly name: string;
  readonly of: number;
  readonly aggregators: readonly AnyAggregator[];
}

/** Returns the rows and the aggregators with which the step `name` gets the same result. */
export function withSpreadCount<T extends Total>(list: StepList, total: T): T {
  if (list.options.splitsDistinct === false) return total;
  const [by, ...others] = total.aggregators;
  // A loop would pay for another stage in each round.
  if (by === undefined || others.length > 0 || list.scope.round !== undefined || !isSpread(by)) return total;
  const needsFields = total.type === "groupBy";
  const of = list.add({
    type: "groupBy",
    name: list.freeName(`values of ${total.name}`),
    of: list.add({ type: "identities", of: total.of, label: total.name, by, needsFields }),
    fields: ["value"],
    results: [],
    aggregators: [],
  });
  return { ...total, of, aggregators: [count()] };
}

function isSpread(by: AnyAggregator): boolean {
  const [part, ...others] = partsOf(by);
  // Even `all()` of one aggregator puts its result into an object.
  return part?.by.isSpread === true && others.length === 0 && (!isComposition(by) || by.resultOf([0]) === 0);
}
