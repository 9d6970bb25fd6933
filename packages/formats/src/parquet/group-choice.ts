/** Finds the row groups that may have a row which meets a stage's conditions, by the statistics in the footer. */
import type { ColumnSpec, FieldCondition } from "@fanfold/job";
import { isDateObject } from "@fanfold/job";
import type { ColumnMetaData, SchemaTree } from "hyparquet";
import { declaredBounds, type FieldBounds, mayMatch, type StoredBounds } from "../columns/value-bounds.js";
import type { ParquetFile, RowGroup } from "./parquet-file.js";
import { calendarOf } from "./parquet-footer.js";
import { isFlat, meaningOf, unitOf } from "./parquet-values.js";

/** A declared field, and its column in the file. */
export interface StoredField {
  readonly field: ColumnSpec;
  readonly tree: SchemaTree | undefined;
}

/** Returns a test of whether a row group must be read. */
export function groupChoice(
  { metadata }: ParquetFile,
  fields: readonly StoredField[],
  where: readonly FieldCondition[],
): (group: RowGroup) => boolean {
  const flat = fields.flatMap(({ field, tree }) =>
    tree !== undefined && isFlat(tree) ? { field, tree } : [],
  );
  const { isJulian } = calendarOf(metadata);
  return (group) => {
    if (where.length === 0 || group.rowEnd === group.rowStart) return true;
    const chunkOf = ({ element }: SchemaTree): ColumnMetaData => group.chunkOf([element.name]).meta;
    // A null in a required field is a bad record, which the job must report.
    if (
      flat.some(({ field, tree }) => !field.isOptional && (chunkOf(tree).statistics?.null_count ?? 0n) > 0n)
    )
      return true;
    return mayMatch(where, (name): FieldBounds => {
      const found = flat.find(({ field }) => field.name === name);
      if (found === undefined) return undefined;
      const chunk = chunkOf(found.tree);
      if (chunk.statistics?.null_count === chunk.num_values) return "none";
      const stored = storedBounds(found.tree, chunk);
      if (stored === undefined || (isJulian && ["day", "time"].includes(stored.kind))) return undefined;
      return declaredBounds(found.field, stored);
    });
  };
}

/** The older fields `min` and `max` are not used, because their order was wrong for texts and unsigned numbers. */
export function storedBounds(
  { element }: SchemaTree,
  { statistics }: ColumnMetaData,
): StoredBounds | undefined {
  const [min, max]: unknown[] = [statistics?.min_value, statistics?.max_value];
  const meaning = meaningOf(element);
  if (meaning === "text") return { kind: "text", min, max };
  if (meaning === "date" || meaning === "timestamp") {
    const kind = meaning === "date" ? "day" : "time";
    return isDateObject(min) && isDateObject(max)
      ? {
          kind,
          min: min.getTime(),
          max: max.getTime(),
          unitsPerMs: { MILLIS: 1, MICROS: 1e3, NANOS: 1e6 }[unitOf(element)],
        }
      : undefined;
  }
  if (meaning !== "plain" || element.type?.endsWith("BYTE_ARRAY") !== false) return undefined;
  return { kind: element.type === "BOOLEAN" ? "boolean" : "number", min, max };
}
