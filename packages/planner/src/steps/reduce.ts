import {
  type Aggregator,
  aggregatesNumbers,
  aggregatorFacts,
  aggregatorSignature,
  aggregatorText,
  mergesStates,
  partsWithin,
} from "@fanfold/job";
import { groupedSize } from "../size.js";
import { fieldsOfAggregators } from "../source/function-fields.js";
import {
  byKey,
  type FieldUse,
  givesValue,
  inOneTask,
  type StepKind,
  type StepPlace,
  type TypedPlace,
  type Wanted,
} from "../step-kind.js";
import { functionsOfAggregator } from "../user-function.js";
import type { KeyByStep } from "./key-by.js";
import type { WithFieldsStep } from "./with-fields.js";

interface Aggregation<T extends string> {
  readonly type: T;
  readonly name: string;
  readonly of: number;
  readonly by: Aggregator<unknown, unknown>;
}

/** A step that aggregates the values of each key. */
export type ReduceStep = Aggregation<"reduce">;
/** A step that aggregates all rows into a single value. */
export type TotalStep = Aggregation<"total">;

/**
 * Returns the shuffle that a `reduce` step reads. If its values are aggregated before the shuffle, no other
 * step can share it.
 */
export function reducedSide({ of, by }: ReduceStep, { id, decided }: StepPlace): readonly Wanted[] {
  const isPartial = aggregatesNumbers(by) || by.kind === "first" || decided.merges.has(id);
  return byKey(of, isPartial ? id : undefined);
}

/** Returns the fields of the rows of step `of` that an aggregator orders or computes with, as the user has named them. */
export function orderedBy(
  aggregator: Aggregator<unknown, unknown>,
  of: number,
  steps: TypedPlace["steps"],
): readonly FieldUse[] {
  return partsWithin(aggregator).flatMap(({ original, ...own }) => {
    const [part, rows] = original ? [original, (steps[of] as WithFieldsStep).of] : [own, of];
    const fields = part.by.fields ?? [part.field ?? part.of ?? part.by.rank];
    return aggregatorFacts(part.by).takes === "ordered" ? fields.map((field): FieldUse => [rows, field]) : [];
  });
}

const aggregation: Omit<StepKind<ReduceStep | TotalStep>, keyof typeof givesValue | "needs" | "operands"> = {
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  args: ({ by }) => aggregatorSignature(by),
  functions: ({ by }) => functionsOfAggregator(by),
  // Prune fields only if the aggregation starts before the shuffle. Otherwise the aggregator runs in the next
  // stage, and the data that a stage writes must not depend on the code of a later stage.
  uses: ({ by }, _wanted, { id, decided, top }) =>
    aggregatesNumbers(by) || decided.merges.has(id) ? fieldsOfAggregators([by], top) : undefined,
  canMerge: ({ by }) => mergesStates(by),
  describe: ({ name, by }, { isHead }) =>
    isHead ? "merge by key" : `reduce "${name}" by ${aggregatorText(by)}`,
};

export const reduce: StepKind<ReduceStep> = {
  ...aggregation,
  rows: { fields: "new", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  needs: (step, place) => ({
    type: "shuffle",
    sides: [reducedSide(step, place)],
    tasks: "partitions",
    cut: "keys",
  }),
  operands({ of, by }, { steps }) {
    if (steps[of]!.type !== "keyBy") return { ordered: orderedBy(by, of, steps) };
    const { of: rows, value } = steps[of] as KeyByStep;
    const ordered = orderedBy(by, rows, steps).flatMap(([, field]): FieldUse[] =>
      field === undefined || value === undefined ? [[rows, field ?? value]] : [[of, field]],
    );
    return { ordered };
  },
  schema: undefined,
  types: undefined,
  size: groupedSize,
  keepsGroups: undefined,
  aggregators: ({ by }) => [by],
};

export const total: StepKind<TotalStep> = {
  ...aggregation,
  ...givesValue,
  // With one key, a state in the loop over the rows is cheaper than a kernel's table.
  canMerge: ({ by }) => by.merge !== undefined && by.kind !== "first",
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }),
  operands: ({ of, by }, { steps }) => ({ ordered: orderedBy(by, of, steps) }),
};
