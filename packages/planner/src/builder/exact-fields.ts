/**
 * Checks the steps that use decimal fields and exact time fields, and converts durations to the units of
 * those fields. At run time, a decimal is text and an exact time is a bigint, so only the plan can tell that
 * a step would order decimals as text, or compare values of different units.
 */

import {
  digitsOf,
  isDecimalType,
  isExactTime,
  isExactType,
  type Warning,
  type WriterSpec,
} from "@fanfold/job";
import { typesOfAll } from "../column-types.js";
import { type ColumnTypes, isAssumed } from "../field-types.js";
import { type LostField, nameOf, type PipelineSteps, type Step, type StepOutput } from "../pipeline-steps.js";
import { shown } from "../schema.js";
import { fieldsReturnedBy, mayAddFields } from "../source/function-fields.js";
import type { FieldMatch, FieldUse, Operands, TypedPlace } from "../step-kind.js";
import { kindOf } from "../steps/known-steps.js";
import { decimalsIn, textDecimalsOf } from "../text-decimals.js";
import type { StepList } from "./step-list.js";

/**
 * Checks the steps that use decimal or exact time fields, and returns the pipeline with converted durations.
 * A `joinAsOf` tolerance or a window range is converted from milliseconds to the unit of the field that it
 * applies to, such as microseconds for `timestamp_us`. Where a function may have changed a field, the result
 * could be right, so the pipeline only gets a warning.
 *
 * @throws `JOB_INVALID` if a step sorts by or computes with a decimal, or a join or union mixes units
 */
export function withExactFields(pipeline: PipelineSteps, list: StepList): PipelineSteps {
  if (!pipeline.sources.some(({ reader }) => "fields" in reader && hasExactType(reader.fields)))
    return pipeline;
  const types = typesOfAll(pipeline);
  const [written, certain, named] = [
    types,
    types.map((fields) => new Map([...fields].filter(([, type]) => !isAssumed(type)))),
    typesOfAll(pipeline, "named"),
  ].map((all) => placeOf(pipeline, all)) as [TypedPlace, TypedPlace, TypedPlace];
  const warnings: Warning[] = [];
  const textDecimalOf = textDecimalsOf(pipeline);
  const steps = pipeline.steps.map((step) => {
    const decimals = decimalsInTuple(step, certain);
    if (decimals.length > 0) return { ...step, decimals };
    const operandsIn = (place: TypedPlace) => kindOf(step).operands?.(step, place) ?? {};
    const { ordered = [], matched = [], matchedKeys = [], inUnits } = operandsIn(written);
    // Other types can equal an exact one, as a string does a decimal.
    const exactKeys = matchedKeys.filter((match) =>
      match.every(([of, field]) => isExactType(certain.typeOf(of, field))),
    );
    const decimal = decimalIn(ordered, certain);
    const problem =
      decimal === undefined
        ? mixedIn([...matched, ...exactKeys], certain)
        : `cannot order or compute with the decimal ${shown(decimal)}, because its values are text. ${numberAdvice(decimal)}`;
    if (problem !== undefined) list.refuse(`"${nameOf(step)}" ${problem}`);
    const likely = ordered.map(textDecimalOf).find((name) => name !== undefined);
    const doubt =
      likely !== undefined
        ? `orders or computes with ${shown(likely)}, which was declared as a decimal. If it still is one, its values are text, and "10.00" comes before "9.00". ${numberAdvice(likely)}`
        : doubtAbout(operandsIn(step.type === "union" ? written : named), inUnits, named);
    // The steps of a loop would repeat the warning for each round.
    if (doubt !== undefined && (step.round?.number ?? 1) === 1)
      warnings.push({ code: "TYPES_MIXED", text: `The step "${nameOf(step)}" ${doubt}.` });
    return { ...step, ...inUnits } as Step;
  });
  const lost = pipeline.outputs.flatMap((output) => lostInOutput(output, written, named));
  for (const { isThere, warning } of lost) if (isThere) warnings.push({ code: "TYPE_LOST", text: warning });
  return {
    ...pipeline,
    steps,
    warnings: [...pipeline.warnings, ...warnings],
    lostFields: lost.filter(({ isThere }) => !isThere),
  };
}

