/**
 * Interns the strings that a reader finds in its input. Each distinct string is decoded once and gets a
 * number, which is its index in `texts`. This helps readers whose records repeat, such as words.
 *
 * Intuition: creating a string for each word limits the speed of `line.split(" ")`. Looking a word up by its
 * bytes costs a fraction of that. The hash table has a size limit: when it is full, it is cleared and
 * numbering starts again.
 *
 * Each table entry also has room for a sum, which `NumberedSums` uses. Updating it is cheap, because the
 * look-up has just loaded the entry into the CPU cache.
 */

import type { FieldPath } from "@fanfold/job";
import { copyBytes } from "../codec/compare-bytes.js";
import { textAt } from "../codec/native-text.js";
import { NumericTable } from "../hash/numeric-table.js";
import { onePartition, type Partitioner } from "../hash/partitioner.js";
import { SortedEntries } from "../hash/sorted-entries.js";
import { type Kernel, type KernelMark, returnKernel, takeKernel } from "../kernel/kernel.js";
import { ColumnReader } from "./column-reader.js";
import { type FieldLayout, scanRecordsMax } from "./field-scanner.js";
import { PathScanner } from "./path-scanner.js";
import { RecalledTexts } from "./recalled-texts.js";
import { type WordClass, WordMarker } from "./word-class.js";

/** The largest block of text, in bytes. The caller handles longer ones. */
export const numberedBytesMax: number = 256 * 1024;
/** The maximum number of words in a block, since at most every other byte starts a word. */
const wordsMax = numberedBytesMax / 2 + 1;
/** Padding after a text, because kernels read sixteen bytes at a time and may read past its end. */
export const paddingBytes: number = 64;
/**
 * The memory limit of the hash table. It is enough for 300,000 distinct texts, each of which is also kept as
 * a JavaScript string.
 */
const tableBytesMax = 2 * 16 * 1024 * 1024;
const space = 32;

/** How many sums are updated at a time. */
export const sumsAtOnce = 4096;

/** A batch of string records in dictionary encoding: record `i` is `texts[numbers[i]]`. */
export interface Numbers {
  /** The number of each record's text. Valid until the next records are numbered. */
  readonly numbers: Uint32Array;
  /**
   * The texts, indexed by number. The array grows, and stays the same object as long as the numbers keep
   * their meaning.
   */
  readonly texts: readonly string[];
  /** The `TextNumberer` that assigned the numbers. It can also keep a sum for each distinct string. */
  readonly source?: TextNumberer;
  /**
   * Whether each record was already counted, by adding 1 to the sum of its text as if it had been emitted
   * with the value 1.
   */
  readonly isCounted?: boolean;
}

export interface NumberedWords extends Numbers {
  /** The start of each word, relative to the start of the text. Valid as long as `numbers`. */
  readonly starts: Uint32Array;
  /** The end of the part that was read. */
  readonly end: number;
}

export class TextNumberer {
  readonly kernel: Kernel;
  readonly #table: NumericTable;
  readonly #inputAt: number;
  readonly #numbersAt: number;
  readonly #startsAt: number;
  /**
   * The address of the buffer that `addToSums` passes to the kernel. It holds two arrays of equal length:
   * indexes into `texts`, and the amount to add to the sum of each of those strings.
   */
  readonly #logAt: number;
  /** The texts by number. */
  #texts: string[] = [];
  /** Whether a reader is using the numberer, so that it is not in the pool. */
  #isInUse = true;
  /**
   * A callback that saves the sums before the full table is cleared. It is set only while sums are being
   * kept.
   */
  #beforeLoss: (() => void) | undefined;
  #mark: KernelMark | undefined;
  /** The number of words that the last call of `words` has numbered. */
  #wordCount = 0;
  /** Whether `words` also adds 1 to the sum of each word; see `NumberedSums`. */
  countsWords = false;
  readonly #readers: Map<string, ColumnReader | PathScanner> = new Map();
  /** The readers share one dictionary, because each file may have a layout of its own. */
  #recalled: RecalledTexts | undefined;
  #marker: WordMarker | undefined;

