/** The option `dateFormat` of `csv()` and `jsonLines()`: patterns with the letters of Unicode TR 35, as in Java and date-fns. */
import { formatInvalid } from "./format.js";
import { type FieldSpec, isDateType } from "./schema.js";

export interface DateOptions {
  /**
   * How dates and timestamps are written if not in ISO 8601: a pattern such as `"dd.MM.yyyy"` or `"M/d/yyyy h:mm a"`, or one for each
   * field, as in `{ day: "dd.MM.yyyy" }`. Times without a zone are in UTC.
   */
  readonly dateFormat?: string | Readonly<Record<string, string>>;
}

/** How a writer spells Dates. */
export interface DateColumns {
  /** For columns that are not listed. */
  readonly dateFormat?: string;
  readonly columns: readonly DateColumn[];
}

export interface DateColumn {
  readonly name: string;
  readonly type?: "date" | "timestamp";
  readonly dateFormat?: string;
}

const units = {
  yyyy: "year",
  yy: "year",
  MMMM: "month",
  MMM: "month",
  MM: "month",
  M: "month",
  dd: "day",
  d: "day",
  HH: "hour",
  H: "hour",
  hh: "hour",
  h: "hour",
  a: "half of the day",
  mm: "minute",
  ss: "second",
  SSS: "fraction",
  XXX: "zone",
  XX: "zone",
} as const;

export type DateToken = keyof typeof units;
export type DatePart = { readonly token: DateToken } | { readonly text: string };

/** Day.js and Moment write years and days in capitals. */
const otherSpellings: Readonly<Record<string, DateToken>> = {
  YYYY: "yyyy",
  YY: "yy",
  DD: "dd",
  D: "d",
  A: "a",
};

/** Splits a pattern into tokens and literal text. */
export function dateParts(pattern: string): readonly DatePart[] {
  return Array.from(pattern.matchAll(/'([^']*)'|([A-Za-z])\2*|./gs), ([found, quoted]) => {
    if (quoted !== undefined) return { text: quoted || "'" };
    const token = otherSpellings[found] ?? found;
    return Object.hasOwn(units, token) ? { token: token as DateToken } : { text: found };
  });
}

function problemOf(pattern: unknown): string | undefined {
  if (typeof pattern !== "string") return "must be a pattern, or an object with one for each field";
  const shown = JSON.stringify(pattern);
  const words = pattern.replaceAll(/'[^']*'/g, " ").match(/([A-Za-z])\1*|[%']/g) ?? [];
  const unknown = words.find((word) => word !== "T" && !Object.hasOwn(units, otherSpellings[word] ?? word));
  if (unknown !== undefined)
    return `${shown} has "${unknown}", which is not one of ${Object.keys(units).join(", ")}; put other letters in single quotes`;
  const tokens = dateParts(pattern).flatMap((part) => ("token" in part ? part.token : []));
  const found: readonly string[] = tokens.map((token) => units[token]);
  const lacking = ["year", "month", "day"].find((unit) => !found.includes(unit));
  const repeated = found.find((unit, index) => found.indexOf(unit) < index);
  const hint = " (MM is the month, mm the minute)";
  if (lacking !== undefined) return `${shown} has no ${lacking}${lacking === "month" ? hint : ""}`;
  if (repeated !== undefined) return `${shown} has the ${repeated} twice${repeated === "month" ? hint : ""}`;
  if (tokens.includes("a") !== (tokens.includes("h") || tokens.includes("hh")))
    return `${shown} needs both h and a for a 12-hour clock, or H alone for a 24-hour clock`;
  return undefined;
}

export interface DatedFields {
  /** The reader's fields, with their patterns. */
  readonly fields: readonly FieldSpec[] | undefined;
  /** Absent unless the job mentions dates, because a writer's spec is part of the digest of stored plans. */
  readonly dates: DateColumns | undefined;
  readonly warnings: readonly string[];
}

/** Applies `dateFormat` to the declared fields. @throws `JOB_INVALID` */
export function datedFields(
  owner: string,
  fields: readonly FieldSpec[] | undefined,
  { dateFormat }: DateOptions,
): DatedFields {
  const isByField = typeof dateFormat === "object" && dateFormat !== null;
  const patterns = new Map(isByField ? Object.entries(dateFormat) : []);
  const general = isByField || dateFormat === undefined ? {} : { dateFormat };
  const formatOf = (name: string): Pick<DateColumn, "dateFormat"> =>
    patterns.has(name) ? { dateFormat: patterns.get(name)! } : general;
  const declared = (fields ?? []).flatMap(({ name, type }) => (isDateType(type) ? { name, type } : []));
  const others = [...patterns.keys()].filter((name) => !declared.some((field) => field.name === name));
  const problem =
    [...Object.values(general), ...patterns.values()].map(problemOf).find((found) => found !== undefined) ??
    (fields !== undefined && others.length > 0
      ? `names "${others[0]}", which is not declared as "date" or "timestamp"`
      : undefined);
  if (problem !== undefined) {
    const message = `${owner}: dateFormat ${problem}`;
    if (declared.length > 0) throw formatInvalid(message);
    // Released versions ignore a property of this name, and their jobs must keep working.
    return { fields, dates: undefined, warnings: [`${message}. It is ignored.`] };
  }
  const columns = [...declared, ...others.map((name) => ({ name }))].map((column) => ({
    ...column,
    ...formatOf(column.name),
  }));
  return {
    fields: fields?.map((field) => (isDateType(field.type) ? { ...field, ...formatOf(field.name) } : field)),
    dates: columns.length === 0 && dateFormat === undefined ? undefined : { ...general, columns },
    warnings: [],
  };
}
