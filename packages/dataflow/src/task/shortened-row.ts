/** Shortens a large row for `_skipped`. It keeps its fields and their types, so that all entries have one shape. */

import { isLiteral, isMapObject, isSetObject } from "@fanfold/job";
import { decodeValue } from "@fanfold/records";
import { shownForm } from "../user-error.js";

const lengthMax = 1_024;
const itemsMax = 100;
/** The approximate size in bytes after which further texts, bytes and arrays are left empty. */
const bytesMax = 64 * 1024;

function shortenedRow(row: unknown): unknown {
  let left = bytesMax;
  const shorten = (value: unknown): unknown => {
    left -= 8;
    if (typeof value === "string" || (ArrayBuffer.isView(value) && "slice" in value)) {
      const kept = (value as string).slice(0, Math.max(0, Math.min(lengthMax, left)));
      left -= kept.length;
      return kept;
    }
    if (Array.isArray(value)) return value.slice(0, left > 0 ? itemsMax : 0).map(shorten);
    if (isSetObject(value)) return new Set(shorten([...value]) as unknown[]);
    if (isMapObject(value)) return new Map([...value].slice(0, itemsMax).map(([k, v]) => [k, shorten(v)]));
    if (typeof value !== "object" || value === null || !isLiteral(value)) return value;
    const fields = Object.entries(value).slice(0, lengthMax);
    return Object.fromEntries(fields.map(([name, each]) => [name, shorten(each)]));
  };
  return shorten(row);
}

/** The maximum size of a skipped row that is saved in full. The long values of a larger one are shortened. */
const skippedRowBytesMax: number = 64 * 1024;

/** Returns the row of a failed call as it is saved. */
export function skippedRowOf(bytes: Uint8Array): {
  readonly key: unknown;
  readonly row: unknown;
  readonly isShortened?: true;
} {
  const row = decodeValue(bytes);
  const key = shownForm(row);
  return bytes.length <= skippedRowBytesMax
    ? { key, row }
    : { key: shortenedRow(key), row, isShortened: true };
}
