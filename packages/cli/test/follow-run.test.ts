import type { JobEvent, JobLogEntry, JobRun, JobSummary } from "fanfold";
import { expect, it } from "vitest";
import { followRun } from "../src/running/follow-run.js";

const running = { state: "running", stages: [] } as unknown as JobSummary;

function failed(task: number, message: string): JobEvent {
  const attempt = { jobId: "j1", stage: 0, task, attempt: 1, epoch: 1 };
  const source = "failure" as const;
  const entry: JobLogEntry = {
    attempt,
    atMs: 0,
    level: "error",
    source,
    workerId: "w1",
    sequence: task,
    message: `attempt failed: ${message}`,
  };
  return { type: "logged", entry };
}

/** What is printed of these events until the job fails with `message`. */
async function printed(
  events: readonly JobEvent[],
  message: string,
  nowMs: () => number = () => 0,
): Promise<string[]> {
  const lines: string[] = [];
  const run = {
    job: running,
    events: async function* () {
      yield* events;
    },
    result: () => Promise.reject(new Error(message)),
  } as unknown as JobRun;
  const display = { show: () => undefined, print: (line: string) => lines.push(line), end: () => undefined };
  await expect(followRun(run, display, nowMs)).rejects.toThrow(message);
  return lines;
}

it("tells the failure that ends a job once, and those before it when they happen", async () => {
  const progressed: JobEvent = { type: "progressed", job: running };
  const events = [failed(1, "the disk is full"), progressed, failed(2, "in.gz is cut short")];
  expect(await printed(events, "map task 2 failed: in.gz is cut short")).toEqual([
    "[0.1#1 error] attempt failed: the disk is full",
  ]);
  expect(await printed([failed(1, "no memory"), failed(2, "no disk")], "the job was cancelled")).toHaveLength(
    2,
  );
});

it("tells a failure that comes again when it is tried again once", async () => {
  const progressed: JobEvent = { type: "progressed", job: running };
  const events = [failed(1, "no price"), progressed, failed(1, "no price")];
  expect(await printed(events, "map task 1 failed 2 times: no price")).toEqual([]);
});

it("tells a failure after a while when the job goes on", async () => {
  const progressed: JobEvent = { type: "progressed", job: running };
  let seconds = 0;
  const nowMs = (): number => 1_000 * seconds++;
  const events = [failed(1, "no price"), ...Array.from({ length: 10 }, () => progressed)];
  expect(await printed(events, "map task 1 failed 2 times: no price", nowMs)).toHaveLength(1);
});
