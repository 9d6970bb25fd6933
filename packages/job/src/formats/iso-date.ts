/** The ISO 8601 parser for files, folder names and PostgreSQL. Each of them states in an `IsoSyntax` which variants it accepts. */
import { type Moment, secondsOfZone } from "./moment.js";

export interface IsoSyntax {
  /** How a year outside 0 to 9999 is written: `signed` as in `+012026`, or `unsigned` as in `12026`. */
  readonly longYears: "signed" | "unsigned";
  /** The fewest digits of a month or day. With 1, `2026-1-5` is accepted. */
  readonly dayDigitsMin: 1 | 2;
  /** The form that may omit hyphens and colons: a `date` as in `20261221`, or a `timestamp` as in `20261221T103000Z`. */
  readonly basicForm: "date" | "timestamp" | "none";
  /** The characters that may stand between the date and the time. */
  readonly timeSeparators: string;
  readonly requiresSeconds: boolean;
  /** The characters that may stand before the fraction of a second. */
  readonly decimalMarks: string;
  readonly fractionDigitsMax: number;
  /** Must match all text after the time, if there is any. That text is a zone, which may follow a space. */
  readonly zones: RegExp;
  /** Whether a zone's name may follow in brackets, as Temporal and Java write it: `+01:00[Europe/Berlin]`. */
  readonly takesZoneNames?: true;
}

/**
 * Splits a date or timestamp into its parts. Returns undefined if the text does not fit the syntax.
 * Whether the day and the time exist is left to `timeOf`.
 */
export function parseIso(text: string, syntax: IsoSyntax): Moment | undefined {
  const moment: Moment = {
    year: 0,
    month: 0,
    day: 0,
    hour: 0,
    minute: 0,
    second: 0,
    zoneSeconds: undefined,
    fraction: undefined,
  };
  // This is where the year ends, unless it has a sign or the date is in the basic form.
  const firstEnd = digitsEnd(text, 0);
  const isBasic = firstEnd === basicDateLength && text[firstEnd] !== "-";
  const dateEnd = isBasic ? readBasicDate(text, syntax, moment) : readDate(text, firstEnd, syntax, moment);
  if (dateEnd === noMatch) return undefined;
  if (dateEnd === text.length) return moment;
  if (!isOneOf(text, dateEnd, syntax.timeSeparators)) return undefined;
  const timeEnd = readTime(text, dateEnd + 1, isBasic ? 0 : 1, syntax, moment);
  if (timeEnd === noMatch) return undefined;
  if (timeEnd === text.length) return moment;
  let zone = text.slice(timeEnd);
  const named = syntax.takesZoneNames && zone.endsWith("]") ? zoneName.exec(zone) : null;
  if (named !== null) [zone, moment.zoneName] = [zone.slice(0, named.index), named[1]!];
  // The basic form has no spaces.
  if (!syntax.zones.test(zone) || (isBasic && text.includes(" "))) return undefined;
  const offset = zone[0] === " " ? zone.slice(1) : zone;
  if (offset !== "") moment.zoneSeconds = secondsOfZone(offset);
  return moment;
}

/** A calendar may follow the name. It does not change the meaning of the date, which is always in the ISO calendar. */
const zoneName = /\[!?([\w/:+-]+)\](?:\[!?u-ca=[\w-]+\])?$/;

/** The result of the functions below for text that does not fit. Each `read…` function otherwise returns the position after its part. */
const noMatch = -1;
const basicDateLength = "20261221".length;

function readBasicDate(text: string, { basicForm }: IsoSyntax, moment: Moment): number {
  const next = text[basicDateLength];
  if (basicForm !== (next === undefined ? "date" : "timestamp") || next === " ") return noMatch;
  moment.year = numberAt(text, 0, 4);
  moment.month = numberAt(text, 4, 6);
  moment.day = numberAt(text, 6, 8);
  return basicDateLength;
}

