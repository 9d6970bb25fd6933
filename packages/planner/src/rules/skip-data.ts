import {
  type ColumnSpec,
  declaredColumnsOf,
  type FieldCondition,
  type InputSpec,
  isSwitchedOff,
  takesScan,
} from "@fanfold/job";
import { noDecisions } from "../decisions.js";
import type { PipelineSteps } from "../pipeline-steps.js";
import { conditionsOf } from "../source/filter-conditions.js";
import { resolved } from "../source/plan-constants.js";
import { type PlanHints, StepGraph } from "../step-graph.js";
import type { Rule } from "./rule.js";

/** The maximum number of conditions, because each stage lists its conditions in the log. */
const conditionsMax = 32;

/**
 * If an input is read only by filters, passes their conditions to it, so that it can skip data. The filters
 * still run.
 */
export const skipData: Rule = {
  name: "skip-data",
  apply(graph, { stored }) {
    const where = new Map<number, readonly FieldCondition[]>();
    const inputs = graph.needed.flatMap((id) => {
      const step = graph.steps[id]!;
      return step.type === "input" ? { ...step, id } : [];
    });
    for (const { id, source } of isSwitchedOff("analysis") ? [] : inputs) {
      if (inputs.some((other) => other.source === source && other.withPath)) continue;
      // A resumed job keeps stored rows, even if the filter after them has changed.
      if (stored.has(id)) continue;
      const conditions = conditionsAfter(id, graph, graph.pipeline.sources[source]!.reader);
      if (conditions.length > 0) where.set(id, conditions.slice(0, conditionsMax));
    }
    return { where };
  },
};

/** Returns the conditions that decide which files of each input are listed. */
export function listingConditions(
  pipeline: PipelineSteps,
  hints: PlanHints,
): readonly (readonly FieldCondition[])[] {
  const graph = new StepGraph(pipeline, hints);
  const { where } = isSwitchedOff("skip-data") ? noDecisions : skipData.apply(graph, noDecisions);
  // The first steps are the inputs.
  return pipeline.sources.map(({ reader }, source) => conditionsOnFiles(reader, where?.get(source)));
}

/** Other conditions affect only tasks, so a resumed job may change them. */
export function conditionsOnFiles(
  reader: InputSpec,
  where: readonly FieldCondition[] = [],
): readonly FieldCondition[] {
  if (reader.kind === "source") return [];
  return where.filter(({ field }) => reader.table !== undefined || reader.folders?.names.includes(field));
}

function conditionsAfter(input: number, graph: StepGraph, reader: InputSpec): readonly FieldCondition[] {
  if (reader.kind === "source") {
    const declared = declaredColumnsOf(reader);
    return takesScan(reader)
      ? conditionsOfFilters(input, graph, declared.length > 0 ? declared : undefined)
      : [];
  }
  if (reader.kind === "splitFields") return [];
  const folders = reader.folders?.names ?? [];
  if (reader.kind !== "parquet" && folders.length === 0) return [];
  const declared: readonly ColumnSpec[] = ("fields" in reader && reader.fields) || [];
  const fields = [
    ...declared,
    ...folders.map((name) => ({ name, type: "string" as const, isOptional: true })),
  ];
  // Only Parquet files have statistics.
  return conditionsOfFilters(input, graph, fields).filter(
    ({ field }) => reader.kind === "parquet" || folders.includes(field),
  );
}

function conditionsOfFilters(
  input: number,
  graph: StepGraph,
  fields: readonly ColumnSpec[] | undefined,
): readonly FieldCondition[] {
  const all: FieldCondition[] = [];
  for (let id = graph.onlyReaderOf(input); id !== undefined; id = graph.onlyReaderOf(id)) {
    const step = graph.steps[id]!;
    if (step.type === "hint" && step.hint === "pipelined") continue;
    const filter =
      step.type === "filter" ? resolved(step.run, graph.pipeline, graph.top, graph.isRepeated) : undefined;
    if (filter === undefined) break;
    const { where, isInert } = conditionsOf(filter, fields);
    all.push(...where);
    if (!isInert) break;
  }
  return all;
}
