/**
 * Parses decimal numbers, and rounds them as JavaScript's `Number()` does: to the nearest double, with ties
 * to even.
 *
 * Up to 19 digits fit into a word, which is multiplied by a power of ten: by 128 bits of the power of five,
 * and a shift. This is precise enough for correct rounding. See D. Lemire, "Number parsing at a gigabyte per
 * second" (2021), and N. Mushtak and D. Lemire, "Fast number parsing without fallback" (2022).
 */

/** The number last read. */
export let numberRead: f64 = 0;

const digitsMax: u32 = 19;
/** Integers up to this are exact doubles. */
const exactMax: u64 = 1 << 53;
const fractionMax: i32 = 6;
/** Beyond these exponents, any number of so many digits is zero or infinity. */
const exponentMin: i32 = -342;
const exponentMax: i32 = 308;
/** Larger exponents need not be parsed exactly. This is more than the digits that may precede one. */
const exponentKnown: i32 = 100_000_000;

// @ts-ignore: decorator
@inline
function digitAt(at: usize): u32 {
  return (load<u8>(at) as u32) - 48;
}

/**
 * Reads the number at `at` into `numberRead`, and returns its end. Returns 0 if it is not a number, if it is
 * an integer that a double may not hold, or if its first 19 digits do not decide the rounding. Unless
 * `isJson`, it may have a plus sign, leading zeros, and no digit on one side of the point.
 */
export function readNumber(at: usize, isJson: bool): usize {
  let p = at;
  const sign = load<u8>(p);
  if (sign == 45 || (sign == 43 && !isJson)) p += 1;
  const first = p;
  let mantissa: u64 = 0;
  for (let digit = digitAt(p); digit < 10; digit = digitAt(p)) {
    mantissa = mantissa * 10 + digit;
    p += 1;
  }
  const whole = p - first;
  if (isJson && (whole == 0 || (whole > 1 && load<u8>(first) == 48))) return 0;
  let fraction: usize = 0;
  if (load<u8>(p) == 46) {
    const point = p;
    p += 1;
    for (let digit = digitAt(p); digit < 10; digit = digitAt(p)) {
      mantissa = mantissa * 10 + digit;
      p += 1;
    }
    fraction = p - point - 1;
    if (isJson && fraction == 0) return 0;
  }
  const digits = (whole + fraction) as u32;
  if (digits == 0) return 0;
  const digitsEnd = p;
  let exponent = -(fraction as i32);
  if ((load<u8>(p) | 32) == 101) {
    p = readExponent(p + 1);
    if (p == 0) return 0;
    exponent += exponentRead;
  }
  if (mantissa < exactMax && digits <= digitsMax && exponent <= 0 && exponent >= -fractionMax) {
    // Both are exact, and so their quotient is rounded once.
    numberRead = mantissa as i64 as f64;
    if (exponent < 0) numberRead /= powerOfTen(-exponent);
  } else if (digits <= digitsMax) numberRead = doubleOf(mantissa, exponent);
  else if (!readLong(first, digitsEnd, exponent)) return 0;
  // A whole number such as an id, which may not be rounded.
  if (numberRead >= (exactMax as f64) && p == digitsEnd && isZeros(first + whole, p)) return 0;
  if (sign == 45) numberRead = -numberRead;
  return p;
}

/** Whether there are only zeros between the point at `at` and `end`, or nothing. */
function isZeros(at: usize, end: usize): bool {
  let p = at + 1;
  while (p < end && load<u8>(p) == 48) p += 1;
  return p >= end;
}

/** The whole number last read. */
export let wholeRead: i64 = 0;

/** Reads the whole number at `at` into `wholeRead`, and returns where its digits end; 0 where there are none, or more than fit. */
export function readWhole(at: usize): usize {
  const sign = load<u8>(at);
  const first = sign == 45 || sign == 43 ? at + 1 : at;
  let p = first;
  let value: u64 = 0;
  for (let digit = digitAt(p); digit < 10; digit = digitAt(p)) {
    value = value * 10 + digit;
    p += 1;
  }
  if (p == first || p - first > digitsMax || value > (i64.MAX_VALUE as u64)) return 0;
  wholeRead = sign == 45 ? -(value as i64) : (value as i64);
  return p;
}

