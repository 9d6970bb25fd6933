/** JSON in both directions, without the silent changes of `JSON.parse` and `JSON.stringify`. */
import { randomUUID } from "node:crypto";
import { PostgresError } from "../server/server-options.js";

/** Deeper values are taken for cycles. */
const depthMax = 1_000;

/**
 * Serializes a value. Types that JSON lacks are written as in `jsonLines()`: NaN and infinities as strings,
 * bytes in base64, a Set as an array, a Map as pairs. Bigints are written as numbers, since PostgreSQL keeps
 * every digit. Fields that are `undefined` are omitted.
 */
export function jsonText(value: unknown, depth = 0): string {
  switch (typeof value) {
    case "number":
      if (Object.is(value, -0)) return "-0";
      if (!Number.isFinite(value)) return `"${value}"`;
      // Digits that are not the number's exact value would be read back as a bigint.
      return /^-?\d{16,}$/.test(String(value)) && wholeNumber(String(value)) !== value
        ? `${value}.0`
        : String(value);
    case "bigint":
      return String(value);
    case "undefined":
      return "null";
    case "function":
    case "symbol":
      throw new PostgresError(`a ${typeof value} cannot be written as JSON`);
    case "object":
      return value === null ? "null" : objectText(value, depth + 1);
    default:
      return JSON.stringify(value);
  }
}

function objectText(value: object, depth: number): string {
  if (depth > depthMax)
    throw new PostgresError(
      `a value over ${depthMax} levels deep, or with a cycle, cannot be written as JSON`,
    );
  const isArray = Array.isArray(value);
  if (!isArray && Object.getPrototypeOf(value) !== Object.prototype) {
    const text = builtInText(value, depth);
    if (text !== undefined) return text;
  }
  if ("toJSON" in value && typeof value.toJSON === "function") return jsonText(value.toJSON(), depth);
  let text = "";
  if (isArray) {
    for (const element of value) text += `${text === "" ? "" : ","}${jsonText(element, depth)}`;
    return `[${text}]`;
  }
  for (const name of Object.keys(value)) {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    if (field !== undefined)
      text += `${text === "" ? "" : ","}${JSON.stringify(name)}:${jsonText(field, depth)}`;
  }
  return `{${text}}`;
}

function builtInText(value: object, depth: number): string | undefined {
  if (value instanceof Promise) throw new PostgresError("a promise cannot be written as JSON: await it");
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString("base64")}"`;
  if (value instanceof ArrayBuffer) return builtInText(new Uint8Array(value), depth);
  if (value instanceof RegExp || value instanceof Error) return JSON.stringify(String(value));
  if (value instanceof Date && Number.isNaN(value.getTime())) return '"Invalid Date"';
  if (value instanceof Set || value instanceof Map || ArrayBuffer.isView(value))
    return objectText(Array.from(value as Iterable<unknown>), depth);
  return undefined;
}

/** Matches numbers that a double may not hold: those with 16 or more digits, or a three-digit exponent. */
const hasLongNumber = /[\d.]{16}|\d[eE][+-]?\d{3}/;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/**
 * A random prefix that carries large integers through `JSON.parse` as strings. No user text starts with it.
 */
const marked = `${randomUUID()}:`;

/** Gives long whole numbers as bigints, by the rule of `jsonLines()`. Calls `onRounded` with other numbers that lose digits. */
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
  // From 1e21 on, numbers are written with an exponent. In JSON they have any length.
  const keepsDigits = Math.abs(value) >= 1e21 || String(value) === text;
  return keepsDigits && Number.isFinite(value) && BigInt(value) === whole ? value : whole;
}
