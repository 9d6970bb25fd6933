import { FanfoldError, identity } from "@fanfold/job";
import { isInInputOrder, type StepOf } from "@fanfold/planner";
import { encodeValue } from "@fanfold/records";
import { FirstRecords, type RecordOrder } from "../aggregate/first-records.js";
import { GroupBounds } from "../aggregate/group-bounds.js";
import { rowWriter } from "../codegen/keyed-rows.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, Place } from "../codegen/operator.js";
import { orderAppender, rowComparer } from "../codegen/order-key.js";
import { type FieldValues, flatRow, getterOf } from "../codegen/row-literal.js";
import type { EmitFunction } from "../program/emitter.js";
import type { RunningTask } from "../program/program.js";
import { thrownByUser } from "../user-error.js";
import { wholeRows } from "./sort.js";
import { checksOfGroups, eachAsRecord, groupKeyOf, tieBreakOf } from "./sorted-groups.js";

export const distinctOn: OperatorKind<StepOf<"distinctOn">> = {
  shuffle: (step, at) => ({ reduce: identity(), firsts: new FirstRecords(orderOf(step, at)) }),
  write(planned, plainEmit, at, exchange) {
    const emit = deferringRefusals(plainEmit, at.task);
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
    // Nor can a row that is dropped here be compared with the first.
    const dropsEarly =
      trial === undefined && !planned.ifRowsDiffer && at.stage.merges?.includes(at.id) === true;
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
  read(_step, next, at) {
    const push = (row: unknown): void => next.push(unlessRefused(row));
    return { ...wholeRows(next, at.task.path), push: eachAsRecord({ push }, at) };
  },
};

/** Takes the place of a row that cannot be shuffled. It travels as JSON text, because no row of this step is a string. */
interface Refusal extends Pick<FanfoldError, "code" | "message" | "details"> {
  readonly tieBreak: number;
}

const refusalIn = (row: unknown): Refusal | undefined =>
  typeof row === "string" ? (JSON.parse(row) as Refusal) : undefined;

/** A row that cannot be shuffled fails the job only if it is among the first of its group. */
function deferringRefusals(emit: EmitFunction, task: RunningTask): EmitFunction {
  // Such a row is a bad record, and is skipped at once.
  if (task.trial !== undefined) return emit;
  return (key, value) => {
    try {
      emit(key, value);
    } catch (thrown) {
      const [ranks, row] = [(value as unknown[]).slice(0, -1), (value as unknown[]).at(-1)];
      const refusal = refusalOf(row);
      if (refusal === undefined) throw thrown;
      task.handled(thrown);
      emit(key, [...ranks, JSON.stringify(refusal)]);
    }
  };
}

function refusalOf(row: unknown): Refusal | undefined {
  try {
    encodeValue(row);
    return undefined;
  } catch (thrown) {
    const { code, message, details } = thrownByUser(thrown, { function: "map", subject: "a function", row });
    return { code, message, details, tieBreak: tieBreakOf(row) };
  }
}

function unlessRefused(row: unknown): unknown {
  const refusal = refusalIn(row);
  if (refusal === undefined) return row;
  throw new FanfoldError(refusal.code, refusal.message, { details: refusal.details });
}

function orderOf(
  { of, order, descending, rows, ifRowsDiffer, compared }: StepOf<"distinctOn">,
  { pipeline }: Place,
): RecordOrder {
  return {
    rows,
    ifRowsDiffer,
    compared,
    compare: rowComparer({ fields: order.map((_, n) => String(n)), descending }) as never,
    tieBreakOf:
      order.length === 0 || isInInputOrder(pipeline, of)
        ? undefined
        : (row) => refusalIn(row)?.tieBreak ?? tieBreakOf(row),
  };
}
