/**
 * The map side of the shuffle: takes emitted pairs, keeps them within a memory limit, and writes one sorted segment
 * file.
 *
 * Pairs are encoded at once and buffered as bytes, unless a strategy holds them more cheaply. What does not fit is
 * written as sorted runs. At the end the runs are merged, partition by partition, and combined again. For
 * a hash join, records are only partitioned, and the runs are concatenated.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { ValueEncoder } from "../codec/value-encoder.js";
import { combineOf, numericFoldOf } from "../fold/combine-groups.js";
import { PartitionChooser } from "../group/partition-chooser.js";
import { type Kernel, PlainMemory, returnKernel, takeKernel } from "../kernel/kernel.js";
import { bufferBytesMax } from "../limits.js";
import type { Pace } from "../pace.js";
import type { FixedBlock } from "../ports.js";
import type { Shuffle } from "../program.js";
import { BlockGatherer } from "../segment/block-gatherer.js";
import { type Compression, type SegmentSummary, SegmentWriter } from "../segment/segment-writer.js";
import type { RecordPosition } from "../task-context.js";
import { GroupedPairs } from "./grouped-pairs.js";
import { type KernelTable, NumberPairs } from "./number-pairs.js";
import { RecordBuffer } from "./record-buffer.js";
import { SinglePairs } from "./single-pairs.js";
import { SpilledRuns } from "./spilled-runs.js";
import type { Strategy } from "./strategy.js";
import type { Numbers } from "./text-numberer.js";

export interface CollectorOptions {
  readonly shuffle: Shuffle;
  readonly partitions: number;
  readonly boundaries: readonly Uint8Array[] | undefined;
  readonly memoryBytes: number;
  readonly workDir: string;
  readonly compression: Compression;
  /** Limits on the number of buffered records. Tests lower them. */
  readonly recordsMax?: number | undefined;
  readonly trialRecords?: number | undefined;
}

export class Collector {
  readonly #options: CollectorOptions;
  readonly #segmentPath: string;
  readonly #single: SinglePairs;
  #strategy: Strategy | undefined;
  #kernel: Kernel | undefined;
  /**
   * Builds segment blocks in a kernel; set only if there are kernels. All segment writers use it, one after
   * the other.
   */
  readonly #gatherer: BlockGatherer | undefined;

