/**
 * Keeps the sums of a `NumericTable` free of rounding errors. It does the work of `ExactSum` (package `job`)
 * for millions of sums, in memory that kernels can add to as well (`assembly/sums.ts`).
 *
 * Sums of whole numbers are exact in a double. For fractions, a second double that holds the rounding error,
 * the *low*, is nearly always enough. Lows are stored apart from the table's entries, and use no memory until
 * the first rounding error occurs. An error that does not fit into a low goes to an overflow list, the
 * *rests*. When that list is full, it is reduced to as few doubles as possible.
 *
 * Memory layout, in order:
 * - Four 32-bit words: whether there are lows, the number of rests, their maximum, and the address of the
 *   lows.
 * - The rests, two doubles each: the number of the entry, and the value.
 * - The lows, by entry.
 * - For means, the number of values of each entry.
 */
import { ExactSum } from "@fanfold/job";
import type { ValueEncoder } from "../codec/value-encoder.js";
import type { GrowingMemory } from "../kernel/kernel.js";

const headBytes = 16;
const restBytes = 16;
/** The overflow list has room for one value per this many table entries. */
const entriesPerRest = 8;
const restsLeast = 32;
/**
 * Spare room in the overflow list. A kernel that has started a batch of keys may add up to this many values
 * beyond the list's maximum.
 */
const restsBeyond = 256;

export interface ExactSumsOptions {
  readonly memory: GrowingMemory;
  /**
   * The address of the table's entries. The first entry is unused. The last eight bytes of each entry hold
   * its sum.
   */
  readonly entriesAt: number;
  readonly entriesMax: number;
  /** Whether the number of values is stored with each sum, as a mean requires. */
  readonly isCounted: boolean;
}

export class ExactSums {
  /** The address of the sums' memory, which kernels need. `countsAt` is that of the counts, if any. */
  readonly at: number;
  readonly countsAt: number;
  readonly #options: ExactSumsOptions;
  readonly #restsMax: number;
  readonly #isCounted: boolean;
  /** The table's entries, viewed as doubles. An entry's sum is at index `4 * entry + 3`. */
  #sums!: Float64Array;
  #head!: Uint32Array;
  #rests!: Float64Array;
  #lows!: Float64Array;
  #counts!: Float64Array;

