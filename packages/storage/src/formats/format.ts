/** What a format implements. `known-formats.ts` lists the implementations, and `format-facts.ts` of `@fanfold/job` their properties. */
import type { RecordBatch, RecordSink } from "@fanfold/dataflow";
import type { InputRange, ReaderSpec, ScanRequest, WriterSpec } from "@fanfold/job";
import type { ColumnNames } from "./columns/column-names.js";
import type { StoredType } from "./columns/table-rows.js";
import type { OpenInput } from "./open-input.js";
import type { Warn } from "./reader-warning.js";
import type { ReadSession } from "./text/block-batch.js";

export type ReaderOf<Kind> = Extract<ReaderSpec, { readonly kind: Kind }>;
export type WriterOf<Kind> = Extract<WriterSpec, { readonly kind: Kind }>;

export interface FormatReader<Spec> {
  /** Yields the records that begin in the input's range. The caller closes the input. */
  read(spec: Spec, input: OpenInput, context: ReadContext): AsyncIterable<RecordBatch>;
  /** Looks at a file before any task runs. @throws what is wrong with the file as a whole. */
  look?(spec: Spec, input: OpenInput, request: ScanRequest): Promise<FileLook>;
  /** Returns where to cut a large file, at or after the wanted positions; nothing if one task must read it. Default: as wanted. */
  cuts?(spec: Spec, file: InputRange, wanted: readonly number[]): Promise<readonly number[]>;
  /** Returns how many bytes of a file's beginning are whole records that can be read as a file of their own. Default: none. */
  wholeRecordsIn?(spec: Spec, beginning: Buffer): number;
  /** Says how to avoid unexpected bigints, if the reader chooses between number and bigint by the value. */
  bigintAdvice?(spec: Spec): string | undefined;
}

export interface ReadContext extends Pick<ScanRequest, "where"> {
  /** Lasts for one split, and says whether to go on after a malformed record. */
  readonly session: ReadSession;
  /** Bytes to read at once; undefined for the format's default. */
  readonly blockBytes: number | undefined;
  readonly recordBytesMax: number;
  readonly warn: Warn;
}

/** What the beginning of a file shows. */
export interface FileLook {
  /** How it is written, in words. */
  readonly written?: string;
  readonly columns?: ColumnNames;
  /** Set if the format stores types, in the order of the columns. */
  readonly types?: readonly StoredType[];
}

export interface FormatWriter<Spec> {
  /** Loads libraries. Sinks write without waiting, so this is awaited before one is opened. */
  load?(spec: Spec): Promise<void>;
  /** Creates the file: the stem plus the format's extension. */
  open(spec: Spec, fileStem: string): RecordSink;
}
