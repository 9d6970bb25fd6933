/**
 * Holds the states of an aggregator for many groups, by group number. It has one accumulator for each part of a
 * composite aggregator, and encodes a group for the shuffle as the states of its parts in order.
 */

import {
  type Aggregator,
  type AggregatorPart,
  aggregatorFacts,
  FanfoldError,
  isComposition,
  partsOf,
} from "@fanfold/job";
import type { ValueEncoder } from "@fanfold/records";
import { seekValue, statesMark } from "@fanfold/records";
import { type Accumulator, BuiltInStates, type CellKind, type TaskRoom } from "./accumulator.js";
import { DistinctCount, DistinctPairs } from "./distinct-values.js";
import { customStates } from "./lending-states.js";
import { type Cells, Counts, Extremes, rankedMax, Totals } from "./number-accumulators.js";
import { ValueLists } from "./value-lists.js";

/** Below this many numbers, the cells stay in the processor's cache without prefetching. */
const prefetchedCellsMin = 2 ** 16;

export class Accumulators {
  /** One accumulator for each part of the aggregator. */
  readonly parts: readonly Accumulator[];
  /** The number of groups. */
  size = 0;
  /** Receives the values that `prefetch` loads, so that the compiler does not remove those loads. */
  touched = 0;
  readonly #cells: Cells = { numbers: new Float64Array(0), initial: [] };
  readonly #resultOf: ((results: readonly unknown[]) => unknown) | undefined;

  /** @param room storage for states that may spill; given only in a reduce task */
  constructor(by: Aggregator<unknown, unknown>, room?: TaskRoom) {
    this.parts = partsOf(by).map((part) => accumulatorOf(part, this.#cells, room));
    this.#resultOf = isComposition(by) ? by.resultOf : undefined;
  }

  /** The bytes that one group takes in the typed array. */
  get groupBytes(): number {
    return 8 * this.#cells.initial.length;
  }

  /** The meaning of each number in an encoded state; `undefined` if a kernel cannot merge the states. */
  get kinds(): readonly CellKind[] | undefined {
    const kinds = this.parts.map((part) => part.kinds);
    return kinds.every((each) => each !== undefined) ? kinds.flat() : undefined;
  }

  /** Adds empty groups until there are `size`. After `size = 0`, all earlier groups are discarded. */
  growTo(size: number): void {
    const [cells, from, { parts }] = [this.#cells, this.size, this];
    const { initial } = cells;
    const width = initial.length;
    if (size * width > cells.numbers.length) {
      const old = cells.numbers;
      cells.numbers = new Float64Array(2 * size * width);
      cells.numbers.set(old);
    }
    const { numbers } = cells;
    for (let at = from * width; at < size * width; at += width)
      for (let i = 0; i < width; i++) numbers[at + i] = initial[i]!;
    for (let i = 0; i < parts.length; i++) parts[i]!.start(from, size);
    this.size = size;
  }

  /** Loads some groups into the CPU cache. This loop has no branch that waits for memory, so its cache misses overlap. */
  prefetch(groups: Int32Array, from: number, to: number): void {
    const { numbers, initial } = this.#cells;
    const width = initial.length;
    if (this.size * width < prefetchedCellsMin) return;
    let sum = 0;
    for (let i = from; i < to; i++) {
      const at = Math.imul(groups[i]!, width);
      sum += numbers[at]! + numbers[at + width - 1]!;
    }
    this.touched = sum;
  }

  /** Encodes the state of a group. The parts other than distinct values are taken from the group `others`. */
  write(group: number, encoder: ValueEncoder, others: number = group): void {
    const { parts } = this;
    encoder.bytes[0] = statesMark;
    encoder.length = 1;
    for (let i = 0; i < parts.length; i++)
      parts[i]!.write(parts[i] instanceof DistinctPairs ? group : others, encoder);
  }

  /** Merges into a group an aggregator state that `write` has encoded. */
  merge(group: number, bytes: Buffer, start: number, end: number): void {
    const { parts } = this;
    if (bytes[start] !== statesMark)
      throw new FanfoldError("INTERNAL", "a shuffled value is no state of an aggregator");
    seekValue(start + 1, end);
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

function accumulatorOf(part: AggregatorPart, cells: Cells, room: TaskRoom | undefined): Accumulator {
  const { kind, merge, rank, args } = part.by;
  if (merge === undefined) return new ValueLists(part, room);
  if (kind === "sum" || kind === "mean") return new Totals(part, cells);
  if (kind === "count" || kind === "countWhere") return new Counts(part, cells);
  if (kind === "min" || kind === "max") return new Extremes(part, cells, 1);
  if (kind === "countDistinct") return room ? new DistinctCount(cells, room) : new DistinctPairs(cells);
  const isCustom = aggregatorFacts(part.by).state === "custom" || "addUncopied" in part.by;
  if (isCustom || rank !== undefined) return customStates(part, room);
  if (kind === "topK" && (args![0] as number) <= rankedMax)
    return new Extremes(part, cells, args![0] as number);
  return new BuiltInStates(part, room);
}
