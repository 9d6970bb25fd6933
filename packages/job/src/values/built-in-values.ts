import { Decimal } from "./decimal.js";
import { isDateObject, isErrorObject, isMapObject, isOfBuiltIn, isSetObject } from "./realms.js";
import { timeKindOf } from "./temporal.js";

export type Fields = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Whether the formats have a form of their own for this object, so that its `toJSON()` and getters do not count. */
export function isBuiltInValue(value: object): boolean {
  if (Object.getPrototypeOf(value) === Object.prototype) return false;
  const isCollection =
    Array.isArray(value) || ArrayBuffer.isView(value) || isMapObject(value) || isSetObject(value);
  if (isCollection || isDateObject(value) || value instanceof Decimal || timeKindOf(value)) return true;
  return isErrorObject(value) || isOfBuiltIn(value, RegExp) || isOfBuiltIn(value, ArrayBuffer);
}

export const hasFields = (value: unknown): value is Fields => isObject(value) && !isBuiltInValue(value);

export function hasToJson(value: object): value is { toJSON(): unknown } {
  return typeof (value as Fields)["toJSON"] === "function";
}
