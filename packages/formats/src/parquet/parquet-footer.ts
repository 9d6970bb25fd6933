/** Reads the metadata that other programs put in a Parquet footer, and renames columns that have the same name. */
import type { FileMetaData, SchemaTree } from "hyparquet";
import { distinctNames } from "../columns/column-names.js";

export function noteOf({ key_value_metadata: notes = [] }: FileMetaData, name: string): string | undefined {
  const found = notes.find(({ key }) => key === name);
  return found === undefined ? undefined : (found.value ?? "");
}

/**
 * Renames the second column called `id` to `id_2`, at any depth, as `csv()` does. Returns whether it has changed the metadata. The
 * chunks of a row group are in the order of the schema's leaves, which is all that tells such columns apart.
 */
export function renameEqualColumns(metadata: FileMetaData, root: SchemaTree): boolean {
  let hasRenamed = false;
  const leafPaths = ({ children }: SchemaTree, path: string[]): string[][] => {
    if (children.length === 0) return [path];
    return distinctNames(children.map(({ element }) => element.name)).flatMap((name, index) => {
      const child = children[index]!;
      hasRenamed ||= child.element.name !== name;
      child.element.name = name;
      return leafPaths(child, [...path, name]);
    });
  };
  const paths = leafPaths(root, []);
  for (const { columns } of hasRenamed ? metadata.row_groups : []) {
    for (const [index, { meta_data }] of columns.entries())
      if (meta_data !== undefined) meta_data.path_in_schema = paths[index] ?? [];
  }
  return hasRenamed;
}

/**
 * Removes the minima and maxima of a file that does not state their order. Parquet leaves their meaning undefined, and some
 * such writers cut a maximum without rounding it up. Fanfold's own files state no order, but use that of the type.
 *
 * @param tail the last bytes of the file
 */
export function dropUnorderedBounds(metadata: FileMetaData, tail: Buffer): void {
  const chunkCount = metadata.row_groups[0]?.columns.length ?? 0;
  if (metadata.created_by === "fanfold" || hasKnownOrders(tail.subarray(0, -8), chunkCount)) return;
  for (const { meta_data } of metadata.row_groups.flatMap(({ columns }) => columns)) {
    delete meta_data?.statistics?.min_value;
    delete meta_data?.statistics?.max_value;
  }
}

/**
 * The library does not return `column_orders`, and decoding a footer twice would be slow. But that list is the last field of
 * an unencrypted footer, and each entry takes three bytes in Thrift: the order of the type (1), or the total order of floats (2).
 */
function hasKnownOrders(footer: Buffer, count: number): boolean {
  const start = footer.length - 1 - 3 * count;
  if (start < 0) return false;
  for (let at = start; at < footer.length - 1; at += 3)
    if (![0x1c0000, 0x2c0000].includes(footer.readUIntBE(at, 3))) return false;
  return true;
}

/** Which values of a file count days in the Julian calendar before 15 October 1582. */
export interface Calendar {
  /** Whether dates and 64-bit timestamps use the Julian calendar. */
  readonly isJulian: boolean;
  readonly isInt96Julian: boolean;
  /** Called with each timestamp, in milliseconds since 1970, that was stored in that calendar. */
  readonly onTime?: (ms: number) => void;
}

/**
 * Returns the calendar of a file. Spark used the Julian calendar before version 3.0, and for INT96 before
 * 3.1. Later versions note in the footer when they use it.
 */
export function calendarOf(metadata: FileMetaData, warn?: (message: string) => void): Calendar {
  const [major = 3, minor = 1] = noteOf(metadata, "org.apache.spark.version")?.split(".").map(Number) ?? [];
  const has = (name: string): boolean => noteOf(metadata, `org.apache.spark.${name}`) !== undefined;
  const zone = noteOf(metadata, "org.apache.spark.timeZone");
  const calendar = {
    isJulian: major < 3 || has("legacyDateTime"),
    isInt96Julian: major < 3 || (major === 3 && minor < 1) || has("legacyINT96"),
  };
  if (warn === undefined || /^(?:(?:Etc\/)?(?:UTC|GMT)|Z)$/.test(zone ?? "")) return calendar;
  const message = `Spark wrote it in its legacy calendar, in ${zone ?? "an unknown time zone"}, so timestamps before 1900 may be minutes off; write it again with spark.sql.parquet.datetimeRebaseModeInWrite and int96RebaseModeInWrite set to CORRECTED`;
  return { ...calendar, onTime: (ms) => (ms < Date.UTC(1900, 0) ? warn(message) : undefined) };
}

/** 15 October 1582, in days since 1970. */
const firstGregorianDay = -141_427;
/** 1 March of the year 0 in the Julian calendar, in days since 1970. */
const julianMarch = -719_470;

/** Returns the day that has the same year, month and day in the Gregorian calendar as `day` has in Spark's legacy calendar. */
export function gregorianDay(day: number): number {
  if (day >= firstGregorianDay) return day;
  // Count years from March, so that the leap day is the last day of its year.
  const year = Math.floor((4 * (day - julianMarch) + 3) / 1461);
  return day + 2 - Math.floor(year / 100) + Math.floor(year / 400);
}

/** Before version 1.2.9, parquet-mr left the header of the dictionary page out of the size of a column chunk (PARQUET-816). */
export function hasShortChunkSizes({ created_by: writer = "" }: FileMetaData): boolean {
  return /^parquet-mr(?:$| \(| version (?:0\.|1\.[01]\.|1\.2\.[0-8]\b))/.test(writer);
}
