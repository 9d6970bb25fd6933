/**
 * Infers the column types of a step's rows, for writers. It knows the types of counts, and those that a
 * reader declares unless a step may have changed them. The types are stored in files, so they must be the
 * same if the analysis of functions is switched off.
 */

import type { ColumnSpec } from "@fanfold/job";
import type { ColumnTypes, FieldType } from "./field-types.js";
import { mayModifyObjects } from "./function-effects.js";
import { fieldsNamedIn, mayAddFields } from "./function-fields.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";

const found = new WeakMap<PipelineSteps, readonly ColumnTypes[]>();

/** Returns the fields whose types are known. Any of them may be missing from a row. */
export function columnsOfStep(pipeline: PipelineSteps, id: number): readonly ColumnSpec[] {
  const all = found.get(pipeline) ?? typesOfAll(pipeline);
  found.set(pipeline, all);
  return [...all[id]!].map(([name, type]) => ({ name, ...type, isOptional: true }));
}

function typesOfAll(pipeline: PipelineSteps): readonly ColumnTypes[] {
  const all: ColumnTypes[] = [];
  for (const step of pipeline.steps) {
    const kind = kindOf(step);
    const given = kind.inputs(step).map((input) => unchangedBy(step, all[input]!));
    const inputs = kind.inputs(step).map((input) => pipeline.steps[input]!);
    const place = { schema: step.schema, inputs, sources: pipeline.sources };
    const entries = [...new Map(kind.types?.(step, given, place))];
    all.push(new Map(entries.flatMap(([name, type]) => (type === undefined ? [] : [[name, type] as const]))));
  }
  return all;
}

/**
 * Returns the field types that the step's functions cannot have changed. A function may assign to a field. It
 * may also modify a `Date` or an array in place, without assigning to its field.
 */
function unchangedBy(step: Step, types: ColumnTypes): ColumnTypes {
  const functions = types.size === 0 ? [] : functionsOf(step);
  if (functions.some(mayAddFields)) return new Map();
  const exposed = functions.filter(mayModifyObjects).flatMap((f) => [...fieldsNamedIn(f)!]);
  const isFragile = ({ type, elements }: FieldType): boolean => type === "date" || elements !== undefined;
  return new Map([...types].filter(([name, type]) => !isFragile(type) || !exposed.includes(name)));
}
