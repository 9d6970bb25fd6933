/** Reads and writes Dates as text: in ISO 8601, or by the pattern of `dateFormat`. All times are in UTC unless the text has a zone. */
import { type DateToken, dateParts } from "@fanfold/job";

/** The parts of a date as they are written, not yet checked. */
interface Moment {
  year: number;
  month: number;
  day: number;
  hour: number;
  minute: number;
  second: number;
  ms: number;
  zoneMinutes: number;
  /** Present on a 12-hour clock. */
  isAfternoon?: boolean;
}

interface Token {
  /** A regular expression without capturing groups. */
  readonly source: string;
  read(text: string, moment: Moment): void;
  write(date: Date): string;
}

const monthNames: readonly string[] =
  "January February March April May June July August September October November December".split(" ");
/** Two-digit years are 1969 to 2068, as for POSIX `strptime`. */
const shortYearMin = 1969;

function digits(
  unit: Exclude<keyof Moment, "isAfternoon">,
  width: number,
  of: (date: Date) => number,
): Token {
  return {
    source: width === 1 ? "\\d{1,2}" : `\\d{${width}}`,
    read: (text, moment) => {
      moment[unit] = Number(text);
    },
    write: (date) => String(of(date)).padStart(width, "0"),
  };
}

function monthName(letters?: number): Token {
  const names = monthNames.map((name) => name.slice(0, letters));
  const lowerCase = names.map((name) => name.toLowerCase());
  return {
    source: names.join("|"),
    read: (text, moment) => {
      moment.month = lowerCase.indexOf(text.toLowerCase()) + 1;
    },
    write: (date) => names[date.getUTCMonth()]!,
  };
}

const zoneSource = "Z|UTC|[+-]\\d\\d(?::?\\d\\d)?";

function zone(utc: string): Token {
  return {
    source: zoneSource,
    read: (text, moment) => {
      moment.zoneMinutes = minutesOfZone(text);
    },
    write: () => utc,
  };
}

function minutesOfZone(text: string): number {
  if (text[0] !== "+" && text[0] !== "-") return 0;
  const [hours, minutes] = [Number(text.slice(1, 3)), text.length > 3 ? Number(text.slice(-2)) : 0];
  return hours > 23 || minutes > 59 ? Number.NaN : (text[0] === "-" ? -1 : 1) * (hours * 60 + minutes);
}

/** Digits below a millisecond are cut. */
function msOfFraction(text: string): number {
  return Number(text.slice(0, 3).padEnd(3, "0"));
}

const tokens: Readonly<Record<DateToken, Token>> = {
  yyyy: digits("year", 4, (date) => date.getUTCFullYear()),
  yy: {
    ...digits("year", 2, (date) => date.getUTCFullYear() % 100),
    read: (text, moment) => {
      moment.year = shortYearMin + ((Number(text) + 2000 - shortYearMin) % 100);
    },
  },
  MMMM: monthName(),
  MMM: monthName(3),
  MM: digits("month", 2, (date) => date.getUTCMonth() + 1),
  M: digits("month", 1, (date) => date.getUTCMonth() + 1),
  dd: digits("day", 2, (date) => date.getUTCDate()),
  d: digits("day", 1, (date) => date.getUTCDate()),
  HH: digits("hour", 2, (date) => date.getUTCHours()),
  H: digits("hour", 1, (date) => date.getUTCHours()),
  hh: digits("hour", 2, (date) => date.getUTCHours() % 12 || 12),
  h: digits("hour", 1, (date) => date.getUTCHours() % 12 || 12),
  a: {
    source: "[AP]M",
    read: (text, moment) => {
      moment.isAfternoon = text.toUpperCase() === "PM";
    },
    write: (date) => (date.getUTCHours() < 12 ? "AM" : "PM"),
  },
  mm: digits("minute", 2, (date) => date.getUTCMinutes()),
  ss: digits("second", 2, (date) => date.getUTCSeconds()),
  SSS: {
    ...digits("ms", 3, (date) => date.getUTCMilliseconds()),
    source: "\\d{1,9}",
    read: (text, moment) => {
      moment.ms = msOfFraction(text);
    },
  },
  XXX: zone("+00:00"),
  XX: zone("+0000"),
};

