import type { ErrorReport } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import type { EngineJob } from "../src/job-folder.js";
import { TaskReports } from "../src/task-reports.js";

const plan = {
  stages: [{ id: 0, kind: "map", input: { type: "splits" }, output: { type: "sink" }, after: [] }],
} as const;
const job = { jobId: "j", name: "n", plan, options: {} } as unknown as EngineJob;
const stages = [{ id: 0, name: "map", tasks: 2, reads: [], isAwaited: false }];
const outcome = { digest: "d", outputs: [], counters: { lines: 2 }, metrics: { recordsIn: 2 } };

function reports(...errors: readonly ErrorReport[]): TaskReports {
  const found = new TaskReports(job, stages, 0);
  for (const [index, error] of errors.entries())
    found.add({ stage: 0, task: 1, attempt: index + 1, error }, 5);
  return found;
}

describe("the reports of an engine's tasks", () => {
  it("add up, each task once, though it ran twice", () => {
    const all = reports();
    for (const task of [0, 1, 0]) all.add({ stage: 0, task, attempt: 1, outcome }, 5);
    expect(all.areAllDone).toBe(true);
    expect(all.error).toBeUndefined();
    expect(all.summary("running", null)).toMatchObject({
      counters: { lines: 4 },
      stages: [{ done: 2, recordsIn: 4, startedMs: 0, finishedMs: 5 }],
    });
  });

  it("take constant time each, however many tasks a stage has", () => {
    const all = new TaskReports(job, [{ ...stages[0]!, tasks: 2_000 }], 0);
    let looks = 0;
    for (let task = 0; task < 2_000; task++) {
      const report = { task, attempt: 1, outcome };
      all.add(Object.defineProperty(report, "stage", { get: () => 0 * looks++ }) as never, 5);
    }
    expect(all.areAllDone).toBe(true);
    expect(looks).toBeLessThan(10 * 2_000);
  });

  it("end the job when its tasks have together skipped more than it may", () => {
    const all = new TaskReports({ ...job, options: { ...job.options, skipBadRecords: 3 } }, stages, 0);
    const skipped = { count: 2, first: ["a record"] };
    all.add({ stage: 0, task: 0, attempt: 1, outcome: { ...outcome, skipped } }, 5);
    all.add({ stage: 0, task: 0, attempt: 2, outcome: { ...outcome, skipped } }, 5);
    expect(all.error).toBeUndefined();
    all.add({ stage: 0, task: 1, attempt: 1, outcome: { ...outcome, skipped } }, 5);
    expect(all.error).toMatchObject({ code: "SKIP_LIMIT_EXCEEDED", details: { max: 3, count: 4 } });
  });

  it("end the job when a task gives something else the second time", () => {
    const all = reports();
    all.add({ stage: 0, task: 0, attempt: 1, outcome }, 5);
    all.add({ stage: 0, task: 0, attempt: 2, outcome: { ...outcome, digest: "e" } }, 5);
    expect(all.error?.message).toContain("map.0 was run twice with different results");
  });

  it("end the job at once for an error that cannot pass, and otherwise when Spark gives up", () => {
    const error = (retry?: string): ErrorReport => ({
      code: "USER_CODE_FAILED",
      message: "no",
      ...(retry === undefined ? {} : { details: { retry } }),
    });
    expect(reports(error("never")).error?.message).toBe("no");
    expect(reports(error("once")).error).toBeUndefined();
    expect(reports(error("once"), error("once")).error?.message).toBe("no");
    expect(reports(error(), error()).error).toBeUndefined();
    expect(reports(error(), error()).lastError?.message).toBe("no");
  });
});
