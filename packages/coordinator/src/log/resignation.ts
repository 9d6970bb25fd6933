/**
 * Decides when a leader should step down because the workers can reach another coordinator, but not the
 * leader. Paxos sees only the links between coordinators, so it would keep such a leader forever.
 */

/**
 * How long most workers must be searching for a leader before it resigns. The delay is needed because workers
 * that have just found a new leader are still counted as searching.
 */
const confirmMs = 1_000;
/** The minimum time between resignations, in case the next leader is no better. */
const pauseMs = 30_000;

export class Resignation {
  #sinceMs: number | undefined;
  #notBeforeMs = 0;

  /**
   * Call it at every heartbeat. `heard` counts the workers that this leader hears, and `searching` those that ask one of the
   * followers for a leader.
   */
  isDue(
    { heard, searching }: { readonly heard: number; readonly searching: number },
    nowMs: number,
  ): boolean {
    this.#sinceMs = searching > heard ? (this.#sinceMs ?? nowMs) : undefined;
    if (nowMs < this.#notBeforeMs || nowMs - (this.#sinceMs ?? nowMs) < confirmMs) return false;
    this.#notBeforeMs = nowMs + pauseMs;
    return true;
  }
}
