/** The rules by which the table admits a run, and by which changes and other schedules alter what a schedule owes. */
import { describe, expect, it } from "vitest";
import type { DueRun, JobSpec, OutputEffect, Schedule, ScheduleChange, SpecOptions } from "../src/index.js";
import { appendedAround } from "../src/leader/appended-times.js";
import { queuedDueTimesMax } from "../src/limits.js";
import { noAccess } from "../src/table/access-list.js";
import type { DueOutcome, QueuedDue } from "../src/table/due-queue.js";
import type { JobTable } from "../src/table/job-table.js";
import { ScheduleList, withRecord } from "../src/table/schedule-list.js";
import { spec } from "./specs.js";

const specOf = (outputEffects: OutputEffect[], options: Partial<SpecOptions> = {}): JobSpec =>
  spec(1, 0, { out: "/out", options: { outputEffects, ...options } });
const keyed = (key: string): JobSpec => specOf(["adds"], { once: { name: "n", key, knownBy: "folder" } });
const [adding, replacing, plain] = [specOf(["adds"]), specOf(["replacesAll"]), specOf([])];
const timing = { cron: "0 0 * * *", timeZone: "UTC", nextMs: 500 };
const retry = { failures: 1, atMs: 50, untilMs: 90 };
const current = { dueMs: 5, jobId: "j", isQueued: false, untilMs: 0 };
const done = (dueMs: number): DueOutcome => ({ dueMs, state: "succeeded", hasPublished: true, jobId: "old" });
const missed = (dueMs: number): DueOutcome => ({ dueMs, state: "missed" });
const full = Array.from({ length: queuedDueTimesMax }, (_, at) => ({ dueMs: 1_000 + at }));
const runOf = (dueMs: number, given = adding, name = "n"): JobSpec => ({
  ...given,
  schedule: { name, dueMs },
});

/** Returns the schedule `n`, and its follower `f` if that is described. */
function listOf(own: Partial<Schedule> = {}, follower?: Partial<Schedule>): ScheduleList {
  const first = { name: "n", ...timing, spec: adding, revision: "r", createdMs: 1, computedMs: 1 };
  const second = { ...first, name: "f", cron: "", after: "n", nextMs: null, spec: plain, ...follower };
  return new ScheduleList([{ ...first, ...own }, ...(follower ? [second] : [])]);
}

function change(list: ScheduleList, what: ScheduleChange, name = "n"): string | undefined {
  const command = { type: "scheduleChanged", id: "new", atMs: 9, name, by: "ann", isAdmin: true } as const;
  return list.change({ ...command, change: what }, noAccess)?.code;
}

function changed(own: Partial<Schedule>, what: ScheduleChange): Schedule {
  const list = listOf(own);
  expect(change(list, what)).toBeUndefined();
  // A run that was proposed before the change must be refused.
  expect(list.get("n")!.revision).toBe("new");
  return list.get("n")!;
}