// @ts-ignore: decorator
@inline
function powerOfTen(n: i32): f64 {
  let power: f64 = 10;
  for (let i: i32 = 1; i < n; i++) power *= 10;
  return power;
}

let exponentRead: i32 = 0;

/** Reads the exponent after an `e`, and returns its end; 0 if it has no digits. */
function readExponent(at: usize): usize {
  const sign = load<u8>(at);
  const first = sign == 43 || sign == 45 ? at + 1 : at;
  let p = first;
  let value: i32 = 0;
  for (let digit = digitAt(p); digit < 10; digit = digitAt(p)) {
    if (value < exponentKnown) value = value * 10 + digit;
    p += 1;
  }
  exponentRead = sign == 45 ? -value : value;
  return p == first ? 0 : p;
}

/**
 * Rounds a number with too many digits by its first significant ones. Returns false if the result depends on
 * the others.
 */
function readLong(from: usize, to: usize, exponent: i32): bool {
  let mantissa: u64 = 0;
  let taken: u32 = 0;
  let left: i32 = 0;
  let isExact = true;
  for (let p = from; p < to; p++) {
    const digit = digitAt(p);
    if (digit >= 10) continue;
    if (taken == digitsMax) {
      left += 1;
      if (digit != 0) isExact = false;
    } else if (digit != 0 || taken > 0) {
      mantissa = mantissa * 10 + digit;
      taken += 1;
    }
  }
  numberRead = doubleOf(mantissa, exponent + left);
  return isExact || numberRead == doubleOf(mantissa + 1, exponent + left);
}

/** The double nearest to `digits` × 10^`exponent`. */
function doubleOf(digits: u64, exponent: i32): f64 {
  if (digits == 0 || exponent < exponentMin) return 0;
  if (exponent > exponentMax) return Infinity;
  const zeros = clz<u64>(digits) as i32;
  const factor = digits << zeros;
  const power = powerOfFive(exponent);
  let high = highProduct(factor, load<u64>(power));
  let low = factor * load<u64>(power);
  // The second half of the power can matter only if all bits below those of a double are set.
  if ((high & 0x1ff) == 0x1ff) {
    const more = highProduct(factor, load<u64>(power, 8));
    low += more;
    if (low < more) high += 1;
  }
  const top = (high >> 63) as i32;
  // The 53 bits of a double and one more, to round by.
  let bits = high >> (top + 9);
  // 217706 / 2^16 is the logarithm of ten to the base of two.
  let binary = ((217706 * exponent) >> 16) + 63 + top - zeros + 1023;
  if (binary <= 0) {
    if (binary < -62) return 0;
    bits >>= 1 - binary;
    // A subnormal that is rounded up to the least normal number has its bits.
    return reinterpret<f64>((bits + (bits & 1)) >> 1);
  }
  // A tie, which only small powers can produce, rounds down to the even neighbour.
  if (low <= 1 && exponent >= -4 && exponent <= 23 && (bits & 3) == 1 && bits << (top + 9) == high) bits -= 1;
  bits = (bits + (bits & 1)) >> 1;
  // Rounded up to the next power of two, the bit carried adds one to the exponent.
  const whole = ((binary as u64) << 52) + (bits - ((1 as u64) << 52));
  return whole >= 0x7ff0000000000000 ? Infinity : reinterpret<f64>(whole);
}

/** The upper half of a product. */
// @ts-ignore: decorator
@inline
function highProduct(a: u64, b: u64): u64 {
  const aLow = a & 0xffffffff;
  const bLow = b & 0xffffffff;
  const crossed = aLow * (b >> 32);
  const middle = (a >> 32) * bLow + ((aLow * bLow) >> 32) + (crossed & 0xffffffff);
  return (a >> 32) * (b >> 32) + (middle >> 32) + (crossed >> 32);
}

/** The first 128 bits of each power of five, upper half first. */
const powers: usize = memory.data(10416, 16);
/**
 * The current power in 256 bits, as eight words, low first. The extra bits keep rounding errors out of the
 * 128 that are stored.
 */
const precise: usize = memory.data(32, 16);
const preciseEnd: usize = precise + 32;

