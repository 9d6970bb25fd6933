import type { FieldCondition, FieldPath, Stage } from "@fanfold/job";

export type JoinFields = readonly [left: readonly string[], right: readonly string[]];

/** The combined decisions of the rules. All numbers are step numbers, except in `split`. */
export interface Decisions {
  /** Aggregations whose map tasks shuffle partial aggregates instead of rows. */
  readonly merges: ReadonlySet<number>;
  /** Steps that need no shuffle, because their rows are already in their groups. */
  readonly inPlace: ReadonlySet<number>;
  /**
   * The steps that run inside the step that reads them, such as a `reduce` and its `mapValues` inside a join.
   * Maps the last step of each such chain to the whole chain.
   */
  readonly folded: ReadonlyMap<number, readonly number[]>;
  /** Maps each broadcast join to the side that is sent to every task. */
  readonly broadcasts: ReadonlyMap<number, number>;
  /** Maps each input to the fields that later steps use. */
  readonly reads: ReadonlyMap<number, readonly string[]>;
  /** Maps an input to the nested values that later steps use, if they need less than its fields whole. */
  readonly paths: ReadonlyMap<number, readonly FieldPath[]>;
  /** Maps an input to the paths that are used before its lines are parsed whole. */
  readonly early: ReadonlyMap<number, readonly FieldPath[]>;
  /** Maps each step after which lines are parsed to the fields that have been set until then. */
  readonly parses: ReadonlyMap<number, readonly string[]>;
  /** Maps each input to the conditions by which it may skip data. */
  readonly where: ReadonlyMap<number, readonly FieldCondition[]>;
  /** Maps each join to the fields of its sides that later steps use. */
  readonly joins: ReadonlyMap<number, JoinFields>;
  /** Steps whose rows are stored, and read from there by all later steps. */
  readonly stored: ReadonlySet<number>;
  /**
   * Steps that several stages compute. Each of those stages reports a digest of the step's rows, and the job
   * fails if the digests differ.
   */
  readonly compared: ReadonlySet<number>;
  /** Maps a compared step to the only fields in which its stages must agree. */
  readonly shared: ReadonlyMap<number, readonly string[]>;
  /** Maps the index of a stage in `Layout.drafts` to the ways in which its large partitions may be split among tasks. */
  readonly split: ReadonlyMap<number, Pick<Stage, "cut" | "cutIntoFiles">>;
}

export const noDecisions: Decisions = {
  merges: new Set(),
  inPlace: new Set(),
  folded: new Map(),
  broadcasts: new Map(),
  reads: new Map(),
  paths: new Map(),
  early: new Map(),
  parses: new Map(),
  where: new Map(),
  joins: new Map(),
  stored: new Set(),
  compared: new Set(),
  shared: new Map(),
  split: new Map(),
};
