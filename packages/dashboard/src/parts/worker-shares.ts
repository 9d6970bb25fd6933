/** Sums the attempts of a stage per worker. Pure. */
import type { AttemptStore } from "../live/attempt-store.js";

export interface WorkerShare {
  readonly workerId: string;
  won: number;
  running: number;
  failed: number;
  /** Attempts that were stopped, lost or refused, or could not fetch. */
  other: number;
  /** The total time of winning attempts. The sizes below also count only those. */
  wonMs: number;
  recordsIn: number;
  bytesIn: number;
  bytesOut: number;
  spilledBytes: number;
}

const failures: ReadonlySet<string> = new Set(["failed", "exited"]);

/** Returns each worker's share, sorted by worker id. */
export function workerShares(
  attempts: Pick<AttemptStore, "length" | "columns" | "stateOf" | "workerOf">,
  stage: number,
): WorkerShare[] {
  const shares = new Map<string, WorkerShare>();
  const { columns } = attempts;
  for (let row = 0; row < attempts.length; row++) {
    if (columns.stage[row] !== stage) continue;
    const workerId = attempts.workerOf(row);
    const share = shares.get(workerId) ?? nothingOf(workerId);
    shares.set(workerId, share);
    const state = attempts.stateOf(row);
    if (state === "running") share.running += 1;
    else if (failures.has(state)) share.failed += 1;
    else if (state !== "won") share.other += 1;
    else {
      share.won += 1;
      share.wonMs += known(columns.endMs[row]! - columns.startMs[row]!);
      share.recordsIn += known(columns.recordsIn[row]!);
      share.bytesIn += known(columns.bytesIn[row]!);
      share.bytesOut += known(columns.bytesOut[row]!);
      share.spilledBytes += known(columns.spilledBytes[row]!);
    }
  }
  return [...shares.values()].sort((a, b) => (a.workerId < b.workerId ? -1 : 1));
}

/** Treats an unknown value, such as the time of an attempt without a start, as 0. */
function known(value: number): number {
  return Number.isNaN(value) ? 0 : Math.max(0, value);
}

function nothingOf(workerId: string): WorkerShare {
  const none = { won: 0, running: 0, failed: 0, other: 0, wonMs: 0 };
  return { workerId, ...none, recordsIn: 0, bytesIn: 0, bytesOut: 0, spilledBytes: 0 };
}
