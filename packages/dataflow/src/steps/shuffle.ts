import { hashOf, identity, mixBits } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import type { OperatorKind } from "../codegen/operator.js";
import { wholeRows } from "./sort.js";

/** A key has 32 bits of one hash and 21 of another, which a double holds exactly. */
const keys: number = 2 ** 53;

/** Keys are uniform, so equal ranges need no sample, and the order does not depend on the number of partitions. */
export const shuffle: OperatorKind<StepOf<"shuffle">> = {
  shuffle: () => ({
    reduce: identity(),
    partitioner: (key: unknown, partitions: number) =>
      Math.min(partitions - 1, Math.floor(((key as number) / keys) * partitions)),
  }),
  write({ seed, isSecond }, emit) {
    const start = hashOf(seed, 0x5f3759df);
    let [lastHigh, lastLow, repeat] = [0, 0, 0];
    return {
      push(row) {
        const [high, low] = [hashOf(row, start), hashOf(row, ~start)];
        if (isSecond) repeat = high === lastHigh && low === lastLow ? repeat + 1 : 1;
        lastHigh = high;
        lastLow = low;
        emit((mixBits(high, repeat) >>> 0) * 2 ** 21 + (mixBits(low, repeat) >>> 11), row);
      },
    };
  },
  read: (_step, next, at) => wholeRows(next, at.task.path),
};
