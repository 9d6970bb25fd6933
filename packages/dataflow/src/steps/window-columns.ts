/**
 * Implements the window functions. Each computes one field of `window()` from the rows of a group, which it
 * receives in sorted order.
 */
import { type Aggregator, type AggregatorRoom, asDate, isMissing } from "@fanfold/job";
import type { StepOf, WindowField } from "@fanfold/planner";
import { HeldValues } from "../aggregate/held-values.js";
import { resultSoFar, slidingFrame } from "../aggregate/sliding-frame.js";
import type { SpillingDeque } from "../aggregate/spilling-deque.js";
import { type FieldValues, getterOf } from "../codegen/row-literal.js";
import { dayNumberOf, gapBetween, sameIn } from "./sorted-groups.js";

export interface WindowColumn {
  /** Forgets the previous group. */
  start(): void;
  /** Returns the value for the next row. */
  next(row: FieldValues): unknown;
  /** Returns the size in bytes of the values that the column holds in memory and cannot spill to disk. */
  heldBytes?(): number;
  /**
   * Set if a row's value depends on later rows. Each row is then passed to `ahead.see` before it is passed to
   * `next`.
   */
  readonly ahead?: {
    see(row: FieldValues): void;
    /**
     * Whether enough later rows were seen to compute the next row's value. After `end`, that is true for all
     * rows.
     */
    isReady(): boolean;
    end?(): void;
  };
}

type NewDeque = <T>() => SpillingDeque<T>;
type Of<T extends WindowField["type"]> = WindowField & { readonly type: T };

export function windowColumn(
  field: WindowField,
  { order }: StepOf<"window">,
  deque: NewDeque,
  room: AggregatorRoom,
): WindowColumn {
  switch (field.type) {
    case "rowNumber":
      return ranks(() => false, false);
    case "rank":
      return ranks(sameIn(order), field.isDense);
    case "lag":
      return lag(field as Of<"lag">, deque());
    case "lead":
      return lead(field as Of<"lead">, deque());
    case "fillDown":
      return fillDown(field);
    case "running":
      return running(field.by);
    case "overGroup":
      return overGroup(field.by, room);
    case "lastRows":
      return field.following ? rowsAround(field, field.following, deque) : lastRows(field, deque);
    case "lastRange":
      return lastRange(field, order[0]!, deque);
  }
}

function ranks(isTie: (a: FieldValues, b: FieldValues) => boolean, isDense: boolean): WindowColumn {
  let [rows, rank] = [0, 0];
  let previous: FieldValues;
  return {
    start() {
      rows = rank = 0;
    },
    next(row) {
      if (rows++ === 0 || !isTie(previous, row)) rank = isDense ? rank + 1 : rows;
      previous = row;
      return rank;
    },
  };
}

function lag({ field, rows }: Of<"lag">, values: SpillingDeque<unknown>): WindowColumn {
  const get = getterOf(field);
  return {
    start: () => values.clear(),
    next(row) {
      values.push(get(row));
      return values.length > rows ? values.shift() : undefined;
    },
  };
}

function lead({ field, rows }: Of<"lead">, values: SpillingDeque<unknown>): WindowColumn {
  const get = getterOf(field);
  let seen = 0;
  return {
    start() {
      seen = 0;
    },
    next: () => (values.length > 0 ? values.shift() : undefined),
    ahead: {
      see(row) {
        if (seen++ >= rows) values.push(get(row));
      },
      isReady: () => values.length > 0,
    },
  };
}

function fillDown({ field }: Of<"fillDown">): WindowColumn {
  const get = getterOf(field);
  let latest: unknown;
  return {
    start() {
      latest = undefined;
    },
    next(row) {
      const value = get(row);
      if (!isMissing(value)) latest = value;
      return latest ?? value;
    },
  };
}

/** The rows wait until their group ends, on disk if there are many. */
function overGroup(by: Aggregator<unknown, unknown>, room: AggregatorRoom): WindowColumn {
  let [state, result]: unknown[] = [];
  let hasEnded = true;
  return {
    start() {
      [state, hasEnded] = [by.initial(room), false];
    },
    next: () => result,
    ahead: {
      see(row) {
        state = by.add(state as never, row);
      },
      isReady: () => hasEnded,
      end() {
        if (!hasEnded) [result, hasEnded] = [by.finish(state as never), true];
      },
    },
  };
}

function running(by: Aggregator<unknown, unknown>): WindowColumn {
  const resultOf = resultSoFar(by);
  const room = new HeldValues();
  let state: unknown;
  return {
    start() {
      room.bytes = 0;
      state = by.initial(room);
    },
    heldBytes: () => room.bytes,
    next(row) {
      state = by.add(state as never, row);
      return resultOf(state);
    },
  };
}

function lastRows({ by, rows }: Of<"lastRows">, deque: NewDeque): WindowColumn {
  const frame = slidingFrame(by, deque);
  let count = 0;
  const isOut = (position: unknown): boolean => (position as number) <= count - rows;
  return {
    start: () => frame.clear(),
    heldBytes: () => frame.heldBytes,
    next(row) {
      count += 1;
      frame.dropWhile(isOut);
      frame.add(count, row);
      return frame.result();
    },
  };
}

/** A row's result is known when `following` later rows have come, or its group has ended. */
function rowsAround({ by, rows }: Of<"lastRows">, following: number, deque: NewDeque): WindowColumn {
  const [frame, results] = [slidingFrame(by, deque), deque<unknown>()];
  let [seen, done] = [0, 0];
  const isOut = (position: unknown): boolean => (position as number) <= done - rows;
  const finishRow = (): void => {
    done += 1;
    frame.dropWhile(isOut);
    results.push(frame.result());
  };
  return {
    start() {
      seen = done = 0;
      frame.clear();
    },
    heldBytes: () => frame.heldBytes,
    next: () => results.shift(),
    ahead: {
      see(row) {
        frame.add(++seen, row);
        if (seen > following) finishRow();
      },
      isReady: () => results.length > 0,
      end() {
        while (done < seen) finishRow();
      },
    },
  };
}

/**
 * Computes an aggregate over the rows whose sort value is at most `range` before that of the current row.
 * Rows with equal sort values share one frame, so their result is known only after the last of them. A
 * missing sort value is never in range of a value that is present.
 */
function lastRange({ by, range }: Of<"lastRange">, field: string, deque: NewDeque): WindowColumn {
  const frame = slidingFrame(by, deque);
  const [isTie, get] = [sameIn([field]), getterOf(field)];
  const results = deque<readonly [rows: number, result: unknown]>();
  let [ties, left] = [0, 0];
  let previous: FieldValues;
  let [position, result]: unknown[] = [];
  const isOut = (earlier: unknown): boolean =>
    isMissing(position) || !(gapBetween(position, earlier) < range.amount);
  const end = (): void => {
    results.push([ties, frame.result()]);
    ties = 0;
  };
  return {
    start: () => frame.clear(),
    heldBytes: () => frame.heldBytes,
    next() {
      if (left === 0) [left, result] = results.shift();
      left -= 1;
      return result;
    },
    ahead: {
      see(row) {
        if (ties > 0 && !isTie(previous, row)) end();
        if (ties++ === 0) {
          const value = get(row);
          position = range.isDays ? dayNumberOf(value) : (asDate(value) ?? value);
          frame.dropWhile(isOut);
        }
        frame.add(position, row);
        previous = row;
      },
      isReady: () => left > 0 || results.length > 0,
      end,
    },
  };
}
