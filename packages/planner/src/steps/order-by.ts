import { sameTypes } from "../field-types.js";
import { checkFields, fieldList, type Schema } from "../schema.js";
import { sameSize } from "../size.js";
import { unionOf } from "../source/function-fields.js";
import type { StepKind } from "../step-kind.js";
import { inOrder } from "./sort-by.js";

/** Sorts rows over all partitions by some of their fields. */
export interface OrderByStep {
  readonly type: "orderBy";
  readonly name: string;
  readonly of: number;
  readonly fields: readonly string[];
  /** The direction of each field in `fields`. */
  readonly descending: readonly boolean[];
  /** Set if the planner has added it, and may drop it again (see `builder/restored-order.ts`). */
  readonly isRestoring?: true;
}

/**
 * Parses sort fields, in which a leading `-` means descending order.
 *
 * @param all the same as `schema` if the rows have no other fields; otherwise undefined
 * @throws {StepMistake}
 */
export function orderOf(
  given: unknown,
  schema: Schema | undefined,
  all: Schema | undefined,
): Pick<OrderByStep, "fields" | "descending"> {
  const names = fieldList(given);
  const descending = names.map((name) => name.startsWith("-") && schema?.has(name) !== true);
  const fields = fieldList(names.map((name, index) => (descending[index] ? name.slice(1) : name)));
  checkFields(all, fields);
  return { fields, descending };
}

export const orderBy: StepKind<OrderByStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "fields", "descending"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => inOrder(of, id),
  args: ({ fields, descending }) => [fields, descending],
  uses: ({ fields }, wanted) => unionOf(new Set(fields), wanted),
  paths: ({ fields }, wanted) => [...fields.map((field) => [field]), ...wanted],
  schema: (_step, [schema]) => schema,
  functions: undefined,
  operands: ({ of, fields }) => ({ ordered: fields.map((field) => [of, field]) }),
  types: sameTypes,
  size: sameSize,
  keepsGroups: undefined,
  describe: () => "merge in order",
  describeWrite: ({ name }) => `partition by range for "${name}", sort`,
};
