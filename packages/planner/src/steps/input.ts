import type { ColumnSpec } from "@fanfold/job";
import type { StepKind } from "../step-kind.js";

/** The records of an input. With `withPath`, each is a pair of its file's path and the record. */
export interface InputStep {
  readonly type: "input";
  /** Index among the pipeline's inputs, in the order of their names. */
  readonly source: number;
  readonly withPath: boolean;
}

export const input: StepKind<InputStep> = {
  rows: { fields: "new", isDecoded: false, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["source", "withPath"],
  inputs: () => [],
  needs: ({ source }) => ({ type: "source", source }),
  args: ({ source, withPath }, sources) => [sources[source], withPath],
  schema({ source, withPath }, _inputs, sources) {
    const { reader } = sources[source]!;
    // `splitFields` has no schema, because its fields are positions, not names.
    if (withPath || !("fields" in reader) || reader.kind === "splitFields" || reader.fields === undefined)
      return undefined;
    const folders = (reader.folders?.names ?? []).map((name) => ({ name, isOptional: true }));
    return new Map([...folders, ...reader.fields].map(({ name, isOptional }) => [name, { isOptional }]));
  },
  functions: undefined,
  operands: undefined,
  types({ source }, _inputs, { schema, sources }) {
    const { reader } = sources[source]!;
    const fields =
      schema === undefined || !("fields" in reader) ? [] : (reader.fields as readonly ColumnSpec[]);
    const sampled = "guessed" in reader && fields.length > 0 ? (reader.guessed.sampled ?? []) : [];
    return [...fields, ...sampled].map(
      ({ name, type, elements, nested, isDecimal, isTemporal, isInt64, minimum }) => [
        name,
        type === "any"
          ? nested && { type, nested, ...(minimum && { minimum }) }
          : {
              type,
              ...(elements && { elements }),
              ...(isDecimal && { isDecimal }),
              ...(isTemporal && { isTemporal }),
              ...(isInt64 && { isInt64 }),
              ...(minimum && { minimum }),
            },
      ],
    );
  },
  size: undefined,
  keepsGroups: undefined,
  describe: () => "read",
};
