/** The operators of `split` and its branches. A split passes each row to all branches, and only the chosen one passes it on. */
import { distinctIdentityOf, fieldOf, hashOf, mixBits, warnOfHiddenState, wholeHasher } from "@fanfold/job";
import { hasShares, type StepOf } from "@fanfold/planner";
import { FieldCheck } from "../checks/field-check.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, RunningPlace } from "../codegen/operator.js";
import { isKept } from "./map.js";
import { countUpTo } from "./sample.js";

interface Choice {
  /** The branch of the row that is being passed on. */
  index: number;
}

/** For each running task, the choice of each split. */
const choices = new WeakMap<object, Map<number, Choice>>();

function choiceOf({ task }: RunningPlace, split: number): Choice {
  return choices.getOrInsert(task, new Map()).getOrInsert(split, { index: -1 });
}

export const split: OperatorKind<StepOf<"split">> = {
  run(step, { push }, at) {
    const [choice, choose, { counters }] = [choiceOf(at, at.id), chooserOf(step, at), at.context];
    // A branch without rows is reported too.
    for (const name of step.counters) counters.add(name, 0);
    return {
      push(row) {
        choice.index = choose(row);
        counters.add(step.counters[choice.index]!);
        push(row);
      },
    };
  },
};

/** Returns a function that gives the index of a row's branch. All shares are ranges of one draw, so they do not overlap. */
function chooserOf(step: StepOf<"split">, at: RunningPlace): (row: unknown) => number {
  const { shares, runs, side } = step;
  const [sides, { context }] = [at.sides(side), at];
  const hashOfRow = hasherOf(step, at);
  return (row) => {
    let draw: number | undefined;
    let [tested, end] = [0, 0];
    for (let index = 0; index < shares.length; index++) {
      const share = shares[index]!;
      if (share === null) {
        if (isKept(runs[tested++]!(row, sides, context), "split")) return index;
        continue;
      }
      draw ??= mixBits(hashOfRow(row), 0) >>> 0;
      end += share;
      if (draw < Math.round(end * 2 ** 32)) return index;
    }
    return shares.length;
  };
}

function hasherOf({ of, by, seed, counters }: StepOf<"split">, at: RunningPlace): (row: unknown) => number {
  // The draw must be independent of earlier splits and, by the sign, of samples.
  const start = hashOf(
    seed,
    -countUpTo(at.pipeline, at.id, (step) => step.type === "split" && hasShares(step)),
  );
  if (by === undefined) {
    const hashOfWhole = wholeHasher(start, undefined, keepsObjectsConstant(at));
    if (at.pipeline.steps.every(({ isPlain }) => isPlain)) return hashOfWhole;
    return (row) => {
      warnOfHiddenState(row);
      return hashOfWhole(row);
    };
  }
  const hashOfKey = (parts: readonly unknown[]): number =>
    hashOf(distinctIdentityOf(parts.map(asDrawn)), start);
  if (typeof by === "function") {
    // The name tells the splits of one stage apart.
    const probe = { field: `by() for "${counters[0]}"`, of: (part: unknown) => part, isError: false };
    const keys = new FieldCheck(at.task.observer, "split", [probe]);
    return (row) => {
      const parts = [by(row)].flat();
      if (keys.isOpen) keys.see(parts.find((part) => part !== undefined));
      return hashOfKey(parts);
    };
  }
  const check = checkOfFields(at, "split", of, by);
  return (row) => {
    if (check.isOpen) check.see(row);
    return hashOfKey(by.flatMap((field) => fieldOf(Object(row), field)));
  };
}

/** Whether no code of the user's can fill an object again for a later row. */
function keepsObjectsConstant({ pipeline: { steps, sources, runsOnce } }: RunningPlace): boolean {
  const hasOwnReader = sources.some(({ reader }) => reader.kind === "source" || reader.kind === "own");
  return !runsOnce && !hasOwnReader && steps.every(({ isPure }) => isPure);
}

/** An id must stay in its branch whether it is read as a number or as a bigint. */
function asDrawn(part: unknown): unknown {
  return Number.isInteger(part) ? BigInt(part as number) : part;
}

export const branch: OperatorKind<StepOf<"branch">> = {
  run({ of, index }, { push }, at) {
    const choice = choiceOf(at, of);
    return {
      push(row) {
        if (choice.index === index) push(row);
      },
    };
  },
};
