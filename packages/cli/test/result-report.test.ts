import type { JobResult } from "fanfold";
import { expect, it } from "vitest";
import { resultText } from "../src/display/result-report.js";

const names = ["part-00000.tsv", "/data/bad/bad-00000.jsonl", "s3://bucket/long/long-00000.jsonl"];
const result: JobResult = {
  jobId: "j1",
  name: "words",
  out: "/data/out",
  files: names.map((name) => ({ name, bytes: 1, records: 1, sha256: "" })),
  warnings: [],
  counters: {},
  skippedRecords: 0,
  stages: [],
  times: { submittedMs: 0, plannedMs: 1, committedMs: 2, finishedMs: 3 },
};

it("counts the files of the output folder without those of further folders", () => {
  expect(resultText(result)).toContain("output: /data/out (1 file)");
});

it("gives each check a line with its verdict, apart from the job's own counters", () => {
  const counters = {
    "check ids: rows": 5,
    "check ids: unique id": 0,
    "check ids: broken rules": 0,
    "check prices: rows": 5,
    "check prices: positive": 2,
    "check prices: broken rules": 1,
    "check later: rows": 3,
  };
  expect(
    resultText({ ...result, counters })
      .split("\n")
      .slice(1, 4),
  ).toEqual([
    "check ids: passed on 5 rows",
    'check prices: warned on 5 rows; 2 failed "positive"',
    "counters: check later: rows 3",
  ]);
});
