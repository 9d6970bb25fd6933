/**
 * The properties of each format that the engine needs without reading or writing it. A new kind does not
 * compile until it is listed here.
 */
import type { ReaderSpec, WriterSpec } from "./format.js";

export interface ReaderFacts {
  /**
   * The smallest part of a file that a task can read: one `record`, a `group` of rows that the file's index lists,
   * the whole `stream` of records, or the whole `file` as one record.
   */
  readonly unit: "record" | "group" | "stream" | "file";
  /** Whether the format is text. If so, files that are recognized as a binary format are rejected. */
  readonly isText: boolean;
  /** How error messages locate a record. For `row`, the offset of a record is its row number. */
  readonly place: "line" | "row" | "byte";
  /** Whether records have named columns, which a partitioned table requires. */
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
  files: { unit: "file", isText: false, place: "byte", hasColumns: false },
  fixedRecords: { unit: "record", isText: false, place: "byte", hasColumns: false },
  own: { unit: "stream", isText: false, place: "line", hasColumns: false },
  parquet: typedTable,
  arrow: typedTable,
  avro: { ...typedTable, place: "byte" },
  xlsx: typedTable,
};

export interface WriterFacts {
  /** Whether concatenating files gives a valid file with all their records. */
  readonly isJoinable: boolean;
  /** Whether the format writes a pipeline's row that is an array of two elements as a key and a value, like a job's pair. */
  readonly isTable: boolean;
  /** Set for binary formats that cannot be concatenated on standard output. */
  readonly standalone?: { readonly name: string; readonly extensions: readonly string[] };
}

const records: WriterFacts = { isJoinable: true, isTable: false };

export const writerFacts: Readonly<Record<WriterSpec["kind"], WriterFacts>> = {
  textLines: records,
  jsonLines: records,
  fixedRecords: records,
  own: records,
  tsv: { isJoinable: true, isTable: true },
  // This format's file names come from the rows, so the files of several tasks never have to be concatenated.
  wholeFiles: records,
  // CSV files cannot be concatenated, because each has a header.
  csv: { isJoinable: false, isTable: true },
  parquet: { isJoinable: false, isTable: true, standalone: { name: "Parquet", extensions: [".parquet"] } },
  arrow: {
    isJoinable: false,
    isTable: true,
    standalone: { name: "Arrow", extensions: [".arrow", ".arrows"] },
  },
  xlsx: { isJoinable: false, isTable: true, standalone: { name: "Excel", extensions: [".xlsx"] } },
};

/** Whether a writer's files can be concatenated. Those of a custom format with a head or a tail cannot, nor can archives. */
export function isJoinable(writer: WriterSpec): boolean {
  if (writer.kind === "own" && (writer.head !== "" || writer.tail !== "")) return false;
  return writerFacts[writer.kind].isJoinable && writer.archives === undefined;
}