function placeOf(pipeline: PipelineSteps, all: readonly ColumnTypes[]): TypedPlace {
  return {
    steps: pipeline.steps,
    typedFields: (of) => [...all[of]!.keys()],
    typeOf(of, field) {
      const found = all[of]!.get(field);
      // A `Decimal` knows its own type, so it needs no checks.
      return found === undefined || found.elements !== undefined || found.isDecimal === true
        ? "any"
        : found.type;
    },
  };
}

/** Describes what is wrong with a step if its fields still have the types that the plan has lost. */
function doubtAbout(
  { matched = [], matchedKeys = [], inUnits }: Operands<Step>,
  actualUnits: object | undefined,
  place: TypedPlace,
): string | undefined {
  const mixed = mixedIn([...matched, ...matchedKeys], place);
  if (mixed !== undefined) return `probably ${mixed}`;
  const [likely, actual] = [inUnits, actualUnits].map((units) =>
    JSON.stringify(units, (_, value) => (typeof value === "bigint" ? Number(value) : value)),
  );
  return likely === actual
    ? undefined
    : "applies a duration to a field that was declared as an exact time, but whose type the plan has lost, so the duration counts as milliseconds. Give it as a number in the field's unit";
}

/** Returns the fields that an output would store as plain text or integers. `isThere`: the rows are known to have one. */
function lostInOutput(
  { name, of, writer, sink }: StepOutput,
  written: TypedPlace,
  named: TypedPlace,
): readonly (LostField & { readonly isThere: boolean })[] {
  const isText = writer.kind === "csv" || writer.kind === "jsonLines" || writer.kind === "xlsx";
  const infersTypes = (writer.kind === "parquet" || writer.kind === "arrow") && writer.fields === undefined;
  if (sink !== undefined || !(isText || infersTypes)) return [];
  const { schema } = named.steps[of]!;
  return named.typedFields(of).flatMap((field) => {
    const type = named.typeOf(of, field);
    const isThere = schema?.has(field) === true;
    if (written.typeOf(of, field) !== "any" || !(isText ? isExactTime(type) : isExactType(type))) return [];
    if (!isThere && schema !== undefined) return [];
    if (isText && writer.dates?.columns.some((column) => column.name === field && column.type)) return [];
    if (infersTypes && writer.planned?.some((column) => column.name === field)) return [];
    if ((writer.kind === "csv" || writer.kind === "xlsx") && writer.columns?.includes(field) === false)
      return [];
    const warning = `The output ${shown(name)} stores ${shown(field)} as ${isExactTime(type) ? "an integer" : "text"}, because the plan has lost its type ${type} in a function. Declare it with ${declaration(writer, field, type)}.`;
    return { output: name, field, valueType: isExactTime(type) ? "bigint" : "string", warning, isThere };
  });
}

/** Returns the writer that declares the type of one column, and keeps the others. */
function declaration({ kind }: WriterSpec, field: string, type: string): string {
  return `${kind}({ ${kind === "parquet" || kind === "arrow" ? "types" : "fields"}: { ${shown(field)}: ${shown(type)} } })`;
}

function hasExactType(fields: unknown): boolean {
  return (
    Array.isArray(fields) &&
    fields.some(
      (field) =>
        typeof field.type === "string" && (isExactType(field.type) || decimalsIn("", field).length > 0),
    )
  );
}

/** Returns the positions of the decimals in the key of a `sortBy`, if that has several parts. */
function decimalsInTuple(step: Step, { typeOf }: TypedPlace): readonly number[] {
  if (step.type !== "sortBy" || mayAddFields(step.key)) return [];
  const parts = fieldsReturnedBy(step.key);
  return parts.length < 2
    ? []
    : parts.flatMap((field, n) => (field !== undefined && isDecimalType(typeOf(step.of, field)) ? n : []));
}

/** Returns the first of the fields that is a decimal. In a tuple, only the first part counts. */
function decimalIn(uses: readonly FieldUse[], { typeOf }: TypedPlace): string | undefined {
  return uses.flatMap(([of, given]) =>
    (typeof given === "function" ? fieldsReturnedBy(given).slice(0, 1) : [given]).filter(
      (field) => field !== undefined && isDecimalType(typeOf(of, field)),
    ),
  )[0];
}

function numberAdvice(field: string): string {
  return `Add a number for that, as in withFields({ amount: (row) => Number(row[${shown(field)}]) })`;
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
