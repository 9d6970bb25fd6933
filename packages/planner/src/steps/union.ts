import { schemaOf } from "../schema.js";
import type { StepKind } from "../step-kind.js";

/** Concatenates the rows of several steps. A task reads its partition of each of them in turn. */
export interface UnionStep {
  readonly type: "union";
  readonly name: string;
  readonly sides: readonly number[];
}

export const union: StepKind<UnionStep> = {
  gives: "rows",
  hashed: ["name", "sides"],
  inputs: ({ sides }) => sides,
  needs: ({ sides }, { id }) => ({
    type: "shuffle",
    sides: sides.map((of) => [{ of, by: id, partitions: "all", spread: "tasks" }]),
    tasks: "partitions",
  }),
  schema: (_step, schemas) =>
    schemas.includes(undefined)
      ? undefined
      : schemaOf([...new Set(schemas.flatMap((schema) => [...schema!.keys()]))]),
  describe: () => "read the rows of each side",
  describeWrite: ({ name }) => `send the rows to "${name}"`,
};
