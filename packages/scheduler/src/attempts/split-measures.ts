/** The ring position and the size of each split. The leader computes them as the batches of a plan arrive, because all at once takes too long. */
import { inputBytesOf, type Split } from "@fanfold/job";
import { textHash } from "@fanfold/placement";

interface SplitMeasures {
  /** `undefined` for a split without files. */
  readonly hashes: (number | undefined)[];
  readonly bytes: number[];
}

const known = new WeakMap<readonly Split[], SplitMeasures>();

/** Measures the splits that were appended since the last call, and returns the measures of all. */
export function measureSplits(splits: readonly Split[]): SplitMeasures {
  const measures = known.getOrInsert(splits, { hashes: [], bytes: [] });
  while (measures.bytes.length < splits.length) {
    const split = splits[measures.bytes.length]!;
    const [range] = split.ranges;
    measures.hashes.push(range && textHash(`${range.path}:${range.start}`));
    measures.bytes.push(inputBytesOf(split));
  }
  return measures;
}
