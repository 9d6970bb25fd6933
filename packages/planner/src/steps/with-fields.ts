import { fieldsReadBy, unionOf } from "../function-fields.js";
import { schemaOf } from "../schema.js";
import type { RowFunction, SideSteps, StepKind } from "../step-kind.js";

/** Adds or replaces fields of each row. */
export interface WithFieldsStep {
  readonly type: "withFields";
  readonly of: number;
  readonly fields: readonly string[];
  /** The function of each field in `fields`. */
  readonly runs: readonly RowFunction[];
  readonly side: SideSteps;
}

export const withFields: StepKind<WithFieldsStep> = {
  gives: "rows",
  hashed: ["of", "fields"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: ({ fields }) => fields,
  functions: ({ runs }) => runs,
  uses: ({ fields, runs }, wanted, { top }) =>
    unionOf(
      ...runs.map((run) => fieldsReadBy(run, top)),
      wanted && new Set([...wanted].filter((field) => !fields.includes(field))),
    ),
  schema: ({ fields }, [schema]) => schema && new Map([...schema, ...schemaOf(fields)]),
  describe: ({ fields }) => `withFields ${fields.join(", ")}`,
};
