import { describe, expect, it } from "vitest";
import type { PoolWorker } from "../src/attempts/worker-pool.js";
import { WorkerHealth } from "../src/health/worker-health.js";
import type { Reach } from "../src/index.js";
import { Outbox } from "../src/messages/outbox.js";
import { beat, clusterOf, drain, poolOf, withJob } from "./clusters.js";
import { spec } from "./specs.js";

describe("the pool of workers", () => {
  it("divides all hashes among its workers, as the ring does", () => {
    const pool = poolOf({}, { slots: 2 });
    const ranges = [...pool.all()]
      .flatMap((worker) => worker.ranges.map((range) => ({ ...range, owner: worker.workerId })))
      .sort((a, b) => a.from - b.from);
    expect([...ranges.map((range) => range.from), 2 ** 32]).toEqual([0, ...ranges.map(({ to }) => to + 1)]);
    expect(ranges.map(({ to }) => pool.ring.ownerOf(to))).toEqual(ranges.map(({ owner }) => owner));
  });

  it("counts only the slots of workers that take tasks", () => {
    const pool = poolOf({ slots: 2 }, {}, { slots: 0 });
    const worker = pool.get("w1")!;
    const changes = [
      () => pool.quarantine(worker, true),
      () => pool.join(worker.info),
      () => pool.quarantine(worker, false),
      () => pool.drain(worker),
      () => pool.quarantine(worker, false),
      () => pool.join(worker.info),
      () => pool.quarantine(pool.get("w3")!, false),
    ];
    const slots = changes.map((change) => {
      change();
      return pool.slots;
    });
    expect(slots).toEqual([1, 1, 3, 1, 1, 3, 3]);
  });

  it("puts a second copy on another host if there is one", () => {
    const pool = poolOf({}, { hostId: "w1" }, { hostId: "w1" }, {});
    const targets = (fits?: (worker: PoolWorker) => boolean) =>
      new Set(
        Array.from(
          { length: 16 },
          (_, n) => pool.replicaFor(n * 2 ** 28, pool.get("w1")!.info, fits)?.workerId,
        ),
      );
    expect([targets(), targets(({ workerId }) => workerId !== "w4")]).toEqual([
      new Set(["w4"]),
      new Set(["w2", "w3"]),
    ]);
  });

  it.each<[Reach[], (string | undefined)[]]>([
    [
      ["edge", "open", "open"],
      ["w2", "w3"],
    ],
    [
      ["edge", "unknown", "open"],
      ["w3", "w3"],
    ],
    [
      ["edge", "unknown", "edge"],
      ["w2", "w2"],
    ],
    [
      ["unknown", "open", "edge"],
      ["w2", "w2"],
    ],
    [
      ["unknown", "unknown", "edge"],
      [undefined, undefined],
    ],
    [
      ["open", "open", "open"],
      [undefined, undefined],
    ],
  ])("has the outputs of the first of %j kept by %j, in its own release", (reaches, keepers) => {
    const pool = poolOf({}, {}, {}, { release: 12 });
    for (const [n, reach] of reaches.entries()) pool.setReach(pool.get(`w${n + 1}`)!, reach);
    expect([0, 1].map((hash) => pool.keeperFor(hash, pool.get("w1")!)?.workerId)).toEqual(keepers);
  });

  it("prefers a free worker for background work, then a busy one, then one that is unwell", () => {
    const pool = poolOf({}, {}, {}, { slots: 0 }, { slots: 0 }, {});
    pool.drain(pool.get("w1")!);
    pool.quarantine(pool.get("w2")!, true);
    pool.hanging.add(pool.get("w3")!);
    const order: string[] = [];
    for (let n = 0; n < 6; n++)
      order.push(pool.forBackgroundWork(({ workerId }) => !order.includes(workerId))!.workerId);
    expect(order).toEqual(["w6", "w4", "w5", "w1", "w2", "w3"]);
  });
});

