import { KeyMap } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import type { OperatorKind } from "../codegen/operator.js";
import { restoringDays } from "./day-keys.js";
import { settled } from "./map.js";

export const constant: OperatorKind<StepOf<"constant">> = { compute: ({ value }) => value };

export const mapped: OperatorKind<StepOf<"mapped">> = {
  compute: ({ of, run, side }, at) => settled(run(at.value(of), at.sides(side), at.context), "map"),
};

export const toMap: OperatorKind<StepOf<"toMap">> = {
  value(pairs, { pipeline, id }) {
    if (pairs.every(([key]) => key === null || typeof key !== "object")) return new Map(pairs);
    const map = new KeyMap([]);
    const put = restoringDays(pipeline, id, (key, value) => map.set(key, value));
    for (const [key, value] of pairs) put(key, value);
    return map;
  },
};
