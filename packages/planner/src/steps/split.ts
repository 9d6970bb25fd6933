/** `split` chooses a branch for each row, and each `branch` step passes on the rows of one branch. */
import { sameTypes } from "../field-types.js";
import { sameSize } from "../size.js";
import { fieldsReadBy, unionOf } from "../source/function-fields.js";
import { pathsReadBy } from "../source/function-paths.js";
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
  /** The fields or the function that the shares are drawn by. Default: the whole row. */
  readonly by: readonly string[] | ((row: unknown) => unknown) | undefined;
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

function functionsOf({ runs, by }: SplitStep): readonly RowFunction[] {
  return typeof by === "function" ? [...runs, by] : runs;
}

function drawnFields({ by }: SplitStep): readonly string[] {
  return typeof by === "object" ? by : [];
}

export const split: StepKind<SplitStep> = {
  ...passesRows,
  hashed: ["of", "counters", "shares", "seed", "by"],
  args: ({ counters, shares, seed, by }) => [
    counters,
    shares,
    seed,
    ...(by ? [typeof by === "function" || by] : []),
  ],
  functions: functionsOf,
  uses: (step, wanted, { top }) =>
    hasShares(step) && step.by === undefined
      ? undefined
      : unionOf(
          wanted,
          new Set(drawnFields(step)),
          ...functionsOf(step).map((run) => fieldsReadBy(run, top)),
        ),
  paths: (step, wanted, top) => [
    ...drawnFields(step).map((field) => [field]),
    ...functionsOf(step).flatMap((run) => pathsReadBy(run, top)),
    ...wanted,
  ],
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
