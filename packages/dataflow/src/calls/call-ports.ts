/**
 * The services that a task needs to call the function of an async step. Without them, the task enforces the limits
 * locally and stores no results.
 */
import type { CallLease, CallRequest } from "@fanfold/job";
import type { Resources } from "./resources.js";

export interface CallPorts {
  readonly journals?: Journals | undefined;
  /**
   * Unset in a trial: a test, sample, preview, replay or simulation. There `writeBatches` passes its rows on instead of
   * writing them, and the cache does not record which results were used.
   */
  readonly isRealRun?: boolean | undefined;
  /** Set if the program takes only the first rows, so that pipelined steps should not call far ahead. */
  readonly endsEarly?: boolean | undefined;
  readonly link?: CallLink | undefined;
  /**
   * The resources that the step's `open` function creates. Default: the task opens its own resource, and
   * disposes of it.
   */
  readonly resources?: Resources | undefined;
  /**
   * If set, the task makes no calls and only uses stored results. A row without a result then fails the task
   * (`fail`), or is left out (`omit`).
   */
  readonly ifMissing?: "fail" | "omit" | undefined;
}

/**
 * Requests a lease from the `CallLedger` that enforces the step's limits. A request or its answer may be
 * lost.
 */
export type CallLink = (request: CallRequest, onLease: (lease: CallLease) => void) => void;

export interface Journals {
  readonly jobId: string;
  /** The name of this attempt, unique within its job. */
  readonly attempt: string;
  /** Set if the attempt may start again in a new process: a name that its processes share, and no other attempt has. */
  readonly series?: string | undefined;
  /**
   * Set if the task runs again because its output was lost: the name of the attempt that made that output.
   * This attempt must produce the same output.
   */
  readonly winner?: string | undefined;
  /** Returns a folder that is removed when the job ends. */
  temporary(name: string): JournalFolder;
  /** Returns a folder of the cache; `undefined` if the job has no cache. */
  cached(name: string): JournalFolder | undefined;
  /** Identifies a step's functions with the values that they read. Without it, only their source counts. */
  fingerprintOf?(functions: readonly unknown[]): Promise<Fingerprint | undefined>;
}

export interface Fingerprint {
  /** Eight hex digits. */
  readonly digest: string;
  /** The values that it covers, such as `params.model`. */
  readonly names: readonly string[];
}

export interface StoredJournal {
  readonly name: string;
  readonly bytes: number;
}

/**
 * A folder of journals, which are append-only files with one writer each. Its methods fail with a
 * `FanfoldError`.
 */
export interface JournalFolder {
  /** Lists the journals in the folder; empty if the folder does not exist. */
  list(): Promise<readonly StoredJournal[]>;
  /** Yields the first `journal.bytes` bytes of the file; fewer if it is now shorter or was deleted. */
  read(journal: StoredJournal): AsyncIterable<Uint8Array>;
  /**
   * Opens a new journal, and creates the folder if needed. The file appears when its first bytes are written.
   */
  create(name: string): JournalWriter;
  /** Creates or replaces a whole file of about this size, and creates the folder if needed. */
  replace(name: string, chunks: AsyncIterable<Uint8Array>, bytes: number): Promise<void>;
}

export interface JournalWriter {
  /**
   * Takes ownership of the bytes, and makes them durable within a second. @throws the error of an earlier
   * failed write
   */
  append(bytes: Uint8Array): void;
  /** Returns a promise while the storage is behind; no more calls should start until it resolves. */
  backlog(): Promise<void> | undefined;
  /** Resolves when all bytes are durable. */
  close(): Promise<void>;
}
