import { describe, expect, it } from "vitest";
import { JobRun } from "../src/attempts/job-run.js";
import { StageRates } from "../src/attempts/stage-rates.js";
import {
  assertRetriable,
  type Command,
  describeJob,
  describeRuns,
  heavyKeyMetric,
  heavyPartitionMetric,
  type JobSummary,
  type JobTable,
  keySkewOf,
  ranMetric,
  reuseOf,
  stepAfterFailure,
  taskReuse,
} from "../src/index.js";
import { Driver } from "./driver.js";
import { loadOf, spec, withStage } from "./specs.js";
import {
  after,
  cancel,
  decision,
  failure,
  finished,
  jobId,
  listed,
  lost,
  outcome,
  pause,
  publication,
  resume,
  submitted,
  tableOf,
  theJob,
} from "./table-commands.js";

const summaryOf = (table: JobTable): JobSummary => describeJob(theJob(table));

describe("a job's summary", () => {
  it("has no optional field for a plain job", () => {
    expect(summaryOf(tableOf(2, 0))).toStrictEqual({
      id: jobId,
      name: "count",
      state: "running",
      commit: null,
      out: null,
      skippedRecords: 0,
      counters: {},
      outputs: [],
      manifest: null,
      error: null,
      times: { submittedMs: 1, plannedMs: 2, committedMs: null, finishedMs: null },
      stages: [
        {
          id: 0,
          kind: "map",
          tasks: 2,
          done: 0,
          share: 0,
          running: 0,
          failed: 0,
          lost: 0,
          remade: 0,
          backups: 0,
          backupsWon: 0,
          slowWorkers: [],
          recordsIn: 0,
          bytesIn: 0,
          recordsOut: 0,
          bytesOut: 0,
          recordsInPerSecond: 0,
          bytesInPerSecond: 0,
          metrics: {},
          startedMs: 2,
          finishedMs: null,
        },
      ],
    });
  });

  it("names the owner, the schedule, the load, the rollbacks and the steps", () => {
    const about = { owner: "ann", schedule: { name: "n", dueMs: 5 } };
    const named = withStage(spec(1, 1), 0, { name: "read", within: [{ name: "parse", step: 1 }] });
    const table = after(submitted({ ...named, ...about }), listed({ basis: loadOf(3) }));
    theJob(table).rollbacks = [0, 0];
    theJob(table).stages[1]!.cut({ pieces: [3], hasPieceFiles: false, isCoalesced: false });
    expect(summaryOf(table)).toMatchObject({
      ...about,
      load: { files: 3 },
      rollbacks: 2,
      stages: [
        { name: "read", within: ["parse"] },
        { tasks: 3, pieces: [3] },
      ],
    });
  });

  it("names who has paused or cancelled the job, until it is resumed", () => {
    const table = tableOf(1, 0);
    const commands = [
      { ...pause, by: "ann" },
      { ...resume, by: "bob" },
      { ...cancel, by: "eve" },
    ];
    expect(commands.map((command) => summaryOf(after(table, command)).stoppedBy)).toEqual([
      "ann",
      undefined,
      "eve",
    ]);
  });

  it("lists the warnings of the client and of the run, without the ignored ones", () => {
    const given = { ...spec(1, 0, { options: { ignoreWarnings: ["WORK_WASTED"] } }), warnings: ["early"] };
    const warnings = [
      { code: "WORK_WASTED", text: "ignored" },
      { code: "INPUT_EMPTY", text: "late" },
    ];
    expect(summaryOf(after(submitted(given), listed({ warnings })))).toMatchObject({
      warnings: ["early", "late"],
      warningCodes: ["UNCLASSIFIED", "INPUT_EMPTY"],
    });
  });

  it.each([
    [2, [2, 42, 44, 10]],
    [100, [100, 100, 100, 100]],
    [0, [1, 42, 44, 10]],
  ])("keeps its times in order if the plan was logged at %i", (atMs, expected) => {
    const { times, stages, manifest } = summaryOf(
      after(submitted(spec(1, 0)), listed({ atMs }), finished(0, 0), ...publication()),
    );
    expect([times.plannedMs, times.committedMs, times.finishedMs, stages[0]!.finishedMs]).toEqual(expected);
    expect(manifest).toEqual({ out: null, files: [] });
  });

  it("says until when a failed job can be resumed", () => {
    const { keptUntilMs, error } = summaryOf(after(tableOf(1, 0, { keepMs: 1_000 }), failure));
    expect([keptUntilMs, error]).toEqual([1_060, outcome]);
  });

  it("counts lost outputs also after their recomputation, and as done once the commit begins", () => {
    const table = after(
      tableOf(2, 1),
      finished(0, 0),
      finished(0, 1),
      lost("w1", [0, 1]),
      finished(0, 0, { attempt: 2 }),
    );
    expect(summaryOf(table).stages[0]).toMatchObject({ done: 1, remade: 1, outputsLost: 2, backupsWon: 0 });
    expect(summaryOf(after(table, finished(1, 0), ...decision())).stages[0]).toMatchObject({
      done: 2,
      share: 1,
    });
  });

  it("shows no tasks and no progress for a skipped or empty stage", () => {
    const table = tableOf(0, 2);
    theJob(table).stages[1]!.isSkipped = true;
    expect(summaryOf(table).stages).toMatchObject([
      { tasks: 0, share: 0 },
      { tasks: 0, share: 0, isSkipped: true },
    ]);
  });

  it.each([
    ["DISK_FULL", 0, 200],
    ["DISK_FULL", 5, undefined],
    ["OUTPUT_UNWRITABLE", 0, undefined],
  ] as const)("estimates the output's size after %s in stage %i as %s", (code, stageId, bytes) => {
    const error = { code, message: "", details: { use: "output", stageId } };
    const table = after(tableOf(2, 0), finished(0, 0, { result: { metrics: { bytesOut: 100 } } }), {
      ...failure,
      error,
    });
    expect(summaryOf(table).error?.details?.["neededBytes"]).toBe(bytes);
  });

  it.each([
    [3_000, 0, undefined],
    [3_001, 0, true],
    [8_000, 4_000, undefined],
    [8_001, 4_000, true],
  ])(
    "says whether a map that awaits for %i ms and works for %i ms mostly waits",
    (awaitMs, activeMs, expected) => {
      const table = after(tableOf(2, 0), finished(0, 0, { result: { metrics: { awaitMs, activeMs } } }));
      expect(summaryOf(table).stages[0]!.mostlyWaits).toBe(expected);
    },
  );

  it("adds the calls and rows of running attempts to those of finished ones", () => {
    const driver = new Driver();
    driver.join("w1", 3);
    driver.submit(withStage(spec(3, 0), 0, { makesCalls: true }));
    const metrics = { called: 5, cached: 3, retried: 1, recordsOut: 7, bytesOut: 70 };
    driver.finish(driver.running()[0]!, { metrics });
    const progress = [{ attempt: driver.running()[0]!.attempt, metrics }];
    for (let beats = 0; beats < 2; beats++) driver.send({ type: "heartbeat", workerId: "w1", progress });
    expect(driver.scheduler.describeJob(jobId)!.stages[0]).toMatchObject({
      calls: { called: 10, cached: 6, retried: 2 },
      recordsOut: 14,
      bytesOut: 140,
      share: 1 / 3,
    });
  });

  it("names the eight slowest workers of a stage until it is done", () => {
    const table = tableOf(1, 0);
    const { job, stages } = new JobRun(theJob(table), false);
    stages[0]!.slowWorkers = new Map(
      [3, 2, 9, 4, 5, 10, 6, 7, 8].map((slowness) => [`w${slowness}`, slowness]),
    );
    const named = () => describeJob(job, stages).stages[0]!.slowWorkers.map(({ slowness }) => slowness);
    expect(named()).toEqual([10, 9, 8, 7, 6, 5, 4, 3]);
    table.apply(finished(0, 0));
    expect(named()).toEqual([]);
  });
});

