import { describe, expect, it } from "vitest";
import { JobRun } from "../src/attempts/job-run.js";
import { type JobSpec, JobTable, type SpecOptions, type WorkerInfo } from "../src/index.js";
import { clusterOf, drain, receiversOf, withJob } from "./clusters.js";
import { Driver, type DriverOptions } from "./driver.js";
import { spec, withStage } from "./specs.js";
import { planned, theJob } from "./table-commands.js";

const maps = 12;

/** A job whose maps are done, on three workers with one slot each. Two of them run a reduce. */
function mapped(
  driverOptions: DriverOptions = {},
  options: Partial<SpecOptions> = {},
  info: Partial<WorkerInfo> = {},
): Driver {
  const driver = new Driver(driverOptions);
  for (const workerId of ["w1", "w2", "w3"]) driver.join(workerId, 1, info);
  driver.submit(spec(maps, 2, { options: { earlyFetch: false, backups: false, ...options } }));
  while (driver.runningTasks(0).length > 0)
    for (const each of driver.running()) if (each.kind === "map") driver.finish(each);
  return driver;
}

const idleOf = (driver: Driver): string =>
  [...driver.workers.keys()].find((id) => driver.running(id).length === 0)!;
const mapRuns = (driver: Driver): number =>
  driver.effectsOf("assignTask").filter(({ assignment }) => assignment.kind === "map").length;

function expectNoMapRepeated(driver: Driver): void {
  driver.finishAll();
  expect([driver.job().state, mapRuns(driver)]).toEqual(["succeeded", maps]);
}

describe("a draining worker", () => {
  it("hands over its outputs, and leaves once the running readers have had time to learn that", () => {
    const driver = mapped();
    const leaver = idleOf(driver);
    drain(driver, leaver);
    for (const { attempt } of driver.running()) {
      const known = driver.workers.get(driver.workerOf(attempt))!.outputs.get("job-1/0")!;
      expect([...known.values()].map(({ workerId }) => workerId)).not.toContain(leaver);
    }
    expect(driver.workers.get(leaver)!.isReleased).toBe(false);
    driver.tick(1_000);
    expect(driver.workers.get(leaver)!.isReleased).toBe(true);
    driver.kill(leaver);
    expectNoMapRepeated(driver);
  });

  it("stays for readers on its own machine, which read its files in place", () => {
    const driver = mapped({}, {}, { hostId: "shared" });
    const leaver = idleOf(driver);
    drain(driver, leaver);
    driver.tick(60_000);
    expect(driver.workers.get(leaver)!.isReleased).toBe(false);
  });

  it("tries another receiver after a refusal, and stays while all refuse", () => {
    let accepts = false;
    const driver = mapped({ copy: () => accepts });
    const leaver = idleOf(driver);
    drain(driver, leaver);
    expect(new Set(driver.effectsOf("copyOutputs").map(({ target }) => target.workerId)).size).toBe(2);
    for (let ticks = 0; ticks < 100; ticks += 1) driver.tick(100);
    expect(driver.effectsOf("copyOutputs").length).toBeLessThan(12);
    expect(driver.workers.get(leaver)!.isReleased).toBe(false);
    accepts = true;
    for (const elapsedMs of [10_000, 1_000]) driver.tick(elapsedMs);
    expect(driver.workers.get(leaver)!.isReleased).toBe(true);
  });

  it("hands over again if the receiver dies first", () => {
    const driver = mapped();
    const leaver = idleOf(driver);
    drain(driver, leaver);
    const [first] = driver.effectsOf("copyOutputs");
    const stage = driver.job().stages[0]!;
    const ownOfReceiver =
      stage.columns.state.filter((_, task) => driver.job().workerOf(stage, task) === first!.target.workerId)
        .length - first!.outputs.length;
    driver.kill(first!.target.workerId);
    driver.tick(1_000);
    driver.kill(leaver);
    driver.finishAll();
    expect([driver.job().state, mapRuns(driver)]).toEqual(["succeeded", maps + ownOfReceiver]);
  });

  it("goes on under a new leader, whose table has the finished copies", () => {
    let isAnswering: true | undefined;
    const driver = mapped({ copy: () => isAnswering });
    const leaver = idleOf(driver);
    drain(driver, leaver);
    isAnswering = true;
    for (let terms = 0; terms < 2; terms += 1) {
      driver.table = JobTable.fromSnapshot(driver.table.toSnapshot());
      driver.changeLeader();
      for (const workerId of driver.workers.keys()) driver.join(workerId);
      drain(driver, leaver);
      driver.tick(1_000);
    }
    expect(driver.effectsOf("copyOutputs")).toHaveLength(2);
    expect(driver.workers.get(leaver)!.isReleased).toBe(true);
    driver.kill(leaver);
    expectNoMapRepeated(driver);
  });

  it("is not replaced by a receiver that is blamed for fetches from the old location", () => {
    const driver = mapped();
    drain(driver, idleOf(driver));
    const [{ task } = { task: -1 }] = driver.effectsOf("copyOutputs")[0]!.outputs;
    for (const reader of driver.running()) driver.fetchFail(reader, task);
    expect(driver.job().stages[0]!.fetchFailures.size).toBe(0);
  });
});

