import { describe, expect, it } from "vitest";
import {
  type AttemptId,
  type Command,
  type Effect,
  type JobSpec,
  Scheduler,
  type WorkerInfo,
} from "../src/index.js";
import { ReportBatch } from "../src/leader/report-batch.js";
import { Outbox } from "../src/messages/outbox.js";
import {
  beat,
  clusterOf,
  control,
  decideAll,
  drain,
  hanging,
  proposalsOf,
  receiversOf,
  withJob,
} from "./clusters.js";
import type { Driver } from "./driver.js";
import { spec } from "./specs.js";
import {
  after,
  type CommandOf,
  cancel,
  failure,
  finished,
  id,
  jobId,
  outcome,
  pause,
  planned,
  resume,
} from "./table-commands.js";

const manual = { isLogManual: true };
const kept = spec(1, 1, { options: { keepMs: 5_000, maxAttempts: 1 } });

/** Runs the only map on `w1`. */
function mapped(given: JobSpec = kept): Driver {
  const driver = withJob(clusterOf(1, 1, manual), given);
  driver.finish(driver.running()[0]!);
  decideAll(driver);
  return driver;
}

describe("the leader proposes", () => {
  it("the changes of its workers one entry at a time, and says which have drained", () => {
    const driver = clusterOf(3, 1, manual);
    driver.submit(spec(1, 0));
    decideAll(driver);
    driver.kill("w1");
    driver.send({ type: "workerLost", workerId: "w2", isDrained: true });
    decideAll(driver);
    const changes = [
      { joined: ["w1"] },
      { joined: ["w2", "w3"] },
      { left: ["w1"] },
      { left: ["w2"], drained: ["w2"] },
    ];
    expect(proposalsOf(driver, "fleetChanged")).toEqual(
      changes.map((each) => ({ type: "fleetChanged", atMs: 1_000, joined: [], left: [], ...each })),
    );
    expect(proposalsOf(driver, "attemptsFailed")[0]).toMatchObject({
      failures: [{ kind: "lost", error: { code: "CONNECTION_LOST", message: "worker w1 is gone" } }],
    });
  });

  it("up to 1,000 results, and the rest when that entry is decided", () => {
    const [batch, outbox] = [new ReportBatch(), new Outbox()];
    for (let task = 0; task <= 1_000; task++)
      batch.addResult((finished(0, task) as CommandOf<"tasksFinished">).results[0]!);
    const effects = [pause, finished(0, 5), finished(0, 0)].map((command) => {
      batch.noteDecided(command);
      batch.flush(1, outbox);
      return outbox.drain();
    });
    expect(effects).toMatchObject([
      [{ command: { results: { length: 1_000 } } }],
      [],
      [{ command: { results: [{ attempt: id(0, 1_000) }] } }],
    ]);
  });

  it("a missed deadline once, by the system clock", () => {
    const driver = withJob(clusterOf(0, 1, manual), spec(1, 0, { options: { deadlineMs: 60_000 } }));
    expect(
      [1_249, 1_250, 2_000].map((nowMs) => driver.send({ type: "tick", nowMs, stepMs: 60_000 }).length),
    ).toEqual([0, 1, 0]);
  });

  it("to release kept results by the system clock, and once for a full disk", () => {
    const driver = mapped();
    driver.fail(driver.running()[0]!);
    decideAll(driver);
    const ticks = [
      { nowMs: 2_000, stepMs: 3_999 },
      { nowMs: 2_999, stepMs: 9_000 },
      { nowMs: 3_000, stepMs: 3_000 },
    ];
    expect(ticks.map((tick) => driver.send({ type: "tick", ...tick }).length)).toEqual([0, 0, 1]);
    expect([false, true, true].map((isDiskFull) => beat(driver, "w1", { isDiskFull }).length)).toEqual([
      0, 1, 0,
    ]);
  });

  it("no eviction of a job without map outputs", () => {
    const driver = withJob(clusterOf(1), spec(2, 0, { options: kept.options }));
    driver.finish(driver.running()[0]!);
    driver.fail(driver.running()[0]!);
    expect([beat(driver, "w1", { isDiskFull: true }), driver.job().isKept]).toEqual([[], true]);
  });

  it("once to forget a job beyond the history, unless it keeps results", () => {
    const proposed = (end: Command) => {
      const scheduler = new Scheduler({ table: after(planned(kept, 1, 1), end), epoch: 1, historyJobs: 0 });
      return [1_000, 2_000].flatMap((nowMs) => scheduler.step({ type: "tick", nowMs }));
    };
    expect([proposed(cancel), proposed(failure)]).toEqual([
      [{ type: "propose", command: { type: "jobDiscarded", jobId, atMs: 1_000 } }],
      [],
    ]);
  });

  it("requests with their user and their due run, and answers each that waits", () => {
    const given = spec(1, 0, { options: { mode: "append" } });
    const driver = withJob(clusterOf(0, 1, manual), given);
    const run = { revision: "r", kind: "next", nextMs: 5 } as const;
    driver.send({ type: "pause", requestId: "first", jobId, by: "ann" });
    for (const type of ["pause", "resume"] as const) control(driver, type);
    driver.send({ type: "submit", requestId: "run", jobId, spec: given, run });
    const commands = [
      { type: "jobPaused", by: "ann" },
      { type: "jobPaused" },
      { type: "jobResumed" },
      { type: "jobSubmitted", spec: given, run },
    ];
    expect(driver.proposals).toStrictEqual(commands.map((each) => ({ ...each, jobId, atMs: 1_000 })));
    decideAll(driver);
    expect([...driver.replies.keys()]).toEqual(["request-0", "first", "pause", "resume", "run"]);
  });

  it("nothing for a request that cannot change a job", () => {
    const driver = mapped();
    driver.fail(driver.running()[0]!);
    decideAll(driver);
    expect(control(driver, "pause")).toMatchObject([{ type: "reply", outcome: { isNew: false } }]);
    control(driver, "cancel");
    decideAll(driver);
    expect(control(driver, "cancel")).toMatchObject([{ type: "reply" }]);
    expect(control(clusterOf(0), "cancel")).toMatchObject([
      { outcome: { error: { message: "there is no job job-1" } } },
    ]);
  });
});

