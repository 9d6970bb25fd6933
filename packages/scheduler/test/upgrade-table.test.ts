/** The commands and snapshots of earlier table formats. `test/released` opens those that the releases really wrote. */
import { describe, expect, it } from "vitest";
import {
  type Command,
  type JobSpec,
  JobTable,
  type StoredCommand,
  type TableSnapshot,
  tableFormat,
  upgradeCommand,
} from "../src/index.js";
import { spec, stepsOf, withStage } from "./specs.js";
import {
  after,
  failed,
  failure,
  finished,
  jobId,
  listed,
  lost,
  publication,
  resume,
  theJob,
} from "./table-commands.js";

const replayed = (...commands: object[]): JobTable =>
  after(new JobTable(), ...commands.map((command) => upgradeCommand(command as StoredCommand)));
const submit = (given: JobSpec, more: object = {}) => ({
  type: "jobSubmitted",
  jobId,
  spec: given,
  atMs: 1,
  ...more,
});
const set = (given: JobSpec) => {
  const change = { type: "set", cron: "* * * * *", timeZone: "UTC", nextMs: 5, spec: given };
  return { type: "scheduleChanged", id: "r", atMs: 1, name: "n", change, by: "ann", isAdmin: true };
};
const appending = spec(1, 0, { out: "/out", options: { mode: "append", keepMs: 1 } });
const schedule = { name: "n", dueMs: 5 };

describe("a stored command keeps the rule of its leader", () => {
  const eras = (flag: object): object[] => [{}, flag, { format: tableFormat }];

  it("for jobs that update one output", () => {
    const second = (era: object) =>
      replayed(submit(appending), submit(appending, { jobId: "b", ...era })).job("b");
    expect(eras({ sharesOutput: true }).map((era) => second(era)?.state)).toEqual([
      undefined,
      "pending",
      "pending",
    ]);
  });

  it("for an output that is recomputed with other rows", () => {
    const start = [submit(spec(1, 2)), listed({ partitions: 2 }), finished(0, 0)];
    const stateIn = (era: object) => {
      const results = [finished(1, 0), finished(0, 0, { attempt: 2, digest: "other" })].map((each) => ({
        ...each,
        ...era,
      }));
      return theJob(replayed(...start, results[0]!, lost("w1", [0]), results[1]!)).state;
    };
    expect(eras({ mayRollBack: true }).map(stateIn)).toEqual(["failed", "running", "running"]);
  });

  it("for a failed run whose output a later job replaces", () => {
    const given = { ...spec(0, 0, { out: "/out", options: { keepMs: 1 } }), schedule };
    const later = [submit(given, { jobId: "b" }), listed({ jobId: "b", splits: [] })];
    const isKeptIn = (era: object) =>
      theJob(replayed(submit(given), listed(), failure, ...later, ...publication({ jobId: "b", ...era })))
        .isKept;
    expect(eras({ supersedes: true }).map(isKeptIn)).toEqual([true, false, false]);
  });

  it("for an error that repeats", () => {
    expect(upgradeCommand(failed(0, 0, 1))).toMatchObject({ ignoresRepeats: true });
    expect(upgradeCommand({ ...failed(0, 0, 1), format: tableFormat })).toStrictEqual(failed(0, 0, 1));
  });

  it("for the record of a schedule", () => {
    const after = (kind: object) =>
      replayed(
        set(appending),
        submit({ ...appending, schedule }, { run: { revision: "r", nextMs: 9, ...kind } }),
      ).schedules.get("n")!;
    expect(
      [{}, { kind: "next" }].map(after).map(({ nextMs, outcomes }) => [nextMs, outcomes?.length]),
    ).toEqual([
      [9, undefined],
      [9, 1],
    ]);
  });
});

it.each([
  [spec(1, 0), ["replacesAll"]],
  [spec(1, 0, { options: { mode: "replace-partitions" } }), []],
  [appending, ["adds"]],
  [spec(1, 0, { sinks: ["rows"] }), ["replacesAll", "adds"]],
  [withStage(appending, 0, { makesCalls: true }), ["adds", "writesEarly"]],
  [spec(1, 0, { options: { outputEffects: [] } }), []],
])("a schedule and its runs get all effects that the spec allows (%#)", (given, effects) => {
  const specs = replayed(set(given), submit({ ...given, schedule })).specs();
  expect(specs.map(({ options }) => options.outputEffects)).toEqual([effects, effects]);
});

const hashed = { ...stepsOf(), isHashed: true, exchanges: [{ of: 1, isUnsorted: true }] };

it("a plan gets its rounds, and loses its hash join", () => {
  const stageOf = (name: string) => {
    const given = withStage(spec(1, 0), 0, { name, steps: hashed });
    const { plan } = theJob(
      replayed(submit({ ...given, plan: { ...given.plan, fallback: given.plan.stages } })),
    ).spec;
    expect(plan.fallback).toEqual(plan.stages);
    return plan.stages[0]!;
  };
  expect(["ranks/gifts#12", "#1 read"].map((name) => stageOf(name).round)).toEqual([12, undefined]);
  expect(stageOf("join").steps).toEqual({ ...stepsOf(), exchanges: [{ of: 1 }] });
});

it("a snapshot becomes the table that its commands give", () => {
  const run = { ...withStage(appending, 0, { name: "a#1", steps: hashed }), schedule };
  const changed = withStage(run, 0, { makesCalls: true });
  const { bundle, plan, options } = changed;
  const commands: Command[] = [listed(), failure, { ...resume, change: { bundle, plan, options, anew: [] } }];
  const waiting = spec(1, 0);
  const table = replayed(set(appending), submit(run), ...commands, submit(waiting, { jobId: "b" }));

  const taken = table.toSnapshot();
  const later = [
    "isKept",
    "publicationRound",
    "rollbacks",
    "replans",
    "workerRelease",
    "isSkipped",
    "isDropped",
    "hasPieceFiles",
    "isCoalesced",
    "observed",
  ];
  const without = (fields: object) =>
    Object.fromEntries(Object.entries(fields).filter(([name]) => !later.includes(name)));
  const stored = {
    ...taken,
    version: 8,
    schedules: [{ ...taken.schedules![0], spec: appending }],
    jobs: taken.jobs.map((job, at) => ({
      ...without(job),
      spec: [changed, waiting][at],
      stages: job.stages.map(without),
    })),
  };
  const restored = JobTable.fromSnapshot(stored as unknown as TableSnapshot);
  expect([restored.toSnapshot(), restored.checksum()]).toEqual([taken, table.checksum()]);
});

it.each([
  ["writeBatches() cannot take them back: remove them", true],
  ["and differs from the first", undefined],
])("a snapshot's error that says %j has written rows: %s", (message, hasWrittenRows) => {
  const error = { code: "JOB_FAILED", message, details: { reason: "notDeterministic" } };
  const stored = { ...replayed(submit(appending), { ...failure, error }).toSnapshot(), version: 12 };
  expect(theJob(JobTable.fromSnapshot(stored)).error!.details!["hasWrittenRows"]).toBe(hasWrittenRows);
});