describe("the outputs that a failed job keeps", () => {
  const kept = { maxAttempts: 1, keepMs: 3_600_000 };
  const resume = (driver: Driver): unknown => driver.send({ type: "resume", requestId: "r", jobId: "job-1" });
  const isReleased = (driver: Driver, workerId: string): boolean => driver.workers.get(workerId)!.isReleased;

  it("move on while all workers are replaced, also under a new leader", () => {
    const driver = mapped({}, kept);
    driver.fail(driver.running()[0]!);
    for (const workerId of ["w1", "w2", "w3", "new-w1"]) {
      if (workerId === "w2") {
        driver.table = JobTable.fromSnapshot(driver.table.toSnapshot());
        driver.changeLeader();
        for (const each of driver.workers.keys()) driver.join(each);
      }
      driver.join(`new-${workerId}`);
      drain(driver, workerId);
      expect([driver.job().state, isReleased(driver, workerId)]).toEqual(["failed", true]);
      driver.kill(workerId);
    }
    resume(driver);
    driver.tick(60_000);
    expectNoMapRepeated(driver);
  });

  it("are handed over by a worker that was draining when the job failed", () => {
    let accepts = false;
    const driver = mapped({ copy: () => accepts }, kept);
    const leaver = idleOf(driver);
    drain(driver, leaver);
    driver.fail(driver.running()[0]!);
    driver.tick(1_000);
    expect([driver.job().state, isReleased(driver, leaver)]).toEqual(["failed", false]);
    accepts = true;
    driver.tick(10_000);
    expect(isReleased(driver, leaver)).toBe(true);
    driver.kill(leaver);
    resume(driver);
    expectNoMapRepeated(driver);
  });

  it.each(["no worker stays", "the job is cancelled"])("do not hold up a worker if %s", (reason) => {
    const driver = mapped({ copy: () => false }, kept);
    driver.fail(driver.running()[0]!);
    drain(driver, "w1");
    expect(isReleased(driver, "w1")).toBe(false);
    if (reason === "no worker stays") for (const workerId of ["w2", "w3"]) drain(driver, workerId);
    else driver.send({ type: "cancel", requestId: "c", jobId: "job-1" });
    driver.tick(500);
    expect(isReleased(driver, "w1")).toBe(true);
  });
});

describe("a second copy", () => {
  it("is made again after each loss, so that workers can die one after the other", () => {
    const driver = mapped({}, { shuffleReplicas: 2 });
    for (const [index, workerId] of ["w1", "w2", "w3"].entries()) {
      driver.kill(workerId);
      driver.join(`new${index}`);
      driver.tick(500);
    }
    expectNoMapRepeated(driver);
  });

  it("is made when a second worker joins", () => {
    const driver = new Driver();
    driver.join("w1");
    driver.submit(spec(maps, 1, { options: { shuffleReplicas: 2 } }));
    driver.finishAll(() => driver.job().stages[0]!.isDone);
    driver.join("w2");
    driver.tick(500);
    driver.kill("w1");
    expectNoMapRepeated(driver);
  });

  it("is not made for a job that keeps one copy", () => {
    const driver = mapped();
    driver.kill("w1");
    driver.tick(500);
    expect(driver.effectsOf("copyOutputs")).toEqual([]);
  });

  it("of an edge worker's output goes to another reachable worker", () => {
    const driver = new Driver();
    for (const workerId of ["laptop", "a", "b"]) driver.join(workerId);
    driver.send({ type: "reachChanged", workerId: "laptop", reach: "edge" });
    driver.submit(spec(maps, 1, { options: { shuffleReplicas: 2 } }));
    const { replica } = driver.running("laptop")[0]!;
    expect([replica?.workerId, replica?.second?.workerId].sort()).toEqual(["a", "b"]);
  });
});

