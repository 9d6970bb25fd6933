/**
 * Stores attempts as columns, so that a hundred thousand of them are a few typed arrays. Rows never move, so
 * readers can refer to them by number. Each row has the `version` of its last change, so readers can ask for
 * only what is new.
 */
import type { AttemptId } from "@fanfold/scheduler";

export type AttemptState =
  "running" | "won" | "refused" | "failed" | "exited" | "fetchFailed" | "lost" | "stopped";

/**
 * The attempt states, indexed by the values in the `state` column. `refused` means that it finished, but
 * another attempt had won.
 */
export const attemptStates: readonly AttemptState[] = [
  "running",
  "won",
  "refused",
  "failed",
  "exited",
  "fetchFailed",
  "lost",
  "stopped",
];

/** The metrics that are stored for each attempt, as absolute values. */
export const metricColumns: readonly MetricColumn[] = [
  "recordsIn",
  "bytesIn",
  "recordsOut",
  "bytesOut",
  "spilledBytes",
];
export type MetricColumn = "recordsIn" | "bytesIn" | "recordsOut" | "bytesOut" | "spilledBytes";

/** The used part of each column. */
export type StoredColumns = Pick<
  AttemptColumns,
  | "version"
  | "stage"
  | "task"
  | "attempt"
  | "epoch"
  | "worker"
  | "slot"
  | "startMs"
  | "endMs"
  | "state"
  | "changed"
  | "metrics"
>;

const firstCapacity = 64;

export class AttemptColumns {
  length = 0;
  /** A counter that rises with every change of any row. */
  version = 0;
  stage: Uint16Array<ArrayBuffer> = new Uint16Array(firstCapacity);
  task: Uint32Array<ArrayBuffer> = new Uint32Array(firstCapacity);
  attempt: Uint32Array<ArrayBuffer> = new Uint32Array(firstCapacity);
  epoch: Float64Array<ArrayBuffer> = new Float64Array(firstCapacity);
  /** Each attempt's worker, as an index in the job's list of workers. */
  worker: Uint32Array<ArrayBuffer> = new Uint32Array(firstCapacity);
  slot: Uint16Array<ArrayBuffer> = new Uint16Array(firstCapacity);
  /** Each attempt's start in milliseconds since 1970; NaN where it is not known. */
  startMs: Float64Array<ArrayBuffer> = new Float64Array(firstCapacity);
  /** The end time; NaN while the attempt runs. */
  endMs: Float64Array<ArrayBuffer> = new Float64Array(firstCapacity);
  state: Uint8Array<ArrayBuffer> = new Uint8Array(firstCapacity);
  changed: Float64Array<ArrayBuffer> = new Float64Array(firstCapacity);
  readonly metrics: Record<MetricColumn, Float64Array<ArrayBuffer>> = {
    recordsIn: new Float64Array(firstCapacity),
    bytesIn: new Float64Array(firstCapacity),
    recordsOut: new Float64Array(firstCapacity),
    bytesOut: new Float64Array(firstCapacity),
    spilledBytes: new Float64Array(firstCapacity),
  };

  /** Appends a running attempt, and returns its row number. */
  add(id: AttemptId, worker: number, slot: number, startMs: number): number {
    if (this.length === this.stage.length) this.#grow();
    const row = this.length++;
    this.stage[row] = id.stage;
    this.task[row] = id.task;
    this.attempt[row] = id.attempt;
    this.epoch[row] = id.epoch;
    this.worker[row] = worker;
    this.slot[row] = slot;
    this.startMs[row] = startMs;
    this.endMs[row] = Number.NaN;
    this.touch(row);
    return row;
  }

  end(row: number, state: AttemptState, endMs: number): void {
    this.state[row] = attemptStates.indexOf(state);
    this.endMs[row] = endMs;
    this.touch(row);
  }

  /** Returns up to `limit` rows that changed after `version`, in the order of their changes. */
  changedSince(version: number, limit: number): number[] {
    const rows: number[] = [];
    for (let row = 0; row < this.length; row++) if (this.changed[row]! > version) rows.push(row);
    rows.sort((a, b) => this.changed[a]! - this.changed[b]!);
    return rows.slice(0, limit);
  }

  touch(row: number): void {
    this.version += 1;
    this.changed[row] = this.version;
  }

  /** Returns views of the used part of each column, not copies. */
  stored(): StoredColumns {
    const { length, version, metrics } = this;
    return {
      version,
      stage: this.stage.subarray(0, length),
      task: this.task.subarray(0, length),
      attempt: this.attempt.subarray(0, length),
      epoch: this.epoch.subarray(0, length),
      worker: this.worker.subarray(0, length),
      slot: this.slot.subarray(0, length),
      startMs: this.startMs.subarray(0, length),
      endMs: this.endMs.subarray(0, length),
      state: this.state.subarray(0, length),
      changed: this.changed.subarray(0, length),
      metrics: {
        recordsIn: metrics.recordsIn.subarray(0, length),
        bytesIn: metrics.bytesIn.subarray(0, length),
        recordsOut: metrics.recordsOut.subarray(0, length),
        bytesOut: metrics.bytesOut.subarray(0, length),
        spilledBytes: metrics.spilledBytes.subarray(0, length),
      },
    };
  }

  restore(stored: StoredColumns): void {
    const { length } = stored.stage;
    while (this.stage.length < length) this.#grow();
    this.length = length;
    this.version = stored.version;
    this.stage.set(stored.stage);
    this.task.set(stored.task);
    this.attempt.set(stored.attempt);
    this.epoch.set(stored.epoch);
    this.worker.set(stored.worker);
    this.slot.set(stored.slot);
    this.startMs.set(stored.startMs);
    this.endMs.set(stored.endMs);
    this.state.set(stored.state);
    this.changed.set(stored.changed);
    for (const name of metricColumns) this.metrics[name].set(stored.metrics[name]);
  }

  #grow(): void {
    const capacity = this.stage.length * 2;
    this.stage = grown(this.stage, new Uint16Array(capacity));
    this.task = grown(this.task, new Uint32Array(capacity));
    this.attempt = grown(this.attempt, new Uint32Array(capacity));
    this.epoch = grown(this.epoch, new Float64Array(capacity));
    this.worker = grown(this.worker, new Uint32Array(capacity));
    this.slot = grown(this.slot, new Uint16Array(capacity));
    this.startMs = grown(this.startMs, new Float64Array(capacity));
    this.endMs = grown(this.endMs, new Float64Array(capacity));
    this.state = grown(this.state, new Uint8Array(capacity));
    this.changed = grown(this.changed, new Float64Array(capacity));
    for (const name of metricColumns)
      this.metrics[name] = grown(this.metrics[name], new Float64Array(capacity));
  }
}

function grown<T extends { set(values: T): void }>(from: T, to: T): T {
  to.set(from);
  return to;
}
