/** `sortBy`, `orderBy` and `limit`: steps whose rows come out of a shuffle in the order of its keys. */

import { Decimal, identity, type Key, warnJob } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { descendingKey } from "@fanfold/records";
import { KeyCheck } from "../checks/key-check.js";
import { withNumericOrder } from "../checks/numeric-order.js";
import { DecodedRows } from "../codegen/decoded-rows.js";
import { keyedRows } from "../codegen/keyed-rows.js";
import { checkOfFields } from "../codegen/named-fields.js";
import { type OperatorKind, withoutKey } from "../codegen/operator.js";
import { inOneOrder, orderAppender, orderEncoder } from "../codegen/order-key.js";
import type { Operator } from "../codegen/row-code.js";
import type { FieldValues } from "../codegen/row-literal.js";
import type { ReduceChain } from "../program/program.js";
import type { TaskPath } from "../program/task-path.js";

export const sortBy: OperatorKind<StepOf<"sortBy">> = {
  shuffle: () => ({ reduce: identity(), holds: "pairs" }),
  write({ name, key: given, isDescending, decimals }, emit, at, exchange) {
    const held = at.task.held[at.stage.exchanges.indexOf(exchange)];
    const keyOf = withNumericOrder(decimals === undefined ? given : withDecimals(given, decimals), name);
    const keys = new KeyCheck(at.task.observer, `"${name}"`, "sort");
    return {
      push(row) {
        const key = inOneOrder(keyOf(row)) as Key;
        keys.see(key);
        const sortKey = isDescending ? descendingKey(key) : key;
        if (!(held?.isOpen && held.add(sortKey, row))) emit(sortKey, row);
      },
    };
  },
  read: (_step, { push }) => ({ push }),
};

function withDecimals(keyOf: (row: unknown) => Key, positions: readonly number[]): (row: unknown) => Key {
  return (row) =>
    (keyOf(row) as readonly Key[]).map((part, n) =>
      typeof part === "string" && positions.includes(n) ? (Decimal.from(part) as unknown as Key) : part,
    );
}

export const orderBy: OperatorKind<StepOf<"orderBy">> = {
  shuffle: () => ({ reduce: identity(), holds: "rows" }),
  write({ name, of, fields, descending }, emit, at, exchange) {
    const step = `"${name}"`;
    const keys = new KeyCheck(at.task.observer, step, "sort");
    const check = checkOfFields(at, step, of, fields);
    const appendOrder = orderAppender({ fields, descending }, step, keys);
    const keyOf = (row: FieldValues): unknown => {
      const key: unknown[] = [];
      appendOrder(key, row);
      return key;
    };
    const encodeKey = orderEncoder({ fields, descending }, keys);
    return keyedRows(
      { step, check, fields, keyOf, encodeKey, order: { fields, descending } },
      emit,
      at,
      exchange,
    );
  },
  read: (_step, next, at) => wholeRows(next, at.task.path),
};

/** Reads a shuffle whose values are the rows, and whose keys mean nothing to the user. */
export function wholeRows(next: Operator, { decode }: TaskPath): ReduceChain {
  const pendingObjects =
    next.generate !== undefined && decode !== "objects" ? new DecodedRows(next) : undefined;
  return { push: next.push, hidesKeys: true, pendingObjects };
}

export const limit: OperatorKind<StepOf<"limit">> = {
  /** Runs a pipelined limit, whose one task gets all rows in order. */
  run({ rows, ifFull }, next, { task: { trial, flow }, demand }) {
    let left = rows;
    const pass = (row: unknown): void => {
      if (left === 0) return;
      if (trial === undefined) next.push(row);
      else flow.deliver(next.push, row);
      // A row that fails a later step must not fill the limit, or its error would count as coming after the end.
      left -= 1;
      if (left === 0 && ifFull) warnJob(ifFull);
    };
    // As after a shuffle, only the rows of records that succeed count, and each is then a record of its own.
    const hold = trial?.emitterTo(
      (_key, row) => pass(row),
      () => undefined,
    );
    return {
      push: hold ? (row) => hold(null, row) : pass,
      demand: {
        isWanted: () => left > 0 && (demand?.isWanted() ?? true),
        isBlocked: () => demand?.isBlocked() ?? false,
        hasLimit: true,
      },
    };
  },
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
  read({ rows, ifFull }, { push }) {
    let left = rows;
    return {
      push(row) {
        left -= 1;
        if (left === 0 && ifFull) warnJob(ifFull);
        if (left >= 0) push(row);
      },
      isDone: () => left <= 0,
      hidesKeys: true,
    };
  },
};
