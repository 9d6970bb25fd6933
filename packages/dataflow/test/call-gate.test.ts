/** Gates and ledgers on virtual time, over links that delay and lose messages, with attempts and leaders that come and go. */
import { CallLedger, type CallLimits, callLeaseMs } from "@fanfold/job";
import { expect, it, onTestFinished, vi } from "vitest";
import { CallGate } from "../src/calls/call-gate.js";
import { pauseAskedBy } from "../src/calls/retry-delay.js";
import { randomOf } from "./random-numbers.js";

interface Options {
  readonly limits: CallLimits;
  readonly seed: number;
  readonly hasFaults?: boolean;
  readonly cost?: (random: (below: number) => number) => number;
  /** The first call that ends after this time asks for a pause of two seconds. */
  readonly pauseAtMs?: number;
}

function simulate({ limits, seed, hasFaults = false, cost = () => 1, pauseAtMs = Infinity }: Options) {
  const random = randomOf(seed);
  const events = new Map<number, (() => void)[]>();
  let nowMs = 0;
  const at = (ms: number, action: () => void) => events.set(ms, [...(events.get(ms) ?? []), action]);
  const newLedger = () => new CallLedger<{ isKnown: boolean }>(({ isKnown }) => isKnown);
  let ledger = newLedger();
  const starts: { atMs: number; cost: number }[] = [];
  let [running, most, pausedMs] = [0, 0, Infinity];
  const newAttempt = () => {
    const arrivals = [0, 0];
    const send = (way: number, action: () => void) => {
      if (hasFaults && random(50) === 0) return;
      arrivals[way] = Math.max(arrivals[way]!, nowMs + 1 + (hasFaults ? random(20) : 0));
      at(arrivals[way]!, action);
    };
    const gate = new CallGate<{ cost: number }>(
      limits,
      (request, onLease) => {
        const asked = ledger;
        send(0, () => {
          if (!attempt.isKnown || asked !== ledger) return;
          const lease = ledger.answer(attempt, request, nowMs);
          send(1, () => onLease(lease));
        });
      },
      { nowMs: () => nowMs, wake: () => {} },
    );
    const attempt = { gate, isKnown: true, left: 20 + random(200) };
    for (let i = 0; i < attempt.left; i++) gate.add({ cost: cost(random) });
    return attempt;
  };
  let attempts = Array.from({ length: 5 }, newAttempt);
  for (; nowMs < 20_000; nowMs++) {
    for (const action of events.get(nowMs) ?? []) action();
    events.delete(nowMs);
    if (hasFaults && nowMs === 9_000) {
      ledger = newLedger();
      ledger.closeUntil(nowMs + callLeaseMs);
    }
    // The leader gives an attempt up, but it keeps running. Its last calls may outlast the lease, so these take no time.
    if (hasFaults && nowMs === 3_000) attempts = [...attempts, newAttempt()];
    if (hasFaults && nowMs === 3_000) attempts[0]!.isKnown = false;
    for (const [index, attempt] of attempts.entries()) {
      for (let call = attempt.gate.take(nowMs); call !== undefined; call = attempt.gate.take(nowMs)) {
        starts.push({ atMs: nowMs, cost: call.cost });
        most = Math.max(most, ++running);
        at(nowMs + (attempt.isKnown ? 50 + random(100) : 1), () => {
          if (nowMs > pauseAtMs && pausedMs === Infinity) {
            pausedMs = nowMs;
            attempt.gate.pause(nowMs + 2_000);
          }
          running--;
          attempt.left--;
          attempt.gate.release();
        });
      }
      attempt.gate.tend(nowMs);
      if (attempt.left > 0) continue;
      attempt.gate.request(nowMs);
      at(nowMs + 3, () => Object.assign(attempt, { isKnown: false }));
      attempts[index] = newAttempt();
    }
  }
  const costIn = (fromMs: number, ms: number) =>
    starts.reduce((sum, { atMs, cost }) => (atMs >= fromMs && atMs < fromMs + ms ? sum + cost : sum), 0);
  return { most, starts, costIn, pausedMs };
}

