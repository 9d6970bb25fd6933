/** The scheduler's view of a worker, for display. */
import type { WorkerHealth } from "./worker-health.js";
import type { PoolWorker } from "./worker-pool.js";

/**
 * The state of a worker. A `quarantined` worker gets no tasks for a while, because its failures look like its
 * machine's fault.
 */
export type WorkerState = "active" | "draining" | "quarantined";

/** Why a worker gets no tasks, and until when. */
export interface Quarantine {
  /**
   * The cause of the quarantine. `failures`: tasks fail only on this worker. `cutOff`: the worker and its
   * peers cannot fetch from each other. `unfit`: the worker itself reports a problem, such as a full disk.
   */
  readonly why: "failures" | "cutOff" | "unfit";
  /** The reason as text, without a full stop. */
  readonly text: string;
  /** The end of the quarantine, in milliseconds since 1970. */
  readonly untilMs: number;
  /** The number of different tasks that failed on this worker and on no other. */
  readonly failedTasks: number;
  /** The number of consecutive quarantines, including this one. */
  readonly times: number;
}

export interface WorkerSummary {
  readonly workerId: string;
  readonly state: WorkerState;
  /** The worker's quarantine; `null` if it has none, or is draining and gets no tasks anyway. */
  readonly quarantine: Quarantine | null;
}

export function describeWorker({ workerId, isDraining }: PoolWorker, health: WorkerHealth): WorkerSummary {
  const quarantine = health.quarantineOf(workerId);
  if (isDraining) return { workerId, state: "draining", quarantine: null };
  return {
    workerId,
    state: quarantine === undefined ? "active" : "quarantined",
    quarantine: quarantine ?? null,
  };
}
