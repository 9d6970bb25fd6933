import type { Key, StepContext } from "@fanfold/job";
import { groupedSize } from "../size.js";
import { byKey, type SideSteps, type SideValues, type StepKind } from "../step-kind.js";

/** Calls a function with each key and all its values. */
export interface GroupsStep {
  readonly type: "groups";
  readonly name: string;
  readonly of: number;
  readonly run: (
    key: unknown,
    values: Iterable<unknown>,
    side: SideValues,
    context: StepContext,
  ) => Iterable<unknown>;
  readonly order: ((value: unknown) => Key) | undefined;
  readonly side: SideSteps;
}

export const groups: StepKind<GroupsStep> = {
  rows: { fields: "new", isDecoded: false, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of, order }, { id }) =>
    order === undefined
      ? { type: "shuffle", sides: [byKey(of)], tasks: "partitions", cut: "keys" }
      : { type: "shuffle", sides: [byKey(of, id)], tasks: "partitions" },
  args: ({ order }) => order !== undefined,
  functions: ({ run, order }) => (order === undefined ? [run] : [run, order]),
  operands: ({ of, order }) => (order === undefined ? {} : { ordered: [[of, order]] }),
  schema: undefined,
  types: undefined,
  size: groupedSize,
  keepsGroups: undefined,
  describe: () => "merge by key",
  describeCall: () => "groups",
};
