/** Quantiles and histograms of a list of numbers. */

export interface Quantiles {
  readonly count: number;
  readonly min: number;
  readonly p25: number;
  readonly p50: number;
  readonly p75: number;
  readonly p95: number;
  readonly max: number;
  readonly sum: number;
}

export interface Histogram {
  /** The start of each bar, followed by the end of the last. */
  readonly edges: readonly number[];
  readonly counts: readonly number[];
}

const bars = 24;
const alikeShare = 0.01;

/** Returns nearest-rank quantiles, so each is a value that occurs. All are 0 for an empty list. */
export function quantilesOf(values: Float64Array): Quantiles {
  const sorted = values.slice().sort();
  const count = sorted.length;
  const at = (share: number): number => sorted[Math.max(0, Math.ceil(share * count) - 1)] ?? 0;
  let sum = 0;
  for (const value of sorted) sum += value;
  return { count, min: at(0), p25: at(0.25), p50: at(0.5), p75: at(0.75), p95: at(0.95), max: at(1), sum };
}

/** Bars of equal width from the least value to the greatest. */
export function histogramOf(values: Float64Array): Histogram {
  if (values.length === 0) return { edges: [0], counts: [] };
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    min = Math.min(min, value);
    max = Math.max(max, value);
  }
  // Nearly equal values get one bar, because two peaks would suggest two kinds of tasks.
  const used = max - min <= Math.abs(max) * alikeShare ? 1 : bars;
  const width = (max - min) / used || 1;
  const counts = new Array<number>(used).fill(0);
  for (const value of values) {
    const bar = Math.min(used - 1, Math.floor((value - min) / width));
    counts[bar] = counts[bar]! + 1;
  }
  return { edges: Array.from({ length: used + 1 }, (_, bar) => min + bar * width), counts };
}
