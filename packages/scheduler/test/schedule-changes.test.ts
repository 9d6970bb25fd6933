import type { ErrorReport } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import {
  type Command,
  describeSchedule,
  type Grant,
  JobRecord,
  type JobSpec,
  JobTable,
  type ScheduleChange,
  scheduleStateOf,
} from "../src/index.js";
import { changeNotices, type NoticeBox, noNotices, noteOutcome } from "../src/table/notice-box.js";
import { spec } from "./specs.js";
import {
  after,
  type CommandOf,
  decision,
  failure,
  jobId,
  listed,
  outcome,
  publication,
  submitted,
  tableOf,
  typesOf,
} from "./table-commands.js";

const nightly = { ...spec(1, 0), owner: "ann" };
const timing = { cron: "0 0 * * *", timeZone: "UTC", nextMs: 500 };
const set = { type: "set", ...timing, spec: nightly } as const;
const created = { name: "n", ...timing, spec: nightly, revision: "first", createdMs: 1, computedMs: 1 };

function change(what: ScheduleChange, more: Partial<CommandOf<"scheduleChanged">> = {}): Command {
  return {
    type: "scheduleChanged",
    id: "next",
    atMs: 9,
    name: "n",
    change: what,
    by: "ann",
    isAdmin: false,
    ...more,
  };
}

const tableAfter = (...commands: Command[]): JobTable =>
  after(new JobTable(), change(set, { id: "first", atMs: 1 }), ...commands);
const scheduleAfter = (...commands: Command[]) => tableAfter(...commands).schedules.get("n")!;
const follower = change({ ...set, cron: "", after: "n", nextMs: null }, { name: "f" });

function runOf(id: string, revision?: string, name = "n"): Command {
  const given = { ...spec(1, 0, { options: { keepMs: 1 } }), schedule: { name, dueMs: 500 } };
  return {
    type: "jobSubmitted",
    jobId: id,
    atMs: 3,
    spec: given,
    ...(revision && { run: { revision, kind: "unrecorded", nextMs: 900 } }),
  };
}

describe("a changed schedule", () => {
  it("keeps a run that is due unless its timing is another", () => {
    const same = { ...timing, nextMs: 700 };
    for (const what of [{ ...set, ...same }, { type: "update", timing: same }, { type: "update" }] as const)
      expect(scheduleAfter(change(what))).toStrictEqual({ ...created, revision: "next" });
    for (const other of [{ cron: "* * * * *" }, { timeZone: "Asia/Tokyo" }, { after: "m" }])
      expect(
        scheduleAfter(change(set, { name: "m" }), change({ type: "update", timing: { ...same, ...other } })),
      ).toEqual({ ...created, ...same, ...other, revision: "next", computedMs: 9 });
  });

  it("takes secrets only if they were merged with the current ones", () => {
    const secrets = { digest: "s1", key: "k" };
    const table = tableAfter(change({ type: "update", secrets }));
    const next = { type: "update", secrets: { ...secrets, digest: "s2" } } as const;
    expect(table.apply(change(next))).toEqual([
      {
        type: "scheduleRefused",
        error: { code: "USAGE", message: "The secrets of the schedule n were changed meanwhile. Try again." },
      },
    ]);
    expect(table.apply(change({ type: "update" }))).toEqual([]);
    table.apply(change({ ...next, mergedWith: "s1" }));
    expect(table.schedules.get("n")!.spec).toEqual({ ...nightly, secrets: next.secrets });
  });

  it.each([
    [700, 700],
    [100, 500],
    [null, null],
  ])("is resumed with the due time %s as %s, so that no run repeats", (nextMs, expected) => {
    const resumed = change({ type: "resume", nextMs }, { grant: "other" });
    expect(scheduleAfter(change({ type: "pause" }), resumed)).toStrictEqual({
      ...created,
      revision: "next",
      nextMs: expected,
    });
    expect(scheduleAfter(resumed)).toEqual(created);
  });

  it("forgets its last due time when it is rewound", () => {
    const run = runOf("a", "first");
    expect(scheduleAfter(run)).toEqual({
      ...created,
      revision: "a",
      nextMs: 900,
      computedMs: 3,
      lastDueMs: 500,
      lastJobId: "a",
    });
    expect(scheduleAfter(run, change({ type: "rewind", nextMs: 100 }))).toEqual({
      ...created,
      revision: "next",
      nextMs: 100,
      computedMs: 9,
      lastJobId: "a",
    });
  });

  it("may go on following a schedule that was deleted", () => {
    expect(tableAfter(follower, change({ type: "delete" })).apply(follower)).toEqual([]);
  });

  it.each([
    ["There is no schedule x.", change({ type: "pause" }, { name: "x" })],
    ["belongs to ann, and you are bob.", change(set, { by: "bob" })],
    ["in a circle: n after f after n.", change({ ...set, after: "f" })],
    ["the schedule has changed", runOf("a", "stale")],
  ])("is refused with the reason: %s", (text, command) => {
    expect(tableAfter(follower).apply(command)).toMatchObject([
      { error: { message: expect.stringContaining(text) } },
    ]);
  });

  it("must fit into 16 MiB together with the others", () => {
    const large = { ...set, spec: { ...nightly, params: new Uint8Array(8 * 2 ** 20) } };
    const table = tableAfter(change(large));
    expect(table.apply(change(large))).toEqual([]);
    expect(table.apply(change(large, { name: "m" }))).toMatchObject([
      { error: { message: expect.stringContaining("take 16 MiB in all") } },
    ]);
  });

  it("is valid only by its own owner's key", () => {
    const grants = ["a", "b"].map(
      (id): Grant => ({ id, name: id, role: "client", invitation: "i", joinedMs: 1 }),
    );
    expect(
      ["a", "c"].map((grant) => scheduleStateOf({ ...created, grant }, { invitations: [], grants })),
    ).toEqual(["active", "revoked"]);
  });
});

