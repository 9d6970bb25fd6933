/** The scheduler's view of a worker, for display. */
import type { WorkerHealth } from "./worker-health.js";
import type { PoolWorker } from "./worker-pool.js";

/** `quarantined`: its failures look like its machine's fault, and it gets no tasks for a while. */
export type WorkerState = "active" | "draining" | "quarantined";

/** Why a worker gets no tasks, and until when. */
export interface Quarantine {
  /** `cutOff`: it and its peers cannot fetch from each other. `unfit`: it reports a problem itself, such as a full disk. */
  readonly why: "failures" | "cutOff" | "unfit";
  /** The reason as text, without a full stop. */
  readonly text: string;
  /** The end of the quarantine, in milliseconds since 1970. */
  readonly untilMs: number;
  /** Different tasks that failed there and nowhere else. */
  readonly failedTasks: number;
  /** The number of consecutive quarantines, including this one. */
  readonly times: number;
}

export interface WorkerSummary {
  readonly workerId: string;
  readonly state: WorkerState;
  /** `null` if it is not quarantined, or is draining and gets no tasks anyway. */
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
