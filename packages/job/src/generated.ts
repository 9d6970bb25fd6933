/**
 * Compiles code at run time. V8 optimizes a function for the objects and callees that it has seen, so code that is written for one shape of
 * rows is several times as fast as a general loop. Names of fields enter the source only as JSON strings, and values only as arguments.
 */

import { isSwitchedOff, notePath } from "./switches.js";

type Factory = (...values: readonly unknown[]) => unknown;

/**
 * Caches compiled code by its source text, so that equal sources share their optimized code. The size limit
 * keeps rows of many shapes from filling the memory.
 */
const factories = new Map<string, Factory>();
const factoriesMax = 1_000;

/**
 * Returns the result of the function body `source`, whose variables are `values`. Returns `undefined` where generating code is forbidden
 * or switched off, so every caller has a fallback.
 */
export function generated<T>(source: string, values: Readonly<Record<string, unknown>> = {}): T | undefined {
  if (isSwitchedOff("generated-code")) return undefined;
  const names = Object.keys(values).join();
  const text = `${names}\n${source}`;
  let factory = factories.get(text);
  if (factory === undefined) {
    try {
      factory = new Function(names, `"use strict"; ${source}`) as Factory;
    } catch (thrown) {
      if (thrown instanceof EvalError) return undefined;
      throw thrown;
    }
    if (factories.size >= factoriesMax) factories.clear();
    factories.set(text, factory);
  }
  notePath("generated-code");
  return factory(...Object.values(values)) as T;
}

/**
 * Returns the code that reads a field. Properties of `Object.prototype`, such as `constructor`, do not count
 * as fields.
 */
export function fieldCode(object: string, field: string | number): string {
  const key = JSON.stringify(field);
  const read = `${object}[${key}]`;
  return field in Object.prototype ? `(Object.hasOwn(${object}, ${key}) ? ${read} : undefined)` : read;
}

/** Returns the code of an object literal, given the name and the value's code of each field. */
export function literalCode(fields: Iterable<readonly [name: string, code: string]>): string {
  // `"__proto__": x` would set the prototype.
  const keyOf = (name: string): string => (name === "__proto__" ? '["__proto__"]' : JSON.stringify(name));
  return `{ ${Array.from(fields, ([name, code]) => `${keyOf(name)}: ${code}`).join(", ")} }`;
}
