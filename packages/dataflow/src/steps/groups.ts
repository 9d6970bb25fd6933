import type { Key } from "@fanfold/job";
import type { SideValues, StepOf } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { type OperatorKind, ofPairs } from "../codegen/operator.js";
import { inOneOrder } from "../codegen/order-key.js";
import { restoringDays } from "./day-keys.js";
import { returnedRows } from "./map.js";

export const groups: OperatorKind<StepOf<"groups">> = {
  shuffle: ({ order }) => (order === undefined ? {} : { groupBy: (key: Key) => (key as readonly Key[])[0]! }),
  write({ name, order }, emit, at) {
    const keys = new KeyCheck(at.task.observer, `the order of "${name}"`, "sort");
    return ofPairs((key, value) => {
      const rank = inOneOrder(order!(value));
      keys.see(rank);
      emit([key, rank], value);
    });
  },
  read({ name, run, side }, next, at) {
    const keys = new KeyCheck(at.task.observer, `"${name}"`, "group");
    const pushAll = returnedRows(name, next, at);
    let sides: SideValues | undefined;
    return {
      reduce: restoringDays(at.pipeline, at.id, (key, values) => {
        keys.see(key);
        // Compute the side values only when the first group arrives, because their functions may fail for an
        // empty input.
        sides ??= at.sides(side);
        pushAll(run(key, values, sides, at.context));
      }),
    };
  },
};
