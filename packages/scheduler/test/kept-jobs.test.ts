import { describe, expect, it } from "vitest";
import { Driver, type DriverOptions } from "./driver.js";
import { dataOf, looping, specOf } from "./plans.js";

const given = specOf(looping(1));
const spec = { ...given, options: { ...given.options, maxAttempts: 1 } };

/** Runs a job on `w1`, and fails its first task of this stage. */
function failedIn(stage: number, job = spec, options: DriverOptions = {}): Driver {
  const driver = new Driver(options);
  driver.join("w1");
  driver.submit(job);
  for (let [next] = driver.running(); next !== undefined; [next] = driver.running()) {
    if (next.attempt.stage === stage) driver.fail(next);
    else
      driver.finish(
        next,
        driver.job().stages[next.attempt.stage]!.feedsShuffle ? { segment: dataOf(next) } : {},
      );
  }
  return driver;
}

function reportFull(driver: Driver, workerId: string): void {
  driver.send({ type: "heartbeat", workerId, progress: [], problem: "full", isDiskFull: true });
}

describe("a full disk", () => {
  it("evicts the failed jobs with results on that worker, and tells their owners", () => {
    const driver = failedIn(1);
    driver.join("w2");
    reportFull(driver, "w2");
    expect(driver.job().isKept).toBe(true);
    reportFull(driver, "w1");
    expect(driver.effectsOf("discardJob")).toMatchObject([{ jobId: "job-1" }]);
    expect(driver.scheduler.describeJob("job-1")).toMatchObject({
      state: "failed",
      warnings: [expect.stringContaining("the disk of worker w1 was full")],
    });
  });

  it.each([
    ["temporary files", false],
    ["output", true],
  ])("that a task finds when it writes its %s leaves them kept: %s", (use, isKept) => {
    const driver = failedIn(1);
    driver.submit({ ...given, out: "/other" }, "job-2");
    const error = { code: "DISK_FULL", message: "full", details: { use } } as const;
    driver.report("w1", { type: "failed", attempt: driver.running()[0]!.attempt, error });
    expect(driver.job().isKept).toBe(isKept);
  });

  it("spares a job that has made calls", () => {
    const stages = spec.plan.stages.map((stage) => ({ ...stage, makesCalls: true as const }));
    const driver = failedIn(1, { ...spec, plan: { ...spec.plan, stages } });
    reportFull(driver, "w1");
    expect(driver.job().isKept).toBe(true);
  });

  it("spares a job whose commit is decided", () => {
    const error = { code: "DISK_FULL", message: "full" } as const;
    const driver = failedIn(-1, spec, { publish: () => ({ error }) });
    for (let tries = 0; tries < 20; tries += 1) driver.tick(10_000);
    reportFull(driver, "w1");
    expect(driver.job()).toMatchObject({ isKept: true, committedMs: expect.any(Number) });
  });

  it("does not cancel a job that was resumed before the eviction was decided", () => {
    const driver = failedIn(1);
    driver.send({ type: "resume", requestId: "resume", jobId: "job-1" });
    driver.table.apply({ type: "jobCancelRequested", jobId: "job-1", atMs: 1, evictedFrom: "w1" });
    expect(driver.job().state).toBe("running");
  });
});
