/** What the leader's scheduler is told. Whoever drives it hands inputs over one by one, in the order they came. */
import type { CallRequest, ErrorReport, Resources, Split } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { Command, JobChange, ManifestSummary } from "../table/command.js";
import type { JobSpec } from "../table/job-spec.js";
import type { PublicationStep } from "../table/participants.js";
import type { StorageView } from "../table/storage-view.js";
import type { TableEvent } from "../table/table-event.js";
import type { MapOutputRef, OutputCopy, TaskResult } from "../table/task-result.js";

export type SchedulerInput =
  /**
   * The time, a few times a second; rates and grace periods go by it, and commands are stamped with the latest. It never
   * jumps. `stepMs` is how far the system's clock has been set ahead of it during this term. `slackMs` is added to timeouts while the cluster is overloaded.
   */
  | { readonly type: "tick"; readonly nowMs: number; readonly stepMs?: number; readonly slackMs?: number }
  | WorkerJoined
  /** The worker is given up: silent for too long, or it has drained and announced its exit (`isDrained`). */
  | { readonly type: "workerLost"; readonly workerId: string; readonly isDrained?: true }
  | { readonly type: "reachChanged"; readonly workerId: string; readonly reach: Reach }
  /** The worker finishes what it runs and takes nothing new. */
  | { readonly type: "workerDraining"; readonly workerId: string }
  /** `progress` names every attempt that the worker runs; those that it should not be running are stopped. */
  | {
      readonly type: "heartbeat";
      readonly workerId: string;
      readonly progress: readonly AttemptProgress[];
      /** Why the worker cannot run tasks. */
      readonly problem?: string | undefined;
    }
  /** An attempt of an async step asks for a share of the step's limits. The answer is `leaseCalls`. */
  | {
      readonly type: "callsRequested";
      readonly workerId: string;
      readonly attempt: AttemptId;
      readonly request: CallRequest;
    }
  /** The end of an attempt. Workers repeat it to each new leader until it is settled. */
  | { readonly type: "attemptReported"; readonly workerId: string; readonly report: AttemptReport }
  /** A command was decided and the table has applied it, with these events. Every command, whoever proposed it. */
  | {
      readonly type: "decided";
      readonly index: number;
      readonly command: Command;
      readonly events: readonly TableEvent[];
    }
  /** A client's submit. `jobId` is fresh, chosen by the caller; the reply says which job it became. */
  | {
      readonly type: "submit";
      readonly requestId: string;
      readonly jobId: string;
      readonly key?: string;
      readonly spec: JobSpec;
    }
  /** `by`: who asks. */
  | { readonly type: "cancel"; readonly requestId: string; readonly jobId: string; readonly by?: string }
  | { readonly type: "pause"; readonly requestId: string; readonly jobId: string; readonly by?: string }
  | {
      readonly type: "resume";
      readonly requestId: string;
      readonly jobId: string;
      readonly by?: string;
      /** Of a failed job that goes on otherwise. */
      readonly change?: JobChange;
    }
  /** Asks for rows that a task of a pipeline's stage begins with. The reply has them. */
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
      readonly workerId: string;
      readonly jobId: string;
      readonly outcome: { readonly splits: readonly Split[] } | { readonly error: ErrorReport };
      /** Absent if the outcome is the same for every worker, as for files in object stores. */
      readonly view?: StorageView | undefined;
      /** The mark that the worker has written. A listing outlives links and terms, so it may be that of an earlier order. */
      readonly mark?: string | undefined;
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
      readonly workerId: string;
      readonly jobId: string;
      readonly step: PublicationStep;
      readonly participant: number;
      readonly round?: number | undefined;
      readonly outcome: { readonly manifest: ManifestSummary } | { readonly error: ErrorReport };
    };

/** Whether other workers can dial a worker: yes, no, or not known yet. */
export type Reach = "open" | "edge" | "unknown";

export interface WorkerInfo {
  /** Names one run of one daemon: a daemon that starts again has a new id, since what it held may be gone. */
  readonly workerId: string;
  /** For people; stays the same over restarts. */
  readonly name: string;
  /** Attempts it can run at a time. */
  readonly slots: number;
  /** Workers of one host can read each other's segments as files. */
  readonly hostId: string;
  /** Where other workers fetch its segments. */
  readonly shuffleUrl: string;
  /** Its resources and labels. Without them it meets every need. */
  readonly has?: Resources;
}

/** A worker connected, for the first time or again: all that is believed about its attempts is replaced by `running`. */
export interface WorkerJoined {
  readonly type: "workerJoined";
  readonly worker: WorkerInfo;
  /** Default `open`. */
  readonly reach?: Reach;
  readonly running: readonly RunningAttempt[];
  /** Jobs of which it keeps files; those that are over are answered with `discardJob`. */
  readonly heldJobs: readonly string[];
  /** The map outputs that it has. Those that were counted as lost need not be made again. */
  readonly heldOutputs?: readonly AttemptId[] | undefined;
}

export interface RunningAttempt {
  readonly attempt: AttemptId;
  readonly inputsVersion: number;
  /** It has not been told of all outputs that it reads. */
  readonly isWaiting?: true;
  /** It needs no slot any more, and its report follows. */
  readonly hasEnded?: true;
}

export interface AttemptProgress {
  readonly attempt: AttemptId;
  /** Absolute values so far, by the names of `TaskResult.metrics`. */
  readonly metrics: Readonly<Record<string, number>>;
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
    }
  | {
      readonly type: "fetchFailed";
      readonly attempt: AttemptId;
      readonly inputsVersion?: number;
      readonly error: ErrorReport;
      readonly missing: readonly MapOutputRef[];
    }
  /** The worker ended it for its own reasons (it drains, or `stopAttempt` has been obeyed). */
  | { readonly type: "stopped"; readonly attempt: AttemptId };
