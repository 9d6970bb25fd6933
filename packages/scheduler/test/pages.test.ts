/** A list that takes several messages or commands arrives whole, once and in order. */
import { describe, expect, it } from "vitest";
import { type Command, type PublishedFile, pageEnd, pagesOf, splitBatches } from "../src/index.js";
import { ReportBatch } from "../src/leader/report-batch.js";
import { resultsPerCommandMax } from "../src/limits.js";
import { Outbox } from "../src/messages/outbox.js";
import { plainBytes } from "../src/messages/pages.js";
import { Driver, splits } from "./driver.js";
import { spec } from "./specs.js";
import { after, finished, id, jobId, listed, submitted, tableOf, theJob, typesOf } from "./table-commands.js";

const range = (length: number): number[] => [...Array(length).keys()];

describe("a page", () => {
  it("counts texts, bytes, names and nested values", () => {
    expect(["abc", new Uint8Array(5), 7, null, [1, "a"], { ab: [1] }].map(plainBytes)).toEqual([
      7, 9, 4, 4, 13, 14,
    ]);
  });

  it("ends before the item that exceeds its size, but has at least one", () => {
    expect([7, 8, 11, 12, 99].map((bytes) => pageEnd(range(5), 1, bytes))).toEqual([2, 3, 3, 4, 5]);
    expect([pageEnd(range(5), 1, 0), pageEnd(range(5), 5, 8)]).toEqual([2, 5]);
  });

  it("has each item once, and an empty list has one page", () => {
    expect([0, 1, 4, 5].map((length) => pagesOf(range(length), 8))).toEqual([
      [[]],
      [[0]],
      [
        [0, 1],
        [2, 3],
      ],
      [[0, 1], [2, 3], [4]],
    ]);
  });
});

describe("the splits of a job", () => {
  it.each([1, 1_000, 1_001, 2_500])("are all in their batches, in order, if there are %i", (count) => {
    const batches = splitBatches(splits(count));
    expect([batches.length, batches.flat()]).toEqual([Math.ceil(count / 1_000), splits(count)]);
  });

  it("reach the table in order, and only the last command makes the tasks", () => {
    const driver = new Driver();
    driver.join("w1");
    driver.submit(spec(2_001, 1));
    const plans = driver.log.filter((command) => command.type === "jobPlanned");
    expect(plans.map(({ from, isLast }) => [from, isLast])).toEqual([
      [0, false],
      [1_000, false],
      [2_000, true],
    ]);
    expect(driver.job().splits).toEqual(splits(2_001));
  });

  it("ignore a command that is repeated, skips some, or comes too late, and restart with a new listing", () => {
    const all = splits(9);
    const part = (from: number, end: number, isLast = false): Command =>
      listed({ from, splits: all.slice(from, end), isLast });
    const table = after(
      submitted(spec(1, 1)),
      part(0, 3),
      part(0, 2),
      part(2, 4),
      part(2, 4),
      part(5, 9, true),
    );
    expect([theJob(table).isPlanned, theJob(table).splits]).toEqual([false, all.slice(0, 4)]);
    after(table, part(4, 6, true), part(6, 9, true), part(0, 1, true));
    expect([theJob(table).stages[0]!.tasks, theJob(table).splits]).toEqual([6, all.slice(0, 6)]);
  });
});

describe("the files of a vote", () => {
  const files = range(9_000).map(
    (n): PublishedFile => ({ name: `${n}`, bytes: n, records: 1, sha256: "a".repeat(64) }),
  );
  const common = { type: "participantPrepared", jobId, participant: 0, atMs: 41 } as const;
  const part = (from: number, end: number): Command => ({
    ...common,
    from,
    files: files.slice(from, end),
    hasMore: true,
  });
  const last = (from: number, end: number): Command => ({ ...common, from, files: files.slice(from, end) });

  it("count only with their last command, and ignore one that is repeated or skips some", () => {
    const table = after(tableOf(1, 0), finished(0, 0), { type: "jobPrepareBegan", jobId, atMs: 40 });
    const decide: Command = { type: "jobCommitDecided", jobId, atMs: 42 };
    const commands = [
      part(0, 3),
      part(0, 2),
      part(2, 4),
      part(2, 4),
      last(5, 9),
      decide,
      last(4, 6),
      last(0, 1),
    ];
    expect(commands.map((command) => typesOf(table.apply(command)).join())).toEqual([
      ...Array(3).fill("filesListed"),
      ...Array(3).fill(""),
      "participantChanged",
      "",
    ]);
    expect(theJob(table).participants).toEqual([{ state: "prepared", files: files.slice(0, 6) }]);
  });

  it("are logged page by page, and its warnings with the last", () => {
    const warnings = [{ code: "COMMIT_REPORT", text: "note" }];
    const driver = new Driver({ step: () => ({ manifest: { out: "/out", files }, warnings }) });
    driver.join("w1");
    driver.submit(spec(1, 0, { out: "/out" }));
    driver.finishAll();
    const votes = driver.log.filter((command) => command.type === "participantPrepared");
    expect(votes.map((vote) => vote.hasMore ?? vote.warnings)).toEqual([true, true, true, warnings]);
    expect(driver.job().manifest!.files).toEqual(files);
  });
});

describe("the reports of attempts", () => {
  const result = { outputs: [], counters: {}, metrics: {} };
  function flushed(batch: ReportBatch, pageBytes: number): Command[] {
    const outbox = Object.assign(new Outbox(), { pageBytes });
    batch.flush(1, outbox);
    return outbox.drain().flatMap((effect) => (effect.type === "propose" ? effect.command : []));
  }

  it.each([100, 1e9])("log each result once, one entry at a time, with pages of %i bytes", (pageBytes) => {
    const [batch, tasks, logged] = [new ReportBatch(), range(resultsPerCommandMax + 1), [] as number[]];
    for (const task of tasks)
      batch.addResult({ attempt: id(0, task), workerId: "w1", inputsVersion: 0, result });
    for (let [command] = flushed(batch, pageBytes); command?.type === "tasksFinished";) {
      expect(command.results.length).toBeLessThanOrEqual(pageBytes === 100 ? 4 : resultsPerCommandMax);
      logged.push(...command.results.map(({ attempt }) => attempt.task));
      batch.noteDecided(finished(1, 0));
      expect(flushed(batch, pageBytes)).toEqual([]);
      batch.noteDecided(command);
      [command] = flushed(batch, pageBytes);
    }
    expect(logged).toEqual(tasks);
  });

  it("log each failure once", () => {
    const [batch, error] = [new ReportBatch(), { code: "CONNECTION_LOST", message: "gone" } as const];
    const failures = range(3).map((task) => ({
      attempt: id(0, task),
      workerId: "w1",
      kind: "lost" as const,
      error,
    }));
    for (const failure of failures) batch.addFailure(failure);
    expect(flushed(batch, 1)).toMatchObject(failures.map((failure) => ({ failures: [failure] })));
    expect(flushed(batch, 1)).toEqual([]);
  });
});
