import { type Aggregator, copyOf } from "@fanfold/job";
import { isInInputOrder, type StepOf } from "@fanfold/planner";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, Place } from "../codegen/operator.js";
import { orderAppender, rowComparer } from "../codegen/order-key.js";
import { type FieldValues, flatRow } from "../codegen/row-literal.js";
import { shuffleOfAggregator } from "./reduce.js";
import { checksOfGroups, eachAsRecord, groupKeyOf, tieBreakOf } from "./sorted-groups.js";

export const distinctOn: OperatorKind<StepOf<"distinctOn">> = {
  shuffle: (step, at) => shuffleOfAggregator(step, firstRows(step, at), at),
  write({ name, of, by, order }, emit, at) {
    const step = `"${name}"`;
    const check = checkOfFields(at, step, of, [...by, ...order]);
    const [groups, orders] = checksOfGroups(at, step);
    const keyOf = groupKeyOf(by, step, groups);
    const checkOrder = orderAppender({ fields: order, descending: [] }, step, orders);
    return {
      push(given) {
        const row = flatRow(given, step);
        if (check.isOpen) check.see(row);
        checkOrder([], row);
        const key = keyOf(row);
        emit(key.length === 1 ? key[0] : key, row);
      },
    };
  },
  read(_step, next, at) {
    const give = eachAsRecord(next, at);
    return {
      take(_key, rows) {
        for (const row of rows as readonly unknown[]) give(row);
      },
    };
  },
};

/**
 * Returns the aggregator of `distinctOn`. Its state is a sorted list of the group's first `rows` rows in the
 * step's order.
 */
function firstRows(
  { of, order, descending, rows }: StepOf<"distinctOn">,
  { pipeline }: Place,
): Aggregator<unknown, unknown> {
  const compare = rowComparer({ fields: order, descending });
  const breaksTies = !isInInputOrder(pipeline, of);
  const precedes = (a: FieldValues, b: FieldValues): boolean =>
    (compare(a, b) || (breaksTies ? tieBreakOf(a) - tieBreakOf(b) : 0)) < 0;
  const add = (kept: FieldValues[], row: FieldValues): FieldValues[] => {
    if (kept.length === rows && !precedes(row, kept[rows - 1]!)) return kept;
    let [low, high] = [0, Math.min(kept.length, rows - 1)];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (precedes(row, kept[middle]!)) high = middle;
      else low = middle + 1;
    }
    if (kept.length < rows) kept.push(row);
    for (let at = kept.length - 1; at > low; at--) kept[at] = kept[at - 1]!;
    kept[low] = copyOf(row);
    return kept;
  };
  return {
    // Use the kind `own`, because the engine would misread these states as those of a built-in aggregator.
    kind: "own",
    initial: () => [],
    add: add as Aggregator<unknown, unknown>["add"],
    merge: (kept: FieldValues[], later: readonly FieldValues[]) => later.reduce(add, kept),
    finish: (kept) => kept,
  };
}
