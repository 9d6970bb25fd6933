import type { StepOf } from "@fanfold/planner";
import { inTaskOrder, type OperatorKind, withoutKey } from "./operator.js";

export const union: OperatorKind<StepOf<"union">> = {
  shuffle: (_step, at) => inTaskOrder(at),
  write: (_step, emit) => withoutKey(emit),
  read: (_step, { push }) => ({ push }),
};