describe("orders to copy", () => {
  /** `w1` holds all map outputs, and `w2` has just joined. */
  function holding(count: number, bytes: number, options: Partial<SpecOptions> = {}): Driver {
    const driver = withJob(clusterOf(1, count, { copy: () => undefined }), spec(count, 1, { options }));
    for (const map of driver.running()) driver.finish(map, { segment: { path: "/s", bytes, digest: "d" } });
    driver.join("w2");
    return driver;
  }
  const sizesOf = (driver: Driver): number[] =>
    driver.effectsOf("copyOutputs").map(({ outputs }) => outputs.length);

  it("have up to 128 outputs", () => {
    const driver = holding(129, 1);
    drain(driver, "w1");
    expect(sizesOf(driver)).toEqual([128, 1]);
  });

  it("have up to 64 MiB, and one is open at a time, or two for a draining worker", () => {
    const driver = holding(7, 32 * 2 ** 20, { shuffleReplicas: 2 });
    expect([249, 1, 250].map((ms) => driver.tick(ms).length)).toEqual([0, 1, 0]);
    drain(driver, "w1");
    expect(sizesOf(driver)).toEqual([2, 2]);
  });

  it.each([
    ["w1", 2],
    ["w2", 2],
    ["bystander", 1],
  ])("after a reconnect of %s number %i", (workerId, count) => {
    const driver = holding(1, 1, { shuffleReplicas: 2 });
    driver.tick(250);
    driver.join("bystander");
    driver.join(workerId);
    expect(sizesOf(driver)).toHaveLength(count);
  });

  it("are repeated after a pause that doubles", () => {
    const driver = holding(1, 1);
    Object.assign(driver.options, { copy: () => false });
    drain(driver, "w1");
    expect(Array.from({ length: 6 }, () => driver.tick(250).length)).toEqual([0, 1, 0, 0, 0, 1]);
  });

  it("log only what was ordered from that worker, and are not repeated meanwhile", () => {
    const driver = holding(1, 1);
    drain(driver, "w1");
    Object.assign(driver.options, { isLogManual: true });
    const copy = { stage: 0, task: 0, attempt: 1, epoch: 1, path: "/c" };
    for (const workerId of ["w2", "w1", "w1"])
      driver.send({ type: "outputsCopied", workerId, order: 1, copies: [copy, { ...copy, attempt: 2 }] });
    expect([driver.proposals, sizesOf(driver)]).toMatchObject([
      [{ from: "w1", to: "w2", isHandOver: true, copies: [copy] }],
      [1],
    ]);
  });
});

it("a shuffle is kept twice if it is costly or the job was rolled back, unless the job says otherwise", () => {
  const copiesOf = (given: JobSpec, rollbacks: number[] = []) => {
    const run = new JobRun(Object.assign(theJob(planned(given, 1, 1)), { rollbacks }), false);
    return run.stages.map((stage) => run.copiesOf(stage)).join(" ");
  };
  const given = spec(1, 1);
  expect([
    copiesOf(given),
    copiesOf(withStage(given, 0, { isKeptTwice: true })),
    copiesOf(given, [0]),
    copiesOf(spec(1, 1, { options: { shuffleReplicas: 1 } }), [0]),
  ]).toEqual(["1 0", "2 0", "2 0", "1 0"]);
});

it("a draining worker stays for its own result that is not logged yet, but not for that of another", () => {
  const driver = withJob(clusterOf(2, 1, { isLogManual: true }), spec(1, 1));
  driver.finish(driver.running("w1")[0]!);
  for (const workerId of ["w1", "w2"]) drain(driver, workerId);
  expect(receiversOf(driver, "releaseWorker")).toEqual(["w2"]);
});

it("the loss of a worker with only second copies has them made again at once", () => {
  const driver = withJob(clusterOf(3), spec(1, 1, { options: { shuffleReplicas: 2 } }));
  const map = driver.running("w1")[0]!;
  driver.finish(map);
  driver.kill(map.replica!.workerId);
  expect(receiversOf(driver, "copyOutputs")).toEqual(["w1"]);
});
