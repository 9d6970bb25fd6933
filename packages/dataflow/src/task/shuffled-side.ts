/** The merged segments of one shuffle that a task reads, and the kernel that merges them. */

import type { Aggregator } from "@fanfold/job";
import { type Kernel, returnKernel, takeKernel } from "@fanfold/records";
import { Accumulators } from "../aggregate/accumulators.js";
import { combineOf } from "../aggregate/combine-groups.js";
import type { Pace } from "../pace.js";
import type { Shuffle } from "../program/program.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { RecordStream } from "../segment/record-view.js";
import { PartitionMerge } from "../shuffle/partition-merge.js";

export interface ShuffledSideOptions {
  readonly shuffle: Shuffle;
  readonly partition: number;
  readonly memoryBytes: number;
  readonly workDir: string;
  readonly pace: Pick<Pace, "restWhenDue">;
}

export class ShuffledSide {
  readonly #merge: PartitionMerge;
  #kernel: Kernel | undefined;

  private constructor(merge: PartitionMerge, kernel: Kernel | undefined) {
    this.#merge = merge;
    this.#kernel = kernel;
  }

  /** @throws the same errors as `PartitionMerge.open` */
  static async open(segments: readonly SegmentSlice[], options: ShuffledSideOptions): Promise<ShuffledSide> {
    const slices = [...segments].sort((a, b) => a.order - b.order);
    const { merges, reduce } = options.shuffle;
    const stateKinds =
      merges === true ? new Accumulators(reduce as Aggregator<unknown, unknown>).kinds : undefined;
    const kernel = takeKernel();
    try {
      const merge = await PartitionMerge.open(slices, {
        ...options,
        kernel,
        stateKinds,
        combine: combineOf(options.shuffle),
      });
      return new ShuffledSide(merge, kernel);
    } catch (thrown) {
      if (kernel !== undefined) returnKernel(kernel);
      throw thrown;
    }
  }

  get stream(): RecordStream {
    return this.#merge.stream;
  }

  /** The number of distinct keys merged so far. It is counted only if a kernel does the merge. */
  get keys(): number {
    return this.#merge.keys;
  }

  get heldBytes(): number {
    return this.#merge.heldBytes;
  }

  get combinedRecords(): number {
    return this.#merge.combinedRecords;
  }

  get bytesRead(): number {
    return this.#merge.bytesRead;
  }

  get spills(): number {
    return this.#merge.spills;
  }

  get spilledBytes(): number {
    return this.#merge.spilledBytes;
  }

  close(): void {
    this.#merge.close();
    if (this.#kernel !== undefined) returnKernel(this.#kernel);
    this.#kernel = undefined;
  }
}
