/**
 * An accumulator holds the states of one non-composite aggregator for many groups. This file has the
 * interface, and the implementation that works for any aggregator.
 */

import {
  type Aggregator,
  type AggregatorPart,
  type AggregatorRoom,
  savedOf,
  thrownInField,
} from "@fanfold/job";
import type { ValueEncoder } from "@fanfold/records";
import { nextValue } from "@fanfold/records";
import { methodOf } from "./compiled-aggregator.js";
import type { SpillingSet } from "./spilling-set.js";

type AnyAggregator = Aggregator<unknown, unknown>;

/** The storage that a task which reads a shuffle lends to its aggregators. */
export interface TaskRoom extends AggregatorRoom {
  set(): SpillingSet;
}

/** The meanings of the numbers in a state. Kernels identify each by its index. `high` and `low` make one exact sum. */
export const cellKinds = ["count", "high", "low", "min", "max"] as const;
export type CellKind = (typeof cellKinds)[number];

export interface Accumulator {
  /** The meaning of each number that `write` encodes. Absent if a kernel cannot merge the states. */
  readonly kinds?: readonly CellKind[] | undefined;
  /** Whether some states are objects, whose size in memory is not known. */
  readonly hasObjects: boolean;
  /** Adds the empty groups `[from, to)`. If `from` is 0, all earlier groups are discarded. */
  start(from: number, to: number): void;
  add(group: number, value: unknown): void;
  /**
   * Adds `numbers[i]` to the group `groups[i]`, for each `i` in `[from, to)`, and skips `NaN`. Absent if
   * adding a number may fail.
   */
  addNumbers?(groups: Int32Array, numbers: Float64Array, from: number, to: number): void;
  write(group: number, encoder: ValueEncoder): void;
  /**
   * Merges into a group a state that `write` has encoded. It is read at the value decoder's current position.
   */
  merge(group: number, bytes: Buffer): void;
  finish(group: number): unknown;
}

/** Keeps an array of the aggregator's own states. */
export class States implements Accumulator {
  readonly hasObjects: boolean = true;
  readonly #part: AggregatorPart;
  readonly #room: AggregatorRoom | undefined;
  readonly #add: AnyAggregator["add"];
  protected states: unknown[] = [];

  constructor(
    part: AggregatorPart,
    room: AggregatorRoom | undefined,
    add: AnyAggregator["add"] = methodOf(part.by, "add"),
  ) {
    this.#part = part;
    this.#room = room;
    this.#add = add;
  }

  start(from: number, to: number): void {
    if (from === 0 && this.states.length > 1) this.states = [];
    for (let group = from; group < to; group++) this.states[group] = this.#part.by.initial(this.#room);
  }

  add(group: number, value: unknown): void {
    const [states, add] = [this.states, this.#add];
    try {
      const state = states[group];
      const next = add(state as never, value);
      // Store the state only if it has changed, because storing an object costs a write barrier.
      if (!Object.is(next, state)) states[group] = next;
    } catch (thrown) {
      throw thrownInField(thrown, this.#part.field);
    }
  }

  write(group: number, encoder: ValueEncoder): void {
    encoder.append(savedOf(this.#part.by, this.states[group]));
  }

  merge(group: number, bytes: Buffer): void {
    this.states[group] = this.#part.by.merge!(this.states[group] as never, nextValue(bytes) as never);
  }

  finish(group: number): unknown {
    return this.#part.by.finish(this.states[group] as never);
  }
}

export class BuiltInStates extends States {
  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    for (let i = from; i < to; i++) if (!Number.isNaN(given[i])) this.add(groups[i]!, given[i]);
  }
}
