/** The inputs of the scheduler. The caller passes them in one at a time, in the order of their arrival. */
import type {
  Basis,
  CallRequest,
  ErrorReport,
  Resources,
  Split,
  StoredWarning,
  StoreUsage,
} from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { Command, JobChange, ManifestSummary } from "../table/command.js";
import type { JobSource, JobSpec } from "../table/job-spec.js";
import type { PublicationStep } from "../table/participants.js";
import type { DueRun } from "../table/schedule-list.js";
import type { StorageView } from "../table/storage-view.js";
import type { TableEvent } from "../table/table-event.js";
import type { MapOutputRef, OutputCopy, Replan, TaskResult } from "../table/task-result.js";

export type SchedulerInput =
  /**
   * The current time, a few times per second. It drives rates and grace periods, and is stamped on commands.
   * It is monotonic; `stepMs` is how far the system clock has been moved from it during this term. `slackMs`
   * is added to timeouts while the cluster is overloaded.
   */
  | { readonly type: "tick"; readonly nowMs: number; readonly stepMs?: number; readonly slackMs?: number }
  | WorkerJoined
  /**
   * The worker is gone: it was silent for too long, or it has drained and announced its exit (`isDrained`).
   */
  | { readonly type: "workerLost"; readonly workerId: string; readonly isDrained?: true }
  | { readonly type: "reachChanged"; readonly workerId: string; readonly reach: Reach }
  /** An order of this job is too large for its worker's link. Repeating it would not help, so the job fails. */
  | { readonly type: "orderUnsent"; readonly jobId: string; readonly error: ErrorReport }
  /** The worker is draining: it finishes its running attempts, and takes no new ones. */
  | { readonly type: "workerDraining"; readonly workerId: string }
  /**
   * A worker's heartbeat. `progress` lists every attempt that the worker runs, and the scheduler stops those that
   * should not be running.
   */
  | {
      readonly type: "heartbeat";
      readonly workerId: string;
      readonly progress: readonly AttemptProgress[];
      /** Why the worker cannot run tasks. */
      readonly problem?: string | undefined;
      /** A storage call does not return. */
      readonly isHanging?: boolean | undefined;
      /**
       * Limits the hang to the attempts with `isStuck`, and to the listings and publication steps of these jobs. It is absent if the
       * worker's own disk hangs.
       */
      readonly hangingJobs?: readonly string[] | undefined;
      /** The worker can start no process. It may drop the orders that it has. */
      readonly isDefective?: boolean | undefined;
      readonly isDiskFull?: boolean | undefined;
      /** The room in its data folder, which it reports now and then. */
      readonly freeBytes?: number | undefined;
      readonly lockWaits?: readonly LockWait[] | undefined;
    }
  /** An attempt of an async step asks for a share of the step's limits. The answer is `leaseCalls`. */
  | {
      readonly type: "callsRequested";
      readonly workerId: string;
      readonly attempt: AttemptId;
      readonly request: CallRequest;
    }
  /** A worker reports the end of an attempt. It repeats the report to each new leader until one acknowledges it with `settleAttempt`. */
  | { readonly type: "attemptReported"; readonly workerId: string; readonly report: AttemptReport }
  /**
   * A command was decided, and applying it to the table produced these events. Sent for every command,
   * also those that another coordinator proposed.
   */
  | {
      readonly type: "decided";
      readonly index: number;
      readonly command: Command;
      readonly events: readonly TableEvent[];
    }
  /**
   * A client submits a job. The caller generates `jobId`; the reply has the actual id, which differs if `key`
   * is known.
   */
  | {
      readonly type: "submit";
      readonly requestId: string;
      readonly jobId: string;
      readonly key?: string;
      readonly spec: JobSpec;
      readonly run?: DueRun;
    }
  /** A user cancels a job. `by` is that user's name. */
  | { readonly type: "cancel"; readonly requestId: string; readonly jobId: string; readonly by?: string }
  | { readonly type: "pause"; readonly requestId: string; readonly jobId: string; readonly by?: string }
  | {
      readonly type: "resume";
      readonly requestId: string;
      readonly jobId: string;
      readonly by?: string;
      /** Set if a failed job is resumed with other code or options. */
      readonly change?: JobChange;
    }
  /** Asks for a preview of the rows of one task of a pipeline stage. The reply contains them. */
  | {
      readonly type: "showRows";
      readonly requestId: string;
      readonly jobId: string;
      readonly stage: number;
      readonly task: number;
      readonly rows: number;
      readonly step?: string;
    }
  /** Answer to `listInputs`. */
  | {
      readonly type: "inputsListed";
      readonly storeUsage?: StoreUsage | undefined;
      readonly warnings?: readonly StoredWarning[] | undefined;
      readonly workerId: string;
      readonly jobId: string;
      readonly outcome:
        | {
            readonly splits: readonly Split[];
            readonly basis?: Basis;
            readonly sources?: readonly JobSource[];
          }
        | { readonly error: ErrorReport; readonly sources?: readonly JobSource[] };
      /**
       * How this worker sees the job's files, for comparison with other workers. Absent if the listing is the
       * same for every worker, as for files in object stores.
       */
      readonly view?: StorageView | undefined;
      /**
       * The name of the marker file that the worker has written. It may be the name from an earlier
       * `listInputs`, because a listing continues across reconnects and leader changes.
       */
      readonly mark?: string | undefined;
      /** The number of partitions of the earlier runs of an incremental job. */
      readonly partitions?: number | undefined;
    }
  /** Answer to `copyOutputs`, with the copies that were stored. */
  | {
      readonly type: "outputsCopied";
      readonly workerId: string;
      readonly order: number;
      readonly copies: readonly OutputCopy[];
    }
  /** Answer to `checkStorage`. */
  | {
      readonly type: "storageChecked";
      readonly workerId: string;
      readonly jobId: string;
      readonly check: number;
      readonly view: StorageView;
    }
  /** Answer to `publishOutput`. */
  | {
      readonly type: "outputPublished";
      readonly storeUsage?: StoreUsage | undefined;
      readonly workerId: string;
      readonly jobId: string;
      readonly step: PublicationStep;
      readonly participant: number;
      readonly round?: number | undefined;
      readonly outcome:
        | {
            readonly manifest: ManifestSummary;
            readonly counters?: Readonly<Record<string, number>> | undefined;
            readonly warnings?: readonly StoredWarning[] | undefined;
          }
        | { readonly error: ErrorReport };
    };

