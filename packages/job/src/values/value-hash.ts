/** A fast hash of values, the same on every machine. It is not cryptographic. */
import { Decimal, shortestText } from "./decimal.js";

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

/** Returns a 32-bit hash of a value. `depth` limits how far objects are followed, so cycles are allowed. */
export function hashOf(
  value: unknown,
  seed: number,
  depth = 6,
  ofText: typeof hashOfText = hashOfText,
): number {
  if (typeof value === "number") {
    double[0] = Number.isNaN(value) ? Number.MIN_VALUE : value + 0;
    return mixBits(mixBits(seed, words[0]!), words[1]!);
  }
  if (typeof value === "string") return ofText(value, seed);
  if (typeof value === "function" || typeof value === "symbol") return mixBits(seed, 1);
  if (typeof value !== "object" || value === null) return hashOf(String(value), mixBits(seed, 2));
  if (value instanceof Date) return hashOf(value.getTime(), mixBits(seed, 3));
  if (value instanceof Decimal) return hashOf(shortestText(value), mixBits(seed, 5));
  let hash = mixBits(seed, 4);
  if (depth === 0) return hash;
  const isList = Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value);
  const parts = isList || value instanceof Map || value instanceof Set ? value : Object.values(value);
  let count = 0;
  for (const part of parts as Iterable<unknown>) {
    hash = hashOf(part, hash, depth - 1, ofText);
    if (++count === partsMax) break;
  }
  return hash;
}

/**
 * The maximum number of elements or fields that are hashed. A row may refer to a large table, which must not
 * be read for each row.
 */
const partsMax = 256;
