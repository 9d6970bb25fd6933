/**
 * Sorts the entries of a combiner's table by partition and key, and writes them. A kernel does both, so no
 * JavaScript runs per record.
 */

import { latin1Write } from "../codec/native-text.js";
import type { Kernel } from "../kernel/kernel.js";
import { blockBytes, keyBytesMax } from "../limits.js";
import type { NumericTable } from "./numeric-table.js";
import type { Partitioner } from "./partitioner.js";

const itemBytes = 16;
/**
 * The kernel sorts one fixed-size item per table entry. This is the byte offset of the entry's number within
 * an item.
 */
const numberOffset = 8;
/** The number of counters for the kernel's radix sort, which uses six digits of eleven bits. */
const digitCounters = 6 * 2048;
/** Space after the last byte, for copies of sixteen bytes at a time. */
const slackBytes = 64;
/**
 * The maximum number of records in a block. A record takes at least two bytes, and two more for its lengths.
 */
const blockRecordsMax = blockBytes / 4 + 1;
const headBytes = 16;

/** The size of the buffer for lines. */
const linesBytes = 256 * 1024;
/**
 * The number of values that are formatted as text in one batch. `textBytesMax` is the maximum length of one
 * such text, including its line feed.
 */
const textsAtOnce = 1024;
const textBytesMax = 32;
/**
 * The line formats that a kernel can write: a key, a tab and a number, or a JSON object of `key` and `value`.
 */
export type KernelLines = "tsv" | "jsonLines";
const lineFormats: readonly KernelLines[] = ["tsv", "jsonLines"];

export interface Lines {
  /** The buffer that holds the lines, in `[start, end)`. It is valid until the next call of `linesFrom`. */
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
  /** The first entry that is not included. */
  readonly next: number;
  /** Whether the kernel stopped at the entry `next` because JavaScript must write it. */
  readonly needsFallback: boolean;
}

/** Takes the finished blocks of a segment. */
export interface BlockWriter {
  appendBlock(
    partition: number,
    bytes: Buffer,
    start: number,
    end: number,
    records: number,
    isLast: boolean,
  ): void;
}

export interface SortOptions {
  readonly partitions: number;
  readonly chooser: Partitioner;
  /** Whether to leave out entries whose sum is zero. */
  readonly leavesOut?: boolean;
}

export class SortedEntries {
  readonly count: number;
  readonly #kernel: Kernel;
  readonly #items: number;
  /** The address of the buffer for output lines; 0 until it is allocated. */
  #linesAt = 0;
  #textsAt = 0;
  /** Whether the latest values included fractions, which kernels cannot print. */
  #hasFractions = false;

  /**
   * Sorts the entries of `table`. The table must be in the memory of `kernel`, its `settle` method must have
   * been called, and it must not change afterwards.
   */
  constructor(kernel: Kernel, table: NumericTable, { partitions, chooser, leavesOut = false }: SortOptions) {
    const { count } = table;
    this.#kernel = kernel;
    if (!chooser.isByHash && partitions > 1) table.choosePartitions();
    const items = kernel.allocate(count * itemBytes);
    const other = kernel.allocate(count * itemBytes);
    const counters = kernel.allocate((digitCounters + partitions) * 4);
    let sorted = 0;
    table.withKernel(kernel, () => {
      const flags = [chooser.isByHash, leavesOut].map(Number) as [number, number];
      sorted = kernel.calls.sortEntries(items, other, counters, count, partitions, ...flags) >>> 0;
    });
    this.count = kernel.calls.sortedCount();
    this.#items = sorted;
  }

  /** Returns the table's entry number for the entry at position `index` in sorted order. */
  numberAt(index: number): number {
    return this.#kernel.bytes.readUInt32LE(this.#items + index * itemBytes + numberOffset);
  }

  /** Formats entries as lines of text, starting at index `from`, until the buffer is full. */
  linesFrom(from: number, format: KernelLines): Lines {
    const { calls } = this.#kernel;
    if (this.#linesAt === 0) this.#linesAt = this.#kernel.allocate(linesBytes);
    const start = this.#linesAt;
    const to = start + linesBytes;
    const layout = lineFormats.indexOf(format);
    const most = this.#hasFractions ? Math.min(from + textsAtOnce, this.count) : this.count;
    const texts = this.#hasFractions ? this.#textsOf(from, most) : 0;
    const end = calls.writeLines(this.#items, from, most, layout, start, to, texts) >>> 0;
    const next = calls.linesStop();
    let needsFallback = calls.linesNeedFallback() !== 0;
    if (needsFallback && texts === 0) {
      this.#textsOf(next, next + 1);
      // The kernel cannot format a fraction. But if there are fractions, the next call gives it their texts,
      // so the entry needs no fallback to JavaScript.
      needsFallback = !this.#hasFractions;
    }
    return { bytes: this.#kernel.bytes, start, end, next, needsFallback };
  }

  /** Prints the values of the entries `[from, to)` that are finite fractions, and returns the address of the texts. */
  #textsOf(from: number, to: number): number {
    const kernel = this.#kernel;
    if (this.#textsAt === 0) this.#textsAt = kernel.allocate(textsAtOnce * (8 + textBytesMax));
    const valuesAt = this.#textsAt;
    kernel.calls.copyValues(this.#items, from, to, valuesAt);
    const { buffer, byteOffset } = kernel.bytes;
    let texts = "";
    for (const value of new Float64Array(buffer, byteOffset + valuesAt, to - from)) {
      // Leave the text empty for integers and non-finite values. The kernel formats small integers itself,
      // and the sink formats those from 2^53 on, because their text depends on the format.
      texts += Number.isInteger(value) || !Number.isFinite(value) ? "\n" : `${value}\n`;
    }
    this.#hasFractions = texts.length > to - from;
    const textsAt = valuesAt + 8 * textsAtOnce;
    latin1Write(kernel.bytes, texts, textsAt);
    return textsAt;
  }

  /**
   * Writes all entries as segment blocks. The blocks are the same as if each record had been appended to
   * `writer` separately.
   */
  writeTo(writer: BlockWriter): void {
    const kernel = this.#kernel;
    const { calls } = kernel;
    const longest = keyBytesMax + slackBytes;
    const lengths = kernel.allocate(blockRecordsMax * 8);
    const keys = kernel.allocate(blockBytes + longest);
    const values = kernel.allocate(blockBytes + slackBytes);
    const out = kernel.allocate(2 * blockBytes + blockRecordsMax * 8 + longest + headBytes);
    for (let from = 0; from < this.count;) {
      const partition = calls.itemPartition(this.#items, from);
      const end =
        calls.writeBlock(this.#items, from, this.count, blockBytes, lengths, keys, values, out) >>> 0;
      const next = calls.blockEnd();
      const isLast = next === this.count || calls.itemPartition(this.#items, next) !== partition;
      writer.appendBlock(partition, kernel.bytes, out, end, next - from, isLast);
      from = next;
    }
  }
}
