/**
 * Aggregates a sliding window frame, whose rows enter at one end and leave at the other.
 *
 * Most aggregators cannot remove a value from their state. So the frame is kept as two stacks. One holds the
 * newer rows and their total. The other holds, for each older row, the total of that row and all later rows
 * in that stack. When the older rows have all left, the newer ones take their place. Each row is added twice,
 * whatever the size of the frame (Tangwongsan, Hirzel and Schneider, "Low-Latency Sliding-Window Aggregation
 * in Worst-Case Constant Time", 2017).
 */
import { type Aggregator, aggregatorFacts, copyOf, isComposition, partsWithin, savedOf } from "@fanfold/job";
import { ValueEncoder } from "@fanfold/records";
import type { SpillingDeque } from "./spilling-deque.js";

type AnyAggregator = Aggregator<unknown, unknown>;
type Entry = readonly [position: unknown, value: unknown];

export interface SlidingFrame {
  /** The memory that the frame's rows take, counting only those that cannot spill to disk. */
  readonly heldBytes: number;
  add(position: unknown, row: unknown): void;
  /** Removes rows from the start of the frame for as long as their position passes the test. */
  dropWhile(isOut: (position: unknown) => boolean): void;
  result(): unknown;
  clear(): void;
}

/** The heap memory that a buffered row takes, in addition to its values. */
const rowBytes = 128;
const encoder = new ValueEncoder();

export function slidingFrame(by: AnyAggregator, deque: <T>() => SpillingDeque<T>): SlidingFrame {
  const isSmall = partsWithin(by).every((part) =>
    ["numbers", "fixed"].includes(aggregatorFacts(part.by).state),
  );
  return isSmall ? new TwoStacks(by, deque(), deque()) : new HeldRows(by);
}

class TwoStacks implements SlidingFrame {
  readonly heldBytes = 0;
  readonly #by: AnyAggregator;
  /**
   * For each older row, the saved state of the aggregate from that row to the last older one. The oldest row
   * is on top.
   */
  readonly #older: SpillingDeque<Entry>;
  readonly #newer: SpillingDeque<Entry>;
  #state: unknown;

  constructor(by: AnyAggregator, older: SpillingDeque<Entry>, newer: SpillingDeque<Entry>) {
    this.#by = by;
    this.#older = older;
    this.#newer = newer;
    this.#state = by.initial();
  }

  add(position: unknown, row: unknown): void {
    this.#state = this.#by.add(this.#state as never, row);
    this.#newer.push([position, row]);
  }

  dropWhile(isOut: (position: unknown) => boolean): void {
    const [older, newer] = [this.#older, this.#newer];
    for (;;) {
      if (older.length === 0 && newer.length > 0 && isOut(newer.first[0])) this.#turnOver();
      if (older.length === 0 || !isOut(older.last[0])) return;
      older.pop();
    }
  }

  result(): unknown {
    const by = this.#by;
    let state = by.initial();
    if (this.#older.length > 0) state = by.merge!(state as never, this.#older.last[1] as never);
    return by.finish(by.merge!(state as never, savedOf(by, this.#state) as never) as never);
  }

  clear(): void {
    this.#older.clear();
    this.#newer.clear();
    this.#state = this.#by.initial();
  }

  #turnOver(): void {
    const by = this.#by;
    let saved = savedOf(by, by.initial());
    while (this.#newer.length > 0) {
      const [position, row] = this.#newer.pop();
      saved = savedOf(by, by.merge!(by.add(by.initial() as never, row) as never, saved as never));
      this.#older.push([position, saved]);
    }
    this.#state = by.initial();
  }
}

/**
 * A frame that keeps its rows, and aggregates all of them for each result. It is for aggregators with growing
 * states, where one state per row would need quadratic memory.
 */
class HeldRows implements SlidingFrame {
  heldBytes = 0;
  readonly #by: AnyAggregator;
  #entries: (readonly [...Entry, bytes: number])[] = [];

  constructor(by: AnyAggregator) {
    this.#by = by;
  }

  add(position: unknown, row: unknown): void {
    const bytes = rowBytes + 2 * encoder.encode(row);
    this.#entries.push([position, row, bytes]);
    this.heldBytes += bytes;
  }

  dropWhile(isOut: (position: unknown) => boolean): void {
    while (this.#entries.length > 0 && isOut(this.#entries[0]![0]))
      this.heldBytes -= this.#entries.shift()![2];
  }

  result(): unknown {
    const by = this.#by;
    let state = by.initial();
    for (const [, row] of this.#entries) state = by.add(state as never, row);
    return by.finish(state as never);
  }

  clear(): void {
    this.#entries = [];
    this.heldBytes = 0;
  }
}

/**
 * Returns a function that computes the aggregator's current result from a state. The state stays usable, and
 * adding more values to it does not change earlier results.
 */
export function resultSoFar(by: AnyAggregator): (state: unknown) => unknown {
  if (aggregatorFacts(by).state === "custom") return (state) => by.finish(copyOf(state) as never);
  if (by.kind === "pivot") return resultSoFar(partsWithin(by)[0]!.by.inner!);
  if (!isComposition(by)) return (state) => copyOf(by.finish(state as never));
  const parts = by.parts.map((part) => resultSoFar(part.by));
  return (states) => by.resultOf(parts.map((part, index) => part((states as readonly unknown[])[index])));
}
