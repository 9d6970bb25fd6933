/**
 * The table as plain data. A replica writes it before it truncates its log. Numeric columns become little-endian
 * bytes, so the snapshot of 200,000 tasks is a few large values instead of millions of small ones.
 */

import type { ErrorReport, Split } from "@fanfold/job";
import type { AccessList } from "./access-list.js";
import type { ManifestSummary, PublishedFile } from "./command.js";
import { JobRecord } from "./job-record.js";
import type { JobSpec, JobState } from "./job-spec.js";
import type { NoticeBox } from "./notice-box.js";
import type { ParticipantState } from "./participants.js";
import { PartitionSizes } from "./partition-sizes.js";
import type { Roster } from "./roster.js";
import type { Schedule } from "./schedule-list.js";
import { type FailureRecord, StageTable } from "./stage-table.js";
import type { JobStorage } from "./storage-view.js";
import { restoreWarnings, type TakenWarning, takenWarnings } from "./taken-warnings.js";
import { type Contribution, TaskColumns } from "./task-columns.js";
import type { OutputFile, SkippedRecords } from "./task-result.js";

/**
 * The format version of the table and its commands, as they are stored and sent. Raise it when the shape of a
 * command or snapshot changes, or the effect of a command. Otherwise, replicas with different builds would derive
 * different tables from the same log. `upgrade-table.ts` converts the earlier formats.
 */
export const tableFormat = 13;

export interface TableSnapshot {
  /** The format version of this snapshot. */
  readonly version: number;
  /** The cluster's id; `null` until the first leader has been elected. */
  readonly clusterId: string | null;
  /** Ids of the connected workers. */
  readonly fleet: readonly string[];
  readonly jobs: readonly JobSnapshot[];
  readonly finished: readonly string[];
  readonly roster?: Roster;
  readonly access?: AccessList;
  readonly formerClusters?: readonly string[];
  readonly schedules?: readonly Schedule[];
  readonly notices?: NoticeBox;
}

export interface JobSnapshot {
  readonly id: string;
  readonly key: string | null;
  readonly spec: JobSpec;
  readonly submittedMs: number;
  readonly state: JobState;
  readonly isPlanned: boolean;
  readonly splits: readonly Split[];
  readonly partitions: number;
  readonly stages: readonly StageSnapshot[];
  readonly workers: readonly string[];
  readonly counters: readonly (readonly [string, number])[];
  readonly skips: readonly (readonly [string, SkippedRecords])[];
  readonly error: ErrorReport | null;
  readonly manifest: ManifestSummary | null;
  readonly participants: readonly {
    readonly state: ParticipantState;
    readonly files: readonly PublishedFile[];
  }[];
  readonly preparedMs: number | null;
  readonly plannedMs: number | null;
  readonly committedMs: number | null;
  readonly finishedMs: number | null;
  readonly isKept: boolean;
  readonly firstVersion: number;
  readonly warnings?: readonly TakenWarning[];
  readonly publicationRound: number;
  readonly workerRelease: number;
  readonly rollbacks: readonly number[];
  readonly replans: number;
  readonly storage?: JobStorage;
  readonly coalescesUpTo?: number;
  readonly stoppedBy?: string;
  readonly resumedMs?: number;
  readonly lastLines?: Uint8Array;
}

export interface StageSnapshot {
  readonly tasks: number;
  readonly done: number;
  readonly won: number;
  readonly failedAttempts: number;
  readonly lostAttempts: number;
  readonly remade: number;
  readonly backupsWon: number;
  readonly startedMs: number | null;
  readonly finishedMs: number | null;
  readonly failures: readonly (readonly [number, readonly FailureRecord[]])[];
  readonly fetchFailures: readonly (readonly [number, number])[];
  readonly fetchRounds: number;
  readonly inputsVersion: number;
  readonly keySamples: readonly (readonly [number, Uint8Array])[];
  readonly boundaries: readonly Uint8Array[] | null;
  readonly isSkipped: boolean;
  readonly isDropped: boolean;
  /** Present only if the stage's partitions are or can be split or combined. */
  readonly pieces?: readonly number[];
  readonly hasPieceFiles: boolean;
  readonly isCoalesced: boolean;
  readonly sizes?: readonly number[];
  readonly warnings?: readonly TakenWarning[];
  readonly observed: readonly (readonly [string, number])[];
  readonly metrics: readonly (readonly [string, number])[];
  readonly columns: ColumnsSnapshot;
}

