/**
 * Delays an attempt's calls until its lease, the leader's permission to make calls, allows them. A call first needs
 * room in the attempt's share of `concurrency`, and then a start time if there is a rate limit. Each method is
 * given the current time, so the gate has no timers.
 */
import {
  type CallLease,
  CallLedger,
  type CallLimits,
  callLeaseMs,
  callRenewalMs,
  callStartsMax,
} from "@fanfold/job";
import type { CallLink } from "./call-ports.js";

/** Calls that become ready within this time share one lease request. */
const requestGapMs = 4;
/**
 * A call is rescheduled if it has missed its start time by more than this, and by more than the rate limit's
 * interval between calls. Starting it late would cause a burst.
 */
const lateMsMax = 100;

interface Clock {
  nowMs(): number;
  /** Called when a lease has arrived from the leader. */
  wake(): void;
}

export class CallGate<Call extends { readonly cost: number }> {
  running = 0;
  /** Set while calls must run one at a time. It may only be set before the first call. */
  isSerial = false;
  /** Set if no other task shares the limits. The share then stays while rows are scarce, so that the next ones need no new lease. */
  keepsShare = false;
  readonly #limits: CallLimits;
  readonly #link: CallLink;
  readonly #clock: Clock;
  /**
   * Whether calls must wait for a lease. A step without limits does not depend on the leader, and asks it
   * only to learn of pauses.
   */
  readonly #needsLease: boolean;
  #waiting: Call[] = [];
  /** Calls for which start times have been requested from the leader, but not yet granted. */
  #requested: Call[] = [];
  #scheduled: { readonly call: Call; readonly startMs: number }[] = [];
  #share: number;
  #leaseEndsMs = 0;
  #pausedUntilMs = 0;
  #busyUntilMs = 0;
  /** The last lease request that was sent. */
  #last = { sequence: 0, sentMs: Number.NEGATIVE_INFINITY, held: 0, wanted: 0, isAnswered: true };
  #renewMs: number = callRenewalMs.least;
  /**
   * Set if the last lease granted fewer start times than were requested. Asking again early would then be
   * useless.
   */
  #isThrottled = false;
  #hasNewPause = false;

  constructor({ concurrency, intervalMs }: CallLimits, link: CallLink, clock: Clock) {
    this.#limits = { concurrency, intervalMs };
    this.#link = link;
    this.#clock = clock;
    this.#needsLease = concurrency !== undefined || intervalMs !== undefined;
    this.#share = concurrency === undefined ? 1 : 0;
  }

  add(call: Call, isUrgent = false): void {
    if (isUrgent) this.#waiting.unshift(call);
    else this.#waiting.push(call);
  }

  /** Returns a call that may start now. It counts as running until `release`. */
  take(nowMs: number): Call | undefined {
    if (nowMs < this.#pausedUntilMs || (this.#needsLease && nowMs >= this.#leaseEndsMs)) {
      this.#unschedule(this.#scheduled.length);
      return undefined;
    }
    const call = this.#limits.intervalMs === undefined ? this.#takeWaiting() : this.#takeScheduled(nowMs);
    if (call !== undefined) this.running += 1;
    return call;
  }

  /** Whether fewer calls than this run or wait for their start. */
  isBelow(calls: number): boolean {
    return this.#using + this.#requested.length + this.#waiting.length < calls;
  }

  release(): void {
    this.running -= 1;
  }

