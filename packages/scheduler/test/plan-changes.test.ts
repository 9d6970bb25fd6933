import type { Stage } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import {
  type Command,
  type JobChange,
  type JobSpec,
  type JobTable,
  type SpecOptions,
  segmentLayoutMark,
  type TableEvent,
} from "../src/index.js";
import { from } from "./plans.js";
import { deltaTables, loadOf, spec, stepsOf, withStage } from "./specs.js";
import {
  after,
  decision,
  type Finish,
  failed,
  failure,
  finished,
  jobId,
  listed,
  lost,
  outcome,
  planned,
  publication,
  resume,
  submitted,
  tableOf,
  theJob,
  typesOf,
  warningsOf,
} from "./table-commands.js";

const doneOf = (table: JobTable): number[] => theJob(table).stages.map(({ done }) => done);
const base = spec(1, 2, { out: "/out", options: { keepMs: 1 } });
const halfDone = (given: JobSpec = base): JobTable =>
  after(planned(given, 1, 2), finished(0, 0), finished(1, 0));

function resumedWith(table: JobTable, change: Partial<JobChange>): TableEvent[] {
  const { bundle, plan, options } = theJob(table).spec;
  return after(table, { ...failure, isResumable: true }).apply({
    ...resume,
    change: { bundle, plan, options, anew: [], ...change },
  });
}

describe("a job with a fallback plan", () => {
  const withFallback = (stage: number, more: Partial<Stage> = { name: "shuffled" }): JobSpec => ({
    ...base,
    plan: { ...base.plan, fallback: withStage(base, stage, more).plan.stages },
  });
  const tooLarge = (more = {}): Command =>
    failed(1, 1, 1, { error: { ...outcome, details: { fallsBack: true, ...more } } });

  it("switches once, without a failure, and keeps the stages that are the same", () => {
    const given = withFallback(1);
    const table = halfDone(given);
    expect([table.apply(tooLarge()), table.apply(tooLarge())].map(typesOf)).toEqual([
      ["failureRecorded", "jobFellBack"],
      ["failureRecorded"],
    ]);
    expect(theJob(table).spec.plan).toEqual({ stages: given.plan.fallback, hasFallenBack: true });
    expect([doneOf(table), theJob(table).stages[1]!.failedAttempts, warningsOf(table)]).toEqual([
      [1, 0],
      0,
      ["WORK_WASTED: boom"],
    ]);
  });

  it.each([
    ["its first stage differs", withFallback(0)],
    ["it has a loop", withFallback(1, { unless: 0 })],
  ])("starts over if %s", (_, given) => {
    const table = halfDone(given);
    expect(table.apply(tooLarge()).slice(1)).toEqual([
      { type: "outputsDropped", jobId, stage: 0 },
      { type: "jobFellBack", jobId },
    ]);
    expect(doneOf(table)).toEqual([0, 0]);
  });

  it("does not warn if the switch was expected, or if the fallback broadcasts too", () => {
    const steps = { ...stepsOf(), broadcasts: [{ step: 1, side: 0 }] };
    expect(
      warningsOf(after(halfDone(withFallback(1, { steps: stepsOf() })), tooLarge({ isExpected: true }))),
    ).toEqual([]);
    expect(warningsOf(after(halfDone(withFallback(1, { steps })), tooLarge()))).toEqual([]);
  });

  it("does not switch for another error, or after it has failed", () => {
    expect(doneOf(after(halfDone(withFallback(1)), failed(1, 1, 1), failure, tooLarge()))).toEqual([1, 1]);
  });

  it.each([
    [0, [1, 1]],
    [1, [1, 0]],
  ])("switches at a resume only if it may skip records: %i", (skipBadRecords, done) => {
    const [table, plain] = [halfDone(withFallback(1)), halfDone()];
    for (const each of [table, plain]) resumedWith(each, { options: { ...base.options, skipBadRecords } });
    expect([doneOf(table), doneOf(plain)]).toEqual([done, [1, 1]]);
  });

  it.each([
    ["falls back", { ...withFallback(1), options: spec(1, 2).options }],
    ["is resumed", base],
  ])("takes back the counters of a final stage when it %s", (_, given) => {
    const table = after(
      planned(given, 1, 2),
      finished(0, 0),
      finished(1, 0, { result: { counters: { n: 5 } } }),
      tooLarge(),
    );
    resumedWith(table, { anew: [1] });
    expect(theJob(table).counters.get("n")).toBe(0);
  });
});

