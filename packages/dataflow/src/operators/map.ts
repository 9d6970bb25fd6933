import { FanfoldError } from "@fanfold/job";
import { promiseRefused, type StepOf } from "@fanfold/planner";
import { isThenable } from "../pace.js";
import { type OperatorKind, ofPairs, pairsTo, type RunningPlace } from "./operator.js";
import { RowCode } from "./row-code.js";
import { SiblingRows } from "./sibling-rows.js";

export const map: OperatorKind<StepOf<"map">> = {
  run({ run, side }, next, at) {
    const [sides, { context }, { push }] = [at.sides(side), at, next];
    return {
      push: (row) => push(settled(run(row, sides, context), "map")),
      generate(row, code) {
        const variable = code.compute(`${code.bind(settled)}(${code.call(run, row, sides, context)}, "map")`);
        code.pass(next, new RowCode({ variable }));
      },
    };
  },
};

export const mapValues: OperatorKind<StepOf<"mapValues">> = {
  run({ run, side }, next, at) {
    const [sides, { context }, take] = [at.sides(side), at, pairsTo(next)];
    return ofPairs((key, value) => take(key, settled(run(value, sides, context), "mapValues")));
  },
};

export const filter: OperatorKind<StepOf<"filter">> = {
  run({ run, side }, next, at) {
    const [sides, { context }, { push }] = [at.sides(side), at, next];
    return {
      push(row) {
        if (isKept(run(row, sides, context))) push(row);
      },
      generate(row, code) {
        const result = code.compute(code.call(run, row, sides, context));
        const test = `${result} === true || (${result} !== false && ${code.bind(isKept)}(${result}))`;
        code.block(`if (${test})`, () => code.pass(next, row));
      },
    };
  },
};

function isKept(result: unknown): boolean {
  if (isThenable(result)) throw promiseRefused("filter");
  return Boolean(result);
}

export const flatMap: OperatorKind<StepOf<"flatMap">> = {
  run({ run, side }, next, at) {
    const [sides, { context }, { push }] = [at.sides(side), at, next];
    const rowsOf = returnedRows("flatMap", at);
    return {
      push(row) {
        for (const each of rowsOf(run(row, sides, context), "flatMap")) push(settled(each, "flatMap"));
      },
      generate(row, code) {
        const rows = code.compute(`${code.bind(rowsOf)}(${code.call(run, row, sides, context)}, "flatMap")`);
        code.block(`for (const each of ${rows})`, () =>
          code.pass(next, new RowCode({ variable: code.compute(`${code.bind(settled)}(each, "flatMap")`) })),
        );
      },
    };
  },
};

/** Returns the result of a user's function. @throws `USER_CODE_FAILED` for a promise */
export function settled(result: unknown, step: string): unknown {
  if (result instanceof Promise) throw promiseRefused(step);
  return result;
}

/** Returns the function that takes the rows from the result of a step's function. */
export function returnedRows(name: string, { mayBeModified }: RunningPlace): typeof iterable {
  if (!mayBeModified) return iterable;
  const siblings = new SiblingRows(name);
  return (rows, step) => siblings.apart(iterable(rows, step));
}

/** @throws `USER_CODE_FAILED` */
function iterable(rows: unknown, step: string): Iterable<unknown> {
  if (typeof rows === "object" && rows !== null && Symbol.iterator in rows) return rows as Iterable<unknown>;
  if (isThenable(rows)) throw promiseRefused(step);
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `the function of ${step} must return an array or another iterable of rows, not ${typeof rows}`,
  );
}
