/**
 * The changes that a command made. The leader's scheduler and watchers use them. A follower may ignore them,
 * because the table has the same information.
 */
import type { ErrorReport } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { JobState } from "./job-spec.js";

export type TableEvent =
  /** A submission was accepted as `jobId`. With `isNew: false`, that is an earlier job with the same key. */
  | {
      readonly type: "jobAccepted";
      readonly requestedJobId: string;
      readonly jobId: string;
      readonly isNew: boolean;
    }
  | { readonly type: "jobRefused"; readonly requestedJobId: string; readonly error: ErrorReport }
  | {
      readonly type: "jobStateChanged";
      readonly jobId: string;
      readonly from: JobState;
      readonly state: JobState;
    }
  /** The stage is skipped, because its loop ended in an earlier round. */
  | { readonly type: "stageSkipped"; readonly jobId: string; readonly stage: number }
  /** Some partitions of the stage were split, so it has more tasks than planned. None of them has started. */
  | { readonly type: "stageCut"; readonly jobId: string; readonly stage: number }
  /** A failed job has released the results that it kept, and can no longer be resumed. */
  | { readonly type: "jobReleased"; readonly jobId: string; readonly out: string | null }
  /**
   * The job has switched to its fallback plan (`Plan.fallback`), starts over, or is rolled back. Attempts that began earlier
   * no longer count.
   */
  | { readonly type: "jobFellBack"; readonly jobId: string }
  /** A lost output of the stage was recomputed with other rows, so the results of `tasks` later tasks were discarded. */
  | { readonly type: "jobRolledBack"; readonly jobId: string; readonly stage: number; readonly tasks: number }
  /** The job's input is listed, and its stages have been created. */
  | { readonly type: "jobPlanned"; readonly jobId: string }
  /**
   * The attempt has won its task. `isRepeat` means that it had won before, and `isRemade` that it replaces a
   * lost output.
   */
  | {
      readonly type: "attemptWon";
      readonly attempt: AttemptId;
      readonly workerId: string;
      readonly isRepeat: boolean;
      readonly isRemade: boolean;
      /** The result came from the cache, so the attempt's time says nothing about the stage or the worker. */
      readonly isReused?: true;
      /** Set for the first result of a task that writes a shuffle; see `PartitionSizes`. */
      readonly partitionSizes?: Uint8Array;
    }
  /** The attempt's result is ignored, and its files can be deleted. */
  | {
      readonly type: "attemptRefused";
      readonly attempt: AttemptId;
      readonly workerId: string;
      readonly reason: "alreadyWon" | "inputsChanged" | "jobOver";
    }
  /** The attempt's failure is recorded; its report may be forgotten. */
  | { readonly type: "failureRecorded"; readonly attempt: AttemptId; readonly workerId: string }
  /**
   * The task must run again. `attempt` is the failed attempt, or absent for a lost output. `avoidWorkerId` is
   * the worker on which it failed. `isTransient` is set if user code failed with a transient error.
   */
  | {
      readonly type: "taskRequeued";
      readonly jobId: string;
      readonly stage: number;
      readonly task: number;
      readonly reason: "failed" | "exited" | "fetchFailed" | "outputLost" | "inputsChanged";
      readonly attempt: AttemptId | undefined;
      readonly avoidWorkerId: string | undefined;
      readonly isTransient?: true;
    }
  /** The workers that hold a map output have changed. Readers now ask this worker first. */
  | {
      readonly type: "outputMoved";
      readonly jobId: string;
      readonly stage: number;
      readonly task: number;
      readonly workerId: string;
    }
  /** The task's lost output is there again, or no longer needed. The task need not run again. */
  | { readonly type: "outputFound"; readonly jobId: string; readonly stage: number; readonly task: number }
  /** All tasks of the stage have a winning attempt, and their outputs are available. */
  | { readonly type: "stageDone"; readonly jobId: string; readonly stage: number }
  /** Nothing reads the stage's outputs any more, so they can be deleted. */
  | { readonly type: "outputsDropped"; readonly jobId: string; readonly stage: number }
  /**
   * A recomputed output of this stage differs from the old one. Its readers start over.
   */
  | { readonly type: "outputsChanged"; readonly jobId: string; readonly stage: number }
  /** A part of a participant's vote is logged, and more are to come. */
  | { readonly type: "filesListed"; readonly jobId: string; readonly participant: number }
  /** A participant of the publication has voted, committed or aborted. */
  | { readonly type: "participantChanged"; readonly jobId: string; readonly participant: number }
  | { readonly type: "scheduleRefused"; readonly error: ErrorReport }
  | { readonly type: "jobForgotten"; readonly jobId: string };
