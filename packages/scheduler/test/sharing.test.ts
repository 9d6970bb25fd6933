import { describe, expect, it } from "vitest";
import type { SpecOptions } from "../src/index.js";
import { beat, clusterOf, control, defective, drain, receiversOf, withJob } from "./clusters.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";

function submit(
  driver: Driver,
  id: string,
  owner: string,
  options: Partial<SpecOptions> = {},
  maps = 100,
): void {
  driver.tick(10);
  driver.submit({ ...spec(maps, 1, { options: { backups: false, ...options } }), owner }, id);
}

function elapse(driver: Driver, ms: number): void {
  for (let passed = 0; passed < ms; passed += 100) driver.tick(100);
}

function slotsOf(driver: Driver, workerId?: string): Record<string, number> {
  const slots: Record<string, number> = {};
  for (const { attempt } of driver.running(workerId)) slots[attempt.jobId] = (slots[attempt.jobId] ?? 0) + 1;
  return slots;
}

const yields = ({ effects }: Driver): number =>
  effects.filter((each) => each.type === "stopAttempt" && each.reason === "yielded").length;

describe("slots", () => {
  it("are shared between owners, then by priority, without a task having to end, and stay so", () => {
    const driver = new Driver();
    for (const id of ["w1", "w2"]) driver.join(id, 8);
    submit(driver, "a1", "alice");
    submit(driver, "a2", "alice", { priority: 3 });
    submit(driver, "b1", "bob", { priority: 100 });
    elapse(driver, 1_500);
    expect(slotsOf(driver)).toEqual({ a1: 2, a2: 6, b1: 8 });
    const before = yields(driver);
    elapse(driver, 60_000);
    expect(yields(driver)).toBe(before);
    expect(driver.log.filter(({ type }) => type === "attemptsFailed")).toEqual([]);
  });

  it("are taken from the youngest attempts, only as many as are needed, and not if tasks end soon anyway", () => {
    const driver = new Driver();
    driver.join("w1", 4);
    submit(driver, "long", "alice");
    elapse(driver, 5_000);
    const [first, ...older] = driver.running();
    driver.finish(first!);
    submit(driver, "short", "bob", {}, 1);
    elapse(driver, 500);
    expect(driver.running().filter(({ attempt }) => attempt.jobId === "long")).toEqual(older);
    submit(driver, "patient", "carol", {}, 1);
    driver.tick(100);
    driver.finish(older[0]!);
    elapse(driver, 1_000);
    expect([slotsOf(driver), yields(driver)]).toEqual([{ long: 2, short: 1, patient: 1 }, 1]);
  });

  it("go to a new job on a cluster of one, but a stream of new jobs starves nobody", () => {
    const driver = new Driver();
    driver.join("w1", 1);
    submit(driver, "long", "alice", { maxAttempts: 1 }, 1);
    const holders: string[] = [];
    for (let n = 0; n < 5; n += 1) {
      submit(driver, `short${n}`, "bob", {}, 1);
      elapse(driver, 500);
      holders.push(...Object.keys(slotsOf(driver)));
      driver.send({ type: "cancel", requestId: `c${n}`, jobId: `short${n}` });
    }
    expect(holders).toEqual(["short0", "short1", "short2", "long", "long"]);
    driver.finishAll();
    expect(driver.table.job("long")?.state).toBe("succeeded");
  });

  it("go to any number of short jobs in turn, while the oldest attempt of a long job runs on", () => {
    const driver = new Driver();
    driver.join("w1", 3);
    submit(driver, "long", "alice", {}, 3);
    const first = driver.running().map(({ attempt }) => attempt);
    for (let n = 0; n < 20; n += 1) {
      submit(driver, `short${n}`, "bob", {}, 1);
      elapse(driver, 500);
      expect(slotsOf(driver)).toEqual({ long: 2, [`short${n}`]: 1 });
      driver.send({ type: "cancel", requestId: `c${n}`, jobId: `short${n}` });
      elapse(driver, 100);
    }
    expect(driver.running().filter(({ attempt }) => first.includes(attempt))).toHaveLength(2);
  });

  it("are limited by maxSlots, also when a reducer holds the only one and its input is lost", () => {
    const driver = new Driver();
    for (const id of ["w1", "w2"]) driver.join(id, 4);
    submit(driver, "j", "alice", { maxSlots: 1, earlyFetch: true }, 6);
    expect(driver.scheduler.describeJob("j")?.stages[0]?.heldUp?.code).toBe("maxSlots");
    const isReducing = (): boolean => {
      expect(driver.running()).toHaveLength(1);
      return driver.runningTasks(1).length > 0;
    };
    driver.finishAll(isReducing);
    driver.kill(driver.running("w1").length === 0 ? "w1" : "w2");
    expect([driver.runningTasks(0).length, driver.runningTasks(1)]).toEqual([1, []]);
    driver.finishAll();
    expect(driver.table.job("j")?.state).toBe("succeeded");
  });
});

