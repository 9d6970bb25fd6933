/** One stage of one job in the replicated table: its tasks, its counts, and what its failures have come to. */
import type { Stage } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { PartitionSizes } from "./partition-sizes.js";
import { TaskColumns } from "./task-columns.js";
import type { FailureKind } from "./task-result.js";
import type { Totals } from "./totals.js";

/** Recorded so that a report that comes twice counts once, and for people to read. */
export interface FailureRecord {
  readonly attempt: number;
  readonly epoch: number;
  readonly workerId: string;
  readonly kind: FailureKind;
  readonly message: string;
  /** The record or key that the code failed at, as far as it is known. */
  readonly record?: string;
}

export class StageTable {
  /** A failed job may go on with a plan that has another one in its place. */
  stage: Stage;
  tasks: number;
  columns: TaskColumns;
  /** How many tasks read each partition, where it is not one for all; see `partition-pieces.ts`. */
  pieces: readonly number[] | undefined = undefined;
  /** Of a stage that another one reads which may be cut: how large its partitions are. */
  sizes: PartitionSizes | undefined = undefined;
  /** Tasks in state `taskDone`. */
  done = 0;
  /** Tasks that have ever had a winner. Never falls. */
  won = 0;
  /** Attempts that ended badly, those lost not included. */
  failedAttempts = 0;
  lostAttempts = 0;
  /** Outputs that were lost, and have been made again. */
  remade = 0;
  /** Second attempts that have overtaken the first. */
  backupsWon = 0;
  /** Since when tasks may run; `null` while stages before it are not done for the first time. */
  startedMs: number | null = null;
  finishedMs: number | null = null;
  /** Of the few tasks that have failed. */
  readonly failures: Map<number, FailureRecord[]> = new Map();
  /** Reports against the output at hand of a task. */
  readonly fetchFailures: Map<number, number> = new Map();
  /** How often the stage was done and had to be opened again since its outputs could not be fetched. */
  fetchRounds = 0;
  /** How often a re-made output differed from the one before: the version of what consumers read. */
  inputsVersion = 0;
  /** Sample stages: keys by task, until the boundaries are computed from them. */
  readonly keySamples: Map<number, Uint8Array> = new Map();
  /** Of a stage that a sample is taken for. */
  boundaries: readonly Uint8Array[] | undefined = undefined;
  /** The loop that it belongs to ended before its round: it has nothing to do, and counts as done. */
  isSkipped = false;
  /** Its outputs are deleted, as nothing reads them any more. They are made again if those of its readers are lost. */
  isDropped = false;
  /** Ids of the stages that it reads, and of those that read it, once somebody has asked. */
  sources: readonly number[] | undefined = undefined;
  consumers: readonly number[] | undefined = undefined;
  readonly metrics: Totals = new Map();
  /** The observations of its winners; see `findings.ts` in `job`. */
  readonly observed: Totals = new Map();

  constructor(stage: Stage, tasks: number) {
    this.stage = stage;
    this.tasks = tasks;
    this.columns = new TaskColumns(tasks);
  }

  /** Has several tasks read some partitions. No task of the stage may have begun. */
  cut(pieces: readonly number[]): void {
    this.pieces = pieces;
    this.tasks = pieces.reduce((sum, count) => sum + count, 0);
    this.columns = new TaskColumns(this.tasks);
  }

  /** How many tasks the plan gives it: one for each partition, however many read it. */
  get plannedTasks(): number {
    return this.pieces?.length ?? this.tasks;
  }

  get isDone(): boolean {
    return this.isSkipped || (this.startedMs !== null && this.done === this.tasks);
  }

  get feedsShuffle(): boolean {
    return this.stage.output.type === "shuffle";
  }

  /** Whether it has a task of this number, and still knows about it. */
  hasTask(task: number): boolean {
    return Number.isInteger(task) && task >= 0 && task < this.columns.length;
  }

  /** Forgets the tasks, when the job is over; counts stay. */
  compact(): void {
    this.columns = new TaskColumns(0);
    this.failures.clear();
    this.fetchFailures.clear();
    this.keySamples.clear();
    this.observed.clear();
    this.boundaries = undefined;
  }

  /** What all its tasks write, judged by those that are done; undefined while there are none. */
  get expectedBytesOut(): number | undefined {
    const bytes = this.metrics.get("bytesOut");
    return bytes === undefined || this.won === 0 ? undefined : Math.round((bytes / this.won) * this.tasks);
  }

  /** Counts a failure once; `false` if it is known. */
  recordFailure(id: AttemptId, record: FailureRecord): boolean {
    const records = this.failures.get(id.task) ?? [];
    if (records.some((known) => known.attempt === id.attempt && known.epoch === id.epoch)) return false;
    records.push(record);
    this.failures.set(id.task, records);
    this.failedAttempts += 1;
    return true;
  }

  /** Whether an attempt at the task ended with its process, and nobody knows at which record. */
  hasUntoldFailure(task: number): boolean {
    const records = this.failures.get(task);
    return records?.some(({ kind, record }) => kind !== "fetchFailed" && record === undefined) ?? false;
  }

  failuresOf(task: number, kind: FailureKind): number {
    const records = this.failures.get(task);
    return records === undefined ? 0 : records.filter((record) => record.kind === kind).length;
  }
}

/** What people call a stage: its step's name, or what it does. */
export function stageLabel({ name, kind }: Pick<Stage, "name" | "kind">): string {
  return name === undefined ? kind : `"${name}"`;
}

/** What people call a task. */
export function taskLabel(stage: Pick<Stage, "name" | "kind">, task: number): string {
  return stage.name === undefined ? `${stage.kind} task ${task}` : `task ${task} of ${stageLabel(stage)}`;
}