  private constructor(kernel: Kernel) {
    this.kernel = kernel;
    // The text is padded on both sides, because kernels overwrite the byte before it.
    this.#inputAt = kernel.allocate(numberedBytesMax + 2 * paddingBytes) + paddingBytes;
    this.#numbersAt = kernel.allocate(wordsMax * 4);
    this.#startsAt = kernel.allocate(wordsMax * 4);
    this.#logAt = kernel.allocate(2 * sumsAtOnce * 4);
    this.#table = new NumericTable({
      fold: "sum",
      chooser: onePartition,
      bytesMax: tableBytesMax,
      memory: kernel,
    });
  }

  /**
   * Takes a numberer from the pool, or creates one. A pooled numberer still knows the strings from its
   * previous use. Returns `undefined` if kernels are unavailable.
   */
  static take(): TextNumberer | undefined {
    const known = kept.pop();
    if (known !== undefined) {
      known.#isInUse = true;
      return known;
    }
    const kernel = takeKernel();
    return kernel === undefined ? undefined : new TextNumberer(kernel);
  }

  /**
   * Ends the reader's use of this numberer. It goes back to the pool now or, if sums are still being kept,
   * after `releaseSums`.
   */
  release(): void {
    this.#isInUse = false;
    if (this.#beforeLoss === undefined) this.#keep();
  }

  #keep(): void {
    if (kept.length < keptMax && this.#readers.size <= readersMax) {
      kept.push(this);
      return;
    }
    this.#texts = [];
    returnKernel(this.kernel);
  }

  /**
   * Starts to keep a sum for each text, initially zero. `beforeLoss` is called before the table is cleared
   * and texts are numbered anew, while the sums are still valid.
   */
  keepSums(beforeLoss: () => void): void {
    this.#beforeLoss = beforeLoss;
    this.clearSums();
  }

  /** Stops keeping sums, and frees their memory. */
  releaseSums(): void {
    this.#beforeLoss = undefined;
    this.countsWords = false;
    if (this.#mark !== undefined) this.kernel.rewind(this.#mark);
    this.#mark = undefined;
    if (!this.#isInUse) this.#keep();
  }

  clearSums(): void {
    this.#table.withKernel(this.kernel, () => this.kernel.calls.clearSums(this.#table.count));
  }

  /** Adds the first `count` of `values`, at most `sumsAtOnce`, to the sums of the texts in `numbers`. */
  addToSums(numbers: Uint32Array, values: Int32Array, count: number): void {
    const { kernel } = this;
    const valuesAt = this.#logAt + 4 * sumsAtOnce;
    this.#wordsAt(this.#logAt, count).set(count < numbers.length ? numbers.subarray(0, count) : numbers);
    this.#wordsAt(valuesAt, count).set(count < values.length ? values.subarray(0, count) : values);
    this.#table.withKernel(kernel, () => kernel.calls.addNumbered(this.#logAt, valuesAt, count));
  }

  /** Subtracts 1 from the sums of the words that the last call of `words` numbered, from index `from` on. */
  uncount(from: number): void {
    const { kernel } = this;
    const at = this.#numbersAt + 4 * from;
    this.#table.withKernel(kernel, () => kernel.calls.addToEach(at, this.#wordCount - from, -1));
  }

  /** Returns the entries whose sum is not zero, sorted by partition and key. Valid until `releaseSums`. */
  sortedSums(partitions: number, chooser: Partitioner): SortedEntries {
    this.#mark ??= this.kernel.mark;
    return new SortedEntries(this.kernel, this.#table, { partitions, chooser, leavesOut: true });
  }

  get texts(): readonly string[] {
    return this.#texts;
  }

  /**
   * Copies the table entries of the texts `[from, to)`, with their sums, to `target` at `at`. In the copy, a
   * key is valid only if it is short enough to be stored in the entry itself.
   */
  copyEntries(from: number, to: number, target: Buffer, at: number): void {
    this.#table.copyEntries(from, to, target, at);
  }

  /** Returns the sum of the values that were added for the text with this number. */
  sumOf(number: number): number {
    return this.#table.valueAt(number);
  }

  /** Returns a cached reader for lines with this field layout. It shares this object's kernel and memory. */
  readerOf(layout: FieldLayout): ColumnReader {
    this.#recalled ??= new RecalledTexts(this.kernel, scanRecordsMax);
    return this.#cached(layout, () => new ColumnReader(this.kernel, layout, this.#recalled));
  }

  /** Like `readerOf`, for the values at these paths of JSON objects. */
  scannerOf(paths: readonly FieldPath[]): PathScanner {
    return this.#cached(paths, () => new PathScanner(this.kernel, paths));
  }

  #cached<T extends ColumnReader | PathScanner>(wanted: object, make: () => T): T {
    const name = JSON.stringify(wanted);
    return this.#readers.getOrInsertComputed(name, () => make()) as T;
  }

  /**
   * Copies `bytes[start, end)`, at most `numberedBytesMax`, to the kernel's memory, and returns the address.
   */
  load(bytes: Buffer, start: number, end: number, padding: number = space): number {
    const memory = this.kernel.bytes;
    copyBytes(memory, this.#inputAt, bytes, start, end);
    const behind = this.#inputAt + end - start;
    memory[behind] = padding;
    memory.fill(space, behind + 1, behind + paddingBytes);
    return this.#inputAt;
  }

  /**
   * Numbers the words in `bytes[start, end)`, until the table is full. The text must be valid UTF-8 of at
   * most `numberedBytesMax` bytes. Words consist of `characters` or, by default, are separated by blanks.
   * With `countsWords`, the words are also counted, but only if `start` is 0 and the table has room for all
   * of them.
   */
  words(bytes: Buffer, start: number, end: number, characters?: WordClass): NumberedWords {
    const from = this.load(bytes, start, end);
    const to = from + end - start;
    const { calls } = this.kernel;
    const counts = start === 0 && this.countsWords;
    if (characters !== undefined) this.#markerOf().mark(characters, from, to);
    const flags = [counts, characters !== undefined].map(Number) as [number, number];
    const take = (at: number): void => {
      calls.numberWords(at, to, this.#numbersAt, this.#startsAt, wordsMax, ...flags);
    };
    this.#useTable(() => take(from));
    // The kernel took no word because the table is full. Make room and try again.
    if (calls.wordsStop() < to && calls.wordsTaken() === 0) {
      this.#makeRoom(to - from);
      this.#useTable(() => take(from));
    }
    const count = calls.wordsTaken();
    const numbers = this.#wordsAt(this.#numbersAt, count);
    const starts = this.#wordsAt(this.#startsAt, count);
    const stop = start + calls.wordsStop() - from;
    this.#wordCount = count;
    const isCounted = counts && stop >= end;
    if (counts && !isCounted) this.uncount(0);
    return { numbers, texts: this.#texts, source: this, isCounted, starts, end: stop };
  }

  #markerOf(): WordMarker {
    this.#marker ??= new WordMarker(this.kernel, numberedBytesMax);
    return this.#marker;
  }

  #wordsAt(at: number, count: number): Uint32Array {
    const { buffer, byteOffset } = this.kernel.bytes;
    return new Uint32Array(buffer, byteOffset + at, count);
  }

  #useTable(work: () => void): void {
    this.#table.withKernel(this.kernel, work);
    const { bytes } = this.kernel;
    for (let number = this.#texts.length; number < this.#table.count; number++) {
      const { start, end } = this.#table.keyAt(number);
      // An encoded key is its tag, followed by the text.
      this.#texts.push(textAt(bytes, start + 1, end));
    }
  }

  /** Grows the table. If it has its largest size, numbering starts again. */
  #makeRoom(keyBytes: number): void {
    if (this.#table.makeRoom(keyBytes)) return;
    this.#beforeLoss?.();
    this.#table.clear();
    this.#texts = [];
    this.#table.makeRoom(keyBytes);
  }
}

const kept: TextNumberer[] = [];
const keptMax = 1;

/** A numberer with more readers is not pooled, because each reader has its own columns in memory. */
const readersMax = 4;

/**
 * Prefetches the strings of the records `[from, to)` into the CPU cache before they are mapped. Each rare
 * string causes a cache miss, and this loop lets the processor wait for many of them at once.
 */
export function touchTexts({ numbers, texts }: Numbers, from: number, to: number): void {
  let missing = 0;
  for (let i = from; i < to; i++) if (texts[numbers[i]!] === undefined) missing += 1;
  // Use the result, so that the compiler does not remove the loads.
  if (missing > 0) throw new Error(`${missing} of the records ${from} to ${to} have no text`);
}
