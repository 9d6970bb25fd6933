import { joinedTypes } from "../field-types.js";
import { checkFields, fieldList, type Schema, StepMistake, schemaOf, shown } from "../schema.js";
import { sameSize } from "../size.js";
import type { StepKind } from "../step-kind.js";
import { type Distance, distanceOf, fieldsOf, inUnitOf } from "../step-options.js";
import { matchedKeys } from "./join-on.js";
import { inGroups } from "./sorted-groups.js";

/** Joins each row with the nearest earlier or later row of its group on the other side. */
export interface JoinAsOfStep {
  readonly type: "joinAsOf";
  readonly name: string;
  readonly of: number;
  readonly other: number;
  readonly by: readonly string[];
  readonly on: string;
  /** The name of the field `on` in the right side's rows. It differs from `on` if the join adds a prefix. */
  readonly otherOn: string;
  readonly isForward: boolean;
  readonly tolerance: Distance | undefined;
}

const optionNames = { by: [], on: [], direction: ["strategy"], tolerance: [], prefix: ["suffix"], name: [] };

/** @throws {StepMistake} if the arguments are invalid */
export function asOfArguments(
  given: unknown,
  [own, other]: readonly (Schema | undefined)[],
): Pick<JoinAsOfStep, "by" | "on" | "isForward" | "tolerance"> {
  const options = fieldsOf<typeof optionNames>("the second argument", given, optionNames);
  const { on, direction = "backward", tolerance } = options;
  if (typeof on !== "string")
    throw new StepMistake(`on must be the name of a field that both sides have, not ${shown(on)}`);
  if (direction !== "backward" && direction !== "forward")
    throw new StepMistake(`its direction must be "backward" or "forward", not ${shown(direction)}`);
  const by = fieldList(options.by ?? [], 0);
  checkFields(own, fieldList([...by, on]), "on the left side, ");
  checkFields(other, [...by, on], "on the right side, ");
  return {
    by,
    on,
    isForward: direction === "forward",
    tolerance: tolerance === undefined ? undefined : distanceOf("tolerance", tolerance),
  };
}

export const joinAsOf: StepKind<JoinAsOfStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "other", "by", "on", "otherOn", "isForward"],
  inputs: ({ of, other }) => [of, other],
  needs: ({ of, other, by }, { id }) => inGroups([of, other], id, by),
  args: ({ by, on, otherOn, isForward, tolerance }) => [by, on, otherOn, isForward, tolerance],
  schema: (_step, [left, right]) =>
    left && right && new Map([...left, ...schemaOf([...right.keys()].filter((field) => !left.has(field)))]),
  functions: undefined,
  operands: ({ of, other, by, on, otherOn, tolerance }, { typeOf }) => ({
    ordered: [[of, on]],
    matched: matchedKeys({ of, other, left: [...by, on], right: [...by, otherOn] }),
    inUnits: { tolerance: tolerance && inUnitOf(typeOf(of, on), tolerance) },
  }),
  types: ({ by, on }, inputs) => joinedTypes(inputs, [...by, on]),
  size: sameSize,
  keepsGroups: undefined,
  describe: ({ name, isForward }) => `${name} (${isForward ? "forward" : "backward"}), by sorting both sides`,
  describeWrite: ({ name }) => `partition by group for "${name}", sort`,
};
