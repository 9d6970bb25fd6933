import { KeyMap } from "./key-map.js";

/**
 * The maximum depth of a copy. A shuffle rejects deeper values, and the limit also ends the recursion for
 * cyclic ones.
 */
const depthMax = 256;

/** Returns a deep copy of plain data. Class instances and functions in it are shared with the original. */
export function copyOf<T>(value: T, depth = 0): T {
  if (typeof value !== "object" || value === null || depth > depthMax) return value;
  const inner = (part: unknown): unknown => copyOf(part, depth + 1);
  if (Array.isArray(value)) return value.map(inner) as T;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (isRowPrototype(prototype)) {
    const copy: Record<string, unknown> = { ...(value as object) };
    for (const name of Object.keys(copy)) if (typeof copy[name] === "object") copy[name] = inner(copy[name]);
    return (prototype === null ? Object.setPrototypeOf(copy, null) : copy) as T;
  }
  if (prototype === Date.prototype) return new Date((value as unknown as Date).getTime()) as T;
  if (value instanceof Map && (prototype === Map.prototype || prototype === KeyMap.prototype)) {
    const pairs = [...value].map(([key, item]) => [inner(key), inner(item)] as const);
    return (prototype === Map.prototype ? new Map(pairs) : new KeyMap(pairs)) as T;
  }
  if (value instanceof Set && prototype === Set.prototype) return new Set([...value].map(inner)) as T;
  // `Buffer` overrides `slice` with a function that does not copy.
  if (ArrayBuffer.isView(value) && "length" in value) return Uint8Array.prototype.slice.call(value) as T;
  return value;
}

/**
 * Whether objects with this prototype count as plain rows. Rows of `csv()` have a prototype of their own,
 * which names `Object` as its constructor.
 */
function isRowPrototype(prototype: unknown): boolean {
  return prototype === null || (prototype as object).constructor === Object;
}
