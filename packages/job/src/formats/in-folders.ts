/** Partitioned tables in the layout of Hive, Spark and DuckDB: `date=2026-12-21/country=de/`. */

import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { asDate, type TemporalTime } from "../values/temporal.js";
import type { FolderSpec, FolderValue, Reader, Writer } from "./format.js";
import { readerFacts } from "./format-facts.js";
import { formatInvalid } from "./format-invalid.js";

export interface InFoldersOptions<N extends string> {
  /** Reading: the folders to read, by column. Files in other folders are not opened. */
  readonly only?: Readonly<Partial<Record<N, readonly (FolderValue | bigint | Date | TemporalTime)[]>>>;
  /**
   * Reading: partition values that mean null, in addition to Hive's default partition name. By default, `NULL` (which
   * DuckDB writes) means null, except in a column that is declared as `"string"`, and in text columns of files named `part-…`.
   */
  readonly nulls?: readonly string[];
}

const options: OptionNames<InFoldersOptions<string>> = { only: ["where", "filter"], nulls: [] };
const namesMax = 16;

/**
 * Reads or writes a table that is partitioned into folders by some of its columns. Reading takes these columns from
 * the folder names, as text unless `format` declares their types. Writing puts each row in its folder and omits these
 * columns from the files.
 *
 * @throws `RECORD_MALFORMED` for a file that is not in such a folder, `VALUE_UNSUPPORTED` for a row without fields; `JOB_INVALID` for a format
 * without columns, or a value in `only` that cannot name a folder.
 * @example
 * inFolders(["date", "country"], csv(), { only: { date: ["2026-12-21"] } })
 */
export function inFolders<const N extends string, F extends Writer | (Reader<unknown> & Partial<Writer>)>(
  names: readonly N[],
  format: F,
  given: InFoldersOptions<N> = {},
): F {
  const { only, nulls } = given;
  // A format that takes `types` has a reader too, although its type hides it. Any other is refused below.
  const { reader, writer } = format as Reader<unknown> & Partial<Writer>;
  checkFolderNames("inFolders", names);
  if (reader?.table !== undefined)
    throw formatInvalid(
      `inFolders: ${reader.table.kind}() finds its partitions itself; to write them, use its option partitionBy`,
    );
  if (reader?.archives !== undefined) throw formatInvalid("inFolders cannot be combined with inArchives()");
  const kinds = Object.entries(readerFacts).flatMap(([kind, { hasColumns }]) => (hasColumns ? kind : []));
  if (![reader, writer].every((spec) => kinds.includes(spec?.kind ?? ""))) {
    throw formatInvalid(
      `inFolders: the format must be ${kinds.slice(0, -1).join("(), ")}() or ${kinds.at(-1)}()`,
    );
  }
  const declared = "fields" in reader && reader.kind !== "splitFields" ? (reader.fields ?? []) : [];
  const nested = declared.find(
    (field) => field.nested !== undefined && names.some((name) => name === field.name),
  );
  if (nested !== undefined)
    throw formatInvalid(`inFolders: "${nested.name}" is nested, so it cannot name a folder`);
  const unknown = Object.keys(only ?? {}).find((name) => !names.some((known) => known === name));
  if (unknown !== undefined)
    throw formatInvalid(`inFolders: the "only" option has "${unknown}", which is not a partition column`);
  const chosen = Object.entries(only ?? {}).map(
    ([name, values]) => [name, chosenValues(name, values)] as const,
  );
  if (nulls !== undefined && !(Array.isArray(nulls) && nulls.every((text) => typeof text === "string")))
    throw formatInvalid("inFolders: nulls must be an array of strings");
  const folders: FolderSpec = {
    names,
    ...(only === undefined ? {} : { only: Object.fromEntries(chosen) }),
    ...(nulls === undefined ? {} : { nulls }),
  };
  checkOptions("inFolders", given, options);
  return {
    ...format,
    reader: { ...reader, folders },
    ...(writer && { writer: { ...writer, folders: { names } } }),
  };
}

/**
 * Validates the values that `only` lists for a column. A reader's options are sent as JSON, so a value that
 * JSON cannot hold is converted to the text that it has in a folder's name (see `folderName` in `formats`).
 */
function chosenValues(column: string, values: unknown): readonly FolderValue[] {
  if (!Array.isArray(values))
    throw formatInvalid('inFolders: the "only" option must have an array of values for each column');
  return Array.from(values, (value: unknown, index) => {
    if (value === null || typeof value === "boolean") return value;
    if (typeof value === "string" && !/\p{Surrogate}/u.test(value)) return value;
    if (typeof value === "number" && Number.isFinite(value)) return Object.is(value, -0) ? 0 : value;
    if (typeof value === "bigint" && Number.isSafeInteger(Number(value))) return Number(value);
    if (typeof value === "number" || typeof value === "bigint") return String(value);
    const date = asDate(value);
    if (date !== undefined && !Number.isNaN(date.getTime()))
      return date.toISOString().replace("T00:00:00.000Z", "");
    throw formatInvalid(
      `inFolders: only.${column}[${index}] cannot be used in a folder name; use well-formed text, a number, a boolean, a valid Date or null`,
    );
  });
}

export function areFolderNames(names: readonly string[]): boolean {
  const isRight = (name: unknown): boolean => typeof name === "string" && /^[^._/\0][^/\0]*$/.test(name);
  return Array.isArray(names) && names.length >= 1 && names.length <= namesMax && names.every(isRight);
}

export function checkFolderNames(owner: string, names: readonly string[]): void {
  if (!areFolderNames(names)) {
    throw formatInvalid(
      `${owner}: specify 1 to ${namesMax} columns, whose names must not begin with "." or "_"`,
    );
  }
  if (new Set(names).size < names.length)
    throw formatInvalid(`${owner}: each column can be listed only once`);
}
