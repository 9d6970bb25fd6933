/** Files within tar and zip archives. */
import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { type CompressionOption, compressionPart } from "./compression.js";
import type { ArchiveSpec, Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

export interface InArchivesOptions extends CompressionOption {
  /** Reading: globs for the paths of the members to read. Default: all, except those with a name that starts with `.`. */
  readonly only?: string | readonly string[];
  /** Reading: an archive with more members is refused. Default 10 million. */
  readonly maxMembers?: number;
  /** Reading: an archive that expands to more bytes is refused. Default: 200 times its size, and at least 1 GiB. */
  readonly maxBytes?: number;
}

export const archiveOptions: OptionNames<InArchivesOptions> = {
  only: ["glob", "include", "filter"],
  maxMembers: ["maxEntries", "maxFiles"],
  maxBytes: ["maxSize"],
  compression: [],
};

/**
 * Reads the members of tar, compressed tar and zip archives as files of `format`. The path of a member is
 * `ARCHIVE!/MEMBER`. With `wholeFiles()`, it also writes tar files: a row is a file, or an array of files that stay together.
 *
 * A glob in `only` that starts with `!` excludes what it matches. A plain tar file has no checksums of its content.
 *
 * Markers such as `_SUCCESS`, and names that start with `.`, are read only if a glob spells out their first character.
 * Unlike in a folder, other names that start with `_` are read.
 *
 * If a name occurs several times, as after `tar -u`, every version is read, with a warning. That check remembers about
 * the first 300,000 names of an archive.
 *
 * A large zip file is divided among up to 64 tasks. A plain tar file is divided if the input has fewer than 16
 * archives, or if you set `--split-size`. It is then scanned once before the job starts. One task reads each compressed
 * tar file.
 *
 * Links are left out. Encrypted and sparse members, zip methods other than deflate, and Parquet or Arrow members over
 * 256 MiB are refused.
 *
 * @throws `INPUT_CORRUPT` for a damaged archive, `LIMIT_EXCEEDED`; `JOB_INVALID` for a format that is not a plain file format.
 * @example
 * inArchives(wholeFiles(), { only: "pages/*.html" })
 */
export function inArchives<T>(format: Reader<T> & Writer, given?: InArchivesOptions): Reader<T> & Writer;
export function inArchives<T>(format: Reader<T>, given?: InArchivesOptions): Reader<T>;
export function inArchives(format: Reader<unknown>, given: InArchivesOptions = {}): Reader<unknown> {
  const { reader, writer } = Object(format) as Partial<Reader<unknown> & Writer>;
  const kind: string | undefined = reader?.kind;
  if (reader === undefined || kind === "source" || kind === "files")
    throw formatInvalid(
      "inArchives: the first argument must be a file format, such as wholeFiles() or csv()",
    );
  if ((reader.table ?? reader.folders ?? reader.archives) !== undefined)
    throw formatInvalid("inArchives cannot be combined with delta(), inFolders() or another inArchives()");
  const only = given.only === undefined ? undefined : [given.only].flat();
  if (only?.length === 0 || only?.some((glob) => typeof glob !== "string" || glob === ""))
    throw formatInvalid('inArchives: only must be one or more globs, such as "**/*.html"');
  const archives: ArchiveSpec = {
    ...(only && { only }),
    ...limitOf("maxMembers", given.maxMembers),
    ...limitOf("maxBytes", given.maxBytes),
  };
  checkOptions("inArchives", given, archiveOptions);
  return {
    reader: { ...reader, archives },
    ...(writer && { writer: { ...writer, archives: {}, ...compressionPart("inArchives", given) } }),
  };
}

function limitOf(name: string, value: number | undefined): ArchiveSpec {
  if (value === undefined) return {};
  if (Number.isSafeInteger(value) && value > 0) return { [name]: value };
  throw formatInvalid(`inArchives: ${name} must be a whole number above 0`);
}
