/**
 * Refuses the plans that cannot be right as loads. The steps of a load see only the new rows of one run, each run adds to the
 * outputs, and all rows that it has listed count as loaded.
 */
import {
  type Aggregator,
  type AggregatorPart,
  extensionOf,
  isLoadedOnce,
  isMergeOutput,
  loaderOf,
  partsWithin,
} from "@fanfold/job";
import { nameOf, type Step, type StepOutput } from "../pipeline-steps.js";
import type { Sources } from "../step-kind.js";
import { isFilter } from "../steps/join-on.js";
import { kindOf, sidesOf, usedBy } from "../steps/known-steps.js";
import { addsUp, combineProblem } from "./combine-rules.js";
import type { StepList } from "./step-list.js";
import { mergeOptionsOf } from "./written-rows.js";

/** The relation of a step's rows or value to the new rows. */
interface Lineage {
  /** Whether any new input affects them. */
  readonly isAffected: boolean;
  /** Whether some of the rows come from ordinary inputs alone, so that each run has them again. */
  readonly repeats: boolean;
  /** The new inputs whose rows they are made of, without a `limit` on the way. */
  readonly whole: ReadonlySet<number>;
  /** The new inputs whose rows they are made of, each with a `limit` that has dropped some. */
  readonly cut: ReadonlyMap<number, number>;
  /** The steps on the way that compute a result from several new rows. */
  readonly aggregates: ReadonlySet<number>;
  /** The steps through which new rows have become these rows, including this one. */
  readonly path: ReadonlySet<number>;
}

export function checkLoad(list: StepList, outputs: readonly StepOutput[]): void {
  const { steps, sites, sources } = list;
  if (!sources.some(({ reader }) => isLoadedOnce(reader))) return;
  const loader = loaderOf(sources);
  const lineages: Lineage[] = [];
  for (const id of steps.keys()) lineages.push(lineageOf(steps, id, { lineages, sources }));
  const refuse = (id: number, message: string): void => list.at(sites[id], () => list.refuse(message));
  const written = outputs.filter(({ name }) => !isMergeOutput(name));
  // A limit only makes a sample if another output gets all rows.
  const taken = new Set(written.flatMap(({ of }) => [...lineages[of]!.whole]));
  for (const output of written) {
    const [{ cut, aggregates, repeats, path }, merge] = [lineages[output.of]!, mergeOptionsOf(output)];
    for (const [source, id] of cut)
      if (!taken.has(source))
        refuse(
          id,
          `limit() drops rows of ${loader} that then count as loaded, so that no later run reads them. To bound a run, use maxFiles of newFiles(), maxMessages of kafka(), or the position of your source. For a top n, use topK() or distinctOn(), or take it from the loaded table`,
        );
    if (merge?.combine !== undefined && merge.wholeGroups !== true) {
      const computing = new Set([...aggregates].filter((id) => !choosesRows(steps[id]!, [])));
      const ordered = [...path].sort((one, other) => one - other);
      const problem = combineProblem({ steps, path: ordered, aggregates: computing, combine: merge.combine });
      if (problem !== undefined) refuse(...problem);
    }
    // With `within`, the job has already stated that it has all rows of its groups.
    else if (merge !== undefined && merge.within === undefined && merge.wholeGroups !== true)
      for (const id of aggregates)
        if (!choosesRows(steps[id]!, [merge.newer ?? []].flat()))
          refuse(
            id,
            `the step "${nameOf(steps[id]!)}" aggregates only the rows of ${loader} in one run, and its results would replace the stored ones in the output ${output.name}. To add them up, give the output combine, as in combine: { hits: "sum" }. Or load the rows into a table, and aggregate that in another job. If no group spans two runs, or the plan adds the stored results itself, give the output wholeGroups: true`,
          );
    // New rows may choose a row of another input in several runs.
    if (addsUp(merge?.combine) && (path.size === 0 || [...path].some((id) => lineages[id]!.repeats)))
      refuse(
        output.of,
        `the output ${output.name} has rows that do not come from ${loader}, so combine would add them again in a later run. Leave out combine to replace the stored results, or read their input with ${loader} too`,
      );
    if (repeats && merge === undefined && !output.isWrittenByCalls && !extensionOf(output.sink)?.replacesAll)
      refuse(
        output.of,
        `the output ${output.name} has rows that do not depend on ${loader}, so each run would add them again. Write them in a job of their own, merge them by key with upsert, or read their input with ${loader} too`,
      );
  }
}

