import type { AnyJob } from "@fanfold/job";
import { byKey, type StepKind } from "../step-kind.js";
import { opaque } from "../user-function.js";

/** A step that runs a job's `map` and `reduce` on the rows. */
export interface ThroughStep {
  readonly type: "through";
  readonly name: string;
  readonly of: number;
  readonly job: AnyJob;
}

export const through: StepKind<ThroughStep> = {
  rows: { fields: "new", isDecoded: false, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [byKey(of, id)], tasks: "partitions" }),
  functions: ({ job: { reduce } }) => (typeof reduce === "function" ? [opaque, reduce] : [opaque]),
  args: undefined,
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
  describe: () => "merge by key",
};
