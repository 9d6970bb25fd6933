/** Guesses the type and the pattern of a column of dates or times. */
import { DatePattern, patternsFitting, readIso } from "@fanfold/formats";
import type { TypeGuess } from "./survey.js";

/** Decides a date such as `03/04/2026`, if no other value of its column does. */
export interface DateOrder {
  /** Undefined for the usual order: the month first with slashes, and otherwise the day. */
  readonly isDayFirst?: boolean | undefined;
  /** The column that proves the order, if any. */
  readonly shownBy?: string;
}

/** Outside these years, digits that fit a date are as likely a code. */
const usualYears = { first: 1800, last: 2200 } as const;

/** Returns the order that some columns of a table prove, unless they contradict each other. */
export function dateOrderOf(
  columns: readonly (readonly [name: string, texts: readonly string[]])[],
): DateOrder | undefined {
  const proofs = columns.flatMap(([shownBy, texts]) => {
    const { dateFormat = "", note } = dateTypeOf(texts, {}) ?? {};
    const isProof = /^(?:d\WM|M\Wd)\W/.test(dateFormat) && patternsFitting(...texts).length === 1;
    // With a two-digit year and points, the column may hold versions.
    return isProof && (note === undefined || dateFormat.includes("/"))
      ? { isDayFirst: dateFormat.startsWith("d"), shownBy }
      : [];
  });
  return new Set(proofs.map(({ isDayFirst }) => isDayFirst)).size === 1 ? proofs[0] : undefined;
}

/** @param texts at least one */
export function dateTypeOf(texts: readonly string[], order: DateOrder): TypeGuess | undefined {
  if (texts.every((text) => Number.isFinite(readIso(text)))) return guessOf(texts, readIso);
  // Try no date patterns on texts of digits only, because ids can look like dates without separators.
  const patterns = /^\d+$/.test(texts[0]!) ? [] : patternsFitting(...texts);
  if (patterns.length === 0) return undefined;
  const { isDayFirst = !patterns[0]!.includes("/"), shownBy } = order;
  const [dateFormat, rival] = (isDayFirst ? patterns : patterns.toReversed()) as [string, string?];
  const read = readerOf(dateFormat);
  const guess = guessOf(texts, read);
  if (guess.type === "string") return guess;
  const hasShortYear = /(?<!y)yy(?!y)/.test(dateFormat);
  const unpadded = /^(?:d\.M\.yy|M\.d\.yy|d-M-yy|M-d-yy|yyyy\.M\.d)$/.test(dateFormat)
    ? texts.find((text) => /(?<!\d)\d(?!\d)/.test(text))
    : undefined;
  if (unpadded !== undefined)
    return {
      type: "string",
      note: `CHECK: "${unpadded}" may be a version; if it is a date, use "date" and dateFormat: "${dateFormat}"`,
    };
  const reading = (text: string): string => `CHECK: "${text}" is read as ${dayOf(read(text)!)}`;
  const differing = rival && (texts.find((text) => readerOf(rival)(text) !== read(text)) ?? texts[0]!);
  const notes = [
    guess.note,
    differing &&
      shownBy === undefined &&
      `${reading(differing)}; with "${rival}" it is ${dayOf(readerOf(rival)(differing)!)}`,
    hasShortYear &&
      `${reading(texts[0]!)}, but it may start with its year, be of another century, or be a code`,
    differing &&
      shownBy !== undefined &&
      `the ${isDayFirst ? "day" : "month"} comes first, as in ${JSON.stringify(shownBy)}`,
  ].filter((note) => typeof note === "string");
  const isTime = /[Hh]/.test(dateFormat);
  return {
    type: guess.type.includes("_") ? guess.type : isTime ? "timestamp" : "date",
    dateFormat,
    ...(notes.length > 0 && { note: joined(notes) }),
  };
}

type Read = (text: string, onCut?: (fraction: string) => void) => number | undefined;

function readerOf(pattern: string): Read {
  return (text, onCut) => DatePattern.of(pattern).read(text, onCut);
}

/** Returns the narrowest type that keeps all digits of the times. */
function guessOf(texts: readonly string[], read: Read): TypeGuess {
  let digits = 0;
  const onCut = (fraction: string): void => {
    digits = Math.max(digits, fraction.replace(/0+$/, "").length);
  };
  const years = texts.map((text) => new Date(read(text, onCut)!).getUTCFullYear());
  if (digits > 9) return { type: "string", note: "its times are finer than nanoseconds" };
  const isDay = texts.every((text) => /^[\d-]+$/.test(text));
  const type = digits > 6 ? "timestamp_ns" : digits > 0 ? "timestamp_us" : isDay ? "date" : "timestamp";
  // Databases use the years 1 and 9999 for open ends.
  const odd = years.findIndex(
    (year) => year !== 1 && year !== 9999 && (year < usualYears.first || year > usualYears.last),
  );
  if (odd >= 0)
    return {
      type,
      note: `CHECK: "${texts[odd]}" is read as a date; if it is a code, declare it as "string"`,
    };
  const zoned = texts.find((text) => /:\d\d(?:[.,]\d+)? ?[+-](?!00:?(?:00)?$)[\d:]+$/.test(text));
  return zoned === undefined
    ? { type }
    : { type, note: `converted to UTC, without the offset of "${zoned}"` };
}

function dayOf(time: number): string {
  return new Date(time).toISOString().slice(0, 10);
}

/** Joins notes into one, which starts with CHECK if any of them does. */
function joined(notes: readonly string[]): string {
  const mark = "CHECK: ";
  const text = notes.map((note) => note.replace(mark, "")).join("; ");
  return notes.some((note) => note.startsWith(mark)) ? mark + text : text;
}
