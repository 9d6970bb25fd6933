/**
 * The collector's table for a numeric combiner, such as a sum. It aggregates numbers in a hash table as
 * they are emitted. Kernels may also add to that table directly.
 */
import { isMissing, notePath } from "@fanfold/job";
import type { Kernel, RecordPosition } from "@fanfold/records";
import {
  entryBytes,
  type Numbers,
  type NumericFold,
  NumericTable,
  SortedEntries,
  sumsAtOnce,
  type TextNumberer,
} from "@fanfold/records";
import { isPartial, keepsTable } from "../aggregate/partial-aggregation.js";
import { NumberedSums } from "./numbered-sums.js";
import { ShortKeys, shortKeyBytesMax } from "./short-keys.js";
import type { SinglePairs } from "./single-pairs.js";

/** The combiner's table, and the kernel in whose memory it lies. */
export interface KernelTable {
  readonly kernel: Kernel;
  readonly table: NumericTable;
}

/** Makes the collector stop using this table, and buffer the given pair. */
type HandOver = (key: unknown, value: unknown) => void;

export class NumberPairs {
  readonly #single: SinglePairs;
  readonly #kernel: Kernel | undefined;
  readonly #table: NumericTable;
  readonly #handOver: HandOver;
  /** Pairs with short keys that are queued for a WebAssembly kernel to add to the table. */
  readonly #shortKeys: ShortKeys | undefined;
  readonly #numbered: NumberedSums | undefined;
  #number = -1;
  #texts: readonly string[] = [];
  /** The address of a buffer from which a kernel reads entries that were copied from another table. */
  #entriesAt: number | undefined;

  constructor(single: SinglePairs, fold: NumericFold, kernel: Kernel | undefined, handOver: HandOver) {
    const { chooser, bytesMax, memory } = single.options;
    this.#single = single;
    this.#kernel = kernel;
    this.#handOver = handOver;
    this.#table = new NumericTable({ fold, chooser, bytesMax, memory });
    // The optimizations below delay the choice of a partition, so skip them if a user's function takes part
    // in that choice. It must run during `emit`, so that its errors name the right record.
    if (!chooser.looksAtBytes) return;
    if (kernel !== undefined) this.#shortKeys = new ShortKeys(kernel, fold);
    if (fold === "sum") this.#numbered = new NumberedSums((source, zeros) => this.#addSums(source, zeros));
  }

