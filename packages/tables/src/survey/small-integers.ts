/** Most programs store every whole number in 64 bits. A guess gives numbers for those, because a bigint never equals a number. */
import { type ColumnSpec, leavesOf, type ReaderSpec, withLeaves } from "@fanfold/job";
import { firstRows } from "./first-rows.js";
import { type Survey, sampleLimits } from "./survey.js";

/** Keeps the bigints of a column whose statistics or first rows need them. The reader refuses a later value that a number would round. */
export async function withSmallIntegers(reader: ReaderSpec, survey: Survey): Promise<ReaderSpec> {
  if (
    (reader.kind !== "parquet" && reader.kind !== "arrow" && reader.kind !== "avro") ||
    reader.fields === undefined
  )
    return reader;
  const wide = new Set(reader.fields.filter(hasBigints).map(({ name }) => name));
  const open = survey.fields.filter(
    ({ name, declared, hasLargeIntegers }) =>
      wide.has(name) && declared === undefined && !hasLargeIntegers && !survey.folders?.includes(name),
  );
  const unproven = open.filter(({ hasLargeIntegers }) => hasLargeIntegers === undefined);
  // The tasks report a file that cannot be read, or skip it.
  const rows =
    unproven.length === 0
      ? []
      : await firstRows({ ...survey, fields: unproven }, sampleLimits.records).catch(() => []);
  const small = new Set(
    open
      .map(({ name }) => name)
      .filter((name) => !rows.some((row) => isLarge((row as Record<string, unknown>)[name]))),
  );
  const asNumber = (leaf: ColumnSpec): ColumnSpec =>
    leaf.type === "bigint" ? { ...leaf, type: "number", isInt64: true } : leaf;
  return {
    ...reader,
    fields: reader.fields.map((field) => (small.has(field.name) ? withLeaves(field, asNumber) : field)),
  };
}

function hasBigints(field: ColumnSpec): boolean {
  return leavesOf(field).some(({ type }) => type === "bigint");
}

function isLarge(value: unknown): boolean {
  if (typeof value === "bigint") return !Number.isSafeInteger(Number(value));
  return (
    typeof value === "object" &&
    value !== null &&
    !ArrayBuffer.isView(value) &&
    Object.values(value).some(isLarge)
  );
}
