/** Measures an attempt and its segment, for the metrics of its stage. */
import { type SegmentSummary as DataflowSegment, heavyKeyOf, readSegmentIndex } from "@fanfold/dataflow";
import {
  encodePartitionSizes,
  heavyKeyMetric,
  heavyPartitionMetric,
  type SegmentSummary,
} from "@fanfold/scheduler";

export type PartitionSizes = Required<Pick<SegmentSummary, "partitions" | "partitionSizes">>;

/**
 * Starts measuring an attempt. The returned function gives its wall time and CPU time so far, as metrics that
 * are summed over the stage's tasks.
 */
export function startWatch(): () => Readonly<Record<string, number>> {
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  return () => {
    const { user, system } = process.cpuUsage(startCpu);
    return { wallMs: Math.round(performance.now() - startMs), cpuMs: Math.round((user + system) / 1000) };
  };
}

export function partitionSizesOf({ path, partitions }: DataflowSegment): PartitionSizes {
  const index = readSegmentIndex(path);
  return {
    partitions,
    partitionSizes: encodePartitionSizes(partitions, (partition) => index.partition(partition).bytes),
  };
}

/**
 * Returns the record counts of a segment's heaviest key and its partition, as metrics. Metrics are summed by
 * name over a stage's tasks, which gives the key's total.
 */
export function skewMetrics(path: string): Readonly<Record<string, number>> {
  const heavy = heavyKeyOf(path);
  if (heavy === undefined) return {};
  const { partition, key, records, partitionRecords } = heavy;
  return { [heavyKeyMetric(partition, key)]: records, [heavyPartitionMetric(partition)]: partitionRecords };
}
