/** Reads the contents of an object without calling its getters, and builds a new object from such contents. */
import {
  builtInNameOf,
  copyOfDate,
  fieldsBesideElements,
  finerNanosOf,
  isDateObject,
  isInstanceCopy,
  isLiteral,
  isMapObject,
  isOfBuiltIn,
  isRootPrototype,
  isSetObject,
  KeyMap,
  restoreTime,
} from "@fanfold/job";

/**
 * The contents of an object: the elements of a container, the bytes of a typed array, or alternating property names and values.
 * If a container has fields too, their names and values follow its elements, after `fieldsMark`.
 */
export type Parts = ArrayLike<unknown>;

const fieldsMark = Symbol("fields");

const { __lookupGetter__: getterOf } = Object.prototype as unknown as {
  __lookupGetter__(this: object, name: string): unknown;
};

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/**
 * Returns the first `most` items of an object's contents (see `Parts`). A getter is returned as a function,
 * and is not called. If `isPlain` is set, the object is assumed to have no getters, which is faster.
 */
export function partsOf(target: object, isPlain: boolean, most: number = Number.POSITIVE_INFINITY): Parts {
  if (isPlain && isLiteral(target)) {
    const parts: unknown[] = [];
    for (const name in target) parts.push(name, target[name]);
    return parts;
  }
  if (Array.isArray(target)) return withFields(Array.prototype.slice.call(target, 0, most), target, most);
  if (ArrayBuffer.isView(target)) return bytesOf(target).slice(0, most);
  if (isDateObject(target)) return withFields([target.getTime(), finerNanosOf(target)], target, most);
  if (target instanceof URL) return [target.href];
  const parts: unknown[] = [];
  if (isMapObject(target) || isSetObject(target)) {
    for (const [key, value] of target.entries()) if (parts.push(key, value) >= most) break;
    return target instanceof KeyMap ? parts : withFields(parts, target, most);
  }
  for (const name of Object.keys(target)) if (parts.push(name, fieldOf(target, name)) >= most) break;
  return parts;
}

function fieldOf(target: object, name: string): unknown {
  return getterOf.call(target, name) ?? target[name as keyof object];
}

function withFields(elements: unknown[], container: object, most: number): Parts {
  const names = elements.length >= most ? [] : fieldsBesideElements(container);
  if (names.length === 0) return elements;
  return [...elements, fieldsMark, ...names.flatMap((name) => [name, fieldOf(container, name)])];
}

/** Whether an object's contents still equal `parts`. For plain records and arrays, it allocates nothing. */
export function hasParts(target: object, isPlain: boolean, parts: Parts): boolean {
  if (Array.isArray(target) && target.length === parts.length) return areEqual(target, parts);
  if (!isPlain || !isLiteral(target)) return areEqual(partsOf(target, isPlain), parts);
  let at = 0;
  for (const name in target) if (name !== parts[at++] || !Object.is(target[name], parts[at++])) return false;
  return at === parts.length;
}

/** Up to this many objects, searching a list is faster than a map. */
export const listedMax = 16;
/**
 * An object counts as large if it has this many properties or elements, or if this many other objects precede
 * it in its row.
 */
export const largeParts = 128;

/** Copies a small tree of plain records, arrays and dates quickly. Returns `undefined` for anything else. */
export function copyOfTree(target: object, seen: object[] = []): object | undefined {
  if (seen.includes(target) || seen.push(target) > listedMax) return undefined;
  if (isDateObject(target)) return hasFields(target) ? undefined : copyOfDate(target);
  if (Array.isArray(target)) {
    if (target.length >= largeParts || hasFields(target)) return undefined;
    const copy = target.slice();
    if (!copy.some(isObject)) return copy;
    for (let i = 0; i < copy.length; i++) {
      if (!isObject(copy[i])) continue;
      copy[i] = copyOfTree(copy[i], seen);
      if (copy[i] === undefined) return undefined;
    }
    return copy;
  }
  if (!isLiteral(target)) return undefined;
  const copy = { ...target };
  let count = 0;
  for (const name in copy) {
    const part = copy[name];
    if (++count === largeParts) return undefined;
    if (!isObject(part)) continue;
    copy[name] = copyOfTree(part, seen);
    if (copy[name] === undefined) return undefined;
  }
  return copy;
}

const hasFields = (container: object): boolean => fieldsBesideElements(container).length > 0;

/** `Object.is`, which is slow for values of unknown types. */
const isSame = (a: unknown, b: unknown): boolean => (a === b && a !== 0) || Object.is(a, b);

export function areEqual(a: Parts, b: Parts): boolean {
  if (a.length !== b.length) return false;
  if (a === b) return true;
  if (isVector(a)) return areEqualVectors(a, b);
  for (let i = 0; i < a.length; i++) if (!isSame(a[i], b[i])) return false;
  return true;
}

/** Arrays of numbers have loops of their own. In a loop that also sees other arrays, V8 would box their numbers for good. */
export function isVector(value: unknown): value is readonly number[] {
  if (!Array.isArray(value) || typeof value.at(0) !== "number" || typeof value.at(-1) !== "number")
    return false;
  for (let i = 1; i < value.length; i++) if (typeof value[i] !== "number") return false;
  return true;
}

function areEqualVectors(a: readonly number[], b: Parts): boolean {
  for (let i = 0; i < a.length; i++)
    if ((a[i] !== b[i] || a[i] === 0) && !Object.is(a[i], b[i])) return false;
  return true;
}

