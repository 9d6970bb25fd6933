/** Finds out whether any row has a field. A filter or a limit may have dropped those that do, so the search goes back to where the rows began. */

import { aggregatorOfField, type InputSpec, isMissing } from "@fanfold/job";
import { innerField, pathOf } from "./effects/field-uses.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { kindOf } from "./steps/known-steps.js";
import { rowFunctionsOf, type TracedRows } from "./traced-rows.js";
import type { UserFunction } from "./user-function.js";

/** The rows of the inputs that are arrays of the calling program, by their reader. */
export const arrayInputs: WeakMap<object, readonly unknown[]> = new WeakMap();

/** Names are collected from so many rows. */
export const namedRowsMax = 1_000;

/** A step whose rows only a task can search. */
export interface Origin {
  readonly of: number;
  /** The name that the field has there. */
  readonly field: string;
  /** Set if the columns of its files tell. */
  readonly hasColumns?: true;
}

export interface Absence {
  readonly origins: readonly Origin[];
  /** The fields that the rows are known to have. */
  readonly names: readonly string[];
  /** Whether some rows may have fields that others lack. */
  readonly isUneven: boolean;
}

/** Returns undefined if the rows of the step `id` have the field, or if nothing can show that they lack it. */
export function absenceOf(
  pipeline: PipelineSteps,
  traced: readonly TracedRows[],
  id: number,
  wanted: string,
): Absence | undefined {
  const [origins, names] = [[] as Origin[], new Set<string>()];
  let isUneven = false;
  const places = new Map([[id, wanted]]);
  for (const [of, field] of places) {
    const [step, rows, [top = "", ...inner]] = [pipeline.steps[of]!, traced[of]!, pathOf(field)];
    const isAdded = (step.type === "withFields" || step.type === "window") && step.fields.includes(top);
    const isThere = isAdded || rows.names?.has(top) === true;
    const type = rows.types.get(top);
    if (isThere && (inner.length === 0 || (type !== undefined && type.type !== "any" && !type.elements)))
      return undefined;
    if (inner.length === 0) for (const name of rows.names ?? addedBy(step)) names.add(name);
    if (!isThere && rows.names !== undefined && !rows.mayHaveLateFields) continue;
    const before = isAdded ? undefined : nameBefore(step, top, pipeline);
    if (before !== undefined) {
      for (const input of kindOf(step).inputs(step))
        places.set(
          input,
          [before, ...inner].reduce((a, b) => innerField(a, b)),
        );
      if (!rowFunctionsOf(step).some((f) => mayAdd(f, before, pipeline))) continue;
    }
    const reader =
      step.type === "input" && !step.withPath ? pipeline.sources[step.source]!.reader : undefined;
    const array = reader && arrayInputs.get(reader);
    const hasColumns = inner.length === 0 && reader !== undefined && hasOwnSchemas(reader);
    isUneven ||= !hasColumns;
    if (hasColumns && reader.folders?.names.includes(top)) return undefined;
    if (array === undefined) origins.push({ of, field, ...(hasColumns && { hasColumns }) });
    else if (!isAbsentFrom(array, pathOf(field), names)) return undefined;
  }
  // If the rows are known to lack the outer field, its own read is judged.
  return isUneven || pathOf(wanted).length === 1
    ? { origins, names: [...names].filter((name) => !aggregatorOfField(name)), isUneven }
    : undefined;
}

/** Whether the program lists all fields of a step's rows, so that no other data could add this one. */
export function isListed(pipeline: PipelineSteps, id: number, name: string): boolean {
  const step = pipeline.steps[id]!;
  if (step.type === "input") return !("guessed" in pipeline.sources[step.source]!.reader);
  const before = nameBefore(step, name, pipeline);
  return (
    before === undefined ||
    kindOf(step)
      .inputs(step)
      .every((input) => isListed(pipeline, input, before))
  );
}

function mayAdd(f: UserFunction, name: string, { code }: PipelineSteps): boolean {
  const row = code.checked(f).usesOf(f)?.row;
  return row?.isComplete !== true || row.fields.has(name);
}

function addedBy(step: Step): readonly string[] {
  if (step.type === "withFields") return step.hoistedFor === undefined ? step.fields : [];
  return step.type === "window" ? step.fields : step.type === "rename" ? step.names : [];
}

/** Returns the name that a field has in the step's inputs; undefined if it cannot come from there. */
export function nameBefore(step: Step, name: string, { code }: PipelineSteps): string | undefined {
  if (step.type === "rename" || step.type === "drop") {
    const isPrefix = step.type === "rename" && step.isPrefix === true;
    return (
      step.fields[step.names.indexOf(name)] ?? (step.fields.includes(name) && !isPrefix ? undefined : name)
    );
  }
  if (step.type === "map") {
    const result = code.checked(step.run).usesOf(step.run)?.result;
    return result?.keepsOthers && result.isComplete && !result.fields.has(name) ? name : undefined;
  }
  const fields = kindOf(step).rows?.fields;
  if (step.type === "keyBy" && step.value !== undefined) return undefined;
  return fields === "kept" || step.type === "union" ? name : undefined;
}

function hasOwnSchemas(
  reader: InputSpec,
): reader is InputSpec & { readonly kind: "csv" | "parquet" | "arrow" | "avro" } {
  if (reader.kind === "csv") return !reader.fields && !reader.givesCells;
  return (
    (reader.kind === "parquet" || reader.kind === "arrow" || reader.kind === "avro") &&
    !reader.fields &&
    !reader.table
  );
}

/** Adds the names that the rows have in its place. */
function isAbsentFrom(rows: readonly unknown[], path: readonly string[], names: Set<string>): boolean {
  let count = 0;
  for (const row of rows)
    for (const holder of valuesAt(row, path.slice(0, -1))) {
      if (path.at(-1)! in Object(holder)) return false;
      if (++count <= namedRowsMax) for (const name of namesOf(holder)) names.add(name);
    }
  return count > 0;
}

export function namesOf(holder: unknown): readonly string[] {
  const isRecord = typeof holder === "object" && !Array.isArray(holder) && !ArrayBuffer.isView(holder);
  return isRecord ? Object.keys(holder as object).filter((name) => !name.includes("\u0000")) : [];
}

/** Returns the values at a path of `pathOf`, without the missing ones. It calls no getter, which could tell that it is asked once more. */
export function valuesAt(row: unknown, path: readonly string[]): readonly unknown[] {
  const inside = (value: unknown, name: string, depth: number): readonly unknown[] => {
    if (depth > 0 && name === "") return Array.isArray(value) ? value : [];
    return typeof value === "object" ? [Object.getOwnPropertyDescriptor(value, name)?.value] : [];
  };
  let values = isMissing(row) ? [] : [row];
  for (const [depth, name] of path.entries())
    values = values
      .flatMap((value) => inside(value, name, depth))
      .filter((value) => !isMissing(value)) as object[];
  return values;
}