it.each([1, 3, 50])("never exceeds a concurrency of %i, whatever fails", (concurrency) => {
  for (let seed = 1; seed <= 4; seed++) {
    const { most, costIn } = simulate({ limits: { concurrency }, seed, hasFaults: true });
    expect(most).toBe(concurrency);
    expect(costIn(15_000, 5_000)).toBeGreaterThan(concurrency * 10);
  }
});

it("uses nearly all of the concurrency and of the rate", () => {
  expect(simulate({ limits: { concurrency: 50 }, seed: 1 }).starts.length).toBeGreaterThan(0.93 * 10_000);
  const { starts } = simulate({ limits: { concurrency: 50, intervalMs: 5 }, seed: 1 });
  expect(starts.length).toBeGreaterThan(0.98 * 4_000);
  expect(starts.length).toBeLessThanOrEqual(4_000);
});

it("keeps the costs in every second within the limit, but for the delays of messages and one call", () => {
  const limits = { concurrency: 40, intervalMs: 1 };
  const { starts, costIn } = simulate({ limits, seed: 2, hasFaults: true, cost: (random) => random(20) });
  expect(Math.max(...starts.map(({ atMs }) => costIn(atMs, 1_000)))).toBeLessThanOrEqual(1_000 + 60 + 20);
  expect(costIn(15_000, 5_000)).toBeGreaterThan(4_000);
});

it("spaces calls at a rate below one per lease, also across a change of leader", () => {
  const { starts } = simulate({ limits: { intervalMs: 4_000 }, seed: 3, hasFaults: true });
  expect(starts.length).toBeGreaterThanOrEqual(4);
  for (const [index, { atMs }] of starts.slice(1).entries())
    expect(atMs - starts[index]!.atMs).toBeGreaterThan(3_950);
});

it.each([{}, { concurrency: 20, intervalMs: 10 }])("a pause of one attempt stops all, with %o", (limits) => {
  const { costIn, pausedMs } = simulate({ limits, seed: 4, pauseAtMs: 5_000 });
  expect(costIn(pausedMs + 120, 1_870)).toBe(0);
  expect(costIn(pausedMs + 2_000, 500)).toBeGreaterThan(10);
});

it.each([
  [{ retryAfterMs: 1500 }, 1500],
  [{ headers: new Headers({ "Retry-After": "2" }) }, 2000],
  [{ headers: { "retry-after-ms": "250", "retry-after": "1" } }, 250],
  [{ response: { headers: { "Retry-After": "3" } } }, 3000],
  [new Error("wrapped", { cause: { responseHeaders: { "retry-after": "0.5" } } }), 500],
  [{ headers: { "retry-after": "Wed, 21 Oct 2015 07:28:00 GMT" } }, 0],
  [{ headers: { "retry-after": "99999999" } }, 3_600_000],
  [{ headers: { "retry-after": "soon" } }, undefined],
  [{ retryAfterMs: Number.NaN }, undefined],
  [null, undefined],
])("reads the pause of %o", (thrown, ms) => {
  expect(pauseAskedBy(thrown)).toBe(ms);
});

it.each([
  "Fri, 04 Jul 2031 10:00:30 GMT",
  "Friday, 04-Jul-31 10:00:30 GMT",
  "Fri Jul  4 10:00:30 2031",
  "Fri, 04 Jul 2031 12:00:30 +0200",
  "2031-07-04T10:00:30",
  "2031-07-04T10:00:30.000Z",
])("reads the date %s in UTC, whatever the machine's time zone", (date) => {
  vi.stubEnv("TZ", "Asia/Tokyo");
  vi.setSystemTime("2031-07-04T10:00:00Z");
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  expect(new Date().getHours()).toBe(19);
  expect(pauseAskedBy({ headers: { "retry-after": date } })).toBe(30_000);
});
