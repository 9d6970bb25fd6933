/** Partitioners, which assign keys to partitions. */

import { checkOptions } from "./errors/option-names.js";
import type { Key } from "./values/key.js";

/** Returns a whole number from 0 to `partitions - 1`; must depend on the key alone. */
export type PartitionFunction<K> = (key: K, partitions: number) => number;

export type Partitioner<K> = PartitionFunction<K> | RangePartitioner<K>;

/** Assigns a range of keys to each partition, so that the output files are in total order. */
export interface RangePartitioner<in K> {
  readonly kind: "range";
  readonly sampleRecordsMax: number;
  readonly accepts?: (key: K) => void;
}

/**
 * Partitions by key range, so that the output is sorted across all files. Before the map tasks start, a sample of the input is
 * passed through `map` to choose ranges of about equal size.
 * Lower level: prefer `orderBy` in a pipeline.
 *
 * @param options.sampleRecordsMax how many records to sample in all, default 20,000.
 */
export function rangePartitioner<K extends Key>(
  options: { readonly sampleRecordsMax?: number } = {},
): RangePartitioner<K> {
  const sampleRecordsMax = options.sampleRecordsMax ?? 20_000;
  checkOptions("rangePartitioner", options, { sampleRecordsMax: [] });
  return {
    kind: "range",
    sampleRecordsMax,
  };
}