describe("the blame for failures", () => {
  function judged(workers = 4) {
    const pool = poolOf(...Array(workers).fill({}));
    const health = new WorkerHealth(pool, new Outbox());
    const fail = (atMs: number, tasks: number[], workerId = "w1") => {
      for (const task of tasks) health.noteFailure(workerId, { jobId: "j", stage: 0, task }, atMs);
    };
    const isBlamedAt = (atMs: number): boolean => {
      health.noteWin("w2", atMs);
      return health.isQuarantined("w1");
    };
    return { pool, health, fail, isBlamedAt };
  }

  it.each([
    [300_000, true],
    [300_001, false],
  ])("needs a success elsewhere within five minutes: after %i ms", (ms, expected) => {
    const { health, fail, isBlamedAt } = judged();
    health.noteWin("w2", 9);
    fail(10, [1, 2, 3, 3]);
    health.noteWin("w1", 10);
    fail(10, [4]);
    health.jobFailed("other");
    expect([health.isQuarantined("w1"), isBlamedAt(10 + ms)]).toEqual([false, expected]);
  });

  it.each([
    [2, true],
    [3, false],
  ])("weighs three failures against the %i successes since the first", (wins, expected) => {
    const { health, fail } = judged();
    health.noteWin("w1", 1);
    fail(2, [1]);
    for (let n = 0; n < wins; n++) health.noteWin("w1", 3);
    health.noteWin("w2", 3);
    fail(4, [2, 2, 3]);
    expect(health.isQuarantined("w1")).toBe(expected);
  });

  it("leaves out a task that has failed elsewhere too, and starts anew after a quarantine", () => {
    const { health, fail, isBlamedAt } = judged();
    fail(1, [1, 2, 3]);
    fail(1, [3], "w3");
    expect(isBlamedAt(1)).toBe(false);
    fail(1, [4]);
    expect(isBlamedAt(1)).toBe(true);
    health.release(30_001);
    fail(30_001, [5]);
    expect(isBlamedAt(30_001)).toBe(false);
  });

  it.each([
    [630_000, 2],
    [630_001, 1],
  ])("forgets a quarantine ten minutes after its end: at %i ms", (atMs, times) => {
    const { health } = judged();
    expect(["w1", "w1", "gone"].map((workerId) => health.quarantineCutOff(workerId, 0))).toEqual([
      true,
      false,
      false,
    ]);
    health.release(30_000);
    health.quarantineCutOff("w1", atMs);
    expect(health.quarantineOf("w1")).toMatchObject({ times, untilMs: atMs + times * 30_000 });
  });

  it("is not lifted by a healthy heartbeat, and does not count if it was wrong", () => {
    const { pool, health } = judged();
    health.quarantineCutOff("w1", 0);
    health.noteProblem(pool.get("w1")!, 1);
    expect(health.isQuarantined("w1")).toBe(true);
    for (const workerId of ["w1", "w1", "w2"]) health.endQuarantine(workerId);
    health.quarantineCutOff("w1", 2);
    expect(health.quarantineOf("w1")?.times).toBe(1);
  });

  it("spares half of the workers that stay", () => {
    const { pool, health } = judged();
    pool.drain(pool.get("w4")!);
    expect(["w1", "w2"].map((workerId) => health.quarantineCutOff(workerId, 0))).toEqual([true, false]);
    health.workerLost("w1");
    expect(health.quarantineCutOff("w2", 0)).toBe(true);
  });
});

it("the summary of a worker has its problem, and the outputs that it has yet to hand over", () => {
  const driver = withJob(clusterOf(1), spec(3, 2));
  driver.finishAll(() => driver.job().stages[1]!.done === 1);
  const active = { workerId: "w1", state: "active", quarantine: null };
  expect(driver.scheduler.describeWorkers()).toStrictEqual([active]);
  beat(driver, "w1", { problem: "full" });
  drain(driver, "w1");
  expect(driver.scheduler.describeWorkers()).toEqual([
    { ...active, state: "draining", problem: "full", outputsToHandOver: 3 },
  ]);
});
