/**
 * The states of an aggregator for many groups, by group number. Counts and sums lie in one typed array, with those of a group side by side.
 * Every other aggregator keeps an array of its own states.
 *
 * A group is written to the shuffle, and read from it, as the encoded value of the aggregator's `save`.
 */
import {
  type Aggregator,
  type AggregatorPart,
  type AggregatorRoom,
  isComposition,
  partsOf,
  savedOf,
  thrownInField,
} from "@fanfold/job";
import { usesIdentity } from "@fanfold/planner";
import { nextArrayLength, nextValue, seekValue } from "../codec/value-decoder.js";
import type { ValueEncoder } from "../codec/value-encoder.js";
import { methodOf } from "./compiled-aggregator.js";

type AnyAggregator = Aggregator<unknown, unknown>;

/** The states of one plain aggregator. */
export interface Accumulator {
  /** Makes the state of a group empty. */
  start(group: number): void;
  add(group: number, value: unknown): void;
  /** Adds `numbers[from, to)` to the groups at the same places, and leaves out `NaN`. Absent if adding a number may fail. */
  addNumbers?(groups: Int32Array, numbers: Float64Array, from: number, to: number): void;
  write(group: number, encoder: ValueEncoder): void;
  /** Adds the saved state that the decoder is at. */
  merge(group: number, bytes: Buffer): void;
  finish(group: number): unknown;
}

interface Cells {
  numbers: Float64Array;
  /** The numbers per group. */
  width: number;
}

/** Fewer numbers stay in the processor's cache. */
const prefetchedCellsMin = 2 ** 15;

export class Accumulators {
  /** One for each part of the aggregator. */
  readonly parts: readonly Accumulator[];
  /** Whether some states are objects, whose size is not known. */
  readonly hasObjects: boolean;
  /** Keeps the compiler from dropping the loads of `prefetch`. */
  touched = 0;
  readonly #cells: Cells = { numbers: new Float64Array(0), width: 0 };
  readonly #resultOf: ((results: readonly unknown[]) => unknown) | undefined;

