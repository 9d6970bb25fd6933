/** Tells the writer of a pipeline's output the types that the plan knows. What the writer declares itself comes first. */
import type { ColumnSpec, WriterSpec } from "@fanfold/job";

export function typedWriter(writer: WriterSpec, planned: readonly ColumnSpec[]): WriterSpec {
  if (writer.kind === "parquet" || writer.kind === "arrow")
    return writer.fields === undefined && planned.length > 0 ? Object.assign({ planned }, writer) : writer;
  if (writer.kind !== "csv" || writer.dates?.dateFormat !== undefined) return writer;
  // Of all types, only a date is spelled in another way than its value implies.
  const days = planned.filter(({ type, elements }) => type === "date" && elements === undefined);
  if (days.length === 0) return writer;
  const columns = days.map(({ name }) => ({ name, type: "date" }) as const);
  return { ...writer, dates: { columns: [...columns, ...(writer.dates?.columns ?? [])] } };
}