describe("a change", () => {
  const backfill = { type: "backfill", dueTimes: [2, 1], revision: "r", key: "k" } as const;

  it("queues a backfill once, and only for the revision that was checked", () => {
    const list = listOf();
    expect(change(list, { ...backfill, revision: "stale" })).toBe("OUTPUT_BUSY");
    expect([change(list, backfill), change(list, { ...backfill, dueTimes: [3] })]).toEqual([
      undefined,
      undefined,
    ]);
    expect(list.get("n")!.queue).toEqual([1, 2].map((dueMs) => ({ dueMs, isBackfill: true })));
    expect(changed({}, { ...backfill, isUnconfirmed: true }).queue![0]!.isUnconfirmed).toBe(true);
  });

  it("refuses a backfill for which the schedule or its follower has no room", () => {
    const lists = [listOf({ queue: full }), listOf({}, { queue: full })];
    expect(lists.map((list) => change(list, backfill))).toEqual(["LIMIT_EXCEEDED", "LIMIT_EXCEEDED"]);
  });

  it("records the due times that a cancel, a skip or a resume passes", () => {
    const queue: QueuedDue[] = [{ dueMs: 1, isBackfill: true }, { dueMs: 2 }];
    const outcomes = [missed(1)];
    expect(changed({ queue }, { type: "cancel", missed: [1] })).toMatchObject({
      queue: [queue[1]],
      outcomes,
    });
    const passed = { nextMs: 700, missed: [1] };
    expect(changed({}, { type: "skip", ...passed })).toMatchObject({ nextMs: 700, computedMs: 9, outcomes });
    expect(changed({ pausedBy: "ann" }, { type: "resume", ...passed })).toMatchObject({
      nextMs: 700,
      outcomes,
    });
  });

  it.each<[string, Partial<QueuedDue>, object, number[], DueOutcome[] | undefined]>([
    ["a try is missed", { retry }, {}, [2], [missed(1)]],
    ["an unconfirmed backfill is missed", { isBackfill: true, isUnconfirmed: true }, {}, [2], [missed(1)]],
    ["a confirmed backfill stays", { isBackfill: true }, {}, [1, 2], [missed(1)]],
    ["a repeat goes, and is not missed", { isBackfill: true }, { isRepeat: true }, [2], undefined],
  ])("drops a due time: %s", (_, marks, more, left, outcomes) => {
    const after = changed(
      { queue: [{ dueMs: 1, ...marks }, { dueMs: 2 }] },
      { type: "drop", dueMs: 1, ...more },
    );
    expect([after.queue!.map(({ dueMs }) => dueMs), after.outcomes]).toEqual([left, outcomes]);
  });

  it("drops the next due time only of a follower", () => {
    const nextAfter = (own: Partial<Schedule>, dueMs: number) => changed(own, { type: "drop", dueMs }).nextMs;
    expect([nextAfter({ after: "m" }, 500), nextAfter({ after: "m" }, 1), nextAfter({}, 500)]).toEqual([
      null,
      500,
      500,
    ]);
  });

  const moved = { ...timing, cron: "0 4 * * *", nextMs: 900, owed: [1, 2], missed: [3] };

  it.each<ScheduleChange>([
    { type: "update", timing: moved },
    { type: "set", spec: adding, ...moved },
  ])("of the times by $type keeps the due times that are owed, unless they have run", (what) => {
    expect(changed({ outcomes: [done(1)] }, what)).toMatchObject({
      nextMs: 900,
      queue: [{ dueMs: 2, isBackfill: true, isUnconfirmed: true }],
      outcomes: [done(1), missed(3)],
    });
  });

  it("of the code keeps the record, except for a new output, and replaces the policy", () => {
    const before = { outcomes: [done(4)], catchUp: true, retryForMs: 5, unkeyedUntilMs: 2, pausedBy: "ann" };
    const same = changed(before, { type: "set", spec: plain, ...timing });
    expect(same).toMatchObject({ spec: plain, outcomes: [done(4)], unkeyedUntilMs: 2, pausedBy: "ann" });
    expect([same.catchUp, same.retryForMs]).toEqual([undefined, undefined]);
    const policy = { catchUp: false, retryForMs: 7, unkeyedUntilMs: 3 };
    expect(
      changed(before, { type: "set", spec: plain, ...timing, ...policy, isNewOutput: true }),
    ).toMatchObject({
      ...policy,
      outcomes: [],
      unrecordedUntilMs: 4,
    });
  });

  it("drops the waiting tries only if it ends the retries", () => {
    const before = { retryForMs: 5, queue: [{ dueMs: 1, retry }, { dueMs: 2 }] };
    const changes: ScheduleChange[] = [
      { type: "update", policy: { catchUp: true } },
      { type: "update", policy: { retryForMs: 0 } },
      { type: "set", spec: adding, ...timing },
    ];
    expect(changes.map((what) => changed(before, what).queue!.length)).toEqual([2, 1, 1]);
  });
});

