/**
 * The interfaces through which records are read and written. `formats` implements them for files; tests use
 * arrays in memory.
 */

import type { FanfoldError, Split, WriterSpec } from "@fanfold/job";
import type { ColumnBatch } from "./columns.js";
import type { KernelLines } from "./hash/sorted-entries.js";
import type { MemoryBudget } from "./memory-budget.js";
import type { FieldLayout } from "./scan/field-scanner.js";
import type { Numbers } from "./scan/text-numberer.js";
import type { WordClass } from "./scan/word-class.js";

/**
 * Consecutive records of one file, ready for `map`. Offsets are computed on demand, because most records
 * never fail.
 */
export interface RecordBatch {
  /** The absolute path of the file that the records were read from. */
  readonly path: string;
  readonly records: readonly unknown[];
  /** Byte offset in the uncompressed file of the `index`-th record of this batch. */
  offsetOf(index: number): number;
  /**
   * Errors for the records that could not be read and are missing from `records`. Set only if the source
   * skips bad records.
   */
  readonly malformed?: readonly FanfoldError[] | undefined;
  /** Set in an empty batch that stands for a file that cannot be read, if the source skips bad files. */
  readonly badFile?: FanfoldError;
  /** Bytes read from the disk for this batch, for progress. */
  readonly inputBytes: number;
  /** Set by readers that intern strings, so that equal records share one string. It holds the id of each record's string. */
  readonly numbered?: Numbers | undefined;
  /**
   * The records as columns. Set by readers that decode columns, and build `records` from them on demand. Both
   * must be read before the next batch is requested.
   */
  readonly columns?: ColumnBatch | undefined;
  /** Yields the same records in batches that have `columns` where possible. Each is valid until the next one is asked for. */
  readonly inColumns?: (() => Iterable<RecordBatch>) | undefined;
  /** The raw lines of the records. Set by readers that create records on demand. */
  readonly block?: RecordBlock;
  /** Like `block`, for contiguous records of a fixed size. */
  readonly fixed?: FixedBlock;
}

export interface FixedBlock {
  readonly bytes: Buffer;
  readonly count: number;
  /** The size of a record, and of the key at its start. */
  readonly size: number;
  readonly keyBytes: number;
}

/**
 * Describes how lines divide into words or fields, for mappers that work on bytes without creating record
 * objects. Only their own reader can divide `opaque` lines.
 */
export type BlockLayout = WordsLayout | FieldLayout | { readonly kind: "opaque" };

export interface WordsLayout {
  readonly kind: "words";
  /** The characters of words. Default: everything but whitespace. */
  readonly characters?: WordClass | undefined;
}

/** A block of complete lines of valid UTF-8, with a description of their format. */
export interface RecordBlock {
  readonly layout: BlockLayout;
  /** The buffer that holds the lines, in `[start, end)`. It is valid until the next batch is requested. */
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
  /** The position of `bytes[0]` in the uncompressed file. */
  readonly offset: number;
  /**
   * Parses about `count` lines with the JavaScript parser, from the record that begins at `start`. The result's
   * `end` is where the next record begins.
   */
  linesAt(start: number, count: number): { readonly batch: RecordBatch; readonly end: number };
}

/** Reads the records of splits. Errors are `FanfoldError`s with the file and offset in `details`. */
export interface RecordSource {
  /**
   * Yields batches of some tens of kilobytes, because more live records make garbage collection costlier.
   * Returning early must release the file.
   * @param offer spares a source of single records the cost of yielding each. It may pass a batch to `offer` first,
   *   and then yields it only if that returns false.
   */
  batches(
    split: Split,
    memory?: MemoryBudget,
    offer?: (batch: RecordBatch) => boolean,
  ): AsyncIterable<RecordBatch>;
  /** Adds the line number to an error that has the offset of a record of `split`. */
  withLine?(error: FanfoldError, split: Split): Promise<FanfoldError>;
  /** For formats whose records are lines: returns a lookup of the line numbers in `split`. */
  lineNumbers?(split: Split): LineNumbers | undefined;
}

/** Maps the byte offsets of records to line numbers. Look-ups are fastest in ascending order of offset. */
export interface LineNumbers {
  /**
   * Returns the line number of the record at `offset`, as editors show it; `undefined` if finding it would
   * take long.
   */
  at(path: string, offset: number): Promise<number | undefined>;
  close(): void;
}

