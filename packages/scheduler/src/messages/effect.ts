/**
 * The effects of the scheduler. Each step returns a list that must be carried out in order; for example,
 * `sendMapOutputs` comes before the `assignTask` that needs it. Effects for one worker must reach it in order or not
 * at all.
 */
import type { CallLease, ErrorReport, OutputOptions } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { Command } from "../table/command.js";
import type { JobSource, JobState } from "../table/job-spec.js";
import type { PublicationStep } from "../table/participants.js";
import type { MapOutputRef, OutputFile } from "../table/task-result.js";
import type { Quarantine } from "./quarantine.js";
import type { TaskAssignment, WorkerAddress } from "./task-assignment.js";

export type Effect =
  /** Append the command to the log. When it is decided, apply it to the table, then pass it in as `decided`. */
  | { readonly type: "propose"; readonly command: Command }
  | { readonly type: "assignTask"; readonly workerId: string; readonly assignment: TaskAssignment }
  /**
   * End the attempt's executor and delete its files, even if the attempt has already ended. The worker answers with
   * one report: the one that it had already sent, or else `stopped`.
   */
  | {
      readonly type: "stopAttempt";
      readonly workerId: string;
      readonly attempt: AttemptId;
      readonly reason: StopReason;
    }
  /** The attempt's report is processed and need not be repeated. Keep its files if it `hasWon`, else delete them. */
  | {
      readonly type: "settleAttempt";
      readonly workerId: string;
      readonly attempt: AttemptId;
      readonly hasWon: boolean;
    }
  /** Pass the lease on to the attempt, if it still runs. */
  | {
      readonly type: "leaseCalls";
      readonly workerId: string;
      readonly attempt: AttemptId;
      readonly lease: CallLease;
    }
  | CopyOutputs
  | SendMapOutputs
  | SendBoundaries
  | ListInputs
  | CheckStorage
  /**
   * The worker sees different storage than the job was planned on. It logs the reason, which also becomes a
   * warning of the job.
   */
  | { readonly type: "leaveOut"; readonly workerId: string; readonly jobId: string; readonly reason: string }
  | PublishOutput
  /**
   * This worker's failures look like a fault of its machine. It gets no tasks until the given time, then it is tried
   * again. For display only.
   */
  | WorkerQuarantined
  /** A worker's quarantine has ended. */
  | { readonly type: "quarantineEnded"; readonly workerId: string }
  /** A draining worker may leave: it runs nothing, and other workers have the outputs that are still needed. */
  | { readonly type: "releaseWorker"; readonly workerId: string }
  /** The job has ended. These workers must stop any remaining work for it, delete its segments and remove its staging folder. */
  | {
      readonly type: "discardJob";
      readonly workerIds: readonly string[];
      readonly jobId: string;
      readonly out: string | null;
    }
  /** These workers must delete their copies of the stage's outputs. */
  | {
      readonly type: "dropOutputs";
      readonly workerIds: readonly string[];
      readonly jobId: string;
      readonly stage: number;
    }
  /**
   * The job's summary (`describeJob`) has changed. Sent at most once per job and scheduler step, and not for
   * progress alone.
   */
  | { readonly type: "jobChanged"; readonly jobId: string }
  | { readonly type: "reply"; readonly requestId: string; readonly outcome: RequestOutcome };

/** Send these map outputs of one job to another worker. The worker answers with `outputsCopied`, also if that fails. */
export interface CopyOutputs {
  readonly type: "copyOutputs";
  readonly workerId: string;
  /** Identifies the order within this term; the answer repeats it. */
  readonly order: number;
  readonly jobId: string;
  readonly outputs: readonly MapOutputRef[];
  readonly target: WorkerAddress;
}

export interface WorkerQuarantined {
  readonly type: "workerQuarantined";
  readonly workerId: string;
  readonly quarantine: Quarantine;
}

export type StopReason =
  | "jobOver"
  | "superseded"
  | "inputsChanged"
  | "preempted"
  /** The attempt is preempted so that another job gets its fair share of slots. */
  | "yielded";

export type RequestOutcome =
  /** The reply to a client's request. `isNew` is false if a job with the same key already existed, or if the request changed nothing. */
  | {
      readonly ok: true;
      readonly jobId: string;
      readonly state: JobState;
      readonly isNew: boolean;
      /** Set in the reply to `showRows`; see `TaskResult`. */
      readonly shown?: Uint8Array;
    }
  | { readonly ok: false; readonly error: ErrorReport };

/**
 * Says where the outputs of a map stage are. A worker's first message for a stage has every task with an output
 * (`isComplete`); later ones have only new outputs. Entries replace earlier ones of the same task. Entries of other
 * tasks stay valid.
 */
export interface SendMapOutputs {
  readonly type: "sendMapOutputs";
  readonly workerId: string;
  readonly jobId: string;
  readonly stage: number;
  /** Increases with every change of the stage, within one term. */
  readonly version: number;
  readonly isComplete: boolean;
  /** The workers that store the outputs. Each item of `entries` refers to one of them by index. */
  readonly holders: readonly MapOutputHolder[];
  readonly entries: readonly MapOutputEntry[];
}

export interface MapOutputHolder {
  readonly workerId: string;
  /** The address at which the worker serves segments; `undefined` if it is not connected now. */
  readonly shuffleUrl: string | undefined;
  readonly hostId: string | undefined;
  /** Set if the worker accepts no connections, not even from its own executors. */
  readonly isEdge?: boolean;
}

export interface MapOutputEntry {
  readonly task: number;
  readonly attempt: number;
  readonly epoch: number;
  /** The worker that stores the output, as an index in `holders`. */
  readonly holder: number;
  /** The segment file, on the holder's host. */
  readonly path: string;
  readonly bytes: number;
  /** The worker with the second copy, for when the holder does not answer. */
  readonly replica?: { readonly holder: number; readonly path: string };
}

