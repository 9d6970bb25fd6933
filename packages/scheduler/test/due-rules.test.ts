/** The rules by which a schedule owes, repeats or gives up a due time. A mistake in one loses or doubles a day's rows. */
import { describe, expect, it } from "vitest";
import type { JobSpec, OutputEffect, SpecOptions } from "../src/index.js";
import { dueOutcomesMax, queuedDueTimesMax } from "../src/limits.js";
import {
  appends,
  awaitingTry,
  catchesUp,
  type DueOutcome,
  type DueState,
  type EndedRun,
  hasRoomFor,
  mayUndo,
  needsEachRun,
  openDueTimes,
  type Run,
  readyDue,
  withEnded,
  withMissed,
  withoutBackfill,
  withoutOutcomes,
  withoutQueued,
  withQueued,
  withStarted,
  withStartedByHand,
} from "../src/table/due-queue.js";
import { spec } from "./specs.js";

const specOf = (outputEffects: OutputEffect[], options: Partial<SpecOptions> = {}): JobSpec =>
  spec(1, 0, { options: { outputEffects, ...options } });
const keyed = (key: string): JobSpec => specOf(["adds"], { once: { name: "n", key, knownBy: "folder" } });
const [adding, replacing, daily] = [specOf(["adds"]), specOf(["replacesAll"]), specOf([], { period: "day" })];
const retry = { failures: 1, atMs: 50, untilMs: 90 };
const range = (length: number): number[] => Array.from({ length }, (_, at) => at + 1);
const timesOf = (all: readonly { dueMs: number }[] = []): number[] => all.map(({ dueMs }) => dueMs);

function runOf(dueMs: number, given = adding): Run {
  const period = given.options.period && { period: "2027-03-01" };
  return { id: "j", submittedMs: 1_000, spec: { ...given, schedule: { name: "n", dueMs, ...period } } };
}

function ended(state: DueState, run: Run, more: Partial<EndedRun> = {}, atMs = 2_000): DueState {
  return withEnded(state, { ...run, state: "failed", committedMs: null, stages: [], ...more }, atMs);
}

describe("the queue", () => {
  it("has each due time once, oldest first, with its latest marks", () => {
    const state = withQueued<DueState>({ queue: [{ dueMs: 10, retry }, { dueMs: 30 }] }, [
      { dueMs: 10, isBackfill: true },
      { dueMs: 9 },
    ]);
    expect(state.queue).toEqual([{ dueMs: 9 }, { dueMs: 10, isBackfill: true }, { dueMs: 30 }]);
  });

  it("offers a try from its time on, and later due times until then", () => {
    const state = { queue: [{ dueMs: 1, retry }, { dueMs: 2 }, { dueMs: 3 }] };
    expect([49, 50].map((nowMs) => readyDue(state, nowMs)?.dueMs)).toEqual([2, 1]);
    expect(readyDue({}, 50)).toBeUndefined();
  });

  it("names the failed job only of a due time whose try waits", () => {
    const outcomes = [1, 2, 3].map((dueMs): DueOutcome => ({ dueMs, state: "failed", jobId: `j${dueMs}` }));
    const state = { outcomes, queue: [{ dueMs: 1 }, { dueMs: 2, retry }] };
    expect([1, 2, 3].map((dueMs) => awaitingTry(state, dueMs))).toEqual([undefined, "j2", undefined]);
  });

  it("has room up to its limit, and always for a due time that waits already", () => {
    const state = { queue: range(queuedDueTimesMax - 1).map((dueMs) => ({ dueMs })) };
    const wanted = [[-1], [-1, -2], [-1, 1, 2]];
    expect(wanted.map((times) => hasRoomFor(state, times))).toEqual([true, false, true]);
  });

  it("drops only the chosen due times", () => {
    const state = { queue: [{ dueMs: 1 }, { dueMs: 2 }] };
    expect(withoutQueued(state, ({ dueMs }) => dueMs === 1)).toEqual({ queue: [{ dueMs: 2 }] });
    expect(withoutQueued(state, () => true)).toStrictEqual({});
  });

  it("keeps the tries of regular runs when a backfill is cancelled", () => {
    const current = { dueMs: 3, jobId: "j", isQueued: true, untilMs: 9 };
    const queue = [
      { dueMs: 1, isBackfill: true as const },
      { dueMs: 2, retry },
    ];
    expect(withoutBackfill({ queue, current })).toEqual({ queue: [queue[1]], current });
    expect(withoutBackfill({ current: { ...current, isBackfill: true as const } }).current.untilMs).toBe(0);
  });

  it("lets only a confirmed backfill undo a later run", () => {
    const backfill = { dueMs: 1, isBackfill: true } as const;
    const dues = [undefined, { dueMs: 1 }, backfill, { ...backfill, isUnconfirmed: true } as const];
    expect(dues.map(mayUndo)).toEqual([false, false, true, false]);
  });
});

