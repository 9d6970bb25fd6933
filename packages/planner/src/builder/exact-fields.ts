/**
 * Checks the steps that use decimal fields and exact time fields, and converts durations to the units of
 * those fields. At run time, a decimal is text and an exact time is a bigint, so only the plan can tell that
 * a step would order decimals as text, or compare values of different units.
 */

import { digitsOf, isDecimalType, isExactType } from "@fanfold/job";
import { columnsOfStep } from "../column-types.js";
import { fieldReturnedBy } from "../function-fields.js";
import { nameOf, type PipelineSteps, type Step } from "../pipeline-steps.js";
import { shown } from "../schema.js";
import type { FieldMatch, FieldUse, TypedPlace } from "../step-kind.js";
import { kindOf } from "../steps/known-steps.js";
import type { StepList } from "./step-list.js";

/**
 * Checks the steps that use decimal or exact time fields, and returns the pipeline with converted durations.
 * A `joinAsOf` tolerance or a window range is converted from milliseconds to the unit of the field that it
 * applies to, such as microseconds for `timestamp_us`.
 *
 * @throws `JOB_INVALID` if a step sorts by or computes with a decimal, or a join or union mixes units
 */
export function withExactFields(pipeline: PipelineSteps, list: StepList): PipelineSteps {
  if (!pipeline.sources.some(({ reader }) => "fields" in reader && hasExactType(reader.fields)))
    return pipeline;
  const place: TypedPlace = {
    steps: pipeline.steps,
    typedFields: (of) => columnsOfStep(pipeline, of).map(({ name }) => name),
    typeOf: (of, field) =>
      columnsOfStep(pipeline, of).find(({ name, elements }) => name === field && !elements)?.type ?? "any",
  };
  const steps = pipeline.steps.map((step) => {
    const { ordered = [], matched = [], inUnits } = kindOf(step).operands?.(step, place) ?? {};
    const problem = decimalIn(ordered, place) ?? mixedIn(matched, place);
    if (problem !== undefined) throw list.invalid(`"${nameOf(step)}" ${problem}`);
    return { ...step, ...inUnits } as Step;
  });
  return { ...pipeline, steps };
}

function hasExactType(fields: unknown): boolean {
  return Array.isArray(fields) && fields.some(({ type }) => isExactType(String(type)));
}

function decimalIn(uses: readonly FieldUse[], { typeOf }: TypedPlace): string | undefined {
  for (const [of, given] of uses) {
    const field = typeof given === "function" ? fieldReturnedBy(given) : given;
    if (field !== undefined && isDecimalType(typeOf(of, field)))
      return `cannot order or compute with the decimal ${shown(field)}, because its values are text. Add a number for that, as in withFields({ amount: (row) => Number(row[${shown(field)}]) })`;
  }
  return undefined;
}

function mixedIn(matches: readonly FieldMatch[], { typeOf }: TypedPlace): string | undefined {
  for (const match of matches) {
    const types = match.map(([of, field]) => typeOf(of, field)).filter((type) => type !== "any");
    const exact = types.find(isExactType);
    const other = exact && types.find((type) => unitOf(type) !== unitOf(exact));
    if (other !== undefined)
      return `gets ${shown(match[0]![1])} as ${exact} from one side and as ${other} from another; declare the same type on both`;
  }
  return undefined;
}

/**
 * Returns a key that is equal for types whose values can be compared. For decimals it is the scale, because
 * equal values have the same text in all decimals of one scale.
 */
function unitOf(type: string): string | number {
  return isDecimalType(type) ? digitsOf(type).scale : type;
}
