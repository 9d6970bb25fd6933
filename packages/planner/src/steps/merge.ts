import type { WriterSpec } from "@fanfold/job";
import { byKey, inOneTask, type StepKind } from "../step-kind.js";

/** The phases of a merge, in order. Each is a stage. `tables/merge/merge-phases.ts` implements them. */
export const mergePhases = ["changes", "files", "keys", "winners", "groups", "rewrite"] as const;
export type MergePhase = (typeof mergePhases)[number];

/** One phase of merging an output's rows into a table by key. The first takes those rows, and the others take pairs. */
export interface MergeStep {
  readonly type: "merge";
  readonly name: string;
  readonly of: number;
  readonly phase: MergePhase;
  readonly output: string;
  readonly writer: WriterSpec;
  /** Whether the order of the output's rows decides among changes with equal `newer`. */
  readonly isOrdered: boolean;
}

const descriptions: Readonly<Record<MergePhase, string>> = {
  changes: "keep one row per key, and write those rows",
  files: "choose the table's files that may hold the keys",
  keys: "read the keys of those files",
  winners: "find the rows that are replaced, deleted or out of date",
  groups: "find the other rows of the groups that the job has",
  rewrite: "rewrite the files that have such rows",
};

export const merge: StepKind<MergeStep> = {
  rows: { fields: "new", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "task" },
  hashed: ["name", "of", "phase", "output"],
  inputs: ({ of }) => [of],
  needs: ({ of, phase }, { id }) =>
    phase === "files"
      ? { type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }
      : { type: "shuffle", sides: [byKey(of, id)], tasks: "partitions" },
  args: ({ writer }) => writer,
  functions: undefined,
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
  describe: ({ phase }) => descriptions[phase],
};
