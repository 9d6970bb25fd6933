import { expect, it } from "vitest";
import { checkResults } from "../src/table/check-results.js";
import { JobRecord } from "../src/table/job-record.js";
import { noNotices, noteOutcome } from "../src/table/notice-box.js";
import { spec } from "./specs.js";

const counters = Object.entries({
  "check a: rows": 9,
  "check a: b: rows": 5,
  "check a: b: has: id": 2,
  "check a: b: broken rules": 1,
  "check ins": 3,
});

it("reads checks from counters, also if their names and rules contain colons", () => {
  expect(checkResults(new Map(counters))).toEqual([
    { name: "a", rows: 9, brokenRules: 0, rules: [] },
    { name: "a: b", rows: 5, brokenRules: 1, rules: [{ rule: "has: id", failedRows: 2 }] },
  ]);
});

it("notifies of a check that has warned only on request", () => {
  const job = new JobRecord("j", undefined, spec(1, 0), 1);
  for (const [name, count] of counters) job.counters.set(name, count);
  const box = { ...noNotices, isOn: true };
  expect(noteOutcome(box, job, 2).pending).toEqual([]);
  expect(noteOutcome({ ...box, topics: ["warned"] }, job, 2).pending).toMatchObject([
    { warnings: { checks: ["a: b"] } },
  ]);
});
