/** Schedules that append without `--period`, on the leader's service and a real job table. */
import { encodeValue } from "@fanfold/records";
import { type JobSpec, type SpecOptions, upgradeScheduleSpec } from "@fanfold/scheduler";
import { describe, expect, it } from "vitest";
import { DueTimes } from "../src/schedules/due-times.js";
import { overwriteBetweenRuns } from "../src/schedules/newer-results.js";
import { Cluster, hourMs, specOf } from "./scheduled-cluster.js";

const keyed: Partial<SpecOptions> = { mode: "append", once: { name: "job", key: "", knownBy: "folder" } };
const kinds: [string, Partial<SpecOptions>][] = [
  ["with keys", keyed],
  ["without keys", {}],
];

const keysOf = ({ table }: Cluster): unknown[] => [...table.jobs()].map(({ spec }) => spec.options.once?.key);

async function passTo(cluster: Cluster, time: string, how?: "fails"): Promise<void> {
  cluster.nowMs = Date.parse(`2027-${time}Z`);
  for (let round = 0; round < 3; round += 1) await cluster.settle(how);
}

/** It has had its run of 1 June, at 02:30 in Berlin. */
async function ranOnce(options: Partial<SpecOptions>, how?: "fails"): Promise<Cluster> {
  const cluster = new Cluster("2027-06-01T00:00Z");
  await cluster.set("load", ["adds"], { options });
  await passTo(cluster, "06-01T05:00", how);
  return cluster;
}

it.each([
  ["30 2 * * *", "2027-06-01T00:30Z", "2027-06-01"],
  ["30 0 * * MON", "2027-06-06T22:30Z", "2027-06-07"],
  ["@monthly", "2027-05-31T22:00Z", "2027-06"],
  ["0 0 1,15 * *", "2027-06-14T22:00Z", "2027-06-15"],
  ["15 */6 * * *", "2027-06-01T04:15Z", "2027-06-01T04"],
  ["*/30 * * * *", "2027-06-01T04:30Z", "2027-06-01T04:30:00.000Z"],
  // The clocks go forward, which moves 02:30 into the hour of 03:30.
  ["30 2,3 * * *", "2027-03-28T01:00Z", "2027-03-28T01"],
  ["30 2,3 * * *", "2027-03-28T01:30Z", "2027-03-28T01:30:00.000Z"],
])("the run of %j at %s has the key of %s", (cron, time, name) => {
  const times = new DueTimes({ cron, timeZone: "Europe/Berlin" });
  const ms = Date.parse(time);
  expect([times.next(ms - 1), times.spanOf(ms).key]).toEqual([ms, `due ${name}`]);
});

describe.each(kinds)("a daily append %s", (_, options) => {
  const move = (cluster: Cluster, cron: string) => cluster.set("load", ["adds"], { cron, options });

  it("is run by hand for its latest due time, unless that is published", async () => {
    const cluster = await ranOnce(options, "fails");
    await cluster.act("load", "run");
    await cluster.settle();
    await expect(cluster.act("load", "run")).rejects.toThrow(/already.*--yes/);
    await passTo(cluster, "06-02T05:00");
    expect(cluster.started["load"]).toEqual(["06-01T00:30", "06-01T00:30", "06-02T00:30"]);
  });

  it("shows a day as open whose only run was by hand, and has failed", async () => {
    const cluster = await ranOnce(options);
    await cluster.act("load", "pause");
    cluster.nowMs += 24 * hourMs;
    await cluster.act("load", "run");
    await cluster.settle("fails");
    expect((await cluster.act("load", "resume"))[0]!.open).toBe(1);
  });

  it("runs each day once when its time moves later and earlier", async () => {
    const cluster = await ranOnce(options);
    await move(cluster, "0 20 * * *");
    await passTo(cluster, "06-01T19:00");
    await passTo(cluster, "06-02T09:00");
    await move(cluster, "0 4 * * *");
    await passTo(cluster, "06-03T09:00");
    expect(cluster.started["load"]).toEqual(["06-01T00:30", "06-02T02:00", "06-03T02:00"]);
  });

  it("closes a day that has failed at its former time", async () => {
    const cluster = await ranOnce(options, "fails");
    await move(cluster, "0 4 * * *");
    await passTo(cluster, "06-02T09:00");
    expect((await cluster.backfill("load", "2027-06-01", "2027-06-02")).leftOut).toBe(1);
    await cluster.settle();
    expect(await cluster.calendar("load")).toEqual(["06-01 succeeded", "06-02 succeeded"]);
  });

  it("catches up after an outage, also if its time is moved meanwhile", async () => {
    const cluster = await ranOnce(options);
    cluster.nowMs += 48 * hourMs;
    await move(cluster, "0 20 * * *");
    cluster.changeLeader();
    await passTo(cluster, "06-05T19:00");
    expect(await cluster.calendar("load")).toEqual([1, 2, 3, 4, 5].map((day) => `06-0${day} succeeded`));
    expect(cluster.started["load"]).toHaveLength(5);
  });

  it("shows the days as missed that a move passes while it does not catch up", async () => {
    const cluster = await ranOnce(options);
    cluster.nowMs += 24 * hourMs;
    await cluster.set("load", ["adds"], { cron: "0 4 * * *", options, catchUp: false });
    expect(await cluster.calendar("load")).toEqual(["06-01 succeeded", "06-02 missed"]);
  });

  it("becomes monthly only once its waiting days have run", async () => {
    const cluster = await ranOnce(options);
    cluster.nowMs += 48 * hourMs;
    await expect(move(cluster, "@monthly")).rejects.toThrow("once no run waits");
    await cluster.settle();
    await move(cluster, "@monthly");
    await passTo(cluster, "07-01T09:00");
    expect(cluster.started["load"]!.slice(2)).toEqual(["06-03T00:30", "06-30T22:00"]);
  });

  it("needs a confirmation to backfill a day that has run with another frequency", async () => {
    const cluster = await ranOnce(options);
    await move(cluster, "0 5,6 * * *");
    await expect(cluster.backfill("load", "2027-06-01", "2027-06-01")).rejects.toThrow("other times");
    await cluster.backfill("load", "2027-05-31", "2027-05-31");
  });

  it("moves across midnight in UTC only under a new name, which asks before it runs a doubtful day", async () => {
    const cluster = await ranOnce(options);
    await expect(move(cluster, "30 0 * * *")).rejects.toThrow("under a new name");
    await cluster.act("load", "delete");
    await cluster.set("early", ["adds"], { cron: "30 0 * * *", options, out: "/load" });
    await passTo(cluster, "06-01T23:00");
    await expect(cluster.backfill("early", "2027-06-01", "2027-06-01")).rejects.toThrow("does not know");
    expect(cluster.started["early"]).toEqual(["06-01T22:30"]);
  });
});

