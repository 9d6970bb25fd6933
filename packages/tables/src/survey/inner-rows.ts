/** Finds the arrays that hold the records of a JSON document, such as `{"data": […]}`. */

import { isFields } from "@fanfold/formats";
import { guessCall } from "@fanfold/job";
import { type Note, warning } from "./notes.js";

interface Rows {
  readonly keys: readonly string[];
  readonly count: number;
  readonly size: number;
}

const depthMax = 5;
const shownMax = 3;
/** A document with more fields and only short arrays is itself a record. */
const wrapperFieldsMax = 10;

/** Returns a note if arrays of records make up most of a document. */
export function innerRowsNotes(document: object): readonly Note[] {
  const fields = Object.keys(document).length;
  const arrays = arraysIn(document, [])
    .filter(({ count }) => fields <= Math.max(count, wrapperFieldsMax))
    .sort((a, b) => b.size - a.size)
    .slice(0, shownMax);
  if (arrays.length === 0 || 2 * arrays.reduce((sum, { size }) => sum + size, 0) < sizeOf(document))
    return [];
  const calls = arrays.map(({ keys, count }) => {
    const at = keys.some((key) => key === "" || key.includes(".")) ? keys : keys.join(".");
    return `for the ${count.toLocaleString("en-US")} records in ${JSON.stringify(keys.join("."))}, use ${guessCall({ at })}`;
  });
  return [warning("DOCUMENT_NOT_ROWS", `the whole document is one row; ${calls.join("; ")}`)];
}

function arraysIn(value: unknown, keys: readonly string[]): Rows[] {
  if (Array.isArray(value) && value.length > 1)
    return value.every(isFields) || value.every(Array.isArray)
      ? [{ keys, count: value.length, size: sizeOf(value) }]
      : [];
  if (typeof value !== "object" || value === null || keys.length === depthMax) return [];
  return Object.entries(value).flatMap(([key, inner]) => arraysIn(inner, [...keys, key]));
}

/** Counts a value and all values within it. */
function sizeOf(value: unknown): number {
  let size = 0;
  for (const open = [value]; open.length > 0; size += 1) {
    const next = open.pop();
    if (typeof next === "object" && next !== null) for (const inner of Object.values(next)) open.push(inner);
  }
  return size;
}
