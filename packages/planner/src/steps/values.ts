import { identityOf } from "@fanfold/job";
import { givesValue, inOneTask, type StepKind } from "../step-kind.js";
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
  ...givesValue,
  hashed: ["value"],
  inputs: () => [],
  needs: () => ({ type: "computed" }),
  args: ({ value }) => String(identityOf([value])),
  functions: undefined,
  operands: undefined,
  describe: () => "value",
};

export const mapped: StepKind<MappedStep> = {
  ...givesValue,
  hashed: ["of"],
  inputs: ({ of }) => [of],
  needs: () => ({ type: "computed" }),
  functions: ({ run }) => [run],
  args: undefined,
  operands: undefined,
  describe: () => "map",
};

export const toMap: StepKind<ToMapStep> = {
  ...givesValue,
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "read", from: inOneTask(of, id) }),
  args: undefined,
  functions: undefined,
  operands: undefined,
  describe: () => "toMap",
  describeWrite: ({ name }) => `gather the value "${name}"`,
};
