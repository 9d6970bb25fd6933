import type { JoinKind } from "@fanfold/job";
import { fieldsReturnedBy } from "../source/function-fields.js";
import { byKey, type FieldMatch, type StepKind } from "../step-kind.js";
import { joinedSize } from "./join-on.js";
import type { KeyByStep } from "./key-by.js";
import type { MapStep } from "./map.js";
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

type KeyedStep = KeyByStep | MapStep | ReduceStep | { readonly type: "other" };

/** Returns the field that each part of a step's keys is a copy of, where that is known. */
function keyFieldsOf(steps: readonly KeyedStep[], id: number): readonly (FieldMatch[number] | undefined)[] {
  const step = steps[id]!;
  if (step.type === "mapValues" || step.type === "filter" || step.type === "reduce")
    return keyFieldsOf(steps, step.of);
  if (step.type !== "keyBy") return [];
  const fields = typeof step.key === "function" ? fieldsReturnedBy(step.key) : [step.key].flat();
  return fields.map((field) => (field === undefined ? undefined : [step.of, field]));
}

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
    return { type: "shuffle", sides, tasks: "partitions", cut, absorbs };
  },
  args: ({ kind }) => kind,
  functions: undefined,
  operands({ of, other }, { steps }) {
    const [left, right] = [of, other].map((side) => keyFieldsOf(steps as readonly KeyedStep[], side));
    return { matchedKeys: left!.flatMap((use, n) => (use && right![n] ? [[use, right![n]]] : [])) };
  },
  schema: undefined,
  types: undefined,
  size: joinedSize,
  keepsGroups: undefined,
  describe: ({ kind }) => `join by key (${kind})`,
};
