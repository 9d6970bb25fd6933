/** Runs a job without `reduce` as the function of a `flatMap`. */
import { type AnyJob, copyOf, FanfoldError } from "@fanfold/job";
import type { RowFunction } from "../step-kind.js";

/** Returns a function that gives the pairs that a job without `reduce` emits for a row. */
export function pairsOf({ map }: AnyJob, name: string): RowFunction {
  return (row, _side, context) => {
    const pairs: unknown[] = [];
    const returned: unknown = map(
      row,
      (key, value) => void pairs.push([copyOf(key), copyOf(value)]),
      context as never,
    );
    if (returned instanceof Promise) throw promiseRefused(name);
    return pairs;
  };
}

export function promiseRefused(name: string): FanfoldError {
  return new FanfoldError(
    "USER_CODE_FAILED",
    `the function of ${name} returned a promise; use mapAsync() for a function that awaits`,
  );
}
