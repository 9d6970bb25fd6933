import { describe, expect, it } from "vitest";
import type { TaskAssignment } from "../src/index.js";
import { LeaderState } from "../src/leader/leader-state.js";
import { poolOf } from "./clusters.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";
import { finished, jobId, tableOf } from "./table-commands.js";

const maps = 12;

function mapsDone(workers: readonly string[]): Driver {
  const driver = new Driver();
  for (const id of workers) driver.join(id, 2);
  driver.submit(spec(maps, 6));
  driver.finishAll(() => driver.job().stages[0]!.isDone);
  return driver;
}

function heldBy(driver: Driver, workerId: string): number[] {
  const stage = driver.job().stages[0]!;
  return Array.from({ length: maps }, (_, task) => task).filter(
    (task) => driver.job().workerOf(stage, task) === workerId,
  );
}

/** Runs to the end; a reduce task fails if its worker is cut off from a holder. */
function runWith(driver: Driver, isCut: (a: string, b: string) => boolean): void {
  for (let guard = 0; guard < 1_000; guard += 1) {
    const next = driver.running()[0];
    if (next === undefined) return;
    const unreached = next.kind === "reduce" ? unreachedBy(driver, next, isCut) : [];
    if (unreached.length > 0) driver.fetchFail(next, ...unreached);
    else driver.finish(next);
  }
}

function unreachedBy(
  driver: Driver,
  { attempt }: TaskAssignment,
  isCut: (a: string, b: string) => boolean,
): number[] {
  const reader = driver.workerOf(attempt);
  const known = driver.workers.get(reader)!.outputs.get(`${attempt.jobId}/0`)!;
  return [...known].filter(([, { workerId }]) => isCut(reader, workerId)).map(([task]) => task);
}

function mapsRunAgain(driver: Driver, before: number): number[] {
  return driver
    .effectsOf("assignTask", driver.effects.slice(before))
    .flatMap(({ assignment }) => (assignment.kind === "map" ? [assignment.attempt.task] : []))
    .sort((a, b) => a - b);
}