export class DatePattern {
  readonly hasTime: boolean;
  readonly #parts: readonly (Token | string)[];
  readonly #tokens: readonly Token[];
  readonly #expression: RegExp;
  readonly #years: readonly [min: number, max: number];

  private constructor(pattern: string) {
    this.#parts = dateParts(pattern).map((part) => ("token" in part ? tokens[part.token] : part.text));
    this.#tokens = this.#parts.filter((part) => typeof part !== "string");
    const sources = this.#parts.map((part) =>
      typeof part === "string" ? part.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&") : `(${part.source})`,
    );
    this.#expression = new RegExp(`^${sources.join("")}$`, "i");
    this.hasTime = [tokens.HH, tokens.H, tokens.hh, tokens.h].some((hour) => this.#tokens.includes(hour));
    this.#years = this.#tokens.includes(tokens.yy) ? [shortYearMin, shortYearMin + 99] : [0, 9999];
  }

  /** A process sees only the few patterns that its jobs name. */
  static readonly #known: Map<string, DatePattern> = new Map();

  static of(pattern: string): DatePattern {
    const known = DatePattern.#known.get(pattern);
    if (known !== undefined) return known;
    const made = new DatePattern(pattern);
    DatePattern.#known.set(pattern, made);
    return made;
  }

  /** Returns milliseconds since 1970; NaN for a day or time that does not exist, and undefined for a text of another shape. */
  read(text: string): number | undefined {
    const found = this.#expression.exec(text);
    if (found === null) return undefined;
    const moment: Moment = {
      year: 0,
      month: 0,
      day: 0,
      hour: 0,
      minute: 0,
      second: 0,
      ms: 0,
      zoneMinutes: 0,
    };
    for (let index = 0; index < this.#tokens.length; index += 1)
      this.#tokens[index]!.read(found[index + 1]!, moment);
    if (moment.isAfternoon === undefined) return timeOf(moment);
    if (moment.hour < 1 || moment.hour > 12) return Number.NaN;
    moment.hour = (moment.hour % 12) + (moment.isAfternoon ? 12 : 0);
    return timeOf(moment);
  }

  /** Returns undefined for a year that would be read back as another. */
  write(date: Date): string | undefined {
    const year = date.getUTCFullYear();
    if (year < this.#years[0] || year > this.#years[1]) return undefined;
    let text = "";
    for (const part of this.#parts) text += typeof part === "string" ? part : part.write(date);
    return text;
  }
}

/** Also with a space before the time or the zone, as databases write it. */
const iso = new RegExp(
  `^(\\d{4}|[+-]\\d{6})-(\\d\\d)-(\\d\\d)(?:[T ](\\d\\d):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d+))?)? ?(${zoneSource})?)?$`,
  "i",
);

/** Reads ISO 8601, with the results of `DatePattern.read`. */
export function readIso(text: string): number | undefined {
  const found = iso.exec(text);
  if (found === null) return undefined;
  return timeOf({
    year: Number(found[1]),
    month: Number(found[2]),
    day: Number(found[3]),
    hour: Number(found[4] ?? 0),
    minute: Number(found[5] ?? 0),
    second: Number(found[6] ?? 0),
    ms: found[7] === undefined ? 0 : msOfFraction(found[7]),
    zoneMinutes: found[8] === undefined ? 0 : minutesOfZone(found[8]),
  });
}

const daysOfMonths: readonly number[] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
/** The calendar repeats every 400 years. */
const msPerCycle = 146_097 * 86_400_000;
/** The range of a Date, to both sides of 1970. */
const timeMax = 8.64e15;

function timeOf({ year, month, day, hour, minute, second, ms, zoneMinutes }: Moment): number {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const days = month === 2 && isLeap ? 29 : (daysOfMonths[month - 1] ?? 0);
  if (day < 1 || day > days || hour > 23 || minute > 59 || second > 59) return Number.NaN;
  // Date.UTC would take the years 0 to 99 for 1900 to 1999.
  const cycles = year >= 0 && year < 100 ? 1 : 0;
  const time =
    Date.UTC(year + cycles * 400, month - 1, day, hour, minute, second, ms) -
    cycles * msPerCycle -
    zoneMinutes * 60_000;
  return Math.abs(time) <= timeMax ? time : Number.NaN;
}