  /** Returns the table for kernels that aggregate pairs themselves; `undefined` if they cannot. */
  kernelTable(): KernelTable | undefined {
    if (this.#shortKeys === undefined) return undefined;
    this.#flushShortKeys();
    return { kernel: this.#kernel!, table: this.#table };
  }

  /**
   * Makes room in the table for one more entry, and for `keyBytes` bytes of keys that are too long to be
   * stored inside an entry.
   */
  makeRoom(keyBytes: number): void {
    if (this.#table.makeRoom(keyBytes)) return;
    this.#flushShortKeys();
    this.#emptyTable();
    this.#table.makeRoom(keyBytes);
  }

  expectTexts(numbers: Numbers, position: RecordPosition): void {
    this.#texts = numbers.texts;
    this.#numbered?.use(numbers, position);
  }

  expectRecord(number: number): void {
    this.#number = number;
    this.#numbered?.expect(number);
  }

  emit(key: unknown, value: unknown): void {
    const numbered = this.#numbered;
    if (
      numbered !== undefined &&
      isRecord(key, this.#texts, this.#number) &&
      numbered.add(this.#number, value)
    )
      return;
    if (typeof value === "number") this.#addNumber(key, value);
    else this.#addOther(key, value);
  }

  /** Returns the whole segment if the table holds all pairs. Otherwise it moves its entries to `SinglePairs`. */
  finish(): SortedEntries | undefined {
    this.#flushShortKeys();
    if (this.#table.count > 0) notePath("number-table");
    const sorted = this.#sortedSums() ?? this.#sortedTable();
    if (sorted === undefined) this.#emptyTable();
    return sorted;
  }

  /** The approximate size of the table's pairs in a segment: a short key and a number each. */
  get pairBytes(): number {
    return this.#table.count * 24;
  }

  release(): void {
    this.#numbered?.release();
  }

  /**
   * Adds a number to its key's aggregate. It is a separate method so that `emit` stays small enough to be
   * inlined into the user's function.
   */
  #addNumber(key: unknown, value: number): void {
    const numbered = this.#numbered;
    const short = this.#shortKeys;
    if (numbered !== undefined && !numbered.accepts(value)) numbered.stop();
    if (
      short === undefined ||
      !(typeof key === "string" ? short.add(key, value) : short.addTuple(key, value))
    )
      this.#addEncoded(key, value);
    else if (short.isFull) this.#flushShortKeys();
  }

  #addEncoded(key: unknown, value: number): void {
    const short = this.#shortKeys;
    const { keys } = this.#single;
    const keyLength = keys.encode(key);
    if (short?.addEncoded(keys.bytes, keyLength, value)) {
      if (short.isFull) this.#flushShortKeys();
    } else if (!this.#table.add(key, keys, value)) {
      this.#flushShortKeys();
      this.#addToEmptied(key, value);
    }
  }

  #addOther(key: unknown, value: unknown): void {
    const single = this.#single;
    const { combine } = single;
    if (keepsTable(combine)) {
      single.emit(key, value);
      return;
    }
    // A bad key is reported before a bad value.
    single.keys.encode(key);
    const isFirst = this.#table.count + (this.#shortKeys?.count ?? 0) === 0 && single.isEmpty;
    // If the first value is not a number, turn partial aggregation off, because it only applies to numbers.
    if (isFirst && isPartial(combine) && !isMissing(value)) single.combine = undefined;
    else {
      if (typeof combine === "object" && "add" in combine) combine.add(combine.initial() as never, value);
      this.#numbered?.stop();
      this.#flushShortKeys();
      this.#emptyTable();
    }
    this.#handOver(key, value);
  }

  /**
   * Adds the pairs that are queued in `#shortKeys` to the table. Call it before other code uses the table.
   */
  #flushShortKeys(): void {
    this.#shortKeys?.flush(this.#table, () => this.makeRoom(shortKeyBytesMax));
  }

  /**
   * Adds the sum of each string key in `source` to the combiner's table, with a kernel where possible. A sum
   * of zero is skipped, unless `zeros` has the index of its key in `source.texts`.
   */
  #addSums(source: TextNumberer, zeros: readonly number[]): void {
    const { texts } = source;
    for (let from = 0; from < texts.length;) {
      const to = Math.min(from + sumsAtOnce, texts.length);
      from += this.#addEntries(source, from, to);
      if (from === to) continue;
      const sum = source.sumOf(from);
      if (sum !== 0) this.#addText(texts[from]!, sum);
      from += 1;
    }
    for (const number of zeros) this.#addText(texts[number]!, 0);
  }

  /**
   * Uses a kernel to add the sums of the strings numbered `[from, to)` to the table. The kernel may stop
   * early, so this returns how many strings it processed.
   */
  #addEntries(source: TextNumberer, from: number, to: number): number {
    const kernel = this.#kernel!;
    this.#entriesAt ??= kernel.allocate(sumsAtOnce * entryBytes);
    const at = this.#entriesAt;
    source.copyEntries(from, to, kernel.bytes, at);
    let done = 0;
    this.#table.withKernel(kernel, () => {
      done = kernel.calls.addEntries(at, to - from);
    });
    return done;
  }

  #addText(key: string, value: number): void {
    const { keys } = this.#single;
    keys.encode(key);
    if (!this.#table.add(key, keys, value)) this.#addToEmptied(key, value);
  }

  #addToEmptied(key: unknown, value: number): void {
    const { keys } = this.#single;
    this.#emptyTable();
    // Encode the key again, because emptying the table has encoded other keys.
    keys.encode(key);
    this.#table.add(key, keys, value);
  }

  /** Moves the table's entries to `SinglePairs`, which has room for several tables before it spills. */
  #emptyTable(): void {
    const single = this.#single;
    if (single.count > 0) single.hasRepeats = true;
    this.#table.forEach(single.values, (partition, keys, start, end) => {
      single.append(partition, keys, start, end, single.values);
    });
    this.#table.clear();
  }

  /**
   * Returns the sums per string key, sorted by partition and key, if no other pairs were collected. Otherwise
   * it adds the sums to the table and returns `undefined`.
   */
  #sortedSums(): SortedEntries | undefined {
    const { partitions, chooser } = this.#single.options;
    const isAll = this.#table.count === 0 && this.#single.isEmpty && chooser.isByHash;
    const sorted = isAll ? this.#numbered?.sorted(partitions, chooser) : undefined;
    if (sorted === undefined) this.#numbered?.flush();
    return sorted;
  }

  /**
   * Sorts the table's entries by partition and key with a kernel, so that they can be written directly as the
   * segment. Returns `undefined` if that is not possible, for example because other pairs were buffered.
   */
  #sortedTable(): SortedEntries | undefined {
    const [table, kernel] = [this.#table, this.#kernel];
    if (!table.isWritable || kernel === undefined || !this.#single.isEmpty || !table.settle())
      return undefined;
    table.noteSize();
    const { partitions, chooser } = this.#single.options;
    return new SortedEntries(kernel, table, { partitions, chooser });
  }
}

/**
 * Returns whether `key` is the current input record, which is the string `texts[number]`. `Object.is`
 * compares references first, and does not read the string if they are equal. `===` would read the string's
 * type, which is a CPU cache miss for most strings.
 */
function isRecord(key: unknown, texts: readonly string[], number: number): boolean {
  return number >= 0 && Object.is(key, texts[number]);
}
