/**
 * Divides the `concurrency` and `rateLimit` of an async step among the attempts that run it.
 *
 * Concurrency is leased in shares. A share counts until its holder confirms that it uses less, so the sum never exceeds the limit while
 * shares move. The rate is a schedule of start times, one per call (the generic cell rate algorithm, without bursts).
 * The ledger is kept only in memory. Attempts repeat their state in every request, so a new leader's ledger is complete
 * once the old leases have expired.
 */

/** An attempt may start calls for this long after it sent the last request that was answered. */
export const callLeaseMs = 2_000;
/** Leases are renewed this often; less often if there are many attempts, so that the leader is not flooded. */
export const callRenewalMs = { least: 100, most: 500 } as const;
/** The most start times in one request. */
export const callStartsMax = 1_000;

export interface CallLimits {
  readonly concurrency?: number | undefined;
  /** The share of the rate limit that one unit of cost uses, as the time until the next call may start. */
  readonly intervalMs?: number | undefined;
}

/** Sent by an attempt to get or renew its lease. All times are relative, so no clocks need to agree. */
export interface CallRequest extends CallLimits {
  readonly sequence: number;
  /** The number of calls that are running or scheduled. */
  readonly using: number;
  /** The maximum number of calls that the attempt may run until the answer arrives. */
  readonly held: number;
  /** The number of calls that the attempt would run now without limits. */
  readonly wanted: number;
  /** The costs of the calls that need a start time. */
  readonly costs: readonly number[];
  /** The remaining time of a pause that the service asked for. */
  readonly pauseMs: number;
  /** How much longer the attempt's last call counts against the rate limit. */
  readonly busyMs: number;
}

export interface CallLease {
  /** The sequence number of the request that this lease answers. */
  readonly sequence: number;
  readonly concurrency: number;
  /** The start times that were granted, for the first of the requested calls. The other calls must be requested again. */
  readonly startsMs: readonly number[];
  readonly pauseMs: number;
  readonly renewMs: number;
}

/** The statistics of an async step. They are counted in rows. */
export interface CallCounts {
  /** Rows that this job has called the function for. */
  readonly called: number;
  /** Rows whose result came from the cache, or from an equal row. */
  readonly cached: number;
  /** Calls that were repeated. */
  readonly retried: number;
}

type CallTurn = (earliestMs: number, call: { readonly intervalMs: number; readonly cost: number }) => number;

interface Share {
  held: number;
  wanted: number;
  heardMs: number;
}

export class CallLedger<Holder> {
  readonly #shares = new Map<Holder, Share>();
  readonly #isRunning: (holder: Holder) => boolean;
  readonly #turnOf: CallTurn;
  #closedUntilMs = 0;
  #pausedUntilMs = 0;
  #nextStartMs = 0;

  /** @param turnOf returns the time at which a call may start, given the earliest one that this ledger allows */
  constructor(isRunning: (holder: Holder) => boolean, turnOf: CallTurn = (earliestMs) => earliestMs) {
    this.#turnOf = turnOf;
    this.#isRunning = isRunning;
  }

  /** Grants nothing before this time, because leases of another ledger may still be valid. */
  closeUntil(atMs: number): void {
    this.#closedUntilMs = atMs;
  }

  answer(holder: Holder, request: CallRequest, nowMs: number): CallLease {
    const { sequence, held, wanted, using } = request;
    const own = { held, wanted, heardMs: nowMs };
    this.#shares.set(holder, own);
    this.#expire(nowMs);
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, nowMs + request.pauseMs);
    const renewMs = Math.min(callRenewalMs.most, Math.max(callRenewalMs.least, this.#shares.size));
    const lease = { sequence, pauseMs: this.#pausedUntilMs - nowMs, renewMs };
    if (nowMs < this.#closedUntilMs) {
      this.#nextStartMs = Math.max(this.#nextStartMs, nowMs + request.busyMs);
      return { ...lease, concurrency: 0, startsMs: [] };
    }
    const concurrency = request.concurrency === undefined ? 1 : this.#shareOf(own, request.concurrency);
    own.held = Math.max(held, concurrency);
    const costs = lease.pauseMs > 0 ? [] : request.costs.slice(0, Math.max(0, concurrency - using));
    // Grant start times only for the near future, so that they fall within the lease.
    const startsMs = this.#schedule(costs, request.intervalMs ?? 0, { nowMs, aheadMs: 3 * renewMs });
    return { ...lease, concurrency, startsMs };
  }

  /**
   * Frees the shares of ended attempts. An abandoned attempt may still be running, so its share is freed only
   * when its lease expires.
   */
  #expire(nowMs: number): void {
    for (const [holder, share] of this.#shares) {
      if (this.#isRunning(holder)) continue;
      share.wanted = 0;
      if (share.held === 0 || nowMs - share.heardMs > callLeaseMs) this.#shares.delete(holder);
    }
  }

  /** Returns the attempt's max-min fair share, limited to what other attempts do not hold. */
  #shareOf(own: Share, limit: number): number {
    const all = [...this.#shares.values()];
    const free = all.reduce((left, share) => (share === own ? left : left - share.held), limit);
    const wanting = all.filter(({ wanted }) => wanted > 0).sort((a, b) => a.wanted - b.wanted);
    let left = limit;
    for (const [index, share] of wanting.entries()) {
      const fair = Math.min(share.wanted, Math.ceil(left / (wanting.length - index)));
      if (share === own) return Math.max(0, Math.min(fair, free));
      left -= fair;
    }
    return 0;
  }

  #schedule(
    costs: readonly number[],
    intervalMs: number,
    { nowMs, aheadMs }: { readonly nowMs: number; readonly aheadMs: number },
  ): readonly number[] {
    const startsMs: number[] = [];
    for (const cost of costs) {
      const startMs = this.#turnOf(Math.max(nowMs, this.#nextStartMs), { intervalMs, cost });
      if (startMs - nowMs > aheadMs) break;
      startsMs.push(startMs - nowMs);
      this.#nextStartMs = startMs + cost * intervalMs;
    }
    return startsMs;
  }
}
