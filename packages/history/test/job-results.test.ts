import type { JobSummary } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { jobDoubts, jobResult } from "../src/index.js";

const jobWith = (more: Partial<JobSummary>): JobSummary =>
  ({ state: "succeeded", skippedRecords: 0, counters: {}, ...more }) as JobSummary;

it.each<[Partial<JobSummary>, string]>([
  [{ skippedRecords: 1_200 }, "skipped 1,200 records"],
  [{ skippedFiles: 1 }, "skipped 1 file"],
  [{ counters: { "check a: rows": 9, "check a: broken rules": 2 } }, "1 broken check"],
  [{ warningCodes: ["WORK_WASTED", "DATE_AMBIGUOUS", "DATE_AMBIGUOUS"] }, "DATE_AMBIGUOUS"],
])("marks a success with %j", (more, doubt) => {
  expect([jobResult(jobWith(more)), ...jobDoubts(jobWith(more))]).toEqual(["warned", doubt]);
  expect(jobResult(jobWith({ ...more, state: "failed" }))).toBe("failed");
});

it("does not mark a success with advice, or with a check that has passed", () => {
  const counters = { "check a: rows": 9, "check a: broken rules": 0 };
  expect(jobResult(jobWith({ counters, warningCodes: ["WORK_WASTED"] }))).toBe("succeeded");
});
