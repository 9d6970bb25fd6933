/** The column types that the plan knows, and how steps combine them (see `StepKind.types`). */
import {
  type Aggregator,
  aggregatorFacts,
  type ColumnSpec,
  decimalDigitsMax,
  digitsOf,
  isComposition,
  isDecimalType,
  partsOf,
} from "@fanfold/job";
import type { Schema } from "./schema.js";

export type FieldType = Pick<
  ColumnSpec,
  "type" | "elements" | "nested" | "isDecimal" | "isTemporal" | "isInt64" | "minimum"
>;
export type ColumnTypes = ReadonlyMap<string, FieldType>;
export type TypeEntry = readonly [name: string, type: FieldType | undefined];
/** A later entry replaces an earlier one with the same name. */
export type TypeEntries = Iterable<TypeEntry>;

interface Side {
  readonly schema?: Schema | undefined;
  readonly mayHaveMoreFields?: boolean;
  readonly listed?: { readonly names: readonly string[]; readonly isComplete: boolean } | undefined;
}

/** Counts are stored as 64-bit integers, as in SQL, although their values are numbers. */
export const counted: FieldType = { type: "bigint" };

export function sameTypes(_step: unknown, [types]: readonly ColumnTypes[]): TypeEntries {
  return types!;
}

/**
 * Returns the field types of a join's rows. A key field that both sides have gets the type of the left side.
 */
export function joinedTypes([left, right]: readonly ColumnTypes[], keys: readonly string[]): TypeEntries {
  return [...left!, ...[...right!].filter(([name]) => !keys.includes(name))];
}

/**
 * Returns the fields that have a common type on the sides of a union or an outer join, with that type. Sides
 * that are known to lack a field are ignored for that field.
 */
export function commonTypes(inputs: readonly ColumnTypes[], sides: readonly Side[]): TypeEntries {
  const lacks = ({ schema, mayHaveMoreFields, listed }: Side, name: string): boolean =>
    listed === undefined
      ? schema?.has(name) === false && mayHaveMoreFields !== true
      : listed.isComplete && !listed.names.includes(name);
  const names = new Set(inputs.flatMap((types) => [...types.keys()]));
  return [...names].map((name): TypeEntry => {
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
  if (JSON.stringify(a.nested) !== JSON.stringify(b.nested)) return undefined;
  if (a.isDecimal !== b.isDecimal || a.isTemporal !== b.isTemporal) return undefined;
  const wider = a.type !== b.type ? widerDecimal(a, b) : a.isInt64 ? b : a;
  if (wider === undefined || a.minimum === b.minimum) return wider;
  return { ...wider, minimum: isAssumed(a) || isAssumed(b) ? "assumed" : "sampled" };
}

function widerDecimal(a: FieldType, b: FieldType): FieldType | undefined {
  if (!isDecimalType(a.type) || !isDecimalType(b.type)) return undefined;
  const [ofA, ofB] = [digitsOf(a.type), digitsOf(b.type)];
  if (ofA.scale !== ofB.scale) return undefined;
  return ofA.precision < ofB.precision ? b : a;
}

/** Whether unknown code may have given the field other values. Such a type must not refuse a step, or convert a value. */
export function isAssumed(type: FieldType | undefined): boolean {
  return type?.minimum === "assumed";
}

export function typeOfResult(
  aggregator: Aggregator<unknown, unknown>,
  types: ColumnTypes,
): FieldType | undefined {
  const [part, ...others] = partsOf(aggregator);
  // The result has no scalar type if it combines several aggregators. Even `all()` of one aggregator puts its
  // result into an object.
  if (others.length > 0 || (isComposition(aggregator) && aggregator.resultOf([0]) !== 0)) return undefined;
  const { field, by } = part!;
  if (by.inner !== undefined) return typeOfResult(by.inner, types);
  const taken = field === undefined ? undefined : types.get(field);
  // The values alone would not tell the type, because a sum without values is the number 0.
  if (by.kind === "sum" && taken?.isDecimal === true && !isAssumed(taken) && isDecimalType(taken.type))
    return { ...taken, type: `decimal(${decimalDigitsMax},${digitsOf(taken.type).scale})` };
  if (by.kind === "sum" && taken?.isInt64) return taken;
  const { result } = aggregatorFacts(by);
  if (result === "count") return counted;
  if (result === "number") return { type: "number" };
  return result === "value" ? taken : undefined;
}
