import { checkFields, fieldList, type Schema } from "../schema.js";
import type { Needs } from "../step-kind.js";
import { orderOf } from "./order-by.js";

export interface SortedGroups {
  /** The fields to group by. If there are none, all rows are one group. */
  readonly by: readonly string[];
  readonly order: readonly string[];
  /** The direction of each field in `order`. */
  readonly descending: readonly boolean[];
}

/**
 * @param all the same as `schema` if the rows have no other fields; otherwise undefined
 * @throws {StepMistake}
 */
export function sortedGroupsOf(
  { by: groups = [], order }: { readonly by?: unknown; readonly order?: unknown },
  schema: Schema | undefined,
  all: Schema | undefined,
): SortedGroups {
  const by = fieldList(groups, 0);
  checkFields(all, by);
  if (order === undefined) return { by, order: [], descending: [] };
  const { fields, descending } = orderOf(order, schema, all);
  return { by, order: fields, descending };
}

/** Returns the shuffle that brings each group to one task. Its partitions are therefore never split. */
export function inGroups(sides: readonly number[], id: number, by: readonly string[]): Needs {
  const isOne = by.length === 0;
  return {
    type: "shuffle",
    sides: sides.map((of, side) => [{ of, by: id, side, partitions: isOne ? "one" : "all" }]),
    tasks: isOne ? "one" : "partitions",
  };
}
