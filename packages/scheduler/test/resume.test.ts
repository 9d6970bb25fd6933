import { describe, expect, it } from "vitest";
import { type JobSpec, JobTable, type TaskAssignment } from "../src/index.js";
import { Driver } from "./driver.js";
import { dataOf, joining, looping, specOf } from "./plans.js";
import { spec } from "./specs.js";

const once = { maxAttempts: 1 };
const withOptions = (given: JobSpec, options: object): JobSpec => ({
  ...given,
  options: { ...given.options, ...options },
});

function finish(driver: Driver, assignment: TaskAssignment): void {
  const isLast = assignment.attempt.stage === driver.job().stages.length - 1;
  driver.finish(assignment, { ...(isLast ? {} : { segment: dataOf(assignment) }), counters: { tasks: 1 } });
}

/** Finishes what runs; `isOver` sees each task before. */
function run(driver: Driver, isOver: (assignment: TaskAssignment) => boolean = () => false): TaskAssignment {
  for (;;) {
    const next = driver.running().find((each) => driver.canEnd(each));
    if (next === undefined || isOver(next)) return next!;
    finish(driver, next);
  }
}

/** A loop whose task in this stage fails. */
function failedIn(stage: number, rounds = 3): Driver {
  const driver = new Driver();
  driver.join("w1", 2);
  driver.join("w2", 2);
  driver.submit(withOptions(specOf(looping(rounds)), once));
  driver.fail(run(driver, ({ attempt }) => attempt.stage === stage && attempt.task === 1));
  expect(driver.job().state).toBe("failed");
  return driver;
}

const tasksOf = (driver: Driver, since: number): string[] =>
  driver
    .effectsOf("assignTask", driver.effects.slice(since))
    .map(({ assignment: { attempt } }) => `${attempt.stage}.${attempt.task}`);

const resume = (driver: Driver, change?: object): void => {
  const all = { bundle: driver.job().spec.bundle, plan: driver.job().spec.plan, anew: [] };
  const changed = { ...all, options: driver.job().spec.options, ...change };
  driver.send({
    type: "resume",
    requestId: "resume",
    jobId: "job-1",
    ...(change === undefined ? {} : { change: changed }),
  });
};

describe("a failed job that has kept its results", () => {
  it("goes on with the task that failed, all of whose tries begin anew", () => {
    const driver = failedIn(4);
    expect(driver.effectsOf("discardJob")).toEqual([]);
    const done = driver
      .job()
      .stages.flatMap(({ stage, columns }) =>
        [...columns.state.keys()]
          .filter((task) => columns.state[task] === 1)
          .map((task) => `${stage.id}.${task}`),
      );
    expect(done).toContain("3.1");
    const since = driver.effects.length;
    resume(driver);
    expect(driver.replies.get("resume")).toMatchObject({ ok: true, state: "running" });
    run(driver);
    expect(driver.job().state).toBe("succeeded");
    expect(tasksOf(driver, since)).toContain("4.1");
    expect(tasksOf(driver, since).filter((task) => done.includes(task))).toEqual([]);
    expect(JobTable.fromSnapshot(driver.table.toSnapshot()).checksum()).toBe(driver.table.checksum());
  });

  it("goes on under another leader, and makes again what workers have lost meanwhile", () => {
    const driver = failedIn(4);
    driver.table = JobTable.fromSnapshot(driver.table.toSnapshot());
    driver.changeLeader();
    driver.kill("w1");
    driver.join("w2");
    expect(driver.effectsOf("discardJob")).toEqual([]);
    const since = driver.effects.length;
    resume(driver);
    driver.tick(5_000);
    run(driver);
    expect(driver.job().state).toBe("succeeded");
    expect(tasksOf(driver, since).some((task) => task.startsWith("3."))).toBe(true);
  });

  it("does with other code what was not complete, and counts each task once", () => {
    const undisturbed = new Driver();
    undisturbed.join("w1", 1);
    undisturbed.submit(specOf(looping(3)));
    run(undisturbed);
    const driver = failedIn(4);
    const since = driver.effects.length;
    resume(driver, { bundle: "c".repeat(64) });
    run(driver);
    expect(driver.job().state).toBe("succeeded");
    // Half of the stage was done by the old code.
    expect(tasksOf(driver, since)).toEqual(expect.arrayContaining(["4.0", "4.1"]));
    expect(tasksOf(driver, since)).not.toContain("3.0");
    expect(driver.job().counters).toEqual(undisturbed.job().counters);
    const bundles = driver
      .effectsOf("assignTask", driver.effects.slice(since))
      .map((each) => each.assignment.bundle);
    expect(new Set(bundles)).toEqual(new Set(["c".repeat(64)]));
  });

  it("still counts the failed and lost attempts of a stage that starts over", () => {
    const driver = new Driver();
    driver.join("w1", 1);
    driver.submit(withOptions(specOf(looping(3)), once));
    run(driver, ({ attempt }) => attempt.stage === 4);
    driver.kill("w1");
    driver.join("w2", 1);
    driver.fail(run(driver, ({ attempt }) => attempt.stage === 4));
    resume(driver, { bundle: "c".repeat(64) });
    run(driver);
    expect(driver.job().state).toBe("succeeded");
    expect(driver.job().stages[4]).toMatchObject({ failedAttempts: 1, lostAttempts: 1 });
  });

  it("does again all from the stages that are named, with what was deleted before them", () => {
    for (let stage = 0; stage <= 7; stage += 1) {
      const driver = failedIn(7);
      const since = driver.effects.length;
      resume(driver, { anew: [stage] });
      run(driver);
      expect(driver.job().state, `from stage ${stage}`).toBe("succeeded");
      for (let later = Math.max(1, stage); later <= 7; later += 1)
        expect(tasksOf(driver, since), `from stage ${stage}`).toContain(`${later}.0`);
    }
  });

  it("takes no report of an attempt that was begun before, whose code may have been another", () => {
    const driver = new Driver();
    driver.join("w1", 1);
    driver.join("w2", 1);
    driver.submit(withOptions(specOf(joining, ["2", "1"]), { ...once, keepMs: 1e9 }));
    const [first, second] = driver.running();
    const away = driver.workerOf(first!.attempt);
    driver.disconnect(away);
    finish(driver, first!);
    driver.fail(second!);
    expect(driver.job().state).toBe("failed");
    resume(driver, { bundle: "c".repeat(64) });
    driver.join(away);
    run(driver);
    expect(driver.job().state).toBe("succeeded");
    const winners = driver.log.flatMap((command) =>
      command.type === "tasksFinished" ? command.results : [],
    );
    expect(winners.map(({ attempt }) => attempt)).not.toContainEqual(first!.attempt);
  });

  it("releases them when it is cancelled, and when its time is over", () => {
    const cancelled = failedIn(4);
    cancelled.send({ type: "cancel", requestId: "cancel", jobId: "job-1" });
    const late = failedIn(4);
    late.tick(23 * 3_600_000);
    expect(late.effectsOf("discardJob")).toEqual([]);
    late.tick(2 * 3_600_000);
    for (const driver of [cancelled, late]) {
      expect(driver.effectsOf("discardJob")).toMatchObject([{ jobId: "job-1", workerIds: ["w1", "w2"] }]);
      expect(driver.job().stages.every(({ columns }) => columns.length === 0)).toBe(true);
      resume(driver);
      expect(driver.replies.get("resume")).toMatchObject({ ok: true, state: "failed", isNew: false });
    }
  });

  it("is refused while another job writes to its folder", () => {
    const driver = new Driver();
    driver.join("w1", 1);
    driver.submit({ ...withOptions(specOf(looping(2)), once), out: "/out" });
    driver.fail(driver.running()[0]!);
    driver.submit(spec(1, 1, { out: "/out" }), "job-2");
    resume(driver);
    expect(driver.replies.get("resume")).toMatchObject({ ok: false, error: { code: "OUTPUT_BUSY" } });
    driver.finishAll();
    resume(driver);
    expect(driver.job().state).toBe("running");
  });
});

