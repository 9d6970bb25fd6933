/** The `mode` aggregator. It counts each value of a key, and spills the counts to disk if there are many. */

import { copyOf } from "../values/copy-of.js";
import type { Key, StepKey } from "../values/key.js";
import { compareKeys, identityOf, isMissing } from "../values/key-order.js";
import type { Aggregator, AggregatorRoom, UntypedField, WithField } from "./aggregator.js";
import { ofField, type Taken } from "./composition.js";
import { checkOrdered } from "./ranking.js";
import { refuseSurplus } from "./surplus-arguments.js";

/** The most distinct values that are counted here, with and without storage that spills to disk. */
const heldMax = { withRoom: 1024, without: 2 ** 15 };

type Counted = [value: unknown, count: number];
/** Values, each followed by a count. A value may occur several times. */
type Listed = unknown[];

class Counts {
  readonly #held = new Map<unknown, Counted>();
  /** The values that came when `#held` was full. In a task that only passes them on, a list is far cheaper than a table. */
  readonly #listed: Listed = [];
  readonly #room: AggregatorRoom | undefined;
  #stored: ReturnType<AggregatorRoom["counts"]> | undefined;
  /** Counts only grow, so the leader so far spares a running mode a search for each row. */
  #leader: unknown;
  #most = 0;

  constructor(room: AggregatorRoom | undefined) {
    this.#room = room;
  }

  add(value: unknown, count: number, most: number = this.#room ? heldMax.withRoom : heldMax.without): this {
    const identity = identityOf(value);
    if (this.#held.size < most && !this.#held.has(identity)) this.#held.set(identity, [copyOf(value), 0]);
    const entry = this.#held.get(identity);
    if (entry !== undefined) {
      entry[1] += count;
      this.#consider(entry);
    } else if (this.#room === undefined) this.#listed.push(copyOf(value), count);
    else {
      this.#stored ??= this.#room.counts();
      this.#stored.add(value, count);
    }
    return this;
  }

  addAll(listed: Listed, most?: number): this {
    for (let at = 0; at < listed.length; at += 2) this.add(listed[at], listed[at + 1] as number, most);
    return this;
  }

  get saved(): Listed {
    const held: Listed = [];
    for (const [value, count] of this.#held.values()) held.push(value, count);
    return held.concat(this.#listed);
  }

  get mode(): unknown {
    this.addAll(this.#listed.splice(0), Number.POSITIVE_INFINITY);
    for (const each of this.#stored?.totals() ?? []) this.#consider(each);
    return this.#leader;
  }

  #consider([value, count]: Readonly<Counted>): void {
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
export function mode(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  refuseSurplus("mode", surplus);
  return ofField(of, {
    kind: "mode",
    initial: (room) => new Counts(room),
    add(counts: Counts, value: unknown) {
      if (isMissing(value)) return counts;
      if (typeof value === "object" || typeof value === "function") checkOrdered(value, "mode");
      return counts.add(value === 0 ? 0 : value, 1);
    },
    save: (counts: Counts) => counts.saved,
    merge: (counts: Counts, later: Listed) => counts.addAll(later),
    finish: (counts: Counts) => counts.mode,
  });
}

type Present<V> = V extends null ? undefined : V;
