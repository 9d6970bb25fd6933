import type { MapContext } from "@fanfold/job";
import { promiseRefused, type StepOf } from "@fanfold/planner";
import { isThenable } from "../pace.js";
import { type ReduceChain, shuffleOfJob } from "../program.js";
import { type OperatorKind, pairsTo } from "./operator.js";

export const through: OperatorKind<StepOf<"through">> = {
  shuffle: ({ name, job }) => shuffleOfJob(job, `"${name}"`),
  write({ name, job: { map } }, emit, { task }) {
    const context: MapContext<unknown> = { ...task.context, split: { path: "", offset: 0 } };
    return {
      push(row) {
        if (isThenable(map(row, emit as never, context))) throw promiseRefused(name);
      },
    };
  },
  read: ({ job: { reduce } }, next, { task }) => ({
    take: task.guarded(pairsTo(next)),
    reduce: typeof reduce === "function" ? (reduce as ReduceChain["reduce"]) : undefined,
  }),
};
