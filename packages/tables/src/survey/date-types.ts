/** Guesses the type and the pattern of a column of dates or times. */
import { DatePattern, isoMoment, patternsFitting } from "@fanfold/formats";
import { csv, guessCall, isFinerThanNanos, type Moment, timeOf as timeOfMoment } from "@fanfold/job";
import { asText, noted, warning } from "./notes.js";
import type { TypeGuess } from "./survey.js";

/** Decides a date such as `03/04/2026`, if no other value of its column does. */
export interface DateOrder {
  /** Undefined for the usual order: the month first with slashes, and otherwise the day. */
  readonly isDayFirst?: boolean | undefined;
  /** The column that proves the order, if any. */
  readonly shownBy?: string;
  /** Whether the texts are all values of their columns. */
  readonly isWhole?: boolean;
  /** The user's `dateFormat`: a pattern for the columns that fit it, or patterns by column. */
  readonly given?: string | Readonly<Record<string, string>> | undefined;
}

/** Outside these years, digits that fit a date are as likely a code. */
const usualYears = { first: 1500, last: 2200 } as const;
/** From this year on, two digits may as well mean the century before. */
const doubtfulYear = 2030;

/** Returns the order that some columns of a table prove, unless they contradict each other. */
export function dateOrderOf(
  columns: readonly (readonly [name: string, texts: readonly string[]])[],
): DateOrder | undefined {
  const proofs = columns.flatMap(([shownBy, texts]) => {
    const [pattern, rival] = /^\d\d?\W\d\d?\W/.test(texts[0] ?? "") ? patternsFitting(...texts) : [];
    if (pattern === undefined || rival !== undefined) return [];
    // With a two-digit year and points, the column may hold versions.
    const isProof =
      pattern.includes("/") || (!shortYear.test(pattern) && guessOf(texts, pattern)?.note === undefined);
    return isProof ? { isDayFirst: pattern.startsWith("d"), shownBy } : [];
  });
  return new Set(proofs.map(({ isDayFirst }) => isDayFirst)).size === 1 ? proofs[0] : undefined;
}

/** Returns the type of a column to which the user's `dateFormat` applies. @throws `JOB_INVALID` for a wrong pattern */
export function givenDateTypeOf(
  texts: readonly string[],
  { given }: DateOrder,
  name?: string,
): TypeGuess | undefined {
  if (given === undefined || name === undefined) return undefined;
  const isNamed = typeof given !== "string";
  if (isNamed ? !Object.hasOwn(given, name) : texts.length === 0) return undefined;
  const dateFormat = isNamed ? given[name]! : given;
  // The reader validates the pattern.
  csv({ fields: { day: "date" }, dateFormat });
  const { hasTime } = DatePattern.of(dateFormat);
  const type = guessOf(texts, dateFormat)?.type ?? (isNamed && (hasTime ? "timestamp" : "date"));
  return type === false || type === "string" ? undefined : { type, dateFormat };
}

/**
 * @param texts at least one
 * @param name the column's name; undefined for a nested value
 */
export function dateTypeOf(texts: readonly string[], order: DateOrder, name?: string): TypeGuess | undefined {
  const certain = givenDateTypeOf(texts, order, name) ?? guessOf(texts, undefined, name);
  if (certain !== undefined) return certain;
  // Try no date patterns on texts of digits only, because ids can look like dates without separators.
  const patterns = /\d\D+\d/.test(texts[0]!) ? patternsFitting(...texts) : [];
  if (patterns.length === 0) return undefined;
  const { shownBy } = order;
  const monthly = shownBy === undefined ? patterns.findIndex((each) => isMonthly(texts, each)) : -1;
  const isDayFirst = monthly < 0 ? (order.isDayFirst ?? !patterns[0]!.includes("/")) : monthly === 0;
  const [dateFormat, rival] = (isDayFirst ? patterns : patterns.toReversed()) as [string, string?];
  const guess = guessOf(texts, dateFormat, name)!;
  if (guess.type === "string") return guess;
  const callWith = (pattern: string): string =>
    guessCall({ dateFormat: name === undefined ? pattern : { [name]: pattern } });
  const unpadded = /^(?:d\.M\.yy|M\.d\.yy|d-M-yy|M-d-yy|yyyy\.M\.d)$/.test(dateFormat)
    ? texts.find((text) => /(?<!\d)\d(?!\d)/.test(text))
    : undefined;
  if (unpadded !== undefined) {
    const calls = [dateFormat, ...(rival === undefined ? [] : [rival])].map(callWith).join(" or ");
    return {
      type: "string",
      ...noted(warning("READ_AS_TEXT", `"${unpadded}" may be a version; if it is a date, use ${calls}`)),
    };
  }
  // No country writes the month first with points.
  const isOpen = rival !== undefined && shownBy === undefined && monthly < 0 && !/^d\./.test(dateFormat);
  const rivals = [
    ...(isOpen ? [rival] : []),
    ...(shortYear.test(dateFormat) ? otherYears(texts, dateFormat) : []),
  ];
  const doubts = rivals.map((other) => {
    const text = texts.find((each) => timeOf(each, other) !== timeOf(each, dateFormat));
    const cause =
      text === undefined
        ? `dates such as "${texts[0]}" do not show whether the day or the month comes first`
        : `"${text}" may be ${dayOf(text, other)} or ${dayOf(text, dateFormat)}`;
    return (
      !(text === undefined && order.isWhole) &&
      warning("DATE_AMBIGUOUS", `${cause}; use ${callWith(other)} or ${callWith(dateFormat)}`)
    );
  });
  const code =
    /^\w\.\w\.yy$/.test(dateFormat) && doubts.some(Boolean) && `if it is a version, ${asText(name)}`;
  const proof =
    rival && shownBy && `the ${isDayFirst ? "day" : "month"} comes first, as in ${JSON.stringify(shownBy)}`;
  return { type: guess.type, dateFormat, ...noted(guess, ...doubts, code, proof) };
}