/**
 * Classifies an object by how it can be copied. A copy of an `opaque` object might behave differently,
 * because the object may have private state, or functions that refer to it.
 */
export function natureOf(target: object, parts: Parts): "record" | "container" | "opaque" {
  const prototype = (Object.getPrototypeOf(target) ?? Object.prototype) as object;
  // Use only the prototype's own constructor, because an iterator inherits `Object` as its constructor.
  const kind: unknown = Object.hasOwn(prototype, "constructor") && prototype.constructor;
  if (Object.isFrozen(target) && !ArrayBuffer.isView(target)) return "opaque";
  if (kind === Object || isRootPrototype(prototype)) {
    const hasHidden =
      !isInstanceCopy(target) && 2 * Object.getOwnPropertyNames(target).length !== parts.length;
    return hasHidden || (parts as readonly unknown[]).some(isFunction) ? "opaque" : "record";
  }
  return kind === Array ||
    kind === KeyMap ||
    ArrayBuffer.isView(target) ||
    containers.includes(builtInNameOf(prototype))
    ? "container"
    : "opaque";
}

const containers: readonly unknown[] = ["Array", "Date", "Map", "Set"];
const isFunction = (part: unknown): boolean => typeof part === "function";

/** Whether the methods of an object would fail on a copy, because its class has private members, perhaps compiled to a `WeakMap`. */
export function hasPrivateMembers(target: object): boolean {
  if (isLiteral(target) || target instanceof KeyMap || target instanceof URL) return false;
  for (let own = Object.getPrototypeOf(target); own !== null; own = Object.getPrototypeOf(own))
    if (/\.#[\w$]|__(classP|p)rivate/.test(String(own.constructor))) return true;
  return false;
}

/** A slice of it that is filled with numbers stores them unboxed, as the original does. A function that gets both kinds is slow for good. */
const noElements: readonly unknown[] = [];
const pushedAtOnce = 4096;

/** Returns an empty object of the same class, which `fill` then completes. */
export function emptyLike(target: object): object {
  if (target instanceof KeyMap) return new KeyMap([]);
  if (target instanceof URL) return new URL(target.href);
  if (target instanceof DataView) return new DataView(bytesOf(target).slice().buffer);
  // `Buffer` overrides `slice` with a function that does not copy.
  if (ArrayBuffer.isView(target)) return Uint8Array.prototype.slice.call(target);
  const prototype = Object.getPrototypeOf(target) as object | null;
  if (prototype === Object.prototype) return {};
  if (prototype === Array.prototype) return noElements.slice();
  if (isDateObject(target)) return Object.setPrototypeOf(copyOfDate(target), prototype) as object;
  const Base = [Array, Map, Set].find((each) => isOfBuiltIn<object>(target, each)) ?? Object;
  return Object.setPrototypeOf(new (Base as new () => object)(), prototype) as object;
}

/** Fills `copy` with the contents in `parts`, and with the hidden properties of `target`. */
export function fill(copy: object, parts: Parts, target: object): void {
  const markAt = Array.isArray(parts) ? parts.lastIndexOf(fieldsMark) : -1;
  if (markAt >= 0) {
    fill(copy, (parts as unknown[]).slice(0, markAt), target);
    setFields(copy, (parts as unknown[]).slice(markAt + 1), target);
  } else if (ArrayBuffer.isView(copy)) bytesOf(copy).set(parts as Uint8Array);
  else if (copy instanceof URL) copy.href = parts[0] as string;
  else if (isDateObject(copy)) restoreTime(copy, parts[0] as number, parts[1] as number);
  else if (Array.isArray(copy)) fillArray(copy, parts as unknown[]);
  else if (isMapObject(copy)) for (let i = 0; i < parts.length; i += 2) copy.set(parts[i], parts[i + 1]);
  else if (isSetObject(copy)) for (let i = 0; i < parts.length; i += 2) copy.add(parts[i]);
  else fillFields(copy, parts, target);
}

function fillArray(copy: unknown[], parts: readonly unknown[]): void {
  if (copy.length > 0) copy.length = 0;
  for (let i = 0; i < parts.length; i += pushedAtOnce)
    Array.prototype.push.apply(copy, parts.slice(i, i + pushedAtOnce));
}

function setFields(copy: object, parts: Parts, target: object): void {
  for (let i = 0; i < parts.length; i += 2) {
    const [name, value] = [parts[i] as string, parts[i + 1]];
    if (isFunction(value) && getterOf.call(target, name) === value) copyProperty(copy, target, name);
    // Define the property, because an assignment would call an inherited setter, such as `__proto__`.
    else if (name in copy)
      Object.defineProperty(copy, name, { value, writable: true, enumerable: true, configurable: true });
    else (copy as Record<string, unknown>)[name] = value;
  }
}

function fillFields(copy: object, parts: Parts, target: object): void {
  setFields(copy, parts, target);
  const names = Reflect.ownKeys(target);
  for (const name of 2 * names.length === parts.length ? [] : names)
    if (typeof name === "symbol" || !Object.prototype.propertyIsEnumerable.call(target, name))
      copyProperty(copy, target, name);
}

function copyProperty(copy: object, target: object, name: PropertyKey): void {
  const property = Object.getOwnPropertyDescriptor(target, name);
  if (property !== undefined) Object.defineProperty(copy, name, property);
}

function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
