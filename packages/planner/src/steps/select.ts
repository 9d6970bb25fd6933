import { schemaOf } from "../schema.js";
import type { StepKind } from "../step-kind.js";

/** Keeps some fields of each row. */
export interface SelectStep {
  readonly type: "select";
  readonly of: number;
  readonly fields: readonly string[];
}

export const select: StepKind<SelectStep> = {
  gives: "rows",
  hashed: ["of", "fields"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: ({ fields }) => fields,
  uses: ({ fields }) => new Set(fields),
  schema: ({ fields }, [schema]) => schemaOf(fields, schema),
  describe: ({ fields }) => `select ${fields.join(", ")}`,
};
