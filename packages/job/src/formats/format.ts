/**
 * Describes readers and writers as plain data. This package only names a format, and `formats` implements it. A
 * reader's type parameter is the record that `map` receives.
 */

import { FanfoldError } from "../errors/fanfold-error.js";
import type { Warn } from "../warning-list.js";
import type { CompressionOption } from "./compression.js";
import type { CsvReaderSpec, CsvWriterSpec, NullMarks } from "./csv-spec.js";
import type { DateColumns } from "./date-format.js";
import type { CombineRules } from "./merge-options.js";
import type { MessageFormat } from "./messages.js";
import type { ColumnSpec, FieldSpec } from "./schema.js";

declare const recordType: unique symbol;

/** A file format that can be read. `Record` is the type of its records, and exists only at compile time. */
export interface Reader<Record> {
  readonly reader: ReaderSpec;
  readonly [recordType]?: Record;
}

/** An input other than files, such as a database table. */
export interface Source<Record> {
  readonly reader: SourceSpec;
  readonly [recordType]?: Record;
}

/** How a job's output files are written. */
export interface Writer {
  readonly writer: WriterSpec;
}

/**
 * Any name that `TextDecoder` accepts; `latin1` means Windows-1252. `binary` maps each byte to the code point
 * of the same value.
 */
export type TextEncoding = "utf-8" | "latin1" | "windows-1252" | (string & Record<never, never>);

export interface TextDecoding {
  readonly encoding: TextEncoding;
  readonly invalid: "error" | "replace";
  /** Set if a lone `\r` never ends a line. */
  readonly lineEnd?: "\n";
}

/**
 * The specs of text readers. Specs stored by earlier versions may lack the decoding options, which then
 * default to strict UTF-8.
 */
export type TextReaderSpec = Partial<TextDecoding> &
  (
    | { readonly kind: "textLines" }
    | { readonly kind: "wholeFiles"; readonly as?: "bytes" }
    | {
        readonly kind: "words";
        /** If absent, words are separated by whitespace. */
        readonly pattern?: { readonly source: string; readonly flags: string };
      }
    | {
        readonly kind: "splitFields";
        readonly delimiter: string;
        readonly fields: readonly number[];
        /** Whether fields hold the escapes of `tsv()`. */
        readonly hasEscapes?: boolean;
      }
    | {
        readonly kind: "jsonLines";
        readonly fields?: readonly FieldSpec[];
        /** Each top-level value is a record, even if the file is a single array. */
        readonly lines?: true;
        /** The keys that lead to the array of records in each document. */
        readonly at?: readonly string[];
        readonly longNumbers?: "round";
      }
    | CsvReaderSpec
  );

/**
 * A custom format. In the log and in messages, its functions are omitted; tasks get them from the job's code.
 */
export interface OwnReaderSpec {
  readonly kind: "own";
  readonly name: string;
  readonly read?: (file: FileBytes) => Iterable<unknown> | AsyncIterable<unknown>;
}

/** An input other than files. In the log and in messages, its functions are omitted. */
export interface SourceSpec {
  readonly kind: "source";
  readonly name: string;
  /** Set if the source's records are plain data, so that a pipeline can store them and need not read them twice. */
  readonly isPlain?: true;
  /** Set if the order of the records means nothing, as in a table of a database. */
  readonly isUnordered?: true;
  /** Set in place of `splits` and `read` if the source writes all its records to one file, which is then read like any other. */
  readonly file?: {
    readonly reader: ParquetSpec;
    readonly write?: (path: string, context: SourceFileContext) => Promise<void>;
  };
  readonly splits?: (context: SplitsContext) => Iterable<unknown> | Promise<Iterable<unknown>>;
  /** Set if the source can be read in intervals. */
  readonly position?: (context: SplitsContext) => unknown;
  readonly waiting?: (context: SplitsContext) => number | Promise<number>;
  /** Set by `newRows`. */
  readonly newRows?: object;
  /** Set in place of `read` if the records are messages. */
  readonly messages?: MessageFormat;
  readonly read?: (split: unknown, context: SourceContext) => Iterable<unknown> | AsyncIterable<unknown>;
  readonly version?: (split: unknown, context: SourceContext) => string | Promise<string>;
}

