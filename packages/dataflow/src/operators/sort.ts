/** `sortBy`, `orderBy` and `limit`: steps whose rows come out of a shuffle in the order of its keys. */
import { identity, isMissing, type Key } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { withNumericOrder } from "../checks/numeric-order.js";
import { descendingKey } from "../codec/descending-key.js";
import { checkKeyField, checkOfFields } from "./named-fields.js";
import { type OperatorKind, withoutKey } from "./operator.js";
import { flatRow, getterOf } from "./row-literal.js";

export const sortBy: OperatorKind<StepOf<"sortBy">> = {
  shuffle: () => ({ reduce: identity() }),
  write({ name, key: given, isDescending }, emit, at) {
    const keyOf = withNumericOrder(given, name);
    const keys = new KeyCheck(at.task.observer, `"${name}"`, "sort");
    return {
      push(row) {
        const key = keyOf(row);
        keys.see(key);
        emit(isDescending ? descendingKey(key) : key, row);
      },
    };
  },
  read: (_step, { push }) => ({ push }),
};

export const orderBy: OperatorKind<StepOf<"orderBy">> = {
  shuffle: () => ({ reduce: identity() }),
  write({ name, of, fields, descending }, emit, at) {
    const step = `"${name}"`;
    const keys = new KeyCheck(at.task.observer, step, "sort");
    const check = checkOfFields(at, step, of, fields);
    const getters = fields.map(getterOf);
    return {
      push(given) {
        const row = flatRow(given, step);
        if (check.isOpen) check.see(row);
        const key: unknown[] = [];
        for (let i = 0; i < getters.length; i++) {
          const value = getters[i]!(row);
          // `false` sorts before `true`.
          key.push(isMissing(value));
          if (isMissing(value)) continue;
          if (typeof value === "object") checkKeyField(value, step, fields[i]!);
          keys.seePart(typeof value === "bigint" ? 0 : value, getters.length === 1 ? -1 : i);
          const parts = partsOf(value);
          // A tuple sorts after the bytes of all other values, so `NaN` comes last, as it does in ascending order.
          if (descending[i]) key.push(Number.isNaN(value) ? [] : descendingKey(parts));
          else key.push(...parts);
        }
        emit(key, row);
      },
    };
  },
  read: (_step, { push }) => ({ push, hidesKeys: true }),
};

/** Returns parts of a key by which numbers and bigints sort together: the nearest double and, for large values, the rest. */
function partsOf(value: unknown): readonly Key[] {
  if (typeof value !== "number" && typeof value !== "bigint") return [value as Key];
  const nearest = Number(value);
  if (Math.abs(nearest) <= Number.MAX_SAFE_INTEGER) return [nearest];
  return [nearest, typeof value === "bigint" && Number.isFinite(nearest) ? value - BigInt(nearest) : 0n];
}

export const limit: OperatorKind<StepOf<"limit">> = {
  shuffle: ({ of, rows }, { id, stage }) => ({
    limit: { rows, isTop: stage.exchanges.some((exchange) => exchange.by === id && exchange.of !== of) },
  }),
  write(step, emit, at, exchange) {
    if (exchange.of === step.of) return withoutKey(emit);
    const sort = at.pipeline.steps[step.of] as StepOf<"sortBy" | "orderBy">;
    return sort.type === "sortBy"
      ? sortBy.write!(sort, emit, at, exchange)
      : orderBy.write!(sort, emit, at, exchange);
  },
  read({ rows }, { push }) {
    let left = rows;
    return {
      push(row) {
        left -= 1;
        if (left >= 0) push(row);
      },
      isDone: () => left <= 0,
      hidesKeys: true,
    };
  },
};
