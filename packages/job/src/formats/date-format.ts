/** The option `dateFormat` of `csv()` and `jsonLines()`: patterns with the letters of Unicode TR 35, as in Java and date-fns. */

import { type ExactTimeType, type ExactType, isDecimalType, isExactTime } from "./exact-types.js";
import { formatInvalid } from "./format-invalid.js";
import { leavesOf, withLeaves } from "./nested-values.js";
import { type ColumnSpec, type FieldSpec, isDateType, type NestedSpec } from "./schema.js";
import { checkTimeZone } from "./zone-offsets.js";

export interface DateOptions {
  /**
   * How dates and timestamps are written if not in ISO 8601: a pattern such as `"dd.MM.yyyy"` or `"M/d/yyyy h:mm a"`, or one for each
   * field, as in `{ day: "dd.MM.yyyy" }`. Readers also take `"epoch_seconds"`, `"epoch_millis"`, `"epoch_micros"` and `"epoch_nanos"`
   * for integers that count from 1970, and `"epoch_days"`. If one of these is given for all fields, a `"date"` counts days.
   */
  readonly dateFormat?: string | Readonly<Record<string, string>>;
  /**
   * The zone of times that have no offset, such as `"Europe/Berlin"`. Default: UTC. A time that occurs twice or never has the offset from
   * before that change of the clocks, as in Temporal. It does not apply to days, or to the names of partition folders.
   * Writers use it for the cells of a workbook, and for a `dateFormat` without an offset.
   */
  readonly timeZone?: string;
}

/** How a writer formats Dates and the values of exact types. */
export interface DateColumns {
  /** The pattern for columns that are not listed. */
  readonly dateFormat?: string;
  /** The zone of the times that are written without an offset. */
  readonly timeZone?: string;
  readonly columns: readonly DateColumn[];
}

export interface DateColumn {
  readonly name: string;
  readonly type?: "date" | "timestamp" | ExactType;
  readonly dateFormat?: string;
  readonly nested?: NestedSpec;
  /** Set for a type that the plan has inferred. A table that the job updates may have it in another form. */
  readonly isPlanned?: true;
  /** Set for a guessed type, and for planned days. A value that has outgrown it is written as if it had none. */
  readonly isMinimum?: true;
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
  m: "minute",
  ss: "second",
  s: "second",
  SSS: "fraction",
  XXX: "zone",
  XX: "zone",
  EEEE: "weekday",
  EEE: "weekday",
} as const;

export type DateToken = keyof typeof units;
export type DatePart = { readonly token: DateToken; readonly letters: number } | { readonly text: string };

/** TR 35 has several spellings for some parts, and Day.js and Moment write years and days in capitals. */
const otherSpellings: readonly (readonly [RegExp, DateToken])[] = [
  [/^(?:YYYY|uuuu|y|u)$/, "yyyy"],
  [/^(?:YY|uu)$/, "yy"],
  [/^DD$/, "dd"],
  [/^D$/, "d"],
  [/^A$/, "a"],
  [/^S{1,9}$/, "SSS"],
  [/^(?:Z{1,3}|X|xx?)$/, "XX"],
  [/^(?:Z{5}|xxx)$/, "XXX"],
  [/^EE?$/, "EEE"],
];

function tokenOf(word: string): DateToken | undefined {
  if (Object.hasOwn(units, word)) return word as DateToken;
  return otherSpellings.find(([spelling]) => spelling.test(word))?.[1];
}

/** Splits a pattern into tokens and literal text. Two single quotes stand for one, also within quotes. */
export function dateParts(pattern: string): readonly DatePart[] {
  return Array.from(pattern.matchAll(/''|'((?:[^']|'')*)'|([A-Za-z])\2*|./gs), ([found, quoted]) => {
    if (found === "''") return { text: "'" };
    if (quoted !== undefined) return { text: quoted.replaceAll("''", "'") };
    const token = tokenOf(found);
    return token === undefined ? { text: found } : { token, letters: found.length };
  });
}

