import { describe, expect, it } from "vitest";
import { assignmentOf, publicationOf } from "../src/attempts/assignment.js";
import type { AttemptId, JobSource, JobSpec, JobTable, SpecOptions, TaskResult } from "../src/index.js";
import { placesOf } from "../src/leader/storage-checks.js";
import { clusterOf, withJob } from "./clusters.js";
import { type Driver, splits } from "./driver.js";
import { digest, specOf } from "./plans.js";
import { deltaTables, spec, stepsOf, withStage } from "./specs.js";
import { after, decision, failure, finished, id, jobId, planned, resume, theJob } from "./table-commands.js";

const plain = spec(1, 0, { out: "/out" });
const code = { bundle: plain.bundle, jobName: "count", params: plain.params };
const folders = [{ output: "errors", out: "/errors" }];
const incremental = { incremental: true, cacheDir: "/cache" };

describe("the order to list an input", () => {
  const orderOf = (more: Partial<JobSpec>, options: Partial<SpecOptions> = {}) =>
    withJob(clusterOf(2, 3), { ...plain, ...more, options: { ...plain.options, ...options } }).effectsOf(
      "listInputs",
    )[0]!;

  it("names the inputs and outputs, and the cache only for an incremental job", () => {
    const usual = {
      type: "listInputs",
      workerId: "w1",
      jobId,
      sources: [{ inputs: ["1"], reader: plain.reader }],
      keepsNumbers: false,
      out: "/out",
      folders: [],
      force: false,
      mark: "1-1",
    };
    expect(orderOf({}, { cacheDir: "/cache" })).toEqual(usual);
    expect(orderOf({ folders, sinks: ["audit"] }, incremental)).toEqual({
      ...usual,
      folders: ["/errors"],
      cache: { dir: "/cache", jobName: "count", combinedInputs: [], slots: 6 },
    });
  });

  it("names the code if a source or a sink needs it", () => {
    const sources: JobSource[] = [plain, { inputs: [], reader: { kind: "source", name: "db" } }];
    expect(orderOf({ sources }).code).toEqual({ ...code, skipsSinks: true });
    expect(orderOf({ sources, checksSinks: true }).code).toEqual(code);
    expect(orderOf({ checksSinks: true }, { sampleBytes: [1] }).code).toEqual({ ...code, skipsSinks: true });
  });
});

describe("an assignment", () => {
  const orderOf = (table: JobTable, stage: number) =>
    assignmentOf(theJob(table), theJob(table).stages[stage]!, id(stage, 0, 9));

  it("has no optional field for a plain task, and the slack while the cluster is overloaded", () => {
    const driver = withJob(clusterOf(1), plain);
    expect(driver.running()).toStrictEqual([
      {
        ...code,
        attempt: id(0, 0),
        kind: "map",
        options: plain.options,
        out: "/out",
        partitions: 0,
        inputsVersion: 0,
        stallTimeoutMs: 600_000,
        split: splits(1)[0],
      },
    ]);
    driver.send({ type: "tick", nowMs: driver.nowMs, slackMs: 5 });
    driver.fail(driver.running()[0]!);
    expect(driver.running()).toMatchObject([{ slackMs: 5 }]);
  });

  it("has the job's folders, its timeout, the version of a resume, and the skips before a table", () => {
    const options = { keepMs: 1, stallTimeoutMs: 5, skipBadRecords: 1, tables: deltaTables() };
    const table = after(
      planned(spec(1, 1, { out: "/out", folders, options }), 1, 1),
      finished(0, 0, { result: { skipped: { count: 1, first: [] } } }),
      failure,
      resume,
    );
    expect(orderOf(table, 1)).toMatchObject({
      folders,
      stallTimeoutMs: 5,
      firstVersion: 1,
      options: { ...options, skipped: { records: 1 } },
    });
    expect(placesOf(theJob(table)).tables).toEqual(options.tables);
  });

  it("names the earlier winner of an async step, whose calls must be reused", () => {
    const table = planned(withStage(spec(1, 1), 0, { makesCalls: true }), 1, 1);
    expect([
      orderOf(table, 0).winner,
      orderOf(after(table, finished(0, 0)), 0).winner,
      orderOf(after(table, finished(1, 0)), 1).winner,
    ]).toEqual([undefined, id(0, 0), undefined]);
  });

  it("says whether a pipeline can fall back", () => {
    const { stages } = plain.plan;
    const pipelineOf = (more = {}) => orderOf(planned(specOf({ digest, stages, ...more }), 3, 0), 0).pipeline;
    const usual = { stage: stages[0], tasks: 3, digest, planning: {} };
    expect([pipelineOf(), pipelineOf({ fallback: stages })]).toEqual([
      usual,
      { ...usual, canFallBack: true },
    ]);
  });
});

