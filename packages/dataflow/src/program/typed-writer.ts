/**
 * Adds the column types that the plan knows to the writer of a pipeline's output. The writer's own
 * declarations take precedence.
 */
import {
  type ColumnSpec,
  type DateColumn,
  isExactType,
  leavesOf,
  type WriterSpec,
  withStoredIntegers,
} from "@fanfold/job";
import type { Step } from "@fanfold/planner";

/** Tells a CSV writer all fields of rows that differ in them, because it takes its header from the first row. */
export function withAllFields(writer: WriterSpec, { listed, schema }: Step): WriterSpec {
  if (writer.kind !== "csv" || writer.folders !== undefined) return writer;
  // Without rows, the header must then name these fields, and not the parts of a pair.
  if (schema !== undefined) return Object.assign({ takesRows: true }, writer);
  return listed?.isUneven === true ? Object.assign({ planned: listed.names }, writer) : writer;
}

export function typedWriter(writer: WriterSpec, planned: readonly ColumnSpec[]): WriterSpec {
  if (writer.kind === "parquet" || writer.kind === "arrow") {
    const { fields, planned: own = [] } = writer;
    const others = planned
      .map(withStoredIntegers)
      .filter(({ name }) => !own.some((column) => column.name === name))
      .map((column) =>
        leavesOf(column).some(({ type }) => type === "date") ? { ...column, isPlanned: true } : column,
      );
    return fields === undefined && others.length > 0 ? { ...writer, planned: [...others, ...own] } : writer;
  }
  if (writer.kind !== "csv" && writer.kind !== "jsonLines" && writer.kind !== "xlsx") return writer;
  const { dates } = writer;
  const shortensDays = writer.kind === "csv" && dates?.dateFormat === undefined;
  // Declare only the columns whose planned type changes how they are formatted. The values alone decide the
  // format of all others.
  const spelled = planned.flatMap(({ name, type, elements, nested, minimum }): DateColumn[] => {
    const marks = { isPlanned: true, ...(minimum && { isMinimum: true as const }) } as const;
    const own = dates?.columns.find((column) => column.name === name);
    if (elements !== undefined || own?.type !== undefined || own?.nested !== undefined) return [];
    if (nested !== undefined) return writer.kind === "jsonLines" ? [{ name, nested, ...marks }] : [];
    if (isExactType(type))
      return [{ ...(dates?.dateFormat && { dateFormat: dates.dateFormat }), ...own, name, type, ...marks }];
    // A function may have given a day a time.
    return type === "date" && shortensDays && own === undefined
      ? [{ name, type, ...marks, isMinimum: true }]
      : [];
  });
  if (spelled.length === 0) return writer;
  const others = dates?.columns.filter(({ name }) => !spelled.some((column) => column.name === name)) ?? [];
  return { ...writer, dates: { ...dates, columns: [...spelled, ...others] } };
}
