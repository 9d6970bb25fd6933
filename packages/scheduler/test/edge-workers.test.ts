import { expect, it } from "vitest";
import type { Reach, TaskAssignment } from "../src/index.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";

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
