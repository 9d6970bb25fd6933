/**
 * Parses the fields that text formats declare as `"date"` or `"timestamp"`. Nothing is guessed: a text must be in
 * ISO 8601 or fit `dateFormat`.
 */

import {
  dateOfMoment,
  dayAt,
  epochUnits,
  type FieldSpec,
  isFinerThanNanos,
  type Moment,
  timeOf,
  timeOfNanos,
  warnJob,
} from "@fanfold/job";
import { isFirstWarning } from "../reader-warning.js";
import { DatePattern, isoMoment, readIso } from "./date-pattern.js";
import { isWholeDay } from "./whole-days.js";

const monthsPerYear = 12;

/** Returns a day for a `date`, and else a time. Returns undefined for a text that is not a value of the field; `dateAdvice` says why. */
export function dateValue(text: string, field: FieldSpec): Date | undefined {
  const date = timeIn(text, field);
  if (date === undefined || Number.isNaN(date.getTime())) return undefined;
  if (field.type !== "date") return date;
  return isWholeDay(date) ? dayAt(date.getTime()) : undefined;
}

/** Like `dateValue`, for a guessed type. A field whose sample had only days may have times later. */
export function guessedDateValue(text: string, field: FieldSpec): Date | undefined {
  return dateValue(text, field) ?? dateValue(text, { ...field, type: "timestamp" });
}

/** Returns an invalid Date for a time that does not exist or is finer than nanoseconds, and undefined for a text of another shape. */
export function timeIn(text: string, field: FieldSpec): Date | undefined {
  const unit = field.dateFormat && epochUnits.get(field.dateFormat);
  if (unit && isInteger(text)) return timeOfNanos(BigInt(text) * unit);
  const moment = momentIn(text, field);
  return moment && dateOfMoment(moment, field.type === "date" ? undefined : field.timeZone);
}

function isInteger(text: string): boolean {
  return /^-?\d{1,30}$/.test(text);
}

/** Returns a JSON number as text if the field's `dateFormat` gives it a unit, and any other value unchanged. */
export function countAsText(value: unknown, { dateFormat }: FieldSpec): unknown {
  const isNumber = typeof value === "number" || typeof value === "bigint";
  return isNumber && epochUnits.has(dateFormat) ? String(value) : value;
}

/**
 * Parses a text by the field's pattern and falls back to ISO 8601, so that one `dateFormat` can serve a table
 * whose other columns use ISO.
 */
function momentIn(text: string, field: FieldSpec): Moment | undefined {
  if (field.dateFormat === undefined || epochUnits.has(field.dateFormat)) return isoMoment(text);
  const pattern = DatePattern.of(field.dateFormat);
  const moment = pattern.momentOf(text);
  if (moment !== undefined || pattern.yearDaySeparator === undefined) return moment ?? isoMoment(text);
  // Accept ISO 8601 here, because Fanfold's writers use it for a timestamp if the pattern has no hours.
  if (!pattern.hasTime && /T\d\d:\d\d:\d\d\.(?:\d{3})+Z$/.test(text)) return isoMoment(text);
  // If a text begins like the pattern, its day probably precedes its month too, unless that gives no date or the same one.
  const [, separator, first, second] = /^\d{4}(-?)(\d\d?)-?(\d*)/.exec(text) ?? [];
  const day = second?.slice(0, 2);
  const isAmbiguous = first !== day && !(Number(day) > monthsPerYear && Number(first) <= monthsPerYear);
  if (isAmbiguous && !field.sharesDateFormat && separator === pattern.yearDaySeparator) return undefined;
  const iso = isoMoment(text);
  if (iso !== undefined && isFirstWarning(field, "order"))
    warnJob({
      code: "DATE_AMBIGUOUS",
      topic: `order of dates in ${field.name}`,
      text: `the field "${field.name}" has ${text}, which does not match dateFormat ${JSON.stringify(field.dateFormat)}, so its day may be before or after its month; give each field its own pattern, with an object as dateFormat`,
    });
  return iso;
}