describe("a worker that is cut off from its peers", () => {
  it.each([["w1"], ["w3"]])(
    "is found out, whoever reports first (%s): what it holds is made again elsewhere, and nothing else",
    (alone) => {
      const driver = mapsDone(["w1", "w2", "w3"]);
      const held = heldBy(driver, alone);
      expect(held.length).toBeGreaterThan(0);
      const before = driver.effects.length;
      runWith(driver, (a, b) => a !== b && (a === alone || b === alone));
      expect(driver.job().state).toBe("succeeded");
      expect(driver.effectsOf("workerQuarantined")).toMatchObject([
        {
          workerId: alone,
          quarantine: { why: "cutOff", text: "it and its peers cannot fetch from each other" },
        },
      ]);
      expect(mapsRunAgain(driver, before)).toEqual(held);
    },
  );

  it("is one of two: the job ends on the other", () => {
    const driver = mapsDone(["w1", "w2"]);
    runWith(driver, (a, b) => a !== b);
    expect(driver.job().state).toBe("succeeded");
    expect(driver.effectsOf("workerQuarantined")).toHaveLength(1);
  });

  it("is nobody, where one link is cut alone: tasks go to who can reach both, and nothing is made again", () => {
    const driver = mapsDone(["w1", "w2", "w3"]);
    const before = driver.effects.length;
    runWith(driver, (a, b) => a !== b && a !== "w3" && b !== "w3");
    expect(driver.job().state).toBe("succeeded");
    expect(driver.effectsOf("workerQuarantined")).toEqual([]);
    expect(mapsRunAgain(driver, before)).toEqual([]);
  });

  it("is nobody, where the others have died: their reader goes on at once", () => {
    const driver = mapsDone(["w1", "w2", "w3"]);
    const reader = driver.running("w1").find(({ kind }) => kind === "reduce")!;
    driver.fetchFail(reader, ...heldBy(driver, "w2"), ...heldBy(driver, "w3"));
    expect(driver.effectsOf("workerQuarantined")).toMatchObject([{ workerId: "w1" }]);
    driver.kill("w2");
    driver.kill("w3");
    expect(driver.effectsOf("quarantineEnded")).toMatchObject([{ workerId: "w1" }]);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("is tried again after a while", () => {
    const driver = mapsDone(["w1", "w2", "w3"]);
    runWith(driver, (a, b) => a !== b && (a === "w2" || b === "w2"));
    expect(driver.scheduler.describeWorkers()[1]).toMatchObject({ workerId: "w2", state: "quarantined" });
    driver.tick(30_000);
    expect(driver.scheduler.describeWorkers()[1]).toMatchObject({ workerId: "w2", state: "active" });
  });
});

describe("an output that cannot be had, of a holder that can", () => {
  it("is made again when all others have failed to read it, and its holder stays", () => {
    const driver = mapsDone(["w1", "w2", "w3"]);
    const [broken = -1, ...others] = heldBy(driver, "w2");
    expect(others.length).toBeGreaterThan(0);
    const first = driver.job().stages[0]!.columns.attempt[broken];
    for (let guard = 0; guard < 1_000; guard += 1) {
      const next = driver.running()[0];
      if (next === undefined) break;
      const isBroken = driver.job().stages[0]!.columns.attempt[broken] === first;
      if (next.kind === "reduce" && isBroken) driver.fetchFail(next, broken);
      else driver.finish(next);
    }
    expect(driver.job().state).toBe("succeeded");
    expect(driver.effectsOf("workerQuarantined")).toEqual([]);
    expect(driver.scheduler.describeJob("job-1")!.stages[0]).toMatchObject({ remade: 1 });
  });
});

describe("failed fetches between pairs of workers", () => {
  /** Worker `wN` holds the output of task N - 1. A pair such as "12" is a failed fetch of `w1` from `w2`. */
  function network(workers: number) {
    const table = tableOf(workers, 1);
    for (let task = 0; task < workers; task++) table.apply(finished(0, task, { workerId: `w${task + 1}` }));
    const { pool, peerReach, health, runs } = new LeaderState(table, 1);
    for (const { info } of poolOf(...Array(workers).fill({})).all()) pool.join(info);
    const report = (pairs: string, atMs = 1_000, more = {}) =>
      pairs
        .split(" ")
        .map(
          ([asking, holder]) =>
            peerReach.noteUnfetched(
              `w${asking}`,
              runs.get(jobId)!,
              [{ stage: 0, task: Number(holder) - 1, attempt: 1, epoch: 1, ...more }],
              atMs,
            ).length,
        );
    return {
      pool,
      peerReach,
      health,
      report,
      cutOff: () =>
        pool
          .ids()
          .filter((workerId) => health.isQuarantined(workerId))
          .join(" "),
    };
  }

  it.each([
    [2, "12 12", ""],
    [2, "12 12 12", "w2"],
    [2, "11 11 11", ""],
    [3, "12 12 12 21", ""],
    [5, "12 31", "w1"],
    [6, "12 31", ""],
    [6, "12 31 14", "w1"],
    [5, "13 24 12", ""],
    [5, "13 24 12 25", "w2"],
    [5, "12 31 41 23", "w1"],
  ])("among %i workers, with the pairs %s, cut off: %s", (workers, pairs, expected) => {
    const { report, cutOff } = network(workers);
    report(pairs);
    expect(cutOff()).toBe(expected);
  });

  it.each([
    [61_000, "w1"],
    [61_001, ""],
  ])("are remembered for a minute: at %i ms", (atMs, expected) => {
    const { report, cutOff } = network(3);
    report("12");
    report("13", atMs);
    expect(cutOff()).toBe(expected);
  });

  it("count against a current output once per reader until all have tried, and never from a reader that is cut off", () => {
    const { report } = network(3);
    expect([report("21", 1, { attempt: 2 }), report("21", 1, { stage: 9 })]).toEqual([[0], [0]]);
    expect(report("21 21 31 21 12")).toEqual([1, 0, 1, 1, 0]);
  });

  it("do not count if the holder accepts no connections", () => {
    const { pool, report, cutOff } = network(3);
    pool.setReach(pool.get("w2")!, "edge");
    report("12 13");
    expect(cutOff()).toBe("");
  });

  it("are forgotten for a worker whose quarantine has ended", () => {
    const { health, report, cutOff } = network(5);
    report("12 31 45");
    health.release(31_000);
    expect([report("14", 31_000), cutOff()]).toEqual([[1], ""]);
    report("45 42", 31_000);
    expect(cutOff()).toBe("w4");
  });

  it.each([
    ["w2", ""],
    ["w3", ""],
    ["w4", "w1"],
  ])("are judged again without the lost worker %s", (gone, expected) => {
    const { peerReach, report, cutOff } = network(5);
    report("12 31");
    peerReach.workerLost(gone, 1_000);
    expect(cutOff()).toBe(expected);
  });
});
