import { expect, it } from "vitest";
import {
  type DueState,
  type Run,
  readyDue,
  withEnded,
  withQueued,
  withRestarted,
  withStarted,
} from "../src/table/due-queue.js";
import { spec } from "./specs.js";

const [monday, tuesday] = [1_000, 2_000];

function runOf(id: string, dueMs: number): Run {
  const appends = spec(1, 0, { out: "/out", options: { mode: "append" } });
  return { id, submittedMs: 5_000, spec: { ...appends, schedule: { name: "load", dueMs } } };
}

const ended = (state: DueState, run: Run, how: "failed" | "succeeded"): DueState =>
  withEnded(state, { ...run, state: how, committedMs: null, stages: [] }, 6_000);

it.each(["failed", "retried"])(
  "a user's run under the id %s takes the place of the waiting try, so that its day is appended once",
  (id) => {
    const first = runOf("failed", monday);
    const failed = ended(withStarted({ retryForMs: 3_600_000 }, first, false), first, "failed");
    const waiting = withQueued(failed, [{ dueMs: tuesday, isBackfill: true }]);
    expect(readyDue(waiting, 3_600_000)).toMatchObject({ dueMs: monday, retry: { failures: 1 } });

    const restarted = withRestarted(waiting, runOf(id, monday));
    expect(restarted.outcomes).toEqual([{ dueMs: monday, state: "running", jobId: id }]);
    for (const state of [restarted, ended(restarted, runOf(id, monday), "succeeded")])
      expect(state.queue).toEqual([{ dueMs: tuesday, isBackfill: true }]);
  },
);

it("a user's run of a due time that was never recorded changes nothing", () => {
  const waiting = withQueued({}, [{ dueMs: monday }]);
  expect(withRestarted(waiting, runOf("old", monday))).toBe(waiting);
});