/** Says what to do about a text that `dateValue` refuses. `format` is the function that takes the options. */
export function dateAdvice(text: string, field: FieldSpec, format: string): string {
  if (epochUnits.has(field.dateFormat) && isInteger(text))
    return `it does not fit that type as a count of ${field.dateFormat}; check its unit`;
  const moment = momentIn(text, field);
  if (moment !== undefined && isFinerThanNanos(moment))
    return 'it is finer than nanoseconds: declare it as "string"';
  const time = moment && timeOf(moment);
  const pattern =
    field.dateFormat === undefined ? undefined : `dateFormat ${JSON.stringify(field.dateFormat)}`;
  if (Number.isNaN(time))
    return `there is no such day or time${pattern === undefined ? "" : ` with ${pattern}`}`;
  if (time !== undefined && field.type !== "date")
    return 'it has more digits than that: declare it as "timestamp", "timestamp_ns" or "string"';
  if (time !== undefined) return 'it is not midnight in UTC: declare it as "timestamp"';
  if (readIso(text) !== undefined)
    return `it does not match ${pattern}, and is not read as ISO 8601, which has the month before the day; give the field a pattern that matches`;
  const options = patternsFitting(text).map((found) => `${format}({ dateFormat: "${found}" })`);
  const other = options.length === 0 ? withoutPattern.find(([shape]) => shape.test(text)) : undefined;
  if (other !== undefined) return other[1];
  const form = /^\d{8}$/.test(text) ? "the extended form of ISO 8601" : "ISO 8601";
  const problem =
    pattern === undefined ? `it is not in ${form}, such as 2026-12-21` : `it does not match ${pattern}`;
  if (options.length === 0)
    return pattern === undefined ? `${problem}; specify its pattern with ${format}({ dateFormat })` : problem;
  return `${problem}; use ${options.join(" if the day comes first, or ")}${options.length > 1 ? " if the month does" : ""}`;
}

function numberAdvice(meaning: string, ms: string): string {
  return `it may be ${meaning}, which dateFormat cannot read; declare it as "number", and convert it with new Date(${ms})`;
}

function unitAdvice(meaning: string, unit: string): string {
  return `it may be a Unix time in ${meaning}; read it with dateFormat: "epoch_${unit}"`;
}

/** Date notations that no pattern can read, with the advice for each. */
const withoutPattern: readonly (readonly [RegExp, string])[] = [
  [/^\d{5}(?:[.,]\d+)?$/, numberAdvice("a day number of Excel", "Math.round((value - 25569) * 86400000)")],
  [/^-?\d{9,10}$/, unitAdvice("seconds", "seconds")],
  [/^-?\d{12,13}$/, unitAdvice("milliseconds", "millis")],
  [/^-?\d{9,10}\.\d+$/, numberAdvice("a Unix time in seconds", "value * 1000")],
  [/^-?\d{12,13}\.\d+$/, numberAdvice("a Unix time in milliseconds", "value")],
  [/^-?\d{15,16}$/, unitAdvice("microseconds", "micros")],
  [/^-?\d{18,19}$/, unitAdvice("nanoseconds", "nanos")],
  [/^\d{4}-(?:W\d\d(?:-\d)?|\d{3})$/, 'weeks and days of the year cannot be read; declare it as "string"'],
  [
    /^(?:|NaT|NaN|None|null|[+-]?infinity)$/i,
    'it stands for a missing or infinite value, which dateFormat cannot read; declare the field as "string"',
  ],
];

/** Common date patterns, in groups. In a group of two, the first has the day before the month. */
const commonDays: readonly (readonly string[])[] = [
  ...["yyyy", "yy"].flatMap((year) =>
    [..."./-"].map((sign) => [`d${sign}M${sign}${year}`, `M${sign}d${sign}${year}`]),
  ),
  ...[
    "yyyy/M/d",
    "yyyy.M.d",
    "yyyy-M-d",
    "yyyyMMdd",
    "yyyyMMddHHmmss",
    "EEE, d MMM yyyy",
    "d-MMM-yyyy",
    "d-MMM-yy",
    "d MMM yyyy",
    "d MMMM yyyy",
    "MMM d, yyyy",
    "MMMM d, yyyy",
  ].map((day) => [day]),
];
/** Matches the start of any text that one of `commonDays` reads. */
const commonDayStart = /^(?:\d{8}|\d+\W\w+\W\d|[a-z]+(?:,\s\d+|\s\d+,)\s)/i;
const commonTimes: readonly string[] = [
  "",
  " H:mm",
  " H:mm:ss",
  " H:mm:ss.SSS",
  " H:mm:ss XX",
  " h:mm a",
  " h:mm:ss a",
];

/**
 * Returns the common patterns that can read all these texts. If there are two, the first has the day before
 * the month.
 */
export function patternsFitting(...texts: readonly string[]): readonly string[] {
  const fits = (pattern: string): boolean =>
    texts.every((text) => Number.isFinite(DatePattern.of(pattern).read(text)));
  // Compiling all patterns takes longer than reading a sample.
  if (!texts.every((text) => commonDayStart.test(text))) return [];
  for (const time of texts[0]?.includes(":") ? commonTimes.slice(1) : [""]) {
    for (const days of commonDays) {
      const found = days.map((day) => day + time).filter(fits);
      if (found.length > 0) return found;
    }
  }
  return [];
}
