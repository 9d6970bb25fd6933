/** Checks and converts values of nested types, in the same way for all readers and writers. */

import { isByteArray, isDateObject, isMapObject, isSetObject } from "../values/realms.js";
import { isTemporal } from "../values/temporal.js";
import { type ColumnSpec, nestingOf } from "./schema.js";

/** The format's share of the work. */
export interface PartRules {
  /** The result for an optional part that is missing. */
  readonly missing: null | undefined;
  /** Set if the fields that a struct does not list are kept as they are. Any part may then be missing. */
  readonly keepsOthers?: true;
  /** Converts a scalar that is present. `keys` lead to it from the whole value, and are valid only during the call. */
  scalar(value: unknown, part: ColumnSpec, keys: readonly string[]): unknown;
  /** Converts a `"json"` part, for which null is a value. */
  json(value: unknown, part: ColumnSpec): unknown;
  /** Builds a map. By default it becomes an object. */
  readonly map?:
    | ((entries: readonly (readonly [string, unknown])[], part: ColumnSpec) => unknown)
    | undefined;
  /** Creates the error for a part. `problem` continues a sentence that begins with its name. */
  error(part: ColumnSpec, problem: string): Error;
}

/** Returns a copy of a value that has exactly the declared parts. */
export function nestedValue(
  value: unknown,
  part: ColumnSpec,
  rules: PartRules,
  keys: string[] = [],
): unknown {
  const nested = nestingOf(part);
  if (value === undefined || value === null) {
    if (part.isOptional || rules.keepsOthers) return rules.missing;
    if (value === undefined || nested?.kind !== "json")
      throw rules.error(
        part,
        `is ${value === null ? "null" : "missing"}, but is not declared with "?" or optional()`,
      );
  }
  if (nested === undefined) return rules.scalar(value, part, keys);
  if (nested.kind === "json") return rules.json(value, part);
  const inner = (key: string, own: unknown, spec: ColumnSpec): unknown => {
    keys.push(key);
    const result = nestedValue(own, spec, rules, keys);
    keys.pop();
    return result;
  };
  const isList =
    Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value && !isByteArray(value));
  if (nested.kind === "list" && nested.isMap === undefined) {
    const { item, length } = nested;
    if (!isList)
      throw rules.error(part, `is not an array, but is declared as a ${length ? "vector" : "list"}`);
    if (length !== undefined)
      return vectorValue(value as unknown[], length, (problem) => rules.error(part, problem));
    const items = Array.from(value as unknown[], (each, index) => inner(String(index), each, item));
    return item.type === "float32" && !item.isOptional && nestingOf(item) === undefined
      ? new Float32Array(items as number[])
      : items;
  }
  if (
    isList ||
    typeof value !== "object" ||
    [isDateObject, isTemporal, isMapObject, isSetObject, isByteArray].some((is) => is(value))
  )
    throw rules.error(
      part,
      `is not an object with fields, but is declared as a ${nested.kind === "list" ? "map" : "struct"}`,
    );
  if (nested.kind === "list") {
    const entries = Object.entries(value!).map(
      ([key, each]) => [key, inner(key, each, nested.item)] as const,
    );
    return rules.map?.(entries, part) ?? Object.fromEntries(entries);
  }
  const fields: Record<string, unknown> = {};
  for (const [key, field] of nested.fields)
    if (!rules.keepsOthers || Object.hasOwn(value!, key))
      setField(fields, key, inner(key, ownField(value!, key), field));
  const hasOthers = rules.keepsOthers && Object.keys(value!).some((key) => !Object.hasOwn(fields, key));
  return hasOthers ? { ...value, ...fields } : fields;
}

/** JSON has no such numbers, so they are written as text. */
const nonFinite: readonly unknown[] = ["NaN", "Infinity", "-Infinity"];

function vectorValue(
  items: readonly unknown[],
  length: number,
  error: (problem: string) => Error,
): Float32Array {
  if (items.length !== length)
    throw error(`has the length ${items.length}, but is declared as vector(${length})`);
  if (items instanceof Float32Array) return new Float32Array(items);
  const vector = new Float32Array(length);
  for (let index = 0; index < length; index++) {
    const item = items[index];
    // JSON readers give a large whole number as a bigint.
    if (typeof item !== "number" && typeof item !== "bigint" && !nonFinite.includes(item))
      throw error(`has no number at index ${index}, but is declared as vector(${length})`);
    vector[index] = Number(item);
  }
  return vector;
}

/** Returns a field of an object. What all objects inherit, such as `constructor`, is not a field. */
export function ownField(value: object, name: string): unknown {
  const field = (value as Readonly<Record<string, unknown>>)[name];
  return (typeof field === "function" || name === "__proto__") && !Object.hasOwn(value, name)
    ? undefined
    : field;
}

/** Adds a field to a plain object, also one named `__proto__`. It is several times as fast as `Object.fromEntries`. */
export function setField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (!inheritedNames.has(name)) object[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}

/** Assigning any of these fails if the program has frozen `Object.prototype`. */
const inheritedNames: ReadonlySet<string> = new Set(Object.getOwnPropertyNames(Object.prototype));

/** Returns the scalar and `"json"` parts of a type. A scalar is its own part. */
export function leavesOf(spec: ColumnSpec): readonly ColumnSpec[] {
  const nested = nestingOf(spec);
  if (nested?.kind === "list") return leavesOf(nested.item);
  return nested?.kind === "struct" ? nested.fields.flatMap(([, part]) => leavesOf(part)) : [spec];
}

/** Returns a type in which each part that is not a struct or a nested list is replaced. */
export function withLeaves(spec: ColumnSpec, replace: (leaf: ColumnSpec) => ColumnSpec): ColumnSpec {
  const { nested } = spec;
  if (nested?.kind === "list")
    return { ...spec, nested: { ...nested, item: withLeaves(nested.item, replace) } };
  if (nested?.kind !== "struct") return replace(spec);
  const fields = nested.fields.map(([key, part]) => [key, withLeaves(part, replace)] as const);
  return { ...spec, nested: { kind: "struct", fields } };
}

/** Parses valid JSON with each number as the string that spells it, so that a decimal keeps all digits. */
export function withNumbersAsText(text: string): Record<string, unknown> {
  return JSON.parse(
    text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|-?Infinity|NaN/g, (part) =>
      part[0] === '"' ? part : `"${part}"`,
    ),
  );
}

/** Returns the part of a value that `keys` lead to. It must exist. */
export function partAt(value: unknown, keys: readonly string[]): unknown {
  return keys.reduce((outer, key) => ownField(outer as object, key), value);
}

/** Returns a type in which the 64-bit integers that a guess reads as numbers have their stored type. */
export function withStoredIntegers(spec: ColumnSpec): ColumnSpec {
  return withLeaves(spec, ({ isInt64, ...leaf }) => (isInt64 ? { ...leaf, type: "bigint" } : leaf));
}
