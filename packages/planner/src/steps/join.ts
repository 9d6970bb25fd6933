import type { JoinKind } from "@fanfold/job";
import { byKey, joinedSides, type StepKind } from "../step-kind.js";
import { joinedSize } from "./join-on.js";
import { type ReduceStep, reducedSide } from "./reduce.js";

/** Pairs each value of a key with each value of that key on the other side. */
export interface JoinStep {
  readonly type: "join";
  readonly name: string;
  readonly of: number;
  readonly other: number;
  readonly kind: JoinKind;
}

export const joinKinds: readonly JoinKind[] = ["inner", "left", "right", "full"];

export const join: StepKind<JoinStep> = {
  rows: { fields: "new", isDecoded: false, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "other", "kind"],
  inputs: ({ of, other }) => [of, other],
  needs({ of, other, kind }, place) {
    const folded = [of, other].map((side) => place.decided.folded.get(side) ?? []);
    const sides = [of, other].map((side, index) => {
      const [id] = folded[index]!;
      return id === undefined ? byKey(side) : reducedSide(place.steps[id] as ReduceStep, { ...place, id });
    });
    const absorbs = folded.flat();
    const cut = absorbs.length > 0 || kind === "right" || kind === "full" ? "keys" : "rows";
    const filtered = place.decided.filters.has(place.id) && joinedSides([of, other], place);
    return { type: "shuffle", sides, ...filtered, tasks: "partitions", cut, absorbs };
  },
  args: ({ kind }) => kind,
  functions: undefined,
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: joinedSize,
  keepsGroups: undefined,
  describe: ({ kind }) => `join by key (${kind})`,
  describeWrite: ({ name }, { isKeys }) => (isKeys ? `send the hashes of the keys to "${name}"` : undefined),
};
