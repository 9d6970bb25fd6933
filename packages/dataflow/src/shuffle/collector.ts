/**
 * The map side of the shuffle: takes emitted pairs, keeps them within a memory limit, and writes one sorted
 * segment file.
 *
 * Pairs are encoded at once and buffered as bytes, unless `NumberPairs` aggregates them in a hash
 * table. When the buffer is full, it is spilled to disk as a sorted run. At the end the
 * runs are merged, partition by partition, and combined again.
 */

import { join } from "node:path";
import { notePath } from "@fanfold/job";
import type { FixedBlock, Numbers, RecordPosition, ValueEncoder } from "@fanfold/records";
import { bufferBytesMax, type Kernel, PlainMemory, returnKernel, takeKernel } from "@fanfold/records";
import { aggregationOf } from "../aggregate/aggregation.js";
import { FirstRecords } from "../aggregate/first-records.js";
import { PartitionChooser } from "../group/partition-chooser.js";
import type { Pace } from "../pace.js";
import { BlockGatherer } from "../segment/block-gatherer.js";
import { segmentFileName } from "../segment/segment-format.js";
import { type Compression, type SegmentSummary, SegmentWriter } from "../segment/segment-writer.js";
import { removeSegment } from "../segment/work-area.js";
import type { Shuffle } from "../shuffle-spec.js";
import { type KernelTable, NumberPairs } from "./number-pairs.js";
import type { RecordBuffer } from "./record-buffer.js";
import { SinglePairs } from "./single-pairs.js";
import { SpilledRuns } from "./spilled-runs.js";

export interface CollectorOptions {
  readonly shuffle: Shuffle;
  readonly partitions: number;
  readonly boundaries: readonly Uint8Array[] | undefined;
  /** The memory for the buffer, of which a numeric table takes half. The merge of the spills reuses it. */
  readonly memoryBytes: number;
  readonly workDir: string;
  /** A function gets the size of the pairs; `Infinity` if they have exceeded the memory. */
  readonly compression: Compression | ((bytes: number) => Compression);
  /** See `TaskPath`. Default: true. */
  readonly hasNumberTable?: boolean;
  /** For tests: the maximum number of buffered records. */
  readonly recordsMax?: number | undefined;
}

/** The segment files with one task's pairs of one exchange. Equal keys are in the order of the files. */
export interface SegmentFiles {
  readonly paths: readonly string[];
  readonly records: number;
  readonly bytes: number;
}

export class Collector {
  readonly #options: CollectorOptions;
  readonly #segmentPath: string;
  readonly #single: SinglePairs;
  #numberPairs: NumberPairs | undefined;
  #kernel: Kernel | undefined;
  /**
   * Builds segment blocks in a kernel; set only if kernels are available. The writers of the spills and of
   * the final segment share it, since only one of them runs at a time.
   */
  readonly #gatherer: BlockGatherer | undefined;

