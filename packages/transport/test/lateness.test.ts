import { expect, it } from "vitest";
import { Lateness, slackMaxMs } from "../src/index.js";

function slackAfter(gapsMs: readonly number[]): number {
  const lateness = new Lateness();
  let nowMs = 0;
  for (const gapMs of [0, ...gapsMs]) {
    nowMs += gapMs;
    lateness.note(nowMs, 500);
  }
  return lateness.slackMs;
}

const times = (count: number, gapMs: number): number[] => new Array(count).fill(gapMs);

it("gives no slack for jitter, nor for a process that was stopped a few times", () => {
  expect(slackAfter(times(100, 590))).toBe(0);
  expect(slackAfter([500, 60_000, 500, 8_000, 8_000, 500])).toBe(0);
});

it("gives slack that grows with the usual lateness, up to a limit, and ends with it", () => {
  expect(slackAfter(times(4, 1_000))).toBe(4_000);
  expect(slackAfter(times(4, 100_000))).toBe(slackMaxMs);
  expect(slackAfter([...times(10, 1_000), ...times(40, 500)])).toBe(0);
});
