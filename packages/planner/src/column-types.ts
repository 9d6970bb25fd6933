/**
 * Finds the column types of a step's rows. A declared type stays until a step replaces its field. The types are stored in
 * files, so they must be the same if the analysis of functions is switched off.
 */

import { type ColumnSpec, declaredColumnsOf, leavesOf } from "@fanfold/job";
import type { ColumnTypes, FieldType, TypeEntries } from "./field-types.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { fieldsNamedIn, objectReturnedBy } from "./source/function-fields.js";
import { kindOf, shapingFunctionsOf } from "./steps/known-steps.js";
import { type UserFunction, unwrapped } from "./user-function.js";

type Plan = Pick<PipelineSteps, "steps" | "sources" | "code">;

/**
 * Which types are wanted, beside those that writers get.
 *
 * - `databases`: also those that a database source declares. Writers infer their columns from the values.
 * - `named`: a guess for warnings. A field that comes out of any function has the type that it went in with.
 */
export type MoreTypes = "databases" | "named";

const found = new WeakMap<PipelineSteps, readonly ColumnTypes[]>();

/**
 * Returns the fields whose types are known. Any of them may be missing from a row, and one whose `minimum` is `assumed` may
 * have other values.
 */
export function columnsOfStep(pipeline: PipelineSteps, id: number): readonly ColumnSpec[] {
  const all = found.getOrInsertComputed(pipeline, () => typesOfAll(pipeline));
  return [...all[id]!].map(([name, type]) => ({ name, ...type, isOptional: true }));
}

/** Returns the types of the fields of each step. */
export function typesOfAll(pipeline: Plan, more?: MoreTypes): readonly ColumnTypes[] {
  const all: ColumnTypes[] = [];
  for (const step of pipeline.steps) {
    const kind = kindOf(step);
    const functions = more === "named" ? [] : shapingFunctionsOf(step).flatMap(unwrapped);
    const given = kind
      .inputs(step)
      .map((input) => functions.reduce((types, f) => typesAfter(f, types, pipeline), all[input]!));
    const inputs = kind.inputs(step).map((input) => pipeline.steps[input]!);
    const place = { schema: step.schema, inputs, sources: pipeline.sources };
    const further =
      more && (more === "named" ? namedTypes(step, given, pipeline) : sourceTypes(step, pipeline));
    all.push(knownAmong(further ?? kind.types?.(step, given, place) ?? []));
  }
  return all;
}

function knownAmong(entries: TypeEntries): ColumnTypes {
  return new Map([...new Map(entries)].flatMap(([name, type]) => (type ? [[name, type] as const] : [])));
}

function sourceTypes(step: Step, { sources }: Plan): TypeEntries | undefined {
  const reader = step.type === "input" && !step.withPath ? sources[step.source]!.reader : undefined;
  if (reader?.kind !== "source") return undefined;
  return declaredColumnsOf(reader).map(({ name, isOptional: _, ...type }) => [
    name,
    type.type === "any" && type.nested === undefined ? undefined : type,
  ]);
}

function namedTypes(step: Step, given: readonly ColumnTypes[], { code }: Plan): TypeEntries | undefined {
  const all = given.flatMap((types) => [...types]);
  if (step.type !== "map") return kindOf(step).types === undefined ? all : undefined;
  const returned = all.length > 0 ? objectReturnedBy(step.run) : undefined;
  if (returned === undefined) return all;
  const traced = code.usesOf(step.run)?.result;
  return [
    ...(returned.hasOthers ? all : []),
    ...[...returned.fields].map(
      ([name, field = traced?.fields.get(name)]) =>
        [name, field === undefined ? undefined : given[0]!.get(field)] as const,
    ),
  ];
}

/**
 * Returns the types of a row that a function has seen. It may assign to a field, or modify a day, an array or an object in place.
 * If its source shows that, the field counts as replaced. If unknown code could do it, the type is only assumed.
 */
function typesAfter(f: UserFunction, types: ColumnTypes, { code }: Plan): ColumnTypes {
  const named = types.size === 0 ? new Set<string>() : fieldsNamedIn(f);
  if (named !== undefined && ![...types].some(([name, type]) => named.has(name) && isModifiable(type)))
    return types;
  const { modifies, modifiesParts } = code.effectsOf(f, "all");
  if (modifies === "cannot" && modifiesParts === "cannot") return types;
  const row = named === undefined && modifies === "does" ? code.usesOf(f)?.row : undefined;
  // A field with a computed name may be any.
  if (named === undefined && modifies === "does" && row?.isComplete !== true) return new Map();
  return knownAmong(
    [...types].map(([name, type]) => {
      const isExposed = isModifiable(type) && modifiesParts !== "cannot" && named?.has(name) !== false;
      if (row?.fields.has(name) || (isExposed && modifiesParts === "does")) return [name, undefined];
      return [name, isExposed || named === undefined ? assumed(type) : type];
    }),
  );
}

function isModifiable({ type, isTemporal, elements, nested }: FieldType): boolean {
  return (type === "date" && !isTemporal) || (elements ?? nested) !== undefined;
}

/** A writer could not notice a double in a column of `float32`, because it rounds those. */
function assumed(type: FieldType): FieldType | undefined {
  const leaves = leavesOf({ ...type, name: "", isOptional: true });
  return leaves.some((leaf) => leaf.type === "float32") ? undefined : { ...type, minimum: "assumed" };
}
