/**
 * Decides how much longer than usual the leader waits for silent workers. Workers die one at a time, but overload makes many of them
 * late at once. Declaring those lost would repeat their work, which adds to the load.
 */

export interface WorkerLateness {
  /** The extra timeout that this worker needs, judged by how regular its past heartbeats were. */
  readonly slackMs: number;
  /** Whether its link is open, and silent for longer than it should be. */
  readonly isLate: boolean;
}

/** The fraction of the workers that counts as "many". It is always at least two workers. */
const manyShare = 0.25;
/**
 * How many extra leases to wait while many workers are silent. The wait is limited, because they may all have
 * lost power.
 */
const leasesWhileManySilent = 3;

export class WorkerPatience {
  readonly #leaseMs: number;
  #manyLateUntilMs = 0;
  /** The time that is added to the timeouts of all workers. */
  slackMs = 0;

  constructor(leaseMs: number) {
    this.#leaseMs = leaseMs;
  }

  /** Call it at every heartbeat. `ownSlackMs` comes from the lateness of the coordinators themselves. */
  update(workers: readonly WorkerLateness[], ownSlackMs: number, nowMs: number): void {
    const many = Math.max(2, Math.ceil(manyShare * workers.length));
    const usualMs = workers.map(({ slackMs }) => slackMs).sort((a, b) => b - a)[many - 1] ?? 0;
    // Extend the wait a little, so that the last of them have time to return.
    if (workers.filter(({ isLate }) => isLate).length >= many) this.#manyLateUntilMs = nowMs + this.#leaseMs;
    const burstMs = nowMs < this.#manyLateUntilMs ? leasesWhileManySilent * this.#leaseMs : 0;
    this.slackMs = Math.max(ownSlackMs, usualMs, burstMs);
  }
}