it("throughput is sampled at most twice a second, smoothed over three, and never negative", () => {
  const rates = new StageRates();
  const sampled = (nowMs: number, records: number): number[] => {
    rates.sample(nowMs, records, 10 * records);
    return [rates.recordsInPerSecond, rates.bytesInPerSecond];
  };
  const near = (rate: number) => [expect.closeTo(rate), expect.closeTo(10 * rate)];
  expect([sampled(1_000, 100), sampled(1_499, 150)]).toEqual([near(0), near(0)]);
  const rate = 200 * (1 - Math.exp(-0.5 / 3));
  expect([sampled(1_500, 200), sampled(4_500, 50)]).toEqual([near(rate), near(rate / Math.E)]);
});

describe("a stage's metrics", () => {
  it("tell how many tasks were reused, and why the others ran", () => {
    expect(reuseOf({ recordsIn: 4, reused: 0 })).toBeUndefined();
    expect(reuseOf({ reused: 2, "ran: new": 1, "ran: changed": 0, recordsIn: 4 })).toEqual({
      reused: 2,
      ran: { new: 1 },
    });
    expect(
      taskReuse(0, [
        ["clock, in a", 1],
        ["clock, in a", 2],
        ["clock", 4],
      ]),
    ).toEqual({ reused: 0, ran: { clock: 7 }, ranInDetail: { "clock, in a": 3, clock: 4 } });
  });

  it("are limited to 64 names, apart from those of reuse", () => {
    const many = Object.fromEntries(Array.from({ length: 70 }, (_, n) => [`m${n}`, 1]));
    const table = after(
      tableOf(3, 0),
      finished(0, 0, { result: { metrics: { ...many, [ranMetric("new")]: 1 } } }),
    );
    for (const task of [1, 2])
      expect(table.apply(finished(0, task, { result: { metrics: { reused: 1 } } }))[0]).toMatchObject({
        isReused: true,
      });
    const { metrics, incremental } = summaryOf(table).stages[0]!;
    expect([Object.keys(metrics).length, incremental]).toEqual([66, { reused: 2, ran: { new: 1 } }]);
  });

  it("give the heavy keys with their share of the partition, heaviest first", () => {
    const metrics = {
      [heavyPartitionMetric(12)]: 100,
      [heavyKeyMetric(12, "a b\nc")]: 25,
      [heavyKeyMetric(12, "all")]: 120,
      [heavyKeyMetric(12, "taken out")]: 0,
      [heavyPartitionMetric(1)]: 0,
      [heavyKeyMetric(1, "of an empty partition")]: 5,
      [heavyKeyMetric(2, "without a total")]: 5,
      "no heavyKey 12 x": 5,
    };
    expect(keySkewOf(metrics)).toEqual([
      { partition: 12, key: "all", share: 1 },
      { partition: 12, key: "a b\nc", share: 0.25 },
    ]);
  });
});

