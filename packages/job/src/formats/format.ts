/**
 * Readers and writers as data. This package only says *which* format is meant; `storage` knows how to read and
 * write it. A reader's type parameter is the record that `map` receives.
 */

import { FanfoldError } from "../fanfold-error.js";
import type { Warned } from "../option-names.js";
import type { ArrowSpec } from "./arrow.js";
import type { CsvReaderSpec, CsvWriterSpec } from "./csv-spec.js";
import type { DateColumns } from "./date-format.js";
import type { SourceContext } from "./define-source.js";
import type { FolderSpec } from "./in-folders.js";
import type { ParquetSpec } from "./parquet.js";
import type { FieldSpec } from "./schema.js";

declare const recordType: unique symbol;

/** Where `map` gets its records from. `Record` exists in the type only. */
export interface Reader<Record> extends Warned {
  readonly reader: ReaderSpec;
  readonly [recordType]?: Record;
}

/** An input that is not files. */
export interface Source<Record> extends Warned {
  readonly reader: SourceSpec;
  readonly [recordType]?: Record;
}

/** How a job's output files are written. */
export interface Writer extends Warned {
  readonly writer: WriterSpec;
}

/** Any name that `TextDecoder` takes; `latin1` is Windows-1252, as there. `binary` gives each byte the code point of its value. */
export type TextEncoding = "utf-8" | "latin1" | "windows-1252" | (string & Record<never, never>);

export interface TextDecoding {
  readonly encoding: TextEncoding;
  readonly invalid: "error" | "replace";
  /** Present where a `\r` alone never ends a line. */
  readonly lineEnd?: "\n";
}

/** Readers of text. What earlier versions have stored may lack the decoding, which is then UTF-8 with errors. */
export type TextReaderSpec = Partial<TextDecoding> &
  (
    | { readonly kind: "textLines" }
    | { readonly kind: "wholeFiles"; readonly as?: "bytes" }
    | {
        readonly kind: "words";
        /** Undefined: whatever blanks separate. */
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
        /** Never is a file one array: each value in it is a record. */
        readonly lines?: true;
        readonly longNumbers?: "round";
      }
    | CsvReaderSpec
  );

/** A format of the user's own. In the log and in messages it has no functions: those are in the job's code. */
export interface OwnReaderSpec {
  readonly kind: "own";
  readonly name: string;
  readonly read?: (file: FileBytes) => Iterable<unknown> | AsyncIterable<unknown>;
}

/** A source of records that are not in files. In the log and in messages it has no functions, as a format of the user's own. */
export interface SourceSpec {
  readonly kind: "source";
  readonly name: string;
  /** Its records are plain data, so a pipeline can store them and need not read them twice. */
  readonly isPlain?: true;
  readonly splits?: (context: SourceContext) => Iterable<unknown> | Promise<Iterable<unknown>>;
  readonly read?: (split: unknown, context: SourceContext) => Iterable<unknown> | AsyncIterable<unknown>;
}

export interface OwnWriterSpec {
  readonly kind: "own";
  readonly name: string;
  readonly extension: string;
  readonly head: string;
  readonly tail: string;
  readonly write: (value: unknown, key: unknown) => string | Uint8Array;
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

/** What the log keeps of a reader. */
export function loggedReader(reader: ReaderSpec): ReaderSpec;
export function loggedReader(reader: InputSpec): InputSpec;
export function loggedReader(reader: InputSpec): InputSpec {
  const { kind } = reader;
  return kind === "own" || kind === "source" ? { kind, name: reader.name } : reader;
}

/** The reader of an input that must be files. @throws `USAGE` for a source */
export function fileReaderOf(input: InputSpec): ReaderSpec {
  if (input.kind !== "source") return input;
  throw new FanfoldError("USAGE", `The input is the source ${input.name}, and this works only on files.`);
}

/** What people know a format by. */
export function formatName(format: InputSpec | WriterSpec): string {
  if (format.kind === "own" || format.kind === "source") return format.name;
  if (format.folders === undefined) return format.kind;
  const { names, only = {} } = format.folders;
  const chosen = Object.entries(only).map(([name, values]) => `${name} ${values.join(" or ")}`);
  const which = chosen.length === 0 ? "" : `, only ${chosen.join(" and ")}`;
  return `${format.kind} partitioned by ${names.join(", ")}${which}`;
}

/** What an input's records come from. */
export type InputSpec = ReaderSpec | SourceSpec;

export type ReaderSpec = InFolders &
  (
    | TextReaderSpec
    | OwnReaderSpec
    | ParquetSpec
    | ArrowSpec
    | { readonly kind: "fixedRecords"; readonly bytes: number; readonly keyBytes: number }
  );

export type WriterSpec = InFolders &
  (
    | { readonly kind: "tsv" }
    | { readonly kind: "wholeFiles" }
    | OwnWriterSpec
    | ParquetSpec
    | ArrowSpec
    | { readonly kind: "fixedRecords"; readonly bytes: number }
    | { readonly kind: "textLines" }
    | { readonly kind: "jsonLines"; readonly dates?: DateColumns }
    | CsvWriterSpec
  );

/** Of formats with columns, some of which may be the names of folders. */
interface InFolders {
  readonly folders?: FolderSpec;
}

export function formatInvalid(message: string): FanfoldError {
  return new FanfoldError("JOB_INVALID", message);
}
