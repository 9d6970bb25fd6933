import { identity } from "@fanfold/job";
import { isInInputOrder, type StepOf } from "@fanfold/planner";
import { FirstRecords, type RecordOrder } from "../aggregate/first-records.js";
import { GroupBounds } from "../aggregate/group-bounds.js";
import { rowWriter } from "../codegen/keyed-rows.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, Place } from "../codegen/operator.js";
import { orderAppender, rowComparer } from "../codegen/order-key.js";
import { type FieldValues, flatRow, getterOf } from "../codegen/row-literal.js";
import { wholeRows } from "./sort.js";
import { checksOfGroups, eachAsRecord, groupKeyOf, tieBreakOf } from "./sorted-groups.js";

export const distinctOn: OperatorKind<StepOf<"distinctOn">> = {
  shuffle: (step, at) => ({ reduce: identity(), firsts: new FirstRecords(orderOf(step, at)) }),
  write(planned, emit, at, exchange) {
    const { name, of, by, order } = planned;
    const step = `"${name}"`;
    const check = checkOfFields(at, step, of, [...by, ...order]);
    const [groups, orders] = checksOfGroups(at, step);
    const groupOf = groupKeyOf(by, step, groups);
    const checkOrder = orderAppender({ fields: order, descending: [] }, step, orders);
    const keyOf = (row: FieldValues): unknown => {
      checkOrder([], row);
      const key = groupOf(row);
      return key.length === 1 ? key[0] : key;
    };
    const { memory, trial } = at.task;
    // A record that is skipped later must not have displaced another.
    const dropsEarly = trial === undefined && at.stage.merges?.includes(at.id) === true;
    const bounds = dropsEarly
      ? new GroupBounds(
          orderOf(planned, at),
          memory.reserve("keyTable", 1 / 2 / at.stage.exchanges.length).bytes,
        )
      : undefined;
    const [getters, write] = [order.map(getterOf), rowWriter(emit, at, exchange, order)];
    return {
      push(given) {
        const row = flatRow(given, step);
        if (check.isOpen) check.see(row);
        const [key, ranks] = [keyOf(row), getters.map((get) => get(row))];
        if (bounds?.admits(key, ranks) !== false) emit(key, [...ranks, row]);
      },
      generate(row, code) {
        code.flat(row, step, check);
        const key = code.compute(`${code.bind(keyOf)}(${code.part(row, new Set([...by, ...order]))})`);
        const ranks = order.map((field) => row.cell(field).code);
        code.block(bounds ? `if (${code.bind(bounds)}.admits(${key}, [${ranks}]))` : "", () =>
          write(key, row, code),
        );
      },
    };
  },
  read: (_step, next, at) => ({ ...wholeRows(next, at.task.path), push: eachAsRecord(next, at) }),
};

function orderOf({ of, order, descending, rows }: StepOf<"distinctOn">, { pipeline }: Place): RecordOrder {
  return {
    rows,
    compare: rowComparer({ fields: order.map((_, n) => String(n)), descending }) as never,
    tieBreakOf: isInInputOrder(pipeline, of) ? undefined : tieBreakOf,
  };
}
