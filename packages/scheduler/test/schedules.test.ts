import { describe, expect, it } from "vitest";
import {
  type Command,
  describeRuns,
  describeSchedule,
  JobTable,
  type ScheduleChange,
  type TableEvent,
} from "../src/index.js";
import { schedulesMax } from "../src/limits.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";

const error = { code: "USER_CODE_FAILED", message: "boom" } as const;
const nightly = { ...spec(1, 0, { out: "/out" }), owner: "ann" };
const set = { type: "set", cron: "* * * * *", timeZone: "UTC", spec: nightly, nextMs: 60_000 } as const;
let changes = 0;

function change(
  what: ScheduleChange,
  more: Partial<Extract<Command, { type: "scheduleChanged" }>> = {},
): Command {
  const user = { by: "ann", isAdmin: false };
  return { type: "scheduleChanged", id: `c${++changes}`, atMs: 1, name: "n", change: what, ...user, ...more };
}

function scheduled(more: Parameters<typeof change>[1] = {}): JobTable {
  const table = new JobTable();
  table.apply(change(set, more));
  return table;
}

/** Returns the submission with which a leader starts the run that is due. */
function dueRun(table: JobTable, jobId: string): Command {
  const { name, revision, nextMs } = table.schedules.get("n")!;
  const run = { revision, kind: "next", nextMs: nextMs! + 60_000 } as const;
  return {
    type: "jobSubmitted",
    jobId,
    atMs: nextMs!,
    spec: { ...nightly, schedule: { name, dueMs: nextMs! } },
    run,
  };
}

const codeOf = (events: readonly TableEvent[]): string | undefined =>
  events.flatMap((event) => ("error" in event ? event.error.code : []))[0];
const fail = (table: JobTable, jobId: string): unknown =>
  table.apply({ type: "jobFailed", jobId, atMs: 9, error });

describe("a schedule", () => {
  it("starts one job for a due time that is proposed twice, even after that job has ended", () => {
    const table = scheduled();
    const [first, second] = [dueRun(table, "a"), dueRun(table, "b")];
    table.apply(first);
    fail(table, "a");
    expect(codeOf(table.apply(second))).toBe("SCHEDULE_UNKNOWN");
    expect([...table.jobs()].map(({ id }) => id)).toEqual(["a"]);
    expect(table.schedules.get("n")?.nextMs).toBe(120_000);
  });

  it("keeps a due time while the previous run has not ended", () => {
    const table = scheduled();
    table.apply(dueRun(table, "a"));
    expect(codeOf(table.apply(dueRun(table, "b")))).toBe("OUTPUT_BUSY");
    fail(table, "a");
    table.apply(dueRun(table, "c"));
    expect(table.job("c")?.spec.schedule).toEqual({ name: "n", dueMs: 120_000 });
  });

  it.each(["pause", "delete"] as const)("starts no run that was proposed before a %s", (type) => {
    const table = scheduled();
    const run = dueRun(table, "a");
    table.apply(change({ type }));
    table.apply(run);
    expect(table.job("a")).toBeUndefined();
  });

  it("is changed only by its owner or an admin", () => {
    const table = scheduled();
    for (const what of [set, { type: "pause" }, { type: "delete" }] as const)
      expect(codeOf(table.apply(change(what, { by: "bob" })))).toBe("NOT_OWNER");
    table.apply(change({ type: "delete" }, { by: "admin", isAdmin: true }));
    expect(codeOf(table.apply(change({ type: "pause" })))).toBe("SCHEDULE_UNKNOWN");
  });

  it("stops when its owner is revoked, until an admin resumes it", () => {
    const table = scheduled({ grant: "key" });
    const invitation = { id: "i", role: "client", secretHash: "h", expiresMs: 1e9 } as const;
    const grant = { id: "key", role: "client", name: "ann", invitation: "i", joinedMs: 1 } as const;
    const state = (): string => describeSchedule(table.schedules.get("n")!, table).state;
    table.apply({ type: "accessChanged", atMs: 1, change: { type: "invited", invitation } });
    table.apply({ type: "accessChanged", atMs: 1, change: { type: "admitted", grant } });
    expect(state()).toBe("active");
    table.apply({ type: "noticesChanged", atMs: 1, isOn: true, topics: ["stopped"], delivered: [] });
    table.apply({ type: "accessChanged", atMs: 2, change: { type: "revoked", ids: ["key"] } });
    table.apply(dueRun(table, "a"));
    expect([state(), table.job("a")]).toEqual(["revoked", undefined]);
    expect(table.notices.pending).toMatchObject([{ schedule: "n", owner: "ann", stopped: "revoked" }]);
    table.apply(change({ type: "resume", nextMs: 180_000 }, { by: "admin", isAdmin: true }));
    expect(state()).toBe("active");
  });

  it("can be replaced when the cluster has as many as it may, but none can be added", () => {
    const table = scheduled();
    for (let at = 1; at < schedulesMax; at += 1) table.apply(change(set, { name: `s${at}` }));
    expect(codeOf(table.apply(change(set, { name: "more" })))).toBe("LIMIT_EXCEEDED");
    expect(codeOf(table.apply(change({ ...set, cron: "0 * * * *" })))).toBeUndefined();
  });

  it("survives a snapshot, with its notices", () => {
    const table = scheduled();
    table.apply({ type: "noticesChanged", atMs: 1, isOn: true, delivered: [] });
    table.apply(dueRun(table, "a"));
    fail(table, "a");
    const copy = JobTable.fromSnapshot(structuredClone(table.toSnapshot()));
    expect([copy.schedules.all(), copy.notices.pending.length]).toEqual([table.schedules.all(), 1]);
  });
});

