import { copyOfDate } from "./dates.js";
import { isInstanceCopy, lostFields, lostFieldsOf } from "./instance-copy.js";
import { KeyMap } from "./key-map.js";
import { isRawJson } from "./raw-json.js";
import { builtInNameOf, isMapObject, isRootPrototype, isSetObject } from "./realms.js";

/**
 * The maximum depth of a copy. A shuffle rejects deeper values, and the limit also ends the recursion for
 * cyclic ones.
 */
const depthMax = 256;

/** Returns a deep copy of plain data. Class instances and functions in it are shared with the original. */
export function copyOf<T>(value: T, depth = 0): T {
  if (typeof value !== "object" || value === null || depth > depthMax) return value;
  const copy = copyWith(value, (part) => copyOf(part, depth + 1));
  if (!isInstanceCopy(value)) return copy;
  for (const name of [...lostFieldsOf(value), lostFields]) {
    const lost = Object.getOwnPropertyDescriptor(value, name);
    if (lost !== undefined) Object.defineProperty(copy, name, lost);
  }
  return copy;
}

function copyWith<T extends object>(value: T, inner: (part: unknown) => unknown): T {
  const withFields = (copy: object): T => {
    for (const name of fieldsBesideElements(value))
      Object.defineProperty(copy, name, { ...field, value: inner(value[name as keyof T]) });
    return copy as T;
  };
  if (Array.isArray(value))
    return withFields(value.some((part) => typeof part === "object") ? value.map(inner) : value.slice());
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null && isRawJson(value)) return value;
  if (isRowPrototype(prototype)) {
    const copy: Record<string, unknown> = { ...(value as object) };
    for (const name of Object.keys(copy)) if (typeof copy[name] === "object") copy[name] = inner(copy[name]);
    return (prototype === null ? Object.setPrototypeOf(copy, null) : copy) as T;
  }
  const kind = ArrayBuffer.isView(value) ? undefined : builtInNameOf(prototype);
  if (kind === "Date") return withFields(copyOfDate(value as unknown as Date));
  if (isMapObject(value) && (kind === "Map" || prototype === KeyMap.prototype)) {
    const pairs = [...value].map(([key, item]) => [inner(key), inner(item)] as const);
    return kind === "Map" ? withFields(new Map(pairs)) : (new KeyMap(pairs) as T);
  }
  if (isSetObject(value) && kind === "Set") return withFields(new Set([...value].map(inner)));
  // `Buffer` overrides `slice` with a function that does not copy.
  if (ArrayBuffer.isView(value) && "length" in value) return Uint8Array.prototype.slice.call(value) as T;
  return value;
}

const field: PropertyDescriptor = { writable: true, enumerable: true, configurable: true };

/**
 * Returns the names of the fields that code has added to an array, a map, a set or a date, such as the `groups` of a
 * regular expression match.
 */
export function fieldsBesideElements(container: object): readonly string[] {
  const names = Object.keys(container);
  if (!Array.isArray(container)) return names;
  // Indices come first, and an array with holes has fewer of them than its length.
  let first = names.length;
  while (first > 0 && !isIndex(names[first - 1]!)) first -= 1;
  return names.slice(first);
}

function isIndex(name: string): boolean {
  return String(Number(name) >>> 0) === name;
}

/**
 * Whether objects with this prototype count as plain rows. Rows of `csv()` have a prototype of their own,
 * which names `Object` as its constructor.
 */
function isRowPrototype(prototype: object | null): boolean {
  return prototype?.constructor === Object || isRootPrototype(prototype);
}
