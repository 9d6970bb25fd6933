/**
 * The names of the metrics that report heavy keys. A stage's metrics are summed by name in the job table, so
 * the counts of all map tasks are combined on every replica at no extra cost.
 */

/**
 * Returns the name of the metric that counts a key's records in a partition. `key` is the key's display text.
 */
export function heavyKeyMetric(partition: number, key: string): string {
  return `heavyKey ${partition} ${key}`;
}

/**
 * Returns the name of the metric that counts a partition's records. It covers only the map outputs in which that
 * partition had a heavy (very frequent) key.
 */
export function heavyPartitionMetric(partition: number): string {
  return `heavyPartition ${partition}`;
}

export interface KeySkew {
  readonly partition: number;
  readonly key: string;
  /** The key's share of the partition's counted records, from 0 to 1. */
  readonly share: number;
}

/** The heavy keys of a stage, heaviest first. */
export function keySkewOf(metrics: Readonly<Record<string, number>>): readonly KeySkew[] {
  const found = Object.entries(metrics).flatMap(([name, records]): KeySkew[] => {
    const match = /^heavyKey (\d+) (.*)$/s.exec(name);
    const partition = Number(match?.[1]);
    const all = metrics[heavyPartitionMetric(partition)];
    if (match === null || all === undefined || all <= 0 || records <= 0) return [];
    return [{ partition, key: match[2] ?? "", share: Math.min(1, records / all) }];
  });
  return found.sort((a, b) => b.share - a.share);
}
