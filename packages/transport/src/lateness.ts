/**
 * Measures how late a regular event usually is, such as a process's own timer or a peer's heartbeat. A node that is late itself, or
 * whose peers are, should take silence for overload and wait longer (Dadgar, Phillips, Currey, "Lifeguard: Local Health Awareness for
 * More Accurate Failure Detection", DSN-W 2018).
 */

const samplesMax = 40;
/**
 * The number of worst samples that are ignored, because a process that was stopped once is not overloaded.
 */
const outliers = 3;
/** Lateness up to this is normal on a busy machine, and the usual timeouts allow for it. */
const normalMs = 100;
/**
 * The extra timeout as a multiple of the usual lateness. The longest stalls of an overloaded process last
 * many times as long as its usual ones.
 */
const slackPerLateness = 10;
/** The maximum extra timeout. Even on an overloaded cluster, a dead node must be noticed eventually. */
export const slackMaxMs = 60_000;

export class Lateness {
  readonly #samples: number[] = [];
  #lastMs: number | undefined;
  #slackMs = 0;

  /** The time to add to timeouts; 0 unless the event has been late repeatedly. */
  get slackMs(): number {
    return this.#slackMs;
  }

  /** Notes that the event has happened, and returns how late it was. */
  note(nowMs: number, intervalMs: number): number {
    const lateMs = Math.max(0, nowMs - (this.#lastMs ?? nowMs) - intervalMs);
    this.#lastMs = nowMs;
    if (this.#samples.push(lateMs) > samplesMax) this.#samples.shift();
    const usualMs =
      this.#samples.filter((each) => each > normalMs).sort((a, b) => b - a)[outliers] ?? normalMs;
    this.#slackMs = Math.min(slackMaxMs, Math.round(slackPerLateness * (usualMs - normalMs)));
    return lateMs;
  }
}
