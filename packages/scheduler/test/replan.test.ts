/** A job that another build has planned from other steps. */
import type { Plan, Stage } from "@fanfold/job";
import { expect, it } from "vitest";
import { type BatchWriter, JobTable, type Replan } from "../src/index.js";
import { Driver } from "./driver.js";
import { dataOf, digest, from, joining, reader, specOf } from "./plans.js";

const error = { code: "PLAN_DIFFERS", message: "outdated", details: { retry: "never" } } as const;
const sink = { output: { type: "sink" } } as const;
const send = { name: "send", makesCalls: true } as const;
const repeatable = [{ name: "send", isRepeatable: true }];

/** A map, and then a chain of these stages. */
function planOf(mark: string, ...chain: Partial<Stage>[]): Plan {
  const later = chain.map((more, at) => reader(at + 1, [from(at, at === 0 ? 1 : 0)], more));
  return { digest: mark.repeat(64), planner: mark, stages: [joining.stages[0]!, ...later] };
}

/** Returns a cluster whose job has finished the stages before `stage`. */
function runningAt(stage: number, plan: Plan): Driver {
  const driver = new Driver();
  driver.join("w1", 2, { release: 15 });
  driver.submit(specOf(plan));
  while (driver.running()[0]!.attempt.stage < stage) finishOne(driver);
  return driver;
}

function finishOne(driver: Driver): void {
  const [next] = driver.running();
  driver.finish(next!, { segment: dataOf(next!) });
}

function offer(driver: Driver, plan: Plan, writers: BatchWriter[] = []): void {
  const { attempt, pipeline } = driver.running()[0]!;
  driver.report("w1", {
    type: "failed",
    attempt,
    error,
    replan: { replaces: pipeline!.digest, plan, writers },
  });
}

it.each([[[sink]], [[{}, {}, sink]]])(
  "runs all stages of the worker's plan, without a failed attempt (%#)",
  (chain) => {
    const [driver, plan] = [runningAt(2, planOf("d", {}, sink)), planOf("e", ...chain)];
    const assigned = driver.effectsOf("assignTask").length;
    offer(driver, plan);
    expect(driver.job().stages.map(({ won }) => won)).toEqual(plan.stages.map(() => 0));
    while (driver.running().length > 0) finishOne(driver);
    expect(driver.job()).toMatchObject({ state: "succeeded", spec: { plan, release: 15 } });
    expect(driver.job().stages.map(({ failedAttempts }) => failedAttempts)).toEqual(plan.stages.map(() => 0));
    const later = driver.effectsOf("assignTask").slice(assigned);
    expect(later.map(({ assignment }) => assignment.pipeline!.planning)).toEqual(
      Array(3 + 2 * chain.length).fill({ planner: "e" }),
    );
    expect(driver.job().manifest!.files).toHaveLength(2 * chain.length);
  },
);

it("takes the first of several offers for one plan", () => {
  const driver = runningAt(0, planOf("d", sink));
  const failures = driver.running().map(({ attempt }, n) => {
    const replan: Replan = { replaces: digest, plan: planOf(`${n}`, sink), writers: [] };
    return { attempt, workerId: "w1", kind: "failed", error, replan } as const;
  });
  driver.table.apply({ type: "attemptsFailed", atMs: 1, failures });
  const copy = JobTable.fromSnapshot(driver.table.toSnapshot());
  expect(copy.job("job-1")).toMatchObject({ state: "running", replans: 1, spec: { plan: { planner: "0" } } });
});

it("stays on the fallback if it has needed that", () => {
  const driver = runningAt(0, { ...planOf("d", sink), hasFallenBack: true });
  const { stages } = planOf("e", {}, sink);
  offer(driver, { ...planOf("e", sink), fallback: stages });
  expect(driver.job().spec.plan).toEqual({ ...planOf("e"), stages, hasFallenBack: true });
});

it("fails if the workers take turns, or if the plan is malformed", () => {
  const [turning, malformed] = [runningAt(0, planOf("d", sink)), runningAt(0, planOf("d", sink))];
  for (const mark of "ede") offer(turning, planOf(mark, sink));
  expect(turning.job().state).toBe("running");
  offer(turning, planOf("d", sink));
  offer(malformed, planOf("e", {}));
  expect([turning, malformed].map((driver) => driver.job().error?.code)).toEqual([
    "PLAN_DIFFERS",
    "JOB_INVALID",
  ]);
});

const joined = { ...send, within: [{ name: "join", step: 1 }] };
const unrepeatable = [{ name: "send", isRepeatable: false }];

it.each<[string, number, Partial<Stage>, BatchWriter[], string | undefined]>([
  ["keeps its paid calls", 1, joined, [], undefined],
  ["skips its written batches", 1, send, repeatable, undefined],
  ["has not begun to write", 0, joined, unrepeatable, undefined],
  ["could write other rows", 1, send, unrepeatable, "could be written twice"],
  ["has written all of them", 2, send, unrepeatable, "could be written twice"],
  ["could write rows that depend on another order", 1, joined, repeatable, "could be written twice"],
  ["would not find its journal", 1, { ...send, name: "other" }, [], "lacks the async step"],
])("a job that %s", (_, stage, next, writers, text) => {
  const driver = runningAt(stage, planOf("d", send, sink));
  offer(driver, planOf("e", {}, next, sink), writers);
  expect(driver.job().error?.message).toEqual(text && expect.stringContaining(text));
  expect(driver.job().spec.plan.planner).toBe(text ? "d" : "e");
});