describe("a schedule", () => {
  const reader = { ...adding.reader, followsDueTime: true } as JobSpec["reader"];
  const sources = [adding.reader, reader].map((each) => ({ inputs: [], reader: each }));
  const load = specOf(["adds"], { loading: { name: "n", reload: [] } });

  it("appends if it adds rows and is no load", () => {
    expect([adding, load, replacing, daily].map(appends)).toEqual([true, false, false, false]);
  });

  it.each<[string, DueState, boolean, boolean]>([
    ["with periods", { spec: daily }, true, true],
    ["with periods that does not catch up", { spec: daily, catchUp: false }, true, false],
    ["with a path from its due time", { spec: { ...specOf([]), sources } }, true, true],
    ["with fixed paths", { spec: { ...specOf([]), sources: sources.slice(0, 1) } }, false, false],
    ["that replaces all", { spec: { ...replacing, sources }, catchUp: true }, false, true],
    ["that appends", { spec: adding }, false, false],
    ["that appends and catches up", { spec: adding, catchUp: true }, true, true],
    ["that loads and catches up", { spec: load, catchUp: true }, false, true],
  ])("%s knows whether it needs and makes up each run", (_, state, isNeeded, isMadeUp) => {
    expect([needsEachRun(state), catchesUp(state)]).toEqual([isNeeded, isMadeUp]);
  });

  it("lists as open what has failed or was missed, unless it waits or its key has succeeded", () => {
    const outcomes: DueOutcome[] = [
      { dueMs: 1, state: "failed" },
      { dueMs: 2, state: "missed" },
      { dueMs: 3, state: "succeeded" },
      { dueMs: 4, state: "running" },
      { dueMs: 5, state: "failed", isByHand: true },
      { dueMs: 6, state: "failed" },
      { dueMs: 7, state: "failed", key: "done" },
      { dueMs: 8, state: "succeeded", key: "done" },
      { dueMs: 9, state: "failed", key: "lacking" },
    ];
    expect(openDueTimes({ spec: daily, outcomes, queue: [{ dueMs: 6 }] })).toEqual([1, 2, 9]);
    expect(openDueTimes({ spec: replacing, outcomes })).toEqual([]);
  });
});