/** Maps the strftime directives of Python, R and DuckDB to TR 35 patterns. */
const directives: Readonly<Record<string, string>> = {
  ...{ Y: "yyyy", y: "yy", m: "MM", "-m": "M", b: "MMM", B: "MMMM", d: "dd", "-d": "d", e: "d" },
  ...{ H: "HH", "-H": "H", I: "hh", "-I": "h", p: "a", M: "mm", S: "ss", f: "SSSSSS", g: "SSS" },
  ...{ z: "XX", ":z": "XXX", a: "EEE", A: "EEEE", F: "yyyy-MM-dd", T: "HH:mm:ss", R: "HH:mm", D: "MM/dd/yy" },
};

/**
 * Suggested replacements for tokens of other pattern languages. They cannot be accepted, because they mean
 * something different in TR 35.
 */
const nearest: Readonly<Record<string, string>> = {
  ...{ ddd: "EEE", dddd: "EEEE", tt: "a", fff: "SSS", ffffff: "SSSSSS", LLL: "MMM", LLLL: "MMMM" },
  ...{ z: "XXX", zz: "XXX", zzz: "XXX", K: "XXX" },
};

function unknownWord(pattern: string): string | undefined {
  const words = pattern.replaceAll(/'[^']*'/g, " ").match(/([A-Za-z])\1*|[%']/g) ?? [];
  return words.find((word) => word !== "T" && tokenOf(word) === undefined);
}

function unknownAdvice(pattern: string, word: string): string {
  const equivalent = pattern.includes("%")
    ? pattern.replaceAll(/%([-:]?[A-Za-z])|([A-Za-z]+)/g, (found, name, text) =>
        text === undefined ? (directives[name] ?? found) : `'${text}'`,
      )
    : pattern.replaceAll(/'[^']*'|([A-Za-z])\1*/g, (found) => nearest[found] ?? found);
  if (unknownWord(equivalent) === undefined && problemOf(equivalent) === undefined)
    return `use ${JSON.stringify(equivalent)}`;
  return word === "%" ? "directives of strftime are not supported" : "put other letters in single quotes";
}

function problemOf(pattern: unknown): string | undefined {
  if (typeof pattern !== "string") return "must be a pattern, or an object with one for each field";
  const shown = JSON.stringify(pattern);
  if (/^(?:epoch|unix)/i.test(pattern)) return `${shown} is not one of ${[...epochUnits.keys()].join(", ")}`;
  const unknown = unknownWord(pattern);
  if (unknown !== undefined)
    return `${shown} has "${unknown}", which is not one of ${Object.keys(units).join(", ")}; ${unknownAdvice(pattern, unknown)}`;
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
}

function isTime(type: string): type is "date" | "timestamp" | ExactTimeType {
  return isDateType(type) || isExactTime(type);
}

/** The nanoseconds per unit of each `dateFormat` that reads integers. */
export const epochUnits: ReadonlyMap<unknown, bigint> = new Map([
  ["epoch_days", 86_400_000_000_000n],
  ["epoch_seconds", 1_000_000_000n],
  ["epoch_millis", 1_000_000n],
  ["epoch_micros", 1000n],
  ["epoch_nanos", 1n],
]);

