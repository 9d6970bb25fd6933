import { describe, expect, it } from "vitest";
import { JobRun } from "../src/attempts/job-run.js";
import { holdUpOf, slotsWantedBy } from "../src/attempts/task-needs.js";
import type { WorkerPool } from "../src/attempts/worker-pool.js";
import type { SpecOptions } from "../src/index.js";
import { poolOf } from "./clusters.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";
import { after, finished, lost, tableOf, theJob } from "./table-commands.js";

const summaryOf = (driver: Driver) => driver.scheduler.describeJob("job-1")!;

describe("the slots that a job wants", () => {
  it("are its running and runnable tasks, without those that wait for a stage or only prefetch", () => {
    const driver = new Driver();
    driver.submit(spec(10, 64, { options: { earlyFetch: true } }));
    expect(summaryOf(driver).slotsWanted).toBe(1);
    driver.join("w1", 4);
    expect(summaryOf(driver).slotsWanted).toBe(10);
    driver.finishAll(() => driver.job().stages[0]!.done === 8);
    expect([driver.runningTasks(0).length, summaryOf(driver).slotsWanted]).toEqual([2, 2]);
    driver.finishAll(() => driver.job().stages[0]!.isDone);
    expect(summaryOf(driver).slotsWanted).toBe(64);
    driver.finishAll();
    expect(summaryOf(driver).slotsWanted).toBeUndefined();
  });

  it("stay within its limit, and are only its running tasks while it is paused", () => {
    const driver = new Driver();
    driver.join("w1", 2);
    driver.submit(spec(10, 1, { options: { maxSlots: 3 } }));
    expect(summaryOf(driver).slotsWanted).toBe(3);
    driver.send({ type: "pause", requestId: "r", jobId: "job-1" });
    expect(summaryOf(driver).slotsWanted).toBe(2);
    driver.finishAll();
    expect(summaryOf(driver).slotsWanted).toBe(0);
  });

  it("leave out tasks that more workers of the same kind could not run", () => {
    const driver = new Driver();
    driver.join("w1", 2, { has: {} });
    driver.submit(spec(10, 1, { options: { needs: { gpu: 1 } } }));
    expect(summaryOf(driver).slotsWanted).toBe(1);
    driver.join("w2", 2, { has: { gpu: 1 } });
    expect(summaryOf(driver).slotsWanted).toBe(10);
  });
});

it("a job that has lost outputs says that its reduces wait for them", () => {
  const driver = new Driver();
  for (const workerId of ["w1", "w2"]) driver.join(workerId);
  driver.submit(spec(8, 3, { options: { earlyFetch: false } }));
  while (!driver.job().stages[0]!.isDone)
    for (const each of driver.running()) if (each.kind === "map") driver.finish(each);
  driver.kill("w1");
  const [maps, reduces] = summaryOf(driver).stages;
  expect([maps?.outputsLost, reduces?.heldUp?.code]).toEqual([4, "waitsForStage"]);
});

it("a succeeded job shows all tasks as done, though outputs were lost after their last reader had fetched them", () => {
  const driver = new Driver();
  for (const workerId of ["w1", "w2"]) driver.join(workerId);
  driver.submit(spec(8, 1, { options: { earlyFetch: false } }));
  while (!driver.job().stages[0]!.isDone)
    for (const each of driver.running()) if (each.kind === "map") driver.finish(each);
  const [reduce] = driver.running();
  const idle = driver.running("w1").length === 0 ? "w1" : "w2";
  driver.join("w3", 4);
  driver.kill(idle);
  driver.finish(reduce!);
  expect(driver.job().stages[0]!.done).toBe(4);
  expect(summaryOf(driver)).toMatchObject({ state: "succeeded", stages: [{ done: 8 }, { done: 1 }] });
});

it("a worker gets no tasks while it reports a full disk, unless most workers do", () => {
  const driver = new Driver();
  for (const workerId of ["w1", "w2"]) driver.join(workerId);
  const problem = "the disk of its data folder is full";
  const report = (workerId: string, problem?: string) =>
    driver.send({ type: "heartbeat", workerId, progress: [], problem });
  for (let beats = 0; beats < 100; beats += 1) {
    for (const workerId of ["w1", "w2"]) report(workerId, problem);
    driver.tick(1_000);
  }
  driver.submit(spec(4, 1));
  expect([driver.running("w1").length, driver.running("w2").length]).toEqual([0, 1]);
  expect(driver.scheduler.describeWorkers()[0]?.quarantine).toMatchObject({
    why: "unfit",
    text: problem,
    times: 1,
  });
  report("w1");
  expect(driver.running("w1")).toHaveLength(1);
});

describe("the reason why tasks wait", () => {
  const runOf = (options: Partial<SpecOptions> = {}) => new JobRun(theJob(tableOf(2, 1, options)), false);
  const reasonOf = (run: JobRun, pool: WorkerPool, stage = 0) =>
    Object.values(holdUpOf(run, run.stages[stage]!, pool) ?? {}).join(": ");
  const needs = { a: 1, b: 1 };

  it("is absent if they only lack a slot, or their stage has not begun", () => {
    expect([
      reasonOf(runOf(), poolOf()),
      reasonOf(runOf(), poolOf(), 1),
      reasonOf(runOf({ needs }), poolOf({}, { slots: 0 })),
    ]).toEqual(["", "", ""]);
  });

  it("names the resources that no single active worker has", () => {
    const pool = poolOf({ has: { a: 1 } }, { has: { b: 1 } });
    const run = runOf({ needs });
    expect(reasonOf(run, pool)).toBe("unmetNeed: no worker has a=1,b=1; start one with --has a=1,b=1");
    expect([slotsWantedBy(run, pool), slotsWantedBy(run, poolOf())]).toEqual([1, 2]);
    pool.drain(pool.get("w2")!);
    expect(reasonOf(run, pool)).toBe("unmetNeed: no worker has b=1; start one with --has b=1");
    expect(reasonOf(run, poolOf({ slots: 0 }))).toBe("resourcesBusy: the workers with a=1,b=1 are busy");
  });

  it("names the limit of slots, or the only worker that may run the job", () => {
    expect(reasonOf(Object.assign(runOf({ maxSlots: 1 }), { running: 1 }), poolOf())).toBe(
      "maxSlots: the job has reached its limit of --max-slots 1",
    );
    const reasonWith = (soleWorkerId: string | null, pool = poolOf({})) =>
      reasonOf(Object.assign(runOf({ needs }), { soleWorkerId }), pool);
    expect(reasonWith("w1")).toMatch(/must run on one: w1$/);
    expect(reasonWith(null)).toMatch(/no single worker has all the required resources$/);
    expect(reasonWith(null, poolOf())).toMatch(/^unmetNeed/);
  });

  it("says how far the recomputation of their input is", () => {
    const run = new JobRun(
      theJob(after(tableOf(2, 1), finished(0, 0), finished(0, 1), lost("w1", [0]))),
      false,
    );
    expect(reasonOf(run, poolOf(), 1)).toBe(
      "waitsForStage: lost outputs of map are being recomputed: 1 of 2 tasks done",
    );
    run.stages[1]!.pending.remove(0);
    expect(reasonOf(run, poolOf(), 1)).toBe("");
  });
});