describe("the record", () => {
  const published = (dueMs: number): DueOutcome => ({ dueMs, state: "succeeded", hasPublished: true });
  const missed = (dueMs: number): DueOutcome => ({ dueMs, state: "missed" });

  it("never calls a due time missed that has run", () => {
    expect(withMissed({ outcomes: [published(2)] }, [3, 2, 1])).toEqual({
      outcomes: [missed(1), published(2), missed(3)],
    });
  });

  it.each<[DueOutcome[], number, number]>([
    [[published(1), published(2), missed(3)], 0, 2],
    [[published(1), { dueMs: 4, state: "running" }], 0, 4],
    [[published(1)], 7, 7],
    [[missed(3)], 0, 0],
  ])("remembers up to when rows may exist, once it is cleared (%#)", (outcomes, before, after) => {
    expect(withoutOutcomes({ outcomes, unrecordedUntilMs: before })).toEqual({
      outcomes: [],
      unrecordedUntilMs: after,
    });
  });

  it.each<[DueOutcome, number | undefined, number | undefined]>([
    [published(2), undefined, 2],
    [{ dueMs: 2, state: "running" }, undefined, 2],
    [missed(2), undefined, 1],
    [published(2), 77, 77],
  ])("remembers the same of the oldest outcomes, which it forgets (%#)", (second, before, after) => {
    const outcomes = range(dueOutcomesMax).map(published).with(1, second);
    const state = withMissed<DueState>(
      { outcomes, ...(before && { unrecordedUntilMs: before }) },
      [901, 902],
    );
    expect([state.outcomes!.length, state.outcomes![0]!.dueMs]).toEqual([dueOutcomesMax, 3]);
    expect(state.unrecordedUntilMs).toBe(after);
  });

  it("forgets the periods that have succeeded before those that are lacking", () => {
    const outcomes = range(dueOutcomesMax).map(published).with(0, missed(1)).with(2, missed(3));
    const state = withMissed<DueState>({ spec: daily, outcomes }, [901, 902]);
    expect(timesOf(state.outcomes).slice(0, 3)).toEqual([1, 3, 5]);
    expect([state.outcomes!.length, state.unrecordedUntilMs]).toEqual([dueOutcomesMax, undefined]);
  });

  it("keeps the latest period, even if it is the only one that has succeeded", () => {
    const outcomes = range(dueOutcomesMax).map(missed).with(-1, published(dueOutcomesMax));
    expect(withMissed({ spec: daily, outcomes }, [0.5]).outcomes.at(-1)).toEqual(published(dueOutcomesMax));
  });

  it.each<[string, Partial<DueOutcome> | undefined, JobSpec, string | undefined]>([
    ["a first run", undefined, keyed("k"), "k"],
    ["a failed run without a key", { state: "failed" }, keyed("k"), "k"],
    ["rows under the same key", { hasPublished: true, key: "k" }, keyed("k"), "k"],
    ["rows without a key", { hasPublished: true }, keyed("k"), undefined],
    ["rows under another key", { hasPublished: true, key: "other" }, keyed("k"), undefined],
    ["a run that has lost its key", { hasPublished: true, key: "k" }, adding, undefined],
    ["a period", undefined, specOf([], { ...keyed("k").options, period: "day" }), undefined],
  ])("has a key only if it protects all rows of the due time: %s", (_, before, given, key) => {
    const outcomes: DueOutcome[] = before ? [{ dueMs: 5, state: "succeeded", ...before }] : [];
    const [outcome] = withStarted({ outcomes }, runOf(5, given), false).outcomes;
    expect([outcome!.state, outcome!.key, outcome!.hasPublished]).toEqual([
      "running",
      key,
      before?.hasPublished,
    ]);
  });
});

describe("a run that starts", () => {
  const queue = [{ dueMs: 4 }, { dueMs: 5, isBackfill: true as const, retry }];

  it("leaves the queue, and keeps the marks and the end of its tries", () => {
    expect(withStarted<DueState>({ queue, retryForMs: 7 }, runOf(5), true)).toMatchObject({
      queue: [{ dueMs: 4 }],
      current: { dueMs: 5, jobId: "j", isBackfill: true, isQueued: true, untilMs: 90 },
    });
    expect(withStarted<DueState>({ queue, retryForMs: 7 }, runOf(6), false).current).toEqual({
      dueMs: 6,
      jobId: "j",
      isQueued: false,
      untilMs: 1_007,
    });
  });

  it.each<[string, DueState, Run, true | undefined, boolean, number]>([
    ["its own start", { queue, retryForMs: 7 }, runOf(6), undefined, false, 0],
    ["a due time", {}, runOf(6), true, true, 0],
    ["a period", {}, runOf(6, daily), undefined, true, 0],
    ["a waiting try", { queue }, runOf(5), undefined, true, 90],
    ["a missed time", { outcomes: [{ dueMs: 6, state: "missed" }] }, runOf(6), undefined, true, 0],
  ])("by hand for %s is recorded as such", (_, state, run, isDue, isQueued, untilMs) => {
    const { current, outcomes, queue: left } = withStartedByHand(state, run, isDue);
    const { dueMs } = run.spec.schedule!;
    expect(current).toMatchObject({ dueMs, jobId: "j", isQueued, untilMs });
    expect(outcomes).toEqual([{ dueMs, state: "running", jobId: "j", ...(!isQueued && { isByHand: true }) }]);
    expect(timesOf(left)).not.toContain(dueMs);
  });
});

