/**
 * The plain rows that steps make of class instances. Such an *instance copy* remembers only the names of the getters and hidden
 * fields that it has lost, so that a read of one stops the run instead of giving `undefined`.
 */
import { FanfoldError } from "../errors/fanfold-error.js";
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

/** Marks those of `names` as lost that a new row lacks, and returns the row. */
export function withLostFields<T extends object>(row: T, names: readonly string[]): T {
  const lost = [...new Set(names)].filter((name) => !(name in row) && name !== "then" && name !== "toJSON");
  if (lost.length === 0) return row;
  for (const name of lost) Object.defineProperty(row, name, accessors.getOrInsertComputed(name, accessorOf));
  return Object.defineProperty(row, lostFields, { value: lost });
}

/** Rows keep one shape in V8 only if they share their accessors. */
const accessors = new Map<string, PropertyDescriptor>();

function accessorOf(name: string): PropertyDescriptor {
  return {
    configurable: true,
    get(): never {
      throw new FanfoldError(
        "JOB_INVALID",
        `The field "${name}" is a getter or a hidden field of a class instance. A step that copies or stores rows has made that a plain row, with the fields of its toJSON() or else its own. Before that step, add withFields({ ${JSON.stringify(name)}: (row) => row[${JSON.stringify(name)}] }).`,
        { details: { function: "map", retry: "never", field: name } },
      );
    },
    set(this: object, value: unknown): void {
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
  };
}