describe("a schedule that follows another", () => {
  const following = (name: string, after: string): Command =>
    change({ ...set, cron: "", after, nextMs: null }, { name });

  it("is due once for the successes since its last run, but not for failures or while paused", () => {
    const driver = new Driver();
    const { table } = driver;
    driver.join("w1", 1);
    for (const command of [change(set), following("next", "n")]) table.apply(command);
    const next = () => table.schedules.get("next")!;
    const run = (dueMs: number, fails = false): number | null => {
      driver.submit(
        { ...spec(1, 0, { options: { maxAttempts: 1 } }), schedule: { name: "n", dueMs } },
        `n${dueMs}`,
      );
      if (fails) driver.fail(driver.running()[0]!);
      else driver.finishAll();
      return next().nextMs;
    };
    const proposal = (jobId: string): Command => ({
      type: "jobSubmitted",
      jobId,
      atMs: 1,
      spec: { ...nightly, schedule: { name: "next", dueMs: next().nextMs! } },
      run: { revision: next().revision, kind: "next", nextMs: null },
    });
    expect([run(1, true), run(2)]).toEqual([null, 2]);
    const stale = proposal("stale");
    expect([run(3), codeOf(table.apply(stale))]).toEqual([3, "SCHEDULE_UNKNOWN"]);
    table.apply(proposal("a"));
    fail(table, "a");
    table.apply(change({ type: "pause" }, { name: "next" }));
    expect(run(4)).toBeNull();
  });

  it("cannot follow an unknown one or close a circle, even through one that was deleted", () => {
    const table = scheduled();
    const codes = [
      following("b", "n"),
      following("c", "b"),
      following("d", "x"),
      following("d", "d"),
      change({ type: "update", timing: { cron: "", timeZone: "UTC", after: "c", nextMs: null } }),
      change({ type: "delete" }),
      following("n", "c"),
    ].map((command) => codeOf(table.apply(command)));
    expect(codes).toEqual([undefined, undefined, "SCHEDULE_UNKNOWN", "USAGE", "USAGE", undefined, "USAGE"]);
  });

  it.each([
    [{}, []],
    [{ topics: ["stopped"] }, ["orphaned"]],
  ] as const)("is reported once when that one is deleted, if the log asks for it: %j", (topics, reasons) => {
    const table = scheduled();
    table.apply({ type: "noticesChanged", atMs: 1, isOn: true, delivered: [], ...topics });
    for (const command of [following("b", "n"), change({ type: "delete" }), change(set, { name: "c" })])
      table.apply(command);
    expect(table.notices.pending.map(({ stopped }) => stopped)).toEqual(reasons);
  });
});

it("runs without new rows leave the history before a failure does", () => {
  const table = new JobTable();
  const load = { ...nightly, options: { ...nightly.options, loading: { name: "load", reload: [] } } };
  table.apply(change({ ...set, spec: load }));
  const basis = { tables: [], sinks: [], load: { from: 1, to: 1, ahead: [], files: 0, waiting: 0 } };
  for (let at = 0; at < 130; at += 1) {
    const [jobId, run] = [`j${at}`, dueRun(table, `j${at}`) as Extract<Command, { type: "jobSubmitted" }>];
    table.apply({ ...run, spec: { ...load, schedule: run.spec.schedule! } });
    if (at === 1) fail(table, jobId);
    else
      table.apply({
        type: "jobPlanned",
        jobId,
        atMs: 9,
        from: 0,
        splits: [],
        isLast: true,
        partitions: 1,
        basis,
      });
  }
  expect(table.jobsToDiscard(10, 30)).toEqual(["j0", ...Array.from({ length: 99 }, (_, n) => `j${n + 2}`)]);
  const shown = describeRuns("n", table).map(({ jobId }) => jobId);
  expect([shown.length, shown[0], shown.at(-1)]).toEqual([100, "j129", "j1"]);
});