describe("resources", () => {
  it("are counted, are waited for by name, and leave the other slots to other jobs", () => {
    const driver = new Driver();
    driver.join("plain", 2, { has: { memory: 2 ** 30 } });
    submit(driver, "gpu", "alice", { needs: { gpu: 1, memory: 2 ** 28 } });
    const heldUp = (): string | undefined => driver.scheduler.describeJob("gpu")?.stages[0]?.heldUp?.text;
    expect([slotsOf(driver), heldUp()]).toEqual([{}, "no worker has gpu=1; start one with --has gpu=1"]);
    driver.join("big", 4, { has: { gpu: 2, memory: 2 ** 30 } });
    submit(driver, "other", "alice");
    elapse(driver, 1_000);
    expect([slotsOf(driver, "big"), slotsOf(driver, "plain")]).toEqual([{ gpu: 2, other: 2 }, { other: 2 }]);
    expect(heldUp()).toBe("the workers with gpu=1,memory=256M are busy");
  });

  it("let a failed task run again on the only worker that has them", () => {
    const driver = new Driver();
    driver.join("plain", 1, { has: {} });
    driver.join("big", 1, { has: { gpu: 1 } });
    submit(driver, "j", "alice", { needs: { gpu: 1 } }, 1);
    driver.fail(driver.running()[0]!);
    expect(slotsOf(driver, "big")).toEqual({ j: 1 });
  });

  it("are shared between owners while slots are free", () => {
    const driver = new Driver();
    driver.join("big", 8, { has: { gpu: 2 } });
    for (const owner of ["alice", "bob"]) submit(driver, owner, owner, { needs: { gpu: 1 } });
    elapse(driver, 1_000);
    expect(slotsOf(driver)).toEqual({ alice: 1, bob: 1 });
  });

  it("that nobody has do not hold up a job behind a hundred that wait", () => {
    const driver = new Driver();
    driver.join("plain", 1, { has: {} });
    for (let n = 0; n < 100; n += 1) submit(driver, `gpu${n}`, "alice", { needs: { gpu: 1 } }, 1);
    submit(driver, "last", "alice");
    elapse(driver, 300);
    expect(slotsOf(driver)).toEqual({ last: 1 });
  });
});

