import { sameTypes } from "../field-types.js";
import type { StepKind } from "../step-kind.js";

/** Keeps a pseudo-random share of the rows. */
export interface SampleStep {
  readonly type: "sample";
  readonly of: number;
  readonly share: number;
  readonly seed: number;
}

export const sample: StepKind<SampleStep> = {
  rows: { fields: "kept", isDecoded: false, keepsOrder: true, keepsBroadcast: true, position: "task" },
  hashed: ["of", "share", "seed"],
  inputs: ({ of }) => [of],
  needs: ({ of }) => ({ type: "sameTask", of, keepsTasks: true }),
  args: ({ share, seed }) => [share, seed],
  schema: (_step, [schema]) => schema,
  functions: undefined,
  operands: undefined,
  types: sameTypes,
  size: (step, [{ most, share }]) => ({ most, share: share * step.share }),
  keepsGroups: undefined,
  describe: ({ share }) => `sample a fraction of ${share}`,
};
