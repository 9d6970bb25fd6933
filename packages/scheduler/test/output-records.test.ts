import type { Stage } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { locationsOf } from "../src/attempts/output-locations.js";
import { WorkerPool } from "../src/attempts/worker-pool.js";
import type { Command, JobTable } from "../src/index.js";
import { looping, specOf } from "./plans.js";
import { spec, withStage } from "./specs.js";
import {
  after,
  decision,
  finished,
  jobId,
  lost,
  planned,
  tableOf,
  theJob,
  typesOf,
} from "./table-commands.js";

const output = { stage: 0, task: 0, attempt: 1, epoch: 1 };
const mapped = (): JobTable => after(tableOf(2, 1, { keepMs: 1 }), finished(0, 0), finished(0, 1));

/** Returns where readers look for the first map output, in order. */
function placesIn(table: JobTable): string[] {
  const { holders, entries } = locationsOf(theJob(table), theJob(table).stages[0]!, new WorkerPool());
  const entry = entries.find(({ task }) => task === 0);
  return [entry, entry?.replica].flatMap((at) => (at ? `${holders[at.holder]!.workerId} ${at.path}` : []));
}

describe("a logged copy of a map output", () => {
  const copied = (from: string, to: string, isHandOver = false, more = {}): Command => ({
    type: "outputsCopied",
    jobId,
    atMs: 20,
    from,
    to,
    isHandOver,
    copies: [{ ...output, path: `/${to}`, ...more }],
  });

  it("is read first only after a hand-over", () => {
    expect(placesIn(after(mapped(), copied("w1", "w2")))).toEqual(["w1 /seg/0", "w2 /w2"]);
    expect(placesIn(after(mapped(), copied("w1", "w2", true)))).toEqual(["w2 /w2", "w1 /seg/0"]);
    expect(placesIn(after(mapped(), copied("w1", "w2"), copied("w2", "w3")))).toEqual(["w2 /w2", "w3 /w3"]);
  });

  it("leaves one place when either worker is lost", () => {
    const without = (workerId: string) => placesIn(after(mapped(), copied("w1", "w2"), lost(workerId, [0])));
    expect(["w1", "w2", "w3"].map(without)).toEqual([["w2 /w2"], ["w1 /seg/0"], ["w1 /seg/0", "w2 /w2"]]);
  });

  it("is ignored unless its sender holds the current output, and the job may still read it", () => {
    for (const command of [
      copied("w1", "w1"),
      copied("w3", "w2"),
      copied("w1", "w2", false, { attempt: 2 }),
      copied("w1", "w2", false, { stage: 5 }),
      lost("w1", [0], 5),
    ])
      expect(mapped().apply(command)).toEqual([]);
    for (const before of [[lost("w1", [0])], [finished(1, 0), ...decision()]])
      expect(after(mapped(), ...before).apply(copied("w1", "w2"))).toEqual([]);
  });

  it("does not count on the worker that has made the output", () => {
    const segment = { path: "/s", bytes: 1, digest: "d", replica: { workerId: "w1", path: "/r" } };
    expect(placesIn(after(tableOf(1, 1), finished(0, 0, { result: { segment } })))).toEqual(["w1 /s"]);
  });
});

describe("a lost output that is found again", () => {
  const found = (more = {}, workerId = "w1"): Command => ({
    type: "outputsFound",
    jobId,
    atMs: 40,
    workerId,
    outputs: [{ ...output, ...more }],
  });
  const bothLost = (): JobTable => after(mapped(), lost("w1", [0, 1]));

  it("counts once, and the last one closes its stage", () => {
    const table = bothLost();
    expect([table.apply(found()), table.apply(found())]).toEqual([
      [{ type: "outputFound", jobId, stage: 0, task: 0 }],
      [],
    ]);
    expect(typesOf(table.apply(found({ task: 1 })))).toEqual(["outputFound", "stageDone"]);
  });

  it("is ignored from another worker or attempt, and during the commit", () => {
    for (const command of [found({}, "w2"), found({ epoch: 2 }), found({ stage: 5 })])
      expect(after(bothLost(), finished(1, 0)).apply(command)).toEqual([]);
    expect(after(bothLost(), finished(1, 0), ...decision()).apply(found())).toEqual([]);
  });

  it("closes and drops a stage whose readers have finished meanwhile", () => {
    const table = after(bothLost(), finished(1, 0));
    expect(typesOf(table.apply(found()))).toEqual([
      "outputFound",
      "outputFound",
      "outputsDropped",
      "stageDone",
    ]);
    expect(theJob(table).stages[0]).toMatchObject({ done: 2, isDropped: true });
  });

  it("has only its latest observations counted if it is recomputed instead", () => {
    const seen = (attempt: number) => finished(0, 0, { attempt, result: { observed: { keys: attempt } } });
    expect(theJob(after(tableOf(2, 1), seen(1), lost("w1", [0]), seen(5))).stages[0]!.observed).toEqual(
      new Map([["keys", 5]]),
    );
  });
});

it.each<[Partial<Stage>, number, number[]]>([
  [{ name: "read" }, 0, [0]],
  [{ name: "read" }, 1, []],
  [{ name: "read", round: 1 }, 1, [0]],
])("a stage with %j and keepMs %i is dropped two stages later: %j", (more, keepMs, dropped) => {
  const table = planned(
    { ...withStage(specOf(looping(1)), 0, more), options: { ...spec(1, 1).options, keepMs } },
    1,
    1,
  );
  const dropsAt = (stage: number) =>
    table.apply(finished(stage, 0)).flatMap((event) => (event.type === "outputsDropped" ? event.stage : []));
  expect([0, 1, 2, 3].map(dropsAt)).toEqual([[], [], dropped, []]);
});
