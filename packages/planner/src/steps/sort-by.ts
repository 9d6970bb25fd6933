import type { Key } from "@fanfold/job";
import { sameTypes } from "../field-types.js";
import { sameSize } from "../size.js";
import type { Needs, StepKind } from "../step-kind.js";

/** Sorts rows over all partitions by the result of a function. */
export interface SortByStep {
  readonly type: "sortBy";
  readonly name: string;
  readonly of: number;
  readonly key: (row: unknown) => Key;
  readonly isDescending: boolean;
  /** The positions in a tuple key that hold decimals as text. They are ordered by value. */
  readonly decimals?: readonly number[];
}

export function inOrder(of: number, by: number): Needs {
  return {
    type: "shuffle",
    sides: [[{ of, by, partitions: "all", spread: "ranges" }]],
    tasks: "partitions",
    cut: "rows",
  };
}

export const sortBy: StepKind<SortByStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "isDescending", "decimals"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => inOrder(of, id),
  args: ({ isDescending, decimals }) => (decimals === undefined ? isDescending : [isDescending, decimals]),
  functions: ({ key }) => [key],
  schema: (_step, [schema]) => schema,
  operands: ({ of, key }) => ({ ordered: [[of, key]] }),
  types: sameTypes,
  size: sameSize,
  keepsGroups: undefined,
  describe: () => "merge in order",
  describeWrite: ({ name }) => `partition by range for "${name}", sort`,
};
