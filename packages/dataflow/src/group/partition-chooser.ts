/**
 * Chooses the partition of a key: by a stable hash of its encoded bytes, by the user's function, or by ranges
 * between sampled boundaries. With `groupBy`, the hash and the ranges use the group key, so that a group
 * stays together.
 */
import { FanfoldError, type Key, type PartitionFunction } from "@fanfold/job";
import { keyHash, partitionOfHash } from "@fanfold/placement";
import type { Kernel, Partitioner } from "@fanfold/records";
import { asBuffer, compareBytes, copyBuffer, KeyEncoder } from "@fanfold/records";
import type { Shuffle } from "../shuffle-spec.js";
import { thrownWithinEmit } from "../user-error.js";
import type { GroupBy } from "./group-stream.js";

export class PartitionChooser implements Partitioner {
  readonly #partitions: number;
  readonly #partitioner: PartitionFunction<unknown> | undefined;
  readonly #boundaries: readonly Buffer[] | undefined;
  readonly #groupBy: GroupBy | undefined;
  /** The address of the boundaries in a kernel's memory. */
  #boundariesAt = 0;
  readonly #groupEncoder: KeyEncoder = new KeyEncoder();

  constructor(shuffle: Shuffle, partitions: number, boundaries: readonly Uint8Array[] | undefined) {
    this.#partitions = partitions;
    this.#partitioner = typeof shuffle.partitioner === "function" ? shuffle.partitioner : undefined;
    this.#boundaries = boundaries?.map(asBuffer);
    this.#groupBy = shuffle.groupBy as GroupBy | undefined;
  }

  get looksAtBytes(): boolean {
    return this.#partitioner === undefined && this.#groupBy === undefined;
  }

  get isByHash(): boolean {
    return this.looksAtBytes && this.#boundaries === undefined;
  }

  place(bytes: Buffer, start: number, end: number): number {
    if (this.#partitions === 1) return 0;
    if (this.#boundaries === undefined) return partitionOfHash(keyHash(bytes, start, end), this.#partitions);
    return rangeOf(this.#boundaries, bytes, start, end);
  }

  /** Copies the data that `placeRows` needs into a kernel's memory. */
  prepare(kernel: Kernel): void {
    if (this.#boundaries !== undefined) this.#boundariesAt = putBoundaries(kernel, this.#boundaries);
  }

  /**
   * Assigns a partition to each of the records `[from, to)` in a kernel's buffer, with the same result as
   * `place`.
   */
  placeRows(kernel: Kernel, from: number, to: number): void {
    const { calls } = kernel;
    if (this.#boundaries === undefined) {
      calls.placeByHash(from, to, this.#partitions);
      return;
    }
    const at = this.#boundariesAt;
    calls.placeByRange(from, to, at, at + 8 * this.#boundaries.length, this.#boundaries.length);
  }

  /** @throws `PARTITION_OUT_OF_RANGE` unless the user's function returns an integer from 0 to partitions - 1. */
  choose(key: unknown, bytes: Buffer, length: number): number {
    if (this.#partitioner !== undefined) return this.#ask(this.#partitioner, key);
    if (this.#partitions === 1) return 0;
    if (this.#groupBy === undefined) return this.place(bytes, 0, length);
    const groupLength = this.#encodeGroup(this.#groupBy, key);
    return this.place(this.#groupEncoder.bytes, 0, groupLength);
  }

  #encodeGroup(groupBy: GroupBy, key: unknown): number {
    try {
      return this.#groupEncoder.encode(groupBy(key as Key));
    } catch (thrown) {
      throw thrownWithinEmit("groupBy", thrown);
    }
  }

  #call(partitioner: PartitionFunction<unknown>, key: unknown): unknown {
    try {
      return partitioner(key, this.#partitions);
    } catch (thrown) {
      throw thrownWithinEmit("partitioner", thrown);
    }
  }

  #ask(partitioner: PartitionFunction<unknown>, key: unknown): number {
    const partition = this.#call(partitioner, key);
    if (
      Number.isInteger(partition) &&
      (partition as number) >= 0 &&
      (partition as number) < this.#partitions
    ) {
      return (partition as number) + 0;
    }
    const given = typeof partition === "number" ? String(partition) : typeof partition;
    throw new FanfoldError(
      "PARTITION_OUT_OF_RANGE",
      `partitioner returned ${given}, not a whole number from 0 to ${this.#partitions - 1}`,
      { details: { partitions: this.#partitions, given } },
    );
  }
}

/**
 * Writes the boundaries into a kernel's memory: first their eight-byte prefixes, then their positions and
 * lengths, then their bytes.
 */
function putBoundaries(kernel: Kernel, boundaries: readonly Buffer[]): number {
  const count = boundaries.length;
  const total = boundaries.reduce((bytes, boundary) => bytes + boundary.length, 0);
  const at = kernel.allocate(16 * count + total + prefixBytes);
  const { bytes } = kernel;
  let key = at + 16 * count;
  for (const [index, boundary] of boundaries.entries()) {
    copyBuffer(boundary, bytes, key);
    const prefix = Buffer.alloc(prefixBytes);
    copyBuffer(boundary, prefix);
    bytes.writeBigUInt64LE(prefix.readBigUInt64BE(), at + 8 * index);
    bytes.writeUInt32LE(key, at + 8 * (count + index));
    bytes.writeUInt32LE(boundary.length, at + 8 * (count + index) + 4);
    key += boundary.length;
  }
  return at;
}

const prefixBytes = 8;

/** Counts the boundaries that are not above the key. A boundary is the first key of its partition. */
function rangeOf(boundaries: readonly Buffer[], bytes: Buffer, start: number, end: number): number {
  let low = 0;
  let high = boundaries.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const boundary = boundaries[middle]!;
    if (compareBytes(boundary, 0, boundary.length, bytes, start, end) <= 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
