import { foldedChain, type StepOf } from "@fanfold/planner";
import type { JoinSpec } from "../program.js";
import { settled } from "./map.js";
import { type OperatorKind, type Place, pairsTo } from "./operator.js";
import { shuffleOfAggregator } from "./reduce.js";
import { restoring } from "./row-snapshot.js";

export const join: OperatorKind<StepOf<"join">> = {
  join: ({ name, of, other, kind }, at) => ({
    kind,
    step: `"${name}"`,
    folds: [foldOf(of, at), foldOf(other, at)],
  }),
  read(_step, next, { mayBeModified }) {
    const shared = restoring(next.push);
    return {
      take: pairsTo(next),
      takeShared: mayBeModified ? (key, pair) => shared([key, pair]) : undefined,
    };
  },
};

/** Returns the work of a `reduce` and its `mapValues`, if the join does it for this side. */
function foldOf(side: number, at: Place): JoinSpec["folds"][number] {
  const { steps } = at.pipeline;
  const [id, ...later] = foldedChain(at.pipeline, side, at.stage.folds ?? []);
  if (id === undefined) return undefined;
  const reducer = steps[id] as StepOf<"reduce">;
  const { combine: _inMaps, ...shuffle } = shuffleOfAggregator(reducer, reducer.by, { ...at, id });
  const runs = later.map((each) => (steps[each] as StepOf<"mapValues">).run);
  return {
    shuffle,
    open:
      ({ context }) =>
      (aggregate) => {
        let value = aggregate;
        for (const run of runs) value = settled(run(value, noSides, context), "mapValues");
        return value;
      },
  };
}

const noSides = {};
