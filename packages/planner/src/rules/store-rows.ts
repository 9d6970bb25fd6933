import { aggregatorFacts, partsWithin } from "@fanfold/job";
import { cannot } from "../effects/effects.js";
import { withoutBundle } from "../effects/job-code.js";
import { needsIdentity } from "../needs-identity.js";
import { isPersisted } from "../pipeline-steps.js";
import { Layout } from "../stages/layout.js";
import type { StepGraph } from "../step-graph.js";
import { kindOf } from "../steps/known-steps.js";
import type { Rule } from "./rule.js";

/**
 * The maximum number of steps in a chain. Each is a nested call, and the stack has room for some thousands.
 */
const chainStepsMax = 2_500;

/**
 * Stores rows that must be computed only once. These are rows marked by `persist()`, and rows that several
 * stages need and that come from a database, a split or a function that is not known to be deterministic. Other rows are
 * computed again by each stage, which needs no disk space and also works for rows that are not plain data.
 */
export const storeRows: Rule = {
  name: "store-rows",
  apply(graph, decided) {
    const stored = new Set(graph.needed.filter((id) => isPersisted(graph.steps[id])));
    const compared = new Set<number>();
    // Storing rows moves their readers to a later stage, which can cause more recomputation. Repeat until
    // nothing changes.
    for (let size = -1; size < stored.size;) {
      size = stored.size;
      const layout = new Layout(graph, { ...decided, stored: new Set(stored) });
      for (const id of [
        ...longChains(graph, layout),
        ...(graph.pipeline.runsOnce ? repeatedCalls : volatile)(graph, layout),
        ...statefulSamples(graph, layout),
        ...sortedGroups(graph, layout),
        ...lateBranches(graph, layout),
      ])
        for (const each of storableOf(graph, id)) stored.add(each);
      if (size < stored.size) continue;
      for (const id of unproven(graph, layout).flatMap((each) => storableOf(graph, each))) {
        stored.add(id);
        compared.add(id);
      }
    }
    return { stored, compared };
  },
};

/** The rows of a split do not say which branch has taken them, so its branches are stored instead. */
function storableOf({ needed, steps }: StepGraph, split: number): readonly number[] {
  if (steps[split]!.type !== "split") return [split];
  return needed.filter((id) => steps[id]!.type === "branch" && steps[id]!.of === split);
}

/** Returns the branches that a later stage would compute again, so that the steps before a split run once. */
function lateBranches({ needed, steps, recomputesAll }: StepGraph, layout: Layout): readonly number[] {
  return needed.filter((id) => {
    const step = steps[id]!;
    if (step.type !== "branch" || recomputesAll) return false;
    const [first] = layout.stagesOf(step.of);
    return layout.stagesOf(id).some((stage) => stage !== first || stage.isSampled);
  });
}

/**
 * Returns the inputs of sorts that come from a function that may have state, which the sort's sample would change. These rows
 * are shuffled anyway, so they can be stored.
 */
function statefulSamples({ recomputesAll, mayStoreForSort }: StepGraph, layout: Layout): readonly number[] {
  const mayHaveState = (id: number): boolean => !cannot(layout.effectsAt(id), "hasState");
  return layout.drafts.flatMap(({ isSampled, within, exchanges }) =>
    isSampled && !recomputesAll && within.some(mayHaveState)
      ? exchanges.map(({ of }) => of).filter(mayStoreForSort)
      : [],
  );
}

function longChains({ needed }: StepGraph, layout: Layout): readonly number[] {
  const depths = new Map<number, number>();
  return needed.filter((id) => {
    const depth = (depths.get(layout.parentOf(id) ?? -1) ?? 0) + 1;
    depths.set(id, depth % chainStepsMax);
    return depth === chainStepsMax && layout.stagesOf(id).length > 0;
  });
}

/**
 * Returns the aggregations whose results are sorted in an incremental run. Such a run spends most of its time
 * merging partial groups. If the merged groups are stored, sampling for the sort does not repeat the merge,
 * and neither does a later run in which only the sort has changed.
 */
function sortedGroups({ steps, isIncremental, recomputesAll }: StepGraph, layout: Layout): readonly number[] {
  if (!isIncremental || recomputesAll) return [];
  return layout.drafts.flatMap(({ head, isSampled }) => {
    const step = steps[head]!;
    if (!isSampled || !step.isPlain || step.round !== undefined) return [];
    const parts = kindOf(step).aggregators?.(step).flatMap(partsWithin);
    const needs = layout.needs[head];
    if (parts === undefined || (needs?.type === "shuffle" && needs.tasks === "one")) return [];
    return parts.some(({ by }) => aggregatorFacts(by).result === "unbounded") ? [] : [head];
  });
}

function volatile(graph: StepGraph, layout: Layout): readonly number[] {
  return graph.needed.flatMap((id) => {
    const needs = layout.needs[id]!;
    const stages = layout.stagesOf(id);
    if (needs.type === "source") {
      const { reader } = graph.pipeline.sources[needs.source]!;
      // A sampled stage counts as repeated, because taking the sample for a sort would run the source's query
      // too.
      const isRepeated = stages.length > 1 || stages.some(({ isSampled }) => isSampled);
      return reader.kind === "source" && reader.isPlain === true && isRepeated ? [id] : [];
    }
    if (stages.length < 2 || graph.recomputesAll) return [];
    const drawsItself = layout.functionsAt(id).some((f) => withoutBundle.effectsOf(f).draws === "does");
    return drawsItself ? [lastShared(id, layout)] : [];
  });
}

/** Returns the rows that several stages would get from a function that may give each of them other results. */
function unproven(graph: StepGraph, layout: Layout): readonly number[] {
  const { needed, steps, storesUnproven } = graph;
  return needed.flatMap((id) => {
    if (!storesUnproven || layout.stagesOf(id).length < 2) return [];
    if (kindOf(steps[id]!).rows === undefined || cannot(layout.effectsAt(id), "draws", "hasState")) return [];
    const last = lastShared(id, layout);
    // Tasks check these rows as they store them, and fall back if a copy would differ.
    return steps[last]!.isPlain || !needsIdentity(steps, last, "comparesRow") ? [last] : [];
  });
}

/** Returns the rows that several stages would get from the same function or source, or whose bad records they would each count. */
function repeatedCalls(
  { needed, steps, pipeline, skipsRecords }: StepGraph,
  layout: Layout,
): readonly number[] {
  return needed.flatMap((id) => {
    const step = steps[id]!;
    if (layout.stagesOf(id).length < 2 || kindOf(step).rows === undefined) return [];
    const kind = step.type === "input" ? pipeline.sources[step.source]!.reader.kind : undefined;
    const isSeen = skipsRecords || kind === "source" || kind === "own" || layout.functionsAt(id).length > 0;
    return isSeen ? [lastShared(id, layout)] : [];
  });
}

/** Rows are stored as late as possible, where they are usually fewer and plain data. */
function lastShared(id: number, layout: Layout): number {
  let last = id;
  for (let next = layout.onlyFollowerOf(last); next !== undefined; next = layout.onlyFollowerOf(last))
    last = next;
  return last;
}