/** One output file of one attempt, at a private path. It becomes visible when the job is published. */
export interface RecordSink {
  /** Appends one pair (main output). Synchronous and buffered; throws `OUTPUT_UNWRITABLE` or `DISK_FULL`. */
  writePair(key: unknown, value: unknown): void;
  /**
   * Appends a pair without decoding its key and value. Returns false, and appends nothing, if the encoded
   * bytes are not enough to format the pair. Sinks that always need decoded values omit it.
   */
  writeRaw?(pair: RawPair): boolean;
  /** The byte layout of the records that `writeGathered` expects. */
  readonly gathers?: GatheredLayout;
  /**
   * Appends `bytes[start, end)`, which hold `records` pairs in this sink's format, as `writeRaw` would have
   * written them. The bytes may be reused at once.
   */
  writeGathered?(bytes: Buffer, start: number, end: number, records: number): void;
  /** Set if a kernel can format this sink's line for a pair of a string and an integer. */
  readonly kernelLines?: KernelLines;
  /** Appends `bytes[start, end)`, which hold `lines` such lines. The bytes may be reused at once. */
  writeLines?(bytes: Buffer, start: number, end: number, lines: number): void;
  /** Appends one value (named outputs). */
  writeValue(value: unknown): void;
  /** Set for a numbered output: the next rows go to the file with this number. */
  beginFile?(number: string): void;
  /**
   * Appends the rows of a batch, with the same bytes as `writeValue` for each of `rowsOf(batch)`. The batch
   * may be reused at once. Returns false, and appends nothing, if some row cannot be written this way. The
   * caller then writes the rows one by one, so that an error names its row.
   */
  writeColumns?(batch: ColumnBatch): boolean;
  /**
   * Finishes the sink's pending work. Await it before `close`. A slow sink periodically awaits the `rest`
   * callback, which lets the caller pause the work.
   *
   * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
   */
  settled?(rest?: () => Promise<void> | undefined): Promise<void>;
  /** Passes on the buffered rows. The formats that can be written to a stream have it. */
  flush?(): void;
  /** Whether the sink has no rows and no column names to write. It is then aborted instead of closed. */
  readonly hasNothing?: boolean;
  /** Flushes, fsyncs and closes the file. */
  close(): SinkSummary;
  /** Closes and removes the file. Never throws. */
  abort(): void;
}

/**
 * The layouts that a kernel can produce: key and value bytes of a fixed total size, or one text value per
 * line.
 */
export type GatheredLayout =
  { readonly kind: "fixedRecords"; readonly bytes: number } | { readonly kind: "textLines" };

/** The content of a raw key or value: UTF-8 text, bytes, or nothing (`null` and `undefined`). */
export type RawKind = "text" | "bytes" | "none";

/** A pair as bytes; valid only while it is being written. */
export interface RawPair {
  readonly bytes: Buffer;
  readonly keyKind: RawKind;
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueKind: RawKind;
  readonly valueStart: number;
  readonly valueEnd: number;
}

export interface SinkSummary {
  readonly path: string;
  readonly bytes: number;
  readonly records: number;
  /** SHA-256 of the file, in hex. */
  readonly sha256: string;
}

/** The format of an output: the user's writer, or typed pairs in this package's encoding (`records`). */
export type InternalWriterSpec = WriterSpec | { readonly kind: "records" };

/** Takes rows in the two forms that a sink does. */
export interface RowTaker<Result = void> {
  writePair(key: unknown, value: unknown): Result;
  writeValue(value: unknown): Result;
}

/**
 * Opens the sinks for an attempt's output files. `fileStem` is a file's path without the writer's extension.
 */
export interface SinkFactory {
  /** Set if the rows go to the program, and not to a file. */
  readonly takesObjects?: true;
  /** Loads the libraries that these formats need. Await it before `open`. */
  load?(writers: readonly InternalWriterSpec[]): Promise<void> | undefined;
  open(writer: InternalWriterSpec, fileStem: string, memory?: MemoryBudget): RecordSink;
  /** Returns the size of the file that `write` fills, and removes the file. */
  measure?(writer: InternalWriterSpec, fileStem: string, write: (sink: RowTaker) => void): number;
  /** Returns the partition folders of rows for a writer of `inFolders`. A row that the writer would refuse has `""`. */
  folderNamer?(writer: WriterSpec): RowTaker<string>;
  /** Writes a file with columns and no rows, if the columns are known: from the writer, or else from `fields`. */
  writeEmpty?(
    writer: InternalWriterSpec,
    fileStem: string,
    fields?: readonly string[],
  ): SinkSummary | Promise<SinkSummary> | undefined;
}

/** The position of the record that is being mapped. */
export interface RecordPosition {
  batch: RecordBatch | undefined;
  index: number;
}
