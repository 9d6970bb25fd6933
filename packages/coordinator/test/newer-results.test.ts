import { encodeValue } from "@fanfold/records";
import { type JobSpec, type OutputEffect, retryKey, type SpecOptions } from "@fanfold/scheduler";
import { describe, expect, it } from "vitest";
import { assertMayStart, type StartRequest } from "../src/clients/reruns.js";
import { Cluster, hourMs, minuteMs, specOf } from "./scheduled-cluster.js";

type Kind = [name: string, effects: OutputEffect[], options: Partial<SpecOptions>];

const mode = "replace-partitions";
const byHand = { kind: "byHand", revision: "any", nextMs: null } as const;
const overwriting: Kind[] = [
  ["replaces a whole output", ["replacesAll"], { force: true, period: "day" }],
  ["replaces a whole output", ["replacesAll"], { force: true }],
  ["changes rows by key", [], { mode: "append", dependsOnOrder: true }],
  ["replaces (its|the same) partition", [], { mode, partition: { shop: "Ulm" } }],
];
const harmless: Kind[] = [
  ["appends", ["adds"], { mode: "append" }],
  ["states its period as the partition", [], { mode, period: "day", partition: { day: "" } }],
  ["upserts with newer", [], { mode: "append" }],
];

function refusalOf(cluster: Cluster, request: StartRequest): string | undefined {
  try {
    assertMayStart(request, cluster.table, cluster.nowMs);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

function retryOf(cluster: Cluster, jobId: string): StartRequest {
  return { type: "submit", key: retryKey(jobId, "x"), spec: cluster.table.job(jobId)!.spec };
}

/** Runs a day for each outcome, and returns the ids of the runs. */
async function days(cluster: Cluster, ...outcomes: Parameters<Cluster["end"]>[1][]): Promise<string[]> {
  const ids: string[] = [];
  for (const how of outcomes) {
    cluster.nowMs += 24 * hourMs;
    ids.push((await cluster.tick()).at(-1)!);
    cluster.end(ids.at(-1)!, how);
  }
  return ids;
}

async function scheduled(
  effects: OutputEffect[],
  options: Partial<SpecOptions>,
  retryForMs = 0,
): Promise<Cluster> {
  const cluster = new Cluster("2027-06-01T12:00Z");
  await cluster.set("load", effects, { options, retryForMs });
  return cluster;
}

describe("a retry of a failed day", () => {
  it.each(overwriting)(
    "needs a confirmation after a later day, if the schedule %s: %j %j",
    async (how, effects, options) => {
      const cluster = await scheduled(effects, options);
      const [old, later, newest] = await days(cluster, "fails", "succeeds", "fails");
      const retry = retryOf(cluster, old!);
      expect(refusalOf(cluster, retry)).toMatch(new RegExp(`${how}.* job ${later} .*add --yes`));
      // Clients of 0.10.0 do not say which job they retry.
      expect(refusalOf(cluster, { ...retry, key: "any" } as StartRequest)).toContain("add --yes");
      expect(refusalOf(cluster, { ...retry, isConfirmed: true })).toBeUndefined();
      expect(refusalOf(cluster, retryOf(cluster, newest!))).toBeUndefined();
      await expect(cluster.backfill("load", "2027-06-01", "2027-06-01")).rejects.toThrow("add --yes");
      cluster.apply({ type: "jobDiscarded", jobId: later!, atMs: cluster.nowMs });
      cluster.changeLeader();
      expect(refusalOf(cluster, retry)).toMatch(/would undo that for 2027-06-0.*add --yes/);
    },
  );

  it.each(harmless)("needs none if the schedule %s", async (_, effects, options) => {
    const cluster = await scheduled(effects, options);
    const [old] = await days(cluster, "fails", "succeeds");
    expect(refusalOf(cluster, retryOf(cluster, old!))).toBeUndefined();
  });

  it("needs none if the later days have failed, and waits for one that runs", async () => {
    const cluster = await scheduled(["replacesAll"], { force: true });
    const [old] = await days(cluster, "fails", "fails");
    expect(refusalOf(cluster, retryOf(cluster, old!))).toBeUndefined();
    cluster.nowMs += 24 * hourMs;
    const [running] = await cluster.tick();
    expect(refusalOf(cluster, retryOf(cluster, old!))).toContain(`job ${running} is about to write`);
    cluster.end(running!, "fails in its commit");
    expect(refusalOf(cluster, retryOf(cluster, old!))).toContain("add --yes");
  });
});

describe.each<Kind>([
  ["--force", ["replacesAll"], { force: true, period: "day" }],
  ["an upsert", [], { mode: "append", dependsOnOrder: true, period: "day" }],
])("an unconfirmed backfill of %s", (_, effects, options) => {
  const backfill = (cluster: Cluster): Promise<unknown> =>
    cluster.backfill("load", "2027-05-20", "2027-05-21");
  const startedIn = (cluster: Cluster, name = "load"): string[] =>
    (cluster.started[name] ?? []).map((time) => time.slice(0, 5));
  async function drain(cluster: Cluster): Promise<void> {
    cluster.changeLeader();
    for (let round = 0; round < 4; round += 1) await cluster.settle();
  }

  it("runs if no later day is published, and before a regular run", async () => {
    const cluster = await scheduled(effects, options);
    await days(cluster, "fails");
    await backfill(cluster);
    cluster.nowMs += 24 * hourMs;
    await drain(cluster);
    expect(startedIn(cluster)).toEqual(["06-01", "05-20", "05-21", "06-02"]);
  });

  it("is refused while a later day runs or waits, and runs once it is confirmed", async () => {
    const cluster = await scheduled(effects, options, hourMs);
    cluster.nowMs += 24 * hourMs;
    const [running] = await cluster.tick();
    await expect(backfill(cluster)).rejects.toThrow(/changes of 2027-06-01.*add --yes/);
    cluster.end(running!, "fails");
    await expect(backfill(cluster)).rejects.toThrow(/changes of 2027-06-01.*add --yes/);
    cluster.nowMs += minuteMs;
    await drain(cluster);
    await cluster.backfill("load", "2027-05-20", "2027-05-20", { isConfirmed: true });
    await drain(cluster);
    expect(startedIn(cluster)).toEqual(["06-01", "06-01", "05-20"]);
  });

  it("is refused after the schedule was deleted and submitted again", async () => {
    const cluster = await scheduled(effects, options);
    await days(cluster, "succeeds");
    await cluster.act("load", "delete");
    await cluster.set("load", effects, { options });
    await expect(backfill(cluster)).rejects.toThrow(/changes of 2027-06-01.*add --yes/);
    await cluster.set("elsewhere", effects, { options });
    await cluster.backfill("elsewhere", "2027-05-20", "2027-05-20");
  });

  it("is not overtaken by a run by hand while it is paused", async () => {
    const cluster = await scheduled(effects, options);
    await cluster.act("load", "pause");
    await backfill(cluster);
    await expect(cluster.act("load", "run")).rejects.toThrow("fanfold schedules cancel load");
    await cluster.act("load", "resume");
    await drain(cluster);
    await cluster.act("load", "run");
    expect(startedIn(cluster)).toEqual(["05-20", "05-21", "05-31"]);
  });

  it("misses its days once a later one was retried", async () => {
    const cluster = await scheduled(effects, options);
    const [failed] = await days(cluster, "fails");
    await backfill(cluster);
    const { spec } = cluster.table.job(failed!)!;
    cluster.apply({ type: "jobSubmitted", jobId: "again", atMs: cluster.nowMs, spec, run: byHand });
    await drain(cluster);
    expect(await cluster.calendar("load")).toEqual(["05-20 missed", "05-21 missed", "06-01 succeeded"]);
  });

  it("does not try a day again after its next day", async () => {
    const cluster = await scheduled(effects, options, hourMs);
    await backfill(cluster);
    cluster.end((await cluster.tick())[0]!, "fails");
    await drain(cluster);
    cluster.nowMs += minuteMs;
    await drain(cluster);
    expect(await cluster.calendar("load")).toEqual(["05-20 failed", "05-21 succeeded"]);
  });

  it("does not undo a later day in a follower", async () => {
    const cluster = await scheduled([], { period: "day" });
    await cluster.set("report", effects, { after: "load", options });
    cluster.nowMs += 24 * hourMs;
    await cluster.tick();
    await expect(backfill(cluster)).rejects.toThrow(/report, which follows load.*add --yes/);
    await cluster.settle("fails");
    await backfill(cluster);
    const schedule = { name: "report", dueMs: Date.parse("2027-06-01"), period: "2027-06-01" };
    const spec = { ...specOf("report", effects, options), schedule };
    cluster.apply({ type: "jobSubmitted", jobId: "now", atMs: cluster.nowMs, spec, run: byHand });
    await drain(cluster);
    expect(await cluster.calendar("report")).toEqual(["05-20 missed", "05-21 missed", "06-01 succeeded"]);
  });
});

it.each(harmless)(
  "a backfill goes with a later day in any order if the schedule %s",
  async (_, effects, options) => {
    const cluster = await scheduled(effects, options);
    await cluster.backfill("load", "2027-05-21", "2027-05-21");
    await cluster.act("load", "run");
    await cluster.backfill("load", "2027-05-20", "2027-05-20");
    await cluster.settle();
    expect(cluster.started["load"]!.slice(1)).toEqual([
      expect.stringContaining("05-20"),
      expect.stringContaining("05-21"),
    ]);
  },
);

describe("a job without a schedule, whose output a later job has written", () => {
  function after(first: Partial<SpecOptions>, later: Partial<JobSpec>, options = first): Cluster {
    const cluster = new Cluster("2027-06-01T12:00Z");
    const plain = (own: Partial<SpecOptions>): JobSpec => {
      const spec = specOf("load", [], own);
      const { outputEffects: _, ...options } = spec.options;
      return { ...spec, options };
    };
    const at = { atMs: cluster.nowMs };
    cluster.apply({ type: "jobSubmitted", jobId: "old", ...at, spec: plain(first) });
    cluster.apply({
      type: "jobPlanned",
      jobId: "old",
      ...at,
      from: 0,
      splits: [],
      partitions: 0,
      isLast: true,
    });
    const error = { code: "OUTPUT_BUSY", message: "no" } as const;
    cluster.apply({ type: "jobFailed", jobId: "old", ...at, error, isResumable: true });
    cluster.apply({ type: "jobSubmitted", jobId: "new", ...at, spec: { ...plain(options), ...later } });
    cluster.end("new");
    return cluster;
  }
  const refused = (cluster: Cluster): string[] =>
    [retryOf(cluster, "old"), { type: "resume", jobId: "old" } as const].flatMap(
      (request) => /To (\w+) the job anyway/.exec(refusalOf(cluster, request) ?? "")?.[1] ?? [],
    );
  const otherDay = { params: encodeValue({ day: 2 }) };
  const partitionOf = (day: string): Partial<SpecOptions> => ({ mode, partition: { day } });

  it("cannot replace that result without a confirmation", () => {
    for (const later of [otherDay, { inputs: ["/other"] }, { bundle: "c".repeat(64) }])
      expect(refused(after({ force: true }, later))).toEqual(["retry", "resume"]);
    expect(refused(after(partitionOf("1"), otherDay))).toEqual(["retry", "resume"]);
  });

  it("can be retried, but not resumed with its old rows, if the later job was the same", () => {
    expect(refused(after({ force: true }, {}))).toEqual(["resume"]);
  });

  it("needs no confirmation to append, or for another partition or folder", () => {
    expect(refused(after({ mode: "append" }, otherDay))).toEqual([]);
    expect(refused(after(partitionOf("1"), otherDay, partitionOf("2")))).toEqual([]);
    expect(refused(after({ force: true }, { ...otherDay, out: "/elsewhere" }))).toEqual([]);
  });
});

describe("a run that the schedule starts itself", () => {
  /** The first day fails, and its next try comes after the second has succeeded. */
  async function withLateDay(cluster: Cluster): Promise<void> {
    await days(cluster, "fails", "succeeds");
    for (let round = 0; round < 3; round += 1) await cluster.settle();
  }

  it.each(overwriting.slice(2))(
    "is not tried again after a later day if it %s, and is reported",
    async (_, effects, options) => {
      const cluster = await scheduled(effects, options, 48 * hourMs);
      await withLateDay(cluster);
      expect(await cluster.calendar("load")).toEqual(["06-02 failed", "06-03 succeeded"]);
      expect(cluster.table.notices.pending).toMatchObject([{ error: { message: "late" } }]);
    },
  );

  it.each(harmless)("is tried again after a later day if it %s", async (_, effects, options) => {
    const cluster = await scheduled(effects, options, 48 * hourMs);
    await withLateDay(cluster);
    expect(await cluster.calendar("load")).toEqual(Array(2).fill(expect.stringContaining("succeeded")));
  });

  it.each([
    [["replacesAll"], "06-01 missed"],
    [[], "06-01 succeeded"],
  ] as const)("follows a late day only if it replaces nothing: %j", async (effects, first) => {
    const cluster = await scheduled([], { mode: "append", period: "day" }, 48 * hourMs);
    await cluster.set("report", effects, { after: "load", options: { period: "day" } });
    await days(cluster, "fails");
    cluster.nowMs += 24 * hourMs;
    cluster.end((await cluster.tick())[0]!);
    // The follower publishes the second day before the first day's next try ends.
    for (const jobId of (await cluster.tick()).reverse()) cluster.end(jobId);
    for (let round = 0; round < 3; round += 1) await cluster.settle();
    expect(await cluster.calendar("load")).toEqual(["06-01 succeeded", "06-02 succeeded"]);
    expect(await cluster.calendar("report")).toEqual([first, "06-02 succeeded"]);
  });

  it.each([
    ["load", ["05-30", "05-31", "06-02"]],
    ["report", ["05-30", "05-31", "06-02"]],
    ["neither", ["05-30", "06-02", "05-31"]],
  ])("waits for a backfill only if an upsert needs the order, here in %s", async (name, order) => {
    const optionsOf = (own: string): Partial<SpecOptions> => (own === name ? { dependsOnOrder: true } : {});
    const cluster = await scheduled([], optionsOf("load"));
    await cluster.set("report", [], { after: "load", options: optionsOf("report") });
    await cluster.backfill("load", "2027-05-30", "2027-05-31");
    await cluster.tick();
    cluster.nowMs += 24 * hourMs;
    await cluster.settle();
    const times = order.map((day) => `${day}T00:30`);
    expect(cluster.started).toEqual({ load: times, report: times });
  });

  it("does not catch up on days before one that was run by hand", async () => {
    const cluster = new Cluster("2027-06-01T12:00Z");
    await cluster.set("load", ["replacesAll"], { catchUp: true, options: { period: "day" } });
    await days(cluster, "succeeds");
    cluster.nowMs += 48 * hourMs + minuteMs;
    const spec = {
      ...specOf("load", ["replacesAll"], { period: "day" }),
      schedule: { name: "load", dueMs: Date.parse("2027-06-03"), period: "2027-06-03" },
    };
    cluster.apply({ type: "jobSubmitted", jobId: "now", atMs: cluster.nowMs, spec, run: byHand });
    cluster.end("now");
    for (let round = 0; round < 3; round += 1) await cluster.settle();
    expect(await cluster.calendar("load")).toEqual(["06-01 succeeded", "06-02 missed", "06-03 succeeded"]);
  });

  it("is not held up by a day that a wrong clock has published", async () => {
    const cluster = await scheduled([], { mode: "append", dependsOnOrder: true }, 2 * hourMs);
    const { nowMs } = cluster;
    cluster.nowMs += 1_000 * 24 * hourMs;
    await cluster.settle();
    cluster.nowMs = nowMs + 48 * hourMs;
    await cluster.tick();
    await days(cluster, "fails");
    cluster.nowMs += hourMs;
    await cluster.settle();
    expect(await cluster.calendar("load")).toContain("06-04 succeeded");
  });
});
