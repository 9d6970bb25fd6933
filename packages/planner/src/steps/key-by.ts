import type { FieldPath, Key } from "@fanfold/job";
import { sameSize } from "../size.js";
import { type Fields, fieldsReadBy, unionOf } from "../source/function-fields.js";
import { pathsReadBy } from "../source/function-paths.js";
import type { StepKind } from "../step-kind.js";

/**
 * Turns each row into a key-value pair. `key` and `value` are either both field names or both functions.
 * Without `value`, the whole row is the value.
 */
export interface KeyByStep {
  readonly type: "keyBy";
  readonly of: number;
  readonly key: string | readonly string[] | ((row: unknown) => Key);
  readonly value: string | ((row: unknown) => unknown) | undefined;
}

export const keyBy: StepKind<KeyByStep> = {
  rows: { fields: "kept", isDecoded: false, keepsOrder: true, keepsBroadcast: false, position: "none" },
  hashed: ["of"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: ({ key, value }) => [key, value].map((given) => (typeof given === "function" ? true : given)),
  functions: ({ key, value }) => [key, value].filter((given) => typeof given === "function"),
  paths({ key, value }, wanted, top) {
    const pathsOf = (given: typeof key | NonNullable<typeof value>): readonly FieldPath[] =>
      typeof given === "function" ? pathsReadBy(given, top) : [given].flat().map((field) => [field]);
    return [...pathsOf(key), ...(value === undefined ? wanted : pathsOf(value))];
  },
  uses({ key, value }, wanted, { top }) {
    const fieldsOf = (given: typeof key | NonNullable<typeof value>): Fields =>
      typeof given === "function" ? fieldsReadBy(given, top) : new Set([given].flat());
    // The names "0" and "1" mean the key and the value of the pair itself, so a step that uses them needs the
    // whole row.
    const ofValue = wanted?.has("0") || wanted?.has("1") ? undefined : wanted;
    return unionOf(fieldsOf(key), value === undefined ? ofValue : fieldsOf(value));
  },
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: sameSize,
  keepsGroups: undefined,
  describe: ({ key }) => (typeof key === "function" ? "keyBy" : "map by keyBy() on each record"),
};
