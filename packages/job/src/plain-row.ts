/** Turns a class instance into a plain row, for the first step that copies or stores it. */
import { savedForm } from "./saved-form.js";
import { hasFields, hasToJson } from "./values/built-in-values.js";
import { gettersOfClass, hiddenStateOf } from "./values/hidden-state.js";
import { hasMoreThanFields, privateState, withLostFields } from "./values/instance-copy.js";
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
