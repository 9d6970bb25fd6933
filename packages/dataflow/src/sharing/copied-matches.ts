/**
 * Gives each match of a join its own objects. Decoded values are trees without hidden parts, and no function has seen
 * them, so they can be copied without the checks of `SharedRows`.
 */
import {
  copyOfDate,
  Decimal,
  fieldsBesideElements,
  isDateObject,
  isLiteral,
  isSwitchedOff,
  isTemporal,
} from "@fanfold/job";
import { isObject } from "./object-parts.js";
import { matchParts, sharedAmong } from "./shared-rows.js";

/** Matches share their objects only if no later function can tell. */
export function copiesMatches(mayBeModified: boolean): boolean {
  return mayBeModified || isSwitchedOff("shared-matches");
}

/** Returns a function that passes on a copy of each decoded row. */
export function copyingDecoded(push: (row: unknown) => void): (row: unknown) => void {
  const shared = sharedAmong("matches", true);
  return (row) => {
    const copy = copyOfDecoded(row as object);
    if (copy === undefined) shared.pass(row, push);
    else push(copy);
  };
}

/** Copies the matches of a row that was not decoded. `begin` inspects its values once for all its matches. */
export function copyingStreamed(
  push: (row: unknown) => void,
  isPlain: boolean,
): { begin(values: object): void; push(row: unknown): void } {
  const shared = sharedAmong("matches", isPlain);
  let isSimple = false;
  return {
    begin(values) {
      isSimple = isLikeDecoded(values, isPlain);
    },
    push(row) {
      const copy = isSimple ? copyOfDecoded(row as object) : undefined;
      if (copy === undefined) shared.pass(row, push);
      else push(copy);
    },
  };
}

/** Unless the values are plain, a record or a frozen array may be a constant, which `SharedRows` lends. */
function isLikeDecoded(values: object, isPlain: boolean): boolean {
  const objects = new Set([values]);
  let count = 0;
  for (const each of objects) {
    if (ArrayBuffer.isView(each) || each instanceof Decimal || isTemporal(each)) continue;
    count += Array.isArray(each) ? each.length : 1;
    if (count >= matchParts || Object.isFrozen(each)) return false;
    const isContainer = each.constructor === Array || each.constructor === Date;
    if (isContainer ? fieldsBesideElements(each).length > 0 : !(isPlain || each === values)) return false;
    for (const part of Object.values(each))
      if (isObject(part) && objects.size === objects.add(part).size) return false;
  }
  return true;
}

let partsLeft = 0;

/** Returns `undefined` for a value that is large, or that has an object of a rare class. */
export function copyOfDecoded(value: object): object | undefined {
  partsLeft = matchParts;
  const copy = copyOf(value);
  return partsLeft > 0 ? copy : undefined;
}

function copyOf(value: object): object {
  const isVector = ArrayBuffer.isView(value) && "length" in value;
  partsLeft -= 1 + (isVector || Array.isArray(value) ? (value as unknown[]).length : 0);
  if (partsLeft <= 0) return value;
  // An index at a place that sees arrays of all kinds would make V8 box their numbers.
  if (Array.isArray(value)) return value.some(isObject) ? value.map(copyOfPart) : value.slice();
  if (isVector) return Uint8Array.prototype.slice.call(value);
  if (isLiteral(value)) {
    const copy = { ...value };
    for (const name in copy) if (--partsLeft > 0 && isObject(copy[name])) copy[name] = copyOf(copy[name]);
    return copy;
  }
  if (isDateObject(value)) return copyOfDate(value);
  if (!(value instanceof Decimal || isTemporal(value))) partsLeft = 0;
  return value;
}

const copyOfPart = (part: unknown): unknown => (isObject(part) ? copyOf(part) : part);