/** The information about the run that a source's functions receive. */
export interface SourceContext {
  /** Parameters of the run, as `map` gets them. */
  readonly params: unknown;
  /** The target size of a split in bytes, if the user has set one (`--split-size`). */
  readonly splitBytes?: number | undefined;
}

/** The context in which a source is listed. */
export interface SplitsContext extends SourceContext {
  /** The positions of a run of `newRows()`. */
  readonly since?: unknown;
  readonly until?: unknown;
  /** Set for a source of messages. */
  readonly warn?: Warn;
}

/** The context of a source that writes all its records to one file. */
export interface SourceFileContext extends SourceContext {
  /** The worker's limit on threads, if it has one. `memoryBytes` is its limit on memory. */
  readonly threads?: number | undefined;
  readonly memoryBytes?: number | undefined;
  /** Set if the source runs in a program that may abort it. */
  readonly signal?: { readonly aborted: boolean } | undefined;
  /** Adds a line to the job's log. */
  readonly onProgress?: ((message: string) => void) | undefined;
}

export interface OwnWriterSpec {
  readonly kind: "own";
  readonly name: string;
  readonly extension: string;
  readonly head: string;
  readonly tail: string;
  readonly write: (value: unknown, key: unknown) => string | Uint8Array;
}

export interface ArrowSpec {
  readonly kind: "arrow";
  /** If absent, all columns of the file are read, or all fields of the first rows are written. */
  readonly fields?: readonly ColumnSpec[];
  readonly planned?: readonly ColumnSpec[];
  readonly compression?: "lz4" | "zstd";
  readonly isStream?: true;
}

export interface AvroSpec {
  readonly kind: "avro";
  /** If absent, all fields of the file's schema are read. */
  readonly fields?: readonly ColumnSpec[];
}

/** The options of `xlsx()` as plain data. */
export interface XlsxSpec {
  readonly kind: "xlsx";
  readonly sheet?: string | number;
  readonly header?: true | readonly string[];
  readonly skip?: number;
  readonly nulls?: NullMarks;
  readonly totals?: "drop" | "keep";
  readonly maxBytes?: number;
  readonly fields?: readonly FieldSpec[];
  /** The zone of the times in cells. Default: UTC. */
  readonly timeZone?: string;
}

export interface ParquetSpec {
  readonly kind: "parquet";
  /** If absent, all columns of the file are read, or all fields of the first rows are written. */
  readonly fields?: readonly ColumnSpec[];
  /** For a writer without `fields`: the option `types`, to which a pipeline adds the types that its plan knows. The rows still decide which columns there are. */
  readonly planned?: readonly ColumnSpec[];
}

/** The content of one whole input file, decompressed. */
export interface FileBytes {
  /** Absolute path. */
  readonly path: string;
  /** Yields the file's bytes in chunks, which you may keep. It can be read only once. */
  chunks(): AsyncIterable<Uint8Array>;
  /** Returns the whole file, decoded as UTF-8. Use it only for small files. */
  text(): Promise<string>;
}

/** Returns a reader's spec without its functions, for the log. */
export function loggedReader(reader: ReaderSpec): ReaderSpec;
export function loggedReader(reader: InputSpec): InputSpec;
export function loggedReader(reader: InputSpec): InputSpec {
  const { kind } = reader;
  if (kind === "source" && reader.file !== undefined)
    return { kind, name: reader.name, file: { reader: reader.file.reader } };
  if (kind === "own") {
    const { name, archives, newFiles } = reader;
    return { kind, name, ...(archives && { archives }), ...(newFiles && { newFiles }) };
  }
  if (kind === "source") return { kind, name: reader.name, ...(reader.newRows && { newRows: {} }) };
  // Tasks get the details of a guess from the bundle. The digests of stored plans fix what is left of it here.
  const { guessed, ...logged } = reader;
  return guessed?.given === undefined ? logged : { ...logged, guessed: { names: [], given: {} } };
}