function lineageOf(
  steps: readonly Step[],
  id: number,
  { lineages, sources }: { readonly lineages: readonly Lineage[]; readonly sources: Sources },
): Lineage {
  const step = steps[id]!;
  if (step.type === "input") {
    const isNew = isLoadedOnce(sources[step.source]!.reader);
    const whole = new Set(isNew ? [step.source] : []);
    return {
      isAffected: isNew,
      repeats: !isNew,
      whole,
      cut: new Map(),
      aggregates: new Set(),
      path: new Set(isNew ? [id] : []),
    };
  }
  const of = (ids: readonly number[]): readonly Lineage[] => ids.map((each) => lineages[each]!);
  // The other side of such a join, like the side values of a filter, only chooses rows.
  const inputs = of(step.type === "joinOn" && isFilter(step.kind) ? [step.of] : kindOf(step).inputs(step));
  const sides = step.type === "filter" ? [] : of(Object.values(sidesOf(step)));
  const used = of(usedBy(step));
  const whole = new Set(inputs.flatMap((each) => [...each.whole]));
  const cut = new Map(inputs.flatMap((each) => [...each.cut]));
  const aggregates = new Set([
    ...inputs.flatMap((each) => [...each.aggregates]),
    // A total as a side value describes the run, as the time of its last row does.
    ...sides.flatMap((each) => [...each.aggregates].filter((at) => steps[at]!.type !== "total")),
  ]);
  if (whole.size + cut.size > 0 && aggregatorsOf(step) !== undefined) aggregates.add(id);
  // The results of an aggregate have used all rows, so their top n loses none.
  if (step.type === "limit" && [...aggregates].every((at) => keepsRows(steps[at]!))) {
    for (const source of whole) cut.set(source, id);
    whole.clear();
  }
  const isAffected = used.some((each) => each.isAffected);
  // A step that brings new and other rows together, as a join does, decides which of them remain.
  const passesRows =
    step.type === "union" ||
    (kindOf(step).rows?.keepsOrder === true &&
      of(Object.values(sidesOf(step))).every((each) => !each.isAffected));
  const repeats = (!isAffected || passesRows) && (isAffected ? inputs : used).some((each) => each.repeats);
  const path = new Set(inputs.flatMap((each) => [...each.path]));
  if (path.size > 0) path.add(id);
  return { isAffected, repeats, whole, cut, aggregates, path };
}

type AnyAggregator = Aggregator<unknown, unknown>;

/** Returns the aggregators of a step that combines rows; `"own"` if the user's function does that. */
function aggregatorsOf(step: Step): readonly AnyAggregator[] | "own" | undefined {
  if (step.type === "groups" || (step.type === "through" && step.job.reduce !== undefined)) return "own";
  const all =
    step.type === "window"
      ? step.computed.flatMap((field) => ("by" in field ? [field.by] : []))
      : step.type === "total"
        ? [step.by]
        : kindOf(step).aggregators?.(step);
  return all?.length ? all : undefined;
}

/** Whether the results of an aggregating step are still single rows of its input. */
function keepsRows(step: Step): boolean {
  return step.type === "window" || choosesRows(step, []);
}

/** Whether a step only picks one version of each key, which is then meant to replace the stored one. */
function choosesRows(step: Step, newer: readonly string[]): boolean {
  const all = aggregatorsOf(step)!;
  const chooses = ({ by, original, ...part }: AggregatorPart): boolean => {
    const { field, of } = original ?? part;
    // The first value of a field is a fact about all runs, while the first whole row drops duplicates.
    return by.kind === "maxBy" || by.kind === "last" || (by.kind === "first" && (field ?? of) === undefined);
  };
  const isVersion = (by: AnyAggregator, index: number): boolean =>
    step.type === "groupBy" &&
    newer.includes(step.results[index]!) &&
    partsWithin(by).every((part) => part.by.kind === "max");
  return all !== "own" && all.every((by, index) => isVersion(by, index) || partsWithin(by).every(chooses));
}
