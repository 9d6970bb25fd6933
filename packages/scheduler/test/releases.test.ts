import { expect, it } from "vitest";
import { JobTable } from "../src/index.js";
import { beat, clusterOf, control, drain, hanging, proposalsOf, withJob } from "./clusters.js";
import { Driver, splits } from "./driver.js";
import { spec } from "./specs.js";

const [old, next] = [{ release: 11 }, { release: 12 }];
const workersOf = (driver: Driver, jobId = "job-1") =>
  driver
    .effectsOf("assignTask")
    .flatMap(({ workerId, assignment }) => (assignment.attempt.jobId === jobId ? workerId : []));
const superseded = (driver: Driver) =>
  driver.scheduler.describeWorkers().flatMap((each) => (each.isSuperseded ? each.workerId : []));

/** The job's maps are done on "old", and "new" has joined since. */
function halfDone(options = {}): Driver {
  const driver = new Driver();
  driver.join("old", 1, old);
  driver.submit(spec(4, 2, { options: { earlyFetch: false, ...options } }));
  driver.join("new", 2, next);
  driver.finishAll(() => driver.job().stages[0]!.isDone);
  driver.tick(100);
  return driver;
}

it("a job stays with its release, with its retries and copies, while new jobs go to the newer one", () => {
  const driver = halfDone({ shuffleReplicas: 2 });
  driver.fail(driver.running("old")[0]!, "exited");
  driver.changeLeader();
  driver.join("new", 2, next);
  driver.tick(1_000);
  driver.join("old", 1, old);
  driver.submit(spec(2, 1, { out: "/other" }), "job-2");
  expect(superseded(driver)).toEqual([]);
  expect(JobTable.fromSnapshot(driver.table.toSnapshot()).job("job-2")!.workerRelease).toBe(12);
  driver.finishAll();
  expect([driver.job().state, driver.job("job-2").state]).toEqual(["succeeded", "succeeded"]);
  expect(workersOf(driver)).toEqual(Array(4 + 2 + 1).fill("old"));
  expect(new Set(workersOf(driver, "job-2"))).toEqual(new Set(["new"]));
  expect(driver.effectsOf("assignTask").filter(({ assignment }) => assignment.replica)).toEqual([]);
  expect(driver.effectsOf("copyOutputs")).toEqual([]);
  expect(new Set(driver.publications.map(({ jobId, workerId }) => `${jobId} ${workerId}`))).toEqual(
    new Set(["job-1 old", "job-2 new"]),
  );
  expect(superseded(driver)).toEqual(["old"]);
});

it.each<[string, (driver: Driver) => unknown]>([
  ["dies", (driver) => driver.kill("old")],
  [
    "drains",
    (driver) => [
      driver.send({ type: "workerDraining", workerId: "old" }),
      driver.finish(driver.running("old")[0]!),
    ],
  ],
  [
    "hangs",
    (driver) =>
      driver.send({ type: "heartbeat", workerId: "old", progress: [], problem: "hangs", isHanging: true }),
  ],
])("a job moves if its last worker %s, and reads no output of that release", (_, end) => {
  const driver = halfDone();
  end(driver);
  driver.tick(100);
  driver.finishAll(() => driver.running("new").some(({ kind }) => kind === "reduce"));
  const inputs = [...driver.workers.get("new")!.outputs.get("job-1/0")!.values()];
  expect(inputs.map(({ workerId }) => workerId)).toEqual(Array(4).fill("new"));
  driver.finishAll();
  expect(driver.job().state).toBe("succeeded");
});

it("a job of a newer client waits for a newer worker, and never moves back", () => {
  const driver = new Driver();
  driver.join("old", 1, old);
  driver.submit({ ...spec(1, 1), ...next });
  expect(driver.scheduler.describeJob("job-1")).toMatchObject({ state: "pending", needsNewerWorkers: true });
  driver.join("new", 1, next);
  driver.kill("new");
  for (const ms of [100, 60_000]) driver.tick(ms);
  expect(workersOf(driver)).toEqual(["new"]);
});

it("a job of an older client moves back, but not during a restart", () => {
  const driver = new Driver();
  driver.join("old", 1, old);
  driver.join("new", 1, next);
  driver.submit(spec(1, 1));
  driver.kill("new");
  for (const ms of [100, 10_000]) driver.tick(ms);
  expect(workersOf(driver)).toEqual(["new"]);
  driver.tick(30_000);
  expect(workersOf(driver)).toEqual(["new", "old"]);
});

