/**
 * Recognizes built-in objects of any realm. Under Jest, the errors of `node:fs` and the results of `structuredClone` are
 * instances of other classes than the global ones, and fake timers replace `Date`. The usual test comes first, for speed.
 */

type Class<T = unknown> = abstract new (...given: never) => T;

const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice("[object ".length, -1);

function isForeign(value: unknown, tag: string): boolean {
  if (typeof value !== "object" || value === null || value instanceof Object) return false;
  return (value as object).constructor !== Object && tagOf(value) === tag;
}

/** Returns the built-in class behind a fake one. */
function baseOf(prototype: object): Class {
  const parent = Object.getPrototypeOf(prototype) as object;
  return Object.getPrototypeOf(parent) === null ? (prototype.constructor as Class) : baseOf(parent);
}

export const RealDate: DateConstructor = /* @__PURE__ */ baseOf(Date.prototype) as DateConstructor;

/** Marks the prototypes of days and of times with finer digits (`dates.ts`), which count as the built-in class. */
export const dateKindMark: unique symbol = Symbol.for("fanfold.dateKind");

/** Whether this is the prototype of a plain `Date`, of a day or of a time with finer digits. */
export function isDatePrototype(prototype: object | null): boolean {
  return prototype === Date.prototype || (prototype !== null && Object.hasOwn(prototype, dateKindMark));
}

export function isDateObject(value: unknown): value is Date {
  return value instanceof RealDate || isForeign(value, "Date");
}

export function isErrorObject(value: unknown): value is Error {
  return value instanceof Error || ["Error", "DOMException"].includes(tagOf(value));
}

export function isMapObject(value: unknown): value is Map<unknown, unknown> {
  return value instanceof Map || isForeign(value, "Map");
}

export function isSetObject(value: unknown): value is Set<unknown> {
  return value instanceof Set || isForeign(value, "Set");
}

export function isByteArray(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || isForeign(value, "Uint8Array");
}

export function isPromiseObject(value: unknown): value is Promise<unknown> {
  return value instanceof Promise || isForeign(value, "Promise");
}

/** `instanceof` for the rarer built-in classes. */
export function isOfBuiltIn<T>(value: unknown, kind: Class<T>): value is T {
  return value instanceof kind || isForeign(value, kind.name);
}

/** Returns the name of the built-in class whose own prototype this is; undefined for any other, including a subclass. */
export function builtInNameOf(prototype: object | null): string | undefined {
  if (prototype === Object.prototype) return "Object";
  if (isDatePrototype(prototype) || prototype === RealDate.prototype) return "Date";
  if (prototype === Map.prototype) return "Map";
  if (prototype === Set.prototype) return "Set";
  const kind: unknown = prototype?.constructor;
  if (typeof kind !== "function" || kind.prototype !== prototype) return undefined;
  const isNative = Function.prototype.toString.call(kind).endsWith("{ [native code] }");
  // A fake `Date` adds nothing to its instances.
  const isFakeDate = !isNative && prototype instanceof RealDate && Reflect.ownKeys(prototype!).length === 1;
  return isNative ? kind.name : isFakeDate && /^(?:Mock|Clock)Date$/.test(kind.name) ? "Date" : undefined;
}

/** Whether objects with this prototype are plain: literals of any realm, and objects without a prototype. */
export function isRootPrototype(prototype: object | null): boolean {
  if (prototype === Object.prototype || prototype === null) return true;
  return Object.getPrototypeOf(prototype) === null && builtInNameOf(prototype) === "Object";
}