/** `TaskColumns` as plain data. `null` marks a value that a task does not have. */
export interface ColumnsSnapshot {
  readonly length: number;
  readonly state: Uint8Array;
  /** The attempt number of each task's winner, in four bytes. */
  readonly attempt: Uint8Array;
  /** The epoch of each task's winner, in eight bytes. */
  readonly epoch: Uint8Array;
  /** The index of each task's worker, in four bytes. */
  readonly worker: Uint8Array;
  /** The size of each task's segment, in eight bytes. */
  readonly segmentBytes: Uint8Array;
  readonly segmentPath: readonly (string | null)[];
  /** The index of the worker with the second copy of each task's segment, in four bytes. */
  readonly replica: Uint8Array;
  readonly replicaPath: readonly (string | null)[];
  readonly segmentDigest: readonly (string | null)[];
  readonly outputs: readonly (readonly OutputFile[] | null)[];
  readonly contributions: readonly (Contribution | null)[];
}

export function takeJob(job: JobRecord): JobSnapshot {
  return {
    id: job.id,
    key: job.key ?? null,
    spec: job.spec,
    submittedMs: job.submittedMs,
    state: job.state,
    isPlanned: job.isPlanned,
    splits: [...job.splits],
    partitions: job.partitions,
    stages: job.stages.map(takeStage),
    workers: [...job.workers],
    counters: [...job.counters],
    skips: [...job.skips],
    error: job.error ?? null,
    manifest: job.manifest ?? null,
    participants: job.participants.map((participant) => ({ ...participant })),
    preparedMs: job.preparedMs,
    plannedMs: job.plannedMs,
    committedMs: job.committedMs,
    finishedMs: job.finishedMs,
    ...takenWarnings(job.warnings),
    isKept: job.isKept,
    firstVersion: job.firstVersion,
    publicationRound: job.publicationRound,
    workerRelease: job.workerRelease,
    rollbacks: [...job.rollbacks],
    replans: job.replans,
    ...(job.storage === undefined ? {} : { storage: job.storage }),
    ...(job.coalescesUpTo === undefined ? {} : { coalescesUpTo: job.coalescesUpTo }),
    ...(job.stoppedBy === undefined ? {} : { stoppedBy: job.stoppedBy }),
    ...(job.resumedMs === undefined ? {} : { resumedMs: job.resumedMs }),
    ...(job.lastLines === undefined ? {} : { lastLines: job.lastLines }),
  };
}

export function restoreJob(taken: JobSnapshot): JobRecord {
  const job = new JobRecord(taken.id, taken.key ?? undefined, taken.spec, taken.submittedMs);
  job.state = taken.state;
  job.isPlanned = taken.isPlanned;
  job.splits = [...taken.splits];
  job.partitions = taken.partitions;
  job.stages = taken.stages.map((stage, id) => restoreStage(taken, stage, id));
  for (const workerId of taken.workers) job.workerIndex(workerId);
  for (const [name, value] of taken.counters) job.counters.set(name, value);
  for (const [task, skipped] of taken.skips) job.skips.set(task, skipped);
  job.error = taken.error ?? undefined;
  job.manifest = taken.manifest ?? undefined;
  for (const [index, participant] of taken.participants.entries()) {
    Object.assign(job.participants[index] ?? {}, participant);
  }
  job.preparedMs = taken.preparedMs;
  job.plannedMs = taken.plannedMs;
  job.committedMs = taken.committedMs;
  job.finishedMs = taken.finishedMs;
  restoreWarnings(job.warnings, taken.warnings);
  job.isKept = taken.isKept;
  job.firstVersion = taken.firstVersion;
  job.publicationRound = taken.publicationRound;
  job.workerRelease = taken.workerRelease;
  job.rollbacks = [...taken.rollbacks];
  job.replans = taken.replans;
  job.storage = taken.storage;
  job.coalescesUpTo = taken.coalescesUpTo;
  job.stoppedBy = taken.stoppedBy;
  job.resumedMs = taken.resumedMs;
  job.lastLines = taken.lastLines;
  return job;
}

function takeStage(stage: StageTable): StageSnapshot {
  return {
    tasks: stage.tasks,
    done: stage.done,
    won: stage.won,
    failedAttempts: stage.failedAttempts,
    lostAttempts: stage.lostAttempts,
    remade: stage.remade,
    backupsWon: stage.backupsWon,
    startedMs: stage.startedMs,
    finishedMs: stage.finishedMs,
    failures: [...stage.failures].map(([task, records]) => [task, [...records]] as const),
    fetchFailures: [...stage.fetchFailures],
    fetchRounds: stage.fetchRounds,
    inputsVersion: stage.inputsVersion,
    keySamples: [...stage.keySamples],
    boundaries: stage.boundaries ?? null,
    isSkipped: stage.isSkipped,
    isDropped: stage.isDropped,
    ...(stage.pieces === undefined ? {} : { pieces: stage.pieces }),
    hasPieceFiles: stage.hasPieceFiles,
    isCoalesced: stage.isCoalesced,
    ...(stage.sizes === undefined ? {} : { sizes: stage.sizes.take() }),
    ...takenWarnings(stage.warnings),
    observed: [...stage.observed],
    metrics: [...stage.metrics],
    columns: takeColumns(stage.columns),
  };
}

