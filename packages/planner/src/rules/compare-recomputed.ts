import { cannot } from "../effects/effects.js";
import { Layout } from "../stages/layout.js";
import type { Rule } from "./rule.js";

/**
 * Checks that rows which are computed more than once come out the same each time. Several stages compute the
 * same rows if one of them has to wait for a side value or a sample. Unless the rows are known to be
 * deterministic, each stage reports a digest of the rows of the last step that the stages have in common. The
 * job fails if the digests differ.
 */
export const compareRecomputed: Rule = {
  name: "compare-recomputed",
  apply(graph, decided) {
    const layout = new Layout(graph, decided);
    const unproven = new Set<number>();
    for (const id of graph.needed) {
      const needs = layout.needs[id]!;
      const isSource =
        needs.type === "source" && graph.pipeline.sources[needs.source]!.reader.kind === "source";
      if (
        isSource ||
        unproven.has(layout.parentOf(id) ?? -1) ||
        !cannot(layout.effectsAt(id), "draws", "hasState")
      )
        unproven.add(id);
    }
    const isFork = (id: number): boolean =>
      layout.stagesOf(id).length > 1 && layout.onlyFollowerOf(id) === undefined;
    return { compared: new Set([...decided.compared, ...[...unproven].filter(isFork)]) };
  },
};
