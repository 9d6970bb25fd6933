/** Determines the type with which a job would declare a Parquet column. */

import { exactTypeOf } from "@fanfold/job";
import type { FileMetaData, SchemaElement, SchemaTree } from "hyparquet";
import { listOf, type StoredPart, storedPart } from "../columns/stored-parts.js";
import type { StoredType } from "../columns/table-rows.js";
import { leavesIn } from "./chosen-leaves.js";
import { isFlat, meaningOf, scaleOf, unitOf } from "./parquet-values.js";

export function storedTypeOf(tree: SchemaTree, metadata: FileMetaData): StoredType {
  const own = { ...plainTypeOf(tree, metadata), hasLargeIntegers: hasLargeIntegers(tree, metadata) };
  const nested = own.declared === "any" ? nestedTypeOf(tree, metadata) : undefined;
  if (nested === undefined || nested.type === "any") return own;
  return { ...own, nested, hasNulls: mayBeNull(tree, metadata) };
}

function hasLargeIntegers(tree: SchemaTree, { row_groups: groups }: FileMetaData): boolean | undefined {
  const paths = leavesIn(tree).flatMap(({ element, path }) =>
    leafType(element) === "bigint" ? path.join("\0") : [],
  );
  if (paths.length === 0) return false;
  const bounds = groups
    .flatMap(({ columns }) => columns)
    .filter(
      ({ meta_data: chunk }) => chunk?.type === "INT64" && paths.includes(chunk.path_in_schema.join("\0")),
    )
    .flatMap(({ meta_data: chunk }) => [chunk!.statistics?.min_value, chunk!.statistics?.max_value]);
  if (bounds.some((bound) => typeof bound === "bigint" && !Number.isSafeInteger(Number(bound)))) return true;
  return bounds.every((bound) => typeof bound === "bigint") ? false : undefined;
}

/** Maps, variants and the legacy layouts of lists have the type `any`. */
function nestedTypeOf(tree: SchemaTree, metadata: FileMetaData): Omit<StoredPart, "name"> {
  const { element, children } = tree;
  if (isFlat(tree)) return { type: meaningOf(element) === "json" ? "json" : leafType(element) };
  const partOf = (part: SchemaTree): StoredPart =>
    storedPart(part.element.name, nestedTypeOf(part, metadata), mayBeNull(part, metadata));
  const kind = element.converted_type ?? element.logical_type?.type;
  if (kind === undefined && element.repetition_type !== "REPEATED")
    return { type: "struct", parts: children.map(partOf) };
  const item = itemOf(tree);
  return item === undefined ? { type: "any" } : listOf(partOf(item));
}

/** Returns the element of a list in the standard layout. */
export function itemOf({ element, children }: SchemaTree): SchemaTree | undefined {
  const isList = (element.converted_type ?? element.logical_type?.type) === "LIST";
  const [item, other] = isList ? (children[0]?.children ?? []) : [];
  return other === undefined && ["element", "item"].includes(item?.element.name ?? "") ? item : undefined;
}

/** A part has no nulls if, in each row group, some leaf within it has none. */
export function mayBeNull({ element, path }: SchemaTree, { row_groups: groups }: FileMetaData): boolean {
  return (
    element.repetition_type !== "REQUIRED" &&
    !groups.every(({ columns }) =>
      columns.some(
        ({ meta_data: chunk }) =>
          chunk?.statistics?.null_count === 0n && path.every((name, n) => chunk.path_in_schema[n] === name),
      ),
    )
  );
}

function plainTypeOf(tree: SchemaTree, { row_groups: groups }: FileMetaData): StoredType {
  const { name, repetition_type: repetition } = tree.element;
  // For a list, the null count includes empty lists and null elements.
  const hasNulls = groups.some(({ columns }) =>
    columns.some(
      ({ meta_data: chunk }) => chunk?.path_in_schema[0] === name && chunk.statistics?.null_count !== 0n,
    ),
  );
  const nulls = { hasNulls: hasNulls && repetition !== "REQUIRED" };
  if (tree.element.logical_type?.type === "NULL") return { declared: "any", isNull: true, ...nulls };
  if (isFlat(tree)) return { declared: leafType(tree.element), ...nulls };
  const item = itemOf(tree);
  if (item === undefined || !isFlat(item)) return { declared: "any", ...nulls };
  const mark = hasNulls && item.element.repetition_type !== "REQUIRED" ? "?" : "";
  return { declared: `${leafType(item.element)}${mark}[]`, ...nulls };
}

const plainTypes: Readonly<Record<string, string>> = {
  BOOLEAN: "boolean",
  INT32: "int32",
  INT64: "bigint",
  FLOAT: "float32",
  DOUBLE: "number",
};

export function leafType(element: SchemaElement): string {
  const { type = "", converted_type: converted, logical_type: logical } = element;
  const meaning = meaningOf(element);
  if (meaning === "date") return meaning;
  if (meaning === "timestamp")
    return { MILLIS: "timestamp", MICROS: "timestamp_us", NANOS: "timestamp_ns" }[unitOf(element)];
  const precision = logical?.type === "DECIMAL" ? logical.precision : element.precision;
  if (meaning === "decimal") return exactTypeOf(`decimal(${precision},${scaleOf(element)})`) ?? "string";
  if (meaning === "json" || logical?.type === "NULL") return "any";
  if (meaning !== "plain") return "string";
  const isUnsigned =
    converted === "UINT_32" || (logical?.type === "INTEGER" && logical.bitWidth === 32 && !logical.isSigned);
  return isUnsigned || logical?.type === "FLOAT16" ? "number" : (plainTypes[type] ?? "bytes");
}
