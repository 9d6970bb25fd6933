/**
 * Adds doubles without rounding errors, so that the sum does not depend on their order or grouping.
 *
 * Intuition: the rounding error of an addition is itself a double, and six additions find it (TwoSum; Knuth,
 * The Art of Computer Programming, vol. 2, 4.2.2). Two doubles, the running total and the sum of its rounding
 * errors, are exact for nearly all data. Any remainder is kept in a bigint, which is slow but rarely needed.
 *
 * An exact sum is serialized as a few doubles: the correctly rounded total, the correctly rounded remainder,
 * and so on. This is an expansion in the sense of J. R. Shewchuk, "Adaptive Precision Floating-Point
 * Arithmetic and Fast Robust Geometric Predicates" (1997), and depends only on the value of the sum.
 */

/** The low bits of a double. The exponent is stored above them. */
const mantissaBits = 52n;
const leadingBit = 1n << mantissaBits;
const infinityBits = 0x7ffn << mantissaBits;
const bits = new BigInt64Array(1);
const double = new Float64Array(bits.buffer);

/**
 * Adds up numbers exactly and rounds only once, as `sum()` does. Use it in your own functions.
 * Lower level: prefer `sum`, unless your own function adds the numbers.
 *
 * @example
 * const total = new ExactSum();
 * for (const price of [0.1, 0.2, 0.3]) total.add(price);
 * console.log(total.value); // 0.6
 */
export class ExactSum {
  /** The rounded running total. Once it is infinite or `NaN`, the other parts are ignored. */
  #high = 0;
  /** The sum of the rounding errors of `#high`. */
  #low = 0;
  /** The remainder that neither double can hold exactly, in units of 2^-1074. */
  #rest = 0n;

  /** Adds a number, which may be infinite or `NaN`. */
  add(value: number): void {
    const high = this.#high;
    const sum = high + value;
    const added = sum - high;
    const lost = high - (sum - added) + (value - added);
    if (lost === 0) this.#high = sum;
    else this.#addRounded(value, sum, lost);
  }

  #addRounded(value: number, sum: number, lost: number): void {
    if (Number.isFinite(lost)) {
      this.#high = sum;
      const low = this.#low + lost;
      const added = low - this.#low;
      if (this.#low - (low - added) + (lost - added) === 0) this.#low = low;
      else this.#rest += unitsOf(lost);
    } else if (Number.isFinite(value) && Number.isFinite(this.#high)) {
      // The sum has overflowed, but later values may bring it back into range.
      this.#rest += unitsOf(value);
    } else this.#high = sum;
  }

  /** The sum, rounded once to the nearest double, with ties to even. An empty sum is 0, and the result is never -0. */
  get value(): number {
    return this.#isShort ? this.#high + this.#low : doubleOf(this.#units);
  }

  /** Divides the sum by a positive integer. The result is finite if all added numbers are. */
  dividedBy(count: number): number {
    const { value } = this;
    if (Number.isFinite(value) || !Number.isFinite(this.#high)) return value / count;
    const [units, divisor] = [this.#units, BigInt(count)];
    const quotient = (units < 0n ? -units : units) / divisor;
    // The quotient has far more bits than a double, so the remainder only breaks ties in rounding.
    const rounded = doubleOf(units % divisor === 0n ? quotient : quotient | 1n);
    return units < 0n ? -rounded : rounded;
  }

  /**
   * Returns the fewest doubles that add up to the sum exactly, largest first. Equal sums have equal parts.
   */
  parts(): readonly number[] {
    const [high, low] = [this.#high, this.#low];
    if (!Number.isFinite(high)) return [high];
    const sum = high + low;
    if (this.#isShort && Number.isFinite(sum)) {
      const added = sum - high;
      const lost = high - (sum - added) + (low - added);
      return lost === 0 ? [sum] : [sum, lost];
    }
    return partsOf(this.#units);
  }

  get #isShort(): boolean {
    return this.#rest === 0n || !Number.isFinite(this.#high);
  }

  get #units(): bigint {
    return unitsOf(this.#high) + unitsOf(this.#low) + this.#rest;
  }
}

function partsOf(units: bigint): readonly number[] {
  const parts: number[] = [];
  for (let rest = units; rest !== 0n;) {
    const part = Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, doubleOf(rest)));
    parts.push(part);
    rest -= unitsOf(part);
  }
  return parts.length === 0 ? [0] : parts;
}

/** Converts a finite double to a multiple of the smallest double, 2^-1074. */
function unitsOf(value: number): bigint {
  double[0] = Math.abs(value);
  const exponent = bits[0]! >> mantissaBits;
  const mantissa = bits[0]! & (leadingBit - 1n);
  const units = exponent === 0n ? mantissa : (mantissa | leadingBit) << (exponent - 1n);
  return value < 0 ? -units : units;
}

/** Converts a multiple of 2^-1074 to the nearest double, with ties to even. Overflows to infinity. */
function doubleOf(units: bigint): number {
  const magnitude = units < 0n ? -units : units;
  const shift = BigInt(Math.max(0, bitLength(magnitude) - Number(mantissaBits) - 1));
  let kept = magnitude >> shift;
  const twiceLost = (magnitude - (kept << shift)) << 1n;
  const unit = 1n << shift;
  if (twiceLost > unit || (twiceLost === unit && (kept & 1n) === 1n)) kept += 1n;
  // The implicit leading bit adds one to the exponent, and so does a carry from rounding.
  const found = (shift << mantissaBits) + kept;
  bits[0] = found > infinityBits ? infinityBits : found;
  return units < 0n ? -double[0]! : double[0]!;
}

function bitLength(magnitude: bigint): number {
  const digits = magnitude.toString(16);
  return 4 * digits.length - Math.clz32(Number.parseInt(digits.charAt(0), 16)) + 28;
}
