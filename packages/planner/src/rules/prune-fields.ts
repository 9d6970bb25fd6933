import type { FieldPath, InputSpec } from "@fanfold/job";
import { declaredColumnsOf, readerFacts, takesScan } from "@fanfold/job";
import type { Decisions, JoinFields } from "../decisions.js";
import type { Step } from "../pipeline-steps.js";
import { isInInputOrder, shufflesRows } from "../row-order.js";
import { type Schema, schemaOf } from "../schema.js";
import { type Fields, fieldsMadeBy, fieldsReadBy, unionOf } from "../source/function-fields.js";
import { outermost, withFields } from "../source/function-paths.js";
import type { StepGraph } from "../step-graph.js";
import { clashOf, fieldsOfCondition, isFilter, type JoinOnStep } from "../steps/join-on.js";
import { kindOf, shapingFunctionsOf } from "../steps/known-steps.js";
import type { Rule } from "./rule.js";

/** Limits on the field lists, which each stage stores in the log. */
const fieldsMax = 200;
const nameCharsMax = 200;

/**
 * Reads only the fields that later steps use, and of JSON and Parquet only their used parts. Joins shuffle only those fields too, as arrays without names.
 * Every function still runs, so errors and counters stay the same.
 */
export const pruneFields: Rule = {
  name: "prune-fields",
  apply(graph, decided) {
    const { inputs, joins } = usesOf(graph, decided);
    const paths = new Map<number, readonly FieldPath[]>();
    const reads = new Map<number, readonly string[]>();
    for (const [id, used] of inputs) {
      const step = graph.steps[id] as Extract<Step, { type: "input" }>;
      const { reader } = graph.pipeline.sources[step.source]!;
      const own = [...new Set(used.map(([field]) => field!))].sort();
      const isFewer = step.mayHaveLateFields || own.length < (step.schema?.size ?? Number.POSITIVE_INFINITY);
      if (!canPrune(reader, graph) || !canList(own)) continue;
      const takesPaths =
        (reader.kind === "parquet" && reader.guessed !== undefined) ||
        ((reader.kind === "jsonLines" || reader.kind === "parquet") && reader.fields === undefined);
      const hasPaths = takesPaths && used.some(({ length }) => length > 1) && canList(used.flat());
      if (isFewer || hasPaths) reads.set(id, own);
      if (hasPaths) paths.set(id, used);
    }
    return { reads, paths, joins };
  },
};

/** A source checks all fields that it declares, and a bad record of it is saved as the row that it gave. */
function canPrune(reader: InputSpec, { skipsRecords }: StepGraph): boolean {
  if (reader.kind !== "source") return readerFacts[reader.kind].hasColumns;
  return takesScan(reader) && declaredColumnsOf(reader).length === 0 && !skipsRecords;
}

export interface Uses {
  /** The paths that are used of each input, unless its rows are needed whole. */
  readonly inputs: ReadonlyMap<number, readonly FieldPath[]>;
  readonly joins: ReadonlyMap<number, JoinFields>;
  /** The fields that each step or output takes of the rows `of`. */
  readonly takers: readonly { readonly of: number; readonly by?: number; readonly fields?: Fields }[];
}

/** @param end a step whose rows count as unused, because they carry their whole line up to it */
export function usesOf(graph: StepGraph, decided: Decisions, end?: number): Uses {
  const { steps, needed, pipeline, top } = graph;
  const shapes = shapesOf(graph);
  const wanted = new Map<number, Fields>(pipeline.outputs.map(({ of }) => [of, undefined]));
  const nested = new Map<number, readonly FieldPath[]>();
  const takers: Uses["takers"][number][] = pipeline.outputs.map(({ of }) => ({ of }));
  const want = (id: number, by: number, fields: Fields, parts: readonly FieldPath[] = []): void => {
    takers.push({ of: id, by, fields });
    wanted.set(id, wanted.has(id) ? unionOf(wanted.get(id), fields) : fields);
    nested.set(id, outermost([...(nested.get(id) ?? []), ...withFields(parts, fields)]));
  };
  const inputs = new Map<number, readonly FieldPath[]>();
  const joins = new Map<number, JoinFields>();
  const last = end === undefined ? undefined : steps[end];
  const folded = last?.type === "limit" ? last.of : undefined;
  for (const id of needed.toReversed()) {
    const step = steps[id]!;
    const kind = kindOf(step);
    const used = decided.stored.has(id) ? undefined : within(wanted.get(id), shapes[id]?.schema);
    const [own, parts] = id === end ? [new Set<string>(), []] : [used, nested.get(id) ?? []];
    if (step.type === "joinOn") {
      const carried = carriedBy(step, own, shapes, fieldsOfCondition(step, top));
      if (carried !== undefined) joins.set(id, carried);
      want(step.of, id, carried && new Set([...carried[0], ...step.left]));
      const right = isFilter(step.kind) && step.where === undefined ? [] : carried?.[1];
      want(step.other, id, right && new Set([...right, ...step.right]));
    } else if (step.type === "input" && step.withPath) want(step.source, id, undefined);
    else if (step.type === "input") {
      if (own !== undefined) inputs.set(id, parts);
    } else {
      const sources = kind.inputs(step);
      // This walks back to the input, so it is asked only by the few steps that need it.
      const isInOrder = (): boolean => sources.length === 1 && isInInputOrder(pipeline, sources[0]!);
      // Users preview a job's shuffled rows, so these keep all fields, at least as a line. A line cannot be cached, or saved as a bad record.
      const hasLine = (id === end || id === folded) && !graph.isIncremental && !graph.skipsRecords;
      const isUnseen = pipeline.runsOnce === true && !graph.skipsRecords;
      const staysWhole = shufflesRows(step) && !hasLine && !isUnseen;
      const place = { id, steps, decided, top, isInInputOrder: isInOrder };
      const fields = staysWhole ? undefined : kind.uses?.(step, own, place);
      const deep = fields && kind.paths?.(step, parts, top);
      for (const input of sources) want(input, id, fields, deep);
    }
  }
  return { inputs, joins, takers };
}

