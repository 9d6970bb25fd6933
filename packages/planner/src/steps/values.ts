/** Steps that produce a single value and need no stage of their own. */
import { identityOf } from "@fanfold/job";
import { inOneTask, type StepKind } from "../step-kind.js";
import type { FunctionStep } from "./map.js";

/** A value that is known when the plan is made. */
export interface ConstantStep {
  readonly type: "constant";
  readonly value: unknown;
}

/**
 * A value that a function computes from another value. The function runs in each task that needs the result.
 */
export type MappedStep = FunctionStep<"mapped">;

/** Collects key-value pairs into a `Map`. */
export interface ToMapStep {
  readonly type: "toMap";
  readonly name: string;
  readonly of: number;
}

export const constant: StepKind<ConstantStep> = {
  gives: "value",
  hashed: ["value"],
  inputs: () => [],
  needs: () => ({ type: "computed" }),
  args: ({ value }) => String(identityOf([value])),
  describe: () => "value",
};

export const mapped: StepKind<MappedStep> = {
  gives: "value",
  hashed: ["of"],
  inputs: ({ of }) => [of],
  needs: () => ({ type: "computed" }),
  functions: ({ run }) => [run],
  describe: () => "map",
};

export const toMap: StepKind<ToMapStep> = {
  gives: "value",
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "read", from: inOneTask(of, id) }),
  describe: () => "toMap",
  describeWrite: ({ name }) => `gather the value "${name}"`,
};