/** Applies `dateFormat` and `timeZone` to the declared fields. @throws `JOB_INVALID` */
export function datedFields(
  owner: string,
  fields: readonly FieldSpec[] | undefined,
  options: DateOptions,
): DatedFields {
  const { dateFormat, ...others } = options;
  const named = typeof dateFormat === "object" && dateFormat !== null ? Object.entries(dateFormat) : [];
  const counted = new Map(named.filter(([, format]) => epochUnits.has(format)));
  const general = epochUnits.has(dateFormat) ? (dateFormat as string) : undefined;
  if (general === undefined && counted.size === 0) return withPatterns(owner, fields, options);
  const times = (fields ?? []).flatMap(leavesOf).flatMap(({ name, type }) => (isTime(type) ? name : []));
  const unknown = [...counted.keys()].find((name) => !times.includes(name));
  if (unknown !== undefined || times.length === 0) {
    const problem = unknown === undefined ? "applies to no field" : `names "${unknown}"`;
    const known =
      times.length === 0
        ? 'Declare one as "date" or "timestamp"'
        : `The fields of days and times are ${times.join(", ")}`;
    throw formatInvalid(`${owner}: dateFormat ${problem}. ${known}.`);
  }
  // Writers get only the patterns, and use ISO 8601 for the other fields.
  const patterns = Object.fromEntries(named.filter(([name]) => !counted.has(name)));
  const dated = withPatterns(owner, fields, { ...others, dateFormat: patterns });
  const withUnit = (leaf: ColumnSpec): ColumnSpec => {
    const unit = counted.get(leaf.name) ?? (general && (leaf.type === "date" ? "epoch_days" : general));
    return unit !== undefined && isTime(leaf.type) ? Object.assign({ dateFormat: unit }, leaf) : leaf;
  };
  return { ...dated, fields: dated.fields!.map((field) => withLeaves(field, withUnit) as FieldSpec) };
}

function withPatterns(
  owner: string,
  fields: readonly FieldSpec[] | undefined,
  { dateFormat, timeZone }: DateOptions,
): DatedFields {
  checkTimeZone(owner, timeZone);
  const zone = timeZone === undefined ? {} : { timeZone };
  const zoned = (field: FieldSpec): FieldSpec =>
    withLeaves(field, (leaf) => (isTime(leaf.type) ? { ...leaf, ...zone } : leaf)) as FieldSpec;
  const isByField = typeof dateFormat === "object" && dateFormat !== null;
  const patterns = new Map(isByField ? Object.entries(dateFormat) : []);
  const general = isByField || dateFormat === undefined ? {} : { dateFormat };
  const formatOf = (name: string): Pick<DateColumn, "dateFormat"> =>
    patterns.has(name) ? { dateFormat: patterns.get(name)! } : general;
  const declared = (fields ?? []).flatMap(({ name, type }) => (isTime(type) ? { name, type } : []));
  const decimals = (fields ?? []).flatMap(({ name, type }) => (isDecimalType(type) ? { name, type } : []));
  const others = [...patterns.keys()].filter((name) => !declared.some((field) => field.name === name));
  const problem =
    [...Object.values(general), ...patterns.values()].map(problemOf).find((found) => found !== undefined) ??
    (fields !== undefined && others.length > 0
      ? `names "${others[0]}", which is not declared as "date" or "timestamp"`
      : undefined);
  if (problem !== undefined) throw formatInvalid(`${owner}: dateFormat ${problem}`);
  const mayHoldTimes = ({ type, nested }: FieldSpec): boolean =>
    isTime(type) || /^(?:any|json)$/.test(type) || nested !== undefined;
  if ("dateFormat" in general && fields?.some(mayHoldTimes) === false)
    throw formatInvalid(`${owner}: dateFormat applies to no field. Declare one as "date" or "timestamp".`);
  const nestings = (fields ?? []).flatMap(({ name, nested }) => (nested ? { name, nested } : []));
  const columns = [...declared, ...decimals, ...nestings, ...others.map((name) => ({ name }))].map(
    (column) => ({
      ...column,
      ...formatOf(column.name),
    }),
  );
  const isShared = declared.length > 1 && /[yYu].*[dD].*M/.test(general.dateFormat ?? "");
  const sharing = isShared ? ({ sharesDateFormat: true } as const) : {};
  return {
    fields: fields?.map((field) =>
      zoned(isTime(field.type) ? { ...field, ...formatOf(field.name), ...sharing } : field),
    ),
    dates:
      columns.length === 0 && (dateFormat ?? timeZone) === undefined
        ? undefined
        : { ...general, ...zone, columns },
  };
}
