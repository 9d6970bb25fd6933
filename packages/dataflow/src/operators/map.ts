import { FanfoldError } from "@fanfold/job";
import { promiseRefused, type StepOf } from "@fanfold/planner";
import { isThenable } from "../pace.js";
import { type OperatorKind, ofPairs, pairsTo } from "./operator.js";

export const map: OperatorKind<StepOf<"map">> = {
  run({ run, side }, { push }, at) {
    const [sides, { context }] = [at.sides(side), at.task];
    return { push: (row) => push(settled(run(row, sides, context), "map")) };
  },
};

export const mapValues: OperatorKind<StepOf<"mapValues">> = {
  run({ run, side }, next, at) {
    const [sides, { context }, take] = [at.sides(side), at.task, pairsTo(next)];
    return ofPairs((key, value) => take(key, settled(run(value, sides, context), "mapValues")));
  },
};

export const filter: OperatorKind<StepOf<"filter">> = {
  run({ run, side }, { push }, at) {
    const [sides, { context }] = [at.sides(side), at.task];
    return {
      push(row) {
        const isKept = run(row, sides, context);
        if (isKept === true || (isKept && !isThenable(isKept))) push(row);
        else if (isKept) throw promiseRefused("filter");
      },
    };
  },
};

export const flatMap: OperatorKind<StepOf<"flatMap">> = {
  run({ run, side }, { push }, at) {
    const [sides, { context }] = [at.sides(side), at.task];
    return {
      push(row) {
        for (const each of iterable(run(row, sides, context), "flatMap")) push(settled(each, "flatMap"));
      },
    };
  },
};

/** Returns the result of a user's function. @throws `USER_CODE_FAILED` for a promise */
export function settled(result: unknown, step: string): unknown {
  if (result instanceof Promise) throw promiseRefused(step);
  return result;
}

/** @throws `USER_CODE_FAILED` */
export function iterable(rows: unknown, step: string): Iterable<unknown> {
  if (typeof rows === "object" && rows !== null && Symbol.iterator in rows) return rows as Iterable<unknown>;
  if (isThenable(rows)) throw promiseRefused(step);
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `the function of ${step} must return an array or another iterable of rows, not ${typeof rows}`,
  );
}
