/**
 * How the values of one shuffle are aggregated, on both of its sides. `aggregationOf` chooses, and callers need
 * not know the tables behind it.
 *
 * There are two kinds of tables. Sums, counts, means and extremes are *numbers* in a table that kernels fill,
 * sort and write. Every other aggregator that can merge has *states*, which a key table numbers. Each kind has
 * its own format in segments, so the choice depends on the shuffle alone, and never on a switch.
 */

import { type Aggregator, aggregatorName, fieldCode, generated, takenOf } from "@fanfold/job";
import { isPlainScalar, type MemoryBudget, type NumericFold, ValueEncoder } from "@fanfold/records";
import { checkOfShuffle } from "../checks/field-check.js";
import type { Observer } from "../checks/observer.js";
import type { Pace } from "../pace.js";
import type { EmitTarget, Shuffle } from "../shuffle-spec.js";
import { Accumulators } from "./accumulators.js";
import type { Combine, RunCombiner } from "./combine-groups.js";
import { compiledAggregator } from "./compiled-aggregator.js";
import { FirstRecords } from "./first-records.js";
import { foldGroup, foldOfStates, type GroupFold } from "./fold-group.js";
import { foldOf } from "./hash-aggregation.js";
import { isPartial, partialAggregatorOf } from "./partial-aggregation.js";
import { type GroupsTarget, PartialGroups } from "./partial-groups.js";
import { roomOf } from "./task-room.js";

type AnyAggregator = Aggregator<unknown, unknown>;

export interface Aggregation {
  /** What a writing task keeps of each key. `values` are all that were emitted, unless `combine` reduces them. */
  readonly keeps: "numbers" | "states" | "values";
  /** The reducer, if writing tasks begin its work. `field` is the only part of a value that it takes. */
  readonly begun: (AnyAggregator & { readonly field?: string | undefined }) | undefined;
  /** Combines the values of a key whenever sorted records are written to disk. */
  readonly combine: Combine | undefined;
  /** The kernels' operation that does the work of `combine`. */
  readonly fold: NumericFold | undefined;
  /** Returns the target of a writing task's `emit`, which passes its results to the buffer. */
  open(buffer: GroupsTarget, task: WritingTask): AggregatingTarget;
  /** Returns the combiner for the segments of several tasks, if the job cannot tell that it has run. */
  hiddenCombiner(): RunCombiner | undefined;

  /** The sum that a reading task must finish before the reducer gets a key's value. */
  readonly sum: AnyAggregator | undefined;
  /** Returns the reducer if a reading task can apply it in a hash table instead of merging. */
  hashed(): AnyAggregator | undefined;
  /** Returns the function that aggregates a key's records in a reading task, and may spill its state. */
  groupFold(task: ReadingTask): GroupFold;
}

interface WritingTask {
  readonly observer: Observer;
  /** Reserves the memory for a table in front of the buffer. */
  tableBytes(): number;
}

interface ReadingTask {
  readonly observer: Observer;
  readonly memory: MemoryBudget;
  readonly workDir: string;
  readonly pace: Pace;
}

export interface AggregatingTarget {
  readonly target: EmitTarget;
  /** The table, if generated code may add rows to it without `emit`. */
  readonly groups?: PartialGroups;
  /** Passes on what the target has held back. */
  flush?(): void;
  /** Reports mistakes that are too slow to check for each value. */
  observe?(counts: { readonly pairs: number; readonly undefinedValues: number }): void;
}

export function aggregationOf(shuffle: Shuffle): Aggregation {
  return shuffle.merges === true ? ofStates(shuffle) : ofValues(shuffle);
}

function ofStates(shuffle: Shuffle): Aggregation {
  const by = shuffle.reduce as AnyAggregator;
  return {
    keeps: "states",
    begun: { ...by, field: undefined },
    combine: undefined,
    fold: undefined,
    open(buffer, { observer, tableBytes }) {
      const groups = new PartialGroups(by, checkOfShuffle(observer, shuffle), buffer, tableBytes());
      return { target: groups, groups, flush: () => groups.flush() };
    },
    hiddenCombiner() {
      const states = new Accumulators(by);
      return states.kinds && states;
    },
    sum: undefined,
    hashed: () => undefined,
    groupFold: (task) => foldOfStates(by, roomOf(task), task.pace),
  };
}