describe("a worker that returns with a map output", () => {
  function returns(driver: Driver, heldOutputs: AttemptId[], more: Partial<WorkerInfo> = {}): Effect[] {
    const worker = { ...driver.workers.get("w1")!.info, ...more };
    return driver.send({ type: "workerJoined", worker, running: [], heldJobs: [], heldOutputs });
  }

  it.each([true, false])("saves its recomputation, whether or not the loss is decided: %s", (isDecided) => {
    const driver = mapped();
    driver.disconnect("w1");
    if (isDecided) decideAll(driver);
    returns(driver, [id(0, 0), id(0, 0, 2), id(9, 0), { ...id(0, 0), jobId: "gone" }]);
    decideAll(driver);
    expect(proposalsOf(driver, "outputsFound")).toMatchObject([
      { outputs: [{ stage: 0, task: 0, attempt: 1 }] },
    ]);
    expect(driver.effectsOf("assignTask").map(({ assignment }) => assignment.kind)).toEqual([
      "map",
      "reduce",
      "reduce",
    ]);
  });

  it("ends a recomputation that has begun", () => {
    const driver = mapped();
    driver.disconnect("w1");
    driver.join("w2");
    decideAll(driver);
    returns(driver, [id(0, 0)]);
    decideAll(driver);
    expect(driver.effectsOf("stopAttempt")).toMatchObject([
      { workerId: "w2", attempt: id(0, 0, 2), reason: "superseded" },
    ]);
  });

  it.each([{ workerId: "w2" }, { release: 12 }, undefined])(
    "changes nothing as %j, or if the output was never lost",
    (more) => {
      const driver = mapped();
      if (more) driver.disconnect("w1");
      else driver.changeLeader();
      returns(driver, [id(0, 0)], more);
      expect(proposalsOf(driver, "outputsFound")).toEqual([]);
    },
  );
});

