/**
 * The JSON values of a line, with what `JSON.parse` loses or refuses: whole numbers that a double does not hold, which become
 * bigints, NaN and Infinity as Python writes them, and several values in one line.
 */
import { isHeldByDouble, unsafeDigits, wholeDigits } from "./whole-numbers.js";

/** A whole number of so many digits may be one that a double does not hold. */
const manyDigits = 16;

/**
 * Whether `JSON.parse` reads all numbers of a block as they are; false says that it may not.
 *
 * Of so many digits in a row, one is at a multiple of their number, and another half as far before or behind it: nearly all
 * others are never looked at.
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
  }
  return true;
}

const [quote, point] = [34, 46];

function isDigit(code: number | undefined): boolean {
  return code !== undefined && code >= 48 && code <= 57;
}

/** The same of a line, more slowly. */
export function isPlainLine(text: string): boolean {
  return !/(?:^|[\s:,[-])\d{16,}(?:\.0+)?(?:[\s,}\]]|$)/.test(text);
}

/** Which integers from 2^53 on become bigints: those that a double does not hold, or all, for a caller that converts them itself. */
export type Bigints = "needed" | "all";

/** The value of a line that is not plain. @throws `SyntaxError` */
export function exactValue(line: string, bigints: Bigints = "needed"): unknown {
  const text = line.includes("\\u00") ? line.replace(escapes, withoutEscape) : line;
  const marks = new NumberMarks(text, bigints);
  try {
    // Within a string, the quotes of a mark end it, and the mark itself is no JSON then.
    return marks.valueIn(text.replace(longNumbers, (number) => marks.marked(number)));
  } catch {
    return marks.valueIn(
      outsideStrings(text, (part) => part.replace(numbers, (number) => marks.marked(number))),
    );
  }
}

/** Parses a valid object with each number as the string that spells it. */
export function withNumbersAsText(text: string): Record<string, unknown> {
  return JSON.parse(
    text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|-?Infinity|NaN/g, (part) =>
      part[0] === '"' ? part : `"${part}"`,
    ),
  );
}

/** Values that stand behind one another in a text that is not one; undefined where it is not JSON either way. */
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

/** A mark is known by how it is written, so its characters may not be written otherwise. */
const escapes = /\\(?:u00(?:23|3\d)|.)/g;
const withoutEscape = (pair: string): string =>
  pair.length > 2 ? String.fromCharCode(Number.parseInt(pair.slice(2), 16)) : pair;
const longNumbers = /(?<=^|[\s:,[])-?\d{16,}(?:\.0+)?(?=[\s,}\]]|$)/g;
/** Numbers, and the words that Python writes for some. */
const numbers = /-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|-?\bInfinity\b|\bNaN\b/g;

/** Strings that stand for the numbers that JSON has no way to say, or `JSON.parse` none to read. */
class NumberMarks {
  /** What such strings start with, and no other of the text. */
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

  /** The value of JSON with marks. @throws `SyntaxError` */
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
  for (let at = 0; ; ) {
    const start = text.indexOf('"', at);
    const end = start < 0 ? -1 : endOfString(text, start);
    if (end < 0) return edited + edit(text.slice(at));
    edited += edit(text.slice(at, start)) + text.slice(start, end + 1);
    at = end + 1;
  }
}

/** Cuts behind each object and array that is not within another, and at blanks between other values. */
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

/** Index of the closing quote, of a line end that may not be in a string, or -1. */
export function endOfString(text: string, start: number): number {
  for (let at = start + 1; at < text.length; at += 1) {
    const character = text[at];
    if (character === "\\") at += 1;
    else if (character === '"' || character === "\n") return at;
  }
  return -1;
}
