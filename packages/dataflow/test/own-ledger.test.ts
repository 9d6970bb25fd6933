import { afterEach, expect, it, vi } from "vitest";
import { ownLedger } from "../src/calls/call-gate.js";

afterEach(() => void vi.restoreAllMocks());

it.each([1, 0.5, 40])("spaces the calls of separate tasks evenly, if each costs %d", (cost) => {
  const [tasks, intervalMs, starts] = [4, 1_000 / cost, [] as number[]];
  const clock = vi.spyOn(performance, "now");
  for (let task = 0; task < tasks; task++) {
    const link = ownLedger(tasks, task);
    const request = {
      sequence: 0,
      using: 0,
      held: 0,
      wanted: 1,
      costs: [cost],
      pauseMs: 0,
      busyMs: 0,
      intervalMs,
    };
    for (let nowMs = 70 * task; nowMs < 20_000; nowMs += 100) {
      clock.mockReturnValue(nowMs);
      link(request, ({ startsMs }) => starts.push(...startsMs.map((ms) => nowMs + ms)));
    }
  }
  const gaps = starts.sort((a, b) => a - b).flatMap((ms, n) => (n === 0 ? [] : ms - starts[n - 1]!));
  expect(Math.min(...gaps)).toBeGreaterThan(995);
  expect(starts.length).toBeGreaterThanOrEqual(19);
});