/**
 * Says where the keys of a range-partitioned shuffle are divided. Each worker gets it once per map stage, before its
 * first task of that stage.
 */
export interface SendBoundaries {
  readonly type: "sendBoundaries";
  readonly workerId: string;
  readonly jobId: string;
  readonly stage: number;
  /**
   * At most `partitions - 1` encoded keys, ascending. A key equal to a boundary belongs to the partition on its
   * right.
   */
  readonly boundaries: readonly Uint8Array[];
}

/**
 * Tells a worker to check that the output folders can be written, then to list the inputs and divide them
 * into splits. The worker answers with `inputsListed`.
 */
export interface ListInputs extends OutputOptions {
  readonly type: "listInputs";
  readonly workerId: string;
  readonly jobId: string;
  readonly sources: readonly JobSource[];
  readonly splitBytes: number | undefined;
  readonly keepsNumbers: boolean;
  readonly out: string | null;
  /** Further folders for named outputs. */
  readonly folders: readonly string[];
  /** The job's `--stall-timeout`, if it has one. */
  readonly stallTimeoutMs?: number;
  /** Set for an incremental job. The splits of `combinedInputs` are combined, to a degree that suits `slots`. */
  readonly cache?: {
    readonly dir: string;
    readonly jobName: string;
    readonly combinedInputs: readonly number[];
    readonly slots: number;
  };
  /** Set for a run with a key or a mode, so that the worker can tell it from other runs. Its parameters are encoded. */
  readonly run?: { readonly name: string; readonly params: unknown; readonly isScheduled: boolean };
  /** Set if the worker must load the job's code, to list the splits of a source or to check a sink. */
  readonly code?: {
    readonly bundle: string;
    readonly jobName: string;
    readonly params: unknown;
    readonly skipsSinks?: boolean;
  };
  /** Set if the worker must first get the `sources` of this run of a schedule from the job's code. */
  readonly binding?: {
    readonly bundle: string;
    readonly jobName: string;
    readonly params: unknown;
    readonly withConditions: boolean;
    /** Due times whose rows the output has. The run fails if it would add the same rows. */
    readonly appended?: readonly number[];
  };
  /**
   * The name of a marker file to put into each staging folder. Other workers look for it to check that they
   * see the same folder.
   */
  readonly mark?: string;
}

/**
 * Tells a worker to list the job's input too, and to look for the marker file of the worker that listed it
 * first. The worker answers with `storageChecked`.
 */
export interface CheckStorage
  extends Pick<
    ListInputs,
    "workerId" | "jobId" | "sources" | "splitBytes" | "keepsNumbers" | "out" | "folders" | "tables"
  > {
  readonly type: "checkStorage";
  /** Identifies the question; the answer repeats it. */
  readonly check: number;
  readonly mark: string;
}

/**
 * Tells a worker to prepare, commit or abort one output folder or sink. Other workers may already have done
 * this step, wholly or in part. The worker answers with `outputPublished`.
 */
export interface PublishOutput extends OutputOptions {
  readonly type: "publishOutput";
  readonly workerId: string;
  readonly jobId: string;
  readonly jobName: string;
  readonly step: PublicationStep;
  /** The index of the output folder or sink in the result of `participantsOf`. */
  readonly participant: number;
  /** The job's `publicationRound`; absent for 0. The answer repeats it. */
  readonly round?: number;
  readonly kind: "folder" | "sink";
  /** The participant's name: `out`, or its named output. */
  readonly name: string;
  /** The participant's folder; `null` for a sink, or if nothing is published. */
  readonly out: string | null;
  /** The job's main output folder. The tasks' files are staged next to it. */
  readonly main: string | null;
  /**
   * Set for the job's main output folder: the other folders of the same commit, which are published before
   * it.
   */
  readonly others: readonly string[];

  /** Set for an incremental job without `force`. It may replace an output whose rows are all from one of its runs. */
  readonly replacesOwn?: true;
  /** Set for a commit step that the leader tries again if this try fails, unless the commit is refused for good. */
  readonly isRetried?: true;
  /**
   * Set for the commit step of a folder: the latest appending jobs that failed or were cancelled after their commit was
   * decided. The worker must not finish their commits, because a rerun would add their rows again.
   */
  readonly failedJobs?: readonly string[];
  /** The job's `--stall-timeout`, if it has one. */
  readonly stallTimeoutMs?: number;
  /** Set if the job also commits to a sink. */
  readonly hasSinks?: true;
  /** Set for the main output folder of an incremental job: the cache to prune after the commit. */
  readonly cacheDir?: string;
  readonly collectRecords: boolean;
  readonly bundle: string;
  readonly params: unknown;
  /** The time when the output was complete, in milliseconds since 1970. It stays the same if the step is repeated. */
  readonly createdMs: number;
  /** Set for a pipeline, whose outputs each get their own folder. */
  readonly inFolders: boolean;
  /** The outputs of a pipeline that this participant has a folder for, even if they have no rows. */
  readonly outputNames?: readonly string[];
  /** The winning attempts, each with only the files of this folder or sink; empty for an abort. */
  readonly winners: readonly PublicationWinner[];
  readonly counters: Readonly<Record<string, number>>;
}

/** The winning attempt of each task that has files, ordered by stage, then task. */
export interface PublicationWinner {
  readonly attempt: AttemptId;
  readonly kind: "map" | "reduce";
  readonly isSink: boolean;
  /** The partition that the task read. Set if the stage's partitions may have been split. */
  readonly partition?: number;
  readonly outputs: readonly OutputFile[];
}
