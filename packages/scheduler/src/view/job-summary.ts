/** A job's summary: plain data for `status --json`, progress displays and the web page. */
import type { CallCounts, ErrorReport, Load, StoreUsage } from "@fanfold/job";
import type { ManifestSummary, PublishedFile } from "../table/command.js";
import type { JobState, ScheduledRun } from "../table/job-spec.js";
import type { TaskReuse } from "../table/reuse-metrics.js";

/** The public states of a job. `preparing` is shown as `committing`. */
export type ShownJobState = Exclude<JobState, "preparing">;

/** The progress of a job's publication. Until it is `decided`, the job may still be cancelled or fail. */
export type CommitStep = "preparing" | "decided";

export interface JobSummary {
  readonly id: string;
  readonly name: string;
  /** The user who submitted the job; absent in an embedded cluster, and for jobs of earlier builds. */
  readonly owner?: string;
  /** Set for a run of a schedule: its name, its period, and the due time in milliseconds since 1970. */
  readonly schedule?: ScheduledRun;
  /** The user who paused or cancelled the job. */
  readonly stoppedBy?: string;
  /** How often stages ran again because a lost output was recomputed with other rows, since the submission or the last resume. */
  readonly rollbacks?: number;
  readonly state: ShownJobState;
  /** How far the commit has come; `null` in any state but `committing`. */
  readonly commit: CommitStep | null;
  readonly out: string | null;
  /** The job's stages; empty until the input is listed. */
  readonly stages: readonly StageSummary[];
  /** The slots that the job could use now: its running tasks and those that could start. Absent once it has ended. */
  readonly slotsWanted?: number;
  /** Set while the job waits to publish, because the job `heldBy` has the lock on the output `out`. */
  readonly awaitedLock?: { readonly out: string; readonly heldBy: string };
  /** Set while all workers are of an older release than the client that has submitted the job. */
  readonly needsNewerWorkers?: boolean;
  /** Set once the job has left most of its slots idle for ten seconds under the present leader. */
  readonly serialTime?: SerialTime;
  /** The job's counters. Only the winning attempt of each task counts. */
  readonly counters: Readonly<Record<string, number>>;
  /** The requests to stores of the winning attempts, and of the listing and the commit under the present leader; absent if there are none. */
  readonly storeUsage?: StoreUsage;
  /** Bad records that winning attempts have skipped. */
  readonly skippedRecords: number;
  /** Bad input files that were skipped; absent if there are none. */
  readonly skippedFiles?: number;
  /** The warnings, without duplicates and ignored ones; absent if there are none. */
  readonly warnings?: readonly string[];
  /** The code of each warning. */
  readonly warningCodes?: readonly string[];
  /** Published files; empty before the job has succeeded. */
  readonly outputs: readonly PublishedFile[];
  readonly manifest: ManifestSummary | null;
  readonly error: ErrorReport | null;
  /** The time until which a failed job can be resumed, in milliseconds since the Unix epoch. */
  readonly keptUntilMs?: number;
  /** Set if all outputs already had the key of `once`, so that the job did nothing. */
  readonly isRepeat?: true;
  /** Set for a job with `newFiles()`, once its inputs are listed. */
  readonly load?: Load;
  readonly times: JobTimes;
}

/** When a job reached each milestone, in milliseconds since 1970; `null` if it has not reached it. */
export interface JobTimes {
  readonly submittedMs: number;
  readonly plannedMs: number | null;
  readonly committedMs: number | null;
  readonly finishedMs: number | null;
}

/** For how long a job has waited for a few tasks, or for its commit, while it could have used more slots. */
export interface SerialTime {
  /** The job's whole time since its input was listed, without pauses. */
  readonly jobMs: number;
  readonly commitMs: number;
  /** The outputs that go to sinks, which the commit loads. */
  readonly sinks: readonly string[];
  readonly stages: readonly SerialStage[];
}

/** The time for which a stage had few running tasks. The other measures are from the end of that time. */
export interface SerialStage {
  readonly stage: number;
  readonly ms: number;
  /** The slots that the job could have used. */
  readonly slots: number;
  /** The running time of the oldest task. */
  readonly slowestMs: number;
  /** The median time of the finished tasks; `null` if there are none. */
  readonly usualMs: number | null;
  /** The input of the oldest task, relative to the average. */
  readonly sizeRatio: number;
  /** How the rows are divided among tasks. With `noGroups`, a step that could have groups has none. */
  readonly layout: "splits" | "keys" | "files" | "noGroups" | "oneTask";
  /** A very frequent key of the stage's input, if one is known. */
  readonly key?: string;
}

export interface SlowWorker {
  readonly workerId: string;
  /** The worker's time per task, relative to the median worker; at least 2. */
  readonly slowness: number;
}

export interface StageSummary {
  readonly id: number;
  readonly kind: "sample" | "map" | "reduce";
  /** In a pipeline, the name of the stage's first step. */
  readonly name?: string;
  /** The names of the other steps that run in this stage. */
  readonly within?: readonly string[];
  /** Set if the stage's loop ended before this round. */
  readonly isSkipped?: true;
  readonly tasks: number;
  /** How many tasks read each partition, if some were split or combined. With 0, it shares the task of the one before. */
  readonly pieces?: readonly number[];
  /** Set if the partitions that share a task are merged into one file. */
  readonly isCoalesced?: true;
  /** The number of finished tasks whose output is available. */
  readonly done: number;
  /** Progress from 0 to 1. Running tasks count by the share of their input that they have read. */
  readonly share: number;
  /** Why the stage's waiting tasks cannot start, if the reason is not a lack of free slots. */
  readonly heldUp?: {
    readonly code: "unmetNeed" | "resourcesBusy" | "maxSlots" | "noReachableWorker" | "waitsForStage";
    readonly text: string;
  };
  /** Attempts running now, as far as this leader knows. */
  readonly running: number;
  /** Attempts that failed (threw, exited, or could not fetch), over the whole life of the stage. */
  readonly failed: number;
  /** Attempts lost with their worker; they do not count against the attempt limit. */
  readonly lost: number;
  /** Outputs that were lost and have been recomputed. */
  readonly remade: number;
  /** Outputs of finished tasks that were lost, whether or not they have been recomputed. Absent if there are none. */
  readonly outputsLost?: number;
  /** Backup attempts of slow tasks that are running. `backupsWon` counts those that finished before the original attempt. */
  readonly backups: number;
  readonly backupsWon: number;
  /** Workers that are much slower at this stage's tasks than others, slowest first. They do not get its last tasks. */
  readonly slowWorkers: readonly SlowWorker[];
  /** The records read so far, by both finished and running tasks. */
  readonly recordsIn: number;
  readonly bytesIn: number;
  readonly recordsOut: number;
  readonly bytesOut: number;
  /** The input rate over the last few seconds; 0 if it is unknown. */
  readonly recordsInPerSecond: number;
  readonly bytesInPerSecond: number;
  /** Set for an async step: the counts of its calls so far. */
  readonly calls?: CallCounts;
  /**
   * How many tasks came from the cache, and why the others ran. A task that reads several splits in turn counts once
   * for each. Set in an incremental run, once a task has finished.
   */
  readonly incremental?: TaskReuse;
  /** Set if the stage's `map` is async and spends most of its time waiting, for one record at a time. */
  readonly mostlyWaits?: true;
  /** All metrics of winning attempts, by name. */
  readonly metrics: Readonly<Record<string, number>>;
  /** When the stage's tasks became ready to run. `finishedMs` is when the last one finished. */
  readonly startedMs: number | null;
  readonly finishedMs: number | null;
}
