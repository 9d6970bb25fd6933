/** Warns about optional fields that no record seems to have, since their names are probably misspelt. */
import type { FieldSpec, Warn } from "@fanfold/job";
import type { LineBlock } from "@fanfold/stores";
import { AbsentParts } from "../columns/absent-parts.js";
import { ColumnNames } from "../columns/column-names.js";
import { absentToWarnOf, seenColumns } from "../columns/optional-columns.js";
import { valueAt } from "./json-field.js";

/** The most records that are examined. A rare field may first appear later. */
const recordsMax = 1000;

/**
 * Returns a warning if an optional field is missing from the first JSON lines. Usually the first line has all
 * fields, and no other is parsed.
 */
export function absentJsonFields(
  { bytes, length }: Pick<LineBlock, "bytes" | "length">,
  fields: readonly FieldSpec[],
  warn: Warn,
): string | undefined {
  let absent = fields.filter(({ isOptional }) => isOptional);
  const names = new Set<string>();
  const parts = new AbsentParts(fields);
  let records = 0;
  for (let start = 0; records < recordsMax && start < length && (absent.length > 0 || parts.isOpen);) {
    const found = bytes.indexOf("\n", start);
    const end = found < 0 ? length : Math.min(found, length);
    const record = objectIn(bytes.toString("utf8", start, end));
    start = end + 1;
    if (record === undefined) continue;
    records += 1;
    for (const name of Object.keys(record)) names.add(name);
    if (parts.isOpen)
      for (const field of fields) parts.seeValue(field, valueAt(record as Record<string, unknown>, field));
    absent = absent.filter((field) => valueAt(record as Record<string, unknown>, field) === undefined);
  }
  // If the job declares every field that the records have, none of its names is misspelt.
  const hasOthers =
    absent.some(({ path }) => path !== undefined) ||
    [...names].some((name) => !fields.some((field) => field.name === name));
  const seen = seenColumns(fields, [...names], absent);
  const missed = absentToWarnOf(warn, hasOthers ? seen : { ...seen, absent: [] });
  absent = absent.filter(({ name }) => missed.includes(name));
  const own = `no field ${absent.map(({ name, path }) => `"${path?.join(".") ?? name}"`).join(" or ")}; the fields are ${new ColumnNames([...names])}`;
  const problems = [...(absent.length > 0 ? [own] : []), ...parts.problems(warn)];
  const which = records === 1 ? "the first record has" : `the first ${records} records have`;
  return problems.length === 0 ? undefined : `${which} ${problems.join("; and ")}`;
}

/** Parses a line as an object. Anything else gives undefined, and is reported when it is read. */
function objectIn(line: string): object | undefined {
  try {
    const value: unknown = JSON.parse(line.replace(/^\uFEFF/, ""));
    return typeof value === "object" && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}
