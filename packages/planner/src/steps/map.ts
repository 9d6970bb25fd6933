import { fieldsReadBy, unionOf } from "../function-fields.js";
import type { RowFunction, SideSteps, StepKind } from "../step-kind.js";

/** Calls a function with each row, or with the value of each pair. */
export interface FunctionStep<T extends string> {
  readonly type: T;
  readonly of: number;
  readonly run: RowFunction;
  readonly side: SideSteps;
}

export type MapStep =
  | FunctionStep<"map">
  | FunctionStep<"flatMap">
  | FunctionStep<"filter">
  | FunctionStep<"mapValues">;

export const map: StepKind<MapStep> = {
  gives: "rows",
  hashed: ["of"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  functions: ({ run }) => [run],
  uses: ({ type, run }, wanted, { top }) =>
    unionOf(fieldsReadBy(run, top), type === "filter" ? wanted : new Set()),
  schema: ({ type }, [schema]) => (type === "filter" ? schema : undefined),
  describe: ({ type }) => type,
};
