import { copyOf, FanfoldError, fieldOf, isMissing, withFlags } from "@fanfold/job";
import {
  fieldsOfAggregators,
  fieldsOfWindow,
  isInInputOrder,
  pathToSameGroups,
  type StepOf,
} from "@fanfold/planner";
import type { MemoryBudget } from "@fanfold/records";
import { compiledAggregator } from "../aggregate/compiled-aggregator.js";
import { SpillingDeque } from "../aggregate/spilling-deque.js";
import { roomOf } from "../aggregate/task-room.js";
import { keyedRows } from "../codegen/keyed-rows.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, RunningPlace } from "../codegen/operator.js";
import { orderAppender, orderEncoder } from "../codegen/order-key.js";
import { type Operator, RowCode } from "../codegen/row-code.js";
import { extenderOf, type FieldValues, getterOf } from "../codegen/row-literal.js";
import { isObject } from "../sharing/object-parts.js";
import { wholeRows } from "./sort.js";
import {
  checksOfGroups,
  checkUnit,
  eachAsRecord,
  groupKeyOf,
  sameIn,
  shuffleOfGroups,
  tieBreakOf,
} from "./sorted-groups.js";
import { type WindowColumn, windowColumn } from "./window-columns.js";

export const window: OperatorKind<StepOf<"window">> = {
  shuffle: ({ by }) => ({ ...shuffleOfGroups(by), holds: "rows" }),
  run(step, next, at) {
    const check = checkOfFields(at, `"${step.name}"`, step.of, fieldsOfWindow(step.computed));
    const { push, generate, end } = windowed(step, next, at);
    return {
      push(row) {
        if (check.isOpen) check.see(row);
        push(row);
      },
      generate:
        generate &&
        ((row, code) => {
          code.check(row, check);
          generate(row, code);
        }),
      end,
    };
  },
  write({ name, of, by, order, descending, computed }, emit, at, exchange) {
    const step = `"${name}"`;
    const check = checkOfFields(at, step, of, [...by, ...order, ...fieldsOfWindow(computed)]);
    const [groups, orders] = checksOfGroups(at, step);
    const keyOf = groupKeyOf(by, step, groups);
    const appendOrder = orderAppender({ fields: order, descending }, step, orders);
    const { steps } = at.pipeline;
    // Without an order, the rows stay as they come, as for `first` in a grouping.
    const breaksTies =
      order.length > 0 &&
      !isInInputOrder(at.pipeline, of) &&
      pathToSameGroups(steps, steps[at.id]!) === undefined;
    // A job has no hoisted fields, and must order ties alike. They come last, and a row hashes as the list of its values.
    const input = steps[of]!;
    const hoisted = input.type === "withFields" && input.hoistedFor ? input.fields.length : 0;
    const sortKeyOf = (row: FieldValues): unknown => {
      const key = keyOf(row);
      appendOrder(key, row);
      if (breaksTies) key.push(tieBreakOf(hoisted === 0 ? row : Object.values(row).slice(0, -hoisted)));
      return key;
    };
    const fields = breaksTies ? undefined : [...by, ...order];
    const whole = breaksTies ? undefined : { fields: order, descending };
    // With several partitions, the partitioner needs the key itself.
    const encodeKey =
      whole && at.task.partitions === 1 ? orderEncoder(whole, orders, { by, keys: groups }) : undefined;
    return keyedRows(
      { step, check, fields, keyOf: sortKeyOf, encodeKey, order: whole, by },
      emit,
      at,
      exchange,
    );
  },
  read(step, next, at) {
    const operator = windowed(step, next, at);
    return {
      ...wholeRows(operator, at.task.path),
      end() {
        operator.end!();
        return false;
      },
    };
  },
};

/** Returns the operator that gets the rows of each group in order. */
function windowed(planned: StepOf<"window">, next: Operator, at: RunningPlace): Operator {
  const step = withCompiledAggregators(planned, at.pipeline.steps[at.id]!.isHarmless === true);
  const deque = <T>(): SpillingDeque<T> => {
    const made = new SpillingDeque<T>(at.task.workDir);
    at.task.atClose(() => made.close());
    return made;
  };
  const columns = step.computed.map((field) => windowColumn(field, step, deque, roomOf(at.task)));
  const aheads = columns.flatMap(({ ahead }) => ahead ?? []);
  const [isSameGroup, give] = [sameIn(step.by), eachAsRecord(next, at)];
  const check = checkerOf(step, at.task.skipsBadRecords);
  const checkMemory = memoryCheckOf(step, columns, at.task.memory);
  const makers = extenderOf(`"${step.name}"`, step.fields);
  const values: unknown[] = [];
  const isReturned =
    at.pipeline.runsOnce && at.pipeline.outputs.some(({ name }) => at.task.outputs.takesObjects(name));
  const named = fieldsOfWindow(step.computed).map(getterOf);
  const sharesObjects = (row: FieldValues): boolean => {
    for (let i = 0; i < values.length; i++) if (isObject(values[i])) return true;
    for (let i = 0; i < named.length; i++) if (isObject(named[i]!(row))) return true;
    return false;
  };
  const compute = (row: FieldValues): readonly unknown[] => {
    for (let i = 0; i < columns.length; i++) values[i] = columns[i]!.next(row);
    return values;
  };
  const finish = (row: FieldValues): void => {
    const made = makers.of(row)(row, compute(row));
    // Copy the row if a later step or the program may modify it, because the window still uses its objects for
    // neighbouring rows.
    give(at.mayBeModified || (isReturned && sharesObjects(row)) ? copyOf(made) : made);
  };
  const waiting = deque<FieldValues>();
  let previous: FieldValues | undefined;
  const endGroup = (): void => {
    if (previous !== undefined) for (const ahead of aheads) ahead.end?.();
    while (waiting.length > 0) finish(waiting.shift());
  };
  const enter = (row: FieldValues): FieldValues => {
    check?.(row, at.task.tried !== undefined);
    if (previous === undefined || !isSameGroup(previous, row)) {
      endGroup();
      for (const column of columns) column.start();
    }
    previous = row;
    checkMemory();
    return row;
  };
  const push = (given: unknown): void => {
    const row = enter(given as FieldValues);
    if (aheads.length === 0) {
      finish(row);
      return;
    }
    waiting.push(row);
    for (const ahead of aheads) ahead.see(row);
    while (aheads.every((ahead) => ahead.isReady())) finish(waiting.shift());
  };
  // Otherwise rows have to wait, be copied or be tried, each as an object.
  const passesAtOnce = aheads.length === 0 && !at.mayBeModified && !isReturned && at.task.trial === undefined;
  const generate = passesAtOnce ? addingCells(planned, next, push, (row) => compute(enter(row))) : undefined;
  return { push, generate, end: endGroup };
}

