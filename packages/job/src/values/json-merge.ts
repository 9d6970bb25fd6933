/**
 * A three-way merge. A stored row has no class, so its `toJSON()` cannot be called again after an edit. Instead, the difference between
 * two snapshots of a field is applied to the value that `toJSON()` had *shown* for the first.
 */

import { type Fields, hasFields, hasToJson, isBuiltInValue, isObject } from "./built-in-values.js";
import { copyOfDate } from "./dates.js";
import { orderOfItems } from "./item-order.js";
import { aliasAmong, isDroppedWith, isMasked } from "./json-notes.js";
import { isDateObject, isMapObject, isSetObject } from "./realms.js";

/** A hidden part may lead to every object of the program, so only this many of its objects and their fields are copied. */
const hiddenPartsMax = 1_000;
const depthMax = 256;

/** Returns a copy of a value as it would be saved. A nested instance also gives the fields that `shown` has. */
export function snapshotOf(whole: unknown, shownWhole: unknown): unknown {
  if (!isObject(whole)) return whole;
  const done = new Map<object, unknown>();
  let partsLeft = hiddenPartsMax;
  const copy = (value: unknown, shown: unknown, depth: number): unknown => {
    if (!isObject(value) || depth > depthMax) return value;
    if (isDateObject(value)) return copyOfDate(value);
    if (!isObject(shown)) partsLeft -= 1 + sizeOf(value);
    if (done.has(value) || (partsLeft < 0 && !isObject(shown))) return done.get(value) ?? value;
    done.set(value, value);
    const made = withParts(value, shown, (part, shownPart) => copy(part, shownPart, depth + 1));
    done.set(value, made);
    return made;
  };
  return copy(whole, shownWhole, 0);
}