  constructor(by: AnyAggregator, room?: AggregatorRoom) {
    this.parts = partsOf(by).map((part) => {
      const { kind } = part.by;
      if (kind === "sum" || kind === "mean") return new Totals(part, this.#cells);
      if (kind === "count" || kind === "countWhere") return new Counts(this.#cells);
      return kind === "own" || part.by.rank !== undefined
        ? new States(part, room)
        : new BuiltInStates(part, room);
    });
    this.hasObjects = this.parts.some((part) => part instanceof States);
    this.#resultOf = isComposition(by) ? by.resultOf : undefined;
  }

  /** The bytes of a group in the typed array. */
  get groupBytes(): number {
    return 8 * this.#cells.width;
  }

  /** Groups must start in ascending order, from 0. */
  start(group: number): void {
    const { numbers, width } = this.#cells;
    if ((group + 1) * width > numbers.length) {
      this.#cells.numbers = new Float64Array(2 * (group + 1) * width);
      this.#cells.numbers.set(numbers);
    }
    const { parts } = this;
    for (let i = 0; i < parts.length; i++) parts[i]!.start(group);
  }

  /** Loads some groups into the cache. This loop has no branch that waits for memory, so its cache misses overlap. */
  prefetch(groups: Int32Array, from: number, to: number): void {
    const { numbers, width } = this.#cells;
    if (numbers.length < prefetchedCellsMin) return;
    let sum = 0;
    for (let i = from; i < to; i++)
      sum += numbers[groups[i]! * width]! + numbers[(groups[i]! + 1) * width - 1]!;
    this.touched = sum;
  }

  /** Encodes the state of a group, and returns its length. */
  write(group: number, encoder: ValueEncoder): number {
    const { parts } = this;
    encoder.length = 0;
    if (this.#resultOf !== undefined) encoder.appendArrayHead(parts.length);
    for (let i = 0; i < parts.length; i++) parts[i]!.write(group, encoder);
    return encoder.length;
  }

  /** Adds a state that `write` has encoded. */
  merge(group: number, bytes: Buffer, start: number, end: number): void {
    const { parts } = this;
    seekValue(start, end);
    if (this.#resultOf !== undefined) nextArrayLength(bytes);
    for (let i = 0; i < parts.length; i++) parts[i]!.merge(group, bytes);
  }

  finish(group: number): unknown {
    const { parts } = this;
    if (this.#resultOf === undefined) return parts[0]!.finish(group);
    const results = new Array<unknown>(parts.length);
    for (let i = 0; i < parts.length; i++) results[i] = parts[i]!.finish(group);
    return this.#resultOf(results);
  }
}

/** Counts the values that are true. For `count()`, the caller passes 1. */
class Counts implements Accumulator {
  readonly #cells: Cells;
  readonly #offset: number;

  constructor(cells: Cells) {
    this.#cells = cells;
    this.#offset = cells.width++;
  }

  start(group: number): void {
    this.#cells.numbers[group * this.#cells.width + this.#offset] = 0;
  }

  add(group: number, value: unknown): void {
    if (value) this.#cells.numbers[group * this.#cells.width + this.#offset]! += 1;
  }

  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    const { numbers, width } = this.#cells;
    const offset = this.#offset;
    for (let i = from; i < to; i++) if (given[i]) numbers[groups[i]! * width + offset]! += 1;
  }

  write(group: number, encoder: ValueEncoder): void {
    encoder.append(this.finish(group));
  }

  merge(group: number, bytes: Buffer): void {
    this.#cells.numbers[group * this.#cells.width + this.#offset]! += nextValue(bytes) as number;
  }

  finish(group: number): number {
    return this.#cells.numbers[group * this.#cells.width + this.#offset]!;
  }
}

/**
 * Sums and means: a count, and the sum as two doubles, which is exact for nearly all data (see `ExactSum`). A value that would make it
 * inexact, or that is not a number, goes to a state of the aggregator itself.
 */
class Totals implements Accumulator {
  readonly #part: AggregatorPart;
  readonly #cells: Cells;
  readonly #offset: number;
  readonly #others = new Map<number, unknown>();

  constructor(part: AggregatorPart, cells: Cells) {
    this.#part = part;
    this.#cells = cells;
    this.#offset = cells.width;
    cells.width += 3;
  }

  start(group: number): void {
    const { numbers, width } = this.#cells;
    const at = group * width + this.#offset;
    numbers[at] = numbers[at + 1] = numbers[at + 2] = 0;
    if (group === 0 && this.#others.size > 0) this.#others.clear();
  }

  add(group: number, value: unknown): void {
    const { numbers, width } = this.#cells;
    const at = group * width + this.#offset;
    if (typeof value === "number" && addExactly(numbers, at + 1, value)) numbers[at]! += 1;
    else if (value !== undefined && value !== null) this.#addOther(group, value);
  }

  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    const { numbers, width } = this.#cells;
    const offset = this.#offset;
    for (let i = from; i < to; i++) {
      const at = (Math.imul(groups[i]!, width) + offset) | 0;
      if (addExactlyFrom(numbers, at + 1, given, i)) numbers[at]! += 1;
      else if (!Number.isNaN(given[i])) this.#addOther(groups[i]!, given[i]);
    }
  }

  write(group: number, encoder: ValueEncoder): void {
    const { numbers, width } = this.#cells;
    const at = group * width + this.#offset;
    if (this.#others.size > 0 && this.#others.has(group)) {
      encoder.append(savedOf(this.#part.by, this.#stateOf(group)));
      return;
    }
    encoder.appendArrayHead(numbers[at + 2] === 0 ? 3 : 4);
    encoder.appendNumber(numbers[at]!);
    encoder.append(undefined);
    encoder.appendNumber(numbers[at + 1]!);
    if (numbers[at + 2] !== 0) encoder.appendNumber(numbers[at + 2]!);
  }

  merge(group: number, bytes: Buffer): void {
    const { numbers, width } = this.#cells;
    const at = group * width + this.#offset;
    const length = nextArrayLength(bytes);
    numbers[at]! += nextValue(bytes) as number;
    const bigints = nextValue(bytes);
    if (bigints !== undefined) this.#mergeOther(group, [0, bigints]);
    for (let i = 2; i < length; i++) {
      const part = nextValue(bytes) as number;
      if (!addExactly(numbers, at + 1, part)) this.#mergeOther(group, [0, undefined, part]);
    }
  }

  finish(group: number): unknown {
    const { numbers, width } = this.#cells;
    const at = group * width + this.#offset;
    const sum = numbers[at + 1]! + numbers[at + 2]!;
    if ((this.#others.size > 0 && this.#others.has(group)) || !Number.isFinite(sum))
      return this.#part.by.finish(this.#stateOf(group) as never);
    return this.#part.by.kind === "sum" ? sum : sum / numbers[at]!;
  }

  #addOther(group: number, value: unknown): void {
    const { by, field } = this.#part;
    try {
      this.#others.set(group, by.add((this.#others.get(group) ?? by.initial()) as never, value));
    } catch (thrown) {
      throw thrownInField(thrown, field);
    }
  }

  #mergeOther(group: number, saved: readonly unknown[]): void {
    const { by } = this.#part;
    this.#others.set(group, by.merge!((this.#others.get(group) ?? by.initial()) as never, saved as never));
  }

  /** Returns a new state of the aggregator with all values of a group. */
  #stateOf(group: number): unknown {
    const { by } = this.#part;
    const at = group * this.#cells.width + this.#offset;
    const [count, high, low] = this.#cells.numbers.subarray(at, at + 3);
    const state = by.merge!(by.initial() as never, [count, undefined, high, low] as never);
    const other = this.#others.get(group);
    return other === undefined ? state : by.merge!(state as never, savedOf(by, other) as never);
  }
}

const single = new Float64Array(1);

function addExactly(numbers: Float64Array, at: number, value: number): boolean {
  single[0] = value;
  return addExactlyFrom(numbers, at, single, 0);
}

/**
 * Adds a value to the two doubles at `at`, by Knuth's TwoSum. Returns false, and changes nothing, if that would lose a bit or overflow. The
 * value is passed in an array, because V8 puts a double on the heap for a call that it does not inline.
 */
function addExactlyFrom(numbers: Float64Array, at: number, values: Float64Array, index: number): boolean {
  const value = values[index]!;
  const high = numbers[at]!;
  const sum = high + value;
  const added = sum - high;
  const lost = high - (sum - added) + (value - added);
  if (lost !== 0) {
    const before = numbers[at + 1]!;
    const low = before + lost;
    const kept = low - before;
    if (before - (low - kept) + (lost - kept) !== 0) return false;
    numbers[at + 1] = low;
  }
  numbers[at] = sum;
  return true;
}

/** An aggregator of the user's gets a deep copy of each value, unless it may compare a constant in it by identity. */
function addOf(by: AnyAggregator & { readonly addUncopied?: AnyAggregator["add"] }): AnyAggregator["add"] {
  const { addUncopied: add, args } = by;
  if (add === undefined || !usesIdentity(args![1] as () => unknown, true)) return methodOf(by, "add");
  if (usesIdentity(args![1] as () => unknown)) return add;
  return (state, value) =>
    add(state, (value as object | undefined)?.constructor === Object ? { ...(value as object) } : value);
}

class States implements Accumulator {
  readonly #part: AggregatorPart;
  readonly #room: AggregatorRoom | undefined;
  readonly #add: AnyAggregator["add"];
  #states: unknown[] = [];

  constructor(part: AggregatorPart, room: AggregatorRoom | undefined) {
    this.#part = part;
    this.#room = room;
    this.#add = addOf(part.by);
  }

  start(group: number): void {
    if (group === 0 && this.#states.length > 1) this.#states = [];
    this.#states[group] = this.#part.by.initial(this.#room);
  }

  add(group: number, value: unknown): void {
    const [states, add] = [this.#states, this.#add];
    try {
      const state = states[group];
      const next = add(state as never, value);
      // Storing an object costs a write barrier.
      if (!Object.is(next, state)) states[group] = next;
    } catch (thrown) {
      throw thrownInField(thrown, this.#part.field);
    }
  }

  write(group: number, encoder: ValueEncoder): void {
    encoder.append(savedOf(this.#part.by, this.#states[group]));
  }

  merge(group: number, bytes: Buffer): void {
    this.#states[group] = this.#part.by.merge!(this.#states[group] as never, nextValue(bytes) as never);
  }

  finish(group: number): unknown {
    return this.#part.by.finish(this.#states[group] as never);
  }
}

class BuiltInStates extends States {
  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    for (let i = from; i < to; i++) if (!Number.isNaN(given[i])) this.add(groups[i]!, given[i]);
  }
}
