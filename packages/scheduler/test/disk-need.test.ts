import { expect, it } from "vitest";
import { Driver, splits } from "./driver.js";
import { dataOf } from "./plans.js";
import { spec, withStage } from "./specs.js";

const mebibyte = 2 ** 20;

/** Two workers with a slot each have finished `done` of 126 map tasks, which write `bytesOut` each. */
function begun(bytesOut: number, done = 24, job = spec(126, 2), driver = new Driver()): Driver {
  for (const workerId of ["w1", "w2"]) driver.join(workerId);
  driver.submit(job);
  for (let count = 0; count < done; count += 1) {
    const [task] = driver.running();
    driver.finish(task!, { segment: dataOf(task!), metrics: { bytesOut } });
  }
  return driver;
}

function adviceAfter(driver: Driver, freeMiB: Record<string, number>): string[] {
  for (const [workerId, free] of Object.entries(freeMiB))
    driver.send({ type: "heartbeat", workerId, progress: [], freeBytes: free * mebibyte });
  return driver.job().allWarnings.map(({ code, text }) => `${code}: ${text}`);
}

it("advises once, even with a new leader, if the remaining map tasks clearly exceed the room of all workers", () => {
  const driver = begun(mebibyte);
  const advice = adviceAfter(driver, { w1: 20, w2: 30 });
  expect(advice).toEqual([
    expect.stringMatching(/^SETUP_PROBLEM: .* about 100 MiB more .* only 50 MiB are free/),
  ]);
  adviceAfter(driver, { w1: 19, w2: 29 });
  expect(driver.effectsOf("propose").filter(({ command }) => command.type === "diskRanShort")).toHaveLength(
    1,
  );
  driver.changeLeader();
  expect(adviceAfter(driver, { w1: 18, w2: 28 })).toEqual(advice);
});

it.each([
  ["it is close", begun(mebibyte), { w1: 40, w2: 40 }],
  ["only one worker is short", begun(mebibyte), { w2: 500, w1: 1 }],
  ["a worker has not reported its room", begun(mebibyte), { w1: 1 }],
  ["the tasks keep few rows", begun(1024), { w1: 1, w2: 1 }],
  ["only one task has finished", begun(mebibyte, 1), { w1: 1, w2: 1 }],
  ["a filter may keep only the start of the input", begun(mebibyte, 4), { w1: 20, w2: 30 }],
])("gives no advice if %s", (_, driver, freeMiB) => {
  expect(adviceAfter(driver, freeMiB)).toEqual([]);
});

const keeping = withStage(spec(126, 2), 0, {
  steps: { head: 0, exchanges: [{ of: 0, by: 1 }], outputs: [], values: [], keepsRows: true },
});

it("advises after two tasks if no step can drop rows", () => {
  expect(adviceAfter(begun(mebibyte, 2, keeping), { w1: 20, w2: 30 })).toEqual([
    expect.stringMatching(/about 122 MiB more .* only 50 MiB are free/),
  ]);
});

it("does not take small splits for as large as those that ran first", () => {
  const uneven = splits(126).map((split, index) => ({
    ...split,
    ranges: split.ranges.map((range) => ({ ...range, start: 0, end: index < 2 ? 100 * mebibyte : mebibyte })),
  }));
  const driver = begun(0, 0, keeping, new Driver({ list: () => ({ splits: uneven }) }));
  for (let large = 0; large < 2;)
    for (const task of driver.running()) {
      if (task.attempt.task < 2) large += 1;
      const bytesOut = uneven[task.attempt.task]!.ranges[0]!.end / 2;
      driver.finish(task, { segment: dataOf(task), metrics: { bytesOut } });
    }
  expect(adviceAfter(driver, { w1: 50, w2: 50 })).toEqual([]);
  expect(adviceAfter(driver, { w1: 5, w2: 5 })).toEqual([expect.stringMatching(/about [56]\d MiB more/)]);
});

it("counts the room that another job will free", () => {
  const driver = begun(mebibyte);
  driver.join("w3");
  driver.submit(spec(1, 2), "job-2");
  const ofOther = () => driver.running().find(({ attempt }) => attempt.jobId === "job-2");
  while (ofOther() === undefined) {
    const [task] = driver.running();
    driver.finish(task!, { segment: dataOf(task!), metrics: { bytesOut: mebibyte } });
  }
  driver.finish(ofOther()!, { segment: dataOf(ofOther()!), metrics: { bytesOut: 80 * mebibyte } });
  expect(adviceAfter(driver, { w1: 5, w2: 5, w3: 5 })).toEqual([]);
});
