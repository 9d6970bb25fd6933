import { bytesOf, type Size } from "../size.js";
import { keepsUnmatched } from "../steps/join-on.js";
import { canWait } from "./can-wait.js";
import type { Rule } from "./rule.js";
import { sizesOf } from "./sizes.js";

/**
 * The minimum size of a join side that is filtered. Below it, shuffling all rows is as fast as waiting for
 * the other side's keys.
 */
const filteredBytesMin = 2 ** 20;
/**
 * A join side that has not been filtered probably contains every key of the other side, so a Bloom filter of
 * its keys would drop few rows. The Bloom filter is built only if the side is at most this fraction of the
 * other side's size.
 */
const smallerShare = 1 / 64;

/**
 * One side of a join reports the hashes of its keys. The other side waits for them, and does not shuffle rows that cannot have a match.
 * This is a semi-join reduction by a Bloom filter.
 */
export const filterJoin: Rule = {
  name: "filter-join",
  apply(graph, decided) {
    const sizes = sizesOf(graph);
    const filters = new Map<number, number>();
    for (const id of graph.needed) {
      const step = graph.steps[id]!;
      if ((step.type !== "joinOn" && step.type !== "join") || step.round !== undefined) continue;
      const sides = [step.of, step.other];
      if (decided.broadcasts.has(id) || sides.some((side) => decided.folded.has(side))) continue;
      const side = [0, 1].find(
        (side) =>
          !keepsUnmatched(step.kind, 1 - side) &&
          pays(sizes[sides[side]!], sizes[sides[1 - side]!]) &&
          canWait(graph, decided, sides[1 - side]!),
      );
      if (side !== undefined) filters.set(id, side);
    }
    return { filters };
  },
};

function pays(keys: Size | undefined, filtered: Size | undefined): boolean {
  if (keys === undefined || filtered === undefined || filtered.most < filteredBytesMin) return false;
  if (keys.share === 1) return keys.most <= bytesOf(filtered) * smallerShare;
  return filtered.share === 1 ? bytesOf(keys) <= 4 * filtered.most : bytesOf(keys) <= bytesOf(filtered);
}
