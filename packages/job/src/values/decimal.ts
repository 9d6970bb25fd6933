import { isMapObject, isSetObject } from "./realms.js";

/** A job's bundle has its own copy of this class, so instances are recognized by this mark. */
const mark: symbol = Symbol.for("fanfold.Decimal");

type Operand = Decimal | string | number | bigint;

/**
 * An exact decimal number, which is immutable. Fields that are declared with `decimal()` have such values. As a
 * key, it is compared by value, so 9.5 equals 9.50. Its methods also take strings, numbers and bigints.
 *
 * @example
 * console.log(Decimal.from("19.90").times(3).toString()); // 59.70
 */
export class Decimal {
  /** The value without its point, such as `1990n` for 19.90. */
  readonly units: bigint;
  /** The number of digits after the point. */
  readonly scale: number;

  /** Creates the value `units` / 10^`scale`. */
  constructor(units: bigint, scale: number) {
    if (typeof units !== "bigint")
      throw invalid("units must be a bigint; for other values, use Decimal.from()");
    this.units = units;
    this.scale = checkedScale(scale);
    Object.freeze(this);
  }

  /** Converts a value without rounding. A number has the digits that `String` prints for it. */
  static from(value: Decimal | string | number | bigint): Decimal {
    if (value instanceof Decimal) return value;
    const [, sign = "", whole = "", fraction = "", exponent = "0"] =
      /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,3}))?$/.exec(String(value)) ?? [];
    if (whole + fraction === "")
      throw invalid(`${JSON.stringify(String(value).slice(0, 100))} is not a decimal number`);
    const scale = fraction.length - Number(exponent);
    return new Decimal(BigInt(sign + whole + fraction) * power(Math.max(0, -scale)), Math.max(0, scale));
  }

  /** Returns the sum, with the larger of the two scales. */
  plus(other: Decimal | string | number | bigint): Decimal {
    const [a, b, scale] = aligned(this, other);
    return new Decimal(a + b, scale);
  }

  /** Returns the difference, with the larger of the two scales. */
  minus(other: Decimal | string | number | bigint): Decimal {
    const [a, b, scale] = aligned(this, other);
    return new Decimal(a - b, scale);
  }

  /** Returns the product, with the sum of the two scales. */
  times(other: Decimal | string | number | bigint): Decimal {
    const { units, scale } = Decimal.from(other);
    return new Decimal(this.units * units, this.scale + scale);
  }

  /** Returns the quotient with `scale` digits after the point, rounded as by `round`. */
  dividedBy(other: Decimal | string | number | bigint, scale: number): Decimal {
    const [a, b] = aligned(this, other);
    if (b === 0n) throw invalid("division by zero");
    const twice = (2n * a * power(checkedScale(scale))) / b;
    return new Decimal((twice + (twice < 0n ? -1n : 1n)) / 2n, scale);
  }

  /** Returns the value with `scale` digits after the point. Halves are rounded away from zero, as in SQL. */
  round(scale: number): Decimal {
    return this.dividedBy(1n, scale);
  }

  /** Returns -1, 0 or 1 if this value is less than, equal to or greater than the other. */
  compare(other: Decimal | string | number | bigint): number {
    const [a, b] = aligned(this, other);
    return a < b ? -1 : Number(a > b);
  }

  /** Whether the values are equal, whatever their scales. */
  equals(other: Decimal | string | number | bigint): boolean {
    return this.compare(other) === 0;
  }

  /** Returns the text with all digits of the scale, such as `"19.90"`. */
  toString(): string {
    const { units, scale } = this;
    const digits = String(units < 0n ? -units : units).padStart(scale + 1, "0");
    return (
      (units < 0n ? "-" : "") + (scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`)
    );
  }

  /** Returns the same text as `toString`. */
  toJSON(): string {
    return this.toString();
  }

  static {
    Object.defineProperty(Decimal, Symbol.hasInstance, {
      value: (value: unknown) => typeof value === "object" && value !== null && mark in value,
    });
    Object.defineProperties(Decimal.prototype, {
      [mark]: { value: true },
      [Symbol.for("nodejs.util.inspect.custom")]: {
        // `showsUnits` is for the keys of cached calls, which must not change.
        value(this: Decimal, _depth: number, options?: { readonly showsUnits?: boolean }) {
          return options?.showsUnits ? this : `Decimal(${this.toString()})`;
        },
      },
      [Symbol.toPrimitive]: {
        value(this: Decimal, hint: string) {
          // `+` would silently join texts or round.
          if (hint === "default")
            throw invalid("+ and == do not apply; use plus(), equals(), Number() or String()");
          return hint === "number" ? Number(this.toString()) : this.toString();
        },
      },
    });
  }
}

function aligned(one: Decimal, given: Operand): readonly [bigint, bigint, scale: number] {
  const other = Decimal.from(given);
  if (one.scale === other.scale) return [one.units, other.units, one.scale];
  const scale = Math.max(one.scale, other.scale);
  return [one.units * power(scale - one.scale), other.units * power(scale - other.scale), scale];
}

function power(digits: number): bigint {
  return 10n ** BigInt(digits);
}

function checkedScale(scale: number): number {
  if (Number.isInteger(scale) && scale >= 0) return scale;
  throw invalid(`the scale must be a whole number of at least 0, not ${scale}`);
}

function invalid(problem: string): Error {
  return new RangeError(`Decimal: ${problem}`);
}

/** Returns a text that is the same for equal values: without zeros at the end of the fraction. */
export function shortestText(value: Decimal): string {
  return value.scale === 0 ? value.toString() : value.toString().replace(/\.?0*$/, "");
}

/** Whether a value has a `Decimal` at any depth. `structuredClone` would turn that into a plain object. */
export function hasDecimal(value: unknown, seen: Set<object> = new Set()): boolean {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value) || seen.has(value))
    return false;
  if (value instanceof Decimal) return true;
  seen.add(value);
  const parts = isMapObject(value) || isSetObject(value) ? [...value] : Object.values(value);
  return parts.some((part) => hasDecimal(part, seen));
}
