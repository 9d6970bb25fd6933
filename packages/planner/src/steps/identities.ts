import { type Aggregator, aggregatorSignature } from "@fanfold/job";
import { sameSize } from "../size.js";
import { fieldsOfAggregators } from "../source/function-fields.js";
import { pathsOfAggregators } from "../source/function-paths.js";
import type { StepKind } from "../step-kind.js";
import { functionsOfAggregator } from "../user-function.js";

/**
 * Gives a row `{ value }` for each value that a `countDistinct` would take. Those fields are valid keys, and are
 * equal if the values are.
 */
export interface IdentitiesStep {
  readonly type: "identities";
  readonly of: number;
  /** The name of the step that the user wrote. */
  readonly label: string;
  readonly by: Aggregator<unknown, unknown>;
  /** Whether that step refuses rows that are not objects. `groupBy` does, and `total` does not. */
  readonly needsFields: boolean;
}

export const identities: StepKind<IdentitiesStep> = {
  rows: { fields: "listed", isDecoded: false, keepsOrder: true, keepsBroadcast: false, position: "none" },
  hashed: ["of"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: ({ by, needsFields }) => [aggregatorSignature(by), needsFields],
  functions: ({ by }) => functionsOfAggregator(by),
  paths: ({ by }, _wanted, top) => pathsOfAggregators([by], top),
  uses: ({ by }, _wanted, { top }) => fieldsOfAggregators([by], top),
  schema: () => new Map([["value", { isOptional: false }]]),
  operands: undefined,
  types: undefined,
  size: sameSize,
  keepsGroups: undefined,
  describe: () => "take the values to count",
};
