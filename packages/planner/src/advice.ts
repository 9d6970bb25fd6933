/** Returns advice on what the user could change so that the planner's rules save more time. */
import { aggregatesNumbers, type FieldCondition, isSwitchedOff, type Plan, readerFacts } from "@fanfold/job";
import { nameOf, type PipelineSteps } from "./pipeline-steps.js";
import { fieldsNamedIn, fieldsReadBy } from "./source/function-fields.js";
import { type PlanHints, StepGraph } from "./step-graph.js";
import { fieldsOfCondition } from "./steps/join-on.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";

export function adviceOn(pipeline: PipelineSteps, { stages }: Plan, hints: PlanHints): readonly string[] {
  const graph = new StepGraph(pipeline, hints);
  const advice = stages.flatMap(({ steps: own }) => {
    const { head, reads, merges = [], isStored, where = [] } = own!;
    const step = pipeline.steps[head]!;
    const name = `"${nameOf(step)}"`;
    if (isStored || (step.round?.number ?? 1) > 1) return [];
    if (step.type === "input")
      return [
        ...(reads === undefined ? adviceOnInput(graph, head) : []),
        ...adviceOnFilter(graph, head, where),
      ];
    if (step.type === "joinOn" && step.kind !== "full")
      return `${name} shuffles all rows of both sides; if one side has few rows, mark it with broadcast()`;
    const by = kindOf(step).aggregators?.(step) ?? [];
    return merges.includes(head) || by.every((each) => each.kind === "first" || aggregatesNumbers(each))
      ? []
      : `${name} shuffles a value for each row, because an aggregator has no merge function, like collect() and distinct()`;
  });
  return [...new Set(advice)];
}

/** Says why a filter on a partition column, or on any column of a table with a log, skips no files. */
function adviceOnFilter(
  graph: StepGraph,
  input: number,
  where: readonly FieldCondition[],
): readonly string[] {
  const { pipeline, steps, needed } = graph;
  const { name, reader } = pipeline.sources[input] ?? {};
  if (reader === undefined || reader.kind === "source" || isSwitchedOff("skip-data")) return [];
  const choosesFiles = (field: string): boolean =>
    reader.table !== undefined || reader.folders?.names.includes(field) === true;
  const isUsed = where.some(({ field }) => choosesFiles(field));
  /** The steps whose rows have the input's fields, each with the first obstacle on the way there. */
  const obstacles = new Map<number, string | undefined>([[input, undefined]]);
  for (const id of needed) {
    const step = steps[id]!;
    const before = kindOf(step)
      .inputs(step)
      .find((each) => obstacles.has(each));
    if (before === undefined) continue;
    const obstacle =
      obstacles.get(before) ??
      (graph.onlyReaderOf(before) === id ? undefined : "another step or output needs all rows");
    const field = step.type === "filter" && [...(fieldsNamedIn(step.run) ?? [])].find(choosesFiles);
    if (field && (graph.skipsRecords || !isUsed)) {
      const reason = graph.skipsRecords
        ? "--skip-bad-records reads all data"
        : (obstacle ?? unknownCondition(field));
      return [`the filter on ${field} skips no files of "${name}", because ${reason}`];
    }
    if (step.type === "filter" || (step.type === "hint" && step.hint === "pipelined"))
      obstacles.set(id, obstacle);
    else if (step.type === "map" || kindOf(step).rows?.fields === "kept")
      obstacles.set(id, obstacle ?? `it comes after ${step.type}(); put it directly after the input`);
  }
  return [];
}

function unknownCondition(field: string): string {
  if (isSwitchedOff("analysis")) return "the analysis of functions is switched off";
  return `Fanfold finds no condition in it; compare ${field} by ===, <, <=, > or >= with a value of its type that is made from literals and parameters, and put that comparison before other calls`;
}

function adviceOnInput({ pipeline, steps, needed, top }: StepGraph, input: number): readonly string[] {
  const { name, reader } = pipeline.sources[input]!;
  if (reader.kind === "source" || !readerFacts[reader.kind].hasColumns) return [];
  // Give no advice for text without declared fields, because its lines are parsed whole in any case.
  if (steps[input]!.schema === undefined && readerFacts[reader.kind].isText) return [];
  const carriers = new Set([input]);
  for (const id of needed) {
    const step = steps[id]!;
    const kind = kindOf(step);
    if (
      !kind.inputs(step).some((each) => carriers.has(each)) ||
      step.type === "window" ||
      (kind.uses === undefined && step.type !== "joinOn")
    )
      continue;
    const usesWholeRows =
      step.type === "joinOn"
        ? fieldsOfCondition(step, top) === undefined
        : functionsOf(step).some((f) => fieldsReadBy(f, top) === undefined);
    if (usesWholeRows)
      return [
        `all fields of "${name}" are read, because a function of ${step.type}() uses the whole row; add a select() of the needed fields before it`,
      ];
    if (kind.rows?.fields === "kept") carriers.add(id);
  }
  return [];
}