  constructor(options: CollectorOptions) {
    const { shuffle, partitions, recordsMax } = options;
    this.#options = options;
    this.#segmentPath = join(options.workDir, "segment");
    const combine = combineOf(shuffle);
    const fold = numericFoldOf(combine);
    const chooser = new PartitionChooser(shuffle, partitions, options.boundaries);
    const bytesMax = Math.min(Math.floor(options.memoryBytes / (fold === undefined ? 2 : 4)), bufferBytesMax);
    this.#kernel = takeKernel();
    const memory = this.#kernel ?? new PlainMemory();
    const own = { partitions, recordsMax, bytesMax, chooser, memory, isUnsorted: shuffle.isUnsorted };
    // Allocate the buffer now if a combiner's table may be emptied into it. Allocating it later could move
    // the memory while the table's entries are being copied.
    const buffer = combine !== undefined || shuffle.isUngrouped === true ? new RecordBuffer(own) : undefined;
    if (this.#kernel !== undefined) this.#gatherer = new BlockGatherer(this.#kernel);
    const runs = new SpilledRuns({ ...options, isUnsorted: shuffle.isUnsorted, gatherer: this.#gatherer });
    this.#single = new SinglePairs(own, combine, runs, buffer);
    const handOver = (key: unknown, value: unknown): void => {
      this.#strategy?.release();
      this.#strategy = this.#groupingIfUncombined();
      this.emit(key, value);
    };
    this.#strategy =
      fold === undefined
        ? this.#groupingIfUncombined()
        : new NumberPairs(this.#single, fold, this.#kernel, handOver);
  }

  #groupingIfUncombined(): Strategy | undefined {
    const { shuffle, trialRecords } = this.#options;
    if (this.#single.combine !== undefined || shuffle.isUngrouped === true) return undefined;
    const keepsFirst = (shuffle.reduce as { readonly kind?: unknown } | undefined)?.kind === "first";
    return new GroupedPairs(this.#single, { keepsFirst, trialRecords }, () => {
      this.#strategy = undefined;
    });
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

  /**
   * Takes one pair. The caller may change or reuse the key and value afterwards.
   *
   * @throws `KEY_UNSUPPORTED`, `VALUE_UNSUPPORTED`, `VALUE_TOO_LARGE`, `PARTITION_OUT_OF_RANGE`; while spilling also
   * `DISK_FULL`, `OUTPUT_UNWRITABLE`, and `USER_CODE_FAILED` of the combiner
   */
  emit(key: unknown, value: unknown): void {
    const strategy = this.#strategy;
    if (strategy === undefined) this.#single.emit(key, value);
    else strategy.emit(key, value);
  }

  /** Checks the key of a pair as `emit` does, without taking it. @throws the same errors as `emit` */
  check(key: unknown): void {
    const { keys, options } = this.#single;
    const length = keys.encode(key);
    options.chooser.choose(key, keys.bytes, length);
  }

  /**
   * Announces a batch of records whose texts the reader has numbered, giving equal texts the same number (see
   * `TextNumberer`). A record that is emitted as its own key then needs no hash look-up.
   */
  expectTexts(numbers: Numbers, position: RecordPosition): void {
    this.#strategy?.expectTexts(numbers, position);
  }

  /**
   * Sets the number that the reader gave to the current record's text. Without an argument, the record has no
   * number.
   */
  expectRecord(number = -1): void {
    this.#strategy?.expectRecord(number);
  }

  /**
   * Returns the combiner's hash table, for kernels that aggregate pairs into it themselves; `undefined` if
   * there is none, or it was given up.
   */
  kernelTable(): KernelTable | undefined {
    return this.#strategy instanceof NumberPairs ? this.#strategy.kernelTable() : undefined;
  }

  /** Makes room in the combiner's hash table for another entry, and for `keyBytes` of long keys. */
  makeRoom(keyBytes: number): void {
    (this.#strategy as NumberPairs).makeRoom(keyBytes);
  }

  /**
   * The kernel that may append pairs directly. There is one only if pairs are buffered one by one, and the
   * key's bytes alone decide the partition.
   */
  get pairsKernel(): Kernel | undefined {
    const { combine, options } = this.#single;
    return combine === undefined && options.chooser.looksAtBytes ? this.#kernel : undefined;
  }

  /** The buffer, for generated code that encodes records itself. */
  get buffer(): RecordBuffer {
    return this.#ungrouped().buffer;
  }

  /** Appends an encoded key and the last value of `values`. */
  append(partition: number, keys: Buffer, keyStart: number, keyEnd: number, values: ValueEncoder): void {
    this.#ungrouped().append(partition, keys, keyStart, keyEnd, values);
  }

  /**
   * Lets the kernel append pairs from the first `count` records that it has scanned into columns. Returns how
   * many it could take.
   */
  appendColumns(count: number): number {
    return this.#ungrouped().appendColumns(this.#kernel!, count);
  }

  /** Takes the records of a block. The first bytes of each are the key, the rest is the value. */
  appendFixed(block: FixedBlock): void {
    this.#ungrouped().appendFixed(block);
  }

  /**
   * Switches to buffering pairs one by one. Encoded records are never grouped, and must stay in order with
   * the pairs before them.
   */
  #ungrouped(): SinglePairs {
    if (this.#strategy instanceof GroupedPairs) this.#strategy.leave();
    return this.#single;
  }

  /** Writes the segment file `segment` in the work folder. The collector is empty afterwards. */
  async finish(pace: Pick<Pace, "restWhenDue">): Promise<SegmentSummary> {
    const single = this.#single;
    const whole = this.#strategy?.finish();
    if (single.runs.count > 0 && single.count > 0) single.spill();
    const writer = new SegmentWriter(this.#segmentPath, {
      partitions: this.#options.partitions,
      compression: this.#options.compression,
      isDigested: true,
      gatherer: this.#gatherer,
      isGrouped: this.#strategy?.isGrouped,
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
    rmSync(this.#segmentPath, { force: true });
  }

  #release(): void {
    this.#single.runs.remove();
    this.#strategy?.release();
    this.#strategy = undefined;
    if (this.#kernel !== undefined) returnKernel(this.#kernel);
    this.#kernel = undefined;
  }
}
