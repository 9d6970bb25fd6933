/** No log entry and no step grows with a job. */
import { expect, it } from "vitest";
import type { PublishedFile } from "../src/index.js";
import { plainBytes } from "../src/messages/pages.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";

function filesOf(prefix: string, length: number): PublishedFile[] {
  return Array.from({ length }, (_, n) => ({
    name: `${prefix}-${n}`,
    bytes: n,
    records: 1,
    sha256: "a".repeat(64),
  }));
}

function runUntil(driver: Driver, isOver: () => boolean): void {
  for (let turn = 0; turn < 400 && !isOver(); turn += 1) {
    if (driver.decide()) continue;
    const [next] = driver.running();
    if (next === undefined) driver.tick(500);
    else driver.finish(next);
  }
}

it.each([
  [1, 0],
  [2, 1],
  [4, 1],
])(
  "publishes the files of the last vote, if the leader changes after %i entries of a vote and %i more",
  (logged, more) => {
    const votes = [filesOf("first", 20_000), filesOf("second", 9_000)];
    const driver: Driver = new Driver({
      isLogManual: true,
      step: ({ step }) => ({
        manifest: { out: "/out", files: step === "prepare" ? votes[driver.epoch - first]! : [] },
      }),
    });
    const first = driver.epoch;
    driver.join("w1");
    driver.submit(spec(1, 1, { out: "/out" }));
    runUntil(driver, () => driver.log.filter(({ type }) => type === "participantPrepared").length === logged);
    expect(driver.job().participants[0]).toMatchObject({ state: "open" });
    driver.changeLeader(more);
    driver.join("w1");
    runUntil(driver, () => driver.job().isFinished);
    expect(driver.job().manifest).toEqual({ out: "/out", files: votes[1] });
    expect(Math.max(...driver.log.map(plainBytes))).toBeLessThan(300_000);
  },
);

it("logs large results in several entries", () => {
  const driver = new Driver({ isLogManual: true });
  driver.join("w1", 12);
  driver.submit(spec(12, 1));
  runUntil(driver, () => driver.running().length === 12);
  for (const each of driver.running()) driver.finish(each, { keySample: new Uint8Array(400_000) });
  runUntil(driver, () => driver.job().isFinished);
  expect(driver.job().state).toBe("succeeded");
  expect(Math.max(...driver.log.map(plainBytes))).toBeLessThan(2 ** 20);
});

it("fails a job whose order cannot be sent", () => {
  const driver = new Driver();
  driver.join("w1");
  const error = { code: "LIMIT_EXCEEDED", message: "too large" } as const;
  driver.submit(spec(2, 1));
  driver.send({ type: "orderUnsent", jobId: driver.job().id, error });
  expect([driver.job().state, driver.job().error]).toEqual(["failed", expect.objectContaining(error)]);
});

it("fills thousands of free slots in several steps", () => {
  const driver = new Driver();
  for (let worker = 0; worker < 50; worker += 1) driver.join(`w${worker}`, 50);
  driver.submit(spec(3_000, 1));
  const running = [0, 100, 200, 300].map((elapsedMs) => {
    driver.tick(elapsedMs);
    return driver.running().length;
  });
  expect(running).toEqual([1_000, 1_000, 2_000, 2_500]);
});
