/** The `median` aggregator. It keeps all numbers of a key, and spills them to disk if there are many. */

import { isMissing } from "../values/key-order.js";
import type { Aggregator, AggregatorRoom, FieldOf, Missing, WithField } from "./aggregator.js";
import { ofField, type Taken } from "./composition.js";
import { numberOf } from "./moments.js";

/** The most numbers that are held in memory. More move to the storage that spills to disk (`AggregatorRoom`), if there is one. */
const heldMax = 4096;
/** Below this length, sorting in place is faster than through a typed array. */
const shortMax = 32;

class Numbers {
  readonly held: number[] = [];
  readonly #room: AggregatorRoom | undefined;
  #stored: ReturnType<AggregatorRoom["numbers"]> | undefined;
  #count = 0;
  /**
   * The number of values at the start of `held` that are already sorted. This saves work for a running median,
   * which adds one value at a time.
   */
  #sorted = 0;

  constructor(room: AggregatorRoom | undefined) {
    this.#room = room;
  }

  add(value: number): void {
    this.#count += 1;
    if (this.#stored !== undefined) this.#stored.add(value);
    else if (this.held.push(value) > heldMax && this.#room !== undefined) {
      this.#stored = this.#room.numbers();
      for (const each of this.held.splice(0)) this.#stored.add(each);
    }
  }

  get median(): number {
    if (this.#count === 0) return Number.NaN;
    const ranks = [Math.ceil(this.#count / 2) - 1, Math.floor(this.#count / 2)];
    const [low, high] = (this.#stored?.atRanks(ranks) ?? this.#heldAt(ranks)) as readonly [number, number];
    return Number.isFinite(low + high) ? (low + high) / 2 : low / 2 + high / 2;
  }

  #heldAt(ranks: readonly number[]): readonly number[] {
    const { held } = this;
    if (held.length - this.#sorted > shortMax) {
      const sorted = Float64Array.from(held).sort();
      for (let i = 0; i < held.length; i++) held[i] = sorted[i]!;
    } else {
      for (let next = this.#sorted; next < held.length; next++) {
        const value = held[next]!;
        let at = next;
        for (; at > 0 && held[at - 1]! > value; at--) held[at] = held[at - 1]!;
        held[at] = value;
      }
    }
    this.#sorted = held.length;
    return ranks.map((rank) => held[rank]!);
  }
}

/**
 * Finds the exact median: the middle value, or the mean of the two middle ones. Missing values and `NaN` are
 * skipped, and the median of no values is `NaN`. If the values do not fit in memory, they spill to disk.
 *
 * @example
 * sales.total("result", median("price"))
 * // 5
 */
export function median(): Aggregator<number | bigint | Missing, number>;
export function median<V>(
  of: NoInfer<FieldOf<V, number | bigint>> | ((value: V) => number | bigint | Missing),
): Aggregator<V, number>;
export function median<F extends string>(
  field: F,
): Aggregator<WithField<F, number | bigint | Missing>, number>;
export function median(of?: Taken): Aggregator<never, number> {
  return ofField(of, {
    kind: "median",
    initial: (room) => new Numbers(room),
    add: (numbers: Numbers, value) => {
      if (!isMissing(value) && !Number.isNaN(value)) numbers.add(numberOf(value, "median") + 0);
      return numbers;
    },
    save: ({ held }: Numbers) => held,
    merge: (numbers: Numbers, later: readonly number[]) => {
      for (const value of later) numbers.add(value);
      return numbers;
    },
    finish: (numbers: Numbers) => numbers.median,
  });
}
