import { type Aggregator, aggregatesNumbers, aggregatorSignature, aggregatorText } from "@fanfold/job";
import { functionsOfAggregator } from "../function-effects.js";
import { fieldsOfAggregators } from "../function-fields.js";
import { byKey, inOneTask, type StepKind, type StepPlace, type Wanted } from "../step-kind.js";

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

const aggregation: Omit<StepKind<ReduceStep | TotalStep>, "gives" | "needs"> = {
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  args: ({ by }) => aggregatorSignature(by),
  functions: ({ by }) => functionsOfAggregator(by),
  // Prune fields only if the aggregation starts before the shuffle. Otherwise the aggregator runs in the next
  // stage, and the data that a stage writes must not depend on the code of a later stage.
  uses: ({ by }, _wanted, { id, decided, top }) =>
    aggregatesNumbers(by) || decided.merges.has(id) ? fieldsOfAggregators([by], top) : undefined,
  describe: ({ name, by }, { isHead }) =>
    isHead ? "merge by key" : `reduce "${name}" by ${aggregatorText(by)}`,
};

export const reduce: StepKind<ReduceStep> = {
  ...aggregation,
  gives: "rows",
  needs: (step, place) => ({
    type: "shuffle",
    sides: [reducedSide(step, place)],
    tasks: "partitions",
    cut: "keys",
  }),
};

export const total: StepKind<TotalStep> = {
  ...aggregation,
  gives: "value",
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }),
};
