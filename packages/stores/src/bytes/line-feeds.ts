/** Finds line ends in encodings with one-byte or two-byte code units. */
import type { Units } from "./text-encoding.js";

const lineFeed = 10;

/** Index of the first `\n` from `from` on, or -1. The buffer starts with a whole character. */
export function firstLineFeed(bytes: Buffer, from: number, units: Units): number {
  let found = bytes.indexOf(lineFeed, from);
  if (units.bytes === 1) return found;
  // In UTF-16, other characters may contain the same byte.
  while (found >= 0 && !isLineFeed(bytes, found, units)) found = bytes.indexOf(lineFeed, found + 1);
  return found < 0 ? -1 : found - units.low;
}

/** Index of the last `\n`, or -1. */
export function lastLineFeed(bytes: Buffer, units: Units): number {
  let found = bytes.lastIndexOf(lineFeed);
  if (units.bytes === 1) return found;
  while (found >= 0 && !isLineFeed(bytes, found, units)) {
    found = found === 0 ? -1 : bytes.lastIndexOf(lineFeed, found - 1);
  }
  return found < 0 ? -1 : found - units.low;
}

function isLineFeed(bytes: Buffer, at: number, { low }: Units): boolean {
  return at % 2 === low && bytes[at + 1 - 2 * low] === 0;
}
