import { broadcastJoin } from "./broadcast-join.js";
import { compareRecomputed } from "./compare-recomputed.js";
import { keepPartitions } from "./keep-partitions.js";
import { parseLate } from "./parse-late.js";
import { partialAggregation } from "./partial-aggregation.js";
import { pruneFields } from "./prune-fields.js";
import { reduceInJoin } from "./reduce-in-join.js";
import type { Rule } from "./rule.js";
import { skipData } from "./skip-data.js";
import { splitPartitions } from "./split-partitions.js";
import { storeRows } from "./store-rows.js";
import { topN } from "./top-n.js";

/**
 * All rules, in the order in which they are applied. The order matters: the rules from `storeRows` to
 * `pruneFields` inspect the stages that result from earlier rules.
 */
export const knownRules: readonly Rule[] = [
  partialAggregation,
  keepPartitions,
  reduceInJoin,
  topN,
  broadcastJoin,
  storeRows,
  compareRecomputed,
  splitPartitions,
  pruneFields,
  parseLate,
  skipData,
];
