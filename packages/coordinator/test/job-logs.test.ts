import type { JobLogEntry } from "@fanfold/protocol";
import { type Command, JobTable } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { spec } from "../../scheduler/test/specs.js";
import { JobLogs } from "../src/view/job-logs.js";

const attempt = { jobId: "j", stage: 0, task: 0, attempt: 1, epoch: 1 };
const lines = Array.from(
  { length: 1_000 },
  (_, n): JobLogEntry => ({
    attempt,
    workerId: "w",
    sequence: n,
    atMs: n,
    level: "info",
    source: "stdout",
    message: `line ${n}`,
  }),
);

it("stores the last lines of a failed job, also those that arrive late, and shows none twice", () => {
  const table = new JobTable();
  const proposed: unknown[] = [];
  const propose = (command: Command): void => void proposed.push(table.apply(command));
  const logs = new JobLogs({ table, propose });
  table.apply({ type: "jobSubmitted", jobId: "j", atMs: 1, spec: spec(1, 0) });
  logs.add(lines.slice(0, -1));
  logs.keepFailed(2);
  table.apply({ type: "jobFailed", jobId: "j", atMs: 3, error: { code: "JOB_FAILED", message: "boom" } });
  logs.keepFailed(4);
  const before = table.checksum();
  logs.add(lines);
  logs.keepFailed(5);
  logs.termEnded();
  logs.keepFailed(6);
  expect([proposed.length, logs.of("j")]).toEqual([2, lines]);
  expect(table.checksum()).not.toBe(before);
  const kept = new JobLogs({ table: JobTable.fromSnapshot(table.toSnapshot()), propose }).of("j");
  expect(kept).toEqual(lines.slice(-kept.length));
  expect(kept.length).toBeLessThan(200);
});
