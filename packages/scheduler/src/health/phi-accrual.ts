/**
 * A failure detector that gives a level of suspicion, instead of a yes or no after a fixed timeout.
 *
 * Phi is -log10 of the probability that a silent node is only late, given the intervals of its past
 * heartbeats. At phi 1, one suspicion in ten is wrong; at phi 8, one in a hundred million. (Hayashibara,
 * Défago, Yared, Katayama, "The φ Accrual Failure Detector", SRDS 2004, section 4. The normal tail uses the
 * logistic approximation, as in Cassandra and Akka.)
 *
 * Statistics alone are brittle at both ends: after an hour of perfect regularity a pause of a second is "impossible",
 * and after a chaotic hour a dead node seems merely late. Hence a floor below which silence is never suspicious, and a
 * ceiling above which it always is.
 */

export interface PhiAccrualOptions {
  /** The interval that is expected before any has been measured, in milliseconds. */
  readonly firstIntervalMs: number;
  /** A silence up to this many milliseconds is never suspicious. It allows for a garbage collection or a busy disk. */
  readonly floorMs: number;
  /** A silence of this many milliseconds or more is always suspicious. */
  readonly ceilingMs: number;
  /** The smallest standard deviation that is assumed, in milliseconds. Default: a quarter of the first interval. */
  readonly deviationMinMs?: number;
  /** The number of recent heartbeat intervals that are remembered. Default 100. */
  readonly window?: number;
}

/** An immutable failure detector for one node. Each heartbeat returns a new one. */
export class PhiAccrual {
  readonly #options: PhiAccrualOptions;
  readonly #lastMs: number;
  readonly #intervals: readonly number[];

  private constructor(options: PhiAccrualOptions, lastMs: number, intervals: readonly number[]) {
    this.#options = options;
    this.#lastMs = lastMs;
    this.#intervals = intervals;
  }

  /** Creates a detector when the first heartbeat of a node arrives. */
  static start(options: PhiAccrualOptions, nowMs: number): PhiAccrual {
    return new PhiAccrual(options, nowMs, [options.firstIntervalMs]);
  }

  /** Records a heartbeat. A time before the previous one counts as the same moment. */
  heard(nowMs: number): PhiAccrual {
    const interval = Math.max(0, nowMs - this.#lastMs);
    const intervals = [...this.#intervals, interval].slice(-(this.#options.window ?? 100));
    return new PhiAccrual(this.#options, Math.max(nowMs, this.#lastMs), intervals);
  }

  /** Returns the level of suspicion, from 0 (just heard) to `Infinity`. */
  phi(nowMs: number): number {
    const silenceMs = nowMs - this.#lastMs;
    if (silenceMs <= this.#options.floorMs) return 0;
    if (silenceMs >= this.#options.ceilingMs) return Number.POSITIVE_INFINITY;
    const mean = this.#intervals.reduce((sum, interval) => sum + interval, 0) / this.#intervals.length;
    const variance =
      this.#intervals.reduce((sum, interval) => sum + (interval - mean) ** 2, 0) / this.#intervals.length;
    const deviationMin = this.#options.deviationMinMs ?? this.#options.firstIntervalMs / 4;
    return tailPhi((silenceMs - mean) / Math.max(Math.sqrt(variance), deviationMin));
  }

  /** Whether phi has reached a threshold; 8 is usual. */
  isSuspect(nowMs: number, threshold: number): boolean {
    return this.phi(nowMs) >= threshold;
  }

  /** How long the node has been silent, in milliseconds. */
  silenceMs(nowMs: number): number {
    return Math.max(0, nowMs - this.#lastMs);
  }
}

/** Returns `-log10` of the probability that a standard normal variable exceeds `deviations`. */
function tailPhi(deviations: number): number {
  const exponent = deviations * (1.5976 + 0.070566 * deviations * deviations);
  // The tail probability is 1 / (1 + e^exponent). This form avoids an overflow for large exponents.
  const logOdds = exponent > 30 ? exponent : Math.log1p(Math.exp(exponent));
  return logOdds / Math.LN10;
}
