/** Values of the fields that text formats declare as `"date"` or `"timestamp"`. Nothing is guessed: a text is in ISO 8601 or fits `dateFormat`. */
import type { FieldSpec } from "@fanfold/job";
import { DatePattern, readIso } from "./date-pattern.js";
import { msPerDay } from "./whole-days.js";

/** Returns undefined for a text that is not a value of the field; `dateAdvice` says why. */
export function dateValue(text: string, field: FieldSpec): Date | undefined {
  const time = timeIn(text, field);
  if (time === undefined || Number.isNaN(time)) return undefined;
  return field.type === "date" && time % msPerDay !== 0 ? undefined : new Date(time);
}

/** ISO 8601 is read beside a pattern, so that one pattern serves a table whose other columns have none. */
function timeIn(text: string, { dateFormat }: FieldSpec): number | undefined {
  return (dateFormat === undefined ? undefined : DatePattern.of(dateFormat).read(text)) ?? readIso(text);
}

/** Says what to do about a text that `dateValue` refuses. `format` is the function that takes the options. */
export function dateAdvice(text: string, field: FieldSpec, format: string): string {
  const time = timeIn(text, field);
  const pattern =
    field.dateFormat === undefined ? undefined : `dateFormat ${JSON.stringify(field.dateFormat)}`;
  if (Number.isNaN(time))
    return `there is no such day or time${pattern === undefined ? "" : ` with ${pattern}`}`;
  if (time !== undefined) return 'it is not midnight in UTC: declare it as "timestamp"';
  const options = patternsFitting(text).map((found) => `${format}({ dateFormat: "${found}" })`);
  const problem =
    pattern === undefined ? "it is not in ISO 8601, such as 2026-12-21" : `it does not match ${pattern}`;
  if (options.length === 0)
    return pattern === undefined ? `${problem}; specify its pattern with ${format}({ dateFormat })` : problem;
  return `${problem}; use ${options.join(" if the day comes first, or ")}${options.length > 1 ? " if the month does" : ""}`;
}

/** Common spellings. Within each group, the day comes first, then the month does. */
const commonDays: readonly (readonly string[])[] = [
  ...["yyyy", "yy"].flatMap((year) =>
    [..."./-"].map((sign) => [`d${sign}M${sign}${year}`, `M${sign}d${sign}${year}`]),
  ),
  ...[
    "yyyy/M/d",
    "yyyy.M.d",
    "yyyy-M-d",
    "yyyyMMdd",
    "d-MMM-yyyy",
    "d-MMM-yy",
    "d MMM yyyy",
    "d MMMM yyyy",
    "MMM d, yyyy",
    "MMMM d, yyyy",
  ].map((day) => [day]),
];
const commonTimes: readonly string[] = ["", " H:mm", " H:mm:ss", " H:mm:ss.SSS", " h:mm a", " h:mm:ss a"];

function patternsFitting(text: string): readonly string[] {
  const fits = (pattern: string): boolean => Number.isFinite(DatePattern.of(pattern).read(text));
  for (const time of commonTimes) {
    for (const days of commonDays) {
      const found = days.map((day) => day + time).filter(fits);
      if (found.length > 0) return found;
    }
  }
  return [];
}
