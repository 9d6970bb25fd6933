/** One stage of a job in the replicated table: its tasks, counts and failures. */
import { type Stage, WarningList } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { PartitionSizes } from "./partition-sizes.js";
import { TaskColumns } from "./task-columns.js";
import type { FailureKind } from "./task-result.js";
import type { Totals } from "./totals.js";

/** A failed attempt. It is recorded for display, and so that a repeated report counts once. */
export interface FailureRecord {
  readonly attempt: number;
  readonly epoch: number;
  readonly workerId: string;
  readonly kind: FailureKind;
  readonly message: string;
  /** The record or key that the code failed at, as far as it is known. */
  readonly record?: string;
}

export interface Division {
  /** The tasks of each partition; see `task-place.ts` in `job`. */
  readonly pieces: readonly number[];
  /** Whether each piece is a file of its own. Otherwise those of a partition are concatenated. */
  readonly hasPieceFiles: boolean;
  readonly isCoalesced: boolean;
}

export class StageTable {
  /** The stage's plan. It may be replaced when a failed job is resumed. */
  stage: Stage;
  tasks: number;
  columns: TaskColumns;
  /** The number of tasks for each partition, if any was split or combined; see `partition-pieces.ts`. */
  pieces: readonly number[] | undefined = undefined;
  /** Whether each piece is a file of its own. It is recorded, because a resume may change the options that decided it. */
  hasPieceFiles = false;
  /** Whether the partitions that share a task are merged by key, and not read in turn. */
  isCoalesced = false;
  /** Partition sizes, recorded if the next stage fits its tasks to them. */
  sizes: PartitionSizes | undefined = undefined;
  /** The number of tasks in state `taskDone`. */
  done = 0;
  /** The number of tasks that have ever finished, even if their output was lost since. It never decreases. */
  won = 0;
  /** The number of failed attempts, excluding lost ones. */
  failedAttempts = 0;
  lostAttempts = 0;
  /** The number of outputs that were lost and have been recomputed. */
  remade = 0;
  /** The number of backups that finished before the original attempt. */
  backupsWon = 0;
  /** When the stage's tasks first became ready to run; `null` until then. */
  startedMs: number | null = null;
  finishedMs: number | null = null;
  /** The failures of each task that has any. */
  readonly failures: Map<number, FailureRecord[]> = new Map();
  /** The number of failed fetches of each task's current output. */
  readonly fetchFailures: Map<number, number> = new Map();
  /** How often the finished stage was reopened because its outputs could not be fetched. */
  fetchRounds = 0;
  /**
   * The version of the stage's outputs. It increases when a recomputed output differs from the previous one.
   */
  inputsVersion = 0;
  /** The keys that each task of a sample stage has reported. They are kept until the range boundaries are computed from them. */
  readonly keySamples: Map<number, Uint8Array> = new Map();
  /** The range boundaries, if the stage is preceded by a sample. */
  boundaries: readonly Uint8Array[] | undefined = undefined;
  /** Set if the stage is in a round that did not run, because its loop ended earlier. The stage then counts as done. */
  isSkipped = false;
  /**
   * Set if the stage's outputs were deleted because nothing reads them any more. They are recomputed if a
   * reader's outputs are lost.
   */
  isDropped = false;
  /** The ids of the stages that this stage reads. `consumers` has those that read it. Both are computed on first use. */
  sources: readonly number[] | undefined = undefined;
  consumers: readonly number[] | undefined = undefined;
  readonly metrics: Totals = new Map();
  /**
   * The totals of the counts that winning attempts report for checks, such as the types of their keys; see
   * `findings.ts` in `job`.
   */
  readonly observed: Totals = new Map();
  /** The warnings of the stage's tasks. The job loses them if the stage runs again. */
  warnings: WarningList = new WarningList();

  constructor(stage: Stage, tasks: number) {
    this.stage = stage;
    this.tasks = tasks;
    this.columns = new TaskColumns(tasks);
  }

  /** Divides the partitions among the tasks. No task of the stage may have started. */
  cut({ pieces, hasPieceFiles, isCoalesced }: Division): void {
    this.pieces = pieces;
    this.hasPieceFiles = hasPieceFiles;
    this.isCoalesced = isCoalesced;
    this.tasks = pieces.reduce((sum, count) => sum + count, 0);
    this.columns = new TaskColumns(this.tasks);
  }

  /** The number of tasks before any partition was split or combined. */
  get plannedTasks(): number {
    return this.pieces?.length ?? this.tasks;
  }

  get isDone(): boolean {
    return this.isSkipped || (this.startedMs !== null && this.done === this.tasks);
  }

  get feedsShuffle(): boolean {
    return this.stage.output.type === "shuffle";
  }

  /** Whether the task exists, and its data has not been dropped by `compact`. */
  hasTask(task: number): boolean {
    return Number.isInteger(task) && task >= 0 && task < this.columns.length;
  }

  /** Drops the per-task data when the job has ended. The counts are kept. */
  compact(): void {
    this.columns = new TaskColumns(0);
    this.failures.clear();
    this.fetchFailures.clear();
    this.keySamples.clear();
    this.observed.clear();
    this.warnings = new WarningList();
    this.boundaries = undefined;
  }

  /**
   * The estimated output bytes of the whole stage, extrapolated from finished tasks; undefined if there are
   * none.
   */
  get expectedBytesOut(): number | undefined {
    const bytes = this.metrics.get("bytesOut");
    return bytes === undefined || this.won === 0 ? undefined : Math.round((bytes / this.won) * this.tasks);
  }

  /** Records a failed attempt. Returns `false` if it was already recorded. */
  recordFailure(id: AttemptId, record: FailureRecord): boolean {
    const records = this.failures.getOrInsert(id.task, []);
    if (records.some((known) => known.attempt === id.attempt && known.epoch === id.epoch)) return false;
    records.push(record);
    this.failedAttempts += 1;
    return true;
  }

  /** Whether an attempt of the task failed at an unknown record, as when its process died. */
  hasUntoldFailure(task: number): boolean {
    const records = this.failures.get(task);
    return records?.some(({ kind, record }) => kind !== "fetchFailed" && record === undefined) ?? false;
  }

  failuresOf(task: number, kind: FailureKind): number {
    const records = this.failures.get(task);
    return records === undefined ? 0 : records.filter((record) => record.kind === kind).length;
  }
}

/** Returns a stage's label for messages: the name of its step, or its kind. */
export function stageLabel({ name, kind }: Pick<Stage, "name" | "kind">): string {
  return name === undefined ? kind : `"${name}"`;
}

/** Returns a task's label for messages. */
export function taskLabel(stage: Pick<Stage, "name" | "kind">, task: number): string {
  return stage.name === undefined ? `${stage.kind} task ${task}` : `task ${task} of ${stageLabel(stage)}`;
}
