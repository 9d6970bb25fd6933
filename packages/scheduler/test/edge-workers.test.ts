import { describe, expect, it } from "vitest";
import type { JobRun } from "../src/attempts/job-run.js";
import type { WorkerPool } from "../src/attempts/worker-pool.js";
import type { Reach, TaskAssignment, WorkerInfo } from "../src/index.js";
import { EdgeWorkers } from "../src/leader/edge-workers.js";
import { LeaderState } from "../src/leader/leader-state.js";
import { poolOf } from "./clusters.js";
import { Driver } from "./driver.js";
import { spec, withStage } from "./specs.js";
import { planned } from "./table-commands.js";

function clusterOf(workers: Record<string, Reach>): Driver {
  const driver = new Driver();
  for (const [workerId, reach] of Object.entries(workers)) {
    driver.join(workerId, 2);
    driver.send({ type: "reachChanged", workerId, reach });
  }
  return driver;
}

function finish(driver: Driver, assignment: TaskAssignment): void {
  const holder = assignment.replica && { holder: assignment.replica.workerId };
  driver.finish(assignment, { segment: { path: "/s", bytes: 1, digest: "d", ...holder } });
}

it("has the outputs of an edge worker kept by an open one, so that its loss repeats nothing", () => {
  const driver = clusterOf({ laptop: "edge", office: "edge", server: "open" });
  driver.submit(spec(6, 1, { options: { shuffleReplicas: 2 } }));
  const pushed = { workerId: "server", shuffleUrl: "ws://server", isOnlyCopy: true };
  expect(driver.running("laptop").map(({ replica }) => replica)).toEqual([pushed, pushed]);
  expect(driver.running("server").map(({ replica }) => replica)).toEqual([undefined, undefined]);
  for (const assignment of driver.running("laptop")) finish(driver, assignment);
  driver.kill("laptop");
  expect(driver.scheduler.describeJob("job-1")?.stages[0]).toMatchObject({ done: 2, lost: 0 });
});

it("gives a task to another worker when its output could not be sent", () => {
  const driver = clusterOf({ laptop: "edge", server: "open" });
  driver.submit(spec(4, 1, { options: { maxAttempts: 1 } }));
  driver.fetchFail(driver.running("laptop")[0]!);
  driver.tick(60_000);
  expect(driver.running("laptop")).toHaveLength(1);
  driver.finish(driver.running("server")[0]!);
  expect(driver.running("server")).toHaveLength(2);
});

it("runs a shuffle on one worker while none can be dialled, says so, and spreads it when one can", () => {
  const driver = clusterOf({ a: "edge", b: "edge" });
  driver.submit(spec(10, 1));
  const stage = () => driver.scheduler.describeJob("job-1")?.stages[0];
  expect([driver.running("a").length, driver.running("b").length, stage()?.heldUp?.code]).toEqual([
    2,
    0,
    "noReachableWorker",
  ]);
  finish(driver, driver.running("a")[0]!);
  expect(stage()?.done).toBe(1);
  driver.join("server", 2);
  expect([stage()?.done, driver.running("b").length]).toEqual([0, 2]);
});

it("runs a job without a shuffle on all of them", () => {
  const driver = clusterOf({ a: "edge", b: "edge" });
  driver.submit(spec(10, 0));
  expect(driver.running()).toHaveLength(4);
});

describe("the one edge worker that runs a job", () => {
  function soleOf(workers: Partial<WorkerInfo>[], prepare?: (run: JobRun, pool: WorkerPool) => unknown) {
    const leader = new LeaderState(planned(withStage(spec(1, 1), 1, { needs: { gpu: 1 } }), 1, 1), 1);
    const [pool, run] = [poolOf(...workers), leader.runs.get("job-1")!];
    for (const worker of pool.all()) pool.setReach(worker, "edge");
    run.isRecovering = false;
    prepare?.(run, pool);
    new EdgeWorkers(pool, leader.lostOutputs).review([run]);
    return run.soleWorkerId;
  }
  const three = [{ slots: 1 }, { slots: 3 }, { slots: 2 }];

  it("is the current one, else one with outputs, else the largest", () => {
    const holding = (run: JobRun) => run.stages[0]!.holders!.set(0, "w3");
    expect([
      soleOf(three),
      soleOf(three, holding),
      soleOf(three, (run) => holding(Object.assign(run, { soleWorkerId: "w1" }))),
    ]).toEqual(["w2", "w3", "w1"]);
  });

  it("must be active, see the storage, and have the release and the resources of all stages", () => {
    expect([
      soleOf(three, (_, pool) => pool.drain(pool.get("w2")!)),
      soleOf(three, (_, pool) => pool.quarantine(pool.get("w2")!, true)),
      soleOf(three, (run) => run.access.refused.set("w2", "")),
      soleOf([{ release: 12 }, { has: {} }, {}]),
      soleOf([{ has: {} }]),
    ]).toEqual(["w3", "w3", "w3", "w3", null]);
  });

  it("is not chosen before a new leader has heard from the job's workers", () => {
    expect(soleOf(three, (run) => Object.assign(run, { isRecovering: true }))).toBeUndefined();
  });
});

it("keeps the outputs of the one worker while others leave, and spreads the job once none is an edge worker", () => {
  const driver = clusterOf({ a: "edge", b: "edge", c: "edge" });
  driver.submit(spec(2, 9));
  driver.finishAll(() => driver.job().stages[0]!.isDone);
  expect(driver.effectsOf("sendMapOutputs")[0]!.holders).toEqual([
    { workerId: "a", shuffleUrl: "ws://a", hostId: "a", isEdge: true },
  ]);
  for (const workerId of ["b", "c"]) driver.kill(workerId);
  driver.send({ type: "reachChanged", workerId: "a", reach: "open" });
  driver.join("d");
  expect(driver.running("d")).toMatchObject([{ kind: "reduce" }]);
  expect(driver.effectsOf("sendMapOutputs").at(-1)!.holders[0]!.isEdge).toBeUndefined();
});
