import { describe, expect, it } from "vitest";
import type { SchedulerInput, StorageView } from "../src/index.js";
import { beat, clusterOf, control, defective, drain, hanging, receiversOf, withJob } from "./clusters.js";
import { type Driver, splits } from "./driver.js";
import { loadOf, spec } from "./specs.js";
import { jobId, outcome } from "./table-commands.js";

const view: StorageView = { digest: "new", files: 2, bytes: 20, newestMs: 2 };
const stale: StorageView = { digest: "old", files: 1, bytes: 10, newestMs: 1 };
const staleText =
  "sees a different copy of the input, with 1 file of 10 bytes instead of 2 files of 20 bytes";

const listing = (workers: number): Driver =>
  withJob(clusterOf(workers, 1, { list: () => undefined }), spec(9, 0));
const checked = (driver: Driver): string[] => receiversOf(driver, "checkStorage");

function list(driver: Driver, more: Partial<Extract<SchedulerInput, { type: "inputsListed" }>> = {}): Driver {
  const { workerId } = driver.effectsOf("listInputs").at(-1)!;
  driver.send({
    type: "inputsListed",
    workerId,
    jobId,
    outcome: { splits: splits(9) },
    view,
    mark: "m",
    ...more,
  });
  return driver;
}

/** Answers the latest check of each of these workers. */
function answer(driver: Driver, views: Record<string, StorageView>): void {
  for (const [workerId, seen] of Object.entries(views)) {
    const { check } = driver.effectsOf("checkStorage").findLast((each) => each.workerId === workerId)!;
    driver.send({ type: "storageChecked", workerId, jobId, check, view: seen });
  }
}

function withoutThird(): Driver {
  const driver = list(listing(3));
  answer(driver, { w2: view, w3: stale });
  answer(driver, { w1: view, w2: view, w3: stale });
  return driver;
}

describe("a listing of local files", () => {
  it("is logged when all other workers have seen the same", () => {
    const driver = list(listing(3));
    answer(driver, { w2: view });
    driver.send({ type: "storageChecked", workerId: "w3", jobId, check: 99, view });
    driver.send({ type: "storageChecked", workerId: "w3", jobId: "gone", check: 2, view });
    expect(driver.job().state).toBe("pending");
    answer(driver, { w3: view });
    expect([driver.job().storage, checked(driver), driver.running().length]).toEqual([
      { mark: "m", view, leftOut: [] },
      ["w2", "w3"],
      3,
    ]);
  });

  it("is not compared without a view or a marker file", () => {
    for (const more of [{ view: undefined }, { mark: undefined }])
      expect(list(listing(2), more).running()).toHaveLength(2);
  });

  it("is not compared with workers that drain, hang, are defective or run another release", () => {
    const driver = listing(4);
    drain(driver, "w2");
    beat(driver, "w3", hanging);
    beat(driver, "w4", defective);
    driver.join("w5", 1, { release: 12 });
    expect([checked(list(driver, { outcome: { splits: splits(1) } })), driver.job().state]).toEqual([
      [],
      "running",
    ]);
  });

  it("waits for a silent worker for ten seconds and three times its own duration, then runs without it", () => {
    const driver = listing(2);
    driver.tick(2_000);
    list(driver).tick(16_000);
    expect([driver.job().state, receiversOf(driver, "listInputs")]).toEqual(["pending", ["w1"]]);
    driver.tick(1);
    expect([receiversOf(driver, "assignTask"), checked(driver)]).toEqual([["w1"], ["w2", "w2"]]);
  });

  it.each([
    ["w2", "running", ["w1"]],
    ["w1", "pending", ["w1", "w2"]],
  ])("after the loss of %s leaves the job %s", (gone, state, listers) => {
    const driver = list(listing(2));
    driver.kill(gone);
    answer(driver, gone === "w1" ? { w2: view } : {});
    expect([driver.job().state, receiversOf(driver, "listInputs")]).toEqual([state, listers]);
  });

  it("leaves out a worker that differs twice, also under the next leader", () => {
    const driver = withoutThird();
    expect(driver.effectsOf("leaveOut")).toEqual([
      { type: "leaveOut", workerId: "w3", jobId, reason: staleText },
    ]);
    driver.changeLeader();
    for (const workerId of ["w1", "w2", "w3"]) driver.join(workerId);
    expect([checked(driver), driver.running("w3")]).toEqual([["w2", "w3", "w1", "w2", "w3"], []]);
  });

  it("is repeated by one of the majority if that disagrees", () => {
    const driver = list(listing(3), { view: stale });
    answer(driver, { w2: view, w3: view });
    answer(driver, { w1: stale, w2: view, w3: view });
    expect([driver.job().state, receiversOf(driver, "listInputs")]).toEqual(["pending", ["w1", "w2"]]);
  });

  it("fails the job at a tie", () => {
    const driver = list(listing(2));
    answer(driver, { w2: stale });
    answer(driver, { w1: view, w2: stale });
    expect(driver.job().error).toEqual({
      code: "STORAGE_MISMATCH",
      message: expect.stringContaining(
        `worker w1 has listed them, but worker w2 ${staleText}. All workers need`,
      ),
    });
  });

  it.each([
    [1, view, ["w1"], "boom"],
    [2, view, ["w1", "w2"], "boom (on worker w1)"],
    [4, view, ["w1", "w2", "w3"], "boom (on worker w1)"],
    [2, undefined, ["w1"], "boom"],
  ])("that fails on %i workers with the view %j is tried by %j", (workers, seen, listers, message) => {
    const driver = listing(workers);
    for (const _ of listers) list(driver, { outcome: { error: outcome }, view: seen });
    expect([receiversOf(driver, "listInputs"), driver.job().error]).toEqual([
      listers,
      { ...outcome, message },
    ]);
  });
});

