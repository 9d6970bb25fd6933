import { type Aggregator, aggregatorFacts, partsWithin } from "@fanfold/job";

/** Any function that the user has passed to a step or an aggregator. */
export type UserFunction = (...given: never) => unknown;

/** A placeholder for functions whose source is unavailable, such as those inside a custom aggregator. */
export const opaque: UserFunction = (() => undefined).bind(undefined);

/** Returns the user's functions within an aggregator. */
export function functionsOfAggregator(by: Aggregator<never, unknown>): readonly UserFunction[] {
  return partsWithin(by).flatMap(({ of, by }) =>
    [of, by.rank, aggregatorFacts(by).state === "custom" && opaque].filter((f) => typeof f === "function"),
  );
}
