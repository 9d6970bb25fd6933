/**
 * Limits a peer's message rate with a token bucket (Turner, "New directions in communications", 1986).
 *
 * The bucket holds `burst` tokens and refills at `perSecond`, and each message takes one. So short bursts
 * pass, as when a worker reports everything to a new leader, but a sustained flood does not.
 *
 * The rates are about ten times the measured need of the busiest legitimate peer of each kind. They keep one
 * link from starving all others, and are not meant for fair sharing.
 */
import type { Access } from "./roles.js";

export interface RateLimit {
  readonly perSecond: number;
  readonly burst: number;
}

/** The limits on messages and pings per link, by the access level of its route. */
export const linkRates: Readonly<Record<Access, RateLimit>> = {
  open: { perSecond: 100, burst: 200 },
  // A client waits for its answers, so even one that submits thousands of jobs stays below this.
  read: { perSecond: 2_000, burst: 10_000 },
  control: { perSecond: 2_000, burst: 10_000 },
  // Enough for the reports of short tasks, heartbeats and log lines.
  work: { perSecond: 10_000, burst: 50_000 },
  // Enough for every log command and its answer, at the rate of a fast disk.
  replicate: { perSecond: 50_000, burst: 200_000 },
  // A chunk of a megabyte is one message.
  fetch: { perSecond: 10_000, burst: 20_000 },
  // A job's code may log as fast as it can. It is throttled instead of disconnected; see `throttledAccess`.
  execute: { perSecond: 20_000, burst: 100_000 },
};

/**
 * Links with these access levels are paused instead of closed when they exceed their rate, because the peer
 * is Fanfold's own process.
 */
export const throttledAccess: ReadonlySet<Access> = new Set(["execute"]);

export class MessageRate {
  readonly #limit: RateLimit;
  #tokens: number;
  #filledMs: number;

  constructor(limit: RateLimit, nowMs: number) {
    this.#limit = limit;
    this.#tokens = limit.burst;
    this.#filledMs = nowMs;
  }

  /** Takes a token; false when there is none. */
  take(nowMs: number): boolean {
    const { perSecond, burst } = this.#limit;
    // A clock that was set back adds no tokens.
    const passedMs = Math.max(0, nowMs - this.#filledMs);
    this.#tokens = Math.min(burst, this.#tokens + (passedMs * perSecond) / 1_000);
    this.#filledMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }
}
