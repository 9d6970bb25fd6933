/** Adapts a job without `reduce`, so that it can run as the function of a `flatMap` step. */
import { type AnyJob, copyOf, FanfoldError, isPromiseObject } from "@fanfold/job";
import type { RowFunction } from "../step-kind.js";

const mappers = new WeakMap<object, readonly [map: AnyJob["map"], name: string]>();

/**
 * If `pairsOf` created the function `run`, returns the `map` function and the name that it was created from.
 * Otherwise returns `undefined`.
 */
export function mapperBehind(run: object): readonly [map: AnyJob["map"], name: string] | undefined {
  return mappers.get(run);
}

/** Returns a function that gives the pairs that a job without `reduce` emits for a row. */
export function pairsOf({ map }: AnyJob, name: string): RowFunction {
  const run: RowFunction = (row, _side, context) => {
    const pairs: unknown[] = [];
    const returned: unknown = map(
      row,
      (key, value) => void pairs.push([copyOf(key), copyOf(value)]),
      context as never,
    );
    if (isPromiseObject(returned)) throw promiseRefused(name);
    return pairs;
  };
  mappers.set(run, [map, name]);
  return run;
}

export function promiseRefused(name: string): FanfoldError {
  return new FanfoldError(
    "USER_CODE_FAILED",
    `the function of ${name} returned a promise; use mapAsync() for a function that awaits`,
  );
}