function restoreStage(job: JobSnapshot, taken: StageSnapshot, id: number): StageTable {
  const stage = new StageTable(job.spec.plan.stages[id]!, taken.tasks);
  stage.columns = restoreColumns(taken.columns);
  stage.done = taken.done;
  stage.won = taken.won;
  stage.failedAttempts = taken.failedAttempts;
  stage.lostAttempts = taken.lostAttempts;
  stage.remade = taken.remade;
  stage.backupsWon = taken.backupsWon;
  stage.startedMs = taken.startedMs;
  stage.finishedMs = taken.finishedMs;
  for (const [task, records] of taken.failures) stage.failures.set(task, [...records]);
  for (const [task, count] of taken.fetchFailures) stage.fetchFailures.set(task, count);
  stage.fetchRounds = taken.fetchRounds;
  stage.inputsVersion = taken.inputsVersion;
  for (const [task, sample] of taken.keySamples) stage.keySamples.set(task, sample);
  stage.boundaries = taken.boundaries ?? undefined;
  stage.isSkipped = taken.isSkipped;
  stage.isDropped = taken.isDropped;
  stage.pieces = taken.pieces;
  stage.hasPieceFiles = taken.hasPieceFiles;
  stage.isCoalesced = taken.isCoalesced;
  stage.sizes = taken.sizes === undefined ? undefined : new PartitionSizes(taken.sizes);
  restoreWarnings(stage.warnings, taken.warnings);
  for (const [name, value] of taken.observed) stage.observed.set(name, value);
  for (const [name, value] of taken.metrics) stage.metrics.set(name, value);
  return stage;
}

function takeColumns(columns: TaskColumns): ColumnsSnapshot {
  return {
    length: columns.length,
    state: columns.state.slice(),
    attempt: toBytes(columns.attempt, 4, (view, at, value) => view.setUint32(at, value, true)),
    epoch: toBytes(columns.epoch, 8, (view, at, value) => view.setFloat64(at, value, true)),
    worker: toBytes(columns.worker, 4, (view, at, value) => view.setInt32(at, value, true)),
    segmentBytes: toBytes(columns.segmentBytes, 8, (view, at, value) => view.setFloat64(at, value, true)),
    segmentPath: columns.segmentPath.map((path) => path ?? null),
    replica: toBytes(columns.replica, 4, (view, at, value) => view.setInt32(at, value, true)),
    replicaPath: columns.replicaPath.map((path) => path ?? null),
    segmentDigest: columns.segmentDigest.map((digest) => digest ?? null),
    outputs: columns.outputs.map((outputs) => outputs ?? null),
    contributions: columns.contributions.map((contribution) => contribution ?? null),
  };
}

function restoreColumns(taken: ColumnsSnapshot): TaskColumns {
  const columns = new TaskColumns(taken.length);
  const [attempt, epoch] = [viewOf(taken.attempt), viewOf(taken.epoch)];
  const [worker, segmentBytes] = [viewOf(taken.worker), viewOf(taken.segmentBytes)];
  const replica = viewOf(taken.replica);
  columns.state.set(taken.state);
  for (let task = 0; task < taken.length; task++) {
    columns.attempt[task] = attempt.getUint32(4 * task, true);
    columns.epoch[task] = epoch.getFloat64(8 * task, true);
    columns.worker[task] = worker.getInt32(4 * task, true);
    columns.segmentBytes[task] = segmentBytes.getFloat64(8 * task, true);
    columns.segmentPath[task] = taken.segmentPath[task] ?? undefined;
    columns.replica[task] = replica.getInt32(4 * task, true);
    columns.replicaPath[task] = taken.replicaPath[task] ?? undefined;
    columns.segmentDigest[task] = taken.segmentDigest[task] ?? undefined;
    columns.outputs[task] = taken.outputs[task] ?? undefined;
    columns.contributions[task] = taken.contributions[task] ?? undefined;
  }
  return columns;
}

function toBytes(
  column: ArrayLike<number>,
  width: number,
  set: (view: DataView, at: number, value: number) => void,
): Uint8Array {
  const bytes = new Uint8Array(column.length * width);
  const view = viewOf(bytes);
  for (let i = 0; i < column.length; i++) set(view, i * width, column[i]!);
  return bytes;
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
