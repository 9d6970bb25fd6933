/** Formats and parses the names of partition folders, such as `country=de`, as Hive and Spark write them. */
import { isUtf8 } from "node:buffer";
import {
  asDate,
  Decimal,
  dateOfMoment,
  FanfoldError,
  type FolderSpec,
  type FolderValue,
  type IsoSyntax,
  parseIso,
  timeOf,
} from "@fanfold/job";
import { msPerDay } from "../values/whole-days.js";

/** Hive's folder name for a null value. */
export const nullName = "__HIVE_DEFAULT_PARTITION__";
/**
 * The characters that Hive escapes (`FileUtils.escapePathName`). All are ASCII, because DuckDB and pyarrow
 * read an escape as one byte of UTF-8.
 */
const escaped = /[^ -~\P{ASCII}]|["#%'*/:=?\\{[\]^]/gu;
/** The characters that Windows forbids in a file name. */
const refusedByWindows = /[<>|]|[. ]$/g;
const folderSyntax: IsoSyntax = {
  longYears: "signed",
  dayDigitsMin: 1,
  basicForm: "date",
  timeSeparators: "T ",
  requiresSeconds: false,
  decimalMarks: ".",
  fractionDigitsMax: Number.POSITIVE_INFINITY,
  zones: /^ ?(?:Z|[+-]\d\d(?::?\d\d)?)?$/,
};

/** @throws `VALUE_UNSUPPORTED` for a value that cannot be written as a folder name */
export function folderName(column: string, value: unknown, isTimestamp = false): string {
  const text = valueText(column, value, isTimestamp);
  const name = `${column.replaceAll(escaped, escapeOf)}=${text.replaceAll(escaped, escapeOf)}`;
  return process.platform === "win32" ? name.replaceAll(refusedByWindows, escapeOf) : name;
}

function escapeOf(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
}

function valueText(column: string, value: unknown, isTimestamp: boolean): string {
  // As in Hive, an empty string counts as null.
  if (value === null || value === undefined || value === "") return nullName;
  if (typeof value === "string" && value.isWellFormed()) return value;
  if (
    typeof value === "number" ||
    typeof value === "bigint" ||
    typeof value === "boolean" ||
    value instanceof Decimal
  )
    return String(value);
  const date = asDate(value);
  if (date !== undefined && !Number.isNaN(date.getTime())) {
    // Spark accepts only this format for a timestamp.
    const time = date
      .toISOString()
      .replace("T", " ")
      .replace(/(?:\.000)?Z$/, "");
    return isTimestamp ? time : time.replace(/ 00:00:00$/, "");
  }
  const kind =
    typeof value === "string" ? "a string with a lone surrogate" : `a value of type ${typeof value}`;
  throw new FanfoldError(
    "VALUE_UNSUPPORTED",
    `inFolders: a folder name cannot be made from ${kind}, in the column "${column}"`,
  );
}

/** Returns the partition values in a path, by column. The folder for missing values gives null. */
export function folderValues(path: string): ReadonlyMap<string, string | null> {
  const folders = foldersOf(path);
  return new Map(
    folders.flatMap((name) => {
      const at = name.indexOf("=");
      const value = unescaped(name.slice(at + 1));
      return at < 1 ? [] : [[unescaped(name.slice(0, at)), value === nullName ? null : value] as const];
    }),
  );
}

/** Returns the names of the folders that lead to a file. */
export function foldersOf(path: string): string[] {
  return path.split(process.platform === "win32" ? /[/\\]/ : "/").slice(0, -1);
}

/**
 * Decodes `%XX` escapes and leaves other text alone. DuckDB also escapes the UTF-8 bytes of non-ASCII
 * characters.
 */
function unescaped(text: string): string {
  return text.replaceAll(/(?:%[0-9a-f]{2})+/gi, (escapes) => {
    const bytes = Buffer.from(escapes.replaceAll("%", ""), "hex");
    return bytes.toString(isUtf8(bytes) ? "utf8" : "latin1");
  });
}

/** Returns a test of whether a file should be read, judging only by its folders. */
export function folderChoice(
  { only = {} }: FolderSpec,
  nullsOf: (column: string) => readonly string[] = () => [],
): (path: string) => boolean {
  const tests = Object.entries(only).map(
    ([column, wanted]) => [column, valueChoice(wanted, nullsOf(column))] as const,
  );
  return (path) => {
    const values = folderValues(path);
    return tests.every(([column, isWanted]) => !values.has(column) || isWanted(values.get(column)!));
  };
}

/**
 * Returns a test for a folder's value that tolerates other programs' spellings, such as `month=01`,
 * `paid=True` and `hour=2026-12-21 10:00:00`.
 */
function valueChoice(
  wanted: readonly FolderValue[],
  nulls: readonly string[],
): (text: string | null) => boolean {
  const values = new Set(wanted);
  const texts = wanted.filter((each) => typeof each === "string");
  const times = new Set(texts.flatMap((text) => folderTimeKey(text) ?? []));
  return (text) => {
    if (text === null || nulls.includes(text)) return values.has(null) || values.has("");
    if (text !== "" && values.has(text)) return true;
    if (/^t(?:rue)?$/i.test(text)) return values.has(true);
    if (/^f(?:alse)?$/i.test(text)) return values.has(false);
    return (
      (text.trim() !== "" && values.has(Number(text))) ||
      (times.size > 0 && times.has(folderTimeKey(text) ?? ""))
    );
  };
}

/**
 * Parses the date or time in a folder's name. A time without a zone is UTC. Returns an
 * invalid Date for any other text, and for a day that does not exist.
 */
export function folderDate(text: string): Date {
  const moment = parseIso(text, folderSyntax);
  if (moment === undefined) return new Date(Number.NaN);
  const { hour, minute, second, fraction } = moment;
  // ISO 8601 allows 24:00 for the end of a day.
  const isEndOfDay = hour === 24 && minute + second + Number(fraction ?? 0) === 0;
  return isEndOfDay ? new Date(timeOf({ ...moment, hour: 0 }) + msPerDay) : dateOfMoment(moment);
}

/** Returns a text that is equal for all spellings of a folder's time. */
export function folderTimeKey(text: string): string | undefined {
  return folderDate(text).toJSON() ?? undefined;
}