it("a job that ignores its due time makes up only the latest one", async () => {
  const cluster = new Cluster("2027-06-01T00:00Z");
  await cluster.set("load", ["adds"], { options: keyed, params: encodeValue({}) });
  await passTo(cluster, "06-03T05:00");
  expect(keysOf(cluster)).toEqual(["due 2027-06-03"]);
});

it("a confirmation repeats a day without a key, and that does not use up the next day", async () => {
  const cluster = await ranOnce({});
  await passTo(cluster, "06-02T00:00");
  await cluster.act("load", "run", { isConfirmed: true });
  await passTo(cluster, "06-02T05:00");
  expect(cluster.started["load"]).toEqual(["06-01T00:30", "06-01T00:30", "06-02T00:30"]);
});

it("a day keeps its key, and one from before the keys never runs again", async () => {
  const cluster = await ranOnce({});
  await cluster.set("load", ["adds"], { options: keyed });
  await passTo(cluster, "06-02T05:00");
  await cluster.set("load", ["adds"], { cron: "0 4 * * *", options: keyed });
  const isConfirmed = true;
  await expect(cluster.backfill("load", "2027-06-01", "2027-06-01", { isConfirmed })).rejects.toThrow(
    "without keys",
  );
  await cluster.backfill("load", "2027-06-01", "2027-06-02", { isConfirmed });
  await cluster.settle();
  expect(keysOf(cluster)).toEqual([undefined, "due 2027-06-02", "due 2027-06-02"]);
});

it("a schedule that gets a period leaves a day open that its former runs may have appended", async () => {
  const cluster = await ranOnce(keyed);
  await cluster.act("load", "delete");
  await cluster.set("load", [], { options: { ...keyed, period: "day" } });
  await passTo(cluster, "06-03T05:00");
  expect((await cluster.calendar("load")).filter((day) => day.endsWith("missed"))).toEqual(["06-01 missed"]);
  await expect(cluster.backfill("load", "2027-06-01", "2027-06-01")).rejects.toThrow("add --yes");
  await cluster.backfill("load", "2027-06-01", "2027-06-01", { isConfirmed: true });
  await cluster.settle();
  expect(keysOf(cluster)).toEqual(["due 2027-06-01", "2027-06-02", "2027-06-01"]);
});

it.each([
  ["with keys", keyed, ["due 2027-06-01", "due 2027-06-01"]],
  ["without keys", {}, [undefined]],
])("a follower %s does not add a day again after a run by hand", async (_, options, keys) => {
  const cluster = new Cluster("2027-06-01T00:00Z");
  await cluster.set("load");
  await cluster.set("report", ["adds"], { after: "load", options });
  await passTo(cluster, "06-01T05:00");
  await cluster.act("load", "run");
  await passTo(cluster, "06-01T06:00");
  const runs = [...cluster.table.jobs()].filter(({ spec }) => spec.schedule!.name === "report");
  expect(runs.map(({ spec }) => spec.options.once?.key)).toEqual(keys);
  expect(await cluster.calendar("report")).toEqual(keys.map(() => "06-01 succeeded"));
});

describe("the spec of an earlier release", () => {
  const table = { kind: "parquet", table: { kind: "delta", upsert: { mode: "upsert" } } };
  const tables = [
    { name: "files", writer: { kind: "csv" } },
    { name: "table", writer: table },
  ];
  const stored = specOf("load", ["adds"], { mode: "append", tables } as Partial<SpecOptions>);
  const stages = [{ ...stored.plan.stages[0]!, steps: { outputs: ["files", "table"], exchanges: [] } }];
  const spec = { ...stored, plan: { stages } } as unknown as JobSpec;

  it("gets keys unless it has a sink or is a load", () => {
    const onceOf = (given: JobSpec) => upgradeScheduleSpec(given).options.once;
    expect(onceOf(spec)).toMatchObject({ knownBy: "folder", folders: ["files"] });
    expect(onceOf({ ...spec, sinks: ["rows"] })).toBeUndefined();
    const loading = { name: "load", reload: [] };
    expect(onceOf({ ...spec, options: { ...spec.options, loading } })).toBeUndefined();
  });

  it("shows by its tables that an old day would undo a later one", () => {
    expect(overwriteBetweenRuns(spec)).toContain("without the option newer");
  });
});
