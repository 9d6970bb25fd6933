/** Guesses the type of a column from its texts, with the rules by which readers will convert them. */
import { type CellOptions, numberTextOf } from "../formats/columns/cell-values.js";
import { DatePattern, readIso } from "../formats/columns/date-pattern.js";
import { patternsFitting } from "../formats/columns/date-values.js";
import { openShape } from "../formats/columns/open-numbers.js";
import { isShortenedId, isWrittenAsDouble, wholeDigits } from "../formats/columns/whole-numbers.js";
import { quotedStart } from "../formats/quoted-start.js";
import type { FieldGuess } from "./survey.js";

export type TypeGuess = Omit<FieldGuess, "name">;

export interface CellStyle extends Pick<CellOptions, "decimal" | "currency"> {
  /** Whether a date such as `03/04/2026` has the day first, if no other value of its column decides that. */
  readonly isDayFirst: boolean;
}

/** @param texts trimmed, and without missing values */
export function typeOfTexts(texts: readonly string[], style: CellStyle): TypeGuess {
  if (texts.length === 0) return { type: "string", note: "it has no value in these rows" };
  if (areBooleans(texts)) return { type: "boolean" };
  return numberTypeOf(texts, style) ?? dateTypeOf(texts, style.isDayFirst) ?? { type: "string" };
}

/**
 * Whether all texts are booleans. A column with only `F` does not count, since it may mean something else.
 */
function areBooleans(texts: readonly string[]): boolean {
  if (texts.every((text) => /^(?:true|false)$/i.test(text))) return true;
  return texts.every((text) => /^[tf]$/i.test(text)) && texts.some((text) => /t/i.test(text));
}

export function areNumbers(texts: readonly string[], style: Omit<CellStyle, "isDayFirst">): boolean {
  return texts.length > 0 && texts.every((text) => numberTextOf(text, style) !== undefined);
}

function numberTypeOf(texts: readonly string[], style: CellStyle): TypeGuess | undefined {
  if (!areNumbers(texts, style)) return undefined;
  const numbers = texts.map((text) => numberTextOf(text, style)!);
  const padded = texts.find((text) => /^(?:0\d+|\+\d{7,})$/.test(text));
  if (padded !== undefined)
    return {
      type: "string",
      note: `a number would lose the leading ${padded[0] === "0" ? "zero" : "plus"} of ${quotedStart(padded)}`,
    };
  if (texts.every(isIpAddress)) return { type: "string" };
  const shortened = texts.find(isShortenedId);
  if (shortened !== undefined)
    return { type: "number", note: `if ${quotedStart(shortened)} is an id, it has lost its last digits` };
  const note = ambiguityNote(texts, style);
  if (numbers.every((text) => /^[+-]?\d+$/.test(text)))
    return { type: integerTypeOf(numbers.map(Number)), ...note };
  if (
    numbers.every(isWrittenAsDouble) &&
    numbers.every((text) => !/\d/.test(text) || Number.isFinite(Number(text)))
  )
    return { type: "number", ...roundingNote(numbers), ...note };
  return { type: numbers.every((text) => wholeDigits(text) !== undefined) ? "bigint" : "string" };
}

/**
 * Whether a text is an IPv4 address. With a decimal comma, `192.168.100.200` could be mistaken for a number.
 */
function isIpAddress(text: string): boolean {
  return /^\d{1,3}(?:\.\d{1,3}){3}$/.test(text) && text.split(".").every((part) => Number(part) < 256);
}

/**
 * Returns a note if a number has too many digits for a double. A double that was printed in full has at most
 * 17 digits, so a longer number is likely to be meant exactly.
 */
function roundingNote(numbers: readonly string[]): Pick<TypeGuess, "note"> {
  const long = numbers.find(
    (text) => /^[+-]?[\d.]+$/.test(text) && text.replace(/^[+\-0.]+|\.|0+$/g, "").length > 17,
  );
  return long === undefined
    ? {}
    : { note: `CHECK: ${quotedStart(long)} is rounded; a type such as "decimal(38,2)" keeps all digits` };
}

export function integerTypeOf(values: readonly number[]): string {
  if (values.every((value) => value === (value | 0))) return "int32";
  return values.every(Number.isSafeInteger) ? "number" : "bigint";
}

/**
 * Returns a note if the column is ambiguous, because each of its points or commas is followed by three
 * digits.
 */
export function ambiguityNote(texts: readonly string[], style: CellStyle): Pick<TypeGuess, "note"> {
  const marked = texts.filter((text) => /[.,]/.test(text));
  if (marked.length === 0 || !marked.every((text) => openShape.test(text))) return {};
  const other = style.decimal === "," ? "." : ",";
  const [taken, rival] = [style, { decimal: other } as const].map((each) => numberTextOf(marked[0]!, each));
  return { note: `CHECK: "${marked[0]}" is read as ${taken}; with decimal: "${other}" it is ${rival}` };
}

export function dateTypeOf(texts: readonly string[], isDayFirst: boolean): TypeGuess | undefined {
  const distinct = [...new Set(texts)];
  let digits = 0;
  const onCut = (fraction: string): void => {
    digits = Math.max(digits, fraction.replace(/0+$/, "").length);
  };
  if (distinct.every((text) => Number.isFinite(readIso(text, onCut)))) {
    if (digits > 0) return { type: digits > 9 ? "string" : digits > 6 ? "timestamp_ns" : "timestamp_us" };
    return { type: distinct.every((text) => /^[\d-]+$/.test(text)) ? "date" : "timestamp" };
  }
  // Try no date patterns on texts of digits only, because ids can look like dates without separators.
  const patterns = /^\d+$/.test(distinct[0]!) ? [] : patternsFitting(...distinct);
  if (patterns.length === 0) return undefined;
  const [dateFormat, rival] = (
    isDayFirst || !distinct[0]!.includes("/") ? patterns : patterns.toReversed()
  ) as [string, string?];
  const type = /[Hh]/.test(dateFormat) ? "timestamp" : "date";
  const dayOf = (pattern: string, text: string): string =>
    new Date(DatePattern.of(pattern).read(text)!).toISOString().slice(0, 10);
  if (rival === undefined) return { type, dateFormat };
  const text = distinct.find((each) => dayOf(rival, each) !== dayOf(dateFormat, each)) ?? distinct[0]!;
  return {
    type,
    dateFormat,
    note: `CHECK: "${text}" is read as ${dayOf(dateFormat, text)}; with "${rival}" it is ${dayOf(rival, text)}`,
  };
}

/** Returns a column's field declaration, with `?` after the type if values may be missing. */
export function fieldOf(name: string, guess: TypeGuess, isOptional: boolean): FieldGuess {
  return { name, ...guess, type: isOptional ? `${guess.type}?` : guess.type };
}