describe("a run", () => {
  const next: DueRun = { revision: "r", kind: "next", nextMs: 900 };
  const [queued, byHand] = [{ ...next, kind: "queued" } as const, { ...next, kind: "byHand" } as const];

  it.each<[string, Partial<Schedule>, DueRun, boolean]>([
    ["that is next", {}, next, true],
    ["of an old revision", { revision: "new" }, next, false],
    ["of a paused schedule", { pausedBy: "ann" }, next, false],
    ["by hand, in any case", { pausedBy: "ann", revision: "new" }, byHand, true],
    ["that waits", { queue: [{ dueMs: 4 }, { dueMs: 5 }] }, queued, true],
    ["that waits no longer", { queue: [{ dueMs: 4 }] }, queued, false],
    ["of an empty queue", {}, queued, false],
  ])("%s is admitted or not", (_, own, run, isAdmitted) => {
    expect(listOf(own).admits(runOf(5), run, noAccess)).toBe(isAdmitted);
  });

  const reading: QueuedDue = { dueMs: 4, needsOutput: true };

  it.each<[string, Partial<Schedule>, boolean, boolean]>([
    ["is idle", {}, false, false],
    ["runs for an ordinary success", { current }, false, true],
    ["reads the output", { current: { ...current, needsOutput: true } }, true, true],
    ["is due", { nextMs: 4 }, false, true],
    ["waits to read the output", { queue: [{ dueMs: 3 }, reading] }, true, true],
    ["waits to try that again", { queue: [{ ...reading, retry }] }, false, false],
    ["is paused", { nextMs: 4, queue: [reading], pausedBy: "ann" }, false, false],
  ])("that replaces an output may have to wait if its follower %s", (_, follower, holdsNext, holdsQueued) => {
    const admitted = (given: JobSpec): boolean[] => {
      const list = listOf({ spec: given, queue: [{ dueMs: 5 }] }, follower);
      return [list.admits(runOf(500), next, noAccess), list.admits(runOf(5), queued, noAccess)];
    };
    expect([admitted(replacing), admitted(adding)]).toEqual([
      [!holdsNext, !holdsQueued],
      [true, true],
    ]);
  });

  it("that needs an output waits while that is being replaced", () => {
    const isAdmitted = (own: Partial<Schedule>, due: QueuedDue): boolean =>
      listOf(own, { queue: [due] }).admits(runOf(4, plain, "f"), queued, noAccess);
    expect([
      isAdmitted({ current }, reading),
      isAdmitted({}, reading),
      isAdmitted({ current }, { dueMs: 4 }),
    ]).toEqual([false, true, true]);
  });

  it.each<[JobSpec, DueRun, string | undefined]>([
    [runOf(5), byHand, "already added the rows"],
    [runOf(5, keyed("k")), byHand, 'the rows of the key "k"'],
    [runOf(5, replacing), byHand, undefined],
    [runOf(6), byHand, undefined],
    [runOf(7), byHand, undefined],
    [runOf(5), queued, undefined],
  ])("by hand is refused only if it would add published rows again (%#)", (given, run, text) => {
    const list = listOf({ outcomes: [done(5), { dueMs: 6, state: "failed", hasPublished: true }] });
    expect(list.repeatRefusal(given, run)?.message).toEqual(text && expect.stringContaining(text));
  });

  it.each<[DueRun, Partial<Schedule>]>([
    [
      { ...next, missed: [3] },
      { nextMs: 900, lastDueMs: 5, computedMs: 8, current },
    ],
    [queued, { nextMs: 500, lastDueMs: 2, computedMs: 1, current: { ...current, isQueued: true } }],
    [byHand, { nextMs: 500, lastDueMs: 2, current }],
    [
      { ...byHand, isDue: true },
      { nextMs: 500, current: { ...current, isQueued: true } },
    ],
  ])("uses up the next due time only if it is for that: %j", (run, expected) => {
    const list = listOf({ lastDueMs: 2 });
    list.started({ id: "j", spec: runOf(5), submittedMs: 8 }, run);
    expect(list.get("n")).toMatchObject({
      ...expected,
      ...(run.kind !== "byHand" && { current: { ...expected.current, untilMs: 8 } }),
      revision: "j",
      lastJobId: "j",
      unrecordedUntilMs: 2,
      outcomes: [...(run.missed ?? []).map(missed), { dueMs: 5, state: "running" }],
    });
  });

  it("that is resumed takes the place of its waiting try", () => {
    const list = listOf({ outcomes: [{ dueMs: 5, state: "failed" }], queue: [{ dueMs: 5, retry }] });
    list.resumed({ id: "j", spec: runOf(5), submittedMs: 8 });
    expect([list.get("n")!.queue, list.get("n")!.outcomes![0]!.state]).toEqual([undefined, "running"]);
  });
});

it("the runs before a schedule's record count as unknown, and only those", () => {
  const untilOf = (own: Partial<Schedule>) => withRecord(listOf(own).get("n")!).unrecordedUntilMs;
  const all = [{ lastDueMs: 4 }, {}, { lastDueMs: 4, outcomes: [] }, { lastDueMs: 4, unrecordedUntilMs: 2 }];
  expect(all.map(untilOf)).toEqual([4, undefined, undefined, 2]);
});

