/** `split` chooses a branch for each row, and each `branch` step passes on the rows of one branch. */
import { sameTypes } from "../field-types.js";
import { fieldsReadBy, unionOf } from "../function-fields.js";
import { pathsReadBy } from "../function-paths.js";
import { sameSize } from "../size.js";
import type { RowFunction, SideSteps, StepKind } from "../step-kind.js";

/** Only `branch` steps read its rows, and always in the same task, because the choice is not part of a row. */
export interface SplitStep {
  readonly type: "split";
  readonly of: number;
  /** The counter of each branch, and last that of the remaining rows. */
  readonly counters: readonly string[];
  /** The share of each branch; `null` for one with a test. */
  readonly shares: readonly (number | null)[];
  /** The tests of the branches without a share, in order. */
  readonly runs: readonly RowFunction[];
  readonly seed: number;
  readonly side: SideSteps;
}

export interface BranchStep {
  readonly type: "branch";
  readonly of: number;
  readonly index: number;
  readonly label: string;
}

const passesRows = {
  rows: { fields: "kept", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "none" },
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  schema: (_step, [schema]) => schema,
  operands: undefined,
  types: sameTypes,
  size: sameSize,
  keepsGroups: undefined,
} satisfies Partial<StepKind<{ readonly of: number }>>;

export function hasShares({ shares }: SplitStep): boolean {
  return shares.some((share) => share !== null);
}

export const split: StepKind<SplitStep> = {
  ...passesRows,
  hashed: ["of", "counters", "shares", "seed"],
  args: ({ counters, shares, seed }) => [counters, shares, seed],
  functions: ({ runs }) => runs,
  // A share is chosen by the hash of the whole row.
  uses: (step, wanted, { top }) =>
    hasShares(step) ? undefined : unionOf(wanted, ...step.runs.map((run) => fieldsReadBy(run, top))),
  paths: ({ runs }, wanted, top) => [...runs.flatMap((run) => pathsReadBy(run, top)), ...wanted],
  describe: ({ counters }) => `split into ${counters.length} branches`,
};

export const branch: StepKind<BranchStep> = {
  ...passesRows,
  hashed: ["of", "index"],
  args: ({ index }) => index,
  functions: undefined,
  uses: (_step, wanted) => wanted,
  paths: (_step, wanted) => wanted,
  describe: ({ label }) => `take the branch ${label}`,
};