/**
 * The key of the columns that a built-in source declares. They belong to its function `read`, so a source that wraps it
 * does not inherit them. It is registered, because a job's bundle has its own copy of this module.
 */
export const sourceColumns: unique symbol = Symbol.for("fanfold.columns");

/** Marks the function `read` of a built-in source that takes a `ScanContext`. Like `sourceColumns`, it is not inherited. */
export const sourceScans: unique symbol = Symbol.for("fanfold.scans");

export function takesScan({ read }: SourceSpec): boolean {
  return read !== undefined && sourceScans in read;
}

/** Returns the columns that an input declares, or that were guessed for it. */
export function declaredColumnsOf(input: InputSpec): readonly ColumnSpec[] {
  if (input.kind === "source")
    return (
      input.file?.reader.fields ?? Reflect.get(input.read ?? input.messages?.read ?? {}, sourceColumns) ?? []
    );
  return "fields" in input && input.kind !== "splitFields" ? (input.fields ?? []) : [];
}

/** The reader of an input that must be files. @throws `USAGE` for a source */
export function fileReaderOf(input: InputSpec): ReaderSpec {
  if (input.kind !== "source") return input;
  throw new FanfoldError("USAGE", `The input is the source ${input.name}, and this works only on files.`);
}

/** Returns a format's name for display. */
export function formatName(format: InputSpec | WriterSpec): string {
  if (format.kind === "source") return format.name;
  if (format.archives !== undefined)
    return `${format.kind === "own" ? format.name : format.kind} in archives`;
  if (format.kind === "own") return format.name;
  const kind = format.table?.kind ?? format.kind;
  if (format.folders === undefined) return kind;
  const { names, only = {} } = format.folders;
  const chosen = Object.entries(only).map(([name, values]) => `${name} ${values.join(" or ")}`);
  const which = chosen.length === 0 ? "" : `, only ${chosen.join(" and ")}`;
  return `${kind} partitioned by ${names.join(", ")}${which}`;
}

/** The spec of an input: a file format or a source. */
export type InputSpec = ReaderSpec | SourceSpec;

export type ReaderSpec = InFolders &
  (
    | TextReaderSpec
    | OwnReaderSpec
    | ParquetSpec
    | ArrowSpec
    | AvroSpec
    | XlsxSpec
    | { readonly kind: "files" }
    | { readonly kind: "fixedRecords"; readonly bytes: number; readonly keyBytes: number }
  );

export type WriterSpec = InFolders & {
  /** Parquet and Arrow compress within their files. Other files are compressed as a whole. */
  readonly compression?: CompressionOption["compression"] | ArrowSpec["compression"];
  /** Set if a task writes several files, and says where each begins. */
  readonly isNumbered?: true;
} & (
    | { readonly kind: "tsv" }
    | { readonly kind: "wholeFiles" }
    | OwnWriterSpec
    | ParquetSpec
    | ArrowSpec
    | { readonly kind: "fixedRecords"; readonly bytes: number }
    | { readonly kind: "textLines" }
    | { readonly kind: "jsonLines"; readonly dates?: DateColumns; readonly bigints?: "number" | "string" }
    | CsvWriterSpec
    | XlsxWriterSpec
  );

export interface XlsxWriterSpec {
  readonly kind: "xlsx";
  readonly sheet?: string;
  readonly columns?: readonly string[];
  /** Only the exact types matter, because other values show their own. */
  readonly dates?: DateColumns;
}

/** Set by `inFolders` for a partitioned table. */
interface InFolders {
  readonly folders?: FolderSpec;
  /** Set if the files belong to a table with a transaction log, such as a Delta table. The log lists the current files. */
  readonly table?: TableKind;
  /** Set by `newFiles` for a reader. */
  readonly newFiles?: {
    readonly minAgeMs: number;
    readonly maxFiles?: number;
    readonly ifChanged?: "load" | "ignore";
  };
  /** Set by `newRows` for the reader of a table. */
  readonly newRows?: { readonly skipsChanges?: true };
  /** Set by `inArchives`. */
  readonly archives?: ArchiveSpec;
  /** Set in the spec of a job that skips bad files, which are then neither split nor refused by the listing. */
  readonly skipsBadFiles?: true;
  /** Set in the spec of a job whose small objects may share tasks: about how many tasks, and the most that each reads. */
  readonly grouping?: { readonly tasks: number; readonly bytesMax: number };
  /** Set in the spec of a schedule, if the paths or `only` of the input are made from the due time. */
  readonly followsDueTime?: true;
  /** With `followsDueTime`: the file without which the input's folder is late. */
  readonly waitsFor?: string;
  /** Set by a guess, if the listing must leave out documentation such as a README. */
  readonly omitsDocs?: true;
  /** Set if `from()` has guessed the reader. */
  readonly guessed?: GuessedSpec;
}

