import { identity } from "@fanfold/job";
import { foldedChain, type StepOf } from "@fanfold/planner";
import { contextAt, type OperatorKind, type Place, pairsTo } from "../codegen/operator.js";
import type { JoinSpec } from "../program/program.js";
import { copiesMatches, copyingDecoded } from "../sharing/copied-matches.js";
import { sharedAmong } from "../sharing/shared-rows.js";
import { restoringDays } from "../steps/day-keys.js";
import { settled } from "../steps/map.js";
import { shuffleOfAggregator } from "../steps/reduce.js";

export const join: OperatorKind<StepOf<"join">> = {
  join: ({ name, of, other, kind }, at) => ({
    kind,
    step: `"${name}"`,
    folds: [foldOf(of, at), foldOf(other, at)],
  }),
  shuffle: (_step, _at, exchange) => (exchange === undefined ? {} : { reduce: identity() }),
  read(_step, next, { id, pipeline, stage, mayBeModified }) {
    const take = restoringDays(pipeline, id, pairsTo(next));
    if (!copiesMatches(mayBeModified)) return { take };
    const shared = sharedAmong("matches", pipeline.steps[id]!.isPlain);
    // The result of a fold comes from the user's functions.
    const pushCopy = stage.folds?.length
      ? (row: unknown) => shared.pass(row, next.push)
      : copyingDecoded(next.push);
    return { take, takeShared: restoringDays(pipeline, id, (key, pair) => pushCopy([key, pair])) };
  },
};

/**
 * Returns the aggregation that the join itself does for one side: a `reduce` and the `mapValues` steps after
 * it. Returns `undefined` if there is none.
 */
function foldOf(side: number, at: Place): JoinSpec["folds"][number] {
  const { steps } = at.pipeline;
  const [id, ...later] = foldedChain(at.pipeline, side, at.stage.folds ?? []);
  if (id === undefined) return undefined;
  const reducer = steps[id] as StepOf<"reduce">;
  const { combine: _inMaps, ...shuffle } = shuffleOfAggregator(reducer, reducer.by, { ...at, id });
  const runs = later.map((each) => (steps[each] as StepOf<"mapValues">).run);
  return {
    shuffle,
    open(task) {
      const context = contextAt(at, task);
      return (aggregate) => {
        let value = aggregate;
        for (const run of runs) value = settled(run(value, noSides, context), "mapValues");
        return value;
      };
    },
  };
}

const noSides = {};
