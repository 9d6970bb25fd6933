import { expect, it } from "vitest";
import { Driver } from "./driver.js";
import { dataOf, digest, from, joining, reader, specOf } from "./plans.js";

/** Four shuffles in a row. The names keep them from counting as rounds of a loop. */
const stages = [
  joining.stages[1]!,
  ...[1, 2, 3].map((id) => reader(id, [from(id - 1)])),
  reader(4, [from(3)], { output: { type: "sink" } }),
].map((stage, id) => ({
  ...stage,
  id,
  name: `step${id}`,
  ...(id === 0 && { input: joining.stages[0]!.input }),
}));

function runUntil(driver: Driver, stage: number): void {
  for (let [next] = driver.running(); next && next.attempt.stage !== stage; [next] = driver.running()) {
    const isShuffle = driver.job().stages[next.attempt.stage]!.feedsShuffle;
    driver.finish(next, isShuffle ? { segment: dataOf(next), metrics: { bytesOut: 1000 } } : {});
  }
}

function inStage3(own = stages): Driver {
  const driver = new Driver();
  driver.join("w1");
  driver.submit(specOf({ digest, stages: own }));
  runUntil(driver, 3);
  return driver;
}

const dropped = (driver: Driver): number[] =>
  driver.job().stages.flatMap(({ isDropped, stage }) => (isDropped ? [stage.id] : []));
const report = (driver: Driver, workerId: string, freeBytes: number): unknown =>
  driver.send({ type: "heartbeat", workerId, progress: [], freeBytes });

it("keeps finished stages while the next one has room, and drops those without a reader when it has not", () => {
  const driver = inStage3();
  report(driver, "w1", 10_000);
  driver.join("w2");
  report(driver, "w2", 0);
  expect(dropped(driver)).toEqual([]);
  report(driver, "w1", 2000);
  expect(dropped(driver)).toEqual([0, 1]);
  expect(driver.effectsOf("dropOutputs").map(({ stage }) => stage)).toEqual([0, 1]);
});

it.each([
  ["temporary files", [0, 1]],
  ["output", []],
])("a task that finds no room for its %s drops the stages %j", (use, expected) => {
  const driver = inStage3();
  const error = { code: "DISK_FULL", message: "full", details: { use } } as const;
  driver.report("w1", { type: "failed", attempt: driver.running()[0]!.attempt, error });
  expect(dropped(driver)).toEqual(expected);
});

it("keeps the results of calls", () => {
  const driver = inStage3(
    stages.map((stage) => (stage.id === 1 ? { ...stage, makesCalls: true as const } : stage)),
  );
  report(driver, "w1", 0);
  expect(dropped(driver)).toEqual([0]);
});

it("computes dropped stages again when a later output is lost", () => {
  const driver = inStage3();
  report(driver, "w1", 0);
  driver.kill("w1");
  driver.join("w2");
  for (let ticks = 0; ticks < 100 && driver.running("w2").length === 0; ticks += 1) driver.tick(1000);
  expect(driver.running("w2")[0]!.attempt.stage).toBe(0);
  runUntil(driver, -1);
  expect(driver.job().state).toBe("succeeded");
});

it("resumes a job that has dropped stages, without computing them", () => {
  const driver = inStage3();
  report(driver, "w1", 0);
  const error = { code: "JOB_INVALID", message: "no", details: { retry: "never" } } as const;
  driver.report("w1", { type: "failed", attempt: driver.running()[0]!.attempt, error });
  expect(driver.job().isKept).toBe(true);
  driver.send({ type: "resume", requestId: "resume", jobId: "job-1" });
  expect(driver.running()[0]!.attempt.stage).toBe(3);
  runUntil(driver, -1);
  expect(driver.job().state).toBe("succeeded");
});