it.each([
  [{}, 0],
  [hanging, 1],
])("one failed fetch loses an output only if its holder hangs: %j", (health, losses) => {
  const driver = mapped(spec(1, 2));
  driver.join("w2");
  beat(driver, "w1", health);
  driver.fetchFail(driver.running("w2")[0]!, 0);
  expect(proposalsOf(driver, "outputsLost")).toHaveLength(losses);
});

it("a new leader counts no output as lost during its grace period, which overload extends", () => {
  const driver = mapped(spec(1, 2));
  driver.join("w2");
  driver.changeLeader();
  driver.join("w2");
  driver.fetchFail(driver.running("w2")[0]!, 0);
  const losses = [4_499, 4_500].map((nowMs) => {
    driver.send({ type: "tick", nowMs, slackMs: 500 });
    return proposalsOf(driver, "outputsLost").length;
  });
  expect(losses).toEqual([0, 1]);
});

it("a new leader adopts one attempt and one backup of an open task, with current inputs", () => {
  const driver = mapped();
  driver.changeLeader();
  const attempts = [id(1, 0, 1), id(1, 0, 2), id(1, 0, 3), id(1, 0, 4), id(0, 0, 2), id(1, 9), id(9, 0)];
  const running = attempts.map((attempt, n) => ({ attempt, inputsVersion: Number(n === 0) }));
  const effects = driver.send({
    type: "workerJoined",
    worker: { ...driver.workers.get("w1")!.info, slots: 9 },
    running,
    heldJobs: ["gone"],
  });
  expect(driver.scheduler.attempts().map((each) => each.id)).toEqual([id(1, 0, 3), id(1, 0, 2)]);
  expect(driver.effectsOf("stopAttempt")).toHaveLength(5);
  expect(driver.effectsOf("discardJob")).toMatchObject([{ jobId: "gone", out: null }]);
  expect(driver.effectsOf("jobChanged", effects)).toEqual([{ type: "jobChanged", jobId }]);
});

it("a draining worker is released once, after its last attempt", () => {
  const driver = withJob(clusterOf(1), spec(2, 0));
  expect(
    [
      drain(driver, "w1"),
      drain(driver, "gone"),
      driver.send({ type: "reachChanged", workerId: "gone", reach: "edge" }),
    ].flat(),
  ).toEqual([]);
  driver.finishAll();
  driver.tick(100);
  expect(receiversOf(driver, "releaseWorker")).toEqual(["w1"]);
});

it.each([
  [1, 1],
  [0, 0],
])(
  "after a resume, the failure of an unknown attempt with the inputs version %i counts %i times",
  (inputsVersion, count) => {
    const driver = withJob(clusterOf(1, 0), kept);
    after(driver.table, failure, resume);
    driver.changeLeader();
    driver.join("w1");
    driver.send({
      type: "attemptReported",
      workerId: "w1",
      report: { type: "failed", attempt: id(0, 0), inputsVersion, error: outcome },
    });
    expect(driver.job().stages[0]!.failedAttempts).toBe(count);
  },
);

it.each([
  [0, "succeeded"],
  [7, "running"],
])(
  "the result of an unknown attempt with the inputs version %i leaves its job %s",
  (inputsVersion, state) => {
    const driver = withJob(clusterOf(1, 0), spec(1, 0));
    const result = { outputs: [], counters: {}, metrics: {} };
    driver.send({
      type: "attemptReported",
      workerId: "w1",
      report: { type: "finished", attempt: id(0, 0), inputsVersion, result },
    });
    expect(driver.job().state).toBe(state);
  },
);
