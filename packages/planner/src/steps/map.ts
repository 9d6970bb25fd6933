import { sameTypes } from "../field-types.js";
import { keptShare, sameSize } from "../size.js";
import { fieldsReadBy, objectReturnedBy, unionOf } from "../source/function-fields.js";
import { pathsReadBy } from "../source/function-paths.js";
import type { RowFunction, SideSteps, StepKind } from "../step-kind.js";

/** Calls a function with each row, or with the value of each pair. */
export interface FunctionStep<T extends string> {
  readonly type: T;
  readonly of: number;
  readonly run: RowFunction;
  readonly side: SideSteps;
}

export type MapStep =
  FunctionStep<"map"> | FunctionStep<"flatMap"> | FunctionStep<"filter"> | FunctionStep<"mapValues">;

export const map: StepKind<MapStep> = {
  rows: { fields: "new", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "none" },
  hashed: ["of"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: undefined,
  functions: ({ run }) => [run],
  uses: ({ run }, _wanted, { top }) => fieldsReadBy(run, top),
  paths: ({ run }, _wanted, top) => pathsReadBy(run, top),
  schema: () => undefined,
  operands: undefined,
  types({ run }, [types]) {
    const returned = objectReturnedBy(run);
    if (returned === undefined) return [];
    const { fields, hasOthers, spreadsRow, isComplete } = returned;
    if (!hasOthers)
      return [...fields].map(([name, field]) => [name, field === undefined ? undefined : types!.get(field)]);
    // The spread may come before or after a field of the same name, so such a field has no type.
    return spreadsRow && isComplete ? [...types!].filter(([name]) => !fields.has(name)) : [];
  },
  size: sameSize,
  keepsGroups: undefined,
  describe: ({ type }) => type,
};

/** The kind of `flatMap` and `mapValues`, whose functions do not return the row itself. */
export const mapParts: StepKind<MapStep> = {
  ...map,
  rows: { fields: "new", isDecoded: false, keepsOrder: true, keepsBroadcast: false, position: "none" },
  types: undefined,
};

export const filter: StepKind<MapStep> = {
  ...map,
  rows: { fields: "kept", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "none" },
  uses: ({ run }, wanted, { top }) => unionOf(fieldsReadBy(run, top), wanted),
  paths: ({ run }, wanted, top) => [...pathsReadBy(run, top), ...wanted],
  schema: (_step, [schema]) => schema,
  types: sameTypes,
  size: (_step, [{ most, share }]) => ({ most, share: share * keptShare }),
  keepsGroups: () => true,
};
