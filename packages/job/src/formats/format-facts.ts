/** What the engine needs to know of each format without reading or writing it. A new kind does not compile until it is listed here. */
import type { ReaderSpec, WriterSpec } from "./format.js";

export interface ReaderFacts {
  /**
   * The smallest part of a file that a task can read: a `record`, a `group` of rows that the file's index names, the `stream` of all its
   * records, or the `file` as one record.
   */
  readonly unit: "record" | "group" | "stream" | "file";
  /** Whether records are cut out of text, so that files which are known to be something else are refused. */
  readonly isText: boolean;
  /** How errors name a record. For `row`, the offset of a record is the number of its row. */
  readonly place: "line" | "row" | "byte";
  /** Whether records have named columns, so that some of them may be in the names of folders. */
  readonly hasColumns: boolean;
}

const lines: ReaderFacts = { unit: "record", isText: true, place: "line", hasColumns: false };
const typedTable: ReaderFacts = { unit: "group", isText: false, place: "row", hasColumns: true };

export const readerFacts: Readonly<Record<ReaderSpec["kind"], ReaderFacts>> = {
  textLines: lines,
  words: lines,
  splitFields: lines,
  csv: { ...lines, hasColumns: true },
  jsonLines: { ...lines, hasColumns: true },
  wholeFiles: { unit: "file", isText: false, place: "byte", hasColumns: false },
  fixedRecords: { unit: "record", isText: false, place: "byte", hasColumns: false },
  own: { unit: "stream", isText: false, place: "line", hasColumns: false },
  parquet: typedTable,
  arrow: typedTable,
};

export interface WriterFacts {
  /** Whether files, one behind the other, are a file of all their records. */
  readonly isJoinable: boolean;
  /** Whether a pipeline's rows of two elements are written as pairs, like those of a job. */
  readonly isTable: boolean;
  /** For binary formats whose files other programs could not read if they were printed one after the other. */
  readonly standalone?: { readonly name: string; readonly extensions: readonly string[] };
}

const records: WriterFacts = { isJoinable: true, isTable: false };

export const writerFacts: Readonly<Record<WriterSpec["kind"], WriterFacts>> = {
  textLines: records,
  jsonLines: records,
  fixedRecords: records,
  own: records,
  tsv: { isJoinable: true, isTable: true },
  // The names of its files come from its rows, so those of several tasks need not be joined.
  wholeFiles: records,
  // Each file has a header.
  csv: { isJoinable: false, isTable: true },
  parquet: { isJoinable: false, isTable: true, standalone: { name: "Parquet", extensions: [".parquet"] } },
  arrow: {
    isJoinable: false,
    isTable: true,
    standalone: { name: "Arrow", extensions: [".arrow", ".arrows"] },
  },
};

/** As `WriterFacts` says, but a user's own format may have a head or a tail. */
export function isJoinable(writer: WriterSpec): boolean {
  if (writer.kind === "own" && (writer.head !== "" || writer.tail !== "")) return false;
  return writerFacts[writer.kind].isJoinable;
}