function ofValues(shuffle: Shuffle): Aggregation {
  const { combine: own, reduce } = shuffle as { readonly combine?: Combine; readonly reduce?: Combine };
  const begun = partialAggregatorOf(shuffle);
  const combine = shuffle.firsts ?? (kindOf(own ?? reduce) === "first" ? new FirstRecords() : (own ?? begun));
  const fold = numericFoldOf(combine);
  const sum = kindOf(own) === "sum" && kindOf(reduce) !== "sum" ? (own as AnyAggregator) : undefined;
  const reducer = (): AnyAggregator => begun ?? compiledAggregator(reduce as AnyAggregator);
  return {
    keeps: fold === undefined ? "values" : "numbers",
    begun,
    combine,
    fold,
    open(buffer, { observer }) {
      if (begun?.kind === "count") return { target: new Counted(buffer) };
      if (begun?.field !== undefined) return { target: fieldTarget(begun.field, buffer, observer, shuffle) };
      const [kind, step] = [kindOf(combine), shuffle.checks?.step];
      if (fold === undefined || step === undefined || kind === "count" || shuffle.checks?.elsewhere)
        return { target: buffer };
      const about = { step, field: `${aggregatorName(kind!)}()` };
      return {
        target: buffer,
        observe({ pairs, undefinedValues }) {
          if (undefinedValues < pairs) observer.add({ type: "has", ...about });
          else if (pairs > 0) observer.add({ type: "lacks", ...about, isError: false });
        },
      };
    },
    // A job's own `reduce` can see how often any other combiner has run.
    hiddenCombiner: () =>
      fold !== undefined && (own === undefined || kindOf(own) === "sum") ? combine : undefined,
    sum,
    hashed() {
      const by = typeof reduce === "object" && sum === undefined ? reducer() : undefined;
      return by && foldOf(by) && by;
    },
    groupFold: (task) => checkedFold(reducer(), shuffle, task),
  };
}

function kindOf(fold: Combine | undefined): AnyAggregator["kind"] | undefined {
  return typeof fold === "object" && "kind" in fold ? fold.kind : undefined;
}

function numericFoldOf(combine: Combine | undefined): NumericFold | undefined {
  const kind = kindOf(combine);
  // A count becomes a sum, because each emitted value was replaced by 1.
  if (kind === "count") return "sum";
  if (kind === "all") return isPartial(combine) ? "all" : undefined;
  return kind === "sum" || kind === "mean" || kind === "min" || kind === "max" ? kind : undefined;
}

/**
 * Whether a job's map tasks keep only one or two numbers per key, so that their memory depends on the number
 * of keys alone. It is false for `min` and `max`, because their values may be strings, and a task may have to
 * keep all of those.
 */
export function keepsNumbers(shuffle: Shuffle): boolean {
  const { fold } = aggregationOf(shuffle);
  return shuffle.reduce !== undefined && (fold === "sum" || fold === "mean");
}

/** Returns a fold that checks the fields of the values, unless the writing tasks have done so. */
function checkedFold(by: AnyAggregator, shuffle: Shuffle, task: ReadingTask): GroupFold {
  if (isPartial(by) || (by.kind !== "all" && by.addNumbers !== undefined))
    return (groups) => foldGroup(groups, by);
  const [check, room] = [checkOfShuffle(task.observer, shuffle), roomOf(task)];
  const add: typeof by.add = (state, value) => {
    if (check.isOpen) check.see(value);
    return by.add(state, value);
  };
  const checking = { ...by, initial: () => by.initial(room), add: check.isOpen ? add : by.add };
  return (groups) => foldGroup(groups, checking);
}

/** Returns a target that replaces each value with one of its fields. */
function fieldTarget(field: string, buffer: GroupsTarget, observer: Observer, shuffle: Shuffle): EmitTarget {
  const check = checkOfShuffle(observer, shuffle);
  const take =
    generated<(value: unknown) => unknown>(
      `return (value) => value == null ? undefined : ${fieldCode("value", field)};`,
    ) ?? ((value: unknown) => takenOf(value, field));
  return {
    emit(key, value) {
      if (check.isOpen) check.see(value);
      buffer.emit(key, take(value));
    },
    check: (key) => buffer.check(key),
  };
}

/** Counts pairs by replacing each value with 1. The original value is only checked for validity. */
class Counted {
  readonly #buffer: GroupsTarget;
  readonly #values: ValueEncoder = new ValueEncoder();

  constructor(buffer: GroupsTarget) {
    this.#buffer = buffer;
  }

  emit(key: unknown, value: unknown): void {
    if (!isPlainScalar(value)) this.#refuse(key, value);
    this.#buffer.emit(key, 1);
  }

  /**
   * Throws if the value cannot be encoded. If the key is invalid too, it throws the key's error instead, as
   * the buffer does.
   */
  #refuse(key: unknown, value: unknown): void {
    try {
      this.#values.encode(value);
    } catch (thrown) {
      this.#buffer.check(key);
      throw thrown;
    }
  }

  check(key: unknown): void {
    this.#buffer.check(key);
  }
}
