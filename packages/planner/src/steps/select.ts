import { schemaOf } from "../schema.js";
import { sameSize } from "../size.js";
import type { StepKind } from "../step-kind.js";

/** Keeps some fields of each row. */
export interface SelectStep {
  readonly type: "select";
  readonly of: number;
  readonly fields: readonly string[];
}

export const select: StepKind<SelectStep> = {
  rows: { fields: "listed", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "none" },
  hashed: ["of", "fields"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: ({ fields }) => fields,
  uses: ({ fields }) => new Set(fields),
  schema: ({ fields }, [schema]) => schemaOf(fields, schema),
  functions: undefined,
  operands: undefined,
  types: ({ fields }, [types]) => fields.map((name) => [name, types!.get(name)]),
  size: sameSize,
  keepsGroups: ({ fields }, keys) => keys.every((key) => fields.includes(key)),
  describe: ({ fields }) => `select ${fields.join(", ")}`,
};
