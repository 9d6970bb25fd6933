/** The merged segments of one shuffle that a task reads, and the kernel that merges them. */

import { type Kernel, returnKernel, takeKernel } from "@fanfold/records";
import { aggregationOf } from "../aggregate/aggregation.js";
import type { Pace } from "../pace.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { RecordStream } from "../segment/record-view.js";
import { PartitionMerge } from "../shuffle/partition-merge.js";
import type { Shuffle } from "../shuffle-spec.js";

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
    const kernel = takeKernel();
    try {
      const merge = await PartitionMerge.open(slices, {
        ...options,
        kernel,
        combine: aggregationOf(options.shuffle).combine,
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
