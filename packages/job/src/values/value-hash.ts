/** A fast hash of values, the same on every machine. It is not cryptographic. */

import { Decimal, shortestText } from "./decimal.js";
import { hiddenStateOf } from "./hidden-state.js";
import { hiddenTemporalText, identityOf } from "./key-order.js";
import { isByteArray, isDateObject, isMapObject, isOfBuiltIn, isSetObject } from "./realms.js";
import { isTemporal } from "./temporal.js";

const double = new Float64Array(1);
const words = new Uint32Array(double.buffer);

/** Mixes 32 bits into a hash, with the avalanche step of MurmurHash3. */
export function mixBits(hash: number, bits: number): number {
  let mixed = (Math.imul(hash, 0x9e3779b1) + 0x7f4a7c15) ^ bits;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}

export function hashOfText(text: string, seed: number): number {
  let hash = mixBits(seed, text.length);
  for (let i = 0; i < text.length; i += 2)
    hash = mixBits(hash, text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16));
  return hash;
}

/**
 * Returns a 32-bit hash of a value. `depth` limits how far objects are followed, so cycles are allowed.
 *
 * @param onCut called if a part of the value is left out
 */
export function hashOf(
  value: unknown,
  seed: number,
  depth = 6,
  ofText: typeof hashOfText = hashOfText,
  onCut?: () => void,
): number {
  if (typeof value === "number") {
    double[0] = Number.isNaN(value) ? Number.MIN_VALUE : value + 0;
    return mixBits(mixBits(seed, words[0]!), words[1]!);
  }
  if (typeof value === "string") return ofText(value, seed);
  if (typeof value === "function" || typeof value === "symbol") return mixBits(seed, 1);
  if (typeof value !== "object" || value === null) return hashOf(String(value), mixBits(seed, 2));
  if (isDateObject(value)) return hashOf(value.getTime(), mixBits(seed, 3));
  if (value instanceof Decimal) return hashOf(shortestText(value), mixBits(seed, 5));
  let hash = mixBits(seed, 4);
  if (depth === 0 && onCut === undefined) return hash;
  if (onCut !== undefined && hasHiddenParts(value)) onCut();
  else if (isTemporal(value)) return ofText(String(value), hash);
  let count = 0;
  for (const part of partsOf(value)) {
    if (depth === 0 || count++ === partsMax) {
      onCut?.();
      break;
    }
    hash = hashOf(part, hash, depth - 1, ofText, onCut);
  }
  return hash;
}

function isContainer(value: object): value is Iterable<unknown> {
  const isList = Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value);
  return isList || isMapObject(value) || isSetObject(value);
}

function partsOf(value: object): Iterable<unknown> {
  return isContainer(value) ? value : Object.values(value);
}

/** Whether `identityOf` can read more of an object than `partsOf` does. */
function hasHiddenParts(value: object): boolean {
  if (value.constructor === Object || isContainer(value)) return false;
  const isOpaque = [ArrayBuffer, DataView, RegExp, Error].some((kind) => isOfBuiltIn<object>(value, kind));
  return isOpaque || (hiddenStateOf(value)?.parts.length ?? 0) > 0;
}

/**
 * The maximum number of elements or fields that are hashed. A row may refer to a large table, which must not
 * be read for each row.
 */
const partsMax = 256;

/** A value with more levels is taken for a cycle. */
const levelsMax = 500;
/** The hash of an object with this many parts is worth remembering, because it may be a table that all rows refer to. */
const tablePartsMin = 10_000;

/**
 * Returns a function that hashes all parts of a value. Its result is that of `hashOf` for a value within the limits
 * of that function, and for one with a cycle.
 *
 * @param isConstant whether no object can change between two calls, so that the hashes of large ones may be remembered
 */
export function wholeHasher(
  seed: number,
  ofText: typeof hashOfText = hashOfText,
  isConstant = false,
): (value: unknown) => number {
  const tables = new WeakMap<object, number>();
  let [isCut, parts] = [false, 0];
  const onCut = (): void => {
    isCut = true;
  };
  const wholeHashOf = (value: unknown, level: number): number | undefined => {
    parts += 1;
    if (typeof value !== "object" || value === null || isDateObject(value) || value instanceof Decimal)
      return hashOf(value, seed, 0, ofText);
    if (isByteArray(value)) return hashOfBytes(value, seed);
    if (level === levelsMax || tables.has(value)) return tables.get(value);
    const before = parts;
    let hash = Symbol.iterator in value ? seed : ofText(Object.keys(value).join(), seed);
    for (const part of partsOf(value)) {
      const own = wholeHashOf(part, level + 1);
      if (own === undefined) return undefined;
      hash = mixBits(hash, own);
    }
    if (isTemporal(value)) hash = ofText(`\u0000${hiddenTemporalText(value)}`, hash);
    else if (hasHiddenParts(value)) hash = ofText(String(identityOf(value, () => undefined)), hash);
    if (isConstant && parts - before >= tablePartsMin) tables.set(value, hash);
    return hash;
  };
  return (value) => {
    isCut = false;
    const hash = hashOf(value, seed, undefined, ofText, onCut);
    return isCut ? (wholeHashOf(value, 0) ?? hash) : hash;
  };
}

function hashOfBytes(bytes: Uint8Array, seed: number): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let [hash, at] = [mixBits(seed, bytes.length), 0];
  for (; at + 4 <= bytes.length; at += 4) hash = mixBits(hash, view.getInt32(at, true));
  for (; at < bytes.length; at++) hash = mixBits(hash, bytes[at]!);
  return hash;
}
