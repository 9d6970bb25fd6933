import { describe, expect, it } from "vitest";
import { type Command, type JobState, JobTable, successorTable, type TableSnapshot } from "../src/index.js";
import { plainBytes } from "../src/table/plain-checksum.js";
import { splits } from "./driver.js";
import { spec } from "./specs.js";
import {
  after,
  cancel,
  decision,
  failed,
  failure,
  finished,
  jobId,
  listed,
  outcome,
  pause,
  planned,
  tableOf,
  theJob,
} from "./table-commands.js";

const member = { id: "c1", url: "ws://c1" };
const term = (clusterId: string): Command => ({ type: "reignBegan", atMs: 1, leader: "c1", clusterId });
const restored = (table: JobTable): JobTable => JobTable.fromSnapshot(structuredClone(table.toSnapshot()));

describe("a snapshot", () => {
  it("restores every field of a job, a stage and a task", () => {
    const table = after(
      new JobTable(),
      { type: "jobSubmitted", jobId, key: "k", spec: spec(2, 1), atMs: 1 },
      listed({ splits: splits(3) }),
      failed(0, 0, 1),
    );
    const segment = { path: "/s", bytes: 77, digest: "d", replica: { workerId: "w2", path: "/r" } };
    for (const task of [0, 1])
      table.apply(
        finished(0, task, {
          attempt: 2,
          workerId: `host${task}`,
          result: { segment, observed: { seen: 1 }, metrics: { m: 1 }, keySample: Uint8Array.of(1) },
        }),
      );
    const job = Object.assign(theJob(table), {
      isKept: true,
      firstVersion: 3,
      publicationRound: 2,
      workerRelease: 12,
      rollbacks: [0],
      replans: 1,
      stoppedBy: "ann",
      resumedMs: 5,
      lastLines: Uint8Array.of(2),
      error: outcome,
      manifest: { out: "/out", files: [] },
      storage: { mark: "m", view: { digest: "v", files: 1, bytes: 1, newestMs: 1 }, leftOut: [] },
    });
    Object.assign(job.stages[1]!, {
      isSkipped: true,
      isDropped: true,
      pieces: [1],
      boundaries: [Uint8Array.of(3)],
    });
    job.participants[0]!.state = "prepared";
    job.warnings.add({ code: "WORK_WASTED", text: "plain" });
    job.warnings.add({ code: "COMMIT_REPORT", text: "with a topic", topic: "t" });
    const copy = restored(table).jobOfKey("k")!;
    // The sources of a stage are cached on first use.
    copy.sourcesOf(copy.stages[0]!);
    expect(copy).toEqual(job);
    expect(copy.warnings.stored).toEqual(job.warnings.stored);
  });

  it("does not change when the table does", () => {
    const table = tableOf(2, 1);
    const taken = table.toSnapshot();
    table.apply(finished(0, 0));
    expect(taken).toEqual(tableOf(2, 1).toSnapshot());
  });

  it("has the id from the first term, the latest coordinators and the workers", () => {
    const members: Command = { type: "membersChanged", atMs: 1, members: [member] };
    const table = restored(
      after(new JobTable(), term("a"), term("b"), members, members, {
        type: "fleetChanged",
        atMs: 1,
        joined: ["w1"],
        left: [],
      }),
    );
    expect([table.clusterId, table.roster, [...table.fleet], table.formerClusters]).toEqual([
      "a",
      { version: 2, members: [member] },
      ["w1"],
      [],
    ]);
  });

  it.each<[string, (taken: TableSnapshot) => object]>([
    ["the job table's snapshot", (taken) => taken],
    ["a job in the job table's snapshot", ({ jobs }) => jobs[0]!],
    ["a stage in the job table's snapshot", ({ jobs }) => jobs[0]!.stages[0]!],
    ["a stage's tasks in the job table's snapshot", ({ jobs }) => jobs[0]!.stages[0]!.columns],
  ])("is refused with an unknown field in %s", (place, partOf) => {
    const taken = tableOf(1, 0).toSnapshot();
    Object.assign(partOf(taken), { later: 1 });
    expect(() => JobTable.fromSnapshot(taken)).toThrow(`${place} has "later"`);
  });
});

it("the checksum follows the changes of a job that has already failed", () => {
  const folders = [{ output: "errors", out: "/errors" }];
  const table = planned(spec(1, 0, { out: "/out", folders, options: { keepMs: 1 } }), 1, 0);
  const lines: Command = { type: "jobLogKept", jobId, atMs: 1, lines: Uint8Array.of(1) };
  const commands: Command[] = [
    failure,
    cancel,
    { type: "participantAborted", jobId, participant: 1, atMs: 1 },
    lines,
  ];
  expect(new Set(commands.map((command) => after(table, command).checksum())).size).toBe(4);
  expect(commands.flatMap((command) => new JobTable().apply(command))).toEqual([]);
});

it("the checksum depends on the places of outputs", () => {
  const checksumWith = (path: string) =>
    after(tableOf(2, 1), finished(0, 0, { result: { segment: { path, bytes: 1, digest: "d" } } })).checksum();
  expect(checksumWith("/a")).not.toBe(checksumWith("/b"));
});

it("the size of plain data counts texts, bytes and names by their length", () => {
  expect(["abc", new Uint8Array(4), 1, null, [1, 1], { ab: 1 }].map(plainBytes)).toEqual([
    5, 6, 5, 5, 12, 11,
  ]);
});

describe("a cluster that replaces another", () => {
  const successorOf = (table: JobTable, clusterId = "new") =>
    JobTable.fromSnapshot(successorTable(table, clusterId, member, 1));

  it("has one coordinator and no workers, and remembers its predecessors", () => {
    const table = after(new JobTable(), { type: "fleetChanged", atMs: 1, joined: ["w1"], left: [] });
    const { clusterId, formerClusters, roster, fleet } = restored(
      successorOf(successorOf(successorOf(table, "a"), "b")),
    );
    expect([clusterId, formerClusters, roster, fleet.size]).toEqual([
      "new",
      ["a", "b"],
      { version: 1, members: [member] },
      0,
    ]);
  });

  it.each<[Parameters<typeof spec>[2], JobState]>([
    [{}, "pending"],
    [{ options: { force: true } }, "paused"],
    [{ options: { incremental: true } }, "paused"],
    [{ options: { mode: "append" } }, "paused"],
    [{ sinks: ["audit"] }, "paused"],
  ])("starts a running job with %j over as %s", (more, state) => {
    expect(theJob(successorOf(planned(spec(1, 0, more), 1, 0)))).toMatchObject({
      state,
      isPlanned: false,
      stages: [],
    });
  });

  it("keeps pauses, outcomes and decided commits, but no output on a worker", () => {
    const jobAfter = (...commands: Command[]) =>
      theJob(successorOf(after(tableOf(1, 0), finished(0, 0), ...commands)));
    expect([jobAfter(pause).state, jobAfter(cancel).state]).toEqual(["paused", "cancelled"]);
    expect(jobAfter(...decision())).toMatchObject({ state: "committing", workers: ["former-worker-0"] });
  });

  it("pauses the schedules", () => {
    const change = { type: "set", cron: "* * * * *", timeZone: "UTC", nextMs: 1, spec: spec(1, 0) } as const;
    const table = after(new JobTable(), {
      type: "scheduleChanged",
      id: "c",
      atMs: 1,
      name: "n",
      change,
      by: "ann",
      isAdmin: false,
    });
    expect(successorOf(table).schedules.all()).toMatchObject([{ name: "n", pausedBy: "a restore" }]);
  });
});
