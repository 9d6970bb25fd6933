import type { SideSteps, StepKind } from "../step-kind.js";
import { givesValue } from "../step-kind.js";

/**
 * A step that computes a value in a single task, and stores it for later stages. If `done` is set, that task
 * also reports whether the loop has ended.
 */
export interface KeptStep {
  readonly type: "kept";
  readonly name: string;
  readonly of: number;
  readonly done: number | undefined;
  /** Set if this round is the last one that the loop's limit allows. */
  readonly isLast?: true;
}

/** The value of the last round that ran. */
export interface LastValueStep {
  readonly type: "lastValue";
  readonly rounds: readonly number[];
}

/** The rows of the last round that ran. */
export interface LastRowsStep {
  readonly type: "lastRows";
  readonly name: string;
  readonly rounds: readonly number[];
  /**
   * For each round, the step that decides whether the round is skipped (see `Step.unless`). It cannot be
   * taken from the round's result, because a round may return rows that were made before it.
   */
  readonly guards: readonly (number | undefined)[];
  readonly side: SideSteps;
}

export const kept: StepKind<KeptStep> = {
  ...givesValue,
  hashed: ["name", "of", "done"],
  inputs: ({ of, done }) => (done === undefined ? [of] : [of, done]),
  needs: () => ({ type: "shuffle", sides: [], tasks: "one" }),
  args: undefined,
  functions: undefined,
  operands: undefined,
  describe: () => "run as one task",
  describeCall: () => "compute the value",
};

export const lastValue: StepKind<LastValueStep> = {
  ...givesValue,
  hashed: ["rounds"],
  inputs: ({ rounds }) => rounds,
  needs: ({ rounds }) => ({ type: "read", from: rounds.map((of) => ({ of, partitions: "one" })) }),
  args: undefined,
  functions: undefined,
  operands: undefined,
  describe: () => "the value of the last round",
};

export const lastRows: StepKind<LastRowsStep> = {
  rows: { fields: "mixed", isDecoded: false, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "rounds"],
  inputs: ({ rounds }) => rounds,
  needs: ({ rounds, guards }, { id }) => ({
    type: "shuffle",
    sides: [
      rounds.map((of, round) => ({ of, by: id, partitions: "all", spread: "tasks", unless: guards[round] })),
    ],
    tasks: "partitions",
  }),
  schema: (_step, schemas) =>
    new Set(schemas.map((schema) => schema && JSON.stringify([...schema]))).size === 1
      ? schemas[0]
      : undefined,
  args: undefined,
  functions: undefined,
  operands: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
  describe: () => "read rows",
};