/** Whether all dates are the first of a month, in several years. In the other order, they would all fall in early January. */
function isMonthly(texts: readonly string[], pattern: string): boolean {
  const years = new Set<number>();
  for (const text of texts) {
    const date = new Date(timeOf(text, pattern));
    if (date.getUTCDate() !== 1) return false;
    years.add(date.getUTCFullYear());
  }
  return years.size > 1;
}

const shortYear = /(?<!y)yy(?!y)/;

/** Returns the patterns that read two-digit years in the century before, or from the front, if that is plausible. */
function otherYears(texts: readonly string[], pattern: string): readonly string[] {
  const years = new Set(texts.map((text) => new Date(timeOf(text, pattern)).getUTCFullYear()));
  // Consecutive years stay in one century.
  let first = doubtfulYear;
  while (first > 2000 && years.has(first - 1)) first -= 1;
  const yearFirst = pattern.replace(/^[dM]([/-])[dM]\Wyy/, "yy$1MM$1dd");
  // A table has more different days than years.
  const firsts = new Set(texts.map((text) => Number.parseInt(text, 10)));
  const mayLead =
    yearFirst !== pattern &&
    firsts.size <= years.size &&
    texts.every((text) => Number.isFinite(timeOf(text, yearFirst)));
  return [
    ...(Math.max(...years) >= doubtfulYear ? [pattern.replace("yy", `yy{${first - 100}}`)] : []),
    ...(mayLead ? [yearFirst] : []),
  ];
}

/** Reads ISO 8601 if there is no pattern. Returns NaN for a text that does not fit. */
export function timeOf(text: string, pattern?: string): number {
  const moment = momentOf(text, pattern);
  return moment === undefined ? Number.NaN : timeOfMoment(moment);
}

function momentOf(text: string, pattern: string | undefined): Moment | undefined {
  return pattern === undefined ? isoMoment(text) : DatePattern.of(pattern).momentOf(text);
}

/** Returns the type of days or times; undefined unless all texts fit. */
function guessOf(
  texts: readonly string[],
  pattern: string | undefined,
  name?: string,
): TypeGuess | undefined {
  let isTooFine = false;
  const [from, to] = [Date.UTC(usualYears.first), Date.UTC(usualYears.last + 1)];
  let odd: string | undefined;
  for (const text of texts) {
    const moment = momentOf(text, pattern);
    const time = moment === undefined ? Number.NaN : timeOfMoment(moment);
    if (Number.isNaN(time)) return undefined;
    isTooFine ||= isFinerThanNanos(moment!);
    // Databases use the years 1 and 9999 for open ends.
    if ((time < from || time >= to) && ![1, 9999].includes(new Date(time).getUTCFullYear())) odd ??= text;
  }
  if (isTooFine) return { type: "string", note: "its times are finer than nanoseconds" };
  const isDay =
    pattern === undefined ? texts.every((text) => /^[\d-]+$/.test(text)) : !DatePattern.of(pattern).hasTime;
  const type = isDay ? "date" : "timestamp";
  if (odd !== undefined)
    return {
      type,
      ...noted(
        warning(
          "DATE_AMBIGUOUS",
          `"${odd}" may be a code or a date; if it is a code, ${asText(name)}; otherwise declare it as "${type}?"`,
        ),
      ),
    };
  const zoned = texts.find((text) => /:\d\d(?:[.,]\d+)? ?[+-](?!00:?(?:00)?$)[\d:]+$|\]$/.test(text));
  return { type, ...noted(zoned && `converted to UTC, without the offset of "${zoned}"`) };
}

function dayOf(text: string, pattern: string): string {
  return new Date(timeOf(text, pattern)).toISOString().slice(0, 10);
}