describe("a new run", () => {
  it("waits for the last one of its own schedule, also without an output folder", () => {
    const table = tableAfter({ type: "jobSubmitted", jobId, spec: nightly, atMs: 1 }, runOf("a"));
    const message = "job a of the schedule n has not ended, and runs never overlap";
    expect(table.apply(runOf("b"))).toEqual([
      {
        type: "jobRefused",
        requestedJobId: "b",
        error: { code: "OUTPUT_BUSY", message, details: { jobId: "a" } },
      },
    ]);
    expect(typesOf(table.apply(runOf("b", undefined, "other")))).toEqual(["jobAccepted"]);
  });

  it("releases its schedule's failed runs, except for the latest and for a decided commit", () => {
    const table = tableAfter();
    for (const id of ["decided", "foreign", "a", "b", "c"])
      after(
        table,
        runOf(id, undefined, id === "foreign" ? "other" : "n"),
        listed({ jobId: id, splits: [] }),
        ...(id === "decided" ? decision(id) : []),
        { ...failure, jobId: id, isResumable: true },
      );
    expect(table.keptJobs()).toHaveLength(5);
    expect(
      after(table, runOf("d", "first"))
        .keptJobs()
        .map(({ id }) => id),
    ).toEqual(["decided", "foreign", "c"]);
  });
});

describe("a schedule's summary", () => {
  const summaryOf = (table: JobTable, name = "n") => describeSchedule(table.schedules.get(name)!, table);
  const plain = {
    name: "n",
    ...timing,
    job: "count",
    out: null,
    owner: "ann",
    state: "active",
    pausedBy: null,
    createdMs: 1,
    lastRun: null,
    lastSuccessMs: null,
  };

  it("has a due time only while it is active", () => {
    expect(summaryOf(tableAfter())).toStrictEqual(plain);
    expect(summaryOf(tableAfter(change({ type: "pause" })))).toEqual({
      ...plain,
      state: "paused",
      pausedBy: "ann",
      nextMs: null,
    });
  });

  it("names its last run and its followers, which become orphans when it is deleted", () => {
    const table = tableAfter(follower, runOf(jobId), listed({ splits: [] }), ...publication());
    expect(summaryOf(table)).toEqual({
      ...plain,
      followers: ["f"],
      lastRun: { jobId, state: "succeeded" },
      lastSuccessMs: 44,
    });
    expect(summaryOf(table, "f")).toEqual({ ...plain, name: "f", cron: "", after: "n", createdMs: 9 });
    expect(summaryOf(after(table, change({ type: "delete" })), "f").isOrphaned).toBe(true);
  });
});

