/** Compiles functions that make records of one shape from the values of their fields. */

import type { FieldSpec } from "@fanfold/job";
import { isDateType } from "@fanfold/job";
/** Makes a record of the values of its fields, in the order of their declaration. */
export type RecordMaker = (values: readonly unknown[]) => unknown;

/** What a record is: an object by the names of its fields, or a tuple. */
export type RecordShape = "object" | "tuple";

/** Objects of one shape, made as a literal with these names would be: several times as fast as naming field by field. */
export function objectMaker(fields: readonly FieldSpec[]): RecordMaker {
  const values = fields.map((_, index) => `values[${index}]`);
  return new Function("values", `return ${literalOf("object", fields, values)};`) as RecordMaker;
}

export type ColumnValues = readonly unknown[] | Float64Array | BigInt64Array;
export type ColumnsMaker = (columns: readonly ColumnValues[], count: number, records: unknown[]) => void;

/** The same for many records at a time, whose values are in columns as a kernel leaves them. */
export function columnsMaker(fields: readonly FieldSpec[], shape: RecordShape): ColumnsMaker {
  const names = fields.map((_, index) => `column${index}`);
  const cells = fields.map((field, index) => cellOf(field, `column${index}[i]`));
  const body = `const [${names.join(", ")}] = columns;
    for (let i = 0; i < count; i++) records.push(${literalOf(shape, fields, cells)});`;
  return new Function("columns", "count", "records", body) as ColumnsMaker;
}

function literalOf(shape: RecordShape, fields: readonly FieldSpec[], values: readonly string[]): string {
  if (shape === "tuple") return `[${values.join(", ")}]`;
  // In brackets, since "__proto__" without them is not a field.
  return `{ ${fields.map(({ name }, index) => `[${JSON.stringify(name)}]: ${values[index]}`).join(", ")} }`;
}

/** The value of a cell: a text, a Date, a bigint, of which the least is a missing one, or for all other types a number, or NaN. */
function cellOf({ type, isOptional }: FieldSpec, cell: string): string {
  if (type === "string" || isDateType(type)) return cell;
  if (type === "bigint") return isOptional ? `${cell} === ${missingBigint} ? undefined : ${cell}` : cell;
  const value = { int32: `${cell} | 0`, number: cell, boolean: `${cell} === 1` }[type];
  return isOptional ? `Number.isNaN(${cell}) ? undefined : ${value}` : value;
}

const missingBigint = "-9223372036854775808n";
