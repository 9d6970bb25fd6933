/**
 * Finds the exact times whose unit differs from the one that a writer declares. Their values are bigints, so the
 * writer cannot tell their unit, and would store nanoseconds as if they were microseconds.
 */
import {
  type ColumnSpec,
  declaredColumnsOf,
  type ExactTimeType,
  isDateType,
  isExactTime,
  leavesOf,
  nestingOf,
  type WriterSpec,
} from "@fanfold/job";
import { typesOfAll } from "./column-types.js";
import { type FieldType, isAssumed } from "./field-types.js";
import type { PipelineSteps } from "./pipeline-steps.js";

export interface UnitChange {
  readonly kind: "time";
  /** The path of the field, for messages. */
  readonly name: string;
  readonly from: ExactTimeType;
  readonly to: ExactTimeType | "timestamp" | "date";
  /** False if `from` is only the unit of some input. The user's function may have converted the time, so it is only checked. */
  readonly isKnown: boolean;
}

/** The bigints of a column of microseconds whose unit nothing proves. */
export interface YearCheck {
  readonly kind: "micros";
  readonly name: string;
  /** Whether some input may declare microseconds. */
  readonly mayBeCopied: boolean;
}

export type TimeChange =
  | UnitChange
  | YearCheck
  | { readonly kind: "list" | "map"; readonly item: TimeChange }
  | { readonly kind: "struct"; readonly fields: readonly (readonly [key: string, change: TimeChange])[] };

const found = new WeakMap<PipelineSteps, ReturnType<typeof typesOfAll>>();

/** Returns the changes that the rows of the step `of` need for a writer; undefined if there are none. */
export function timeChangeOf(
  pipeline: PipelineSteps,
  of: number,
  writer: WriterSpec,
): TimeChange | undefined {
  const units = unitsRead(pipeline);
  const takesMicros = declaredBy(writer)
    .flatMap(leavesOf)
    .some(({ type }) => type === "timestamp_us");
  if (units.length === 0 && !takesMicros) return undefined;
  const types = typesOfStep(pipeline, of);
  return structOf(
    declaredBy(writer).map((column) => [column.name, changeOf(types.get(column.name), column, units)]),
  );
}

/** Like `timeChangeOf`, for a job without a plan. Its times are only checked. */
export function yearChecksOf(writer: WriterSpec): TimeChange | undefined {
  return structOf(declaredBy(writer).map((column) => [column.name, changeOf(undefined, column, undefined)]));
}

/** Returns the unit of each field that is an exact time or an array of them, for a sink whose table declares the types. */
export function timeUnitsOf(pipeline: PipelineSteps, output: string): ReadonlyMap<string, ExactTimeType> {
  const of = pipeline.outputs.find(({ name }) => name === output)?.of;
  const types = of === undefined || unitsRead(pipeline).length === 0 ? [] : [...typesOfStep(pipeline, of)];
  return new Map(types.flatMap(([name, { type }]) => (isExactTime(type) ? [[name, type] as const] : [])));
}

function typesOfStep(pipeline: PipelineSteps, of: number): ReadonlyMap<string, FieldType> {
  const types = found.getOrInsertComputed(pipeline, () => typesOfAll(pipeline, "databases"))[of]!;
  return new Map([...types].filter(([, type]) => !isAssumed(type)));
}

function unitsRead({ sources }: PipelineSteps): readonly ExactTimeType[] {
  const leaves = sources.flatMap(({ reader }) => declaredColumnsOf(reader)).flatMap(leavesOf);
  return [...new Set(leaves.map(({ type }) => type).filter(isExactTime))];
}

function declaredBy(writer: WriterSpec): readonly ColumnSpec[] {
  if (writer.kind === "parquet" || writer.kind === "arrow") return writer.fields ?? writer.planned ?? [];
  const columns = "dates" in writer ? (writer.dates?.columns ?? []) : [];
  return columns.map(({ name, type, nested }) => ({
    name,
    type: type ?? "any",
    isOptional: true,
    ...(nested && { nested }),
  }));
}

/** @param units the units that the inputs declare, if they are known */
function changeOf(
  given: FieldType | undefined,
  declared: ColumnSpec,
  units: readonly ExactTimeType[] | undefined,
): TimeChange | undefined {
  const nested = nestingOf(declared);
  if (nested === undefined) return unitChangeOf(given, declared, units);
  if (nested.kind === "json") return undefined;
  const parts = given && nestingOf({ ...given, name: "", isOptional: true });
  const item = parts?.kind === "list" ? parts.item : undefined;
  const fields = new Map(parts?.kind === "struct" ? parts.fields : []);
  // A struct and a map are both objects, so either may be written as the other.
  if (nested.kind === "struct")
    return structOf(
      nested.fields.map(([key, part]) => [key, changeOf(fields.get(key) ?? item, part, units)]),
    );
  if (nested.isMap && parts?.kind === "struct")
    return structOf(parts.fields.map(([key, part]) => [key, changeOf(part, nested.item, units)]));
  const change = changeOf(item, nested.item, units);
  return change && { kind: nested.isMap ? "map" : "list", item: change };
}

function unitChangeOf(
  given: FieldType | undefined,
  { name, type: to }: ColumnSpec,
  units: readonly ExactTimeType[] | undefined,
): TimeChange | undefined {
  if (!isExactTime(to) && !isDateType(to)) return undefined;
  if (to === "timestamp_us" && (given === undefined || given.type === "bigint"))
    return { kind: "micros", name, mayBeCopied: units?.includes(to) ?? true };
  const from = given?.type ?? units?.find((unit) => unit !== to);
  return from === undefined || from === to || !isExactTime(from)
    ? undefined
    : { kind: "time", name, from, to, isKnown: given !== undefined };
}

function structOf(all: readonly (readonly [string, TimeChange | undefined])[]): TimeChange | undefined {
  const fields = all.flatMap(([key, change]) => (change === undefined ? [] : [[key, change] as const]));
  return fields.length === 0 ? undefined : { kind: "struct", fields };
}
