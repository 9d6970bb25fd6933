/** Finds the files of a Delta table that may have a row which meets a job's conditions, by partition values and statistics. */

import {
  declaredBounds,
  type FieldBounds,
  folderDate,
  mayMatch,
  msPerDay,
  type StoredBounds,
} from "@fanfold/formats";
import type { ColumnSpec, FieldCondition } from "@fanfold/job";
import { type AddAction, type FileStatistics, statisticsOf } from "../log/actions.js";
import { type DeltaColumn, scalarTypeOf } from "../schema/delta-schema.js";
import { partitionValue } from "../schema/partition-values.js";

export interface DeclaredColumn {
  readonly field: ColumnSpec;
  readonly column: DeltaColumn;
}

const kinds: Readonly<Record<string, StoredBounds["kind"]>> = {
  string: "text",
  boolean: "boolean",
  int32: "number",
  bigint: "number",
  float32: "number",
  number: "number",
  date: "day",
  timestamp_us: "time",
};

export function fileMayMatch(
  file: AddAction,
  declared: readonly DeclaredColumn[],
  where: readonly FieldCondition[],
): boolean {
  if (where.length === 0) return true;
  const statistics = statisticsOf(file);
  const hasNulls = ({ isPartition, stored }: DeltaColumn): boolean =>
    isPartition ? !file.partitionValues[stored] : Number(statistics.nullCount?.[stored]) > 0;
  // Keep a file that has a null in a required field, because the job must report that bad record. Lists are
  // exempt, because their null count includes more than null lists.
  if (
    declared.some(
      ({ field, column }) => !field.isOptional && typeof column.type === "string" && hasNulls(column),
    )
  )
    return true;
  return mayMatch(where, boundsOfFile(file, declared, statistics));
}

/** Returns a function that gives the bounds of a declared field in a file. */
export function boundsOfFile(
  file: AddAction,
  declared: readonly DeclaredColumn[],
  statistics: FileStatistics = statisticsOf(file),
): (name: string) => FieldBounds {
  return (name) => {
    const found = declared.find(({ field }) => field.name === name);
    const kind = found && kinds[scalarTypeOf(found.column.type)];
    if (found === undefined || kind === undefined) return undefined;
    const { field, column } = found;
    if (!column.isPartition) {
      if (
        statistics.numRecords !== undefined &&
        statistics.nullCount?.[column.stored] === statistics.numRecords
      )
        return "none";
      const [min, max] = [statistics.minValues, statistics.maxValues].map((values) =>
        boundOf(column, values?.[column.stored]),
      );
      // Writers truncate long strings, so the maximum is only a prefix.
      return declaredBounds(field, {
        kind,
        min,
        max: kind === "text" && typeof max === "string" ? `${max}\uffff` : max,
      });
    }
    const raw = partitionValue(column, file.partitionValues[column.stored]).values[0];
    if (raw === undefined) return "none";
    const value =
      kind === "day" ? (raw as number) * msPerDay : kind === "time" ? Number((raw as bigint) / 1000n) : raw;
    return declaredBounds(field, { kind, min: value, max: value });
  };
}

function boundOf({ type }: DeltaColumn, value: unknown): unknown {
  switch (scalarTypeOf(type)) {
    case "date":
    case "timestamp_us":
      return typeof value === "string" ? folderDate(value).getTime() : undefined;
    case "bigint":
      // Use only safe integers as bounds, because `JSON.parse` has rounded larger ones.
      return Number.isSafeInteger(value) ? value : undefined;
    case "float32":
      return typeof value === "number" ? Math.fround(value) : undefined;
    default:
      return value;
  }
}
