/**
 * Accumulators whose state is a few numbers. The numbers of all aggregators of a group lie side by side in
 * one typed array, so a row touches one or two cache lines. A value that the numbers cannot hold goes to a
 * fallback state, which the aggregator's own functions manage.
 *
 * A group is encoded for the shuffle as its numbers or, if it has a fallback state, as an array with the
 * saved state of all its values.
 */
import { type AggregatorPart, savedOf, thrownInField } from "@fanfold/job";
import type { ValueEncoder } from "@fanfold/records";
import { nextArrayLength, nextNumbers, nextValue } from "@fanfold/records";
import type { Accumulator, CellKind } from "./accumulator.js";

export interface Cells {
  numbers: Float64Array;
  /** The initial values of a group's numbers, before any row is added. */
  readonly initial: number[];
}

/**
 * The largest `topK` that is kept in the typed array. A larger one is cheaper as objects, because most groups
 * do not fill it.
 */
export const rankedMax = 16;
/**
 * A scratch array for passing numbers between methods. V8 would allocate a double on the heap to pass it to a call
 * that it does not inline.
 */
const scratch = new Float64Array(rankedMax);
const oneGroup = new Int32Array(rankedMax);

abstract class NumberStates implements Accumulator {
  protected readonly part: AggregatorPart;
  protected readonly cells: Cells;
  protected readonly offset: number;
  protected readonly length: number;
  /**
   * The fallback state of each group with a value that the typed array cannot hold. It is empty until a group
   * has one.
   */
  protected others: unknown[] = [];

  constructor(part: AggregatorPart, cells: Cells, initial: readonly number[]) {
    this.part = part;
    this.cells = cells;
    this.offset = cells.initial.length;
    this.length = initial.length;
    cells.initial.push(...initial);
  }

  get hasObjects(): boolean {
    return this.others.length > 0;
  }

  start(from: number): void {
    if (from === 0 && this.others.length > 0) this.others = [];
  }

  abstract add(group: number, value: unknown): void;
  abstract finish(group: number): unknown;
  /** Merges into a group the numbers of another state, which are in `scratch` and come later in the input. */
  protected abstract mergeNumbers(group: number): void;
  /** Moves the numbers of a group from the typed array into its fallback state, and returns that state. */
  protected abstract settled(group: number): unknown;

  write(group: number, encoder: ValueEncoder): void {
    if (this.hasOther(group)) encoder.append([savedOf(this.part.by, this.settled(group))]);
    else encoder.appendNumbers(this.cells.numbers, this.at(group), this.length);
  }

  merge(group: number, bytes: Buffer): void {
    if (nextNumbers(bytes, scratch, this.length)) this.mergeNumbers(group);
    else {
      nextArrayLength(bytes);
      this.mergeSaved(group, nextValue(bytes));
    }
  }

  protected mergeSaved(group: number, saved: unknown): void {
    this.setOther(group, this.part.by.merge!(this.settled(group) as never, saved as never));
  }

  protected at(group: number): number {
    return group * this.cells.initial.length + this.offset;
  }

  protected hasOther(group: number): boolean {
    return group < this.others.length && this.others[group] !== undefined;
  }

  protected otherOf(group: number): unknown {
    return this.hasOther(group) ? this.others[group] : this.part.by.initial();
  }

  protected setOther(group: number, state: unknown): void {
    // Fill the gap, because V8 would turn an array with holes into a slow dictionary.
    while (this.others.length < group) this.others.push(undefined);
    this.others[group] = state;
  }

  protected addOther(group: number, state: unknown, value: unknown): void {
    try {
      this.setOther(group, this.part.by.add(state as never, value));
    } catch (thrown) {
      throw thrownInField(thrown, this.part.field);
    }
  }
}

/** Counts the truthy values. For `count()`, the caller passes 1 for every row. */
export class Counts extends NumberStates {
  readonly kinds: readonly CellKind[] = ["count"];

  constructor(part: AggregatorPart, cells: Cells) {
    super(part, cells, [0]);
  }

  add(group: number, value: unknown): void {
    if (value) this.cells.numbers[this.at(group)]! += 1;
  }

  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    const [{ numbers }, width, offset] = [this.cells, this.cells.initial.length, this.offset];
    for (let i = from; i < to; i++) if (given[i]) numbers[(Math.imul(groups[i]!, width) + offset) | 0]! += 1;
  }

  protected override mergeSaved(group: number, saved: unknown): void {
    this.cells.numbers[this.at(group)]! += saved as number;
  }

  finish(group: number): number {
    return this.cells.numbers[this.at(group)]!;
  }

  protected mergeNumbers(group: number): void {
    this.cells.numbers[this.at(group)]! += scratch[0]!;
  }

  protected settled(group: number): unknown {
    return this.finish(group);
  }
}

/**
 * The accumulator for sums and means. It keeps the sum as two doubles, which is exact for nearly all data
 * (see `ExactSum`). For a mean, it also keeps the count.
 */
export class Totals extends NumberStates {
  readonly kinds: readonly CellKind[];
  readonly #isMean: boolean;

  constructor(part: AggregatorPart, cells: Cells) {
    super(part, cells, part.by.kind === "mean" ? [0, 0, 0] : [0, 0]);
    this.#isMean = part.by.kind === "mean";
    this.kinds = this.#isMean ? ["high", "low", "count"] : ["high", "low"];
  }

