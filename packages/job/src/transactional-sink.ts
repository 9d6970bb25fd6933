/** The interface of custom sinks, which take part in a job's atomic commit. */

import type { OutputMark } from "./basis.js";
import type { ExactTimeType } from "./formats/exact-types.js";
import type { SourceContext, SourceSpec } from "./formats/format.js";
import type { CombineRules, MergeCounts } from "./formats/merge-options.js";
import type { SkippedInput } from "./formats/skipped-input.js";
import type { MarkStep } from "./marks.js";
import { upgradeExtension } from "./upgrade-sinks.js";
import { warningOf } from "./upgrade-warnings.js";
import type { WarningCode } from "./warning-codes.js";
import type { Warn } from "./warning-list.js";

/** Identifies the commit that a step belongs to. It is the same when a step is repeated, and unique to the job. */
export interface SinkTransaction {
  /** The job's id. A job that is resumed after its sinks were aborted gets a suffix: `-2`, `-3` and so on. */
  readonly jobId: string;
  readonly jobName: string;
  /** The name of the output that is written to the sink. */
  readonly output: string;
  /** Parameters of the run. */
  readonly params: unknown;
  /** The key of `--once`. Store it with `jobName` in the transaction of the rows, and take no rows if it is there. */
  readonly once?: string;
  /** The values of `--partition`, by column. Replace exactly those rows, and refuse others in `prepare`. */
  readonly partition?: Readonly<Record<string, string>>;
  /** The process on this machine that the job cannot outlive, such as `fanfold run`. Absent on a cluster, and in `check`. */
  readonly ownerPid?: number;
}

/**
 * A custom destination for an output, which takes part in the job's atomic commit. Each step may run in a separate process
 * and **may run again at any time**, even concurrently with an earlier run that is presumed dead. Make each step
 * idempotent: use `jobId` to find out what has already been done.
 */
export interface TransactionalSink<V = unknown> {
  /** The fields of a transaction that the sink acts on. A run with `once` or `partition` is refused unless that is listed. */
  readonly honors?: readonly ("once" | "partition")[];
  /** Called before the first task. It should throw if `prepare` is certain to fail, for example because a table does not exist. */
  check?(transaction: SinkTransaction): void | Promise<void>;
  /**
   * Stores all values durably but invisibly, so that `commit` cannot fail. If it throws, the job fails; after a transient
   * error, such as a lost connection, it is tried up to three times. A committed output must not be prepared again.
   */
  prepare(transaction: SinkTransaction, values: Iterable<V>): void | Promise<void>;
  /** Makes the prepared values visible. Called after the commit decision is logged, and tried up to eight times. */
  commit(transaction: SinkTransaction): void | Promise<void>;
  /** Removes the prepared values, if there are any. */
  abort(transaction: SinkTransaction): void | Promise<void>;
}

/** The key of a built-in sink's `SinkExtension`. It is registered, because a job's bundle has its own copy of this module. */
export const sinkExtension: unique symbol = Symbol.for("fanfold.sink");

/** Stored bundles call it, so its parameters are fixed. */
export type SinkWarn = (text: string, code?: WarningCode) => void;

export function sinkWarner(warn: Warn): SinkWarn {
  return (text, code) => warn(warningOf({ code, text }));
}

/** The transaction as built-in sinks get it. */
export interface LoadingTransaction extends SinkTransaction {
  readonly load?: MarkStep | undefined;
  /** Call it if the sink takes no rows, because another run has loaded the same files. */
  readonly onAlreadyLoaded?: (() => void) | undefined;
  readonly skipped?: SkippedInput | undefined;
  /** The job's inputs other than files. */
  readonly sources?: readonly SourceSpec[];
  /** The units of the fields that the plan knows to be exact times. */
  readonly timeUnits?: ReadonlyMap<string, ExactTimeType> | undefined;
  /** Whether the plan gives an order to the rows that are equal in these fields. */
  readonly isOrderedWithin?: ((fields: readonly string[]) => boolean) | undefined;
  /** Adds a warning to the job. A copy of a custom sink's transaction lacks it. */
  readonly warn?: SinkWarn;
}

