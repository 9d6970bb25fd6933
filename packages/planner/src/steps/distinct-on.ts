import type { Warning } from "@fanfold/job";
import { sameTypes } from "../field-types.js";
import { sameSize } from "../size.js";
import { type Fields, unionOf } from "../source/function-fields.js";
import { byKey, inOneTask, type StepKind } from "../step-kind.js";
import type { SortedGroups } from "./sorted-groups.js";

/** The maximum number of rows that a group may keep, because they are held in memory. */
export const distinctRowsMax = 10_000;

/** Keeps the first rows of each group. It is an aggregation, so each task sends only its own first rows. */
export interface DistinctOnStep extends SortedGroups {
  readonly type: "distinctOn";
  readonly name: string;
  readonly of: number;
  readonly rows: number;
  /** Set if neither the step nor its input has an order. */
  readonly ifRowsDiffer?: Warning;
  /** The fields in which a difference matters; undefined for all. */
  readonly compared?: Fields;
}

export const distinctOn: StepKind<DistinctOnStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "by", "order", "descending", "rows"],
  inputs: ({ of }) => [of],
  needs: ({ of, by }, { id }) =>
    by.length === 0
      ? { type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }
      : { type: "shuffle", sides: [byKey(of, id)], tasks: "partitions", cut: "keys" },
  args: ({ by, order, descending, rows }) => [by, order, descending, rows],
  // Otherwise, ties are broken by the hash of the whole row.
  uses: ({ by, order }, wanted, { isInInputOrder }) =>
    order.length === 0 || isInInputOrder() ? unionOf(new Set([...by, ...order]), wanted) : undefined,
  paths: ({ by, order }, wanted) => [...[...by, ...order].map((field) => [field]), ...wanted],
  schema: (_step, [schema]) => schema,
  functions: undefined,
  operands: ({ of, order }) => ({ ordered: order.map((field) => [of, field]) }),
  types: sameTypes,
  size: sameSize,
  keepsGroups: undefined,
  canMerge: () => true,
  describe: ({ rows }) => `keep the first ${rows === 1 ? "row" : `${rows} rows`} of each group`,
  describeWrite: ({ name }) => `send the first rows of each group to "${name}"`,
};
