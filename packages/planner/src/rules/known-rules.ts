import { broadcastJoin } from "./broadcast-join.js";
import { compareRecomputed } from "./compare-recomputed.js";
import { partialAggregation } from "./partial-aggregation.js";
import { reduceInJoin } from "./reduce-in-join.js";
import type { Rule } from "./rule.js";
import { splitPartitions } from "./split-partitions.js";
import { storeRows } from "./store-rows.js";
import { topN } from "./top-n.js";

/** In the order in which they apply. The last three look at the stages that the first ones lead to. */
export const knownRules: readonly Rule[] = [
  partialAggregation,
  reduceInJoin,
  topN,
  broadcastJoin,
  storeRows,
  compareRecomputed,
  splitPartitions,
];
