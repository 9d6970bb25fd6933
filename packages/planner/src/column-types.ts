/**
 * Infers the column types of a step's rows, for writers. It knows the types of counts, and those that a
 * reader declares unless a step may have changed them. The types are stored in files, so they must be the
 * same if the analysis of functions is switched off.
 */

import { type ColumnSpec, declaredColumnsOf } from "@fanfold/job";
import { cannot } from "./effects/effects.js";
import type { ColumnTypes, FieldType, TypeEntries, TypeEntry } from "./field-types.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { fieldsNamedIn, mayAddFields, objectReturnedBy } from "./source/function-fields.js";
import { hasSimpleSource } from "./source/simple-source.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";
import { unwrapped } from "./user-function.js";

/**
 * How much is assumed about the user's functions. Each level assumes at least as much as the one before it.
 *
 * - `written`: the types that writers get. They decide the bytes of outputs, so a change alters the columns that existing tables get.
 * - `certain`: also fields that a `map` with a block copies.
 * - `proved`: also `...row`, the rows of functions that cannot change them, and the fields of databases. Nothing is assumed yet.
 * - `kept`: no function changes its row, and `...row` copies it.
 * - `named`: also, a field that comes out of any step has the type that it went in with.
 */
export type Certainty = "written" | "certain" | "proved" | "kept" | "named";

const found = new WeakMap<PipelineSteps, readonly ColumnTypes[]>();

/** Returns the fields whose types are known. Any of them may be missing from a row. */
export function columnsOfStep(pipeline: PipelineSteps, id: number): readonly ColumnSpec[] {
  const all = found.getOrInsertComputed(pipeline, () => typesOfAll(pipeline, "written"));
  return [...all[id]!].map(([name, type]) => ({ name, ...type, isOptional: true }));
}

/** Returns the types of the fields of each step. */
export function typesOfAll(
  pipeline: Pick<PipelineSteps, "steps" | "sources" | "code">,
  certainty: Certainty,
): readonly ColumnTypes[] {
  const all: ColumnTypes[] = [];
  const trustsFunctions = certainty === "kept" || certainty === "named";
  for (const step of pipeline.steps) {
    const kind = kindOf(step);
    const keepsTypes =
      trustsFunctions ||
      (certainty === "proved" && cannot(step.effects, "modifies", "modifiesParts", "keeps"));
    const given = kind
      .inputs(step)
      .map((input) => (keepsTypes ? all[input]! : unchangedBy(step, all[input]!, pipeline)));
    const inputs = kind.inputs(step).map((input) => pipeline.steps[input]!);
    const place = { schema: step.schema, inputs, sources: pipeline.sources };
    const entries = [
      ...new Map(assumedTypes(step, given, certainty, pipeline) ?? kind.types?.(step, given, place)),
    ];
    all.push(new Map(entries.flatMap(([name, type]) => (type === undefined ? [] : [[name, type] as const]))));
  }
  return all;
}

function assumedTypes(
  step: Step,
  given: readonly ColumnTypes[],
  certainty: Certainty,
  { code, sources }: Pick<PipelineSteps, "code" | "sources">,
): TypeEntries | undefined {
  if (certainty === "written") return undefined;
  const reader = step.type === "input" && !step.withPath ? sources[step.source]!.reader : undefined;
  if (certainty === "proved" && reader?.kind === "source")
    return declaredColumnsOf(reader).map(({ name, isOptional: _, ...type }) => [
      name,
      type.type === "any" && type.nested === undefined ? undefined : type,
    ]);
  const returned = step.type === "map" ? objectReturnedBy(step.run) : undefined;
  const all = given.flatMap((types) => [...types]);
  if (returned === undefined)
    return certainty === "named" && (step.type === "map" || kindOf(step).types === undefined)
      ? all
      : undefined;
  const { fields, hasOthers, spreadsRow, isComplete } = returned;
  if (hasOthers && certainty === "certain") return [];
  // The spread may come before or after a field of the same name, so such a field has no type.
  if (hasOthers && certainty === "proved")
    return spreadsRow && isComplete ? all.filter(([name]) => !fields.has(name)) : [];
  const others = spreadsRow || (hasOthers && certainty === "named") ? all : [];
  const traced =
    certainty === "named" && all.length > 0 ? code.usesOf(functionsOf(step)[0]!)?.result : undefined;
  return [
    ...others,
    ...[...fields].map(
      ([name, field = traced?.fields.get(name)]): TypeEntry => [
        name,
        field === undefined ? undefined : given[0]!.get(field),
      ],
    ),
  ];
}

/**
 * Returns the field types that the step's functions cannot have changed. A function may assign to a field. It
 * may also modify a `Date`, an array or an object in place, without assigning to its field.
 */
function unchangedBy(step: Step, types: ColumnTypes, { code }: Pick<PipelineSteps, "code">): ColumnTypes {
  if (kindOf(step).dropsChanges) return types;
  const functions = types.size === 0 ? [] : functionsOf(step).flatMap(unwrapped);
  if (functions.some(mayAddFields)) return new Map();
  const exposed = functions
    .filter((f) => !hasSimpleSource(f) || code.effectsOf(f, "all").modifiesParts !== "cannot")
    .flatMap((f) => [...fieldsNamedIn(f)!]);
  const isFragile = ({ type, elements, nested }: FieldType): boolean =>
    type === "date" || (elements ?? nested) !== undefined;
  return new Map([...types].filter(([name, type]) => !isFragile(type) || !exposed.includes(name)));
}
