import { type Aggregator, partsOf } from "@fanfold/job";
import { type Elsewhere, elsewhereOf, type StepOf } from "@fanfold/planner";
import { PartialGroups } from "../aggregate/partial-groups.js";
import { KeyCheck } from "../checks/key-check.js";
import { addCode } from "../codegen/grouping-code.js";
import {
  type OperatorKind,
  type Place,
  pairsTo,
  type RunningPlace,
  withoutKey,
} from "../codegen/operator.js";
import type { EmitFunction } from "../program/emitter.js";
import type { Shuffle } from "../shuffle-spec.js";
import { restoringDays } from "./day-keys.js";

/** Returns the shuffle of a step with an aggregator. */
export function shuffleOfAggregator(
  { name }: { readonly name: string },
  by: Aggregator<unknown, unknown>,
  at: Place,
): Shuffle {
  const step = at.pipeline.steps[at.id]!;
  const elsewhere = (field: string): Elsewhere =>
    !("of" in step) || elsewhereOf(at.pipeline, step.of as number, field);
  const checks = { step: `"${name}"`, isSparse: step.isSparse, elsewhere };
  if (by.kind === "first") return { reduce: by, combine: by as never };
  return { reduce: by, checks, merges: at.stage.merges?.includes(at.id) === true };
}

/** Wraps `take` so that it checks the types of the keys. */
function checkingKeys(name: string, at: RunningPlace, take: EmitFunction): EmitFunction {
  const keys = new KeyCheck(at.task.observer, `"${name}"`, "group");
  return (key, value) => {
    keys.see(key);
    take(key, value);
  };
}

export const reduce: OperatorKind<StepOf<"reduce">> = {
  shuffle: (step, at) => shuffleOfAggregator(step, step.by, at),
  read: ({ name }, next, at) => ({
    take: checkingKeys(name, at, restoringDays(at.pipeline, at.id, pairsTo(next))),
  }),
};

export const total: OperatorKind<StepOf<"total">> = {
  shuffle: (step, at) => shuffleOfAggregator(step, step.by, at),
  write({ by }, emit, at, exchange) {
    const groups = at.task.direct[at.stage.exchanges.indexOf(exchange)];
    if (!(groups instanceof PartialGroups)) return withoutKey(emit);
    return {
      ...withoutKey(emit),
      generate(row, code) {
        // Without columns, a row may be any value.
        if (row.cells === undefined) return code.line(`${code.bind(emit)}(null, ${row.code});`);
        addCode(
          groups,
          { row, parts: partsOf(by), cells: [], key: "null", hasMissingKeys: false, isProjected: false },
          code,
        );
      },
    };
  },
  read: ({ by }, { push }) => onlyResult(by, push),
};

/** Returns the handlers that pass on the aggregate of all rows. They also give a result for an empty input, such as a count of 0. */
export function onlyResult(
  by: Aggregator<unknown, unknown>,
  push: (result: unknown) => void,
): { take: EmitFunction; end(): boolean } {
  let hasRows = false;
  return {
    take(_key, result) {
      hasRows = true;
      push(result);
    },
    end() {
      if (!hasRows) push(by.finish(by.initial() as never));
      return false;
    },
  };
}
