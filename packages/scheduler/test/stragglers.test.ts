import type { Resources } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { JobRun } from "../src/attempts/job-run.js";
import { StagePace } from "../src/attempts/stage-pace.js";
import { TaskSizes } from "../src/attempts/task-sizes.js";
import type { JobSpec } from "../src/index.js";
import { LeaderState } from "../src/leader/leader-state.js";
import { SlowWorkers } from "../src/leader/slow-workers.js";
import { beat, clusterOf, control, defective, poolOf, receiversOf, withJob } from "./clusters.js";
import type { Driver } from "./driver.js";
import { spec, withStage } from "./specs.js";
import { jobId, planned, tableOf, theJob } from "./table-commands.js";

function paceOf(...finishedMs: number[]): StagePace {
  const pace = new StagePace();
  for (const [n, ms] of finishedMs.entries()) pace.noteFinished(`w${n + 1}`, ms);
  return pace;
}

describe("a worker is slow", () => {
  it.each([
    [2_048, 4_096, []],
    [2_048, 8_192, [["w1", 4]]],
    [500, 1_999, []],
    [500, 2_000, [["w1", 4]]],
  ])("above twice the median of %i ms, and from two seconds on: %i ms", (usualMs, ms, expected) => {
    expect([...paceOf(ms, usualMs, usualMs).slowWorkers([])]).toEqual(expected);
    expect(paceOf(ms, usualMs, usualMs).survey([], 0).isSlow("w1")).toBe(ms > 2 * usualMs);
  });

  it("by an attempt that has run for two seconds, once some task has finished", () => {
    const running = [1, 2_000].map((elapsedMs) => ({ workerId: "late", elapsedMs }));
    expect([...paceOf(500, 500).slowWorkers(running)]).toEqual([["late", 4]]);
    expect(
      paceOf().slowWorkers(
        [2_000, 2_001, 9_000].map((elapsedMs) => ({ workerId: `w${elapsedMs}`, elapsedMs })),
      ).size,
    ).toBe(0);
  });

  it("by the mean rate of its attempts, including those that a backup has overtaken", () => {
    const pace = paceOf(1_000, 6_000, 1_000);
    pace.noteOvertaken("w2", 3_000);
    expect([[...pace.slowWorkers([])], pace.hasSeen("w2"), pace.hasSeen("w4")]).toEqual([
      [["w2", expect.closeTo(4)]],
      true,
      false,
    ]);
  });

  it("only beyond the time that the size of its task explains", () => {
    const allowances = (...bytes: number[]) =>
      bytes.map((_, task) => new TaskSizes(Float64Array.from(bytes)).allowanceOf(task));
    expect([allowances(10, 30), allowances(0, 0)]).toEqual([
      [1, 1.5],
      [1, 1],
    ]);
  });
});

describe("an attempt is late", () => {
  const attempt = { workerId: "a", sinceMs: 1_000, fractionThen: 0.25, fraction: 0.5 };

  it("from two seconds on, by the progress that this leader has seen", () => {
    const surveyAt = (nowMs: number) => paceOf(1_000, 1_000).survey([attempt], nowMs);
    expect(
      [2_999, 3_000].map((nowMs) => [surveyAt(nowMs).lateness(attempt, nowMs), surveyAt(nowMs).isSlow("a")]),
    ).toEqual([
      [undefined, false],
      [4_000, true],
    ]);
  });

  it("only among the slowest quarter, and if a new attempt would end sooner", () => {
    expect(
      [paceOf(1_000, 9_000, 1_000), paceOf(4_000, 4_000)].map((pace) =>
        pace.survey([attempt], 3_000).lateness(attempt, 3_000),
      ),
    ).toEqual([undefined, undefined]);
  });
});

