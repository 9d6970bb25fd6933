/**
 * Reduces a partition with a built-in aggregator in a WebAssembly kernel. The kernel adds the blocks of each
 * segment to a hash table, and then sorts the table. So nothing is merged, and no JavaScript runs per record.
 *
 * The table holds a limited number of keys, and only numeric values. If the data exceeds that, the task falls
 * back to merging the segments as for any other reducer, which is slower but gives the same result.
 */

import type { Aggregator } from "@fanfold/job";
import type { KernelLines } from "@fanfold/records";
import {
  blockBytes,
  bufferBytesMax,
  copyBytes,
  decodeKeyAt,
  type Kernel,
  mergeWindowBytesMax,
  NumericTable,
  numericFolds,
  returnKernel,
  SortedEntries,
  takeKernel,
  ValueEncoder,
} from "@fanfold/records";
import { PartitionChooser } from "../group/partition-chooser.js";
import type { Pace } from "../pace.js";
import { type Block, BlockReader, Room, type SegmentSlice } from "../segment/block-reader.js";
import { type RecordStream, RecordView } from "../segment/record-view.js";
import { isPartial } from "./partial-aggregation.js";
import { showCopy } from "./summed-stream.js";

/** The kernel's result for a block that it has added completely. */
const isDone = 0;
/** Space after a block, for kernels that read sixteen bytes at a time. */
const paddingBytes = 64;

export interface HashAggregationOptions {
  readonly partition: number;
  readonly aggregator: Aggregator<unknown, unknown>;
  /** The memory limit for the table, including the space to sort it. */
  readonly memoryBytes: number;
  readonly pace: Pick<Pace, "restWhenDue">;
}

export class HashAggregation {
  /** The number of records and bytes read so far. */
  records = 0;
  bytesRead = 0;
  readonly #options: HashAggregationOptions;
  readonly #kernel: Kernel;
  readonly #table: NumericTable;
  readonly #fold: number;
  #sorted: SortedEntries | undefined;
  /** The address and size of the space for one segment block in the kernel's memory. */
  #blockAt = 0;
  #blockRoom = 0;

  private constructor(options: HashAggregationOptions, kernel: Kernel) {
    this.#options = options;
    this.#kernel = kernel;
    const fold = foldOf(options.aggregator);
    this.#fold = numericFolds.indexOf(fold!);
    this.#table = new NumericTable({
      fold: fold === "mean" ? "mean" : "sum",
      chooser: onlyPartition,
      bytesMax: Math.min(options.memoryBytes, bufferBytesMax),
      memory: kernel,
    });
    this.#makeBlockRoom(2 * blockBytes);
  }

  /** Returns an empty aggregation, which must be closed; `undefined` if a kernel cannot do it. */
  static take(options: HashAggregationOptions): HashAggregation | undefined {
    const kernel = foldOf(options.aggregator) === undefined ? undefined : takeKernel();
    return kernel === undefined ? undefined : new HashAggregation(options, kernel);
  }

  /**
   * Reads all slices into the table, and sorts it. Returns false if the table cannot hold the data, for
   * example because there are too many keys or a value is not a number.
   *
   * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`
   */
  async fill(slices: readonly SegmentSlice[]): Promise<boolean> {
    const window = new Room();
    for (const slice of slices) {
      const windowBytes = Math.min(mergeWindowBytesMax, slice.end - slice.start);
      const { partition } = this.#options;
      const reader = new BlockReader(slice, { partition, windowBytes, window, keepsFileOpen: true });
      const before = this.bytesRead;
      try {
        for (;;) {
          const block = reader.next();
          if (block === undefined) break;
          if (!this.#take(block)) return false;
          this.bytesRead = before + reader.bytesRead;
          await this.#options.pace.restWhenDue();
        }
      } finally {
        reader.close();
      }
    }
    this.#table.noteSize();
    this.#table.round();
    this.#sorted = new SortedEntries(this.#kernel, this.#table, { partitions: 1, chooser: onlyPartition });
    return true;
  }

  /** The number of distinct keys. */
  get count(): number {
    return this.#table.count;
  }

  /** Returns key and value of the `index`-th entry in key order. */
  at(index: number): { readonly key: unknown; readonly value: number } {
    const number = this.#sorted!.numberAt(index);
    const { start, end } = this.#table.keyAt(number);
    return { key: decodeKeyAt(this.#kernel.bytes, start, end), value: this.#table.valueAt(number) };
  }

  /** Returns the entries as records, in key order. */
  stream(): RecordStream {
    const [view, values] = [new RecordView(), new ValueEncoder()];
    let index = 0;
    const next = (): boolean => {
      if (index === this.count) return false;
      const number = this.#sorted!.numberAt(index++);
      const { start, end } = this.#table.keyAt(number);
      values.encode(this.#table.valueAt(number));
      showCopy(view, this.#kernel.bytes, start, end, values);
      return true;
    };
    return { view, next };
  }

  /** Formats entries as lines of text, starting at index `from`. See `SortedEntries.linesFrom`. */
  linesFrom(from: number, format: KernelLines): ReturnType<SortedEntries["linesFrom"]> {
    return this.#sorted!.linesFrom(from, format);
  }

  /** Returns the kernel to the pool. */
  close(): void {
    returnKernel(this.#kernel);
  }

  #take({ bytes, at: start, end, records }: Block): boolean {
    const kernel = this.#kernel;
    const length = end - start;
    if (length > this.#blockRoom) this.#makeBlockRoom(Math.max(length, 2 * this.#blockRoom));
    const at = this.#blockAt;
    copyBytes(kernel.bytes, at, bytes, start, end);
    // Grow the table for the whole block first, because the kernel cannot restart a block that it has begun.
    this.#table.expect(records);
    let said = isDone;
    this.#table.withKernel(kernel, () => {
      said = kernel.calls.foldBlock(at, at + length, records, this.#fold);
    });
    this.records += records;
    return said === isDone;
  }

  #makeBlockRoom(bytes: number): void {
    this.#blockRoom = bytes;
    this.#blockAt = this.#kernel.allocate(bytes + paddingBytes);
  }
}

/** Returns the kernel operation that computes this aggregator; `undefined` if there is none. */
export function foldOf(aggregator: Aggregator<unknown, unknown>): (typeof numericFolds)[number] | undefined {
  const { kind } = aggregator;
  if (kind === "all") return undefined;
  // Partial counts are combined by adding them. A mean needs partial results, which carry their counts.
  if (isPartial(aggregator)) return kind === "count" ? "sum" : numericFolds.find((fold) => fold === kind);
  return kind === "mean" ? undefined : numericFolds.find((fold) => fold === kind);
}

const onlyPartition: PartitionChooser = new PartitionChooser({}, 1, undefined);
