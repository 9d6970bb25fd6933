/** The `mode` aggregator. It counts each value of a key, and spills the counts to disk if there are many. */
import { copyOf } from "../values/copy-of.js";
import type { Key, StepKey } from "../values/key.js";
import { compareKeys, identityOf, isMissing } from "../values/key-order.js";
import type { Aggregator, AggregatorRoom, UntypedField, WithField } from "./aggregator.js";
import { ofField, type Taken } from "./composition.js";
import { checkOrdered } from "./ranking.js";

/** The most distinct values that are held here. More move to the storage that spills to disk, if there is one. */
const heldMax = 1024;

type Counted = readonly [value: unknown, count: number];

class Counts {
  readonly held: Map<unknown, [value: unknown, count: number]> = new Map();
  readonly #room: AggregatorRoom | undefined;
  #stored: ReturnType<NonNullable<AggregatorRoom["counts"]>> | undefined;
  /** Counts only grow, so the leader so far spares a running mode a search for each row. */
  #leader: unknown;
  #most = 0;

  constructor(room: AggregatorRoom | undefined) {
    this.#room = room;
  }

  add(value: unknown, count: number): this {
    if (this.#stored !== undefined) {
      this.#stored.add(value, count);
      return this;
    }
    const identity = identityOf(value);
    let entry = this.held.get(identity);
    if (entry === undefined) {
      entry = [copyOf(value), 0];
      this.held.set(identity, entry);
    }
    entry[1] += count;
    this.#consider(entry);
    if (this.held.size > heldMax && this.#room?.counts !== undefined) {
      this.#stored = this.#room.counts();
      for (const each of this.held.values()) this.#stored.add(...each);
      this.held.clear();
    }
    return this;
  }

  get mode(): unknown {
    for (const each of this.#stored?.totals() ?? []) this.#consider(each);
    return this.#leader;
  }

  #consider([value, count]: Counted): void {
    if (count < this.#most || (count === this.#most && compareKeys(value as Key, this.#leader as Key) >= 0))
      return;
    [this.#leader, this.#most] = [value, count];
  }
}

/**
 * Finds the most frequent value, and of several such the smallest. Missing values are skipped, and the mode of no values is
 * `undefined`. If the distinct values do not fit in memory, they spill to disk. Objects cannot be counted.
 *
 * @example
 * sales.total("result", mode("shop"))
 * // "a"
 */
export function mode<V extends StepKey | undefined>(): Aggregator<V, Present<V>>;
export function mode<V, R extends StepKey | undefined>(of: (value: V) => R): Aggregator<V, Present<R>>;
export function mode<F extends string, T, _Inferred>(
  field: UntypedField<T, F>,
): Aggregator<T, T[F & keyof T]>;
export function mode<F extends string, T extends Partial<WithField<F, StepKey | undefined>>>(
  field: F,
): Aggregator<T, Present<T[F]>>;
export function mode(of?: Taken): Aggregator<never, unknown> {
  return ofField(of, {
    kind: "mode",
    initial: (room) => new Counts(room),
    add(counts: Counts, value: unknown) {
      if (isMissing(value)) return counts;
      if (typeof value === "object" || typeof value === "function") checkOrdered(value, "mode");
      return counts.add(value === 0 ? 0 : value, 1);
    },
    save: ({ held }: Counts) => [...held.values()],
    merge: (counts: Counts, later: readonly Counted[]) => {
      for (const each of later) counts.add(...each);
      return counts;
    },
    finish: (counts: Counts) => counts.mode,
  });
}

type Present<V> = V extends null ? undefined : V;
