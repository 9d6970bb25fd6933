/** The interface through which a merge or a compaction reads and writes the files of a table, of whatever kind. */
import type { FieldBounds, FileView, OpenInput } from "@fanfold/formats";
import type { ColumnSpec } from "@fanfold/job";
import type { MemoryBudget, RecordSink, SinkSummary } from "@fanfold/records";
import type { MergeColumns } from "./merge-columns.js";

/** A file of the table. Each kind adds its own fields, which must be plain data, because files are shuffled. */
export interface StoredFile {
  readonly role: "stored";
}

/** A file that the merge has written: with rows for the table, new values for stored rows, or the keys to delete. */
export interface NewFile extends Pick<SinkSummary, "records" | "sha256"> {
  readonly role: "rows" | "updates" | "deletions";
}

export type MergeFile = StoredFile | NewFile;

export interface MergeTable<Stored extends StoredFile = StoredFile, New extends NewFile = NewFile> {
  /** Names the table in messages. */
  readonly place: string;
  readonly columns: MergeColumns;
  /** Returns the version to merge into; undefined if none of its rows stay anyway. */
  version(): Promise<MergeVersion<Stored> | undefined>;
  /** Returns a text that two files share only if they have the same rows, after their deletes. */
  idOf(file: Stored | New): string;
  /** The view has the given columns, and knows the rows that the table has deleted. */
  open(file: Stored | New, fields: readonly ColumnSpec[]): Promise<OpenInput & { readonly view: FileView }>;
  /** @param copyOf one of the files whose rows are copied, which are all in one partition */
  writer(role: NewFile["role"], copyOf?: Stored | New): Promise<FileWriter<New>>;
}

export interface MergeVersion<Stored extends StoredFile = StoredFile> {
  /** As in "version 7". */
  readonly name: string;
  /** The `CHAR(n)` columns, whose final blanks do not count. */
  readonly padded: readonly string[];
  /** Returns the same order in every call. */
  files(): Promise<readonly ListedFile<Stored>[]>;
}

export interface ListedFile<Stored extends StoredFile = StoredFile> {
  readonly file: Stored;
  /** Returns the number of its rows, if the table's metadata tells. */
  rows(): number | undefined;
  boundsOf(fields: readonly ColumnSpec[]): readonly FieldBounds[];
}

export interface FileWriter<New extends NewFile = NewFile> {
  /** The columns that it takes. */
  readonly fields: readonly ColumnSpec[];
  /** Begins one or more local files. */
  open(fileStem: string, memory: MemoryBudget): Promise<RecordSink>;
  /** Puts one of them into the table's storage. A file of the job with the same `tag` has the same bytes. */
  place(
    written: SinkSummary,
    at: { readonly dir: string; readonly tag: string; rest(): Promise<void> | undefined },
  ): Promise<New>;
}
