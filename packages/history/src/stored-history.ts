/**
 * The history as plain data, for a file. A restarted replica cannot rebuild it from the log, which is
 * truncated after snapshots that contain no attempts or events.
 */
import type { StoredColumns } from "./attempt-columns.js";
import type { StoredWorkers } from "./gone-workers.js";
import type { HistoryEvent } from "./history-event.js";
import type { StoredShuffle } from "./shuffle-matrix.js";

/**
 * Raise it when the shape of {@link StoredHistory} changes. Other formats are ignored, which only affects the
 * display.
 */
export const storedHistoryFormat = 1;

export interface Term {
  /** The log index of the leader's first command. */
  readonly epoch: number;
  readonly leader: string;
  readonly atMs: number;
}

export interface StoredHistory {
  readonly format: typeof storedHistoryFormat;
  /** The log index of the last command that the history includes. */
  readonly index: number;
  /** The latest timestamp of the commands that the history includes. */
  readonly atMs: number;
  readonly events: readonly HistoryEvent[];
  readonly terms: readonly Term[];
  /** Finished jobs in the order of their ends. */
  readonly ended: readonly string[];
  readonly gone: StoredWorkers;
  readonly jobs: readonly StoredJob[];
}

export interface StoredJob {
  readonly jobId: string;
  readonly attempts: StoredColumns;
  readonly events: readonly HistoryEvent[];
  readonly workers: readonly string[];
  readonly unrecorded: number;
  readonly isEvicted: boolean;
  readonly endedBadly: readonly string[];
  readonly shuffles: readonly StoredShuffle[];
}
