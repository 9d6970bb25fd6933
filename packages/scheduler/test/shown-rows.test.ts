import type { Plan } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { clusterOf, drain, receiversOf, withJob } from "./clusters.js";
import { Driver } from "./driver.js";
import { dataOf, looping, specOf } from "./plans.js";
import { spec, stepsOf, withStage } from "./specs.js";

/** A loop whose first step has a name of its own, and a last stage that fails. */
const plan: Plan = {
  ...looping(3),
  stages: looping(3).stages.map((stage) => ({
    ...stage,
    name: stage.id === 0 ? "words" : stage.id === 7 ? "last" : `loop/x#${Math.ceil(stage.id / 2)}`,
    ...(stage.id % 7 > 0 && { round: Math.ceil(stage.id / 2) }),
    steps: { head: stage.id, exchanges: [], outputs: [], values: [] },
  })),
};

function failed(): Driver {
  const driver = new Driver();
  driver.join("w1", 2);
  driver.join("w2", 2);
  const spec = specOf(plan);
  driver.submit({ ...spec, options: { ...spec.options, maxAttempts: 1 } });
  for (let next = driver.running()[0]!; driver.job().state === "running"; next = driver.running()[0]!) {
    if (next.attempt.stage === 7) driver.fail(next);
    else driver.finish(next, { segment: dataOf(next) });
  }
  return driver;
}

function show(driver: Driver, stage: number): string {
  const requestId = `show ${stage} ${driver.replies.size}`;
  driver.send({ type: "showRows", requestId, jobId: "job-1", stage, task: 0, rows: 5 });
  return requestId;
}

const refusal = (message: RegExp): object => ({
  ok: false,
  error: { message: expect.stringMatching(message) },
});

it("a step is shown by a task that is no part of the job", () => {
  const driver = failed();
  const before = driver.table.checksum();
  const requestId = show(driver, 6);
  const [assignment] = driver.running();
  expect(assignment).toMatchObject({
    out: null,
    pipeline: { stage: { id: 6, steps: { head: 6, shows: 5 } } },
  });
  driver.heartbeat(driver.workerOf(assignment!.attempt), () => 0.5);
  expect(driver.running()).toHaveLength(1);
  driver.finish(assignment!, { shown: Buffer.from("1\n") });
  expect(driver.replies.get(requestId)).toMatchObject({ ok: true, shown: Buffer.from("1\n") });
  expect(driver.table.checksum()).toBe(before);
});

it("says why a step cannot be shown", () => {
  const driver = failed();
  // Rounds that were followed by others are deleted, and other steps are not while the job can go on.
  expect(driver.replies.get(show(driver, 3))).toMatchObject(refusal(/"loop\/x#2" are no longer available/));
  expect(driver.effectsOf("dropOutputs").map(({ stage }) => stage)).not.toContain(0);
  const asked = show(driver, 1);
  driver.kill(driver.workerOf(driver.running()[0]!.attempt));
  expect(driver.replies.get(asked)).toMatchObject(refusal(/is gone/));
  expect(driver.replies.get(show(driver, 6))).toMatchObject(refusal(/was lost with worker/));
  driver.send({ type: "cancel", requestId: "cancel", jobId: "job-1" });
  expect(driver.replies.get(show(driver, 6))).toMatchObject(refusal(/is failed, and has no rows to show/));
});

describe("a preview of a running job", () => {
  const given = withStage(specOf(plan), 0, {
    steps: { ...stepsOf("side"), exchanges: [{ of: 0 }] },
    within: [
      { name: "a", step: 4 },
      { name: "b", step: 5 },
    ],
  });
  const running = (): Driver => withJob(clusterOf(1, 8), { ...given, out: "/out" });
  const request = {
    type: "showRows",
    requestId: "r",
    jobId: "job-1",
    stage: 0,
    task: 0,
    rows: 5_000,
  } as const;
  const replyOf = (code: string, message: string) => ({ ok: false, error: { code, message } });

  it("writes nothing but up to 1,000 rows of the named step, and survives a reconnect", () => {
    const driver = running();
    driver.send({ ...request, step: "b" });
    driver.join("w1", 8);
    driver.join("w2");
    driver.kill("w2");
    const preview = driver.running().at(-1)!;
    expect(preview).toMatchObject({
      attempt: { attempt: 1_000_000_001 },
      pipeline: {
        jobOut: "/out",
        stage: { output: { type: "sink" }, steps: { exchanges: [], outputs: [], shows: 1_000, shown: 5 } },
      },
    });
    expect(driver.finish(preview)).toEqual([
      { type: "settleAttempt", workerId: "w1", attempt: preview.attempt, hasWon: false },
      {
        type: "reply",
        requestId: "r",
        outcome: { ok: true, jobId: "job-1", state: "running", isNew: false, shown: new Uint8Array(0) },
      },
    ]);
  });

  it("passes on why its attempt has ended without rows", () => {
    const driver = running();
    const requests = [0, 1, 2].map((n) => driver.send({ ...request, requestId: `r${n}` }));
    const [first, second] = driver.effectsOf("assignTask", requests.flat());
    driver.fail(first!.assignment);
    driver.report("w1", { type: "stopped", attempt: second!.assignment.attempt });
    driver.kill("w1");
    expect([...driver.replies.values()].slice(1)).toEqual([
      replyOf("OUTPUT_UNWRITABLE", "boom"),
      replyOf("JOB_CANCELLED", "the worker cancelled it"),
      replyOf("CONNECTION_LOST", "worker w1 is gone"),
    ]);
  });

  it.each<[string, string, object, ((driver: Driver) => unknown)?]>([
    ["JOB_UNKNOWN", "there is no job x", { jobId: "x" }],
    ["USAGE", "Job job-1 is running, and has no rows to show.", { stage: 99 }],
    ["USAGE", '"loop/x#1" has no rows yet: it needs "words", which is not done.', { stage: 1 }],
    ["USAGE", "No worker is connected.", {}, (driver) => driver.kill("w1")],
    [
      "USAGE",
      "Job job-1 is succeeded, and has no rows to show. Its output is in /out.",
      {},
      (driver) => driver.finishAll(),
    ],
    [
      "USAGE",
      "Job x is not a pipeline: only pipelines have steps to show.",
      { jobId: "x" },
      (driver) => driver.submit(spec(1, 0), "x"),
    ],
    [
      "USAGE",
      '"loop/x#2" was not run: the loop ended earlier.',
      { stage: 3 },
      (driver) => Object.assign(driver.job().stages[3]!, { isSkipped: true }),
    ],
  ])("is refused with %s: %s", (code, message, more, prepare = () => {}) => {
    const driver = running();
    prepare(driver);
    driver.send({ ...request, ...more });
    expect(driver.replies.get("r")).toMatchObject(replyOf(code, message));
  });
});

it("a worker of another release may preview an input, but not a step that reads map outputs", () => {
  const driver = failed();
  for (const workerId of ["w1", "w2"]) drain(driver, workerId);
  driver.join("new", 1, { release: 12 });
  for (const stage of [0, 6]) show(driver, stage);
  expect(receiversOf(driver, "assignTask").slice(-2)).toEqual(["new", "w1"]);
});