describe("a resume", () => {
  it("keeps the packages only with the same bundle, also before the job is planned", () => {
    for (const [bundle, parts] of [
      [base.bundle, ["p"]],
      ["other", undefined],
    ] as const) {
      const table = submitted({ ...base, parts: ["p"] });
      resumedWith(table, { bundle });
      expect([theJob(table).state, theJob(table).spec]).toEqual(["pending", { ...base, bundle, parts }]);
    }
  });

  it("keeps the basis of the splits, and starts a new deadline", () => {
    const table = after(submitted(base), listed({ basis: loadOf(1) }), failure, resume);
    expect(theJob(table).resumedMs).toBeUndefined();
    resumedWith(table, { options: { ...base.options, deadlineMs: 5 } });
    expect(theJob(table)).toMatchObject({
      resumedMs: 70,
      partitions: 1,
      spec: { options: { basis: loadOf(1), deadlineMs: 5 } },
    });
  });

  it("gives every task all its tries again", () => {
    const table = after(tableOf(1, 0, { keepMs: 1, maxAttempts: 2 }), failed(0, 0, 1), failed(0, 0, 2));
    expect(table.apply(resume)).toEqual([
      { type: "jobStateChanged", jobId, from: "failed", state: "running" },
    ]);
    expect(theJob(after(table, failed(0, 0, 3))).state).toBe("running");
  });

  it("may add a shuffle, or remove one", () => {
    const [mapOnly, shuffled] = [tableOf(1, 0, { keepMs: 1 }), halfDone()];
    resumedWith(mapOnly, { plan: base.plan });
    resumedWith(shuffled, { plan: spec(1, 0).plan, anew: [0] });
    expect([mapOnly, shuffled].map((table) => theJob(table).stages.map(({ tasks }) => tasks))).toEqual([
      [1, 2],
      [1],
    ]);
  });

  it("runs a stage again whose number of tasks has changed", () => {
    const table = halfDone();
    resumedWith(table, {
      plan: withStage(base, 1, { input: { type: "exchanges", reads: [from(0)], tasks: "one" } }).plan,
    });
    expect(doneOf(table)).toEqual([1, 0]);
  });

  it("is refused with a malformed plan", () => {
    expect(resumedWith(halfDone(), { plan: { stages: [] } })).toMatchObject([
      { error: { code: "JOB_INVALID" } },
    ]);
  });

  it("keeps the range boundaries unless the sample runs again", () => {
    const table = after(planned(spec(1, 2, { isSort: true, options: { keepMs: 1 } }), 1, 2), finished(0, 0));
    const boundaries = [Uint8Array.of(5)];
    theJob(table).stages[1]!.boundaries = boundaries;
    expect(typesOf(resumedWith(table, { anew: [1] }))).toEqual(["jobStateChanged"]);
    expect(theJob(table).stages[1]!.boundaries).toEqual(boundaries);
    resumedWith(table, { anew: [0] });
    expect(theJob(table).stages[1]!.boundaries).toBeUndefined();
  });

  it("closes a stage whose last result had failed the job", () => {
    const table = after(
      planned(base, 1, 2),
      finished(0, 0, { result: { skipped: { count: 1, first: [] } } }),
    );
    resumedWith(table, { options: { ...base.options, skipBadRecords: 1 } });
    expect(theJob(table).stages).toMatchObject([{ finishedMs: 70 }, { startedMs: 70, finishedMs: null }]);
  });

  it("fails again if a finished stage still lacks a field", () => {
    const observed = { [JSON.stringify({ step: "s", type: "lacks", field: "id", isError: true })]: 1 };
    const table = after(planned(base, 1, 2), finished(0, 0, { result: { observed } }));
    expect(table.apply(resume)).toMatchObject([{ state: "failed" }]);
    expect(theJob(table).stages[1]!.startedMs).toBeNull();
  });

  it("begins no new round of publication unless a sink was asked to prepare", () => {
    const tables = [
      planned({ ...base, sinks: ["audit"] }, 1, 2),
      after(tableOf(0, 0, { keepMs: 1 }), decision()[0]!),
    ];
    for (const table of tables)
      expect(theJob(after(table, failure, resume))).toMatchObject({ state: "running", publicationRound: 0 });
  });
});