describe("a job that is planned on local files", () => {
  it("checks a new worker once, before its first task", () => {
    const driver = list(listing(1));
    for (const workerId of ["same", "behind"]) driver.join(workerId);
    expect(driver.running()).toHaveLength(1);
    answer(driver, { same: view, behind: stale });
    expect([checked(driver), receiversOf(driver, "assignTask"), receiversOf(driver, "leaveOut")]).toEqual([
      ["same", "behind"],
      ["w1", "same"],
      ["behind"],
    ]);
  });

  it("checks idle workers twice a second, because they may get backups", () => {
    const driver = list(listing(1), { outcome: { splits: splits(1) } });
    driver.join("w2");
    expect([driver.tick(499), driver.tick(1)]).toMatchObject([
      [],
      [{ type: "checkStorage", workerId: "w2", mark: "m", sources: [{ inputs: ["9"] }] }],
    ]);
  });

  it("checks only the output of a worker with results under a new leader, before it may prepare", () => {
    const driver = list(listing(1), { outcome: { splits: splits(1) } });
    driver.changeLeader();
    driver.join("w1");
    driver.finishAll();
    expect([driver.effectsOf("checkStorage"), driver.job().state]).toMatchObject([
      [{ sources: [] }],
      "preparing",
    ]);
    answer(driver, { w1: stale });
    expect(driver.job().state).toBe("succeeded");
  });

  it("is committed by a checked worker, else by an unchecked one, but never by one that was left out", () => {
    const driver = withoutThird();
    Object.assign(driver.options, { publish: () => undefined });
    driver.join("unchecked");
    driver.finishAll();
    for (let n = 0; n < 3; n++) driver.kill(driver.publications.at(-1)!.workerId);
    expect(driver.publications.map(({ workerId }) => workerId).slice(2)).toEqual(["unchecked"]);
  });

  it("retries a task on the same worker only if all others were left out", () => {
    const driver = withoutThird();
    const retry = () => {
      driver.fail(driver.running("w1")[0]!);
      return driver.running("w1")[0]!.attempt.attempt;
    };
    expect(retry()).toBe(1);
    drain(driver, "w2");
    expect(retry()).toBe(2);
  });

  it("fails after 30 seconds in which it had only workers that were left out", () => {
    const driver = withoutThird();
    for (const ms of [500, 30_000]) driver.tick(ms);
    for (const workerId of ["w1", "w2"]) driver.kill(workerId);
    for (const ms of [500, 29_500]) driver.tick(ms);
    expect(driver.job().state).toBe("running");
    driver.tick(500);
    expect(driver.job().error?.message).toContain(
      `no worker sees the files that the job was planned on: worker w3 ${staleText}`,
    );
  });

  it.each(["paused", "running"])("waits instead if it is paused or has no worker at all: %s", (state) => {
    const driver = withoutThird();
    for (const workerId of ["w1", "w2"]) driver.kill(workerId);
    if (state === "paused") control(driver, "pause");
    else driver.kill("w3");
    for (const ms of [500, 30_000]) driver.tick(ms);
    expect(driver.job().state).toBe(state);
  });
});

it("a listing gives the plan its basis, warnings and earlier number of partitions", () => {
  const driver = withJob(clusterOf(1, 1, { list: () => undefined }), spec(1, undefined));
  list(driver, { outcome: { splits: splits(1), basis: loadOf(1) }, partitions: 7, warnings: ["odd"] });
  expect(driver.job()).toMatchObject({
    partitions: 7,
    allWarnings: [{ text: "odd" }],
    spec: { options: { basis: loadOf(1) } },
  });
});

it("a listing holds a draining worker, and is cleaned up if it outlasts its job", () => {
  const driver = listing(1);
  expect(drain(driver, "w1")).toEqual([]);
  control(driver, "cancel");
  expect([list(driver).effectsOf("discardJob").length, receiversOf(driver, "releaseWorker")]).toEqual([
    2,
    ["w1"],
  ]);
});

it("a paused job is not listed until it is resumed", () => {
  const driver = listing(0);
  control(driver, "pause");
  driver.join("w1");
  expect(receiversOf(driver, "listInputs")).toEqual([]);
  control(driver, "resume");
  expect(receiversOf(driver, "listInputs")).toEqual(["w1"]);
});
