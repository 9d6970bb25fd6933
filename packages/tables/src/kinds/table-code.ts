/** The interface of a kind of table with a transaction log. Each has a package of its own, which `known-tables.ts` loads on demand. */
import type { StoredPart } from "@fanfold/formats";
import type { OutputMark, OutputOptions, OutputTable, Split, TableBasis, WriterSpec } from "@fanfold/job";
import type { MemoryBudget, RecordSink } from "@fanfold/records";
import type { Committer, Destination } from "../output/committer.js";
import type { AfterStep, PublishRequest, WinningFile } from "../output/publish-request.js";
import type { Table, TableInput } from "./table.js";

export interface TableCode {
  table(input: TableInput): Omit<Table, "statistics">;
  /** Returns the columns of an input. @param withSplits whether its files are wanted too */
  schema(input: TableInput, withSplits: boolean): Promise<TableSchema>;
  /** Returns why an existing table would refuse a job now; nothing if it is missing or cannot be read. */
  misfits(out: string, table: OutputTable, options: OutputOptions): Promise<readonly string[]>;
  hasCommit(out: string, table: OutputTable, jobId: string): Promise<boolean>;
  /** Set for a kind whose tables are folders of the output. It commits all outputs that are not in a catalog. */
  readonly committer?: (destination: Destination) => Promise<Committer>;
  /** Set for a kind that `isInCatalog`. */
  readonly catalog?: CatalogCode;
  /** Set for a kind that can merge rows by key. It runs one phase in one task. */
  readonly merge?: (job: MergingJob, step: MergeStep, task: never) => Promise<void>;
}

export interface TableSchema {
  readonly columns: readonly LoggedColumn[];
  readonly partitionBy?: readonly string[] | undefined;
  readonly splits: readonly Split[];
}

export interface LoggedColumn {
  readonly name: string;
  readonly isOptional: boolean;
  /** The type that reads all its values. */
  readonly declaration: Omit<StoredPart, "name">;
  /** The same with `mapOf` for maps, which can also be written, if `declaration` takes those as any value. */
  readonly withMaps?: Omit<StoredPart, "name">;
}

export interface MergingJob {
  readonly out: string;
  readonly jobId: string;
  readonly options: OutputOptions;
}

export interface MergeStep {
  readonly phase: string;
  readonly isOrdered?: boolean;
  readonly output: string;
  readonly writer: WriterSpec;
}

export interface CatalogCode {
  output(table: OutputTable, destination: Destination): CatalogOutput;
  /** Writes a task's rows straight into the table's storage. The sink's own file only describes them. */
  sink(writer: WriterSpec, fileStem: string, memory: MemoryBudget | undefined): RecordSink;
}

/** One table of a catalog that a job writes. Each method is idempotent, and two workers may run it at once. */
export interface CatalogOutput {
  /** Names the table in messages. */
  readonly place: string;
  /** Fails if the job could not commit. It changes nothing. */
  check(): Promise<void>;
  /** Returns the job's mark if it has a load or a key, and the table's basis if it exists. @param read the paths of the tables that the job reads */
  state(read: readonly string[]): Promise<{ readonly table?: TableBasis; readonly mark?: OutputMark }>;
  /** Creates the table unless it exists. Returns its basis, as if it had no rows, and what tasks must know to write it. */
  open(read: readonly string[]): Promise<{ readonly table: TableBasis; readonly description: string }>;
  /** Does all that may fail before any output commits. */
  prepare(request: PublishRequest, files: readonly WinningFile[]): Promise<void>;
  commit(request: PublishRequest, files: readonly WinningFile[], means: CommitMeans): Promise<void>;
}

export interface CommitMeans {
  /** False once the job has ended. No commit may be sent then. */
  isJobOpen(): Promise<boolean>;
  /** Call it if a commit was sent without an answer, and may still arrive. */
  onDoubt(): void;
  readonly afterStep: AfterStep;
}