describe("a run that ends", () => {
  const retryForMs = 2_560_000;
  const started = (run: Run, state: DueState = {}): DueState =>
    withStarted({ retryForMs, ...state }, run, false);
  const calling = (startedMs: number | null, makesCalls = true): Partial<EndedRun> => ({
    stages: [
      { stage: {}, startedMs: 1 },
      { stage: { makesCalls }, startedMs },
    ],
  });
  const early = specOf(["adds", "writesEarly"]);

  it.each<[string, JobSpec, Partial<EndedRun>, boolean, boolean]>([
    ["has succeeded", adding, { state: "succeeded" }, true, false],
    ["has failed", adding, {}, false, true],
    ["was cancelled", adding, { state: "cancelled" }, false, false],
    ["has failed in its commit", adding, { committedMs: 1 }, true, false],
    ["has begun to write batches", early, calling(1), true, false],
    ["has not begun to write them", early, calling(null), false, true],
    ["has begun only other stages", early, calling(1, false), false, true],
    ["has made calls that write nothing", adding, calling(1), false, true],
  ])("is tried again only if it cannot have published: it %s", (_, given, how, hasPublished, isRetried) => {
    const { outcomes, queue, current } = ended(started(runOf(5, given)), runOf(5, given), how);
    const state = how.state === "succeeded" ? "succeeded" : "failed";
    expect(outcomes).toEqual([{ dueMs: 5, state, jobId: "j", ...(hasPublished && { hasPublished }) }]);
    expect([timesOf(queue), current]).toEqual([isRetried ? [5] : [], undefined]);
  });

  it("gets pauses that double up to a limit, and a last try at the end of its time", () => {
    const retryAfter = (failures: number, atMs: number, ownMs = retryForMs) => {
      const queue = [{ dueMs: 5, retry: { failures, atMs: 0, untilMs: 1e6 } }];
      return ended(started(runOf(5), { queue, retryForMs: ownMs }), runOf(5), {}, atMs).queue?.[0]?.retry;
    };
    expect([0, 1, 4, 9].map((failures) => retryAfter(failures, 1)!.atMs)).toEqual([
      10_001, 20_001, 160_001, 320_001,
    ]);
    expect(retryAfter(0, 1, 5)!.atMs).toBe(1_001);
    expect(retryAfter(2, 1e6 - 1)).toEqual({ failures: 3, atMs: 1e6, untilMs: 1e6 });
    expect([retryAfter(2, 1e6), retryAfter(2, 1, 0)]).toEqual([undefined, undefined]);
  });

  it("passes its marks on to its next try", () => {
    const due = { dueMs: 5, isBackfill: true, isUnconfirmed: true, needsOutput: true } as const;
    expect(ended(started(runOf(5), { queue: [due] }), runOf(5)).queue).toMatchObject([due]);
  });

  it("gets no try if the queue is full", () => {
    const queue = range(queuedDueTimesMax).map((dueMs) => ({ dueMs: dueMs + 10 }));
    expect(ended(started(runOf(5), { queue }), runOf(5)).queue).toHaveLength(queuedDueTimesMax);
  });

  it("leaves the current run alone if it is another job", () => {
    const state = started(runOf(5), { outcomes: [{ dueMs: 4, state: "running", hasPublished: true }] });
    expect(ended(state, { ...runOf(3), id: "old" })).toBe(state);
    expect(ended(state, { ...runOf(4), id: "old" })).toEqual({
      ...state,
      outcomes: [{ dueMs: 4, state: "failed", jobId: "old", hasPublished: true }, state.outcomes![1]],
    });
  });

  it.each([
    [replacing, "succeeded", [3, 6]],
    [replacing, "cancelled", [3, 4, 6]],
    [adding, "succeeded", [3, 4, 6]],
  ] as const)("drops earlier tries only if it has replaced their output (%#)", (given, state, left) => {
    const queue = [{ dueMs: 3, isBackfill: true as const }, { dueMs: 4, retry }, { dueMs: 6 }];
    expect(timesOf(ended(started(runOf(5, given), { queue }), runOf(5, given), { state }).queue)).toEqual(
      left,
    );
  });
});
