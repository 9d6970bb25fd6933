import type { FieldSpec } from "@fanfold/job";
import { generated, literalCode } from "@fanfold/job";

/** Creates a record from its field values, given in declaration order. */
export type RecordMaker = (values: readonly unknown[]) => unknown;

/**
 * Returns a function that creates records with a generated object literal, which is several times faster than
 * assigning each field.
 */
export function objectMaker(fields: readonly Pick<FieldSpec, "name">[]): RecordMaker {
  const literal = literalCode(fields.map(({ name }, index) => [name, `values[${index}]`]));
  return (
    generated<RecordMaker>(`return (values) => (${literal});`) ??
    ((values) => Object.fromEntries(fields.map(({ name }, index) => [name, values[index]])))
  );
}