describe("the order to publish", () => {
  const file = (name: string) => ({ name, path: `/${name}`, bytes: 1, records: 1, sha256: "" });
  const winner = (name: string) => ({ attempt: id(0, 0), kind: "map", isSink: true, outputs: [file(name)] });
  const usual = {
    ...code,
    type: "publishOutput",
    workerId: "w1",
    jobId,
    step: "commit",
    participant: 0,
    kind: "folder",
    name: "out",
    out: "/out",
    main: "/out",
    others: [],
    force: false,
    collectRecords: false,
    createdMs: 40,
    inFolders: false,
    winners: [winner("part")],
    counters: {},
  };
  const jobOf = (given: JobSpec, result: Partial<TaskResult>) =>
    theJob(after(planned(given, 1, 1), finished(0, 0, { result }), ...decision()));

  it("has no optional field for a plain job, and no files for an abort", () => {
    const job = jobOf(plain, { outputs: [file("part")] });
    expect([
      publicationOf(job, "w1", "commit", 0),
      publicationOf(job, "w1", "abort", 0).winners,
    ]).toStrictEqual([usual, []]);
  });

  it("gives each folder and sink only its own files and duties", () => {
    const options = { ...incremental, collectRecords: true, skipBadRecords: 1 };
    const given = withStage(spec(1, 0, { out: "/out", folders, sinks: ["audit"], options }), 0, {
      steps: stepsOf("out", "errors", "audit", "_merge.out"),
    });
    const job = jobOf(
      { ...given, plan: { ...given.plan, digest } },
      { outputs: ["out", "errors"].map(file), skipped: { count: 1, first: [] } },
    );
    const all = { ...usual, inFolders: true, hasSinks: true, replacesOwn: true };
    expect([0, 1, 2].map((index) => publicationOf(job, "w1", "commit", index))).toEqual([
      {
        ...all,
        winners: [winner("out")],
        others: ["/errors"],
        cacheDir: "/cache",
        collectRecords: true,
        outputNames: ["out"],
      },
      { ...all, winners: [winner("errors")], participant: 1, name: "errors", out: "/errors" },
      {
        ...all,
        winners: [],
        participant: 2,
        kind: "sink",
        name: "audit",
        out: null,
        skipped: { records: 1, files: 0 },
      },
    ]);
  });

  it.each([{ force: true }, { mode: "append" }] as const)(
    "does not limit an incremental job with %j to its own output",
    (more) => {
      expect(
        publicationOf(jobOf(spec(1, 0, { options: { ...incremental, ...more } }), {}), "w1", "commit", 0)
          .replacesOwn,
      ).toBeUndefined();
    },
  );

  it("has the named outputs of a map stage, but not those of a sample", () => {
    const winnersOf = (isSort: boolean) =>
      publicationOf(jobOf(spec(1, 1, { isSort }), { outputs: [file("side")] }), "w1", "commit", 0).winners;
    expect([winnersOf(false), winnersOf(true)]).toEqual([[{ ...winner("side"), isSink: false }], []]);
  });
});

describe("a lease for calls", () => {
  function leaseOf(driver: Driver, attempt: AttemptId, workerId = "w1"): number | undefined {
    const request = {
      sequence: 1,
      concurrency: 4,
      using: 0,
      held: 0,
      wanted: 4,
      costs: [],
      pauseMs: 0,
      busyMs: 0,
    };
    return driver.effectsOf(
      "leaseCalls",
      driver.send({ type: "callsRequested", workerId, attempt, request }),
    )[0]?.lease.concurrency;
  }

  it("shares the step's limit among the attempts that run, and goes to no other", () => {
    const driver = withJob(clusterOf(1, 2, { isLogManual: true }), spec(2, 0));
    const [first, second] = [id(0, 0), id(0, 1)];
    expect([first, second, first, second].map((attempt) => leaseOf(driver, attempt))).toEqual([4, 0, 2, 2]);
    driver.finish(driver.running().find(({ attempt }) => attempt.task === 0)!);
    driver.tick(2_001);
    expect([
      leaseOf(driver, first),
      leaseOf(driver, id(0, 1, 9)),
      leaseOf(driver, second, "w2"),
      leaseOf(driver, second),
    ]).toEqual([undefined, undefined, undefined, 4]);
  });

  it.each([
    [1, [0, 0, 4]],
    [2, [0, 0, 0]],
  ])(
    "of a new leader is empty until the old ones have expired and all of %i workers are back",
    (workers, expected) => {
      const driver = withJob(clusterOf(workers), plain);
      driver.changeLeader();
      driver.join("w1");
      const leases = [0, 2_499, 1].map((ms) => {
        driver.tick(ms);
        return leaseOf(driver, id(0, 0));
      });
      expect(leases).toEqual(expected);
    },
  );
});
