/** The identity of an attempt, the resources that it may use, and its reports of progress. */
import { type JobLog, memoryBytesMin, type Warn, type Warning, type WarningOptions } from "@fanfold/job";
import type { ColumnNeeds } from "@fanfold/planner";
import { MemoryBudget, type MemoryLimits } from "@fanfold/records";
import type { RowWatch } from "./row-watch.js";

export interface AttemptSettings extends WarningOptions {
  readonly jobId: string;
  readonly stage: "sample" | "map" | "reduce";
  readonly taskIndex: number;
  readonly attempt: number;
  /** The job's parameters, already validated. */
  readonly params: unknown;
  /** The memory for this attempt's buffers. It is raised to `memoryBytesMin` if it is lower. */
  readonly memoryBytes: number;
  /** An existing, empty folder for this attempt's spills and segment file. */
  readonly workDir: string;
  /** An existing folder for this attempt's output files. */
  readonly outputDir: string;
  /**
   * Whether the pairs of the main output are also written to a `records` file, which preserves their types.
   */
  readonly collectRecords: boolean;
  /** The number of bad records that the job may skip. Default 0. */
  readonly skipBadRecords?: number | undefined;
  /** The number of bad input files that the job may skip. Default 0. */
  readonly skipBadFiles?: number | undefined;
  /** Set if a worker looks for the rows that crash or block this process. */
  readonly rowWatch?: RowWatch | undefined;
  /** The job's limit on the number of attempts per task, if it sets one. */
  readonly maxAttempts?: number | undefined;
  /** Set if the attempt runs inside the user's program. It then retries no record, and ignores the process's other work. */
  readonly isGuest?: boolean | undefined;
  /** Set for `testJob` and `checkLaws`, whose process has timers of its own that begin and end at any time. */
  readonly isInTest?: boolean | undefined;
  /** Returns a promise while the consumer of the rows is behind. The attempt waits for it. */
  readonly backlog?: (() => Promise<void> | undefined) | undefined;
  readonly log: JobLog;
  readonly signal: AbortSignal;
  /** Receives progress reports, at most about every 100 ms. */
  readonly onProgress: (progress: AttemptProgress) => void;
  /** Receives each warning as it arises. The attempt's result lists it too. */
  readonly onWarning?: Warn | undefined;
  /** The environment variables that the job reads, and that its client had but did not send. */
  readonly unsentVariables?: readonly string[] | undefined;
  /** The warnings that the attempt gives before its first row. */
  readonly startWarnings?: readonly Warning[];
  /** The fields that the job's functions read, and that only the files of this task's input can show to exist. */
  readonly columnNeeds?: ColumnNeeds | undefined;
  readonly limits?: AttemptLimits | undefined;
  /** Called when user code reads a field of its context that differs between runs of the same task. */
  readonly onContextRead?: ((field: ContextField) => void) | undefined;
}

export type ContextField = "job.id" | "task.index" | "task.attempt";

/** Limits that tests lower, so that small inputs take the code paths of large ones. */
export interface AttemptLimits {
  readonly memoryBytesMin?: number | undefined;
  readonly bytesMax?: MemoryLimits | undefined;
}

export function budgetOf({
  memoryBytes,
  limits,
}: Pick<AttemptSettings, "memoryBytes" | "limits">): MemoryBudget {
  const usual = new MemoryBudget(Math.max(memoryBytes, memoryBytesMin));
  if (limits === undefined) return usual;
  // Smaller buffers only spill sooner, but a side value or a window beyond its limit is refused.
  const kept = { sideValue: usual.limitOf("sideValue"), window: usual.limitOf("window") };
  const bytes = Math.max(memoryBytes, limits.memoryBytesMin ?? memoryBytesMin);
  return new MemoryBudget(bytes, { ...kept, ...limits.bytesMax });
}

export interface AttemptProgress {
  readonly recordsIn: number;
  readonly bytesIn: number;
  /** The value that `bytesIn` will have when the attempt has read all of its input. */
  readonly bytesTotal: number;
  readonly recordsOut: number;
}
