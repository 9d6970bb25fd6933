/** Whole numbers that are written with more digits than a double has. */

/** Whole numbers of fewer digits are doubles. */
const exactDigits = 15;
/** From here on, JavaScript writes numbers with an exponent. */
const exponentFrom = 1e21;
/** A whole number, which programs that keep decimals write with zeros behind a point. */
const wholeNumber = /^([+-]?\d+)(?:\.0*)?$/;

/** The digits of a whole number, with its sign, and without the zeros behind its point; undefined for any other text. */
export function wholeDigits(text: string): string | undefined {
  return wholeNumber.exec(text)?.[1]?.replace("+", "");
}

/**
 * Whether the number that `text` is read as is written so again, where it is a whole one: the double nearest to an id such as
 * 1234567890123456789 is another id.
 */
export function isHeldByDouble(text: string): boolean {
  const written = text.length <= exactDigits ? undefined : wholeDigits(text);
  if (written === undefined) return true;
  const value = Number(written);
  if (Number.isSafeInteger(value)) return true;
  if (!Number.isFinite(value)) return false;
  const digits = BigInt(written);
  return Math.abs(value) < exponentFrom ? String(value) === String(digits) : BigInt(value) === digits;
}

/** Excel writes whole numbers from 12 digits on with six digits and an exponent; pandas and R do so with those that a double rounds. */
const shortenedId = /^[1-9](?:(?:[.,]\d{1,5})?E\+(?:1[1-9]|2[01])|(?:[.,]\d+)?[eE]\+(?:1[6-9]|2[01]))$/;

/** Whether a text may be what is left of an id of 12 to 22 digits, such as `1.23457E+18`. */
export function isShortenedId(text: string): boolean {
  return shortenedId.test(text);
}

export const shortenedIdAdvice: string =
  "if that is an id, the program that saved the file has dropped its last digits: export the column again as text";
