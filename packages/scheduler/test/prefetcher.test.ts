import { describe, expect, it } from "vitest";
import type { Effect, SpecOptions } from "../src/index.js";
import { beat, clusterOf, control, defective, drain, withJob } from "./clusters.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";

const early = { options: { earlyFetch: true } };

describe("reduce attempts that begin before all maps are done", () => {
  it("take slots that no map waits for, are told of outputs as they come, and end when they know all", () => {
    const driver = new Driver({ isLogManual: true });
    driver.join("w1", 2);
    driver.submit(spec(6, 2, early));
    while (driver.decide());
    for (let ended = 0; ended < 5; ended += 1) {
      driver.finish(driver.running().find(({ kind }) => kind === "map")!);
      while (driver.decide());
      driver.tick(100);
    }
    expect(driver.running().map(({ kind }) => kind)).toEqual(["map", "reduce"]);
    const [map, reduce] = driver.running();
    expect(driver.canEnd(reduce!)).toBe(false);
    driver.finish(map!);
    while (driver.decide());
    expect(driver.running().map((each) => driver.canEnd(each))).toEqual([true, true]);
  });

  it("are told less often if they are many, but at once of the last output", () => {
    const driver = new Driver();
    for (let worker = 0; worker < 40; worker += 1) driver.join(`w${worker}`, 8);
    driver.submit(spec(60, 320, early));
    const maps = driver.running();
    for (const map of maps.splice(0, 40)) driver.finish(map);
    driver.tick(100);
    const rounds = maps.map((map) => {
      driver.finish(map);
      return driver.effectsOf("sendMapOutputs", driver.tick(1)).length > 0;
    });
    expect(rounds.filter(Boolean).length).toBeLessThanOrEqual(1);
    expect(driver.running().filter((each) => driver.canEnd(each))).toHaveLength(320);
  });

  /** Two slots on one worker: the last map, and a reduce attempt beside it. */
  function waiting(): Driver {
    const driver = new Driver();
    driver.join("w1", 2);
    driver.submit(spec(6, 2, early));
    while (
      driver.runningTasks(0).length + driver.job().stages[0]!.done < 6 ||
      driver.runningTasks(0).length > 1
    )
      driver.finish(driver.running().find(({ kind }) => kind === "map")!);
    expect(driver.running().map(({ kind }) => kind)).toEqual(["map", "reduce"]);
    return driver;
  }

  it("give way to another job's tasks, and begin anew", () => {
    const driver = waiting();
    driver.submit(spec(1, 1, early), "job-2");
    expect(driver.running().map(({ attempt, kind }) => [attempt.jobId, kind])).toEqual([
      ["job-1", "map"],
      ["job-2", "map"],
    ]);
    expect(driver.effectsOf("stopAttempt")).toMatchObject([{ reason: "preempted" }]);
    driver.finishAll();
    expect([driver.job().state, driver.job("job-2").state]).toEqual(["succeeded", "succeeded"]);
  });

  it("give way to a map that has failed wherever a slot is free", () => {
    const driver = new Driver();
    for (const id of ["w1", "w2", "w3", "w4"]) driver.join(id, 1);
    driver.submit(spec(8, 4, early));
    const last = 7;
    const mapsBut = (task: number) =>
      driver.running().filter((each) => each.kind === "map" && each.attempt.task !== task);
    while (mapsBut(last).length > 0) driver.finish(mapsBut(last)[0]!);
    expect(
      driver
        .running()
        .map(({ kind }) => kind)
        .sort(),
    ).toEqual(["map", "reduce", "reduce", "reduce"]);
    const failedOn: string[] = [];
    for (let times = 1; times <= 3; times += 1) {
      const map = driver.running().find(({ kind }) => kind === "map");
      expect(map, `attempt ${times}`).toBeDefined();
      failedOn.push(driver.workerOf(map!.attempt));
      driver.fail(map!);
    }
    // Each time another one.
    expect(new Set(failedOn).size).toBe(3);
    driver.finish(driver.running().find(({ kind }) => kind === "map")!);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("give way to maps whose outputs are lost", () => {
    const driver = waiting();
    driver.join("w2", 1);
    const readers = driver.running().filter(({ kind }) => kind === "reduce");
    expect(readers.map(({ attempt }) => driver.workerOf(attempt))).toEqual(["w1", "w2"]);
    driver.kill("w1");
    // Only the reader on w2 was left, and all of w1's outputs are to be made again.
    expect(driver.running("w2").map(({ kind }) => kind)).toEqual(["map"]);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("do not start with the location of an output that was recomputed with other rows", () => {
    const driver = new Driver();
    for (const id of ["w1", "w2", "w3", "w4"]) driver.join(id, 1);
    driver.submit(spec(4, 3, early));
    const { task } = driver.running("w1")[0]!.attempt;
    for (const id of ["w1", "w2", "w3"]) driver.finish(driver.running(id)[0]!);
    driver.kill("w1");
    const again = driver.running().find(({ kind, attempt }) => kind === "map" && attempt.task === task)!;
    // A worker that runs another job meanwhile is not told of the new output.
    driver.submit(spec(1, 0), "job-2");
    driver.finish(again, { segment: { path: "/again", bytes: 1, digest: "other rows" } });
    driver.finish(driver.running().find(({ attempt }) => attempt.jobId === "job-2")!);
    for (const id of ["w2", "w3"]) {
      expect(driver.running(id)).toMatchObject([{ kind: "reduce", inputsVersion: 1 }]);
      expect(driver.workers.get(id)!.outputs.get("job-1/0")!.get(task)).toMatchObject({
        attempt: again.attempt.attempt,
      });
    }
  });

  it("leave a worker that drains", () => {
    const driver = waiting();
    driver.send({ type: "workerDraining", workerId: "w1" });
    expect(driver.running().map(({ kind }) => kind)).toEqual(["map"]);
    driver.join("w2", 1);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("are adopted by a new leader, who tells them what the old one had not", () => {
    const driver = waiting();
    const [map, reduce] = driver.running();
    driver.changeLeader();
    driver.join("w1", 2);
    expect(driver.running()).toEqual([map, reduce]);
    driver.finish(map!);
    driver.tick(5_000);
    expect(driver.canEnd(reduce!)).toBe(true);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("are told anew what was on its way when their connection broke", () => {
    const driver = waiting();
    const [map, reduce] = driver.running();
    driver.disconnect("w1");
    driver.join("w1", 2);
    if (driver.running().includes(map!)) driver.finish(map!);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
    expect(reduce?.kind).toBe("reduce");
  });

  it("keep their slots when the last map is done, though other reduce tasks wait for one", () => {
    const driver = new Driver({ ticksAhead: () => true });
    driver.join("w1", 2);
    driver.submit(spec(6, 5, early));
    while (driver.running().some(({ kind }) => kind === "map"))
      driver.finish(driver.running().find(({ kind }) => kind === "map")!);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
    expect(driver.effectsOf("stopAttempt")).toEqual([]);
  });

  it("are told by lists that are made for many at a time, however many begin while outputs are made", () => {
    const driver = new Driver();
    const workers = 40;
    for (let n = 0; n < workers; n += 1) driver.join(`w${n}`, 1);
    driver.submit(spec(400, workers, early));
    for (let ended = 1; driver.runningTasks(0).length > 0; ended += 1) {
      driver.finish(driver.running().find(({ kind }) => kind === "map")!);
      if (ended % 10 === 0) driver.tick(100);
    }
    const told = driver.effectsOf("sendMapOutputs");
    const firsts = told.filter(({ isComplete }) => isComplete);
    expect(firsts.length).toBeGreaterThan(workers / 2);
    expect(new Set(firsts.map(({ entries }) => entries)).size).toBeLessThan(4);
    // Workers that got the locations at the same tick lack the same ones at the next tick.
    const increments = told.filter(({ isComplete }) => !isComplete);
    expect(new Set(increments.map(({ entries }) => entries)).size).toBeLessThan(increments.length / 4);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("are none where the job does not want them", () => {
    const driver = new Driver();
    driver.join("w1", 2);
    driver.submit(spec(6, 2));
    while (driver.job().stages[0]!.done < 5) driver.finish(driver.running()[0]!);
    expect(driver.running().map(({ kind }) => kind)).toEqual(["map"]);
  });
});

describe("prefetching", () => {
  function withMapsDone(
    count: number,
    options: Partial<SpecOptions> = {},
    prepare?: (driver: Driver) => unknown,
  ): Driver {
    const driver = withJob(clusterOf(1, 4), spec(4, 1, { options: { earlyFetch: true, ...options } }));
    prepare?.(driver);
    for (const map of driver.running().slice(0, count)) driver.finish(map);
    return driver;
  }

  it("begins when half of the maps are done, unless the job is limited, paused or has no suitable worker", () => {
    expect(withMapsDone(2).runningTasks(1)).toEqual([0]);
    const drivers = [
      withMapsDone(1),
      withMapsDone(2, { maxSlots: 9 }),
      withMapsDone(2, { needs: { gpu: 1 } }),
      withMapsDone(2, {}, (driver) => control(driver, "pause")),
      withMapsDone(2, {}, (driver) => [drain(driver, "w1"), driver.join("new", 1, { release: 12 })]),
    ];
    expect(drivers.flatMap((driver) => driver.runningTasks(1))).toEqual([]);
  });

  it("learns of a new output at the next tick, and of the last one at once, also after a reconnect", () => {
    const driver = withMapsDone(2);
    driver.join("w1", 4);
    const told = (effects: Effect[]) =>
      driver.effectsOf("sendMapOutputs", effects).map(({ entries }) => entries.length);
    const finishMap = () => driver.finish(driver.running()[0]!);
    expect([finishMap(), driver.tick(1), driver.tick(1), finishMap()].map(told)).toEqual([[], [1], [], [1]]);
    drain(driver, "w1");
    expect(driver.runningTasks(1)).toEqual([0]);
  });

  it("keeps its slot if the waiting task could not use it", () => {
    const driver = withMapsDone(2);
    beat(driver, "w1", defective);
    driver.join("lister", 0);
    driver.submit(spec(9, 0), "job-2");
    expect([driver.job("job-2").state, driver.runningTasks(1)]).toEqual(["running", [0]]);
  });
});