describe("a move to another release", () => {
  const move = (release: number): Command => ({ type: "jobMoved", jobId, release, atMs: 50 });

  it("recomputes the map outputs, and keeps the finished files", () => {
    const table = halfDone();
    expect(table.apply(move(0))).toEqual([]);
    expect(theJob(after(table, move(12))).stages).toMatchObject([
      { done: 0, isDropped: false },
      { done: 1, isDropped: false },
    ]);
  });

  it("restarts nothing before the plan or during the commit", () => {
    const tables = [submitted(base), after(tableOf(0, 0), ...decision())];
    expect(tables.map((table) => [table.apply(move(12)), theJob(table).workerRelease])).toEqual([
      [[], 0],
      [[], 12],
    ]);
  });
});

describe("a map output in a newer layout", () => {
  const remade = (more: Finish = {}) =>
    finished(0, 0, { attempt: 2, digest: `${segmentLayoutMark}other`, ...more });

  it("starts the job over with a warning", () => {
    expect(warningsOf(after(halfDone(), lost("w1", [0]), remade()))).toEqual([
      expect.stringMatching(/^WORK_WASTED: An earlier version .* starts over\.$/),
    ]);
  });

  it("does not if it is refused anyway, or if nothing has read the old one", () => {
    const loss = lost("w1", [0]);
    const tables = [
      after(halfDone(), remade()),
      after(halfDone(), loss, remade({ inputsVersion: 9 })),
      after(halfDone(), loss, failure, remade()),
      after(tableOf(1, 2), finished(0, 0), loss, remade()),
    ];
    expect(tables.flatMap(warningsOf)).toEqual([]);
  });
});

describe("a failed job whose output a later job has written", () => {
  const run = { schedule: { name: "n", dueMs: 1 } };
  const upsert = {
    tables: [{ writer: { kind: "textLines" } } as const, ...deltaTables({ upsert: { key: ["id"] } })],
  };
  const warned =
    "COMMIT_REPORT: The later job later has written to /out, so resuming this job may replace newer rows with older ones.";
  const released =
    "COMMIT_REPORT: The later job later has written to /out, so this job cannot be resumed, and a retry would replace that result.";

  function superseded(
    more: Partial<JobSpec>,
    options: Partial<SpecOptions>,
    commands: Command[] = [],
    flag: object = {},
  ) {
    const given = spec(0, 0, { out: "/out", options: { keepMs: 1, ...options } });
    const table = after(planned({ ...given, ...more }, 0, 0), ...commands, { ...failure, isResumable: true });
    after(
      table,
      { type: "jobSubmitted", jobId: "later", spec: given, atMs: 1 },
      listed({ jobId: "later", splits: [] }),
      ...publication({ jobId: "later", ...flag }),
    );
    return [theJob(table).isKept, ...warningsOf(table)];
  }

  it("loses its results only if it is an undecided run of a schedule that replaces everything", () => {
    expect(superseded(run, { tables: deltaTables() })).toEqual([false, released]);
    expect([
      superseded({}, {}),
      superseded(run, {}, decision()),
      superseded(run, upsert),
      superseded(run, { ...upsert, mode: "append" }),
    ]).toEqual(Array(4).fill([true, warned]));
  });

  it("is left alone if it has kept nothing, and in the log of an earlier release", () => {
    expect([superseded(run, { keepMs: 0 }), superseded(run, {}, [], { sparesKeptJobs: true })]).toEqual([
      [false],
      [true],
    ]);
  });
});