  constructor(options: ExactSumsOptions) {
    const { memory, entriesMax, isCounted } = options;
    this.#options = options;
    this.#isCounted = isCounted;
    this.#restsMax = Math.max(restsLeast, Math.floor(entriesMax / entriesPerRest));
    this.at = memory.allocate(headBytes + this.#restsBytes + entriesMax * 8);
    this.countsAt = isCounted ? memory.allocate(entriesMax * 8) : 0;
    this.look();
    this.#head.set([0, 0, this.#restsMax, this.at + headBytes + this.#restsBytes]);
  }

  get #restsBytes(): number {
    return (this.#restsMax + restsBeyond) * restBytes;
  }

  /** Recreates the typed array views. Call it after the memory has grown or moved. */
  look(): void {
    const { memory, entriesAt, entriesMax } = this.#options;
    const { buffer, byteOffset } = memory.bytes;
    const restsAt = byteOffset + this.at + headBytes;
    this.#sums = new Float64Array(buffer, byteOffset + entriesAt, entriesMax * 4);
    this.#head = new Uint32Array(buffer, byteOffset + this.at, headBytes / 4);
    this.#rests = new Float64Array(buffer, restsAt, this.#restsBytes / 8);
    this.#lows = new Float64Array(buffer, restsAt + this.#restsBytes, entriesMax);
    this.#counts = new Float64Array(buffer, byteOffset + this.countsAt, this.#isCounted ? entriesMax : 0);
  }

  clear(): void {
    this.#head[0] = 0;
    this.#head[1] = 0;
  }

  /** Sets the first value of a new entry. */
  begin(entry: number, value: number): void {
    // Adding 0 turns -0 into 0.
    this.#sums[4 * entry + 3] = 0 + value;
    if (this.#head[0] !== 0) this.#lows[entry] = 0;
    if (this.#isCounted) this.#counts[entry] = 1;
  }

  /**
   * Adds a value. Returns false, and does nothing, if there is no room for the rounding error. `count` is the number
   * of entries.
   */
  add(entry: number, value: number, count: number): boolean {
    const sums = this.#sums;
    const at = 4 * entry + 3;
    const old = sums[at]!;
    const sum = old + value;
    const added = sum - old;
    const lost = old - (sum - added) + (value - added);
    if (lost === 0) sums[at] = sum;
    else if (!this.#addRounded(entry, value, lost, count)) return false;
    if (this.#isCounted) this.#counts[entry]! += 1;
    return true;
  }

  #addRounded(entry: number, value: number, lost: number, count: number): boolean {
    const at = 4 * entry + 3;
    const old = this.#sums[at]!;
    if (Number.isFinite(lost)) {
      if (!this.#keep(entry, lost, count)) return false;
    } else if (Number.isFinite(value) && Number.isFinite(old)) {
      // The sum exceeds the largest double, but further values may bring it back.
      return this.#keepApart(entry, value);
    }
    this.#sums[at] = old + value;
    return true;
  }

  #keep(entry: number, lost: number, count: number): boolean {
    this.#beginLows(count);
    const low = this.#lows[entry]!;
    const sum = low + lost;
    const added = sum - low;
    if (low - (sum - added) + (lost - added) !== 0) return this.#keepApart(entry, lost);
    this.#lows[entry] = sum;
    return true;
  }

  #beginLows(count: number): void {
    if (this.#head[0] === 0) this.#lows.fill(0, 0, count + 1);
    this.#head[0] = 1;
  }

  #keepApart(entry: number, value: number): boolean {
    if (this.isFull) return false;
    this.#push(entry, value);
    return true;
  }

  #push(entry: number, value: number): void {
    const count = this.#head[1]!;
    if (count * 2 >= this.#rests.length) throw new Error(`no room for more than ${count} partial sums`);
    this.#rests[count * 2] = entry;
    this.#rests[count * 2 + 1] = value;
    this.#head[1] = count + 1;
  }

  /** Whether the overflow list is full. */
  get isFull(): boolean {
    return this.#head[1]! >= this.#restsMax;
  }

  /** Compacts the overflow list if it is full. Returns false if that frees less than half of it. */
  makeRoom(count: number): boolean {
    if (!this.isFull) return true;
    this.settle(count);
    return 2 * this.#head[1]! <= this.#restsMax;
  }

  /**
   * Normalizes each sum to the fewest doubles that represent it, so that equal sums are stored identically.
   * The first double goes into the table's entry, the second is its rounding error, and further ones go to
   * the overflow list. Returns false if that list is not empty afterwards.
   */
  settle(count: number): boolean {
    if (this.#areExact) return true;
    const exactSums = this.#takeExactSums(count);
    const [sums, lows] = [this.#sums, this.#lows];
    for (let entry = 1; entry <= count; entry++) {
      const low = lows[entry]!;
      if (low === 0) continue;
      const at = 4 * entry + 3;
      const high = sums[at]!;
      const sum = high + low;
      const added = sum - high;
      sums[at] = sum;
      lows[entry] = high - (sum - added) + (low - added);
    }
    for (const [entry, exact] of exactSums) {
      const [high = 0, low = 0, ...rests] = exact.parts();
      sums[4 * entry + 3] = high;
      lows[entry] = low;
      for (const rest of rests) this.#push(entry, rest);
    }
    return this.#head[1] === 0;
  }

  /**
   * Rounds each sum once, and divides it by the number of its values if they are counted. The rounding errors are
   * dropped.
   */
  round(count: number): void {
    if (this.#areExact && !this.#isCounted) return;
    const exactSums = this.#takeExactSums(count);
    const [sums, lows, counts] = [this.#sums, this.#lows, this.#counts];
    for (let entry = 1; entry <= count; entry++) {
      const at = 4 * entry + 3;
      const sum = sums[at]! + lows[entry]!;
      sums[at] = this.#isCounted ? sum / counts[entry]! : sum;
    }
    for (const [entry, exact] of exactSums)
      sums[4 * entry + 3] = this.#isCounted ? exact.dividedBy(counts[entry]!) : exact.value;
    this.clear();
  }

  /** Whether all sums are single doubles. */
  get #areExact(): boolean {
    return this.#head[0] === 0 && this.#head[1] === 0;
  }

  /**
   * Removes the sums that two doubles cannot hold, and returns them as `ExactSum` objects by entry. Infinite
   * sums and `NaN` need no rounding error.
   */
  #takeExactSums(count: number): Map<number, ExactSum> {
    const exactSums = new Map<number, ExactSum>();
    const [sums, lows] = [this.#sums, this.#lows];
    const take = (entry: number): ExactSum => {
      const known = exactSums.get(entry);
      if (known !== undefined) return known;
      const exact = new ExactSum();
      exact.add(sums[4 * entry + 3]!);
      exact.add(lows[entry]!);
      lows[entry] = 0;
      exactSums.set(entry, exact);
      return exact;
    };
    this.#beginLows(count);
    for (let i = 0; i < 2 * this.#head[1]!; i += 2) take(this.#rests[i]!).add(this.#rests[i + 1]!);
    this.#head[1] = 0;
    for (let entry = 1; entry <= count; entry++) {
      if (lows[entry] === 0) continue;
      const high = sums[4 * entry + 3]!;
      if (!Number.isFinite(high)) lows[entry] = 0;
      else if (!Number.isFinite(high + lows[entry]!)) take(entry);
    }
    return exactSums;
  }

  /**
   * Returns a function that encodes the sum of a table entry into `values`, and returns its length in bytes.
   * Call `settle` first. If `extremes` is not empty, the entry's minimum and maximum follow its count.
   */
  encoder(values: ValueEncoder, extremes: Float64Array): (entry: number) => number {
    const rests = this.#restsByEntry();
    const hasLows = this.#head[0] !== 0;
    return (entry) => {
      const sum = this.#sums[4 * entry + 3]!;
      const low = hasLows ? this.#lows[entry]! : 0;
      if (low === 0 && !this.#isCounted) return values.encode(sum);
      const parts = low === 0 ? [sum] : [sum, low, ...(rests.get(entry) ?? [])];
      if (!this.#isCounted) return values.encodeNumbers(parts);
      return values.encodeNumbers([
        this.#counts[entry]!,
        ...extremes.subarray(2 * entry, 2 * entry + 2),
        ...parts,
      ]);
    };
  }

  #restsByEntry(): Map<number, number[]> {
    const rests = new Map<number, number[]>();
    for (let i = 0; i < 2 * this.#head[1]!; i += 2) {
      const [entry, value] = [this.#rests[i]!, this.#rests[i + 1]!];
      rests.getOrInsert(entry, []).push(value);
    }
    return rests;
  }
}
