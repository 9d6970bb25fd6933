/** The history of one job: its attempts, its events, and the distribution of its shuffle bytes. */
import { type AttemptId, formatAttemptId } from "@fanfold/scheduler";
import { AttemptColumns, type AttemptState, attemptStates, metricColumns } from "./attempt-columns.js";
import { EventList } from "./history-event.js";
import { attemptsPerJobMax, eventsPerJobMax } from "./limits.js";
import { ShuffleMatrix, type ShuffleMatrixView } from "./shuffle-matrix.js";
import type { SlotLanes } from "./slot-lanes.js";
import type { StoredJob } from "./stored-history.js";

export interface AttemptEnd {
  readonly state: AttemptState;
  readonly endMs: number;
  readonly metrics?: Readonly<Record<string, number>>;
}

export interface RunningTask {
  readonly attempt: AttemptId;
  readonly workerId: string;
}

export class JobHistory {
  readonly jobId: string;
  attempts: AttemptColumns = new AttemptColumns();
  readonly events: EventList = new EventList(eventsPerJobMax);
  /** Ids of the workers that the attempts name by number. */
  readonly workers: string[] = [];
  /** The number of attempts that were not recorded because of the limits. */
  unrecorded = 0;
  /** Whether the job's attempts were dropped to make room for other jobs. */
  isEvicted = false;
  readonly #lanes: SlotLanes;
  readonly #running = new Map<string, number>();
  readonly #adopted = new Set<string>();
  readonly #workerIndexes = new Map<string, number>();
  /**
   * The failed attempts that have a row. A new leader may log a failure again, which must not add another.
   */
  readonly #endedBadly = new Set<string>();
  readonly #shuffles = new Map<number, ShuffleMatrix>();

  constructor(jobId: string, lanes: SlotLanes) {
    this.jobId = jobId;
    this.#lanes = lanes;
  }

