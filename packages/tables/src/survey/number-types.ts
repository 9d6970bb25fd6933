/**
 * Guesses the type of a column of numbers. Codes, versions and phone numbers parse as numbers too, so a column becomes a
 * number without a comment only if it is written as programs write numbers.
 */
import {
  type CellOptions,
  isShortenedId,
  isWrittenAsDouble,
  numberTextOf,
  openShape,
  quotedStart,
  wholeDigits,
} from "@fanfold/formats";
import type { TypeGuess } from "./survey.js";

export interface NumberStyle extends Pick<CellOptions, "decimal" | "currency"> {
  /** Whether the file's delimiter shows that decimal commas are its convention. */
  readonly expectsCommas?: boolean;
}

interface Cell {
  readonly text: string;
  /** The number with a decimal point, and without grouping or a currency. */
  readonly plain: string;
}

/** Returns undefined unless all texts can be read as numbers. */
export function numberTypeOf(texts: readonly string[], style: NumberStyle): TypeGuess | undefined {
  if (!texts.every((text) => numberTextOf(text, style) !== undefined)) return undefined;
  const cells = texts.map((text) => ({ text, plain: numberTextOf(text, style)! }));
  const code = codeGuess(cells, style);
  if (code !== undefined) return code;
  const numbers = cells.map(({ plain }) => plain);
  const note = doubtOf(cells, style);
  const noted = note === undefined ? {} : { note };
  if (numbers.every((text) => /^[+-]?\d+$/.test(text)))
    return { type: integerTypeOf(numbers.map(Number)), ...noted };
  if (numbers.every((text) => isWrittenAsDouble(text) && (!/\d/.test(text) || Number.isFinite(Number(text)))))
    return { type: "number", ...noted };
  return numbers.every((text) => wholeDigits(text) !== undefined)
    ? { type: "bigint", ...noted }
    : { type: "string", note: "no type of number holds all its values" };
}

export function integerTypeOf(values: readonly number[]): string {
  if (values.every((value) => Object.is(value, value | 0))) return "int32";
  return values.every(Number.isSafeInteger) ? "number" : "bigint";
}

/** Keeps a column as text if its values are more likely codes, whose characters a number would lose. */
function codeGuess(cells: readonly Cell[], style: NumberStyle): TypeGuess | undefined {
  const hasFractions = cells.some(({ plain }) => /\.\d/.test(plain));
  const hasNegatives = cells.some(({ plain }) => plain.startsWith("-"));
  const losses: readonly (readonly [what: string, shape: RegExp | false])[] = [
    ["leading zero", /^[+-]?0\d/],
    ["leading plus", !hasNegatives && /^\+/],
    ["final separator", !hasFractions && /\.$/],
    ["letter", !hasFractions && /^\d+e\d+$/i],
  ];
  for (const [what, shape] of losses) {
    const cell = shape && cells.find(({ plain }) => shape.test(plain));
    if (cell) return { type: "string", note: `a number would lose the ${what} of ${quotedStart(cell.text)}` };
  }
  if (cells.every(({ text }) => !/\d/.test(text) || isIpAddress(text))) return { type: "string" };
  const [{ text: first }] = cells as [Cell];
  // Amounts differ in length, unlike phone numbers and ids.
  const isGroupedId =
    !hasFractions &&
    !openShape.test(first) &&
    /^\d+(?:\D\d{3})+$/.test(first) &&
    cells.every(({ text }) => text.length === first.length);
  if (!isGroupedId) return undefined;
  const note = `CHECK: if ${quotedStart(first)} is a number, declare it as one, with decimal: "${style.decimal}"`;
  return { type: "string", note };
}

/** With a decimal comma, `192.168.100.200` could be mistaken for a number. */
function isIpAddress(text: string): boolean {
  return /^\d{1,3}(?:\.\d{1,3}){3}$/.test(text) && text.split(".").every((part) => Number(part) < 256);
}

/** Returns a note if the numbers may mean something else, or are not read exactly. */
function doubtOf(cells: readonly Cell[], style: NumberStyle): string | undefined {
  const texts = cells.map(({ text }) => text);
  const shortened = texts.find(isShortenedId);
  if (shortened !== undefined) return `if ${quotedStart(shortened)} is an id, it has lost its last digits`;
  const isWhole = cells.every(({ plain }) => wholeDigits(plain) !== undefined && !plain.includes("."));
  const rounded = isWhole ? undefined : cells.find(({ plain }) => isRounded(plain));
  if (rounded !== undefined && cells.every(({ plain }) => isWrittenAsDouble(plain)))
    return roundingNote(rounded.text);
  const ambiguity = ambiguityNote(texts, style);
  if (ambiguity !== undefined) return ambiguity;
  const { currency = "", decimal, expectsCommas } = style;
  if (currency !== "" && texts.some((text) => text.includes(currency))) return undefined;
  const widths = new Set(cells.flatMap(({ plain }) => /\.(\d+)$/.exec(plain)?.[1]?.length ?? []));
  const rivals: readonly (readonly [what: string, shape: RegExp | false])[] = [
    ["a version", widths.size > 1 && /^\d+[.,]\d+0$/],
    ["a list", decimal === "," && expectsCommas !== true && /^\d+,\d+$/],
    ["a code", /^[+(]|-$/],
    ["a phone number", widths.size === 0 && /\d\s\d/],
  ];
  for (const [what, shape] of rivals) {
    const cell = shape && cells.find(({ text }) => shape.test(text));
    if (cell)
      return `CHECK: ${quotedStart(cell.text)} is read as ${Number(cell.plain)}; if it is ${what}, declare it as "string"`;
  }
  return undefined;
}

/** Whether a number has digits that its nearest double lacks. A double that was printed with all its digits has none. */
export function isRounded(plain: string): boolean {
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
  const digits = /\d/.test(plain) ? digitsOf(plain) : "";
  if (digits === "" || digitsOf(String(Number(plain))) === digits) return false;
  return digits.length > 100 || digitsOf(Number(plain).toPrecision(digits.length)) !== digits;
}

export function roundingNote(text: string): string {
  return `CHECK: ${quotedStart(text)} is rounded; a type such as decimal(38, 2) keeps all digits`;
}

/** Returns a note if the column is ambiguous, because each of its points or commas is followed by three digits. */
export function ambiguityNote(texts: readonly string[], style: NumberStyle): string | undefined {
  const bare = (text: string): string => text.replace(/^\D+|\D+$/g, "");
  const marked = texts.filter((text) => /[.,]/.test(text));
  if (marked.length === 0 || !marked.every((text) => /^\D*[1-9]/.test(text) && openShape.test(bare(text))))
    return undefined;
  const other = style.decimal === "," ? "." : ",";
  const [taken, rival] = [style, { ...style, decimal: other } as const].map((each) =>
    numberTextOf(marked[0]!, each),
  );
  return rival && `CHECK: "${marked[0]}" is read as ${taken}; with decimal: "${other}" it is ${rival}`;
}