it("the table refers to the code of all jobs and schedules, and to the secrets of those that may run again", () => {
  const own = (name: string): JobSpec => ({
    ...nightly,
    bundle: name,
    secrets: { digest: `${name} secrets`, key: "k" },
  });
  const specs = [own("schedule"), nightly, { ...own("job"), parts: ["package"] }] as const;
  const table = after(submitted(specs[2]), change({ ...set, spec: specs[0] }), change(set, { name: "m" }));
  const lasting = ["schedule", "schedule secrets", nightly.bundle, "job", "package"];
  expect([table.specs(), [...table.referredTo()]]).toEqual([specs, [...lasting, "job secrets"]]);
  expect([...after(table, listed({ splits: [] }), ...publication()).referredTo()]).toEqual(lasting);
});

describe("notices", () => {
  const on: NoticeBox = { ...noNotices, isOn: true, topics: ["warned"] };
  const ended = (more: Partial<JobSpec>, error?: ErrorReport) =>
    Object.assign(new JobRecord("j", undefined, { ...spec(1, 0), ...more }, 1), { error });

  it("are not collected until the log turns them on", () => {
    expect(after(tableOf(1, 0), failure).notices).toEqual({
      isOn: false,
      count: 0,
      pending: [],
      failing: [],
    });
  });

  it("describe a failure, and stay until they are delivered", () => {
    const first = noteOutcome(on, ended({}, { ...outcome, message: "m".repeat(2_001) }), 5);
    expect(first.pending).toStrictEqual([
      { id: "j-1", atMs: 5, jobId: "j", name: "count", error: { ...outcome, message: "m".repeat(2_000) } },
    ]);
    const second = noteOutcome(first, ended({ owner: "ann", schedule: { name: "n", dueMs: 1 } }, outcome), 6);
    expect(
      changeNotices(second, { type: "noticesChanged", atMs: 7, isOn: true, delivered: ["j-1"] }),
    ).toMatchObject({ topics: ["warned"], pending: [{ id: "j-2", owner: "ann", schedule: "n" }] });
  });

  it("report a recovery only for the same owner or schedule", () => {
    const [ann, run] = [{ owner: "ann" }, { schedule: { name: "n", dueMs: 1 } }];
    const box = noteOutcome(noteOutcome(on, ended(ann, outcome), 1), ended(run, outcome), 2);
    const jobs = [ann, { owner: "bob" }, { ...run, name: "renamed" }, {}];
    expect(jobs.map((job) => noteOutcome(box, ended(job), 3).count - box.count)).toEqual([1, 0, 1, 0]);
  });

  it("name the skipped files and the first ten checks that have warned", () => {
    const job = ended({});
    job.skips.set("0/0", { count: 11, files: 11, paths: ["/bad"], first: [] });
    for (const [broken, name] of [..."abcdefghijkl"].entries())
      job.counters.set(`check ${name}: broken rules`, broken);
    expect(noteOutcome(on, job, 1).pending[0]!.warnings).toEqual({
      skippedFiles: 11,
      skippedPaths: ["/bad"],
      checks: [..."bcdefghijk"],
    });
  });

  it("are limited to the latest thousand", () => {
    const full = { ...on, pending: Array(1_000).fill({ id: "old" }), failing: Array(1_000).fill("old") };
    const { pending, failing } = noteOutcome(full, ended({}, outcome), 1);
    expect([pending.length, failing.length, pending.at(-1)!.id]).toEqual([1_000, 1_000, "j-1"]);
  });
});
