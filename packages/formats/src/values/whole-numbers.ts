/** Detects integers that are written with more digits than a double can hold. */
import { warnJob } from "@fanfold/job";
import { isFirstWarning } from "../reader-warning.js";

/** Every integer with at most this many digits fits in a double. */
const exactDigits = 15;
/** JavaScript writes numbers of this size or larger with an exponent. */
const exponentFrom = 1e21;
/** Matches an integer, also with zeros after a point, as programs write it from decimal types. */
const wholeNumber = /^([+-]?\d+)(?:\.0*)?$/;

/** Returns an integer's sign and digits, without zeros after its point; undefined for any other text. */
export function wholeDigits(text: string): string | undefined {
  return wholeNumber.exec(text)?.[1]?.replace("+", "");
}

/**
 * Whether an integer's text survives a round trip through a double; true for other texts. An id such as
 * 1234567890123456789 does not: its nearest double prints as a different id. Programs write large doubles in
 * a form that survives, so a `"number"` field accepts such a text.
 */
export function isWrittenAsDouble(text: string): boolean {
  const written = unsafeDigits(text);
  if (written === undefined) return true;
  const value = Number(written);
  if (!Number.isFinite(value)) return false;
  const digits = BigInt(written);
  return Math.abs(value) < exponentFrom ? String(value) === String(digits) : BigInt(value) === digits;
}

/**
 * Like `isWrittenAsDouble`, but the double must also have exactly that value. 1234567890123456800 survives
 * the round trip, yet its double is 1234567890123456768. With a trailing `.0`, as DuckDB writes doubles, the
 * text stands for that double.
 */
export function isHeldByDouble(text: string): boolean {
  const written = unsafeDigits(text);
  if (written === undefined) return true;
  return isWrittenAsDouble(text) && (text.endsWith(".0") || BigInt(Number(written)) === BigInt(written));
}

/**
 * Whether a number is an integer that prints as its exact value, like those that `jsonLines()` returns
 * alongside bigints.
 */
export function isExactInteger(value: unknown): boolean {
  return (
    Number.isSafeInteger(value) ||
    (Number.isInteger(value) && String(value) === String(BigInt(value as number)))
  );
}

/** Returns the digits of an integer whose magnitude is 2^53 or more, and undefined for any other text. */
export function unsafeDigits(text: string): string | undefined {
  const written = text.length <= exactDigits ? undefined : wholeDigits(text);
  return written === undefined || Number.isSafeInteger(Number(written)) ? undefined : written;
}

/** Warns once if a field that is declared as `"number"` gets an integer that a double can only approximate. */
export function warnIfRounded(text: string, field: { readonly name: string }): void {
  if (isHeldByDouble(text) || !isFirstWarning(field, "rounded")) return;
  warnJob({
    code: "PRECISION_LOST",
    topic: `rounded integers of ${field.name}`,
    text: `the field "${field.name}" has ${text}, which a number holds only as ${BigInt(Number(text))}; if it is an id, declare it as "bigint"; if it may be rounded, use the option longNumbers: "round"`,
  });
}

/**
 * Matches an id in scientific notation. Excel shortens integers of 12 or more digits to six digits and an
 * exponent; pandas and R do so for those that a double rounds.
 */
const shortenedId = /^[1-9](?:(?:[.,]\d{1,5})?E\+(?:1[1-9]|2[01])|(?:[.,]\d+)?[eE]\+(?:1[6-9]|2[01]))$/;

/** Whether a text may be the shortened form of an id with 12 to 22 digits, such as `1.23457E+18`. */
export function isShortenedId(text: string): boolean {
  return shortenedId.test(text);
}

export const shortenedIdAdvice: string =
  "if that is an id, the program that saved the file has dropped its last digits: export the column again as text";
