/** Writes the numbers that are most common in tables as JavaScript does, at a fraction of its cost. */

/** The longest number: a sign, ten digits, a point and six decimals. */
export const numberTextMax = 18;

const scale = 1e6;
/**
 * Below this limit, a number with six decimals has at most 15 digits. Two such numbers never round to the
 * same double, so these digits are the shortest form, which `String()` also prints.
 */
const wholeMax = 1e9;

/**
 * Writes a number and returns the position after it. Returns -1 unless it is an integer of at most 15 digits other than -0,
 * or has at most 15 digits with at most 6 decimals.
 */
export function putNumberText(bytes: Uint8Array, start: number, value: number): number {
  const size = Math.abs(value);
  let at = start;
  if (value < 0) bytes[at++] = 0x2d;
  if (size === (size | 0))
    return Object.is(value, -0) ? -1 : putDigits(bytes, at, size | 0, digitsOf(size | 0));
  if (size < 1e15 && Number.isInteger(size)) {
    const high = Math.floor(size / 1e8) | 0;
    return putDigits(bytes, putDigits(bytes, at, high, digitsOf(high)), (size - high * 1e8) | 0, 8);
  }
  const scaled = Math.round(size * scale);
  if (!(size < wholeMax) || scaled / scale !== size) return -1;
  const whole = size | 0;
  at = putDigits(bytes, at, whole, digitsOf(whole));
  bytes[at] = 0x2e;
  at = putDigits(bytes, at + 1, (scaled - whole * scale) | 0, 6);
  while (bytes[at - 1] === 0x30) at -= 1;
  return at;
}

function digitsOf(whole: number): number {
  if (whole < 10_000) return whole < 100 ? (whole < 10 ? 1 : 2) : whole < 1000 ? 3 : 4;
  if (whole < 10_000_000) return whole < 100_000 ? 5 : whole < 1_000_000 ? 6 : 7;
  return whole < 100_000_000 ? 8 : whole < 1_000_000_000 ? 9 : 10;
}

export function putDigits(bytes: Uint8Array, start: number, whole: number, digits: number): number {
  for (let at = start + digits - 1, rest = whole; at >= start; at--) {
    const tenth = (rest / 10) | 0;
    bytes[at] = 0x30 + rest - 10 * tenth;
    rest = tenth;
  }
  return start + digits;
}