describe("a backup", () => {
  /** All maps but those on the `slow` workers end after a second. */
  function straggling(driver: Driver, given: JobSpec, slow = ["w1"]): Driver {
    withJob(driver, given).tick(1_000);
    for (const each of driver.running())
      if (!slow.includes(driver.workerOf(each.attempt))) driver.finish(each);
    return driver;
  }
  const startedAfter = (driver: Driver, ms: number) =>
    driver.effectsOf("assignTask", driver.tick(ms)).map(({ workerId }) => workerId);

  it("starts at a check, twice a second, and frees its share of slots when it takes over", () => {
    const driver = straggling(clusterOf(6), spec(6, 0), ["w1", "w2"]);
    driver.heartbeat("w1", () => 0.2);
    driver.heartbeat("w2", () => 0.1);
    expect([900, 499, 1, 500].map((ms) => startedAfter(driver, ms))).toEqual([[], [], ["w3"], []]);
    expect(driver.running("w3")[0]!.attempt.task).toBe(driver.running("w2")[0]!.attempt.task);
    driver.kill("w2");
    expect(startedAfter(driver, 500)).toEqual(["w4"]);
  });

  it.each([
    ["other", "w3"],
    ["w1", "w2"],
  ])("prefers another host: with the third worker on %s, it goes to %s", (hostId, expected) => {
    const driver = clusterOf(1);
    driver.join("w2", 1, { hostId: "w1" });
    driver.join("w3", 1, { hostId });
    expect(startedAfter(straggling(driver, spec(3, 0)), 2_000)).toEqual([expected]);
  });

  it("takes the slot of an attempt that only prefetches, but not on a quarantined worker", () => {
    const driver = straggling(clusterOf(3), spec(3, 2, { options: { earlyFetch: true } }));
    const [first, second] = receiversOf(driver, "assignTask").slice(3);
    beat(driver, first!, defective);
    expect([startedAfter(driver, 2_000), receiversOf(driver, "stopAttempt")]).toEqual([[second], [second]]);
  });

  it("is not started for an async step, a paused job, or beyond maxSlots", () => {
    const paused = straggling(clusterOf(3), spec(3, 0));
    control(paused, "pause");
    const capped = withJob(clusterOf(3), spec(4, 0, { options: { maxSlots: 1 } }));
    capped.finishAll(() => capped.job().stages[0]!.done === 3);
    const calling = straggling(clusterOf(3), withStage(spec(3, 0), 0, { makesCalls: true }));
    expect([paused, capped, calling].flatMap((driver) => startedAfter(driver, 2_000))).toEqual([]);
  });

  it.each([
    [{}, ["w2"]],
    [{ reused: 1 }, []],
  ])(
    "goes to another worker with the resources, and is not judged by cached tasks: %j",
    (metrics, expected) => {
      const driver = withJob(clusterOf(1, 4), spec(4, 0, { options: { needs: { gpu: 1 } } }));
      for (const each of driver.running().slice(1)) driver.finish(each, { metrics });
      driver.join("plain", 1, { has: {} });
      expect(startedAfter(driver, 2_000)).toEqual([]);
      driver.join("w2");
      expect(startedAfter(driver, 500)).toEqual(expected);
    },
  );
});

it.each([
  [3, false],
  [3.5, true],
])(
  "a worker that takes %f times as long leaves four tasks to two suitable slots: %s",
  (slowness, expected) => {
    const pool = poolOf({}, { slots: 2 }, { has: {} });
    const run = new JobRun(theJob(tableOf(4, 4, { needs: { gpu: 1 } })), false);
    run.stages[0]!.slowWorkers = new Map([["w1", slowness]]);
    const verdicts = () =>
      run.stages.map((stage) => new SlowWorkers(pool).isOutdone(run, stage, pool.get("w1")!));
    expect(verdicts()).toEqual([expected, expected]);
    run.stages[1]!.pace.noteFinished("w1", 1);
    expect(verdicts()).toEqual([expected, false]);
  },
);

it.each([
  ["runs an earlier stage", { busyAt: 0, waitingAt: 1 }, true],
  ["runs a later stage", { busyAt: 1, waitingAt: 0 }, false],
  ["lacks a resource", { busyAt: 0, waitingAt: 1, needs: { gpu: 1 } }, false],
  ["may no longer run the job", { busyAt: 0, waitingAt: 1, sole: "w1" }, false],
])(
  "a slow worker leaves a task to a busy one that %s (%j): %s",
  (_, given: { busyAt: number; waitingAt: number; needs?: Resources; sole?: string }, expected) => {
    const { busyAt, waitingAt, needs = {}, sole } = given;
    const { pool, registry, runs, slowWorkers } = new LeaderState(
      planned(withStage(spec(1, 1), 1, { needs }), 1, 1),
      1,
    );
    for (const { info } of poolOf({}, { has: {} }).all()) pool.join(info);
    const run = runs.get(jobId)!;
    registry.start(run, run.stages[busyAt]!, 0, pool.get("w2")!);
    run.soleWorkerId = sole;
    run.stages[0]!.slowWorkers = new Map([["w1", 10]]);
    expect(slowWorkers.isOutdone(run, run.stages[waitingAt]!, pool.get("w1")!)).toBe(expected);
  },
);