/**
 * Returns `fields`, or `undefined` (whole rows) if the schema is known and lacks one of them. Such a field
 * may have been added by a function. Otherwise its name is wrong, and the error message needs whole rows to
 * list the fields that do exist.
 */
function within(fields: Fields, schema: Schema | undefined): Fields {
  return schema === undefined || [...(fields ?? [])].every((field) => schema.has(field)) ? fields : undefined;
}

export function canList(fields: readonly string[]): boolean {
  return fields.length <= fieldsMax && fields.every(({ length }) => length <= nameCharsMax);
}

interface Shape {
  readonly schema: Schema | undefined;
  /** Whether every row has exactly these fields, in this order. */
  readonly isExact: boolean;
}

/**
 * Returns the field list (shape) of each step's rows. Unlike the builder's schemas, shapes include the fields
 * that a `map` returns. They are used only for optimization, and never cause errors.
 */
function shapesOf({ steps, needed, pipeline, top }: StepGraph): readonly Shape[] {
  const shapes: Shape[] = [];
  for (const id of needed) {
    const step = steps[id]!;
    const made = step.type === "map" ? fieldsMadeBy(step.run) : undefined;
    const inputs = kindOf(step)
      .inputs(step)
      .map((input) => shapes[input]!)
      .slice(0, step.type === "joinOn" && isFilter(step.kind) ? 1 : undefined);
    const schemas = inputs.map(({ schema }) => schema);
    const schema = made ? schemaOf(made) : kindOf(step).schema?.(step, schemas, pipeline.sources);
    const reader = step.type === "input" ? pipeline.sources[step.source]!.reader : undefined;
    const fields = kindOf(step).rows?.fields;
    const keepsShape =
      inputs.every(({ isExact }) => isExact) &&
      fields !== "mixed" &&
      !step.hasVaryingFields &&
      !step.mayHaveLateFields &&
      (reader === undefined || (reader.kind !== "source" && reader.folders === undefined)) &&
      shapingFunctionsOf(step).every((f) => fieldsReadBy(f, top) !== undefined);
    const isNew = made !== undefined || fields === "listed";
    shapes[id] = { schema, isExact: schema !== undefined && (isNew || keepsShape) };
  }
  return shapes;
}

/**
 * Returns the fields that each side of a join must send through the shuffle; `undefined` if it must send
 * whole rows.
 *
 * @param tested the fields that the join's condition reads
 */
function carriedBy(
  step: JoinOnStep & Pick<Step, "schema">,
  wanted: Fields,
  shapes: readonly Shape[],
  tested: JoinFields | undefined,
): JoinFields | undefined {
  const isListed = (id: number, side: number): boolean =>
    tested![side]!.every((field) => shapes[id]!.schema?.has(field));
  if (tested === undefined || ![step.of, step.other].every(isListed)) return undefined;
  const sides = isFilter(step.kind) ? [step.of] : [step.of, step.other];
  if (sides.some((id) => shapes[id]!.schema === undefined || (wanted === undefined && !shapes[id]!.isExact)))
    return undefined;
  // Keep whole rows for an outer join of unknown fields, because its rows without a match lack the other
  // side's fields.
  if (step.kind !== "inner" && !isFilter(step.kind) && step.schema === undefined) return undefined;
  const [left = [], right = []] = sides.map((id) => [...shapes[id]!.schema!.keys()]);
  if (clashOf(step, left, right) !== undefined) return undefined;
  const kept = (fields: readonly string[], side: 0 | 1): readonly string[] =>
    fields.filter((field) => (wanted?.has(field) ?? true) || tested[side].includes(field));
  const carried = [kept(left, 0), isFilter(step.kind) ? tested[1] : kept(right, 1)] as const;
  return canList(carried.flat()) ? carried : undefined;
}