it("the history keeps the latest 20 runs of a schedule until it is deleted", () => {
  const table = scheduled();
  for (let at = 0; at < 25; at += 1) {
    table.apply(
      at < 22 ? dueRun(table, `j${at}`) : { type: "jobSubmitted", jobId: `j${at}`, atMs: 1, spec: nightly },
    );
    fail(table, `j${at}`);
  }
  expect(table.jobsToDiscard(1e12, 2)).toEqual(["j0", "j1", "j22"]);
  table.apply(change({ type: "delete" }));
  expect(table.jobsToDiscard(1e12, 2)).toHaveLength(23);
});

it.each([
  [{ force: true }, "/out", false, 1],
  [{ force: true }, "/other", true, 0],
  [{ mode: "replace-partitions" }, "/out", true, 1],
  [{ mode: "append" }, "/out", true, 0],
] as const)(
  "a failed run with %j, after a later success in %s, can be resumed: %s",
  (options, out, isKept, warnings) => {
    const driver = new Driver();
    driver.join("w1", 1);
    driver.submit(
      {
        ...spec(1, 0, { out: "/out", options: { ...options, maxAttempts: 1, keepMs: 1e6 } }),
        schedule: { name: "n", dueMs: 1 },
      },
      "old",
    );
    driver.fail(driver.running()[0]!);
    driver.submit(spec(1, 0, { out, options }), "new");
    driver.finishAll();
    const old = driver.table.job("old")!;
    expect([old.isKept, old.warnings.shown.length]).toEqual([isKept, warnings]);
  },
);

describe("a deadline", () => {
  const timed = spec(2, 1, { out: "/out", options: { deadlineMs: 60_000 } });

  it("fails a job that waits for a worker, and counts anew when it is resumed", () => {
    const driver = new Driver();
    driver.submit(timed);
    driver.tick(59_000);
    expect(driver.job().state).toBe("pending");
    driver.tick(1_000);
    expect(driver.job().error).toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: expect.stringMatching(/deadline of 1m: it was still waiting/),
    });
    driver.send({ type: "resume", requestId: "r", jobId: "job-1" });
    driver.tick(59_000);
    driver.join("w1", 2);
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
  });

  it("is kept by the next leader, and a resumed job does not repeat its finished tasks", () => {
    const driver = new Driver();
    driver.join("w1", 1);
    driver.submit(timed);
    driver.finish(driver.running()[0]!);
    driver.changeLeader();
    driver.join("w1", 1);
    driver.tick(60_000);
    expect(driver.job().error?.code).toBe("DEADLINE_EXCEEDED");
    expect(driver.job().stages[0]!.done).toBe(1);
    driver.send({ type: "resume", requestId: "r", jobId: "job-1" });
    driver.finishAll();
    expect(driver.job().state).toBe("succeeded");
    const maps = driver.effectsOf("assignTask").filter(({ assignment }) => assignment.attempt.stage === 0);
    expect(maps).toHaveLength(3);
  });

  it("does not undo a commit that is decided", () => {
    const driver = new Driver({ publish: () => undefined });
    driver.join("w1", 2);
    driver.submit(timed);
    driver.finishAll();
    driver.tick(60_000);
    expect(driver.job().state).toBe("committing");
  });
});

it("jobs that update one table run at once, but not beside a job that replaces it", () => {
  const driver = new Driver();
  const submit = (jobId: string, options: object): boolean | undefined => {
    driver.send({ type: "submit", requestId: jobId, jobId, spec: spec(1, 0, { out: "/lake", options }) });
    return driver.replies.get(jobId)?.ok;
  };
  expect([submit("a", { mode: "append" }), submit("b", { mode: "replace-partitions" })]).toEqual([
    true,
    true,
  ]);
  expect(submit("c", { force: true })).toBe(false);
});

it("notices report each failure, and only the first success after one", () => {
  const driver = new Driver();
  driver.join("w1", 1);
  driver.table.apply({ type: "noticesChanged", atMs: 1, isOn: true, delivered: [] });
  for (const [at, fails] of [false, true, true, false, false].entries()) {
    driver.submit(spec(1, 0, { options: { maxAttempts: 1 } }), `job-${at}`);
    if (fails) driver.fail(driver.running()[0]!);
    else driver.finishAll();
  }
  expect(driver.table.notices.pending.map(({ jobId, error }) => [jobId, error?.code])).toEqual([
    ["job-1", "OUTPUT_UNWRITABLE"],
    ["job-2", "OUTPUT_UNWRITABLE"],
    ["job-3", undefined],
  ]);
});
