/** Turns a class instance into a plain row, for the first step that copies or stores it. */
import { FanfoldError } from "./errors/fanfold-error.js";
import { savedForm } from "./saved-form.js";
import { hasFields, hasToJson } from "./values/built-in-values.js";
import { gettersOfClass, hiddenStateOf } from "./values/hidden-state.js";
import { hasMoreThanFields, lostFields, privateState } from "./values/instance-copy.js";
import { isMissing } from "./values/key-order.js";
import { isPromiseObject, isRootPrototype } from "./values/realms.js";

/**
 * Returns the fields of an instance's `toJSON()`, or else its own. Any other value is returned as it is, and so is an object
 * that is no record, such as an id or a promise.
 */
export function plainRow(row: unknown): unknown {
  if (typeof row !== "object" || row === null) return row;
  const prototype = Object.getPrototypeOf(row) as object | null;
  if (prototype === Object.prototype || prototype === null || isRootPrototype(prototype)) return row;
  if ((Object.hasOwn(prototype, "constructor") && prototype.constructor === Object) || !hasFields(row))
    return row;
  const getters = gettersOfClass(prototype);
  if (hasToJson(row)) {
    const saved = savedForm(row);
    if (!hasFields(saved)) return row;
    // `{ ...this, pin: undefined }` hides a field too. An ORM has getters for the columns that are not set.
    const hidden = [...Object.keys(row), ...getters].filter(
      (name) => saved[name] === undefined && hasValue(row, name),
    );
    return withLostFields(
      Object.fromEntries(Object.entries(saved).filter(([name]) => !hidden.includes(name))),
      hidden,
    );
  }
  if ([Symbol.toStringTag, Symbol.iterator, Symbol.asyncIterator, "then"].some((name) => name in row))
    return row;
  if (hiddenStateOf(row) === undefined) return withLostFields({ ...row }, getters);
  return hasMoreThanFields(row) ? withLostFields({ ...row }, [...getters, privateState]) : row;
}

function hasValue(row: object, name: string): boolean {
  try {
    const value: unknown = Reflect.get(row, name);
    // No function has asked for this promise.
    if (isPromiseObject(value)) value.catch(() => undefined);
    return !isMissing(value);
  } catch {
    return true;
  }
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