/** The state of a sink before the first task. */
export interface SinkState {
  /** Set if it was asked for: where the rows go, and the mark that the job has there. */
  readonly loaded?: OutputMark;
  /** The argument for `rowCheck`. */
  readonly description?: string;
}

/** The context of a built-in source. */
export interface PipelinedContext extends SourceContext {
  /** Set if slow steps take the rows as they are read. A source that then reads in pages lists itself here, for the run's sink. */
  readonly pagedReads?: Set<object>;
}

export interface PipelinedTransaction
  extends SinkTransaction,
    Pick<LoadingTransaction, "timeUnits" | "isOrderedWithin">,
    Required<Pick<PipelinedContext, "pagedReads">> {
  readonly signal: { throwIfAborted(): void };
  readonly warn: SinkWarn;
}

/** Commits an output batch by batch while its rows are made. Calls must not overlap. */
export interface SinkFlow {
  readonly batchRows: number;
  write(rows: readonly unknown[]): Promise<void>;
  /** The usual steps of the commit follow, without rows. */
  finish(): Promise<void>;
  /** Cleans up after a failure, and returns how many rows the batches have changed. It never rejects. */
  abandon(): Promise<number>;
}

/** The abilities of built-in sinks beyond the public interface. */
export interface SinkExtension {
  /** The fields that the sink was told to write. */
  readonly columns?: readonly string[] | undefined;
  /** The options of a merge, for the planner to check. */
  readonly upsert?:
    | {
        readonly newer?: string | readonly string[] | undefined;
        readonly deleteIf?: string | undefined;
        readonly within?: string | readonly string[] | undefined;
        readonly wholeGroups?: boolean | undefined;
        readonly combine?: CombineRules | undefined;
      }
    | undefined;
  /** Set if rows are merged by key, so that a repeat adds none. */
  readonly isKeyed?: boolean;
  /** Set if the table keeps only the rows of the job. */
  readonly replacesAll?: boolean;
  /** Set if the sink honours `once` and `partition`. */
  readonly knowsRuns?: true;
  /** Set if the rows commit in several transactions, so that no key can commit with them. */
  readonly commitsInBatches?: boolean;
  /** Set if a sync deletes nothing after a skipped record by default. See `skippedFor`. */
  readonly keepsSkipped?: true;
  /** Runs in place of `check`. @throws also if the job loads new files, and the sink could not take each exactly once */
  open(transaction: LoadingTransaction, loadsFiles: boolean): Promise<SinkState>;
  /** Runs in place of `commit`. Each call of `onProgress` starts the step's time limit again. */
  commit?(transaction: LoadingTransaction, onProgress: () => void): Promise<MergeCounts | undefined>;
  /** Set if a pipelined chain may write as it goes. Returns `undefined` if the first row shows that all rows are needed. */
  readonly flow?: (transaction: PipelinedTransaction, first: unknown) => SinkFlow | undefined;
  /** Returns a function that throws for a row that the sink is certain to refuse. It needs no connection. */
  rowCheck(description: string): (row: unknown) => void;
}

/** Returns a custom sink's transaction. The sink may pass it on to a built-in one, which needs the hidden fields to protect stored rows. */
export function withHiddenFields(
  transaction: SinkTransaction,
  fields: Pick<LoadingTransaction, "skipped" | "sources" | "warn" | "isOrderedWithin">,
): SinkTransaction {
  const hidden = Object.entries(fields).map(([name, value]) => [name, { value }]);
  return Object.defineProperties({ ...transaction }, Object.fromEntries(hidden));
}

export function extensionOf(sink: object | undefined): SinkExtension | undefined {
  const extension: SinkExtension | undefined = sink && Reflect.get(sink, sinkExtension);
  return extension && upgradeExtension(extension);
}
