/** Turns the values of some fields into parts of a key, whose bytes sort as `orderBy` promises. */
import { asDate, compareKeys, Decimal, finerNanosOf, isDateObject, isMissing, type Key } from "@fanfold/job";
import {
  descendingKey,
  descendingNumbers,
  partBytesMax,
  putKeyPart,
  tagEnd,
  tagFalse,
  tagTuple,
  writeDescendingNumber,
  writeNumber,
} from "@fanfold/records";
import type { KeyCheck } from "../checks/key-check.js";
import { checkKeyField } from "./named-fields.js";
import { type FieldValues, getterOf } from "./row-literal.js";

export interface RowOrder {
  readonly fields: readonly string[];
  /** The direction of each field. */
  readonly descending: readonly boolean[];
}

/**
 * Returns a function that appends a row's sort fields to a key. The key is valid until its next call.
 * @param step the step's name in messages
 */
export function orderAppender(
  { fields, descending }: RowOrder,
  step: string,
  keys: KeyCheck | undefined,
): (key: unknown[], row: FieldValues) => void {
  const getters = fields.map(getterOf);
  const reversers = descending.map((isDescending) => (isDescending ? descendingNumbers() : undefined));
  return (key, row) => {
    for (let i = 0; i < getters.length; i++) {
      const value = inOneOrder(getters[i]!(row));
      // Begin with a flag that puts missing values last, since `false` sorts before `true`.
      key.push(isMissing(value));
      if (isMissing(value)) continue;
      if (typeof value === "object") checkKeyField(value, step, fields[i]!);
      keys?.seePart(
        typeof value === "bigint" || value instanceof Decimal ? 0 : value,
        getters.length === 1 ? -1 : i,
      );
      if (typeof value === "number" && Math.abs(value) <= Number.MAX_SAFE_INTEGER)
        key.push(reversers[i]?.(value) ?? value);
      else if (!descending[i] && (typeof value === "string" || isDateObject(value))) key.push(value);
      // In descending order, encode `NaN` as an empty tuple. That sorts after the bytes of all other values,
      // so `NaN` comes last, as it does in ascending order.
      else if (descending[i]) key.push(Number.isNaN(value) ? [] : descendingKey(partsOf(value)));
      else key.push(...partsOf(value));
    }
  };
}

/** Converts the Temporal times in a key to `Date`s. Times of all kinds and zones then sort and match by their instant. */
export function inOneOrder(key: unknown): unknown {
  if (typeof key !== "object" || key === null) return key;
  if (!Array.isArray(key)) return asDate(key) ?? key;
  return key.some((part) => typeof part === "object") ? key.map(inOneOrder) : key;
}

/** The most bytes that `orderEncoder` writes for a number. */
const numberBytesMax = 32;

/**
 * Returns a function that writes the encoded key of `orderAppender`, up to `partBytesMax` bytes, and returns its
 * end. It returns -1 unless the fields are numbers, dates, or short strings in ascending order.
 * @param groups the fields that come first, as in `groupKeyOf`
 */
export function orderEncoder(
  { fields, descending }: RowOrder,
  keys: KeyCheck,
  groups?: { readonly by: readonly string[]; readonly keys: KeyCheck },
): (bytes: Buffer, start: number, row: FieldValues) => number {
  const [groupGetters, getters] = [(groups?.by ?? []).map(getterOf), fields.map(getterOf)];
  return (bytes, start, row) => {
    const limit = start + partBytesMax;
    let at = start;
    bytes[at++] = tagTuple;
    for (let i = 0; i < groupGetters.length; i++) {
      const value = groupGetters[i]!(row);
      at = putOrderPart(bytes, at, value, false, limit);
      if (at < 0) return -1;
      groups!.keys.seePart(value, groupGetters.length === 1 ? -1 : i);
    }
    for (let i = 0; i < getters.length; i++) {
      const value = getters[i]!(row);
      bytes[at++] = tagFalse;
      at = putOrderPart(bytes, at, value, descending[i] === true, limit);
      if (at < 0) return -1;
      keys.seePart(value, getters.length === 1 ? -1 : i);
    }
    bytes[at] = tagEnd;
    return at + 1;
  };
}

function putOrderPart(
  bytes: Buffer,
  at: number,
  value: unknown,
  isDescending: boolean,
  limit: number,
): number {
  if (at + numberBytesMax > limit) return -1;
  if (typeof value === "number" && Math.abs(value) <= Number.MAX_SAFE_INTEGER)
    return isDescending ? writeDescendingNumber(bytes, at, value) : writeNumber(bytes, at, value);
  if (typeof value === "string") return isDescending ? -1 : putKeyPart(bytes, at, value, true, limit);
  if (!isDateObject(value) || Number.isNaN(value.getTime()) || (isDescending && finerNanosOf(value) > 0))
    return -1;
  return isDescending ? writeDescendingNumber(bytes, at, value) : putKeyPart(bytes, at, value, true, limit);
}

/**
 * Returns key elements by which numbers and bigints sort together: the nearest double and, for large values,
 * the remainder. A Decimal follows its nearest double too.
 */
function partsOf(value: unknown): readonly Key[] {
  if (value instanceof Decimal) return [Number(value), value as unknown as Key];
  if (typeof value !== "number" && typeof value !== "bigint") return [value as Key];
  const nearest = Number(value);
  if (Math.abs(nearest) <= Number.MAX_SAFE_INTEGER) return [nearest];
  return [nearest, typeof value === "bigint" && Number.isFinite(nearest) ? value - BigInt(nearest) : 0n];
}

/** Returns a function that compares two rows in the same order. */
export function rowComparer({ fields, descending }: RowOrder): (a: FieldValues, b: FieldValues) => number {
  const getters = fields.map(getterOf);
  const lateness = (value: unknown): number => (isMissing(value) ? 2 : Number.isNaN(value) ? 1 : 0);
  return (a, b) => {
    for (let i = 0; i < getters.length; i++) {
      const x = getters[i]!(a);
      const y = getters[i]!(b);
      if (x === y) continue;
      const order = lateness(x) - lateness(y) || (descending[i] ? -1 : 1) * compareKeys(x as Key, y as Key);
      if (order !== 0) return order;
    }
    return 0;
  };
}