  stored(): StoredJob {
    const { jobId, workers, unrecorded, isEvicted } = this;
    return {
      jobId,
      attempts: this.attempts.stored(),
      events: this.events.all(),
      workers,
      unrecorded,
      isEvicted,
      endedBadly: [...this.#endedBadly],
      shuffles: [...this.#shuffles.values()].map((matrix) => matrix.stored()),
    };
  }

  restore(stored: StoredJob): void {
    const { attempts } = this;
    attempts.restore(stored.attempts);
    for (const event of stored.events) this.events.add(event);
    for (const workerId of stored.workers) this.#workerIndex(workerId);
    this.unrecorded = stored.unrecorded;
    this.isEvicted = stored.isEvicted;
    for (const key of stored.endedBadly) this.#endedBadly.add(key);
    for (const shuffle of stored.shuffles) this.#shuffles.set(shuffle.stage, ShuffleMatrix.restored(shuffle));
    for (let row = 0; row < attempts.length; row++) {
      if (attemptStates[attempts.state[row]!] === "running") this.#goesOn(row);
    }
  }

  /** Marks a restored attempt as running, because its worker continued while the coordinator was down. */
  #goesOn(row: number): void {
    const { stage, task, attempt, epoch, worker, slot, endMs } = this.attempts;
    const id = { stage: stage[row]!, task: task[row]!, attempt: attempt[row]!, epoch: epoch[row]! };
    this.#running.set(formatAttemptId({ jobId: this.jobId, ...id }), row);
    if (Number.isNaN(endMs[row])) this.#lanes.hold(this.workers[worker[row]!]!, slot[row]!);
  }

  started(id: AttemptId, workerId: string, startMs: number): void {
    const key = formatAttemptId(id);
    if (this.#running.has(key) || !this.#hasRoom()) return;
    const slot = this.#lanes.take(workerId, startMs);
    this.#running.set(key, this.attempts.add(id, this.#workerIndex(workerId), slot, startMs));
  }

  /** Records that an attempt has ended and freed its slot. Its outcome is set when the log decides it. */
  reported(id: AttemptId, workerId: string, atMs: number): void {
    const row = this.#running.get(formatAttemptId(id));
    if (row === undefined || !Number.isNaN(this.attempts.endMs[row]!)) return;
    this.attempts.endMs[row] = atMs;
    this.attempts.touch(row);
    this.#lanes.release(workerId, this.attempts.slot[row]!, atMs);
  }

  /**
   * Records an attempt that another leader started. Its true start is computed when it reports its duration.
   */
  adopted(id: AttemptId, workerId: string, seenMs: number): void {
    this.started(id, workerId, seenMs);
    this.#adopted.add(formatAttemptId(id));
  }

  /** Returns the attempts that have not reported yet: those of earlier stages first, since later ones may only prefetch, then the oldest. */
  running(): RunningTask[] {
    const { stage, task, attempt, epoch, worker, startMs, endMs } = this.attempts;
    return [...this.#running.values()]
      .filter((row) => Number.isNaN(endMs[row]))
      .sort((a, b) => stage[a]! - stage[b]! || startMs[a]! - startMs[b]!)
      .map((row) => ({
        attempt: {
          jobId: this.jobId,
          stage: stage[row]!,
          task: task[row]!,
          attempt: attempt[row]!,
          epoch: epoch[row]!,
        },
        workerId: this.workers[worker[row]!]!,
      }));
  }

  isRunning(id: AttemptId): boolean {
    return this.#running.has(formatAttemptId(id));
  }

  /**
   * Records an attempt's outcome, and returns its start if it has a row. An unknown start is derived from the
   * reported duration.
   */
  ended(id: AttemptId, workerId: string, end: AttemptEnd): number | undefined {
    const key = formatAttemptId(id);
    const row = this.#running.get(key) ?? this.#lateRow(id, key, workerId, end);
    if (row === undefined) return undefined;
    this.reported(id, workerId, end.endMs);
    this.#running.delete(key);
    const reportedMs = this.attempts.endMs[row]!;
    const endMs = Number.isNaN(reportedMs) ? end.endMs : reportedMs;
    const wallMs = end.metrics?.["wallMs"];
    if (this.#adopted.delete(key) && wallMs !== undefined) this.attempts.startMs[row] = endMs - wallMs;
    for (const name of metricColumns) this.attempts.metrics[name][row] = end.metrics?.[name] ?? 0;
    this.attempts.end(row, end.state, endMs);
    if (end.state !== "won" && end.state !== "refused") this.#endedBadly.add(key);
    return this.attempts.startMs[row];
  }

  /**
   * Marks all running attempts as stopped, because the job is over or its workers now follow another leader.
   */
  stopAll(endMs: number): void {
    for (const row of this.#running.values()) {
      const reportedMs = this.attempts.endMs[row]!;
      const isReported = !Number.isNaN(reportedMs);
      if (!isReported) {
        this.#lanes.release(this.workers[this.attempts.worker[row]!]!, this.attempts.slot[row]!, endMs);
      }
      this.attempts.end(row, "stopped", isReported ? reportedMs : endMs);
    }
    this.#running.clear();
  }

  /** Drops the attempts, and keeps the events. */
  evict(): void {
    if (this.isEvicted) return;
    this.unrecorded += this.attempts.length;
    this.isEvicted = true;
    this.attempts = new AttemptColumns();
    this.#running.clear();
    this.#adopted.clear();
    this.#endedBadly.clear();
  }

  shuffled(stage: number, partitions: number, workerId: string, codes: Uint8Array): void {
    let matrix = this.#shuffles.get(stage);
    if (matrix === undefined) {
      matrix = new ShuffleMatrix(stage, partitions);
      this.#shuffles.set(stage, matrix);
    }
    matrix.add(workerId, codes);
  }

  shuffles(): readonly ShuffleMatrixView[] {
    return [...this.#shuffles.values()].map((matrix) => matrix.view());
  }

  #lateRow(id: AttemptId, key: string, workerId: string, end: AttemptEnd): number | undefined {
    if (this.#endedBadly.has(key) || !this.#hasRoom()) return undefined;
    const wallMs = end.metrics?.["wallMs"];
    const startMs = wallMs === undefined ? Number.NaN : end.endMs - wallMs;
    const slot = this.#lanes.place(workerId, wallMs === undefined ? end.endMs : startMs, end.endMs);
    return this.attempts.add(id, this.#workerIndex(workerId), slot, startMs);
  }

  #hasRoom(): boolean {
    if (!this.isEvicted && this.attempts.length < attemptsPerJobMax) return true;
    this.unrecorded += 1;
    return false;
  }

  #workerIndex(workerId: string): number {
    let index = this.#workerIndexes.get(workerId);
    if (index === undefined) {
      index = this.workers.push(workerId) - 1;
      this.#workerIndexes.set(workerId, index);
    }
    return index;
  }
}
