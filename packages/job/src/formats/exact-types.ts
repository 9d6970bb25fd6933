/** The declared types that keep every digit: times as bigints, and decimals as text. */
import { epochNanosOf, finerNanosOf } from "../values/dates.js";

export type ExactTimeType = "timestamp_us" | "timestamp_ns";
/** A decimal with its precision (all digits) and scale (digits after the point). */
export type DecimalType = `decimal(${number},${number})`;
export type ExactType = ExactTimeType | DecimalType;

/** The maximum precision of a decimal, as in Spark, DuckDB and Arrow's `decimal128`. */
export const decimalDigitsMax = 38;

export function isExactTime(type: string): type is ExactTimeType {
  return type === "timestamp_us" || type === "timestamp_ns";
}

export function isDecimalType(type: string): type is DecimalType {
  return type.startsWith("decimal(");
}

export function isExactType(type: string): type is ExactType {
  return isExactTime(type) || isDecimalType(type);
}

/** Parses the name of an exact type. Returns undefined if it is not a valid one. */
export function exactTypeOf(text: string): ExactType | undefined {
  if (isExactTime(text)) return text;
  const [, all, after] = /^decimal\((\d+), ?(\d+)\)$/.exec(text) ?? [];
  const [precision, scale] = [Number(all), Number(after)];
  return precision >= 1 && precision <= decimalDigitsMax && scale <= precision
    ? `decimal(${precision},${scale})`
    : undefined;
}

export function digitsOf(type: DecimalType): { readonly precision: number; readonly scale: number } {
  const comma = type.indexOf(",");
  return {
    precision: Number(type.slice("decimal(".length, comma)),
    scale: Number(type.slice(comma + 1, -1)),
  };
}

/**
 * Formats a number with exactly the type's scale. Returns undefined if the text is not a number, is too
 * large, or would have to be rounded. With `rounds`, it rounds instead, halves away from zero as in SQL.
 */
export function decimalOf(text: string, type: DecimalType, rounds = false): string | undefined {
  const [, sign, whole = "", fraction = "", exponent = "0"] =
    /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,3}))?$/.exec(text) ?? [];
  if (whole === "" && fraction === "") return undefined;
  const { precision, scale } = digitsOf(type);
  const end = whole.length + Number(exponent) + scale;
  const all = "0".repeat(Math.max(0, -end)) + whole + fraction;
  const [kept, rest] = [all.slice(0, Math.max(0, end)).padEnd(end, "0"), all.slice(Math.max(0, end))];
  if (!rounds && /[1-9]/.test(rest)) return undefined;
  const digits = /^[5-9]/.test(rest) ? String(BigInt(kept) + 1n) : kept.replace(/^0+/, "");
  if (digits.length > precision) return undefined;
  const padded = digits.padStart(scale + 1, "0");
  const unsigned = scale === 0 ? padded : `${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
  return sign === "-" && digits !== "" ? `-${unsigned}` : unsigned;
}

/** Returns the number of a type's units in one millisecond. */
export function unitsPerMs(type: ExactTimeType): bigint {
  return type === "timestamp_us" ? 1000n : 1_000_000n;
}

/** Returns a time in the type's unit; undefined if it is invalid or has finer digits. */
export function exactTimeOf(date: Date, type: ExactTimeType): bigint | undefined {
  if (Number.isNaN(date.getTime())) return undefined;
  if (type === "timestamp_ns") return epochNanosOf(date);
  return finerNanosOf(date) % 1000 === 0 ? epochNanosOf(date) / 1000n : undefined;
}

/** The end of a message about a time that has more digits than its column. */
export const roundingAdvice =
  'round it first, as in instant.round("microsecond") or new Date(date.getTime()), or write it as text';
