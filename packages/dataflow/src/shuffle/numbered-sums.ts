/**
 * Sums the values of pairs whose key is the input record itself, as in a word count that calls
 * `emit(word, 1)`. The reader's `TextNumberer` has given each distinct string a number, and keeps a sum for
 * it. So this class needs no hash look-up: it queues the number and the value, and the numberer applies a few
 * thousand of these updates at a time.
 *
 * Most such jobs emit each record once, with the value 1. So the numberer adds 1 for each record in advance,
 * while the string's entry is in the CPU cache. Only corrections are queued then: for example -1 for a record
 * that was not emitted. If there are many corrections, the numberer stops adding in advance.
 *
 * Sums must be exact. Sums of small integers are, but the numberer cannot store the rounding errors of other
 * numbers. So when the first other value arrives, all sums move to the combiner's hash table, which is used
 * from then on.
 */

import type { RecordBatch, RecordPosition, SortedEntries } from "@fanfold/records";
import { type Numbers, sumsAtOnce, type TextNumberer } from "@fanfold/records";
import type { PartitionChooser } from "../group/partition-chooser.js";

/**
 * The largest value that is summed here. Sums stay exact even if every addition of an attempt has this size.
 */
const valueMax = 2 ** 20;
/** Stands in for the string number of a record that the reader has not numbered. */
const none = -1;
/**
 * The numberer adds 1 for each record before it is emitted, as long as at most one in this many records turns
 * out not to be emitted with the value 1.
 */
const recordsPerMiss = 4;

/**
 * Adds the per-string sums of `source` to the combiner's table. A sum of zero is skipped unless `zeros` lists
 * its string's number, which means that the string was emitted.
 */
export type TakeSums = (source: TextNumberer, zeros: readonly number[]) => void;

export class NumberedSums {
  readonly #take: TakeSums;
  readonly #numbers: Uint32Array = new Uint32Array(sumsAtOnce);
  readonly #values: Int32Array = new Int32Array(sumsAtOnce);
  #count = 0;
  #source: TextNumberer | undefined;
  #isStopped = false;
  /** The current records, their batch, and the position in it. */
  #records: Numbers | undefined;
  #batch: RecordBatch | undefined;
  #position: RecordPosition = { batch: undefined, index: 0 };
  /**
   * Whether the numberer has already added 1 to the sum of each record in the batch. If so, `#owed` holds the
   * number of the current record's string until `map` emits it with the value 1. If `map` does not, the 1 is
   * subtracted again.
   */
  #isCounted = false;
  #owed = none;
  /** The number of records so far, and how many of them were counted in advance but not emitted with 1. */
  #seen = 0;
  #missed = 0;
  /** The numbers of the texts that were emitted with a value of zero or less. Only their sums can be zero. */
  readonly #maybeZero: Set<number> = new Set();

  constructor(take: TakeSums) {
    this.#take = take;
  }

  /** Starts a new batch of input records. `position` tracks which of them is being mapped. */
  use(records: Numbers, position: RecordPosition): void {
    if (this.#isStopped || records === this.#records) return;
    const { source } = records;
    if (source !== this.#source) {
      this.flush();
      this.release();
      this.#source = source;
      source?.keepSums(() => this.flush());
    }
    this.#records = records;
    this.#batch = position.batch;
    this.#position = position;
    this.#isCounted = records.isCounted === true;
    this.#seen += records.numbers.length;
    if (source !== undefined) source.countsWords = this.#missed * recordsPerMiss <= this.#seen;
  }

  /** Moves on to the next input record. `number` identifies its string, or is `none` if it has no number. */
  expect(number: number): void {
    if (this.#owed !== none) this.#settle();
    this.#owed = this.#isCounted ? number : none;
  }

  /** Corrects the sum of a record that was counted in advance but not emitted with 1. */
  #settle(): void {
    const number = this.#owed;
    this.#owed = none;
    if (number === none) return;
    this.#missed += 1;
    this.#log(number, -1);
  }

  /** Returns whether the value is a whole number small enough for sums to stay exact. */
  accepts(value: number): boolean {
    return (value | 0) === value && value <= valueMax && value >= -valueMax;
  }

  /**
   * Adds a value to the sum of the current record's text. Returns false, and does nothing, if the value must
   * go to the combiner's table instead.
   */
  add(number: number, value: unknown): boolean {
    if (value === 1 && this.#owed !== none) {
      this.#owed = none;
      return true;
    }
    if (typeof value !== "number" || !this.accepts(value) || this.#source === undefined) return false;
    if (value <= 0) this.#maybeZero.add(number);
    this.#log(number, value);
    return true;
  }

  #log(number: number, value: number): void {
    const count = this.#count;
    this.#numbers[count] = number;
    this.#values[count] = value;
    this.#count = count + 1;
    if (count + 1 === sumsAtOnce) this.#addLogged();
  }

  #addLogged(): void {
    this.#source?.addToSums(this.#numbers, this.#values, this.#count);
    this.#count = 0;
  }

  /**
   * Applies the pending corrections to the sums in `source`, and returns the numbers of the texts whose sum
   * is zero.
   */
  #zeros(source: TextNumberer): number[] {
    this.#settle();
    this.#addLogged();
    return [...this.#maybeZero].filter((number) => source.sumOf(number) === 0);
  }

  /** Moves all sums to the table. */
  flush(): void {
    const source = this.#source;
    if (source === undefined) return;
    this.#take(source, this.#zeros(source));
    source.clearSums();
    this.#maybeZero.clear();
  }

  /**
   * Returns all sums sorted by partition and key, valid until `release`. Returns `undefined` if no sums are
   * kept, or if an emitted key has the sum zero. The sorted result would omit that key, so use `flush` then.
   */
  sorted(partitions: number, chooser: PartitionChooser): SortedEntries | undefined {
    const source = this.#source;
    if (source === undefined || this.#zeros(source).length > 0) return undefined;
    return source.sortedSums(partitions, chooser);
  }

  /** Moves all sums to the combiner's table and stops summing here. Later pairs must go to that table. */
  stop(): void {
    this.#settle();
    const { batch, index } = this.#position;
    // The numberer has added 1 in advance for the remaining records of the batch. Undo that, because they
    // will now go to the table.
    if (this.#isCounted && batch === this.#batch) this.#source?.uncount(index + 1);
    this.flush();
    this.release();
    this.#isStopped = true;
  }

  /** Drops all sums. */
  release(): void {
    this.#source?.releaseSums();
    this.#source = undefined;
    this.#records = undefined;
    this.#isCounted = false;
    this.#owed = none;
    this.#count = 0;
    this.#maybeZero.clear();
  }
}
