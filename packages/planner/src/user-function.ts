/** Any function that the user has passed to a step or an aggregator. */
export type UserFunction = (...given: never) => unknown;
