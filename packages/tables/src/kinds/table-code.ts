/** The interface of a kind of table with a transaction log. Each has a package of its own, which is loaded on demand. */
import type { StoredPart } from "@fanfold/formats";
import type {
  OutputMark,
  OutputOptions,
  OutputTable,
  Split,
  TableBasis,
  TableKind,
  WriterSpec,
} from "@fanfold/job";
import type { MemoryBudget, RecordSink } from "@fanfold/records";
import type { ManifestFile } from "@fanfold/stores";
import type { Destination } from "../output/committer.js";
import type { AfterStep, PublishRequest } from "../output/publish-request.js";
import type { MergeTable } from "./merge-table.js";
import type { Table, TableInput } from "./table.js";

type Loaders = Readonly<Record<TableKind["kind"], () => Promise<{ readonly tableCode: TableCode }>>>;

let loaders: Loaders | undefined;

/** The packages of the kinds are built on this one, so a package above them must name them. */
export function registerKinds(all: Loaders): void {
  loaders = all;
}

export async function codeOf({ kind }: Pick<TableKind, "kind">): Promise<TableCode> {
  if (loaders === undefined) throw new Error(`${kind}() was used before registerTableKinds()`);
  return (await loaders[kind]()).tableCode;
}

export interface TableCode {
  table(input: TableInput): Omit<Table, "statistics">;
  /** Returns the columns of an input. @param withSplits whether its files are wanted too */
  schema(input: TableInput, withSplits: boolean): Promise<TableSchema>;
  /** Returns why an existing table would refuse a job now; nothing if it is missing or cannot be read. */
  misfits(out: string, table: OutputTable, options: OutputOptions): Promise<readonly string[]>;
  hasCommit(out: string, table: OutputTable, jobId: string): Promise<boolean>;
  output(table: OutputTable, destination: Destination): Promise<TableOutput>;
  /** Set for a kind whose tasks write straight into the table's own storage. The sink's own file only describes their rows. */
  readonly sink?: (writer: WriterSpec, fileStem: string, memory: MemoryBudget | undefined) => RecordSink;
  /** Opens an output for one task of its merge. */
  merged(job: MergingJob, step: MergeStep): Promise<MergeTable>;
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

/** One table that a job writes. Two workers may run any method at once, and may repeat it. */
export interface TableOutput {
  /** Names the table in messages. */
  readonly place: string;
  /** The prefix of the table's files in the job's output, into which the committer moves them. Undefined for a kind with a `sink`. */
  readonly folder: string | undefined;
  /** Fails if the job could not commit. It changes nothing. */
  check(): Promise<void>;
  /** Returns the job's mark if it has a load or a key, and the table's basis if the job needs it. @param read the paths of the tables that the job reads */
  state(read: readonly string[]): Promise<{ readonly table?: TableBasis; readonly mark?: OutputMark }>;
  /** Returns what tasks must know to write the table. A kind that must create it first also returns the basis of an empty table. */
  open(
    read: readonly string[],
  ): Promise<{ readonly table?: TableBasis; readonly description: string | undefined }>;
  /** Runs in place of the commit if the job has no new files. It only warns of a failure. */
  maintain?(): Promise<void>;
  /** Loads the table for one phase of the commit. */
  begin(request: PublishRequest): Promise<TableCommit>;
  /** Whether the table has the job's rows, although a step of the commit has failed. */
  isDone(request: PublishRequest): Promise<boolean>;
}

/** A file that a task has written for a table. In a `folder`, its name is relative to the job's output. */
export type TableFile = Pick<ManifestFile, "name" | "records" | "sha256">;

/** A job's change of one table, on the state that was last loaded. `table-committer.ts` calls the methods in this order. */
export interface TableCommit {
  /** `done`: the table has the job's rows, so only `finish` is called. `empty`: the job changes nothing, and leaves no record. */
  readonly progress: "due" | "empty" | "done";
  /** Does all that may fail before any output commits. Returns the files that a merge adds, for the job's result. */
  prepare(files: readonly TableFile[]): Promise<readonly ManifestFile[]>;
  /** Builds the commit without changing the table. */
  stage(files: readonly TableFile[]): Promise<void>;
  /** Commits, unless the table has changed. Returns false if it has loaded a later state, for which the commit must be staged again. */
  send(means: CommitMeans): Promise<boolean>;
  /** Removes a staged commit that was not sent. */
  discard?(): Promise<void>;
  /** Does what is optional, after all outputs have committed. */
  finish(files: readonly TableFile[], afterStep: AfterStep): Promise<void>;
}

export interface CommitMeans {
  /** Fails once the job has ended. Call it before a request is repeated. */
  checkIsOpen(): Promise<void>;
  /** Call it if a commit was sent without an answer, and may still arrive. */
  onDoubt(): void;
  readonly afterStep: AfterStep;
}
