import type { Plan } from "@fanfold/job";
import { expect, it } from "vitest";
import { Driver } from "./driver.js";
import { dataOf, looping, specOf } from "./plans.js";

/** A loop whose first step has a name of its own, and a last stage that fails. */
const plan: Plan = {
  ...looping(3),
  stages: looping(3).stages.map((stage) => ({
    ...stage,
    name: stage.id === 0 ? "words" : stage.id === 7 ? "last" : `loop/x#${Math.ceil(stage.id / 2)}`,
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