/** The generated code shows the window only the fields that it reads, and passes the others on as they are. */
function addingCells(
  { by, order, fields, computed }: StepOf<"window">,
  next: Operator,
  push: Operator["push"],
  valuesOf: (row: FieldValues) => readonly unknown[],
): Operator["generate"] {
  const taken = fieldsOfAggregators(computed.flatMap((each) => ("by" in each ? each.by : [])));
  if (taken === undefined || next.generate === undefined) return undefined;
  const read = new Set([...by, ...order, ...fieldsOfWindow(computed), ...taken]);
  return (row, code) => {
    if (row.cells === undefined) return code.line(`${code.bind(push)}(${row.code});`);
    const [cells, values] = [
      new Map(row.cells),
      code.compute(`${code.bind(valuesOf)}(${code.part(row, read)})`),
    ];
    for (const [n, field] of fields.entries()) cells.set(field, { code: code.compute(`${values}[${n}]`) });
    code.pass(next, new RowCode({ cells }));
  };
}

/**
 * Returns the step with its aggregators compiled. An aggregator that may modify a row gets a copy of each
 * row, because the same rows also determine groups, ties and frames.
 */
function withCompiledAggregators(step: StepOf<"window">, isHarmless: boolean): StepOf<"window"> {
  const computed = step.computed.map((field) => {
    if (!("by" in field)) return field;
    const by = compiledAggregator(field.by);
    const add: typeof by.add = (state, row) => by.add(state, copyOf(row));
    return { ...field, by: isHarmless ? by : { ...by, add } };
  });
  return { ...step, computed };
}

/** Returns a function that throws `VALUE_TOO_LARGE` once the columns hold too much of a group. */
function memoryCheckOf(
  { name, fields }: StepOf<"window">,
  columns: readonly WindowColumn[],
  memory: MemoryBudget,
): () => void {
  const [held, bytesMax] = [memory.open(), memory.limitOf("window")];
  const holders = columns.filter((column) => column.heldBytes !== undefined);
  return () => {
    let bytes = 0;
    for (let i = 0; i < holders.length; i++) bytes += holders[i]!.heldBytes!();
    if (bytes > held.bytes) held.resize(bytes);
    if (bytes <= bytesMax) return;
    const sizes = columns.map((column) => column.heldBytes?.() ?? 0);
    const field = fields[sizes.indexOf(Math.max(...sizes))]!;
    const message = withFlags`"${name}": the values that the field ${JSON.stringify(field)} needs of one group do not fit in half of --memory. Increase --memory, or use smaller groups or ranges. In running(), approxDistinct() and quantiles() need little memory.`;
    // Setting `function` keeps the error from being blamed on a record, which might then be skipped.
    throw new FanfoldError("VALUE_TOO_LARGE", message, {
      details: { field, function: "setup", retry: "never" },
    });
  };
}

/**
 * Returns a function that validates a row before any window column sees it. If bad rows can be skipped, it
 * also adds the row to an empty state of each aggregator, so that a failure leaves the real states unchanged.
 */
function checkerOf(
  { name, order, computed }: StepOf<"window">,
  skipsBadRecords: boolean,
): ((row: FieldValues, canSkip: boolean) => void) | undefined {
  const ranges = computed.flatMap((field) => ("range" in field ? field.range : []));
  const aggregators = computed.flatMap((field) => ("by" in field ? field.by : []));
  if (ranges.length === 0 && !skipsBadRecords) return undefined;
  return (row, canSkip) => {
    for (const range of ranges) {
      const value = fieldOf(row, order[0]!);
      if (!isMissing(value)) checkUnit(range, value, `"${name}"`, order[0]!);
    }
    if (canSkip) for (const by of aggregators) by.add(by.initial() as never, row);
  };
}
