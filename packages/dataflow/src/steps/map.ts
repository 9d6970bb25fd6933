import { FanfoldError, isPromiseObject } from "@fanfold/job";
import { fieldsCopiedBy, fieldsReadBy, promiseRefused, type StepOf, unitsToProbe } from "@fanfold/planner";
import { UnitProbe } from "../checks/unit-probe.js";
import { type OperatorKind, ofPairs, pairsTo, type RunningPlace } from "../codegen/operator.js";
import { staysOwn } from "../codegen/own-rows.js";
import { type Operator, RowCode } from "../codegen/row-code.js";
import { isThenable } from "../pace.js";
import { sharedInCall } from "../sharing/shared-rows.js";
import { PausedRows } from "./paused-rows.js";

export const map: OperatorKind<StepOf<"map">> = {
  run({ run, side }, next, at) {
    const [sides, { context }, { push }] = [at.sides(side), at, next];
    return {
      push: (row) => push(settled(run(row, sides, context), "map")),
      generate(row, code) {
        const copies = row.cells && fieldsCopiedBy(run);
        if (copies !== undefined) {
          const cells = new Map([...copies].map(([name, field]) => [name, row.cell(field)]));
          return code.pass(next, new RowCode({ cells }));
        }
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
    const suspects = unitsToProbe(at.pipeline, at.id);
    const units =
      suspects.length === 0 ? undefined : new UnitProbe(suspects, (row) => run(row, sides, context));
    const keepingFor =
      (take: Operator["push"]): Operator["push"] =>
      (row) => {
        if (units?.isOpen) units.see(row as never);
        if (isKept(run(row, sides, context))) take(row);
      };
    return {
      push: keepingFor(push),
      pushOwn: next.pushOwn && staysOwn([run]) ? keepingFor(next.pushOwn) : undefined,
      generate(row, code) {
        if (units !== undefined) {
          const own = code.bind(units);
          const part = code.part(row, fieldsReadBy(run));
          code.line(`if (${own}.isOpen) ${own}.see(${part});`);
        }
        const result = code.compute(code.call(run, row, sides, context));
        const test = `${result} === true || (${result} !== false && ${code.bind(isKept)}(${result}))`;
        code.block(`if (${test})`, () => code.pass(next, row));
      },
    };
  },
};

export function isKept(result: unknown, step = "filter"): boolean {
  if (isThenable(result)) throw promiseRefused(step);
  return Boolean(result);
}

export const flatMap: OperatorKind<StepOf<"flatMap">> = {
  run({ run, side }, next, at) {
    const [sides, { context }] = [at.sides(side), at];
    const pushAll = returnedRows("flatMap", next, at);
    // A record that may be skipped must be done at once.
    if (at.demand !== undefined && at.task.trial === undefined)
      return pausing((row) => run(row, sides, context), pushAll, at);
    return {
      push: (row) => pushAll(run(row, sides, context)),
      generate(row, code) {
        const call = code.call(run, row, sides, context);
        if (at.mayBeModified) return code.line(`${code.bind(pushAll)}(${call});`);
        code.block(`for (const each of ${code.bind(iterable)}(${call}, "flatMap"))`, () =>
          code.pass(next, new RowCode({ variable: code.compute(`${code.bind(settled)}(each, "flatMap")`) })),
        );
      },
    };
  },
};

function pausing(
  call: (row: unknown) => unknown,
  pushAll: (rows: unknown) => void,
  at: RunningPlace,
): Operator {
  const paused = new PausedRows(pushAll, { id: at.id, demand: at.demand!, flow: at.task.flow });
  at.task.flow.add(paused);
  return {
    demand: paused,
    push(row) {
      paused.finish();
      const rows = call(row);
      // Only a whole array shows which objects its rows share.
      if (Array.isArray(rows) && (at.mayBeModified || rows.length < 2)) pushAll(rows);
      else paused.begin(row, iterable(rows, "flatMap"));
    },
  };
}

/**
 * Returns the result of a user's function, after checking that it is not a promise.
 * @throws `USER_CODE_FAILED` for a promise
 */
export function settled(result: unknown, step: string): unknown {
  if (isPromiseObject(result)) throw promiseRefused(step);
  return result;
}

/**
 * Returns a function that takes the iterable result of one call of a step's function, as in `flatMap`, and
 * passes each row to the next operator.
 */
export function returnedRows(step: string, { push }: Operator, at: RunningPlace): (rows: unknown) => void {
  const { isPlain } = at.pipeline.steps[at.id]!;
  const shared = sharedInCall(step, isPlain);
  const pushSettled = (row: unknown): void => push(settled(row, step));
  return (rows) => {
    if (!at.mayBeModified) for (const row of iterable(rows, step)) pushSettled(row);
    else if (Array.isArray(rows)) shared.passEach(rows, pushSettled);
    else
      for (const row of iterable(rows, step))
        shared.passYielded(row, { push: pushSettled, mayModify: true, usesIdentity: at.usesIdentity });
  };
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
