/**
 * Adapts the length of an election round, so that every live replica can answer within it.
 *
 * A fixed length would be too short on a loaded machine, where a leader that is only slow would be replaced,
 * and needlessly long on an idle one. So the round follows the slowest recent answer, which decays
 * exponentially. A late answer thus lengthens the following rounds before one is missed. (Chandra and Toueg,
 * "Unreliable Failure Detectors for Reliable Distributed Systems", JACM 1996, section 10: a growing timeout
 * makes a detector eventually accurate if delays have an unknown bound.)
 */

/**
 * The maximum length of a round, as a multiple of the usual one. A dead leader is replaced within four
 * rounds.
 */
const stretchMax = 2;
/** An answer may take this many times as long as the slowest recent one. */
const allowance = 1.5;
/**
 * The half-life with which the slowest recent round-trip time decays, in election rounds of the usual length.
 */
const halfLifeRounds = 150;

export class RoundLength {
  readonly #usualTicks: number;
  readonly #heartbeatTicks: number;
  #slowest = 0;
  #at = 0;

  /** A round of `usualTicks` has a heartbeat every `heartbeatTicks`. */
  constructor(usualTicks: number, heartbeatTicks: number) {
    this.#usualTicks = usualTicks;
    this.#heartbeatTicks = heartbeatTicks;
  }

  /** Records a heartbeat's round-trip time, capped at the longest round. */
  answered(roundTripTicks: number, now: number): void {
    this.#slowest = Math.max(this.#remembered(now), Math.min(roundTripTicks, this.#mostTicks));
    this.#at = now;
  }

  /**
   * Returns the current length of an election round in ticks. Slow heartbeats extend it to at most twice the
   * usual length.
   */
  ticks(now: number): number {
    const needed = this.#heartbeatTicks + Math.ceil(allowance * this.#remembered(now));
    return Math.min(Math.max(needed, this.#usualTicks), this.#mostTicks);
  }

  get #mostTicks(): number {
    return Math.floor(stretchMax * this.#usualTicks);
  }

  #remembered(now: number): number {
    return this.#slowest * 2 ** (-(now - this.#at) / (halfLifeRounds * this.#usualTicks));
  }
}
