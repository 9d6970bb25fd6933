/**
 * Packs rows for the shuffle of `joinAsOf`. If all their fields are known, they are sent as lists of values,
 * without the field names.
 */
import { fieldCode, generated } from "@fanfold/job";
import type { Step } from "@fanfold/planner";
import { type FieldValues, getterOf, rowMaker } from "./row-literal.js";

/** Returns the fields of a step's rows, if it is known that they have no others. */
export function allFieldsOf({
  schema,
  mayHaveMoreFields,
  mayHaveLateFields,
}: Step): readonly string[] | undefined {
  return schema === undefined || mayHaveMoreFields || mayHaveLateFields ? undefined : [...schema.keys()];
}

/**
 * A row packed as an array. `form` is `2 * side` if the field values follow, and `2 * side + 1` if the whole
 * row follows as one object. `side` is the side of the join, 0 or 1.
 */
export type PackedRow = readonly [form: number, ...values: unknown[]];

export function packerOf(step: Step, side: number): (row: FieldValues) => PackedRow {
  const fields = allFieldsOf(step);
  if (fields === undefined) return (row) => [2 * side + 1, row];
  const getters = fields.map(getterOf);
  return (
    generated(`return (row) => [${[2 * side, ...fields.map((field) => fieldCode("row", field))].join()}];`) ??
    ((row) => [2 * side, ...getters.map((get) => get(row))])
  );
}

/**
 * Returns a function that restores a packed row. It accepts both field values and whole rows, because a job
 * may be resumed with functions whose fields the planner infers differently.
 */
export function unpackerOf({ schema }: Step): (packed: PackedRow) => FieldValues {
  const make = rowMaker(
    [...(schema?.keys() ?? [])].map((name, index) => ({ name, from: 0, field: index + 1 })),
  );
  return (packed) => ((packed[0] & 1) === 0 ? make(packed) : (packed[1] as FieldValues));
}

export function sideOf(packed: PackedRow): number {
  return packed[0] >> 1;
}
