import { cannot } from "../effects/effects.js";
import { unionOf } from "../source/function-fields.js";
import { Layout } from "../stages/layout.js";
import { canList, type Uses, usesOf } from "./prune-fields.js";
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
    const forks = [...unproven].filter(isFork);
    const takers = Map.groupBy(forks.length === 0 ? [] : usesOf(graph, decided).takers, ({ of }) => of);
    const shared = new Map<number, readonly string[]>();
    for (const id of forks) {
      const fields = sharedFields(takers.get(id) ?? [], layout);
      if (fields !== undefined) shared.set(id, fields);
    }
    return { compared: new Set([...decided.compared, ...forks]), shared };
  },
};

/**
 * Returns the fields that all takers but the widest use. If the stages agree on those, the result is as if every
 * taker had got the rows of the widest. The fields that they have in common would not do: an id may go to other rows.
 */
function sharedFields(takers: Uses["takers"], layout: Layout): readonly string[] | undefined {
  const [, ...others] = takers
    .flatMap((taker) => (layout.stagesOf(taker.by ?? -1).length > 1 ? [taker, taker] : [taker]))
    .sort((a, b) => (b.fields?.size ?? Number.MAX_VALUE) - (a.fields?.size ?? Number.MAX_VALUE));
  const fields = others.length > 0 ? unionOf(...others.map(({ fields }) => fields)) : undefined;
  return fields && canList([...fields]) ? [...fields].sort() : undefined;
}
