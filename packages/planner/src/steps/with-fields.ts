import type { TypeEntry } from "../field-types.js";
import { schemaOf } from "../schema.js";
import { sameSize } from "../size.js";
import { fieldsReadBy, unionOf } from "../source/function-fields.js";
import { pathsReadBy } from "../source/function-paths.js";
import type { RowFunction, SideSteps, StepKind } from "../step-kind.js";

/** Adds or replaces fields of each row. */
export interface WithFieldsStep {
  readonly type: "withFields";
  readonly of: number;
  readonly fields: readonly string[];
  /** The function of each field in `fields`. */
  readonly runs: readonly RowFunction[];
  readonly side: SideSteps;
  /**
   * Set if the fields are the engine's own (see `chain/hoisted-functions.ts`). It lists the fields that the next step names,
   * which the new row must have even if they are getters or inherited.
   */
  readonly hoistedFor?: readonly string[];
  /** Set if the changes that a function makes to its row must reach neither the other functions nor the new row. */
  readonly dropsChanges?: boolean;
}

export const withFields: StepKind<WithFieldsStep> = {
  rows: { fields: "kept", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "none" },
  hashed: ["of", "fields"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: ({ fields }) => fields,
  functions: ({ runs }) => runs,
  paths: ({ fields, runs }, wanted, top) => [
    ...runs.flatMap((run) => pathsReadBy(run, top)),
    ...wanted.filter(([field]) => !fields.includes(field!)),
  ],
  uses: ({ fields, runs }, wanted, { top }) =>
    unionOf(
      ...runs.map((run) => fieldsReadBy(run, top)),
      wanted && new Set([...wanted].filter((field) => !fields.includes(field))),
    ),
  schema: ({ fields }, [schema]) => schema && new Map([...schema, ...schemaOf(fields)]),
  operands: undefined,
  types: ({ fields }, [types]) => [...types!, ...fields.map((name): TypeEntry => [name, undefined])],
  size: sameSize,
  keepsGroups: ({ fields }, keys) => !fields.some((field) => keys.includes(field)),
  describe: ({ fields }) => `withFields ${fields.join(", ")}`,
};