/** A guess is a minimum: the reader's `fields` also allow fractions and missing values. */
export interface GuessedSpec {
  /** All fields, including partition columns. Empty if the records have no declared fields. */
  readonly names: readonly string[];
  /** The options of `guess()`. */
  readonly given?: object;
  /** The narrowest types that hold the sample, for the fields that the user has not declared. */
  readonly sampled?: readonly ColumnSpec[];
  /** The fields that have no value in the sample. */
  readonly empty?: readonly string[];
  /** The fields whose cells are percentages. */
  readonly percents?: readonly string[];
  /** Set if the files have different columns: for each header, the fields that it lacks. */
  readonly lacks?: readonly (readonly string[])[];
  /** The sheets that are read of the sampled workbooks, unless the user has chosen one. */
  readonly sheets?: readonly string[];
  /** Set if the rows go to the program, so that no writer changes them. */
  readonly isUnsaved?: true;
  /** Set by a task if rows go from JSON to JSON. The reader reports the text of each time, and may leave absent fields out. */
  readonly copied?: { readonly keepsAbsence: boolean; onTime(time: Date, text: string, field: string): void };
  /** Set by a task: the fields that a function orders or subtracts. */
  readonly compared?: readonly string[];
}

/** Whether rows may have fields that the reader does not list, because the sample lacked them. */
export function hasLateFields(reader: InputSpec): reader is ReaderSpec & { readonly guessed: GuessedSpec } {
  return reader.kind === "jsonLines" && reader.guessed?.sampled !== undefined;
}

export interface ArchiveSpec {
  readonly only?: readonly string[];
  readonly maxMembers?: number;
  readonly maxBytes?: number;
}

/** The value of a partition column; `null` for rows that lack one. */
export type FolderValue = string | number | boolean | null;

/** The partitioning of a table, as part of a reader's or writer's spec. */
export interface FolderSpec {
  /** Columns, from the outermost folder to the innermost. */
  readonly names: readonly string[];
  readonly only?: Readonly<Record<string, readonly FolderValue[]>>;
  readonly nulls?: readonly string[];
}

export interface TableKind {
  readonly kind: "delta" | "iceberg";
  /** For the writer of a table in a catalog: its name there, and the partitioning if it is new. */
  readonly name?: string;
  readonly partitionBy?: readonly string[];
  /** The id or name of the snapshot to read, if a number cannot hold it. */
  readonly snapshot?: string;
  /** Set by a task that writes a table in a catalog: its description in the job's basis. */
  readonly description?: string;
  readonly version?: number;
  /** The zone of partition values that are times without one. */
  readonly timeZone?: string;
  /** Set if the rows are merged into the table by key. */
  readonly upsert?: UpsertSpec;
  readonly addColumns?: true;
  readonly compacts?: true;
  /** The retention of old versions. Without it, they are never deleted. */
  readonly vacuumMs?: number;
}

export interface UpsertSpec {
  /** Absent for `upsert`. */
  readonly mode?: "update" | "sync";
  readonly within?: readonly string[];
  readonly maxDeleted?: number;
  /** Default: true. */
  readonly keepIfSkipped?: boolean;
  readonly eraseMissing?: true;
  readonly key: readonly string[];
  /** A single column is a string, which the digests of stored plans fix. */
  readonly newer?: string | readonly string[];
  readonly wholeGroups?: true;
  readonly combine?: CombineRules;
  readonly deleteIf?: string;
}
