/**
 * Limits the request rate of each address. It also applies to unauthenticated callers, which makes guessing
 * tokens slow.
 */
import { MessageRate, type RateLimit } from "@fanfold/transport";

/**
 * An open page sends about five requests per second while a job runs, and many pages may share one address.
 */
export const requestRate: RateLimit = { perSecond: 500, burst: 1_000 };
/** The maximum number of tracked addresses. An attacker with more addresses must be stopped by a firewall. */
export const callersMax = 1_000;

export class CallerRates {
  readonly #limit: RateLimit;
  readonly #rates = new Map<string, MessageRate>();

  constructor(limit: RateLimit = requestRate) {
    this.#limit = limit;
  }

  /** Returns false if the request should be answered with status 429. */
  admits(address: string, nowMs: number): boolean {
    const known = this.#rates.get(address);
    const rate = known ?? new MessageRate(this.#limit, nowMs);
    if (known === undefined) {
      this.#rates.set(address, rate);
      const [oldest] = this.#rates.keys();
      if (this.#rates.size > callersMax && oldest !== undefined) this.#rates.delete(oldest);
    }
    return rate.take(nowMs);
  }
}