  /** Pauses new calls until `untilMs`. This attempt pauses immediately, and other attempts when they renew their leases. */
  pause(untilMs: number): void {
    this.#hasNewPause ||= untilMs > this.#pausedUntilMs;
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, untilMs);
  }

  /** Drops the calls that have not started. */
  clear(): void {
    [this.#waiting, this.#requested, this.#scheduled] = [[], [], []];
  }

  /** Sends a lease request if one is due, and returns the time at which this method must be called again. */
  tend(nowMs: number): number {
    if (nowMs >= this.#requestDueMs) this.request(nowMs);
    const pauseEndsMs = this.#pausedUntilMs > nowMs ? this.#pausedUntilMs : Number.POSITIVE_INFINITY;
    return Math.min(this.#requestDueMs, this.#scheduled[0]?.startMs ?? pauseEndsMs);
  }

  request(nowMs: number): void {
    this.#waiting = [...this.#requested, ...this.#waiting];
    this.#requested = [];
    const [using, wanted] = [this.#using, this.#wanted];
    if (this.#limits.concurrency !== undefined) this.#share = Math.min(this.#share, wanted);
    this.#requested = this.#waiting.splice(0, Math.min(this.#startsNeeded, callStartsMax));
    const [sequence, held] = [this.#last.sequence + 1, this.#held];
    this.#last = { sequence, sentMs: nowMs, held, wanted, isAnswered: false };
    this.#hasNewPause = false;
    const costs = this.#requested.map(({ cost }) => cost);
    const [pauseMs = 0, busyMs = 0] = [this.#pausedUntilMs, this.#busyUntilMs].map((ms) =>
      Math.max(0, ms - nowMs),
    );
    const request = { ...this.#limits, sequence, using, held, wanted, costs, pauseMs, busyMs };
    this.#link(request, (lease) => this.#accept(lease));
  }

  get #using(): number {
    return this.running + this.#scheduled.length;
  }

  get #room(): number {
    return this.isSerial ? Math.min(1, this.#share) : this.#share;
  }

  get #held(): number {
    return Math.max(this.#share, this.#using);
  }

  get #wanted(): number {
    if (this.keepsShare) return this.#limits.concurrency ?? 1;
    return Math.min(this.isSerial ? 1 : (this.#limits.concurrency ?? 1), this.#using + this.#waiting.length);
  }

  get #startsNeeded(): number {
    if (this.#limits.intervalMs === undefined) return 0;
    return Math.max(0, Math.min(this.#waiting.length, this.#room - this.#using));
  }

  get #requestDueMs(): number {
    const { sentMs, isAnswered, held, wanted } = this.#last;
    if (this.#hasNewPause) return sentMs + requestGapMs;
    if (!isAnswered) return sentMs + callLeaseMs / 2;
    const wantsMore = this.#wanted > wanted && this.#share >= wanted;
    const hasNews = this.#held < held || wantsMore || (this.#startsNeeded > 0 && !this.#isThrottled);
    return sentMs + (hasNews && this.#needsLease ? requestGapMs : this.#renewMs);
  }

  #accept({ sequence, concurrency, startsMs, pauseMs, renewMs }: CallLease): void {
    if (sequence !== this.#last.sequence || this.#last.isAnswered) return;
    const nowMs = this.#clock.nowMs();
    const { sentMs } = this.#last;
    this.#last.isAnswered = true;
    // Count from the time of the request, so that a delayed answer cannot prolong the lease or a pause.
    this.#leaseEndsMs = sentMs + callLeaseMs;
    if (pauseMs > 0) this.#pausedUntilMs = Math.max(this.#pausedUntilMs, sentMs + pauseMs);
    this.#renewMs = renewMs;
    if (this.#limits.concurrency !== undefined) this.#share = concurrency;
    const granted = this.#requested.splice(0, startsMs.length);
    for (const [index, call] of granted.entries()) {
      const startMs = nowMs + startsMs[index]!;
      this.#scheduled.push({ call, startMs });
      this.#busyUntilMs = startMs + call.cost * this.#limits.intervalMs!;
    }
    this.#isThrottled = this.#requested.length > 0;
    if (this.#isThrottled) this.#waiting = [...this.#requested.splice(0), ...this.#waiting];
    this.#clock.wake();
  }

  #takeWaiting(): Call | undefined {
    return this.running < this.#room ? this.#waiting.shift() : undefined;
  }

  #takeScheduled(nowMs: number): Call | undefined {
    const timely = this.#scheduled.findIndex(
      ({ call, startMs }) =>
        nowMs - startMs <= Math.max(lateMsMax, (call.cost * this.#limits.intervalMs!) / 2),
    );
    this.#unschedule(timely < 0 ? this.#scheduled.length : timely);
    return (this.#scheduled[0]?.startMs ?? Number.POSITIVE_INFINITY) <= nowMs
      ? this.#scheduled.shift()!.call
      : undefined;
  }

  #unschedule(count: number): void {
    if (count > 0)
      this.#waiting = [...this.#scheduled.splice(0, count).map(({ call }) => call), ...this.#waiting];
  }
}

/** A call may start this much after its turn, so that rounding does not cost it a whole period. */
const turnSlackMs = 1;

/**
 * Returns a link to a rate and concurrency limiter in this process. It is for tasks that cannot share a
 * limiter: each of the `tasks` tasks gets an equal part of the limits. They take turns by the wall clock, so
 * their calls are evenly spaced without any message.
 */
export function ownLedger(tasks = 1, task = 0): CallLink {
  let [hasCalled, offsetMs] = [false, 0];
  const ledger = new CallLedger<0>(
    () => true,
    (earliestMs, { intervalMs, cost }) => {
      // Later calls follow at the distance of their cost, so only the first one needs a turn of its full length.
      const periodMs = intervalMs * (hasCalled ? Math.min(1, cost) : cost);
      if (tasks === 1 || periodMs === 0) return earliestMs;
      if (!hasCalled) offsetMs = (periodMs * task) / tasks - performance.timeOrigin;
      const periods = Math.ceil((earliestMs - turnSlackMs - offsetMs) / periodMs);
      return Math.max(earliestMs, offsetMs + periods * periodMs);
    },
  );
  return (request, onLease) => {
    const { concurrency, intervalMs } = request;
    const part = {
      concurrency: concurrency && Math.max(1, Math.floor(concurrency / tasks)),
      intervalMs: intervalMs && intervalMs * tasks,
    };
    const lease = ledger.answer(0, { ...request, ...part }, performance.now());
    hasCalled ||= lease.startsMs.length > 0;
    onLease(lease);
  };
}
