/**
 * The plain rows that steps make of class instances. Such an *instance copy* remembers only the names of the getters and hidden
 * fields that it has lost, so that a read of one stops the run instead of giving `undefined`.
 */
import { type Fields, hasToJson, isBuiltInValue, isObject } from "./built-in-values.js";
import { gettersOfClass } from "./hidden-state.js";
import { isRootPrototype } from "./realms.js";

/** The symbol is global, because a job's bundle has its own copy of this module. */
export const lostFields: unique symbol = Symbol.for("fanfold.lostFields");

/** Stands among the lost names for private fields that no `toJSON()` has shown. */
export const privateState = "#";

export function isInstanceCopy(value: unknown): value is Fields {
  try {
    return isObject(value) && lostFields in value && Object.hasOwn(value, lostFields);
  } catch {
    // The traps of a proxy may expect string keys.
    return false;
  }
}

/** Whether a spread copies all that this object has. */
export function isLiteral(value: object): value is Record<string, unknown> {
  return Object.getPrototypeOf(value) === Object.prototype && !isInstanceCopy(value);
}

/** Whether a copy of the own fields would lose getters, a `toJSON()` or the lost names. */
export function hasMoreThanFields(value: unknown): boolean {
  if (!isObject(value)) return false;
  const own = Object.getPrototypeOf(value) as object | null;
  if (isRootPrototype(own)) return isInstanceCopy(value);
  return (hasToJson(value) || gettersOfClass(own!).length > 0) && !isBuiltInValue(value);
}

export function lostFieldsOf(row: unknown): readonly string[] {
  if (!isInstanceCopy(row)) return [];
  const names = Reflect.get(row, lostFields) as readonly string[];
  return names.filter((name) => !Object.prototype.propertyIsEnumerable.call(row, name));
}