describe("the follower of a run", () => {
  function followerAfter(own: Partial<Schedule>, follower: Partial<Schedule>, isSuccess = true): Schedule {
    const list = listOf({ current, ...own }, follower);
    const job = { id: "j", spec: runOf(5, own.spec), submittedMs: 1, committedMs: null, stages: [] };
    expect(list.ended({ ...job, state: isSuccess ? "succeeded" : "failed" }, 9, noAccess)).toBe(false);
    return list.get("f")!;
  }
  const waited = { current: { ...current, isQueued: true } };
  const running = (key?: string): DueOutcome[] => [{ dueMs: 5, state: "running", ...(key && { key }) }];
  const daily = specOf([], { period: "day" });

  it.each<[string, Partial<Schedule>, Partial<Schedule>, number | null, object[] | undefined]>([
    ["that is ordinary", {}, { nextMs: 4 }, 5, undefined],
    ["that is older than the last", {}, { nextMs: 6 }, 6, undefined],
    ["from the queue", waited, {}, null, [{ dueMs: 5 }]],
    ["from the queue of another job", { current: { ...waited.current, jobId: "x" } }, {}, 5, undefined],
    ["that catches up", { catchUp: true }, {}, null, [{ dueMs: 5 }]],
    ["if it catches up itself", {}, { catchUp: true }, null, [{ dueMs: 5 }]],
    ["if it has periods", {}, { spec: daily }, null, [{ dueMs: 5 }]],
    ["with a key that is needed", { spec: daily, outcomes: running("k") }, {}, null, [{ dueMs: 5 }]],
    ["with a key that is not needed", { outcomes: running("k") }, {}, 5, undefined],
    ["that is needed without a key", { spec: daily, outcomes: running() }, {}, 5, undefined],
    ["that replaces all", { ...waited, spec: replacing }, {}, null, [{ dueMs: 5, needsOutput: true }]],
    ["that is late", waited, { lastDueMs: 7 }, null, [{ dueMs: 5 }]],
    ["that is late, if it replaces all", waited, { lastDueMs: 7, spec: replacing }, 7, undefined],
    ["that is its last one again", waited, { lastDueMs: 5, spec: replacing }, null, [{ dueMs: 5 }]],
    ["that is not late but ordinary", {}, { lastDueMs: 7, spec: replacing }, 5, undefined],
    [
      "of a backfill",
      { current: { ...waited.current, isBackfill: true, isUnconfirmed: true } },
      { lastDueMs: 7, spec: replacing },
      null,
      [{ dueMs: 5, isBackfill: true, isUnconfirmed: true }],
    ],
    ["if its queue is full", waited, { queue: full }, 5, full],
  ])("%s becomes due, or gets a run of its own", (_, own, follower, nextMs, queue) => {
    const after = followerAfter(own, follower);
    expect([after.nextMs, after.queue, after.revision]).toEqual([nextMs, queue, "j"]);
  });

  it("does nothing after a failure, and misses the due time while it is paused", () => {
    expect(followerAfter(waited, {}, false)).toEqual(listOf({}, {}).get("f"));
    expect(followerAfter(waited, { pausedBy: "ann" })).toMatchObject({ nextMs: null, outcomes: [missed(5)] });
  });

  it("misses the runs whose input has been replaced", () => {
    const queue: QueuedDue[] = [
      { dueMs: 1, needsOutput: true },
      { dueMs: 2, retry },
      { dueMs: 3, retry, isBackfill: true },
      { dueMs: 4 },
    ];
    expect(followerAfter({ spec: replacing }, { queue })).toMatchObject({
      queue: queue.slice(2),
      outcomes: [missed(1), missed(2)],
    });
    expect(followerAfter({}, { queue }).queue).toEqual(queue);
  });
});

describe("the runs that may have appended the same rows", () => {
  const tableOf = (outcomes: DueOutcome[], ...jobs: { spec: JobSpec; committedMs: number | null }[]) =>
    ({ schedules: listOf({ outcomes }), jobs: () => jobs.values() }) as unknown as JobTable;
  const committed = (given: JobSpec) => ({ spec: given, committedMs: 1 });

  it("are the nearest published one on each side", () => {
    const table = tableOf([done(1), done(30), missed(40), missed(60), done(70), done(800)]);
    expect([50, 0, 900].map((dueMs) => appendedAround(runOf(dueMs), table))).toEqual([[30, 70], [1], [800]]);
  });

  it("include the same due time only under another key", () => {
    const outcomes = [
      done(5),
      { ...done(5), key: "k" },
      { ...done(5), key: "other" },
      { ...done(4), key: "k" },
    ];
    expect(outcomes.map((each) => appendedAround(runOf(5, keyed("k")), tableOf([each])))).toEqual([
      [],
      [],
      [5],
      [],
    ]);
  });

  it("include the committed appends of a deleted schedule with the same name and output", () => {
    const jobs = [
      committed(runOf(100)),
      committed(runOf(2)),
      committed(runOf(1)),
      committed(runOf(3, adding, "other")),
      committed({ ...runOf(4), out: "/other" }),
      committed(runOf(5, replacing)),
      committed(runOf(6, keyed("k"))),
      committed(adding),
      { spec: runOf(7), committedMs: null },
    ];
    expect(appendedAround(runOf(9, keyed("k")), tableOf([], ...jobs))).toEqual([2, 100]);
  });

  it("are not sought for a job that does not append, or for a user's run without a key", () => {
    const byUser = (given: JobSpec): JobSpec => ({
      ...given,
      schedule: { name: "n", dueMs: 5, trigger: "user" },
    });
    const specs = [adding, runOf(5, replacing), byUser(adding), byUser(keyed("k"))];
    expect(specs.map((given) => appendedAround(given, tableOf([done(1)])))).toEqual([[], [], [], [1]]);
  });
});