it("a failed job of defineJob() keeps nothing unless it is asked to", () => {
  for (const keepMs of [undefined, 60_000]) {
    const driver = new Driver();
    driver.join("w1", 1);
    driver.submit(spec(2, 1, { options: { ...once, ...(keepMs === undefined ? {} : { keepMs }) } }));
    driver.finish(driver.running()[0]!);
    driver.fail(driver.running()[0]!);
    expect(driver.effectsOf("discardJob")).toHaveLength(keepMs === undefined ? 1 : 0);
    resume(driver);
    driver.finishAll();
    expect(driver.job().state).toBe(keepMs === undefined ? "failed" : "succeeded");
  }
});

it("keeps results for their whole time however many jobs end, and promises none beyond its limit", () => {
  const driver = failedIn(1);
  for (let n = 0; n < 120; n += 1) {
    driver.submit(withOptions(specOf(looping(1)), once), `other-${n}`);
    driver.fail(driver.running()[0]!);
    driver.tick(1_000);
  }
  const isKept = (jobId: string): boolean => driver.scheduler.describeJob(jobId)?.keptUntilMs !== undefined;
  expect(["job-1", "other-0", "other-98", "other-99"].map(isKept)).toEqual([true, true, true, false]);
  driver.tick(24 * 3_600_000);
  expect(driver.table.keptJobs()).toEqual([]);
});

it("takes back the outputs of a worker that returns late, and closes the rounds that their loss had reopened", () => {
  const driver = new Driver();
  const { info } = driver.join("w1", 2);
  driver.submit(specOf(looping(6)));
  run(driver, ({ attempt }) => attempt.stage === 6);
  const { stages } = driver.job();
  const heldOutputs = stages
    .filter(({ isDone, isDropped }) => isDone && !isDropped)
    .flatMap(({ stage, columns }) =>
      Array.from(columns.attempt, (attempt, task) => ({
        jobId: "job-1",
        stage: stage.id,
        task,
        attempt,
        epoch: columns.epoch[task]!,
      })),
    );
  const worker = driver.workers.get("w1")!;
  worker.running.clear();
  driver.disconnect("w1");
  expect(stages[0]!.isDone).toBe(false);
  const since = driver.effects.length;
  worker.isConnected = true;
  driver.send({ type: "workerJoined", worker: info, running: [], heldJobs: ["job-1"], heldOutputs });
  run(driver);
  expect(driver.job().state).toBe("succeeded");
  const assigned = driver.effectsOf("assignTask", driver.effects.slice(since));
  expect(Math.min(...assigned.map(({ assignment }) => assignment.attempt.stage))).toBe(6);
});
