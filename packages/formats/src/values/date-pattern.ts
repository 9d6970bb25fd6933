/** Reads and writes Dates as text: in ISO 8601, or by the pattern of `dateFormat`. */
import {
  type DateToken,
  dateParts,
  type IsoSyntax,
  type Moment,
  parseIso,
  secondsOfZone,
  timeOf,
} from "@fanfold/job";

interface Token {
  /** A regular expression without capturing groups. */
  readonly source: string;
  read(text: string, moment: Moment): void;
  /** @param fraction the digits after the second, if there are more than a Date has */
  write(date: Date, fraction?: string): string;
}

const monthNames: readonly string[] =
  "January February March April May June July August September October November December".split(" ");
/** Unless the pattern names their first year, as in `yy{1930}`, two-digit years are 1969 to 2068, as for POSIX `strptime`. */
const shortYearMin = 1969;

function digits(
  unit: "year" | "month" | "day" | "hour" | "minute" | "second",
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

function shortYear(first: number): Token {
  return {
    ...digits("year", 2, (date) => date.getUTCFullYear() % 100),
    read: (text, moment) => {
      moment.year = first + ((Number(text) + 100 - (first % 100)) % 100);
    },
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

const weekdayNames: readonly string[] = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

function weekdayName(letters?: number): Token {
  const names = weekdayNames.map((name) => name.slice(0, letters));
  return {
    source: names.join("|"),
    read: (text, moment) => {
      moment.weekday = names.findIndex((name) => name.toLowerCase() === text.toLowerCase());
    },
    write: (date) => names[date.getUTCDay()]!,
  };
}

function fraction(letters: number): Token {
  return {
    source: "\\d{1,9}",
    read: (text, moment) => {
      moment.fraction = text;
    },
    write: (date, digits = String(date.getUTCMilliseconds()).padStart(3, "0")) =>
      digits.padEnd(letters, "0").slice(0, letters),
  };
}

/** ICU and Java put a narrow no-break space before AM and PM, where the pattern seems to have an ordinary one. */
const anySpace = /[ \u00a0\u2009\u202f]/g;

/** DuckDB and PostgreSQL write seconds too, for the local mean time that places had before time zones. */
const zoneSource = "Z|UTC|[+-]\\d\\d(?::\\d\\d:\\d\\d|:?\\d\\d)?";

function zone(utc: string): Token {
  return {
    source: zoneSource,
    read: (text, moment) => {
      moment.zoneSeconds = secondsOfZone(text);
    },
    write: () => utc,
  };
}

const tokens: Readonly<Record<Exclude<DateToken, "SSS" | "yy">, Token>> = {
  yyyy: digits("year", 4, (date) => date.getUTCFullYear()),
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
  m: digits("minute", 1, (date) => date.getUTCMinutes()),
  s: digits("second", 1, (date) => date.getUTCSeconds()),
  EEEE: weekdayName(),
  EEE: weekdayName(3),
  XXX: zone("+00:00"),
  XX: zone("+0000"),
};

export class DatePattern {
  readonly hasTime: boolean;
  readonly hasZone: boolean;
  /** The number of digits that are written after the second. */
  readonly fractionDigits: number;
  /** The text between the year and the day, if the pattern begins with those two. ISO 8601 has the month in second place instead. */
  readonly yearDaySeparator: string | undefined;
  readonly #parts: readonly (Token | string)[];
  readonly #tokens: readonly Token[];
  readonly #expression: RegExp;
  readonly #years: readonly [min: number, max: number];

  private constructor(pattern: string) {
    const century = /(?<=(?<!y)yy)\{(\d{4})\}/i;
    const firstYear = Number(century.exec(pattern)?.[1] ?? shortYearMin);
    const yy = shortYear(firstYear);
    this.#parts = dateParts(pattern.replace(century, "")).map((part) => {
      if ("text" in part) return part.text;
      if (part.token === "yy") return yy;
      return part.token === "SSS" ? fraction(part.letters) : tokens[part.token];
    });
    this.fractionDigits = Math.max(
      0,
      ...dateParts(pattern).map((part) => ("token" in part && part.token === "SSS" ? part.letters : 0)),
    );
    this.#tokens = this.#parts.filter((part) => typeof part !== "string");
    const sources = this.#parts.map((part) =>
      typeof part === "string"
        ? part.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll(anySpace, anySpace.source)
        : `(${part.source})`,
    );
    this.#expression = new RegExp(`^${sources.join("")}$`, "i");
    this.hasTime = [tokens.HH, tokens.H, tokens.hh, tokens.h].some((hour) => this.#tokens.includes(hour));
    this.hasZone = this.#tokens.includes(tokens.XX) || this.#tokens.includes(tokens.XXX);
    const [year, day] = this.#tokens;
    const isYearDay = year === tokens.yyyy && (day === tokens.dd || day === tokens.d);
    this.yearDaySeparator = isYearDay ? this.#parts.slice(1, this.#parts.indexOf(day!)).join("") : undefined;
    this.#years = this.#tokens.includes(yy) ? [firstYear, firstYear + 99] : [0, 9999];
  }

  /**
   * Compiled patterns. The cache needs no limit, because a process sees only the few patterns that its jobs
   * use.
   */
  static readonly #known: Map<string, DatePattern> = new Map();

  static of(pattern: string): DatePattern {
    return DatePattern.#known.getOrInsertComputed(pattern, () => new DatePattern(pattern));
  }

  /** Returns milliseconds since 1970; NaN for a day or time that does not exist, and undefined for a text of another shape. */
  read(text: string): number | undefined {
    const moment = this.momentOf(text);
    return moment && timeOf(moment);
  }

  /** Splits a text into its parts. Returns undefined for a text of another shape. */
  momentOf(text: string): Moment | undefined {
    const found = this.#expression.exec(text);
    if (found === null) return undefined;
    const moment: Moment = {
      year: 0,
      month: 0,
      day: 0,
      hour: 0,
      minute: 0,
      second: 0,
      zoneSeconds: undefined,
    };
    for (let index = 0; index < this.#tokens.length; index += 1)
      this.#tokens[index]!.read(found[index + 1]!, moment);
    const { hour, isAfternoon } = moment;
    if (isAfternoon !== undefined)
      moment.hour = hour < 1 || hour > 12 ? Number.NaN : (hour % 12) + (isAfternoon ? 12 : 0);
    return moment;
  }

  /** Formats a date. Returns undefined if the pattern cannot represent its year, such as 1950 with `yy`. */
  write(date: Date, fraction?: string): string | undefined {
    const year = date.getUTCFullYear();
    if (year < this.#years[0] || year > this.#years[1]) return undefined;
    let text = "";
    for (const part of this.#parts) text += typeof part === "string" ? part : part.write(date, fraction);
    return text;
  }
}

/** ISO 8601 in either letter case, also with a space before the time or the zone, as databases write it. */
const fileSyntax: IsoSyntax = {
  longYears: "signed",
  dayDigitsMin: 2,
  // The time is required, because eight digits alone could be in any order.
  basicForm: "timestamp",
  timeSeparators: "Tt ",
  requiresSeconds: false,
  decimalMarks: ".,",
  fractionDigitsMax: Number.POSITIVE_INFINITY,
  zones: new RegExp(`^ ?(?:${zoneSource})?$`, "i"),
  takesZoneNames: true,
};

/** Like `DatePattern.momentOf`, for ISO 8601. */
export function isoMoment(text: string): Moment | undefined {
  return parseIso(text, fileSyntax);
}

/** Like `DatePattern.read`, for ISO 8601. */
export function readIso(text: string): number | undefined {
  const moment = isoMoment(text);
  return moment && timeOf(moment);
}
