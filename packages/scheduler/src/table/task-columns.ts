/**
 * The state of a stage's tasks, stored as columns, so that 200,000 tasks are a few typed arrays instead of
 * 200,000 objects.
 */
import type { AttemptId } from "../attempt-id.js";
import type { OutputFile, TaskResult } from "./task-result.js";

/** The task has never finished. */
export const taskPending = 0;
/** The task has finished, and its output is available. */
export const taskDone = 1;
/** The task has finished, but its output is lost, so it must run again. */
export const taskOutputLost = 2;

/** A winning attempt's contribution to the job's totals. It is kept if it may have to be subtracted later. */
export interface Contribution {
  readonly counters: Readonly<Record<string, number>>;
  readonly metrics: Readonly<Record<string, number>>;
  readonly observed?: Readonly<Record<string, number>>;
}

/** One empty list, shared by the many map tasks that write no files. */
const noOutputs: readonly OutputFile[] = [];

export class TaskColumns {
  readonly length: number;
  /** `taskPending`, `taskDone` or `taskOutputLost`. */
  readonly state: Uint8Array;
  /**
   * The number of each task's winning attempt, or 0 if it has none. It is kept when the map output is lost, because
   * the attempt's named outputs are still published.
   */
  readonly attempt: Uint32Array;
  readonly epoch: Float64Array;
  /** The worker that holds each task's output, as an index in the job's list of workers. */
  readonly worker: Int32Array;
  readonly segmentBytes: Float64Array;
  readonly segmentPath: (string | undefined)[];
  /**
   * The holder of the segment's second copy, as an index in the job's list of workers; -1 if there is none.
   */
  readonly replica: Int32Array;
  readonly replicaPath: (string | undefined)[];
  readonly segmentDigest: (string | undefined)[];
  readonly outputs: (readonly OutputFile[] | undefined)[];
  /**
   * Each winning attempt's share of the job's totals. Set only if the stage's outputs can be lost, or the job
   * can be resumed or rolled back.
   */
  readonly contributions: (Contribution | undefined)[];

  constructor(length: number) {
    this.length = length;
    this.state = new Uint8Array(length);
    this.attempt = new Uint32Array(length);
    this.epoch = new Float64Array(length);
    this.worker = new Int32Array(length).fill(-1);
    this.segmentBytes = new Float64Array(length);
    this.segmentPath = new Array(length).fill(undefined);
    this.replica = new Int32Array(length).fill(-1);
    this.replicaPath = new Array(length).fill(undefined);
    this.segmentDigest = new Array(length).fill(undefined);
    this.outputs = new Array(length).fill(undefined);
    this.contributions = new Array(length).fill(undefined);
  }

  hasWinner(task: number): boolean {
    return this.attempt[task] !== 0;
  }

  /** Whether this attempt (or output reference) is the task's winner. */
  isWinner(id: { readonly task: number; readonly attempt: number; readonly epoch: number }): boolean {
    return this.attempt[id.task] === id.attempt && this.epoch[id.task] === id.epoch;
  }

  setWinner(
    id: AttemptId,
    workers: { readonly worker: number; readonly replica: number },
    result: TaskResult,
    keepsContribution: boolean,
  ): void {
    const task = id.task;
    this.state[task] = taskDone;
    this.attempt[task] = id.attempt;
    this.epoch[task] = id.epoch;
    this.worker[task] = workers.worker;
    this.replica[task] = workers.replica;
    this.replicaPath[task] = result.segment?.replica?.path;
    this.segmentBytes[task] = result.segment?.bytes ?? 0;
    this.segmentPath[task] = result.segment?.path;
    this.segmentDigest[task] = result.segment?.digest;
    this.outputs[task] = result.outputs.length === 0 ? noOutputs : result.outputs;
    if (keepsContribution) {
      const { counters, metrics, observed } = result;
      this.contributions[task] = { counters, metrics, ...(observed && { observed }) };
    }
  }
}