  constructor(options: CollectorOptions) {
    const { shuffle, partitions, recordsMax } = options;
    this.#options = options;
    this.#segmentPath = join(options.workDir, segmentFileName);
    const { combine, fold } = aggregationOf(shuffle);
    const chooser = new PartitionChooser(shuffle, partitions, options.boundaries);
    const bytesMax = Math.min(Math.floor(options.memoryBytes / (fold === undefined ? 1 : 2)), bufferBytesMax);
    this.#kernel = takeKernel();
    const memory = this.#kernel ?? new PlainMemory();
    const own = { partitions, recordsMax, bytesMax, chooser, memory };
    if (this.#kernel !== undefined) this.#gatherer = new BlockGatherer(this.#kernel);
    const runs = new SpilledRuns({
      ...options,
      memoryBytes: Math.floor(options.memoryBytes / 2),
      gatherer: this.#gatherer,
    });
    this.#single = new SinglePairs(own, combine, runs);
    const handOver = (key: unknown, value: unknown): void => {
      this.#numberPairs?.release();
      this.#numberPairs = undefined;
      this.emit(key, value);
    };
    // Only the table puts the count before a sum, which is how segments hold a mean.
    if (fold === "mean" || (fold !== undefined && options.hasNumberTable !== false))
      this.#numberPairs = new NumberPairs(this.#single, fold, this.#kernel, handOver);
  }

  /** The number of `undefined` values emitted. They are counted only where values are aggregated. */
  get undefinedValues(): number {
    return this.#single.undefinedValues;
  }

  /** The number of runs that were written to disk, and their bytes. */
  get spills(): number {
    return this.#single.runs.spills;
  }

  get spilledBytes(): number {
    return this.#single.runs.spilledBytes;
  }

  /** The approximate disk space that the pairs need, as far as their writing has begun. */
  get diskBytes(): number {
    return this.#single.diskBytes;
  }

  /**
   * Takes one pair. The caller may change or reuse the key and value afterwards.
   *
   * @throws `KEY_UNSUPPORTED`, `VALUE_UNSUPPORTED`, `VALUE_TOO_LARGE`, `PARTITION_OUT_OF_RANGE`; while
   * spilling also `DISK_FULL`, `OUTPUT_UNWRITABLE`, and `USER_CODE_FAILED` of the combiner
   */
  emit(key: unknown, value: unknown): void {
    const numberPairs = this.#numberPairs;
    if (numberPairs === undefined) this.#single.emit(key, value);
    else numberPairs.emit(key, value);
  }

  /** Validates a key as `emit` does, but stores nothing. @throws the same errors as `emit` */
  check(key: unknown): void {
    const { keys, options } = this.#single;
    const length = keys.encode(key);
    options.chooser.choose(key, keys.bytes, length);
  }

  /**
   * Announces the next batch of input records, which are strings. The reader has given each distinct string a
   * number (see `TextNumberer`). If `map` emits a record itself as the key, that number replaces the hash
   * look-up.
   */
  expectTexts(numbers: Numbers, position: RecordPosition): void {
    this.#numberPairs?.expectTexts(numbers, position);
  }

  /**
   * Tells the collector which input string is mapped next, by the number that the reader gave it (see
   * `expectTexts`). Omit the argument for a record without a number.
   */
  expectRecord(number = -1): void {
    this.#numberPairs?.expectRecord(number);
  }

  /**
   * Returns the combiner's hash table, so that a kernel can aggregate pairs directly into it. Returns
   * `undefined` if there is no such table, or if the collector has stopped using it.
   */
  kernelTable(): KernelTable | undefined {
    return this.#numberPairs?.kernelTable();
  }

  /**
   * Makes room in the combiner's hash table for one more entry, and for `keyBytes` bytes of keys that are too
   * long to be stored inside an entry.
   */
  makeRoom(keyBytes: number): void {
    this.#numberPairs!.makeRoom(keyBytes);
  }

  /**
   * The kernel that may append pairs directly to the record buffer. It is `undefined` if there is a combiner,
   * if the partition does not follow from the encoded key alone, or if kernels are unavailable.
   */
  get pairsKernel(): Kernel | undefined {
    const { combine, options } = this.#single;
    return combine === undefined && options.chooser.looksAtBytes ? this.#kernel : undefined;
  }

  /** The buffer, for generated code that encodes records itself. */
  get buffer(): RecordBuffer {
    return this.#single.buffer;
  }

  /** Appends a pair that is already encoded. Its value is the one that `values` encoded last. */
  append(partition: number, keys: Buffer, keyStart: number, keyEnd: number, values: ValueEncoder): void {
    this.#single.append(partition, keys, keyStart, keyEnd, values);
  }

  /**
   * Lets the kernel build pairs from the first `count` input records that it has parsed into columns, and
   * buffers them. Returns the number of records that it appended.
   */
  appendColumns(count: number): number {
    return this.#single.appendColumns(this.#kernel!, count);
  }

  /**
   * Appends a batch of fixed-size binary records. The first `block.keyBytes` bytes of each record are its
   * key, and the rest is its value.
   */
  appendFixed(block: FixedBlock): void {
    this.#single.appendFixed(block);
  }

  /**
   * Like `finish`, but returns the spilled runs instead of merging them, because the reader's merge can take them
   * as it takes the segments of several tasks. Returns `undefined` and changes nothing if there are no runs, or if
   * the job could tell that its combiner has not run over them.
   */
  handOver(): SegmentFiles | undefined {
    const [single, { shuffle }] = [this.#single, this.#options];
    const { combine, hiddenCombiner } = aggregationOf(shuffle);
    const isHidden =
      combine === undefined || combine instanceof FirstRecords || hiddenCombiner() !== undefined;
    if (single.runs.count === 0 || !isHidden) return undefined;
    notePath("handed-spills");
    this.#numberPairs?.finish();
    if (single.count > 0) single.spill();
    const { records, spilledBytes: bytes } = single.runs;
    const paths = single.runs.take();
    // A script's next task merges. An executor's next one would fill new memory before the old one is collected.
    this.#release(true);
    return { paths, records, bytes };
  }

  /** Writes the segment file `segment` in the work folder. The collector is empty afterwards. */
  async finish(pace: Pick<Pace, "restWhenDue">): Promise<SegmentSummary> {
    const single = this.#single;
    const whole = this.#numberPairs?.finish();
    if (single.runs.count > 0 && single.count > 0) single.spill();
    const { compression } = this.#options;
    const bytes =
      single.runs.count > 0 ? Infinity : single.buffer.pairBytes + (this.#numberPairs?.pairBytes ?? 0);
    const writer = new SegmentWriter(this.#segmentPath, {
      partitions: this.#options.partitions,
      compression: typeof compression === "string" ? compression : compression(bytes),
      isDigested: true,
      gatherer: this.#gatherer,
    });
    try {
      if (single.runs.count === 0) (whole ?? single).writeTo(writer);
      else await single.runs.mergeTo(writer, single.combine, this.#kernel, pace);
      return writer.finish();
    } catch (thrown) {
      writer.abort();
      throw thrown;
    } finally {
      this.#release();
    }
  }

  /** Removes spilled runs, and the segment if it was already written. */
  abort(): void {
    this.#release();
    removeSegment(this.#segmentPath);
  }

  #release(dropsMemory = false): void {
    this.#single.runs.remove();
    this.#numberPairs?.release();
    this.#numberPairs = undefined;
    if (this.#kernel !== undefined) returnKernel(this.#kernel, dropsMemory);
    this.#kernel = undefined;
  }
}
