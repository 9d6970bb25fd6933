/** The aggregators `median` and `percentile`. They keep all numbers of a key, and spill them to disk if there are many. */

import { FanfoldError } from "../errors/fanfold-error.js";
import { isMissing } from "../values/key-order.js";
import type { Aggregator, AggregatorRoom, AlwaysOf, FieldOf, Missing, WithField } from "./aggregator.js";
import { ofField, type Taken } from "./composition.js";
import { numberOf } from "./moments.js";
import type { Takes } from "./row-results.js";
import { refuseSurplus } from "./surplus-arguments.js";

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

  /** Returns the number at this share of the sorted list, interpolated between its neighbours. */
  at(share: number): number | undefined {
    if (this.#count === 0) return undefined;
    const place = (this.#count - 1) * share;
    const ranks = [Math.floor(place), Math.ceil(place)];
    const [low, high] = (this.#stored?.atRanks(ranks) ?? this.#heldAt(ranks)) as readonly [number, number];
    const part = place - ranks[0]!;
    if (low === high) return low;
    if (part === 0.5 && Number.isFinite(low + high)) return (low + high) / 2;
    return part !== 0.5 && Number.isFinite(high - low)
      ? low + part * (high - low)
      : (1 - part) * low + part * high;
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
 * skipped, and the median of no values is `undefined`. If the values do not fit in memory, they spill to disk.
 *
 * @example
 * sales.total("result", median("price"))
 * // 5
 */
export function median(): Aggregator<number | bigint | Missing, number>;
export function median<V>(of: AlwaysOf<V, number | bigint>): Aggregator<V, number>;
export function median<V>(
  of: NoInfer<FieldOf<V, number | bigint>> | ((value: V) => number | bigint | Missing),
): Aggregator<V, number | undefined>;
export function median<F extends string>(
  field: F,
): Aggregator<WithField<F, number | bigint | Missing>, number> & Takes<"middle", F>;
export function median(of?: Taken, ...surplus: unknown[]): Aggregator<never, number | undefined> {
  refuseSurplus("median", surplus);
  return ofField(of, atShare("median", 0.5));
}

/**
 * Finds the exact value below which this share of the values lies, from 0 to 1. Between two values it interpolates linearly, like
 * SQL's `percentile_cont`. Otherwise it works as `median` does.
 *
 * @throws `JOB_INVALID` for a share outside 0 to 1.
 * @example
 * sales.total("result", percentile("price", 0.75))
 * // 6.5
 */
export function percentile(share: number): Aggregator<number | bigint | Missing, number>;
export function percentile<V>(of: AlwaysOf<V, number | bigint>, share: number): Aggregator<V, number>;
export function percentile<V>(
  of: NoInfer<FieldOf<V, number | bigint>> | ((value: V) => number | bigint | Missing),
  share: number,
): Aggregator<V, number | undefined>;
export function percentile<F extends string>(
  field: F,
  share: number,
): Aggregator<WithField<F, number | bigint | Missing>, number> & Takes<"middle", F>;
export function percentile(...given: readonly unknown[]): Aggregator<never, number | undefined> {
  const share = given.at(-1);
  if (typeof share !== "number" || !(share >= 0 && share <= 1) || given.length > 2)
    throw new FanfoldError(
      "JOB_INVALID",
      'percentile: the last argument must be one number from 0 to 1, as in percentile("price", 0.9) for the 90th percentile',
    );
  const of = given.length > 1 ? (given[0] as Taken) : undefined;
  return ofField(of, { ...atShare("percentile", share), args: [share] });
}

function atShare(kind: "median" | "percentile", share: number): Aggregator<never, number | undefined> {
  return {
    kind,
    initial: (room) => new Numbers(room),
    add: (numbers: Numbers, value) => {
      if (!isMissing(value) && !Number.isNaN(value)) numbers.add(numberOf(value, kind) + 0);
      return numbers;
    },
    save: ({ held }: Numbers) => held,
    merge: (numbers: Numbers, later: readonly number[]) => {
      for (const value of later) numbers.add(value);
      return numbers;
    },
    finish: (numbers: Numbers) => numbers.at(share),
  };
}