it("an old worker is needed while it keeps the results of a failed job", () => {
  const driver = halfDone({ keepMs: 5_000, maxAttempts: 1 });
  driver.fail(driver.running("old")[0]!, "failed");
  expect([driver.job().isKept, superseded(driver)]).toEqual([true, []]);
  for (let n = 0; n < 14; n++) driver.tick(500);
  expect(superseded(driver)).toEqual(["old"]);
});

it.each<[string, number, (driver: Driver) => unknown]>([
  ["its worker drains but still runs its task", 0, (driver) => drain(driver, "old")],
  ["it is paused", 0, (driver) => [control(driver, "pause"), driver.kill("old")]],
  ["the new worker is unwell", 0, (driver) => [beat(driver, "new", hanging), driver.kill("old")]],
  [
    "its worker has yet to find the new leader",
    0,
    (driver) => [driver.changeLeader(), driver.join("new", 1, next)],
  ],
  [
    "only a new worker has its resources",
    1,
    (driver) => [driver.join("plain", 1, { ...old, has: {} }), driver.kill("old")],
  ],
  ["one of the old workers has its resources", 0, (driver) => driver.join("plain", 1, { ...old, has: {} })],
  [
    "no worker has its resources",
    0,
    (driver) => [
      driver.join("a", 1, { ...old, has: {} }),
      driver.join("b", 1, { ...next, has: {} }),
      driver.kill("old"),
      driver.kill("new"),
    ],
  ],
])("if %s, a job's move is proposed %i times", (_, moves, prepare) => {
  const driver = halfDone({ needs: { gpu: 1 } });
  prepare(driver);
  Object.assign(driver.options, { isLogManual: true });
  for (const ms of [100, 100]) driver.tick(ms);
  expect(proposalsOf(driver, "jobMoved")).toHaveLength(moves);
});

it("a job moves back after 30 seconds without its workers, but never because they hang", () => {
  const driver = new Driver();
  driver.join("old", 1, old);
  driver.join("new", 1, next);
  driver.submit({ ...spec(1, 1), ...old });
  const releaseAfter = (ms: number) => {
    driver.tick(ms);
    return driver.job().workerRelease;
  };
  beat(driver, "new", hanging);
  expect([100, 60_000].map(releaseAfter)).toEqual([12, 12]);
  driver.kill("new");
  expect([100, 29_999, 1].map(releaseAfter)).toEqual([12, 12, 11]);
  expect(driver.scheduler.describeJob("job-1")!.needsNewerWorkers).toBeUndefined();
});

it("an old worker is needed while it lists an input, or while no new one is sound", () => {
  const driver = withJob(clusterOf(2, 1, { list: () => undefined }), spec(1, 0));
  driver.join("new", 1, next);
  driver.submit(spec(1, 0), "job-2");
  driver.send({ type: "inputsListed", workerId: "new", jobId: "job-2", outcome: { splits: splits(1) } });
  expect(superseded(driver)).toEqual(["w2"]);
  drain(driver, "new");
  expect(superseded(driver)).toEqual([]);
});

it("an old worker names the jobs that need it, and first those that wait for a person", () => {
  const driver = clusterOf(1);
  const ids = [1, 2, 3, 4, 5, 6].map((n) => `early-${n}`);
  for (const id of [...ids, "job-1"]) driver.submit(spec(1, 0, { out: `/${id}` }), id);
  control(driver, "pause");
  const needs = () => driver.scheduler.describeWorkers().map(({ neededBy }) => neededBy);
  expect(needs()).toEqual([undefined]);
  driver.join("new", 1, next);
  const running = ids.slice(0, 4).map((jobId) => ({ jobId, state: "running" }));
  expect(needs()).toEqual([[{ jobId: "job-1", state: "paused" }, ...running], undefined]);
});

it("waiting tasks are not said to have the free slots of another release", () => {
  const driver = withJob(clusterOf(1), spec(2, 0));
  const heldUp = () => driver.scheduler.describeJob("job-1")!.stages[0]!.heldUp?.text;
  expect(heldUp()).toBeUndefined();
  driver.join("new", 4, next);
  expect(heldUp()).toBe("the job runs on the workers of one release, and those are busy");
  driver.finish(driver.running("w1")[0]!);
  expect(heldUp()).toBeUndefined();
});

it("with three releases, each older one is superseded by itself, and a job moves to one that can run it", () => {
  const driver = halfDone({ needs: { gpu: 1 } });
  driver.join("newest", 1, { release: 13, has: {} });
  expect(superseded(driver)).toEqual(["new"]);
  driver.join("plain", 1, { ...old, has: {} });
  driver.kill("old");
  driver.tick(100);
  expect([driver.job().workerRelease, superseded(driver)]).toEqual([12, ["plain"]]);
});
