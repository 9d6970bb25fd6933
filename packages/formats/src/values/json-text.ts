/**
 * Writes values as JSON (RFC 8259). Values that JSON cannot represent are written as follows:
 *
 * | value | JSON |
 * |---|---|
 * | `undefined`, also as a field or element | `null` |
 * | bigint | string of its digits |
 * | `NaN`, `Infinity`, `-Infinity` | strings `"NaN"`, `"Infinity"`, `"-Infinity"` |
 * | `-0` | `-0` |
 * | a number whose printed digits are not its exact integer value | those digits and `.0`, so that it is not read as a bigint |
 * | Date | string, ISO 8601; `"Invalid Date"` |
 * | bytes (`Uint8Array`, `ArrayBuffer`) | string, base64 |
 * | other typed arrays | array of numbers |
 * | Map | array of `[key, value]` pairs |
 * | Set | array |
 * | Decimal, Temporal, RegExp, Error | string |
 * | an instance without fields of its own, such as a URL | the result of its `toJSON()`; without one `{}`, with a warning |
 *
 * Lone surrogates are escaped, and so preserved. No other value silently becomes `null` or is omitted.
 */

import {
  Decimal,
  FanfoldError,
  hasToJson,
  isByteArray,
  isDateObject,
  isErrorObject,
  isMapObject,
  isOfBuiltIn,
  isSetObject,
  type JsonDialect,
  timeKindOf,
  warnJob,
  writeJson,
} from "@fanfold/job";
import { isPlainPrototype } from "@fanfold/records";
import { isFirstWarning } from "../reader-warning.js";
import { isoText } from "./time-bytes.js";
import { isHeldByDouble } from "./whole-numbers.js";

const depthMax = 256;

const inFiles: JsonDialect = {
  depthMax,
  quotesBigints: true,
  omitsUndefined: false,
  objectJson(value, depth) {
    const simple = simpleTextOf(value);
    if (simple !== undefined) return JSON.stringify(simple);
    if (hasOnlyJson(value)) return writeJson(value.toJSON(), inFiles, depth);
    checkInstance(value);
    return undefined;
  },
  error: (message) => new FanfoldError("VALUE_UNSUPPORTED", message),
};

/** @throws `VALUE_UNSUPPORTED` for functions, symbols, promises and cycles. */
export function jsonTextOf(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  return isPlainJson(value, 0) ? JSON.stringify(value) : writeJson(value, inFiles);
}

/** Like `jsonTextOf`, for a value that is one level down in its row. */
export function jsonFieldText(value: unknown): string {
  return isPlainJson(value, 1) ? JSON.stringify(value) : writeJson(value, inFiles, 1);
}

/** Like `jsonTextOf`, for a part of a value that is not plain JSON. The part is `depth` levels down in its row. */
export function jsonPartText(value: unknown, depth: number): string {
  return writeJson(value, inFiles, depth);
}

const inColumns: JsonDialect = { ...inFiles, quotesBigints: false };

/** Like `jsonTextOf`, for a `"json"` column. A bigint is a number there, as it was in the JSON that it came from. */
export function jsonColumnText(value: unknown): string {
  return isPlainJson(value, 0) ? JSON.stringify(value) : writeJson(value, inColumns);
}

/** Whether `JSON.stringify`, which is much faster, gives the same result for this value. */
export function isPlainJson(value: unknown, depth: number): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number")
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER
      ? !Object.is(value, -0)
      : Number.isFinite(value) && isHeldByDouble(String(value));
  if (typeof value !== "object" || depth > depthMax) return false;
  if (Array.isArray(value))
    return value.every((element) => isPlainJson(element, depth + 1)) && !("toJSON" in value);
  if (!isPlainPrototype(Object.getPrototypeOf(value))) return false;
  if ((value as { readonly toJSON?: unknown }).toJSON !== undefined) return false;
  for (const name of Object.keys(value)) {
    if (!isPlainJson((value as Record<string, unknown>)[name], depth + 1)) return false;
  }
  return true;
}

/**
 * Returns the text of an object that all text formats write as a single string: a date, a Temporal time, bytes, a Decimal, a regular
 * expression or an error.
 */
export function simpleTextOf(value: object): string | undefined {
  if (isDateObject(value)) return Number.isNaN(value.getTime()) ? "Invalid Date" : isoText(value);
  if (isByteArray(value)) {
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64");
  }
  if (isOfBuiltIn(value, ArrayBuffer)) return Buffer.from(value).toString("base64");
  if (value instanceof DataView)
    return simpleTextOf(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (value instanceof Decimal || timeKindOf(value) || isOfBuiltIn(value, RegExp) || isErrorObject(value))
    return String(value);
  return undefined;
}

/**
 * Whether a value is an object with named fields, as opposed to a date, an array or a collection.
 * @throws `VALUE_UNSUPPORTED` for a promise
 */
export function isFields(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value) || ArrayBuffer.isView(value))
    return false;
  if (isPlainPrototype(Object.getPrototypeOf(value))) return true;
  if (isMapObject(value) || isSetObject(value) || simpleTextOf(value) !== undefined) return false;
  if (hasOnlyJson(value)) return false;
  checkInstance(value);
  return true;
}

function hasOnlyJson(value: object): value is { toJSON(): unknown } {
  return hasToJson(value) && Object.keys(value).length === 0;
}

/**
 * Rejects or warns about instances whose content would be lost, such as a promise, an iterator or a WeakMap.
 * Only an object's own fields are written.
 */
function checkInstance(value: object): void {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null || isPlainPrototype(prototype) || Array.isArray(value)) return;
  if (typeof (value as { readonly then?: unknown }).then === "function") {
    const message = "a promise cannot be written: await the result of the async function first";
    throw new FanfoldError("VALUE_UNSUPPORTED", message);
  }
  if (isMapObject(value) || isSetObject(value) || ArrayBuffer.isView(value)) return;
  // The rows of pipelines and chains are already converted.
  if (hasToJson(value) && isFirstWarning(prototype, "toJSON"))
    warnJob({
      code: "INSTANCE_AMBIGUOUS",
      text: `an instance of ${value.constructor?.name} would be written with all its own fields; call its toJSON() first to write only that result`,
    });
  if (Object.keys(value).length > 0 || !isFirstWarning(prototype, "no fields")) return;
  const name = value.constructor?.name || Object.prototype.toString.call(value).slice("[object ".length, -1);
  warnJob({
    code: "INSTANCE_AMBIGUOUS",
    text: `an instance of ${name} has no fields of its own, so it would be written as an empty object; convert it to a plain object, an array or a string first`,
  });
}

/**
 * Returns the text of a number, bigint or boolean. Any other value is passed to `jsonTextOf`, which may
 * reject it.
 */
export function scalarText(value: unknown): string {
  if (typeof value === "number" || typeof value === "bigint" || typeof value === "boolean")
    return String(value);
  return jsonTextOf(value);
}
