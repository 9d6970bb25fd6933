import type { MapContext } from "@fanfold/job";
import { promiseRefused, type StepOf } from "@fanfold/planner";
import { type OperatorKind, pairsTo } from "../codegen/operator.js";
import { isThenable } from "../pace.js";
import { type ReduceChain, shuffleOfJob } from "../program/program.js";
import { isObject } from "../sharing/object-parts.js";
import { sharedInCall } from "../sharing/shared-rows.js";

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
  read({ name, job: { reduce } }, next, { task, context, mayBeModified, usesIdentity }) {
    const take = pairsTo(next);
    if (typeof reduce !== "function") return { take: task.guarded(take), reduce: undefined };
    // Isolate the emitted pairs from each other, because `reduce` may emit the same object again.
    const shared = sharedInCall(name, false);
    const takeApart: typeof take = (key, value) =>
      isObject(key) || isObject(value)
        ? shared.passYielded([key, value], { push: next.push, mayModify: true, usesIdentity })
        : take(key, value);
    const own = reduce as NonNullable<ReduceChain["reduce"]>;
    return {
      take: task.guarded(mayBeModified ? takeApart : take),
      reduce: context === task.context ? own : (key, values, emit) => own(key, values, emit, context),
    };
  },
};
