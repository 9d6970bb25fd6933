import type { JoinOnKind } from "@fanfold/job";
import type { JoinFields } from "../decisions.js";
import { commonTypes, joinedTypes } from "../field-types.js";
import { checkFields, fieldList, type Schema, StepMistake, schemaOf, shown } from "../schema.js";
import type { Size, Sizes } from "../size.js";
import { type BundledFunctions, fieldsReadBy } from "../source/function-fields.js";
import type { FieldMatch, StepKind } from "../step-kind.js";

export type Condition = (left: unknown, right: unknown) => unknown;

/** Joins flat rows by some of their fields. */
export interface JoinOnStep {
  readonly type: "joinOn";
  readonly name: string;
  readonly of: number;
  readonly other: number;
  /** The key's fields on the left side and, in the same order, on the right side. */
  readonly left: readonly string[];
  readonly right: readonly string[];
  readonly kind: JoinOnKind;
  /** The condition that rows with equal keys must also meet. Its changes to them are dropped. */
  readonly where?: Condition;
  /** Set with `where`, because the plan's digest cannot hold a function. */
  readonly hasCondition?: true;
  /** The right side's fields that got a prefix, with their new names. `where` gets the old ones. */
  readonly prefixed?: { readonly fields: readonly string[]; readonly names: readonly string[] };
}

const kinds: readonly JoinOnKind[] = ["inner", "left", "right", "full", "semi", "anti"];

/** Whether the join gives the rows of a side that have no match. Side 0 is the left one. */
export function keepsUnmatched(kind: JoinOnKind, side: number): boolean {
  return kind === "full" || (side === 0 ? kind === "left" || kind === "anti" : kind === "right");
}

/** Whether the join only filters the left rows and adds no fields to them, as semi and anti joins do. */
export function isFilter(kind: JoinOnKind): boolean {
  return kind === "semi" || kind === "anti";
}

/** @throws {StepMistake} if the arguments are invalid */
export function joinArguments(
  on: unknown,
  kind: unknown,
  [own, other]: readonly (Schema | undefined)[],
): Pick<JoinOnStep, "left" | "right" | "kind"> {
  const known = kinds.find((each) => each === kind);
  if (known === undefined) throw new StepMistake(`its kind must be ${kinds.join(", ")}, not ${shown(kind)}`);
  const isPairs = typeof on === "object" && on !== null && !Array.isArray(on);
  const left = fieldList(isPairs ? Object.keys(on) : on, Array.isArray(on) ? 0 : 1);
  const right = isPairs ? Object.values(on).flatMap((field) => fieldList([field])) : left;
  checkFields(own, left, "on the left side, ");
  checkFields(other, right, "on the right side, ");
  return { left, right, kind: known };
}

/** Returns an error message if both sides have a field with the same name that is not a join key. */
export function clashOf(
  { left, right }: Pick<JoinOnStep, "left" | "right">,
  leftFields: readonly string[],
  rightFields: readonly string[],
): string | undefined {
  const isKey = (field: string): boolean =>
    left.some((name, index) => name === field && right[index] === field);
  const clash = leftFields.find((field) => rightFields.includes(field) && !isKey(field));
  return (
    clash && `both sides have the field ${shown(clash)}; pass a prefix, or use rename() or drop() on one side`
  );
}

/** Pairs each key field of the left side with that of the right side. */
export function matchedKeys({
  of,
  other,
  left,
  right,
}: Pick<JoinOnStep, "of" | "other" | "left" | "right">): FieldMatch[] {
  return left.map((field, n) => [
    [of, field],
    [other, right[n]!],
  ]);
}

/**
 * Returns the fields that the condition reads of each side, by their names after a prefix; `undefined` if it may use a
 * whole row.
 */
export function fieldsOfCondition(
  { where, prefixed }: JoinOnStep,
  top: BundledFunctions,
): JoinFields | undefined {
  if (where === undefined) return [[], []];
  const [left, right] = [fieldsReadBy(where, top), fieldsReadBy(where, top, 1)];
  const nameOf = (field: string): string => prefixed?.names[prefixed.fields.indexOf(field)] ?? field;
  return left && right && [[...left], [...right].map(nameOf)];
}

export function joinedSize({ kind }: Pick<JoinOnStep, "kind">, [own, other = own]: Sizes): Size {
  // Most joins follow a foreign key, so the result has about one row per row of the larger side.
  const most = isFilter(kind) ? own.most : Math.max(own.most, other.most);
  const [left, right] = [keepsUnmatched(kind, 0), keepsUnmatched(kind, 1)];
  return { most, share: (right ? 1 : own.share) * (left ? 1 : other.share) };
}

export const joinOn: StepKind<JoinOnStep> = {
  rows: { fields: "kept", isDecoded: false, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "other", "left", "right", "kind", "hasCondition"],
  inputs: ({ of, other }) => [of, other],
  needs({ of, other, kind }, place) {
    const inputs = [of, other];
    const side = place.decided.broadcasts.get(place.id);
    if (side !== undefined) {
      const table = { of: inputs[side]!, by: place.id, side, partitions: "one" } as const;
      return { type: "sameTask", of: inputs[1 - side]!, table };
    }
    const cut = keepsUnmatched(kind, 1) ? "keys" : "rows";
    const sides = inputs.map((input, n) => [
      { of: input, by: place.id, side: n, partitions: "all" } as const,
    ]);
    return { type: "shuffle", sides, tasks: "partitions", cut };
  },
  args: ({ left, right, kind, where }) => [left, right, kind, ...(where ? ["where"] : [])],
  schema({ kind }, [left, right]) {
    if (isFilter(kind)) return left;
    if (left === undefined || right === undefined) return undefined;
    const own = schemaOf([...left.keys()], keepsUnmatched(kind, 1) ? undefined : left);
    const others = [...right.keys()].filter((field) => !left.has(field));
    return new Map([...own, ...schemaOf(others, keepsUnmatched(kind, 0) ? undefined : right)]);
  },
  functions: ({ where }) => (where ? [where] : []),
  dropsChanges: true,
  operands: (step) => ({ matched: matchedKeys(step) }),
  types({ kind, left }, types, { inputs }) {
    if (isFilter(kind)) return types[0]!;
    return keepsUnmatched(kind, 1) ? commonTypes(types, inputs) : joinedTypes(types, left);
  },
  size: joinedSize,
  keepsGroups: undefined,
  describe: ({ name, kind, where }, { isHead }) =>
    `${name} (${kind}${where ? ", with a condition" : ""}), by ${isHead ? "sorting both sides" : "a broadcast table"}`,
  describeWrite: ({ name }) => `send the rows to "${name}"`,
};
