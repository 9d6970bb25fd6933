import type { FieldSpec } from "@fanfold/job";
import { generated, literalCode } from "@fanfold/job";

/** Makes a record of the values of its fields, in the order of their declaration. */
export type RecordMaker = (values: readonly unknown[]) => unknown;

/** Objects of one shape, made as a literal with these names would be: several times as fast as naming field by field. */
export function objectMaker(fields: readonly FieldSpec[]): RecordMaker {
  const literal = literalCode(fields.map(({ name }, index) => [name, `values[${index}]`]));
  return (
    generated<RecordMaker>(`return (values) => (${literal});`) ??
    ((values) => Object.fromEntries(fields.map(({ name }, index) => [name, values[index]])))
  );
}
