import type { JobResult } from "fanfold";
import { expect, it } from "vitest";
import { resultText } from "../src/display/result-report.js";

it("counts the files of the output folder without those of further folders", () => {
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
  expect(resultText(result)).toContain("output: /data/out (1 file)");
});
