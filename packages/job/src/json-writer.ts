/** The JSON writer for files and databases. Unlike `JSON.stringify`, it never silently turns a value into `null` or `{}`. */

import { isRawJson } from "./values/raw-json.js";
import { isMapObject, isSetObject } from "./values/realms.js";

/** The rules for writing JSON that differ between destinations, such as files and databases. */
export interface JsonDialect {
  /** A value that is nested more deeply is assumed to be a cycle. */
  readonly depthMax: number;
  /** Whether a bigint is written as a string, for readers that would round a number. */
  readonly quotesBigints: boolean;
  /** Whether a field that is `undefined` is omitted instead of written as `null`. */
  readonly omitsUndefined: boolean;
  /** Returns the JSON of an object that needs special treatment, such as a Date; undefined for any other. It may throw. */
  objectJson(value: object, depth: number): string | undefined;
  error(message: string): Error;
}

/**
 * Returns a value as JSON (RFC 8259). NaN and infinities become strings, a Set or typed array becomes an
 * array, and a Map becomes an array of pairs.
 *
 * @throws the dialect's error for functions, symbols and cycles
 */
export function writeJson(value: unknown, dialect: JsonDialect, depth = 0): string {
  switch (typeof value) {
    case "number":
      return numberJson(value);
    case "bigint":
      return dialect.quotesBigints ? `"${value}"` : String(value);
    case "string":
    case "boolean":
      return JSON.stringify(value);
    case "undefined":
      return "null";
    case "object":
      return value === null ? "null" : objectJson(value, dialect, depth + 1);
    default:
      throw dialect.error(`a ${typeof value} cannot be written as JSON`);
  }
}

function numberJson(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  if (Object.is(value, -0)) return "-0";
  const text = String(value);
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER || text.includes("e")) return text;
  // Append `.0` if the digits are not the number's exact value, because they would be read back as a bigint.
  return BigInt(text) === BigInt(value) ? text : `${text}.0`;
}

function objectJson(value: object, dialect: JsonDialect, depth: number): string {
  const { depthMax, omitsUndefined } = dialect;
  if (depth > depthMax)
    throw dialect.error(`a value over ${depthMax} levels deep, or with a cycle, cannot be written as JSON`);
  const special = dialect.objectJson(value, depth);
  if (special !== undefined) return special;
  let text = "";
  if (Array.isArray(value) || isSetObject(value) || ArrayBuffer.isView(value)) {
    for (const element of Array.isArray(value) ? value : Array.from(value as Iterable<unknown>))
      text += `${text === "" ? "" : ","}${writeJson(element, dialect, depth)}`;
    return `[${text}]`;
  }
  if (isMapObject(value)) {
    for (const [key, mapped] of value)
      text += `${text === "" ? "" : ","}[${writeJson(key, dialect, depth)},${writeJson(mapped, dialect, depth)}]`;
    return `[${text}]`;
  }
  if (isRawJson(value)) return value.rawJSON;
  for (const name of Object.keys(value)) {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    if (field !== undefined || !omitsUndefined)
      text += `${text === "" ? "" : ","}${JSON.stringify(name)}:${writeJson(field, dialect, depth)}`;
  }
  return `{${text}}`;
}
