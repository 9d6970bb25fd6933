import type { Resources } from "@fanfold/job";
import { sameTypes } from "../field-types.js";
import { sameSize } from "../size.js";
import type { StepKind } from "../step-kind.js";

/** Passes rows on unchanged, and marks them for a planner rule. */
export interface HintStep {
  readonly type: "hint";
  readonly of: number;
  /** `unsorted` takes the place of a sort that nothing needs. */
  readonly hint: "broadcast" | "persist" | "needs" | "pipelined" | "unsorted";
  /** Set only if `hint` is `needs`. */
  readonly resources?: Resources;
}

export const hint: StepKind<HintStep> = {
  rows: { fields: "kept", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "none" },
  hashed: ["of", "hint"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of }),
  args: (step) => step.hint,
  uses: (_step, wanted) => wanted,
  paths: (_step, wanted) => wanted,
  schema: (_step, [schema]) => schema,
  functions: undefined,
  operands: undefined,
  types: sameTypes,
  size: sameSize,
  keepsGroups: ({ hint }) => hint === "unsorted",
  describe: ({ hint }) =>
    hint === "pipelined"
      ? "pipelined (a job keeps its barriers: each async step takes all its rows first)"
      : hint,
};
