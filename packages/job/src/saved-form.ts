/** Replaces the objects in a row that have a `toJSON()` by its result, so that all formats and sinks write the same. */
import { FanfoldError } from "./errors/fanfold-error.js";
import { hasToJson, isBuiltInValue, isObject } from "./values/built-in-values.js";
import { isInstanceCopy, isLiteral } from "./values/instance-copy.js";
import { isDateObject, isMapObject, isSetObject } from "./values/realms.js";

/** No format writes deeper values. */
const depthMax = 257;

/** Returns the value itself if there is nothing to replace. @throws `VALUE_UNSUPPORTED` for a cycle, and what `toJSON()` throws */
export function savedForm(value: unknown, depth = 0): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (depth > depthMax)
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      "a value that is nested deeper than 256 levels or contains itself cannot be written",
    );
  if (value.constructor === Object && !hasToJson(value)) {
    if (isLiteral(value)) return savedFields(value, depth);
    // `instanceof` and `for…in` are slow for the rows of `csv()`, which inherit from a proxy.
    if (!Object.values(value).some(isObject) && !isInstanceCopy(value)) return value;
  }
  if (isDateObject(value)) return value;
  if (Array.isArray(value)) return savedItems(value, depth);
  if (!hasToJson(value) || isBuiltInValue(value)) return savedParts(value, depth);
  const json = value.toJSON();
  if (typeof json !== "object" || json === null || isBuiltInValue(json) || !hasToJson(json))
    return savedForm(json, depth + 1);
  // As in `JSON.stringify`, the result's own `toJSON` is not called.
  const { toJSON: _, ...fields } = json;
  return savedFields(fields, depth);
}

function savedItems(items: readonly unknown[], depth: number): readonly unknown[] {
  if (!items.some(isObject)) return items;
  const saved = items.map((item) => savedForm(item, depth + 1));
  return saved.every((item, n) => Object.is(item, items[n])) ? items : saved;
}

function savedParts(value: object, depth: number): unknown {
  if (isMapObject(value) || isSetObject(value)) {
    const items = [...value];
    const saved = savedItems(items, depth);
    return saved === items
      ? value
      : isSetObject(value)
        ? new Set(saved)
        : new Map(saved as [unknown, unknown][]);
  }
  if (isInstanceCopy(value)) return savedFields({ ...value }, depth);
  if (ArrayBuffer.isView(value) || !Object.values(value).some(isObject) || isBuiltInValue(value))
    return value;
  const fields = { ...value };
  const saved = savedFields(fields, depth);
  return saved === fields ? value : saved;
}

function savedFields(row: object, depth: number): object {
  let copy: Record<string, unknown> | undefined;
  for (const name in row) {
    const value: unknown = row[name as keyof object];
    if (typeof value !== "object") continue;
    const saved = savedForm(value, depth + 1);
    if (saved === value) continue;
    copy ??= { ...row };
    copy[name] = saved;
  }
  return copy ?? row;
}
