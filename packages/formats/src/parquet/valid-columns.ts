/** Proves from the footer that a column has no value that would make a record malformed. If no step uses it, it is then not read. */
import { type ColumnSpec, isDateObject, nestingOf } from "@fanfold/job";
import type { ColumnMetaData, FileMetaData, SchemaTree } from "hyparquet";
import { isStruct, leavesIn } from "./chosen-leaves.js";
import { isValidByFooter } from "./parquet-bulk.js";
import { calendarOf } from "./parquet-footer.js";
import { itemOf, leafType, mayBeNull } from "./parquet-types.js";
import { isFlat, meaningOf, unitOf } from "./parquet-values.js";

/** Every split of a file asks the same, and each answer takes a pass over all row groups. */
const answers = new WeakMap<FileMetaData, Map<string, boolean>>();

/** @param field undefined for a column that is not declared */
export function isAlwaysValid(
  metadata: FileMetaData,
  tree: SchemaTree,
  field: ColumnSpec | undefined,
): boolean {
  const known = answers.getOrInsert(metadata, new Map());
  return known.getOrInsertComputed(JSON.stringify([tree.path, field]), () => fits(metadata, tree, field));
}

function fits(metadata: FileMetaData, tree: SchemaTree, field: ColumnSpec | undefined): boolean {
  if (field?.isOptional === false && mayBeNull(tree, metadata)) return false;
  const nested = field && nestingOf(field);
  if (nested?.kind === "struct")
    return (
      isStruct(tree) &&
      nested.fields.every(([name, part]) => {
        const child = tree.children.find(({ element }) => element.name === name);
        return child !== undefined && fits(metadata, child, part);
      }) &&
      fits(metadata, tree, undefined)
    );
  if (nested?.kind === "list") {
    const item = nested.isMap || nested.length !== undefined ? undefined : itemOf(tree);
    return item !== undefined && fits(metadata, item, nested.item);
  }
  if (field === undefined || field.type === "any")
    return leavesIn(tree).every((leaf) => leafFits(metadata, leaf, undefined));
  return isFlat(tree) && leafFits(metadata, tree, field.type);
}

function leafFits(
  metadata: FileMetaData,
  { element, path }: SchemaTree,
  type: ColumnSpec["type"] | undefined,
): boolean {
  const meaning = meaningOf(element);
  const isTime = meaning === "date" || meaning === "timestamp";
  if (isTime && (type !== undefined || path.length === 1) && calendarOf(metadata).isJulian) return false;
  // A `Date` holds every 64-bit number of nanoseconds.
  const holdsAll = isTime
    ? element.type === "INT64" && unitOf(element) === "NANOS" && (type ?? "timestamp") === "timestamp"
    : ["plain", "decimal", "uuid"].includes(meaning) && (type === undefined || type === leafType(element));
  // A declared time within a nested value passes through a text, which has four digits for the year.
  const isText = isTime && path.length > 1 && type !== undefined;
  return metadata.row_groups.every(({ columns }) => {
    const chunk = columns.find(({ meta_data }) =>
      path.every((name, n) => meta_data?.path_in_schema[n] === name),
    )?.meta_data;
    if (chunk === undefined) return false;
    return holdsAll || (isValidByFooter(element, type, chunk) && (!isText || hasUsualYears(chunk)));
  });
}

function hasUsualYears({ statistics }: ColumnMetaData): boolean {
  return [statistics?.min_value, statistics?.max_value].every(
    (bound) => isDateObject(bound) && bound.getUTCFullYear() >= 1000 && bound.getUTCFullYear() <= 9999,
  );
}