/** Whether other workers can connect to a worker: `open` if they can, `edge` if they cannot, or `unknown` until that is tested. */
export type Reach = "open" | "edge" | "unknown";

export interface WorkerInfo {
  /** Identifies one run of a daemon. A restarted daemon has a new id, because its files may be gone. */
  readonly workerId: string;
  /** The name for display, which stays the same across restarts. */
  readonly name: string;
  /** The number of attempts that the worker can run at a time. */
  readonly slots: number;
  /** Set if memory has limited the default of one slot per core. Jobs are planned as if it had not. */
  readonly cores?: number;
  /** Identifies the worker's machine. Workers on the same machine read each other's segments directly as files. */
  readonly hostId: string;
  /** The URL from which other workers fetch this worker's segments. */
  readonly shuffleUrl: string;
  /**
   * The worker's resources and labels. A worker without this field may run any task, whatever the task needs.
   */
  readonly has?: Resources;
  /** The worker's protocol version, which the coordinator adds. */
  readonly release?: number;
}

/** A worker has connected or reconnected. `running` replaces the leader's view of its attempts. */
export interface WorkerJoined {
  readonly type: "workerJoined";
  readonly worker: WorkerInfo;
  /** Whether other workers can connect to this worker. Default: `open`. */
  readonly reach?: Reach;
  readonly running: readonly RunningAttempt[];
  /** The jobs for which the worker has files. The leader sends `discardJob` for those that have ended. */
  readonly heldJobs: readonly string[];
  /** The map outputs that the worker has. Those that were counted as lost need not be recomputed. */
  readonly heldOutputs?: readonly AttemptId[] | undefined;
}

export interface RunningAttempt {
  readonly attempt: AttemptId;
  readonly inputsVersion: number;
  /** The attempt does not know the locations of all its inputs yet. */
  readonly isWaiting?: true;
  /** Set if the attempt has ended and needs no slot any more. Its report follows. */
  readonly hasEnded?: true;
}

export interface AttemptProgress {
  readonly attempt: AttemptId;
  /** Absolute values so far, by the names of `TaskResult.metrics`. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Set if the attempt waits for a storage call that does not return. */
  readonly isStuck?: boolean;
}

export type AttemptReport =
  | {
      readonly type: "finished";
      readonly attempt: AttemptId;
      readonly inputsVersion: number;
      readonly result: TaskResult;
    }
  | {
      readonly type: "failed" | "exited";
      readonly attempt: AttemptId;
      readonly inputsVersion?: number;
      readonly error: ErrorReport;
      readonly replan?: Replan;
    }
  | {
      readonly type: "fetchFailed";
      readonly attempt: AttemptId;
      readonly inputsVersion?: number;
      readonly error: ErrorReport;
      readonly missing: readonly MapOutputRef[];
    }
  /** The worker stopped the attempt, because it is draining or was told to. */
  | { readonly type: "stopped"; readonly attempt: AttemptId };

/** A job whose publication waits, because the job `heldBy` has the lock on the output `out`. */
export interface LockWait {
  readonly jobId: string;
  readonly out: string;
  readonly heldBy: string;
}
