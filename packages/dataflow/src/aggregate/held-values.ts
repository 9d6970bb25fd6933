/**
 * In-memory storage for the state of a running aggregate, which gives a result after every row and so cannot
 * spill. It tracks its size, so that the caller can fail the task with a clear message before the heap is
 * full.
 */

import { type AggregatorRoom, copyOf, identityOf } from "@fanfold/job";

/** The heap memory that an entry of a set takes, in addition to its text. */
const entryBytes = 64;
/** The same for a value with its count. */
const countedBytes = 160;
/** The memory that a double takes in an array, which may have grown to twice its length. */
const numberBytes = 16;

export class HeldValues implements AggregatorRoom {
  bytes = 0;

  set(): ReturnType<AggregatorRoom["set"]> {
    const values = new Set<unknown>();
    return {
      add: (value) => {
        const { size } = values;
        if (values.add(value).size > size)
          this.bytes += entryBytes + (typeof value === "string" ? 2 * value.length : 0);
      },
      get size() {
        return values.size;
      },
    };
  }

  counts(): ReturnType<NonNullable<AggregatorRoom["counts"]>> {
    const all = new Map<unknown, [value: unknown, count: number]>();
    const changed: (readonly [unknown, number])[] = [];
    return {
      add: (value, count) => {
        const identity = identityOf(value);
        if (!all.has(identity)) {
          all.set(identity, [copyOf(value), 0]);
          this.bytes += countedBytes + (typeof identity === "string" ? 2 * identity.length : 0);
        }
        const entry = all.get(identity)!;
        entry[1] += count;
        changed.push(entry);
      },
      totals: () => changed.splice(0),
    };
  }

  /**
   * Returns a list of numbers that is kept as two heaps, which meet at the rank that was last requested. A median
   * that moves by one place then takes logarithmic time.
   */
  numbers(): ReturnType<AggregatorRoom["numbers"]> {
    // Two min-heaps. The numbers in `lower` are negated, so that the largest of them is on top.
    const [lower, upper]: [number[], number[]] = [[], []];
    const atRank = (rank: number): number => {
      if (rank === lower.length - 1) return -lower[0]!;
      while (lower.length < rank) insert(lower, -takeLeast(upper));
      while (lower.length > rank) insert(upper, -takeLeast(lower));
      return upper[0]!;
    };
    return {
      add: (value) => {
        this.bytes += numberBytes;
        if (lower.length > 0 && value < -lower[0]!) insert(lower, -value);
        else insert(upper, value);
      },
      atRanks: (ranks) => ranks.map(atRank),
    };
  }
}

function insert(heap: number[], value: number): void {
  let at = heap.length;
  for (; at > 0 && heap[(at - 1) >> 1]! > value; at = (at - 1) >> 1) heap[at] = heap[(at - 1) >> 1]!;
  heap[at] = value;
}

function takeLeast(heap: number[]): number {
  const least = heap[0]!;
  const last = heap.pop()!;
  let at = 0;
  for (let child = 1; child < heap.length; child = 2 * at + 1) {
    if (child + 1 < heap.length && heap[child + 1]! < heap[child]!) child += 1;
    if (heap[child]! >= last) break;
    heap[at] = heap[child]!;
    at = child;
  }
  if (heap.length > 0) heap[at] = last;
  return least;
}
