/** A `check` step counts the rows that fail each rule, and its `verdict` judges those counts. Neither lies on the way of the rows to an output. */
import { byKey, givesValue, inOneTask, type StepKind } from "../step-kind.js";

export interface CheckStep {
  readonly type: "check";
  readonly name: string;
  readonly of: number;
  /** The names of the tests, and last that of `unique` if it has fields. */
  readonly rules: readonly string[];
  readonly runs: readonly ((row: unknown) => unknown)[];
  readonly unique: readonly string[];
}

export interface VerdictStep {
  readonly type: "verdict";
  readonly name: string;
  readonly of: number;
  /** The user's name for the check. */
  readonly label: string;
  readonly rules: readonly string[];
  /** The share of the rows that must pass each rule. */
  readonly shares: readonly number[];
  readonly min: number;
  readonly max: number;
  readonly warns: boolean;
}

export const check: StepKind<CheckStep> = {
  rows: { fields: "new", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "rules", "unique"],
  inputs: ({ of }) => [of],
  needs: ({ of, unique }, { id }) =>
    unique.length === 0
      ? { type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }
      : { type: "shuffle", sides: [byKey(of, id)], tasks: "partitions" },
  args: ({ name, rules, unique }) => [name, rules, unique],
  functions: ({ runs }) => runs,
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
  describe: () => "count the rows that fail each rule",
  describeWrite: ({ name }) => `test each row for "${name}"`,
};

export const verdict: StepKind<VerdictStep> = {
  ...givesValue,
  hashed: ["name", "of", "shares", "min", "max", "warns"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }),
  args: ({ shares, min, max, warns }) => [shares, min, max, warns],
  functions: undefined,
  operands: undefined,
  describe: ({ warns }) => `${warns ? "warn" : "fail"} if a rule is broken`,
};
