import type { StepOf } from "@fanfold/planner";
import { inTaskOrder, type OperatorKind, withoutKey } from "../codegen/operator.js";
import { ByFields, copied, reshaper } from "../codegen/row-literal.js";

export const union: OperatorKind<StepOf<"union">> = {
  shuffle: (_step, at) => inTaskOrder(at),
  write({ sides }, emit, { id, pipeline: { steps } }) {
    const all = [...(steps[id]!.schema?.keys() ?? [])];
    if (sides.every((side) => all.every((field) => steps[side]!.schema!.has(field)))) return withoutKey(emit);
    // Give every row all fields in one order, because a writer may take its columns from the first row.
    const makers = new ByFields("union()", (names, isCommon) =>
      reshaper(copied([...new Set([...all, ...names])], 0), {}, isCommon),
    );
    return { push: (row) => emit(null, makers.of(row)(row)) };
  },
  read: (_step, { push }) => ({ push }),
};