function readDate(text: string, firstEnd: number, syntax: IsoSyntax, moment: Moment): number {
  const isSigned = firstEnd === 0 && syntax.longYears === "signed" && isOneOf(text, 0, "+-");
  const yearEnd = isSigned ? digitsEnd(text, 1) : firstEnd;
  const isYear = isSigned
    ? yearEnd === "+012026".length
    : yearEnd === 4 || (syntax.longYears === "unsigned" && yearEnd > 4);
  if (!isYear) return noMatch;
  const year = numberAt(text, isSigned ? 1 : 0, yearEnd);
  moment.year = isSigned && text[0] === "-" ? -year : year;
  let at = yearEnd;
  for (let part = 0; part < 2; part += 1) {
    if (codeAt(text, at) !== hyphenCode) return noMatch;
    const first = digitAt(text, at + 1);
    const second = digitAt(text, at + 2);
    if (first === noMatch || (second === noMatch && syntax.dayDigitsMin === 2)) return noMatch;
    const value = second === noMatch ? first : first * 10 + second;
    if (part === 0) moment.month = value;
    else moment.day = value;
    at += second === noMatch ? 2 : 3;
  }
  return at;
}

/** `colons` is the number of colons between two parts of the time: 1, or 0 in the basic form. */
function readTime(text: string, start: number, colons: 0 | 1, syntax: IsoSyntax, moment: Moment): number {
  // Spreadsheets write an hour with one digit.
  const isShort = colons === 1 && codeAt(text, start + 1) === colonCode;
  const hourEnd = start + (isShort ? 1 : 2);
  moment.hour = isShort ? digitAt(text, start) : timePartAt(text, start, 0);
  moment.minute = timePartAt(text, hourEnd, colons);
  if (moment.hour === noMatch || moment.minute === noMatch) return noMatch;
  const minuteEnd = hourEnd + 2 + colons;
  const second = timePartAt(text, minuteEnd, colons);
  if (second === noMatch) return syntax.requiresSeconds ? noMatch : minuteEnd;
  moment.second = second;
  const secondEnd = minuteEnd + colons + 2;
  if (!isOneOf(text, secondEnd, syntax.decimalMarks)) return secondEnd;
  const end = digitsEnd(text, secondEnd + 1);
  moment.fraction = text.slice(secondEnd + 1, end);
  return moment.fraction === "" || moment.fraction.length > syntax.fractionDigitsMax ? noMatch : end;
}

const zeroCode = 48;
const hyphenCode = 45;
const colonCode = 58;

/** Returns the value of the two digits at `at`, which follow a colon if `colons` is 1. */
function timePartAt(text: string, at: number, colons: 0 | 1): number {
  if (colons === 1 && codeAt(text, at) !== colonCode) return noMatch;
  const tens = digitAt(text, at + colons);
  const ones = digitAt(text, at + colons + 1);
  return tens === noMatch || ones === noMatch ? noMatch : tens * 10 + ones;
}

/** Returns whether the character at `at` is one of `characters`. A loop is faster for so few than `includes`. */
function isOneOf(text: string, at: number, characters: string): boolean {
  const code = codeAt(text, at);
  for (let index = 0; index < characters.length; index += 1)
    if (characters.charCodeAt(index) === code) return true;
  return false;
}

/** Checks the position itself, because V8 discards optimized code that reads beyond the end of a string. */
function codeAt(text: string, at: number): number {
  return at < text.length ? text.charCodeAt(at) : noMatch;
}

function digitAt(text: string, at: number): number {
  const digit = codeAt(text, at) - zeroCode;
  return digit >= 0 && digit <= 9 ? digit : noMatch;
}

/** Returns the position of the first character from `start` on that is not a digit. */
function digitsEnd(text: string, start: number): number {
  let end = start;
  while (digitAt(text, end) !== noMatch) end += 1;
  return end;
}

/** Parses a range of digits, faster than `Number` of a slice. */
function numberAt(text: string, start: number, end: number): number {
  let value = 0;
  for (let at = start; at < end; at += 1) value = value * 10 + text.charCodeAt(at) - zeroCode;
  return value;
}
