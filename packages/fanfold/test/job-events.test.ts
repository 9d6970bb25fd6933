import type { JobLogEntry } from "@fanfold/protocol";
import { describe, expect, it } from "vitest";
import type { JobEvent } from "../src/client/job-events.js";
import { JobEvents, linesKeptLeast } from "../src/client/job-events.js";

const attempt = { jobId: "j1", stage: 0, task: 0, attempt: 1, epoch: 1 };

function line(n: number, leftOut?: number): JobEvent {
  const entry: JobLogEntry = {
    attempt,
    workerId: "w1",
    sequence: n,
    atMs: n,
    level: "info",
    source: "stdout",
    message: `line ${n}`,
    ...(leftOut === undefined ? {} : { leftOut }),
  };
  return { type: "logged", entry };
}

function told(read: () => JobEvent | undefined): string[] {
  const texts: string[] = [];
  for (let event = read(); event !== undefined; event = read())
    texts.push(event.type === "logged" ? event.entry.message : event.type);
  return texts;
}

describe("events of a job", () => {
  it("reach a reader who keeps up, all of them", () => {
    const events = new JobEvents();
    const read = events.reader();
    let count = 0;
    for (let n = 0; n < 3 * linesKeptLeast; n += 1) {
      events.push(line(n));
      if (n % 100 === 99) count += told(read).length;
    }
    expect(count).toBe(3 * linesKeptLeast);
  });

  it("are the latest lines for one who comes late, and how many came before", () => {
    const events = new JobEvents();
    events.push({ type: "linkLost", reason: "test" });
    for (let n = 0; n <= 2 * linesKeptLeast + 5; n += 1) events.push(line(n));
    const texts = told(events.reader());
    expect(texts.slice(0, 3)).toEqual(["linkLost", "… 10,001 lines left out …", "line 10001"]);
    expect(texts).toHaveLength(2 + linesKeptLeast + 5);
    expect(texts.at(-1)).toBe(`line ${2 * linesKeptLeast + 5}`);
  });

  it("count what others have left out already, for one who stopped to read", () => {
    const events = new JobEvents();
    const read = events.reader();
    events.push(line(0));
    expect(told(read)).toEqual(["line 0"]);
    events.push(line(1, 50));
    for (let n = 2; n <= 2 * linesKeptLeast + 1; n += 1) events.push(line(n));
    expect(told(read).slice(0, 2)).toEqual(["… 10,049 lines left out …", "line 10001"]);
  });
});
