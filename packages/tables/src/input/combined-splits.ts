/**
 * Combines neighbouring splits of an incremental run, so that one task reads them and merges their partial groups.
 * The cache holds both that task's result and that of each part. After a change to one file, only its part runs, and
 * only a few combined splits are merged again.
 *
 * A combined split ends at a part that is chosen by the hash of its path, so a new or deleted file affects only its
 * neighbours. The part with the newest file stays alone: it is the most likely to run, and another slot can merge the
 * neighbours meanwhile.
 */
import type { Split } from "@fanfold/job";
import { drawOf } from "./stable-splits.js";

/** The bounds on the mean number of parts. Fewer save little, and more make the merge after a change slow. */
const meanParts: Readonly<Record<"least" | "most", number>> = { least: 4, most: 16 };
/** Enough tasks remain to keep every slot busy until the end, although their sizes vary. */
const tasksPerSlot = 6;

/** Returns the splits of one input, combined if there are many more of them than `slots`. */
export function combinedSplits(splits: readonly Split[], slots: number): readonly Split[] {
  const most = Math.min(splits.length / (tasksPerSlot * slots), Math.sqrt(splits.length), meanParts.most);
  // With powers of two, the mean rarely changes from one run to the next.
  const mean = 2 ** Math.floor(Math.log2(most));
  return mean >= meanParts.least ? combinedBy(splits, mean) : splits;
}

/** Returns the splits of one input as a run with this many tasks has combined them, or else unchanged. */
export function combinedAsBefore(splits: readonly Split[], tasks: number): readonly Split[] {
  for (let mean = meanParts.least; mean <= meanParts.most && splits.length > tasks; mean *= 2) {
    const combined = combinedBy(splits, mean);
    if (combined.length === tasks) return combined;
  }
  return splits;
}

function combinedBy(splits: readonly Split[], mean: number): readonly Split[] {
  const times = splits.map(({ ranges }) =>
    ranges.reduce((latest, range) => Math.max(latest, range.modifiedMs), 0),
  );
  const newest = times.lastIndexOf(times.reduce((a, b) => Math.max(a, b)));
  const combined: Split[] = [];
  let [first, drawnEnd] = [0, 0];
  for (const [index, { ranges }] of splits.entries()) {
    const end = index + 1;
    if (drawOf(`${ranges[0]!.start} ${ranges[0]!.path}`) < 1 / mean || end - drawnEnd === 2 * mean)
      drawnEnd = end;
    if (![drawnEnd, newest, newest + 1, splits.length].includes(end)) continue;
    const parts = splits.slice(first, end).map((part) => part.ranges);
    // Apart from their ranges, the splits of one input of files are equal.
    combined.push({
      ...splits[first],
      ranges: parts.flat(),
      parts: { first, ranges: parts.map(({ length }) => length) },
    });
    first = end;
  }
  return combined;
}

/** Returns the splits that a split combines, each with its index in its input; none for an ordinary split. */
export function partsOfSplit({ parts, ...split }: Split): readonly { index: number; split: Split }[] {
  let end = 0;
  return (parts?.ranges ?? []).map((count, at) => {
    end += count;
    return { index: parts!.first + at, split: { ...split, ranges: split.ranges.slice(end - count, end) } };
  });
}
