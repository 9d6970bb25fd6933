/**
 * Estimates the partition sizes of a shuffle from the reports of map attempts. The estimates affect only the
 * order of tasks and which partitions are split or combined, never the result.
 *
 * A map attempt reports each size as one byte, the exponent of 1.1, as Spark's MapStatus does. The sizes are
 * stored in the log, so they must be small, and an accuracy of 10 % is enough.
 */

/** A report has the size of each partition up to this number. */
const exactPartitionsMax = 256;
/** The number of sizes in a report of more partitions. Neighbours then share one. */
export const partitionGroupsMax = 64;
/** In such a report, a partition is listed by itself if it has this many times the mean size, and `largeBytesMin`. */
const largeShare = 2;
const largeBytesMin = 1024;
const largeEntryBytes = 4;

const base = Math.log(1.1);

/** Encodes a size as the nearest power of 1.1, up to 1.1^254 (32 GB). An empty partition is 0. */
export function encodeSize(bytes: number): number {
  if (bytes <= 0) return 0;
  return Math.max(1, Math.min(255, 1 + Math.round(Math.log(Math.max(1, bytes)) / base)));
}

export function decodeSize(code: number): number {
  return code === 0 ? 0 : Math.round(1.1 ** (code - 1));
}

/**
 * A report of many partitions has the sums of neighbours, and then four bytes for each large partition: its number and its
 * size, which the sums leave out.
 */
export function encodePartitionSizes(partitions: number, bytesOf: (partition: number) => number): Uint8Array {
  const sizes = Array.from({ length: partitions }, (_, partition) => bytesOf(partition));
  if (partitions <= exactPartitionsMax) return Uint8Array.from(sizes, encodeSize);
  const large = largeAmong(sizes);
  const exact = large.flatMap((at) => [at & 0xff, (at >> 8) & 0xff, at >> 16, encodeSize(sizes[at]!)]);
  for (const partition of large) sizes[partition] = 0;
  const perGroup = partitionsPerGroup(partitions);
  const sums = Array.from({ length: Math.ceil(partitions / perGroup) }, (_, group) =>
    encodeSize(sumOf(sizes.slice(group * perGroup, (group + 1) * perGroup))),
  );
  return Uint8Array.from([...sums, ...exact]);
}

function largeAmong(sizes: readonly number[]): readonly number[] {
  const least = Math.max(largeBytesMin, (largeShare * sumOf(sizes)) / sizes.length);
  return [...sizes.keys()]
    .filter((partition) => sizes[partition]! > least)
    .sort((a, b) => sizes[b]! - sizes[a]!)
    .slice(0, (exactPartitionsMax - partitionGroupsMax) / largeEntryBytes);
}

function sumOf(sizes: readonly number[]): number {
  return sizes.reduce((sum, bytes) => sum + bytes, 0);
}

export interface ReportedSizes {
  /** The bytes of each partition or group of neighbours, without the `large` ones. */
  readonly sums: readonly number[];
  readonly large: readonly (readonly [partition: number, bytes: number])[];
}

export function reportedSizes(codes: Uint8Array, partitions: number): ReportedSizes {
  const isGrouped = partitions > exactPartitionsMax;
  const sums = isGrouped ? codes.subarray(0, Math.ceil(partitions / partitionsPerGroup(partitions))) : codes;
  const large: [number, number][] = [];
  for (let at = sums.length; at + largeEntryBytes <= codes.length; at += largeEntryBytes) {
    const partition = codes[at]! | (codes[at + 1]! << 8) | (codes[at + 2]! << 16);
    if (partition < partitions) large.push([partition, decodeSize(codes[at + 3]!)]);
  }
  return { sums: Array.from(sums, decodeSize), large };
}

/** @param sizes the length of a report, because a stored one may group fewer partitions too. Default: one that groups them. */
export function partitionsPerGroup(partitions: number, sizes = 0): number {
  return sizes > partitionGroupsMax ? 1 : Math.max(1, Math.ceil(partitions / partitionGroupsMax));
}

/** The partition sizes, summed over the map attempts that have won. */
export class PartitionSizes {
  /** The sums. With many partitions, they are followed by the bytes that were reported for each as a large one. */
  #groups: Float64Array = new Float64Array(partitionGroupsMax);

  /** Starts empty, or restores the sizes from an earlier result of `take`. */
  constructor(taken: readonly number[] = []) {
    this.#fit(taken.length);
    this.#groups.set(taken);
  }

  /** Returns the sizes as plain data, for a snapshot. */
  take(): readonly number[] {
    return [...this.#groups];
  }

  add(codes: Uint8Array, partitions: number): void {
    const { sums, large } = reportedSizes(codes, partitions);
    this.#fit(large.length === 0 ? sums.length : partitionGroupsMax + partitions);
    for (const [group, bytes] of sums.entries()) this.#groups[group]! += bytes;
    for (const [partition, bytes] of large) this.#groups[partitionGroupsMax + partition]! += bytes;
  }

  #fit(length: number): void {
    const before = this.#groups;
    if (length > before.length)
      this.#groups = Float64Array.from({ length }, (_, group) => before[group] ?? 0);
  }

  /** Returns one size per partition. Partitions that share a reported size count as equally large. */
  list(partitions: number): Float64Array {
    const isGrouped = partitions > exactPartitionsMax;
    const perGroup = partitionsPerGroup(partitions, isGrouped ? 0 : this.#groups.length);
    return Float64Array.from({ length: partitions }, (_, partition) => {
      const own = isGrouped ? (this.#groups[partitionGroupsMax + partition] ?? 0) : 0;
      return own + (this.#groups[Math.floor(partition / perGroup)] ?? 0) / perGroup;
    });
  }
}
