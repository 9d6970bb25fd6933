/** The leader runs or records each due time once, whatever happens to the clock and the schedule. */
import { encodeValue } from "@fanfold/records";
import type { SpecOptions } from "@fanfold/scheduler";
import { describe, expect, it } from "vitest";
import { Cluster, hourMs } from "./scheduled-cluster.js";

const at = (day: number, hour: number): number => Date.UTC(2027, 5, day, hour);
/** The due time of a day, at 12:00 in Berlin. */
const noon = (day: number): number => at(day, 10);
const cron = "0 12 * * *";
const keyedOptions: Partial<SpecOptions> = {
  mode: "append",
  once: { name: "job", key: "", knownBy: "folder" },
};

describe("the leader", () => {
  async function passTo(cluster: Cluster, nowMs: number): Promise<void> {
    cluster.nowMs = nowMs;
    for (let round = 0; round < 3; round += 1) await cluster.settle();
  }
  async function clusterWith(
    ...[effects, more]: [Parameters<Cluster["set"]>[1], Parameters<Cluster["set"]>[2]?]
  ) {
    const cluster = new Cluster("2027-06-01T00:00Z");
    await cluster.set("n", effects, { cron, ...more });
    return cluster;
  }

  it("starts a run at its due time, and not before", async () => {
    const cluster = await clusterWith([]);
    await passTo(cluster, noon(1) - 1);
    expect(cluster.started).toEqual({});
    await passTo(cluster, noon(1));
    expect(cluster.started).toEqual({ n: ["06-01T10:00"] });
  });

  it.each<[Parameters<Cluster["set"]>[1], Parameters<Cluster["set"]>[2], string]>([
    [["adds"], {}, "succeeded succeeded succeeded"],
    [[], { options: { period: "day" } }, "succeeded succeeded succeeded"],
    [["adds"], { catchUp: false }, "missed missed succeeded"],
    [[], { options: { period: "day" }, catchUp: false }, "missed missed succeeded"],
    [["adds", "replacesAll"], {}, "missed missed succeeded"],
    [[], {}, "missed missed succeeded"],
  ])("makes up or records each due time of an outage: %j with %j", async (effects, more, states) => {
    const cluster = await clusterWith(effects, more);
    await passTo(cluster, noon(3));
    expect(
      cluster.table.schedules
        .get("n")!
        .outcomes!.map(({ state }) => state)
        .join(" "),
    ).toBe(states);
  });

  it("records the due times of a pause as missed, including one that is due at the resume", async () => {
    const cluster = await clusterWith(["adds"]);
    await cluster.act("n", "pause");
    cluster.nowMs = noon(2);
    await cluster.act("n", "resume");
    await passTo(cluster, noon(3));
    expect(await cluster.calendar("n")).toEqual(["06-01 missed", "06-02 missed", "06-03 succeeded"]);
  });

  it("records the days of a cancelled backfill as missed", async () => {
    const cluster = await clusterWith(["adds"]);
    await cluster.backfill("n", "2027-05-30", "2027-05-31");
    await cluster.act("n", "cancel");
    expect(await cluster.calendar("n")).toEqual(["05-30 missed", "05-31 missed"]);
  });

  it("does not repeat a due time after a small step of the clock, but starts anew after a large one", async () => {
    const cluster = await clusterWith([]);
    await passTo(cluster, noon(1));
    await passTo(cluster, noon(1) - 3 * hourMs);
    await cluster.set("n", [], { cron: "0 11,12 * * *" });
    await passTo(cluster, noon(1) - 3 * hourMs);
    expect(cluster.table.schedules.get("n")!.nextMs).toBe(at(2, 9));
    await passTo(cluster, noon(1) - 6 * hourMs - 1);
    expect(cluster.table.schedules.get("n")!.nextMs).toBe(at(1, 9));
  });

  it.each([
    ["period", [], { period: "day" }],
    ["day", ["adds"], {}],
  ] as const)("skips a %s that was run by hand, and goes on with the next", async (_, effects, options) => {
    const cluster = await clusterWith(effects, { options });
    cluster.nowMs = noon(1);
    await cluster.act("n", "run");
    await passTo(cluster, noon(1));
    await passTo(cluster, noon(2));
    expect([cluster.started["n"]!.length, new Set(cluster.started["n"]).size]).toEqual([2, 2]);
  });

  it.each([
    ["the same name and keys", "n", keyedOptions, undefined],
    ["another name", "m", keyedOptions, noon(1)],
    ["no keys", "n", {}, noon(1)],
  ])(
    "knows up to when a deleted schedule has appended, for one with %s",
    async (_, name, options, untilMs) => {
      const cluster = await clusterWith(["adds"], { options: keyedOptions });
      await passTo(cluster, noon(1));
      cluster.nowMs = noon(2);
      await cluster.settle("fails");
      await cluster.act("n", "delete");
      await cluster.set("elsewhere", ["adds"]);
      await cluster.set(name, ["adds"], { options, out: "/n" });
      const untilOf = (each: string) => cluster.table.schedules.get(each)!.unkeyedUntilMs;
      expect([untilOf(name), untilOf("elsewhere")]).toEqual([untilMs, undefined]);
    },
  );

  it("starts one run for a request that is sent twice, and another for another request", async () => {
    const cluster = await clusterWith([]);
    await cluster.act("n", "run", { key: "first" });
    await cluster.settle();
    expect(cluster.table.jobOfKey("first")).toBeDefined();
    cluster.nowMs += hourMs;
    await cluster.act("n", "run", { key: "second" });
    expect(cluster.started).toEqual({ n: ["06-01T00:00", "06-01T01:00"] });
  });

  it("lets a run by hand take the place of a retry, but not of a backfill", async () => {
    const cluster = await clusterWith([], { retryForMs: 2 * hourMs });
    cluster.nowMs = noon(1);
    await cluster.settle("fails");
    cluster.nowMs += 1;
    await cluster.act("n", "run");
    await passTo(cluster, noon(1) + 3 * hourMs);
    await cluster.backfill("n", "2027-06-01", "2027-06-01", { isConfirmed: true });
    await cluster.act("n", "run");
    expect(cluster.started).toEqual({ n: ["06-01T10:00", "06-01T10:00", "06-01T13:00"] });
  });

  it.each<[string, Parameters<Cluster["set"]>[1], Parameters<Cluster["set"]>[2], boolean]>([
    ["appends", ["adds"], { options: { mode: "append" } }, true],
    ["has keys", [], { options: keyedOptions }, true],
    ["replaces a partition", [], { options: { partition: { shop: "Ulm" } } }, false],
  ])(
    "finishes a failed commit before the next run only if the job adds rows: %s",
    async (_, effects, more, isResumed) => {
      const cluster = await clusterWith(effects, more);
      cluster.nowMs = noon(1);
      const [jobId] = await cluster.tick();
      cluster.end(jobId!, "fails in its commit", { isResumable: true });
      cluster.nowMs = noon(2);
      expect((await cluster.tick()).includes(jobId!)).toBe(isResumed);
    },
  );

  it.each<[string, Parameters<Cluster["set"]>[2]]>([
    ["uses its due time", {}],
    ["has keys", { params: encodeValue({}), options: keyedOptions }],
  ])("does not run a waiting day that was run by hand meanwhile, if the job %s", async (_, more) => {
    const cluster = await clusterWith(["adds"], more);
    await cluster.act("n", "pause");
    cluster.nowMs = noon(1) + hourMs;
    await cluster.act("n", "resume");
    await cluster.backfill("n", "2027-06-01", "2027-06-01");
    await cluster.act("n", "run");
    await passTo(cluster, cluster.nowMs);
    expect(cluster.started).toEqual({ n: ["06-01T10:00"] });
    expect(await cluster.calendar("n")).toEqual(["06-01 succeeded"]);
  });

  it("changes only what an update names", async () => {
    const cluster = await clusterWith([]);
    const next = () => cluster.table.schedules.get("n")!.nextMs;
    await cluster.update("n", { timeZone: "UTC" });
    expect(next()).toBe(at(1, 12));
    await cluster.update("n", { cron: "0 7 * * *" });
    await cluster.update("n", { policy: { retryForMs: 2 } });
    expect([next(), cluster.table.schedules.get("n")!.retryForMs]).toEqual([at(1, 7), 2]);
    await cluster.set("f", [], { after: "n" });
    await cluster.update("f", { policy: { retryForMs: 1 } });
    expect(cluster.table.schedules.get("f")).toMatchObject({ after: "n", retryForMs: 1 });
    await expect(cluster.update("f", { timeZone: "UTC" })).rejects.toThrow("--time-zone needs --cron");
  });

  it("answers a change that its term leaves undecided, and the schedule goes on", async () => {
    const cluster = await clusterWith([]);
    await expect(cluster.loseTermDuring(() => cluster.act("n", "pause"))).rejects.toMatchObject({
      code: "NOT_LEADER",
    });
    await passTo(cluster, noon(1));
    expect(cluster.started).toEqual({ n: ["06-01T10:00"] });
  });

  it("passes on the table's refusal, and knows no schedule that was never set", async () => {
    const cluster = await clusterWith([]);
    cluster.user = { by: "bob", isAdmin: false };
    await expect(cluster.set("n")).rejects.toMatchObject({ code: "NOT_OWNER" });
    await expect(cluster.calendar("m")).rejects.toMatchObject({ code: "SCHEDULE_UNKNOWN" });
  });

  it("stops the schedule of a revoked user, but not one whose grant the cluster has never known", async () => {
    const cluster = new Cluster("2027-06-01T00:00Z");
    const invitation = { id: "i", role: "client", secretHash: "h", expiresMs: noon(9) } as const;
    const grant = { id: "known", role: "client", name: "ann", invitation: "i", joinedMs: 1 } as const;
    cluster.apply({ type: "accessChanged", atMs: 1, change: { type: "invited", invitation } });
    cluster.apply({ type: "accessChanged", atMs: 1, change: { type: "admitted", grant } });
    for (const name of ["known", "restored"]) {
      cluster.user = { by: "ann", isAdmin: false, grant: name };
      await cluster.set(name, [], { cron });
    }
    await passTo(cluster, noon(1));
    cluster.apply({ type: "accessChanged", atMs: noon(1), change: { type: "revoked", ids: ["known"] } });
    await passTo(cluster, noon(2));
    expect(cluster.started).toEqual({ known: ["06-01T10:00"], restored: ["06-01T10:00", "06-02T10:00"] });
  });

  it("does not go back to the start of the day when a daily append becomes hourly", async () => {
    const cluster = await clusterWith(["adds"]);
    cluster.nowMs = at(1, 5) + 1;
    await cluster.update("n", { cron: "0 * * * *" });
    expect(cluster.table.schedules.get("n")!.nextMs).toBe(at(1, 6));
  });

  it("refuses to change the period of a schedule, or to follow one with another", async () => {
    const cluster = await clusterWith([], { options: { period: "day" } });
    await expect(cluster.set("n", [], { options: { period: "month" } })).rejects.toThrow(
      "schedules delete n",
    );
    await expect(cluster.set("f", [], { after: "n" })).rejects.toThrow("A follower needs the same");
  });
});
