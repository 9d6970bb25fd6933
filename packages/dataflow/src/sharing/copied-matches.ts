/**
 * Gives each match of a join its own objects. Decoded values are trees without hidden parts, and no function has seen
 * them, so they can be copied without the checks of `SharedRows`.
 */
import { Decimal, isSwitchedOff } from "@fanfold/job";
import { isLiteral, isObject } from "./object-parts.js";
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
  if (value instanceof Date) return new Date(value.getTime());
  if (!(value instanceof Decimal)) partsLeft = 0;
  return value;
}

const copyOfPart = (part: unknown): unknown => (isObject(part) ? copyOf(part) : part);