// @ts-ignore: decorator
@inline
function powerOfFive(exponent: i32): usize {
  const at = powers + (((exponent - exponentMin) as usize) << 4);
  if (load<u64>(at) == 0) makePowers();
  return at;
}

function makePowers(): void {
  startPowers();
  for (let exponent = 0; exponent <= exponentMax; exponent++) {
    keepPower(exponent, 0);
    timesFive();
  }
  startPowers();
  for (let exponent = -1; exponent >= exponentMin; exponent--) {
    byFive();
    // Those that a word of digits can divide exactly are rounded up.
    keepPower(exponent, exponent >= -27 ? 1 : 0);
  }
}

function startPowers(): void {
  memory.fill(precise, 0, 32);
  store<u32>(preciseEnd - 4, 0x80000000);
}

function keepPower(exponent: i32, more: u64): void {
  const at = powers + (((exponent - exponentMin) as usize) << 4);
  const low = load<u64>(preciseEnd - 16) + more;
  store<u64>(at, load<u64>(preciseEnd - 8) + (low < more ? 1 : 0));
  store<u64>(at, low, 8);
}

function timesFive(): void {
  let carried: u64 = 0;
  for (let at = precise; at < preciseEnd; at += 4) {
    carried += (load<u32>(at) as u64) * 5;
    store<u32>(at, carried as u32);
    carried >>= 32;
  }
  // Normalizes, so that the highest bit is set.
  const shift = 64 - clz<u64>(carried);
  for (let at = preciseEnd - 4; at >= precise; at -= 4) {
    const word = (carried << 32) | (load<u32>(at) as u64);
    store<u32>(at, (word >> shift) as u32);
    carried = word & 0xffffffff;
  }
}

function byFive(): void {
  let rest: u64 = 0;
  for (let at = preciseEnd - 4; at >= precise; at -= 4) {
    const word = (rest << 32) | (load<u32>(at) as u64);
    store<u32>(at, (word / 5) as u32);
    rest = word % 5;
  }
  const shift = clz<u32>(load<u32>(preciseEnd - 4)) as u64;
  let carried: u64 = 0;
  for (let at = precise; at < preciseEnd; at += 4) {
    const word = ((load<u32>(at) as u64) << shift) | carried;
    store<u32>(at, word as u32);
    carried = word >> 32;
  }
}

/**
 * Returns the address after the number at `at`, of any length and with any exponent; 0 if it is not a JSON
 * number.
 */
export function skipNumber(at: usize): usize {
  let p = load<u8>(at) == 45 ? at + 1 : at;
  const isZero = load<u8>(p) == 48;
  const wholeEnd = digitsEnd(p);
  if (wholeEnd == 0 || (isZero && wholeEnd != p + 1)) return 0;
  p = wholeEnd;
  if (load<u8>(p) == 46) {
    p = digitsEnd(p + 1);
    if (p == 0) return 0;
  }
  if ((load<u8>(p) | 32) != 101) return p;
  p += 1;
  if (load<u8>(p) == 43 || load<u8>(p) == 45) p += 1;
  return digitsEnd(p);
}

/** Returns the address after the digits at `at`; 0 if there are none. */
// @ts-ignore: decorator
@inline
function digitsEnd(at: usize): usize {
  let p = at;
  while (digitAt(p) < 10) p += 1;
  return p == at ? 0 : p;
}

export const powersOfTen: usize = memory.data<u32>([1, 10, 100, 1000, 10000, 100000, 1000000], 4);

/**
 * Returns the value of the `count` digits before `end`, 1 to 8. It combines pairs of digits, then pairs of
 * pairs.
 */
// @ts-ignore: decorator
@inline
export function digitsBefore(end: usize, count: u32): i64 {
  const others = ((8 - count) << 3) as u64;
  let parts = ((load<u64>(end - 8) ^ 0x3030303030303030) >> others) << others;
  parts = (parts * 10 + (parts >> 8)) & 0x00ff00ff00ff00ff;
  parts = (parts * 100 + (parts >> 16)) & 0x0000ffff0000ffff;
  return ((parts * 10000 + (parts >> 32)) & 0xffffffff) as i64;
}
