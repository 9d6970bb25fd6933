/** A writer's error cannot be skipped, so vectors are checked before they reach it. A wrong length is then a bad record. */
import {
  type ColumnSpec,
  isMergeOutput,
  type NestedSpec,
  nestedValue,
  ownField,
  type PartRules,
  type WriterSpec,
} from "@fanfold/job";
import type { ProgramOutputs } from "../program/program.js";

const shapeOnly: PartRules = {
  missing: null,
  scalar: () => null,
  json: () => null,
  error: ({ name }, problem) => new Error(`the column "${name}" ${problem}`),
};

/** Returns a check for each output of a pipeline that declares vectors. */
export function vectorChecks({ rows }: ProgramOutputs): (readonly [string, (row: unknown) => void])[] {
  return rows.flatMap(({ name, writer }) => {
    const columns = isMergeOutput(name) ? [] : vectorColumns(writer);
    const check = (row: unknown): void => {
      for (const column of columns) nestedValue(ownField(Object(row), column.name), column, shapeOnly);
    };
    return columns.length === 0 ? [] : [[name, check] as const];
  });
}

function vectorColumns(writer: WriterSpec): ColumnSpec[] {
  const declared =
    writer.kind === "jsonLines"
      ? writer.dates?.columns
      : writer.kind === "parquet" || writer.kind === "arrow"
        ? writer.fields
        : [];
  // Missing values are left to the writer, which also takes rows that are arrays.
  return (declared ?? []).flatMap(({ name, nested }): ColumnSpec[] =>
    nested && hasVector(nested) ? [{ name, type: "any", isOptional: true, nested }] : [],
  );
}

function hasVector(nested: NestedSpec | undefined): boolean {
  if (nested?.kind === "list") return nested.length !== undefined || hasVector(nested.item.nested);
  return nested?.kind === "struct" && nested.fields.some(([, part]) => hasVector(part.nested));
}