describe("a retry", () => {
  const retryOf =
    (...commands: Command[]) =>
    () =>
      assertRetriable(summaryOf(after(tableOf(1, 0), ...commands)));

  it("is allowed only for a job that has failed or was cancelled", () => {
    expect(retryOf(cancel)).not.toThrow();
    expect(retryOf()).toThrow(
      expect.objectContaining({
        code: "USAGE",
        message: "Job job-1 is still running. Wait for it to end, or cancel it: fanfold cancel job-1",
      }),
    );
    expect(retryOf(finished(0, 0), ...publication())).toThrow(
      "has succeeded; only failed and cancelled jobs",
    );
    expect(retryOf(finished(0, 0), ...decision(), failure)).toThrow("failed during its commit");
  });

  it("is advised unless the job can be resumed", () => {
    const adviceAfter = (command: Command) =>
      stepAfterFailure(summaryOf(after(tableOf(1, 0, { keepMs: 1 }), command)));
    expect(adviceAfter(cancel)).toBe("run it again: fanfold retry job-1");
    expect(adviceAfter(failure)).toBe("continue from that step: fanfold resume job-1");
  });
});

describe("the runs of a schedule", () => {
  const run = {
    ...spec(1, 0, { options: { skipBadFiles: 1, skipBadRecords: 2 } }),
    schedule: { name: "n", dueMs: 7 },
  };

  it("count what was published, without the files of skipped records", () => {
    const file = { bytes: 1, sha256: "" };
    const files = [
      { ...file, name: "a", records: 2 },
      { ...file, name: "b/*", records: 30, count: 3 },
      { ...file, name: "_skipped/a", records: 9 },
    ];
    const result = {
      skipped: { count: 3, files: 1, paths: ["/bad"], first: [] },
      counters: { "check ids: rows": 4 },
    };
    const table = after(
      submitted(run),
      listed({ basis: loadOf(5) }),
      finished(0, 0, { result }),
      ...publication({ manifest: { out: "/out", files } }),
    );
    expect(describeRuns("n", table)).toEqual([
      {
        jobId,
        state: "succeeded",
        dueMs: 7,
        durationMs: 43,
        newFiles: 5,
        rows: 32,
        files: 4,
        skippedRecords: 2,
        skippedFiles: 1,
        skippedPaths: ["/bad"],
        checks: [{ name: "ids", rows: 4, brokenRules: 0, rules: [] }],
        messages: [],
      },
    ]);
  });

  it("show the error, then the warnings, shortened", () => {
    const table = submitted({ ...run, warnings: ["w".repeat(2_001)] });
    expect(describeRuns("n", table)).toMatchObject([{ durationMs: null, newFiles: null }]);
    expect(describeRuns("n", after(table, failure))[0]!.messages).toEqual([
      "USER_CODE_FAILED: boom",
      "w".repeat(2_000),
    ]);
  });

  it("are the latest hundred, newest first", () => {
    const table = submitted(spec(1, 0));
    for (let n = 0; n <= 100; n++)
      after(
        table,
        { type: "jobSubmitted", jobId: `r${n}`, spec: run, atMs: n },
        { ...cancel, jobId: `r${n}` },
      );
    const ids = describeRuns("n", table).map((each) => each.jobId);
    expect([ids.length, ids[0], ids.at(-1), describeRuns("other", table)]).toEqual([100, "r100", "r1", []]);
  });
});
