/** The results and failures that attempts report, in the form in which they are logged. */
import type { ErrorReport, Observed, Plan, StoredWarning } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";

/** One staged output file of one attempt. */
export interface OutputFile {
  /** `part` for the main output; otherwise the name of a named output, or of the typed records file. */
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  readonly records: number;
  /** SHA-256 in hex. */
  readonly sha256: string;
  /** Set if the task has several parts: the number of the one that has written the file. */
  readonly part?: number;
}

/**
 * The prefix of every segment digest, which names the segment's layout. Change it when a task writes
 * different bytes for the same rows than in the last release.
 */
export const segmentLayoutMark = "layout4:";

/** The location of a map attempt's shuffle output. */
export interface SegmentSummary {
  readonly path: string;
  readonly bytes: number;
  /** A digest of the logical content, which is the same for two runs of a deterministic task. */
  readonly digest: string;
  /** The worker that has the file at `path`, if it is not the one that made it. */
  readonly holder?: string;
  /** A second copy on another worker, which is read if the first is gone. */
  readonly replica?: SegmentReplica;
  /** The number of partitions. `partitionSizes` has their approximate sizes; see `PartitionSizes`. */
  readonly partitions?: number;
  readonly partitionSizes?: Uint8Array;
}

export interface SegmentReplica {
  readonly workerId: string;
  readonly path: string;
}

export interface SkippedRecords {
  readonly count: number;
  /** How many of them are whole files. */
  readonly files?: number;
  /** The paths of the first few of those files. */
  readonly paths?: readonly string[];
  /** Descriptions of the first few skipped records, for messages. */
  readonly first: readonly string[];
}

export interface TaskResult {
  /** Set only if the task's stage writes a shuffle. */
  readonly segment?: SegmentSummary;
  /** Set for a sample task: its encoded keys, packed by `packKeys`. */
  readonly keySample?: Uint8Array;
  /** Set if the task has evaluated a loop's `done` as true. */
  readonly endsLoop?: true;
  /** The pipeline's `writeBatches` steps, which cannot be rolled back. Stored plans do not tell them from other async steps. */
  readonly writingSteps?: readonly number[];
  /** The rows of a preview, as JSON lines. They are never logged. */
  readonly shown?: Uint8Array;
  readonly outputs: readonly OutputFile[];
  /** The user's counters. */
  readonly counters: Readonly<Record<string, number>>;
  /** The bad records that the attempt has skipped; absent if there are none. */
  readonly skipped?: SkippedRecords;
  /** `recordsIn`, `bytesIn`, `recordsOut`, `bytesOut` and whatever else the executor measures; added up by name. */
  readonly metrics: Readonly<Record<string, number>>;
  /**
   * Counts for checks, such as the types of the task's keys. They are added up by name, and checked when the
   * stage is done.
   */
  readonly observed?: Observed;
  readonly warnings?: readonly StoredWarning[];
}

/** A finished attempt, as logged. */
export interface FinishedAttempt {
  readonly attempt: AttemptId;
  readonly workerId: string;
  /** The `inputsVersion` that the attempt was assigned with. */
  readonly inputsVersion: number;
  /** Set if the attempt was a backup, and the original was still running. */
  readonly isBackup?: true;
  readonly result: TaskResult;
}

/**
 * Why an attempt ended without a result. `failed`: the code threw. `exited`: the executor's process died.
 * `lost`: its worker went away, or it was stopped. `fetchFailed`: map outputs could not be fetched, which is
 * not the task's fault.
 */
export type FailureKind = "failed" | "exited" | "lost" | "fetchFailed";

/** Identifies a map output as a reduce attempt knew it. The fields are copied from its `MapOutputEntry`. */
export interface MapOutputRef {
  readonly stage: number;
  readonly task: number;
  readonly attempt: number;
  readonly epoch: number;
}

/** A copy of a map output, and its file on the worker that has received it. */
export interface OutputCopy extends MapOutputRef {
  readonly path: string;
}

/** An attempt that ended without a result, as logged. */
export interface FailedAttempt {
  readonly attempt: AttemptId;
  readonly workerId: string;
  readonly kind: FailureKind;
  readonly error: ErrorReport;
  /** Set for `fetchFailed`: the outputs that could not be fetched. */
  readonly missing?: readonly MapOutputRef[];
  readonly replan?: Replan;
}

/** A worker's own plan for a job whose plan another build has made from other steps. See `replan-rules.ts`. */
export interface Replan {
  /** The digest of the plan that the attempt was given. */
  readonly replaces: string;
  readonly plan: Plan;
  readonly writers: readonly BatchWriter[];
}

/** A step of `writeBatches`. */
export interface BatchWriter {
  readonly name: string;
  /** Whether the steps before it are known to give the same rows if they run again. */
  readonly isRepeatable: boolean;
}
