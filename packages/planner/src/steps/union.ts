import { commonTypes } from "../field-types.js";
import { schemaOf } from "../schema.js";
import { bytesOf } from "../size.js";
import type { StepKind } from "../step-kind.js";

/** Concatenates the rows of several steps. A task reads its partition of each of them in turn. */
export interface UnionStep {
  readonly type: "union";
  readonly name: string;
  readonly sides: readonly number[];
}

export const union: StepKind<UnionStep> = {
  rows: { fields: "mixed", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "order" },
  hashed: ["name", "sides"],
  inputs: ({ sides }) => sides,
  needs: ({ sides }, { id }) => ({
    type: "shuffle",
    sides: sides.map((of) => [{ of, by: id, partitions: "all", spread: "tasks" }]),
    tasks: "partitions",
  }),
  schema: (_step, schemas) =>
    schemas.includes(undefined)
      ? undefined
      : schemaOf([...new Set(schemas.flatMap((schema) => [...schema!.keys()]))]),
  args: undefined,
  functions: undefined,
  operands: ({ sides }, { typedFields }) => ({
    matched: sides.flatMap(typedFields).map((name) => sides.map((side) => [side, name])),
  }),
  types: (_step, types, { inputs }) => commonTypes(types, inputs),
  size: (_step, inputs) => ({ most: inputs.reduce((sum, size) => sum + bytesOf(size), 0), share: 1 }),
  keepsGroups: undefined,
  describe: () => "read the rows of each side",
  describeWrite: ({ name }) => `send the rows to "${name}"`,
};