describe("a job preempts", () => {
  it.each([
    [249, 0],
    [250, 1],
  ])("after a quarter of a second, the attempt with the least progress: %i ms", (ms, count) => {
    const driver = clusterOf(1, 3);
    submit(driver, "old", "alice", {}, 3);
    driver.heartbeat("w1", ({ attempt }) => [0.5, 0.1, 0.9][attempt.task]!);
    submit(driver, "new", "bob");
    driver.tick(ms);
    expect(driver.effectsOf("stopAttempt").map(({ attempt }) => attempt.task)).toEqual(Array(count).fill(1));
  });

  it.each([
    [1, "alice", 1, 0, { new: 1 }],
    [1, "alice", 2, 0, { old: 1 }],
    [1, "bob", 2, 29_739, { new: 1 }],
    [1, "bob", 1, 29_740, { old: 1 }],
    [2, "alice", 100, 60_000, { old: 1, new: 1 }],
    [2, "bob", 1, 60_000, { old: 1, new: 1 }],
    [3, "alice", 1, 0, { old: 2, new: 1 }],
    [6, "alice", 2, 0, { old: 4, new: 2 }],
  ])(
    "on %i slots as %s, from alice's job of priority %i and age %i ms, until %j",
    (slots, owner, priority, ageMs, expected) => {
      const driver = clusterOf(1, slots);
      submit(driver, "old", "alice", { priority });
      driver.tick(ageMs);
      submit(driver, "new", owner);
      driver.tick(250);
      expect(slotsOf(driver)).toEqual(expected);
    },
  );

  it.each<[string, (driver: Driver) => unknown]>([
    ["a draining worker", (driver) => drain(driver, "w1")],
    ["a quarantined worker", (driver) => beat(driver, "w1", defective)],
    ["an adopted attempt, whose age is unknown", (driver) => [driver.changeLeader(), driver.join("w1")]],
  ])("no only slot of %s", (_, prepare) => {
    const driver = clusterOf(1);
    submit(driver, "old", "alice");
    prepare(driver);
    submit(driver, "new", "bob");
    elapse(driver, 1_000);
    expect(yields(driver)).toBe(0);
  });

  it("no only slot once it is 30 seconds old, or if its owner has as many", () => {
    const [late, even] = [clusterOf(1), clusterOf(1, 2)];
    for (const driver of [late, even]) submit(driver, "old", "alice", { maxSlots: 1 });
    submit(even, "own", "bob", { priority: 2 }, 1);
    for (const driver of [late, even]) submit(driver, "job-1", "bob");
    control(late, "pause");
    late.tick(30_000);
    late.finish(late.running()[0]!);
    control(late, "resume");
    for (const driver of [late, even]) elapse(driver, 1_000);
    expect([yields(late), yields(even)]).toEqual([0, 0]);
  });

  it("its own waiting reader, if a lost output needs the resource that it holds", () => {
    const driver = clusterOf(0);
    driver.join("w1", 2, { has: { gpu: 1 } });
    submit(driver, "job-1", "alice", { needs: { gpu: 1 }, reducers: 2 }, 1);
    driver.finish(driver.running()[0]!);
    driver.join("w2", 2, { has: { gpu: 1 } });
    driver.kill("w1");
    expect([driver.runningTasks(0), driver.runningTasks(1), receiversOf(driver, "stopAttempt")]).toEqual([
      [0],
      [],
      ["w2"],
    ]);
  });
});

it("free slots go to owners evenly, and to an owner's jobs by priority", () => {
  const driver = clusterOf(1, 0);
  submit(driver, "a1", "alice");
  submit(driver, "a2", "alice", { priority: 3 });
  submit(driver, "b", "bob");
  driver.join("w2", 16);
  expect(slotsOf(driver)).toEqual({ a1: 2, a2: 6, b: 8 });
});

it("fractions of a resource fit exactly, and each resource is counted by itself", () => {
  const driver = clusterOf(0);
  driver.join("w1", 5, { has: { disk: 100, gpu: 0.3 } });
  submit(driver, "j", "alice", { needs: { disk: 1, gpu: 0.1 } });
  expect(slotsOf(driver)).toEqual({ j: 3 });
});

it.each([
  [0, 0],
  [1, 1],
])("the only slot goes to a job that is %i ms newer %i times, and never back", (ms, count) => {
  const driver = withJob(clusterOf(1), spec(1, 0));
  driver.tick(ms);
  driver.submit(spec(1, 0), "job-2");
  elapse(driver, 2_000);
  expect(yields(driver)).toBe(count);
});

it("a failed task waits for a busy worker that has its resources", () => {
  const driver = withJob(clusterOf(2), spec(2, 0, { options: { needs: { gpu: 1 } } }));
  driver.fail(driver.running("w1")[0]!);
  expect(driver.running("w1")).toEqual([]);
  driver.finish(driver.running("w2")[0]!);
  expect(driver.running("w2")).toMatchObject([{ attempt: { attempt: 2 } }]);
});
