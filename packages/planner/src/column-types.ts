/**
 * Infers the column types of a step's rows, for writers. It knows the types of counts, and those that a
 * reader declares unless a step may have changed them. The types are stored in files, so they must be the
 * same if the analysis of functions is switched off.
 */
import {
  type Aggregator,
  type ColumnSpec,
  digitsOf,
  isComposition,
  isDecimalType,
  partsOf,
} from "@fanfold/job";
import { mayModifyObjects } from "./function-effects.js";
import { copiesIn, fieldsNamedIn, mayAddFields } from "./function-fields.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";
import { renamedFields } from "./steps/rename.js";
import type { WindowField } from "./steps/window.js";

type FieldType = Pick<ColumnSpec, "type" | "elements">;
type Types = ReadonlyMap<string, FieldType>;
type Entry = readonly [name: string, type: FieldType | undefined];

/** Counts are stored as 64-bit integers, as in SQL, although their values are numbers. */
const counted: FieldType = { type: "bigint" };
const double: FieldType = { type: "number" };

const found = new WeakMap<PipelineSteps, readonly Types[]>();

/** Returns the fields whose types are known. Any of them may be missing from a row. */
export function columnsOfStep(pipeline: PipelineSteps, id: number): readonly ColumnSpec[] {
  const all = found.get(pipeline) ?? typesOfAll(pipeline);
  found.set(pipeline, all);
  return [...all[id]!].map(([name, type]) => ({ name, ...type, isOptional: true }));
}

function typesOfAll(pipeline: PipelineSteps): readonly Types[] {
  const all: Types[] = [];
  for (const step of pipeline.steps) {
    const inputs = kindOf(step).inputs(step);
    const given = inputs.map((input) => unchangedBy(step, all[input]!));
    const sides = inputs.map((input) => pipeline.steps[input]!);
    const entries = [...new Map(entriesOf(step, given, sides, pipeline))];
    all.push(new Map(entries.flatMap(([name, type]) => (type === undefined ? [] : [[name, type] as const]))));
  }
  return all;
}

/**
 * Returns the field types that the step's functions cannot have changed. A function may assign to a field. It
 * may also modify a `Date` or an array in place, without assigning to its field.
 */
function unchangedBy(step: Step, types: Types): Types {
  const functions = types.size === 0 ? [] : functionsOf(step);
  if (functions.some(mayAddFields)) return new Map();
  const exposed = functions.filter(mayModifyObjects).flatMap((f) => [...fieldsNamedIn(f)!]);
  const isFragile = ({ type, elements }: FieldType): boolean => type === "date" || elements !== undefined;
  return new Map([...types].filter(([name, type]) => !isFragile(type) || !exposed.includes(name)));
}

function entriesOf(
  step: Step,
  inputs: readonly Types[],
  sides: readonly Step[],
  { sources }: PipelineSteps,
): Iterable<Entry> {
  const [types = new Map<string, FieldType>()] = inputs;
  const kept = (name: string): Entry => [name, types.get(name)];
  switch (step.type) {
    case "input": {
      const { reader } = sources[step.source]!;
      const fields =
        step.schema === undefined || !("fields" in reader) ? [] : (reader.fields as readonly ColumnSpec[]);
      return fields.map(({ name, type, elements }) => [
        name,
        type === "any" ? undefined : { type, ...(elements && { elements }) },
      ]);
    }
    case "filter":
    case "hint":
    case "sample":
    case "limit":
    case "distinct":
    case "distinctOn":
    case "orderBy":
    case "sortBy":
      return types;
    case "select":
      return step.fields.map(kept);
    case "rename":
    case "drop": {
      // Leave out a field if another field is renamed to its name. Its type no longer applies, even if the
      // type of the renamed field is unknown.
      const known = [...types.keys()].filter(
        (name) => step.fields.includes(name) || !step.names.includes(name),
      );
      return [...renamedFields(step, known)].map(([name, field]) => [name, types.get(field)]);
    }
    case "map":
      return [...copiesIn(step.run)].map(([name, field]) => [name, types.get(field)]);
    case "withFields":
      return [...types, ...step.fields.map((name): Entry => [name, undefined])];
    case "groupBy":
      return [
        ...step.fields.map(kept),
        ...step.results.map((name, n): Entry => [name, typeOfResult(step.aggregators[n]!, types)]),
      ];
    case "window":
      return [
        ...types,
        ...step.fields.map((name, n): Entry => [name, typeOfWindow(step.computed[n]!, types)]),
      ];
    case "joinOn":
      if (step.kind === "semi" || step.kind === "anti") return types;
      if (step.kind === "right" || step.kind === "full") return commonTo(inputs, sides);
      return joined(inputs, step.left);
    case "joinAsOf":
      return joined(inputs, [...step.by, step.on]);
    case "union":
      return commonTo(inputs, sides);
    default:
      return [];
  }
}

/**
 * Returns the field types of a join's rows. A key field that both sides have gets the type of the left side.
 */
function joined([left, right]: readonly Types[], keys: readonly string[]): Iterable<Entry> {
  return [...left!, ...[...right!].filter(([name]) => !keys.includes(name))];
}

/**
 * Returns the fields that have a common type on the sides of a union or an outer join, with that type. Sides
 * that are known to lack a field are ignored for that field.
 */
function commonTo(inputs: readonly Types[], sides: readonly Step[]): Iterable<Entry> {
  const lacks = ({ schema, mayHaveMoreFields }: Step, name: string): boolean =>
    schema?.has(name) === false && mayHaveMoreFields !== true;
  const names = new Set(inputs.flatMap((types) => [...types.keys()]));
  return [...names].map((name): Entry => {
    const own = inputs.flatMap((types, n) =>
      types.has(name) || !lacks(sides[n]!, name) ? [types.get(name)] : [],
    );
    return [name, own.reduce(holdingBoth)];
  });
}

/**
 * Returns a type that can hold the values of both types. For decimals of the same scale, that is the one with
 * more digits.
 */
function holdingBoth(a: FieldType | undefined, b: FieldType | undefined): FieldType | undefined {
  if (a === undefined || b === undefined || a.elements?.areOptional !== b.elements?.areOptional)
    return undefined;
  if (!isDecimalType(a.type) || !isDecimalType(b.type)) return a.type === b.type ? a : undefined;
  const [ofA, ofB] = [digitsOf(a.type), digitsOf(b.type)];
  if (ofA.scale !== ofB.scale) return undefined;
  return ofA.precision < ofB.precision ? b : a;
}

function typeOfWindow(field: WindowField, types: Types): FieldType | undefined {
  if ("by" in field) return typeOfResult(field.by, types);
  return "field" in field ? types.get(field.field) : counted;
}

function typeOfResult(aggregator: Aggregator<unknown, unknown>, types: Types): FieldType | undefined {
  const [part, ...others] = partsOf(aggregator);
  // The result has no scalar type if it combines several aggregators. Even `all()` of one aggregator puts its
  // result into an object.
  if (others.length > 0 || (isComposition(aggregator) && aggregator.resultOf([0]) !== 0)) return undefined;
  const { field, by } = part!;
  if (by.inner !== undefined) return typeOfResult(by.inner, types);
  if (["count", "countWhere", "countDistinct", "approxDistinct"].includes(by.kind)) return counted;
  if (["mean", "median", "variance", "stddev", "corr"].includes(by.kind)) return double;
  return field !== undefined && ["min", "max", "first"].includes(by.kind) ? types.get(field) : undefined;
}
