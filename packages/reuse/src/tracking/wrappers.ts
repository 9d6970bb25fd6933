/** Replaces built-in functions and properties by ones that tell of each use, for the rest of the process's life. */
import { isWrapper, noteMember, noteWrapper } from "./built-ins.js";
import type { Entry } from "./callers.js";

/** Runs in place of a built-in. `call` runs the original, and `entry` is the function that the caller has called. */
export type Around = (call: () => unknown, given: unknown[], entry: Entry, receiver?: unknown) => unknown;

/** The names of the built-ins that the runtime does not allow to replace. */
export const unwrappable: Set<string> = new Set();

/**
 * Replaces a function with a proxy that calls `around`. A proxy keeps the function's own properties, such as
 * those for `promisify`.
 */
export function wrapFunction(holder: object, key: string, around: Around): void {
  const original: unknown = Reflect.get(holder, key);
  if (typeof original !== "function" || isWrapper(original)) return;
  const apply = (_: unknown, receiver: unknown, given: unknown[]): unknown =>
    around(() => Reflect.apply(original, receiver, given), given, apply, receiver);
  const construct = (_: unknown, given: unknown[], made: typeof original): object =>
    around(() => Reflect.construct(original, given, made), given, construct) as object;
  const wrapper = new Proxy(original, { apply, construct });
  noteWrapper(wrapper, original);
  define(holder, key, { value: wrapper, writable: true });
}

/** Replaces a property with a getter that calls `around`. The old value is not read, because that may load a module. */
export function wrapProperty(holder: object, key: string, around: Around): void {
  const { value, get: oldGet, set: oldSet, writable } = Object.getOwnPropertyDescriptor(holder, key)!;
  if (isWrapper(oldGet)) return;
  function get(this: unknown): unknown {
    try {
      return around(() => (oldGet === undefined ? value : oldGet.call(this)), [], get);
    } finally {
      // Many of Node's getters replace themselves by their value.
      if (Object.getOwnPropertyDescriptor(holder, key)?.get !== get) define(holder, key, accessor);
    }
  }
  const set = (given: unknown): void =>
    void Object.defineProperty(holder, key, { value: given, writable: true, configurable: true });
  const accessor = writable || oldSet ? { get, set } : { get };
  noteWrapper(get, oldGet ?? get);
  define(holder, key, accessor);
}

/** Wraps an own member: a function so that calls count, and anything else so that reads do. */
export function wrapMember(holder: object, key: string, around: Around): void {
  const isFunction = typeof Object.getOwnPropertyDescriptor(holder, key)?.value === "function";
  (isFunction ? wrapFunction : wrapProperty)(holder, key, around);
}

export function define(holder: object, key: string, descriptor: PropertyDescriptor): void {
  const { enumerable = false, configurable = true } = Object.getOwnPropertyDescriptor(holder, key) ?? {};
  if (Reflect.defineProperty(holder, key, { ...descriptor, enumerable, configurable }))
    noteMember(holder, key);
  else unwrappable.add(key);
}
