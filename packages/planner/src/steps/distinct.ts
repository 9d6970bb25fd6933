import { byKey, type StepKind } from "../step-kind.js";

/** Keeps the first of equal rows. */
export interface DistinctStep {
  readonly type: "distinct";
  readonly name: string;
  readonly of: number;
}

export const distinct: StepKind<DistinctStep> = {
  gives: "rows",
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => ({ type: "shuffle", sides: [byKey(of, id)], tasks: "partitions", cut: "keys" }),
  schema: (_step, [schema]) => schema,
  describe: () => "merge equal rows",
};
