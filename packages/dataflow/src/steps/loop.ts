import { warnJob } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { inTaskOrder, type OperatorKind, withoutKey } from "../codegen/operator.js";

export const kept: OperatorKind<StepOf<"kept">> = {
  read: ({ of, done, isLast }, { push }, at) => ({
    push,
    end() {
      push(at.value(of));
      const isDone = done !== undefined && Boolean(at.value(done));
      const { round } = at.pipeline.steps[at.id]!;
      if (isLast && !isDone)
        warnJob({
          code: "LOOP_UNFINISHED",
          text: `repeat("${round!.loop.replace(/#\d+/g, "")}") ended after ${round!.number} rounds, without any round returning done: the result may not be final. Allow more rounds. If their number is fixed, return the next rows or value without done.`,
        });
      return isDone;
    },
  }),
};

export const lastRows: OperatorKind<StepOf<"lastRows">> = {
  shuffle: (_step, at) => inTaskOrder(at),
  write: (_step, emit) => withoutKey(emit),
  read: (_step, { push }) => ({ push }),
};
