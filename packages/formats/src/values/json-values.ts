/**
 * Parses JSON that `JSON.parse` would round or reject: integers that a double cannot hold, which become
 * bigints; NaN and Infinity as Python writes them; and several values on one line.
 */
import { isHeldByDouble, unsafeDigits, wholeDigits } from "./whole-numbers.js";

/** An integer with this many digits may not fit in a double. */
const manyDigits = 16;

/**
 * Returns true if `JSON.parse` certainly reads all numbers in the block exactly.
 *
 * It samples every 16th byte. A run of 16 digits must contain a sampled byte and one that is 8 bytes before
 * or after it, so most bytes are never examined.
 */
export function hasPlainNumbers(bytes: Buffer, length: number): boolean {
  for (let at = manyDigits - 1; at < length; at += manyDigits) {
    if (!isDigit(bytes[at])) continue;
    if (!isDigit(bytes[at - manyDigits / 2]) && !isDigit(bytes[at + manyDigits / 2])) continue;
    let start = at;
    while (isDigit(bytes[start - 1])) start -= 1;
    let end = at + 1;
    while (isDigit(bytes[end])) end += 1;
    const isText = bytes[start - 1] === quote && bytes[end] === quote;
    if (end - start >= manyDigits && !isText && bytes[start - 1] !== point) return false;
    at += manyDigits * Math.floor((end - at) / manyDigits);
  }
  return true;
}

const [quote, point] = [34, 46];

function isDigit(code: number | undefined): boolean {
  return code !== undefined && code >= 48 && code <= 57;
}

/** Like `hasPlainNumbers`, for one line of text. It is slower. */
export function isPlainLine(text: string): boolean {
  return !/(?:^|[\s:,[-])\d{16,}(?:\.0+)?(?:[\s,}\]]|$)/.test(text);
}

/**
 * Which integers from 2^53 on become bigints: only those that a double cannot hold, or all of them, for a
 * caller that converts them itself.
 */
export type Bigints = "needed" | "all";

/** Parses a line that may contain large integers, NaN or Infinity. @throws `SyntaxError` */
export function exactValue(line: string, bigints: Bigints = "needed"): unknown {
  const text = line.includes("\\u00") ? line.replace(escapes, withoutEscape) : line;
  const marks = new NumberMarks(text, bigints);
  try {
    // Try the quick replacement first. If it marks a number inside a string, the added quotes make the JSON
    // invalid. The `catch` block then marks only the numbers outside strings.
    return marks.valueIn(text.replace(longNumbers, (number) => marks.marked(number)));
  } catch {
    return marks.valueIn(
      outsideStrings(text, (part) => part.replace(numbers, (number) => marks.marked(number))),
    );
  }
}

/** Parses the valid text of one value of a line, with the result that it has within that line. */
export function valueOfPart(json: string, bigints: Bigints = "needed"): unknown {
  return json[0] === '"' || isPlainLine(json) ? JSON.parse(json) : exactValue(json, bigints);
}

/** Parses a text that holds several consecutive JSON values. Returns undefined if any of them is invalid. */
export function severalValues(
  text: string,
  bigints: Bigints,
): (readonly [value: unknown, text: string])[] | undefined {
  try {
    return valueTextsOf(text).map((each) => [exactValue(each, bigints), each]);
  } catch {
    return undefined;
  }
}

/**
 * Matches escape sequences. Numbers are temporarily replaced by strings that begin with `#` and digits (see
 * `NumberMarks`), so `\u` escapes of those characters must be resolved first.
 */
const escapes = /\\(?:u00(?:23|3\d)|.)/g;
const withoutEscape = (pair: string): string =>
  pair.length > 2 ? String.fromCharCode(Number.parseInt(pair.slice(2), 16)) : pair;
const longNumbers = /(?<=^|[\s:,[])-?\d{16,}(?:\.0+)?(?=[\s,}\]]|$)/g;
/** Matches numbers, including Python's `NaN` and `Infinity`. */
const numbers = /-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|-?\bInfinity\b|\bNaN\b/g;

/**
 * Replaces numbers that `JSON.parse` cannot read exactly with marked strings, and restores them after
 * parsing.
 */
class NumberMarks {
  /** The prefix of marked strings. No other string in the text starts with it. */
  readonly #mark: string;
  readonly #bigints: Bigints;
  #hasMarks = false;

  constructor(text: string, bigints: Bigints) {
    this.#bigints = bigints;
    const taken = new Set(text.match(/"#\d+#/g));
    let count = 0;
    while (taken.has(`"#${count}#`)) count += 1;
    this.#mark = `#${count}#`;
  }

  marked(number: string): string {
    const isHeld = this.#bigints === "all" ? unsafeDigits(number) === undefined : isHeldByDouble(number);
    if (isHeld && !/[NI]/.test(number)) return number;
    this.#hasMarks = true;
    return `"${this.#mark}${number}"`;
  }

  /** Parses JSON that contains marks, and restores the numbers. @throws `SyntaxError` */
  valueIn(text: string): unknown {
    const value: unknown = JSON.parse(text);
    return this.#hasMarks ? this.#unmarked(value) : value;
  }

  #unmarked(value: unknown): unknown {
    if (typeof value === "string" && value.startsWith(this.#mark)) {
      const number = value.slice(this.#mark.length);
      const digits = wholeDigits(number);
      return digits === undefined ? Number(number) : BigInt(digits);
    }
    if (typeof value !== "object" || value === null) return value;
    const fields = value as Record<string, unknown>;
    for (const name of Object.keys(fields)) {
      const field = fields[name];
      const number = this.#unmarked(field);
      if (number !== field) fields[name] = number;
    }
    return value;
  }
}

function outsideStrings(text: string, edit: (part: string) => string): string {
  let edited = "";
  for (let at = 0; ;) {
    const start = text.indexOf('"', at);
    const end = start < 0 ? -1 : endOfString(text, start);
    if (end < 0) return edited + edit(text.slice(at));
    edited += edit(text.slice(at, start)) + text.slice(start, end + 1);
    at = end + 1;
  }
}

/**
 * Splits a text into top-level values: after each object or array, and at whitespace between other values.
 */
function valueTextsOf(text: string): string[] {
  const texts: string[] = [];
  let depth = 0;
  let start = 0;
  const cut = (end: number): void => {
    if (text.slice(start, end).trim() !== "") texts.push(text.slice(start, end));
    start = end;
  };
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at]!;
    if (character === '"') at = Math.max(at, endOfString(text, at));
    else if (character === "[" || character === "{") {
      if (depth === 0) cut(at);
      depth += 1;
    } else if (character === "]" || character === "}") {
      depth -= 1;
      if (depth === 0) cut(at + 1);
    } else if (depth === 0 && /\s/.test(character)) cut(at);
  }
  cut(text.length);
  return texts;
}

/** Returns the index of the string's closing quote or of an illegal newline in it; -1 if there is neither. */
export function endOfString(text: string, start: number): number {
  for (let at = start + 1; at < text.length; at += 1) {
    const character = text[at];
    if (character === "\\") at += 1;
    else if (character === '"' || character === "\n") return at;
  }
  return -1;
}
