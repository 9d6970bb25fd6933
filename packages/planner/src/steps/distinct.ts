import { sameTypes } from "../field-types.js";
import { sameSize } from "../size.js";
import { byKey, type StepKind } from "../step-kind.js";

/** Keeps the first of equal rows. */
export interface DistinctStep {
  readonly type: "distinct";
  readonly name: string;
  readonly of: number;
}

export const distinct: StepKind<DistinctStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [byKey(of, id)], tasks: "partitions", cut: "keys" }),
  schema: (_step, [schema]) => schema,
  args: undefined,
  functions: undefined,
  operands: undefined,
  types: sameTypes,
  size: sameSize,
  keepsGroups: undefined,
  describe: () => "merge equal rows",
};