  add(group: number, value: unknown): void {
    if (typeof value === "number" && !Number.isNaN(value)) {
      [scratch[0], oneGroup[0]] = [value, group];
      this.addNumbers(oneGroup, scratch, 0, 1);
    } else if (value !== undefined && value !== null) this.addOther(group, this.otherOf(group), value);
  }

  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    const [{ numbers }, width, offset] = [this.cells, this.cells.initial.length, this.offset];
    const isMean = this.#isMean;
    for (let i = from; i < to; i++) {
      const at = (Math.imul(groups[i]!, width) + offset) | 0;
      if (addExactly(numbers, at, given, i)) {
        if (isMean) numbers[at + 2]! += 1;
      } else if (!Number.isNaN(given[i])) this.addOther(groups[i]!, this.otherOf(groups[i]!), given[i]);
    }
  }

  finish(group: number): unknown {
    const { numbers } = this.cells;
    const at = this.at(group);
    const sum = numbers[at]! + numbers[at + 1]!;
    if (this.hasOther(group) || !Number.isFinite(sum) || (this.#isMean && numbers[at + 2] === 0))
      return this.part.by.finish(this.settled(group) as never);
    return this.#isMean ? sum / numbers[at + 2]! : sum;
  }

  protected mergeNumbers(group: number): void {
    const { numbers } = this.cells;
    const at = this.at(group);
    for (let i = 0; i < 2; i++)
      if (scratch[i] !== 0 && !addExactly(numbers, at, scratch, i)) this.#mergeOther(group, 0, [scratch[i]!]);
    if (this.#isMean) numbers[at + 2]! += scratch[2]!;
  }

  protected settled(group: number): unknown {
    const own = this.cells.numbers.subarray(this.at(group), this.at(group) + this.length);
    this.#mergeOther(group, own[2] ?? 0, [own[0]!, own[1]!]);
    own.fill(0);
    return this.others[group];
  }

  #mergeOther(group: number, count: number, sum: readonly number[]): void {
    const saved = [count, undefined, ...sum];
    this.setOther(group, this.part.by.merge!(this.otherOf(group) as never, saved as never));
  }
}

/** Adds a value to the two doubles at `at`, by Knuth's TwoSum. Returns false, and changes nothing, if that would lose a bit or overflow. */
function addExactly(numbers: Float64Array, at: number, values: Float64Array, index: number): boolean {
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

/**
 * The accumulator for `min`, `max` and `topK`. It keeps the best numbers so far in order, with `NaN` in
 * unused positions. If values are equal, the first one wins. So these numbers must always come later in the
 * input than the values in the group's fallback state.
 */
export class Extremes extends NumberStates {
  readonly kinds: readonly CellKind[] | undefined;
  readonly #sign: number;

  constructor(part: AggregatorPart, cells: Cells, count: number) {
    super(part, cells, new Array<number>(count).fill(Number.NaN));
    this.#sign = part.by.kind === "min" ? -1 : 1;
    this.kinds = count === 1 ? [this.#sign < 0 ? "min" : "max"] : undefined;
  }

  add(group: number, value: unknown): void {
    if (typeof value === "number" && !Number.isNaN(value)) {
      [scratch[0], oneGroup[0]] = [value, group];
      this.addNumbers(oneGroup, scratch, 0, 1);
    } else if ((value !== undefined && value !== null) || Number.isNaN(this.cells.numbers[this.at(group)]))
      this.addOther(group, this.settled(group), value);
  }

  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    const [{ numbers }, width, offset] = [this.cells, this.cells.initial.length, this.offset];
    const [sign, last] = [this.#sign, this.length - 1];
    for (let i = from; i < to; i++) {
      const first = (Math.imul(groups[i]!, width) + offset) | 0;
      const value = given[i]!;
      let at = first + last;
      if (sign * value <= sign * numbers[at]! || Number.isNaN(value)) continue;
      for (; at > first && !(sign * value <= sign * numbers[at - 1]!); at--) numbers[at] = numbers[at - 1]!;
      numbers[at] = value;
    }
  }

  finish(group: number): unknown {
    const { by } = this.part;
    const best = this.cells.numbers[this.at(group)]!;
    if (this.hasOther(group) || Number.isNaN(best)) return by.finish(this.settled(group) as never);
    return by.kind === "topK" ? this.#numbersOf(group) : best;
  }

  protected mergeNumbers(group: number): void {
    for (let i = 0; i < this.length; i++) oneGroup[i] = group;
    this.addNumbers(oneGroup, scratch, 0, this.length);
  }

  protected settled(group: number): unknown {
    let state = this.otherOf(group);
    if (Number.isNaN(this.cells.numbers[this.at(group)])) return state;
    for (const value of this.#numbersOf(group)) state = this.part.by.add(state as never, value);
    this.cells.numbers.fill(Number.NaN, this.at(group), this.at(group) + this.length);
    this.setOther(group, state);
    return state;
  }

  #numbersOf(group: number): number[] {
    const { numbers } = this.cells;
    const values: number[] = [];
    for (let at = this.at(group); values.length < this.length && !Number.isNaN(numbers[at]); at++)
      values.push(numbers[at]!);
    return values;
  }
}
