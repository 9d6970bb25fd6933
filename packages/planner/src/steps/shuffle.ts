import { sameTypes } from "../field-types.js";
import { sameSize } from "../size.js";
import { byKey, type StepKind } from "../step-kind.js";

/**
 * One of the two passes of `shuffle`. The first sorts the rows by their hash, which brings equal rows together.
 * The second numbers those, and sorts by a hash that includes the number. A single pass would either leave equal
 * rows next to each other, or give an order that depends on how the input is split.
 */
export interface ShuffleStep {
  readonly type: "shuffle";
  readonly name: string;
  readonly of: number;
  readonly seed: number;
  readonly isSecond: boolean;
}

export const shuffle: StepKind<ShuffleStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "seed", "isSecond"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [byKey(of, id)], tasks: "partitions", cut: "keys" }),
  args: ({ seed, isSecond }) => [seed, isSecond],
  functions: undefined,
  schema: (_step, [schema]) => schema,
  operands: undefined,
  types: sameTypes,
  size: sameSize,
  keepsGroups: undefined,
  describe: () => "merge in random order",
  describeWrite: ({ name }) => `partition at random for "${name}", sort`,
};
