/** A job as people see it: plain data for `status --json`, progress displays and the dashboard. */
import type { CallCounts, ErrorReport } from "@fanfold/job";
import type { ManifestSummary, PublishedFile } from "../table/command.js";
import type { JobState } from "../table/job-spec.js";

/** What programs outside are promised: the vote on a publication is a step of committing to them. */
export type ShownJobState = Exclude<JobState, "preparing">;

/** How far the publication of a job's output is. Until it is `decided` the job may still be cancelled, or fail. */
export type CommitStep = "preparing" | "decided";

export interface JobSummary {
  readonly id: string;
  readonly name: string;
  /** Who has submitted it; absent in an embedded cluster, and for jobs of earlier builds. */
  readonly owner?: string;
  /** Who has paused or cancelled it. */
  readonly stoppedBy?: string;
  readonly state: ShownJobState;
  /** `null` in any state but `committing`. */
  readonly commit: CommitStep | null;
  readonly out: string | null;
  /** Empty until the input is listed. */
  readonly stages: readonly StageSummary[];
  /** Sums over winning attempts. */
  readonly counters: Readonly<Record<string, number>>;
  /** Bad records that winning attempts have skipped. */
  readonly skippedRecords: number;
  /** Doubts about the result, each once; absent if there are none. */
  readonly warnings?: readonly string[];
  /** Published files; empty before the job has succeeded. */
  readonly outputs: readonly PublishedFile[];
  readonly manifest: ManifestSummary | null;
  readonly error: ErrorReport | null;
  /** Until when a failed job can be resumed, in milliseconds since 1970. */
  readonly keptUntilMs?: number;
  readonly times: JobTimes;
}

/** Milliseconds since 1970; `null` for what has not happened. */
export interface JobTimes {
  readonly submittedMs: number;
  readonly plannedMs: number | null;
  readonly committedMs: number | null;
  readonly finishedMs: number | null;
}

export interface SlowWorker {
  readonly workerId: string;
  /** Its time for a task by the median worker's: 2 and more. */
  readonly slowness: number;
}

export interface StageSummary {
  readonly id: number;
  readonly kind: "sample" | "map" | "reduce";
  /** In a pipeline, the name of the stage's first step. */
  readonly name?: string;
  /** The names of other steps whose rows it makes. */
  readonly within?: readonly string[];
  /** The loop that it belongs to ended before its round. */
  readonly isSkipped?: true;
  readonly tasks: number;
  /** How many tasks read each partition, where some partitions were cut. */
  readonly pieces?: readonly number[];
  /** Tasks with a winner whose output is there. */
  readonly done: number;
  /** Progress from 0 to 1. Running tasks count by the share of their input that they have read. */
  readonly share: number;
  /** Why its waiting tasks cannot start, if that is not the lack of a free slot. */
  readonly heldUp?: {
    readonly code: "unmetNeed" | "resourcesBusy" | "maxSlots" | "noReachableWorker";
    readonly text: string;
  };
  /** Attempts running now, as far as this leader knows. */
  readonly running: number;
  /** Attempts that failed (threw, exited, or could not fetch), over the whole life of the stage. */
  readonly failed: number;
  /** Attempts lost with their worker; they count against nothing. */
  readonly lost: number;
  /** Outputs that were lost, and have been made again by running their tasks once more. */
  readonly remade: number;
  /** Second attempts at slow tasks: those under way now, and those that have overtaken the first. */
  readonly backups: number;
  readonly backupsWon: number;
  /** Workers that take much longer for its tasks than others, the slowest first: the last tasks are left to others. */
  readonly slowWorkers: readonly SlowWorker[];
  /** Finished (winning attempts) and live progress together. */
  readonly recordsIn: number;
  readonly bytesIn: number;
  readonly recordsOut: number;
  readonly bytesOut: number;
  /** Over the last few seconds; 0 when not known. */
  readonly recordsInPerSecond: number;
  readonly bytesInPerSecond: number;
  /** For an async step: its counts so far. */
  readonly calls?: CallCounts;
  /** Its `map` is async and has mostly waited, for one record at a time. */
  readonly mostlyWaits?: true;
  /** All metrics of winning attempts, by name. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Since when its tasks may run, and when the last one finished. */
  readonly startedMs: number | null;
  readonly finishedMs: number | null;
}