/** A getter or a `toJSON()` that fails matters only if the program reads or saves it. */
export function attempted(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function sizeOf(value: object): number {
  if (Array.isArray(value)) return value.length;
  if (isMapObject(value) || isSetObject(value)) return value.size;
  return ArrayBuffer.isView(value) ? 0 : Object.keys(value).length;
}

function withParts(value: object, shown: unknown, copy: (part: unknown, shown: unknown) => unknown): unknown {
  const shownAt = (key: unknown): unknown =>
    isMapObject(shown) ? shown.get(key) : isObject(shown) ? shown[key as never] : undefined;
  if (Array.isArray(value) || isSetObject(value)) {
    const items = Array.from(value, (item, n) => copy(item, shownAt(n) ?? shownAt(0)));
    return Array.isArray(value) || Array.isArray(shown) ? items : new Set(items);
  }
  if (isMapObject(value)) {
    const pairs = [...value].map(([key, item]) => [key, copy(item, shownAt(key))] as const);
    return hasFields(shown) ? Object.fromEntries(pairs) : new Map(pairs);
  }
  if (ArrayBuffer.isView(value) && "length" in value) return Uint8Array.prototype.slice.call(value);
  if (isBuiltInValue(value)) return value;
  const json = hasToJson(value) ? attempted(() => value.toJSON()) : value;
  if (json === undefined) return value;
  if (!hasFields(json)) return copy(json, shown);
  const more = Object.keys(hasFields(shown) ? shown : {}).filter((name) => !(name in json) && name in value);
  const shownAs = (name: string, part: unknown): unknown =>
    isObject(part) && hasFields(shown) ? shownAt(aliasAmong(Object.keys(shown), name)) : undefined;
  const entries = [...Object.entries(json), ...more.map((name) => [name, value[name as never]] as const)];
  return Object.fromEntries(
    entries.map(([name, part]) => [name, copy(part, shownAt(name) ?? shownAs(name, part))]),
  );
}

/** Whether two snapshots have the same content. */
export function areAlike(a: unknown, b: unknown, depth = 0): boolean {
  if (Object.is(a, b)) return true;
  if (!isObject(a) || !isObject(b) || depth > depthMax || hasFields(a) !== hasFields(b)) return false;
  if (hasFields(a)) {
    const names = Object.keys(a);
    const isInBoth = (name: string): boolean =>
      Object.hasOwn(b, name) && areAlike(a[name], b[name as never], depth + 1);
    return names.length === Object.keys(b).length && names.every(isInBoth);
  }
  if (isDateObject(a) && isDateObject(b)) return Object.is(a.getTime(), b.getTime());
  if (!(Symbol.iterator in a && Symbol.iterator in b))
    return a.constructor === b.constructor && String(a) === String(b);
  const [left, right] = [[...(a as Iterable<unknown>)], [...(b as Iterable<unknown>)]];
  return left.length === right.length && left.every((item, n) => areAlike(item, right[n], depth + 1));
}

/** Hears of the parts of a value, by paths such as `.address.town`. */
export interface MergeListener {
  /** `toJSON()` had formatted or computed this part, so the result may differ from what it would give now. */
  onUnsure(path: string, keepsMask?: boolean): void;
  /** Nothing shows what `toJSON()` does with this part. The result is right unless it formats or hides it. */
  onUnproven?(path: string): void;
  onHidden?(path: string): void;
}

interface Versions<T = unknown> {
  readonly shown: T;
  readonly before: T;
  readonly now: T;
}

/** Returns `shown` with the changes from `before` to `now`. All three are snapshots. */
export function merged({ shown, before, now }: Versions, listener: MergeListener, path = ""): unknown {
  if (listener.onHidden === undefined && areAlike(before, now)) return shown;
  if (now === null || now === undefined) return now;
  if (areAlike(shown, before)) {
    const filled = listener.onUnproven && filledPart(before, now);
    if (filled !== undefined) listener.onUnproven?.(path + filled);
    return now;
  }
  if (hasFields(shown) && hasFields(before) && hasFields(now))
    return mergedFields({ shown, before, now }, listener, path);
  if (Array.isArray(shown) && Array.isArray(before) && Array.isArray(now) && shown.length === before.length)
    return mergedList({ shown, before, now }, listener, path);
  if (isDateObject(before) && isDateObject(now) && shown === before.toJSON()) return now.toJSON();
  if (typeof before === "bigint" && typeof now === "bigint" && shown === String(before)) return String(now);
  if (Array.isArray(shown) && Array.isArray(now) && now.length === 0) return now;
  const keepsMask = isMasked(shown, before);
  listener.onUnsure(path, keepsMask);
  // The new value may have the parts that were left out of the old one.
  return keepsMask || (isObject(before) && isObject(now) && !isDateObject(now)) ? shown : now;
}

/** Most ways to format a value give an empty one as it is, and many a `toJSON()` leaves it out. */
export function isEmpty(value: unknown): boolean {
  if (!isObject(value)) return !value && value !== false;
  const isCollection = Array.isArray(value) || isMapObject(value) || isSetObject(value);
  return (isCollection || Object.getPrototypeOf(value) === Object.prototype) && sizeOf(value) === 0;
}

/** Returns the path of the first part that was empty and no longer is. */
function filledPart(before: unknown, now: unknown, depth = 0): string | undefined {
  if (isEmpty(before)) return isEmpty(now) ? undefined : "";
  if (before === now || !isObject(now) || depth > depthMax) return undefined;
  if (!Array.isArray(before) && !hasFields(before)) return undefined;
  for (const [name, part] of Object.entries(before)) {
    const path = filledPart(part, now[name as never], depth + 1);
    if (path !== undefined) return (Array.isArray(before) ? "[]" : `.${name}`) + path;
  }
  return undefined;
}

function mergedFields(
  { shown, before, now }: Versions<Fields>,
  listener: MergeListener,
  path: string,
): Fields {
  const result = new Map(Object.entries(shown));
  const unshown = Object.keys(before).filter((name) => !Object.hasOwn(shown, name));
  const used = new Set<string>();
  for (const [name, part] of Object.entries(shown)) {
    const [field, at] = [Object.hasOwn(before, name) ? name : aliasAmong(unshown, name), `${path}.${name}`];
    if (field === undefined) listener.onUnsure(at);
    else if (!Object.hasOwn(now, field)) {
      if (isDroppedWith(name, field)) result.delete(name);
      else listener.onUnsure(at);
    } else if (!isHidden(part, before[field])) {
      used.add(field);
      result.set(name, merged({ shown: part, before: before[field], now: now[field] }, listener, at));
    }
  }
  for (const [name, part] of Object.entries(now))
    if (!Object.hasOwn(before, name)) result.set(name, part);
    else if (!used.has(name)) {
      listener.onHidden?.(`${path}.${name}`);
      if (isEmpty(before[name]) && !isEmpty(part)) listener.onUnproven?.(`${path}.${name}`);
    }
  return Object.fromEntries(result);
}

/** `{ ...this, pin: undefined }` is a usual way to hide a field. */
export function isHidden(shown: unknown, own: unknown): boolean {
  return shown === undefined && own !== undefined;
}

/** The items of `shown` and `before` are paired by position, which is wrong if `toJSON()` sorts them. */
function mergedList(lists: Versions<readonly unknown[]>, listener: MergeListener, path: string): unknown {
  const { shown, before, now } = lists;
  if (listener.onHidden !== undefined || now.length === 0) return mergedItems(lists, listener, path);
  const order = orderOfItems(shown, before);
  if (order === "changed") {
    listener.onUnsure(path);
    // Items that are shown as they are hide nothing.
    return shown.some(isObject) ? shown : now;
  }
  if (order === "unknown") listener.onUnproven?.(path);
  let hasMask = false;
  const onUnsure = (at: string, keepsMask = false): void => {
    hasMask ||= keepsMask;
    listener.onUnsure(at, keepsMask);
  };
  const items = mergedItems(lists, { ...listener, onUnsure }, path);
  // A new item would get the mask of another.
  return hasMask && now.length !== before.length ? shown : items;
}

/** Items may have moved. One that is new or changed loses what was hidden in any of them. */
function mergedItems(
  { shown, before, now }: Versions<readonly unknown[]>,
  listener: MergeListener,
  path: string,
): unknown[] {
  const hiddenIn = (n: number, item: unknown): string[] => {
    const paths: string[] = [];
    merged(
      { shown: shown[n], before: before[n], now: item },
      { onUnsure() {}, onHidden: (at) => paths.push(at) },
    );
    return paths;
  };
  const masks = [...new Map(before.map((item, n) => [hiddenIn(n, item).join(), n])).values()];
  return now.map((item, at) => {
    const same = areAlike(before[at], item) ? at : before.findIndex((each) => areAlike(each, item));
    const own = same >= 0 ? same : Math.min(at, before.length - 1);
    let result = merged({ shown: shown[own], before: before[own], now: item }, listener, `${path}[]`);
    for (const n of same >= 0 ? [] : masks) {
      const [hidden] = hiddenIn(n, result);
      if (hidden === undefined || n === own) continue;
      listener.onUnsure(`${path}[]${hidden}`);
      result = merged({ shown: shown[n], before: before[n], now: result }, listener, `${path}[]`);
    }
    return result;
  });
}
