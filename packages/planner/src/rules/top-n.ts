import type { Rule } from "./rule.js";

/** The largest limit that this rule handles, because each task holds the keys of that many rows in memory. */
const rowsMax = 100_000;

/**
 * Replaces a sort that only a `limit` reads: each task sends its top rows to the limit. That saves a sample
 * and a stage.
 */
export const topN: Rule = {
  name: "top-n",
  apply(graph, { folded }) {
    const sorts = graph.needed.filter((id) => {
      const { type } = graph.steps[id]!;
      const reader = graph.steps[graph.onlyReaderOf(id) ?? -1];
      return (type === "orderBy" || type === "sortBy") && reader?.type === "limit" && reader.rows <= rowsMax;
    });
    return { folded: new Map([...folded, ...sorts.map((id) => [id, [id]] as const)]) };
  },
};
