/** JSON in both directions, without the silent changes of `JSON.parse` and `JSON.stringify`. */
import { randomUUID } from "node:crypto";
import {
  Decimal,
  isByteArray,
  isDateObject,
  isErrorObject,
  isMapObject,
  isOfBuiltIn,
  isPromiseObject,
  isSetObject,
  type JsonDialect,
  writeJson,
} from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";

const inPostgres: JsonDialect = {
  depthMax: 1_000,
  quotesBigints: false,
  omitsUndefined: true,
  objectJson(value, depth) {
    if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) {
      const text = builtInJson(value);
      if (text !== undefined || isSetObject(value) || isMapObject(value) || ArrayBuffer.isView(value))
        return text;
    }
    const hasJson = "toJSON" in value && typeof value.toJSON === "function";
    return hasJson ? writeJson((value as { toJSON(): unknown }).toJSON(), inPostgres, depth) : undefined;
  },
  error: (message) => new PostgresError(message),
};

/**
 * Serializes a value. Types that JSON lacks are written as in `jsonLines()`: NaN and infinities as strings,
 * bytes in base64, a Set as an array, a Map as pairs. Bigints are written as numbers, since PostgreSQL keeps
 * every digit. Fields that are `undefined` are omitted.
 */
export function jsonText(value: unknown): string {
  return writeJson(value, inPostgres);
}

function builtInJson(value: object): string | undefined {
  if (isPromiseObject(value)) throw new PostgresError("a promise cannot be written as JSON: await it");
  if (isByteArray(value)) return `"${Buffer.from(value).toString("base64")}"`;
  if (isOfBuiltIn(value, ArrayBuffer)) return builtInJson(new Uint8Array(value));
  if (value instanceof Decimal || isOfBuiltIn(value, RegExp) || isErrorObject(value))
    return JSON.stringify(String(value));
  return isDateObject(value) && Number.isNaN(value.getTime()) ? '"Invalid Date"' : undefined;
}

/** Matches numbers that a double may not hold: those with 16 or more digits, or a three-digit exponent. */
const hasLongNumber = /[\d.]{16}|\d[eE][+-]?\d{3}/;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/**
 * A random prefix that carries large integers through `JSON.parse` as strings. No user text starts with it.
 */
const marked = `${randomUUID()}:`;

/**
 * Parses JSON. Large integers become bigints, as in `jsonLines()`. Calls `onRounded` with any other number
 * that loses digits.
 */
export function jsonValue(text: string, onRounded: (number: string) => void): unknown {
  if (!hasLongNumber.test(text)) return JSON.parse(text);
  const quoted = text.replaceAll(stringOrNumber, (found) => {
    if (/^-?\d{16,}$/.test(found)) return `"${marked}${found}"`;
    if (!found.startsWith('"') && digitsOf(found) !== digitsOf(String(Number(found)))) onRounded(found);
    return found;
  });
  return JSON.parse(quoted, (_name, value: unknown) =>
    typeof value === "string" && value.startsWith(marked) ? wholeNumber(value.slice(marked.length)) : value,
  );
}

/** The significant digits of a number's text. */
function digitsOf(number: string): string {
  const digits = number.replace(/[eE].*/, "").replaceAll(/[-.]/g, "");
  return /[^0](?:.*[^0])?/.exec(digits)?.[0] ?? "";
}

function wholeNumber(text: string): number | bigint {
  const value = Number(text);
  const whole = BigInt(text);
  // Skip the comparison of texts from 1e21 on: JavaScript prints such numbers with an exponent, while JSON
  // may spell out all digits.
  const keepsDigits = Math.abs(value) >= 1e21 || String(value) === text;
  return keepsDigits && Number.isFinite(value) && BigInt(value) === whole ? value : whole;
}
