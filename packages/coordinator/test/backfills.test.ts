import type { JobSpec, OutputEffect, RunPolicy } from "@fanfold/scheduler";
import { describe, expect, it } from "vitest";
import { backfillTimes } from "../src/schedules/backfill.js";
import { Cluster, hourMs, minuteMs } from "./scheduled-cluster.js";

describe("a backfill", () => {
  it.each([
    ["forward", "03-27", "03-29", ["03-27T01:30", "03-28T01:00", "03-29T00:30"]],
    ["back", "10-30", "11-01", ["10-30T00:30", "10-31T00:30", "11-01T01:30"]],
  ])("has each day once when the clocks go %s, and so has each follower", async (_, from, to, times) => {
    const cluster = new Cluster("2027-12-01T12:00Z");
    await cluster.set("load");
    await cluster.set("report", [], { after: "load" });
    await cluster.set("digest", [], { after: "report" });
    expect((await cluster.backfill("load", `2027-${from}`, `2027-${to}`)).backfill).toMatchObject({
      runs: 3,
    });
    // The follower's first run lasts until all days are loaded.
    for (const _day of times) {
      await cluster.tick();
      cluster.end(cluster.table.schedules.get("load")!.lastJobId!);
      cluster.changeLeader();
    }
    await cluster.settle();
    expect(cluster.started).toEqual({ load: times, report: times, digest: times });
  });

  it("lets a regular run go first, waits while paused, and can be cancelled", async () => {
    const cluster = new Cluster("2027-06-10T00:29Z");
    await cluster.set("load", [], { retryForMs: hourMs });
    await cluster.backfill("load", "2027-06-01", "2027-06-05");
    cluster.end((await cluster.tick())[0]!);
    cluster.nowMs += 2 * minuteMs;
    cluster.end((await cluster.tick())[0]!);
    await cluster.act("load", "pause");
    expect(await cluster.tick()).toEqual([]);
    await cluster.act("load", "resume");
    const [running] = await cluster.tick();
    expect((await cluster.calendar("load")).slice(0, 3)).toEqual([
      "06-01 succeeded",
      "06-02 running",
      "06-03 waiting",
    ]);
    await cluster.act("load", "cancel");
    cluster.end(running!, "fails");
    cluster.nowMs += hourMs;
    await cluster.settle();
    expect(await cluster.calendar("load")).toEqual([
      "06-01 succeeded",
      "06-02 failed",
      "06-03 missed",
      "06-04 missed",
      "06-05 missed",
      "06-10 succeeded",
    ]);
    expect(cluster.started["load"]).toEqual(["06-01T00:30", "06-10T00:30", "06-02T00:30"]);
  });

  it.each([
    ["2027-06-05", "2027-06-01", /after its end/],
    ["2027-06-09", "2027-06-11", /2027-06-11 is in the future/],
    ["2027-02-29", "2027-03-01", /not a date/],
    ["2027-06-10", "2027-06-10", /has not been due/],
    ["2020-01-01", "2027-06-01", /can have 2000 runs/],
  ])("is refused from %s to %s", async (from, to, message) => {
    const cluster = new Cluster("2027-06-09T23:00Z");
    await cluster.set("load");
    await expect(cluster.backfill("load", from, to)).rejects.toThrow(message);
    expect(await cluster.tick()).toEqual([]);
  });

  it("needs a confirmation to add a day again, but not for a day that has failed, or a repeated request", async () => {
    const cluster = new Cluster("2027-06-10T12:00Z");
    await cluster.set("load", ["adds"]);
    await cluster.backfill("load", "2027-06-01", "2027-06-03", { key: "once" });
    for (const how of ["succeeds", "fails", "fails in its commit"] as const)
      cluster.end((await cluster.tick())[0]!, how);
    await cluster.backfill("load", "2027-06-01", "2027-06-03", { key: "once" });
    expect(await cluster.tick()).toEqual([]);
    await cluster.act("load", "run");
    await cluster.settle();
    for (const day of ["2027-06-01", "2027-06-03", "2027-06-10"])
      await expect(cluster.backfill("load", day, day)).rejects.toThrow(
        new RegExp(`${day}.*add (them|their rows) again`),
      );
    await cluster.backfill("load", "2027-06-02", "2027-06-02");
    await cluster.backfill("load", "2027-06-01", "2027-06-01", { isConfirmed: true });
    await cluster.settle();
    expect(cluster.started["load"]!.slice(4)).toEqual(["06-01T00:30", "06-02T00:30"]);
  });

  it("leaves out a day that has run at another time, but not the next day", async () => {
    const cluster = new Cluster("2027-06-10T12:00Z");
    await cluster.set("load", ["adds"]);
    await cluster.backfill("load", "2027-06-01", "2027-06-01");
    await cluster.settle();
    await cluster.set("load", ["adds"], { cron: "0 3 * * *" });
    expect(await cluster.backfill("load", "2027-06-01", "2027-06-02")).toMatchObject({
      leftOut: 1,
      backfill: { runs: 1, firstMs: Date.parse("2027-06-02T01:00Z") },
    });
  });

  it("needs one if the schedule loads new files", async () => {
    const cluster = new Cluster("2027-06-10T12:00Z");
    await cluster.set("load");
    const schedule = cluster.table.schedules.get("load")!;
    const spec = { ...schedule.spec, options: { ...schedule.spec.options, loading: {} } } as JobSpec;
    const days = { from: "2027-06-01", to: "2027-06-02", isConfirmed: false };
    expect(() => backfillTimes({ ...schedule, spec }, days, cluster.table, cluster.nowMs)).toThrow(
      "newFiles()",
    );
  });

  it("needs one for days whose outcome is forgotten, and if a follower replaces a whole output", async () => {
    const cluster = new Cluster("2027-06-10T12:00Z");
    await cluster.set("load", ["adds"], { cron: "*/3 * * * *" });
    await cluster.backfill("load", "2027-06-01", "2027-06-01");
    await cluster.settle();
    await expect(cluster.backfill("load", "2027-05-31", "2027-05-31")).rejects.toThrow("does not know which");
    await cluster.set("report", ["replacesAll"], { after: "load" });
    await cluster.act("load", "run");
    await cluster.settle();
    await expect(cluster.backfill("load", "2027-06-02", "2027-06-02")).rejects.toThrow(
      "report, which follows load, replaces a whole output",
    );
  });
});

describe("the follower of a schedule that replaces its output", () => {
  /** Ends one run at a time, the oldest or the newest. Returns the days for which the follower has run, with the day in its input. */
  async function follow(cluster: Cluster, order: 0 | -1): Promise<string[]> {
    const read: string[] = [];
    let staged = "";
    for (let runs = await cluster.tick(); runs.length > 0; runs = await cluster.tick()) {
      const jobId = runs.at(order)!;
      const { name, dueMs } = cluster.table.job(jobId)!.spec.schedule!;
      const day = new Date(dueMs).toISOString().slice(8, 10);
      if (name === "stage") staged = day;
      else read.push(`${day} reads ${staged}`);
      cluster.end(jobId);
      cluster.changeLeader();
    }
    return read;
  }
  const staging = async (policy: RunPolicy = {}, following: RunPolicy = {}): Promise<Cluster> => {
    const cluster = new Cluster("2027-06-10T12:00Z");
    await cluster.set("stage", ["replacesAll"], policy);
    await cluster.set("report", ["adds"], { after: "stage", ...following });
    return cluster;
  };
  const own = (...days: string[]): string[] => days.map((day) => `${day} reads ${day}`);

  it.each([0, -1] as const)("reads its own day in a backfill, and when catching up: %i", async (order) => {
    const filled = await staging();
    await filled.backfill("stage", "2027-06-01", "2027-06-03", { isConfirmed: true });
    filled.nowMs += 24 * hourMs;
    expect(await follow(filled, order)).toEqual(own("11", "01", "02", "03"));
    const late = await staging({ catchUp: true });
    late.nowMs += 72 * hourMs;
    expect(await follow(late, order)).toEqual(own("11", "12", "13"));
  });

  it("is not tried again once its input is replaced, and misses the days of its pause", async () => {
    const cluster = await staging({}, { retryForMs: hourMs });
    await cluster.backfill("stage", "2027-06-01", "2027-06-03", { isConfirmed: true });
    for (const how of ["succeeds", "fails", "succeeds"] as const)
      cluster.end((await cluster.tick())[0]!, how);
    await cluster.act("report", "pause");
    await cluster.settle();
    await cluster.act("report", "resume");
    cluster.nowMs += 30 * minuteMs;
    expect(await cluster.tick()).toEqual([]);
    expect(await cluster.calendar("report")).toEqual(["06-01 failed", "06-02 missed", "06-03 missed"]);
  });
});

describe("after an outage of three days", () => {
  const afterOutage = async (policy: RunPolicy): Promise<Cluster> => {
    const cluster = new Cluster("2027-06-01T12:00Z");
    await cluster.set("load", [], policy);
    await cluster.set("report", [], { after: "load" });
    cluster.nowMs += 72 * hourMs;
    return cluster;
  };

  it("only the latest due time is made up, and the others are missed", async () => {
    const cluster = await afterOutage({});
    expect(await cluster.calendar("load")).toEqual(["06-02 missed", "06-03 missed", "06-04 waiting"]);
    await cluster.settle();
    expect(await cluster.calendar("load")).toEqual(["06-02 missed", "06-03 missed", "06-04 succeeded"]);
  });

  it("all are made up with catchUp, but not those of a pause", async () => {
    const cluster = await afterOutage({ catchUp: true });
    await cluster.settle();
    const times = ["06-02T00:30", "06-03T00:30", "06-04T00:30"];
    expect(cluster.started).toEqual({ load: times, report: times });
    await cluster.act("load", "pause");
    cluster.nowMs += 24 * hourMs;
    await cluster.act("load", "resume");
    await cluster.settle();
    expect((await cluster.calendar("load")).slice(2)).toEqual(["06-04 succeeded", "06-05 missed"]);
  });
});

describe("a run that fails", () => {
  const failedOnce = async (retryForMs: number, effects: readonly OutputEffect[] = []): Promise<Cluster> => {
    const cluster = new Cluster("2027-06-01T00:29Z");
    await cluster.set("load", effects, { retryForMs });
    cluster.nowMs += minuteMs;
    await cluster.settle("fails");
    return cluster;
  };

  it("is tried again with growing pauses until the time is over, and only then reported", async () => {
    const cluster = await failedOnce(256 * minuteMs);
    const minutes: number[] = [];
    for (let minute = 1; minute < 300; minute += 1) {
      expect(cluster.table.notices.pending).toHaveLength(minute > 256 ? 1 : 0);
      cluster.nowMs += minuteMs;
      for (const jobId of await cluster.tick()) {
        minutes.push(minute);
        cluster.end(jobId, "fails");
      }
    }
    expect(minutes).toEqual([1, 3, 7, 15, 31, 63, 95, 127, 159, 191, 223, 255, 256]);
    expect(await cluster.calendar("load")).toEqual(["06-01 failed"]);
  });

  it("is not tried again without the option, after its commit was decided, or once a user has retried it", async () => {
    const [plain, committed, retried] = [
      await failedOnce(0),
      await failedOnce(hourMs),
      await failedOnce(hourMs),
    ];
    committed.nowMs += minuteMs;
    committed.end((await committed.tick())[0]!, "fails in its commit");
    const { spec } = [...retried.table.jobs()][0]!;
    retried.apply({ type: "jobSubmitted", jobId: "again", atMs: retried.nowMs, spec });
    retried.end("again");
    for (const cluster of [plain, committed, retried]) {
      cluster.nowMs += 30 * minuteMs;
      expect(await cluster.tick()).toEqual([]);
    }
    expect(await retried.calendar("load")).toEqual(["06-01 succeeded"]);
  });

  it("cannot be retried by a user once a later try has added its rows", async () => {
    const cluster = await failedOnce(hourMs, ["adds"]);
    const { spec } = [...cluster.table.jobs()][0]!;
    cluster.nowMs += minuteMs;
    await cluster.settle();
    expect(cluster.apply({ type: "jobSubmitted", jobId: "again", atMs: cluster.nowMs, spec })).toMatchObject([
      { type: "jobRefused", error: { message: expect.stringContaining("has already added the rows") } },
    ]);
  });

  it.each([
    [[], "06-01 succeeded"],
    [["replacesAll"], "06-01 failed"],
  ] as const)("never replaces the whole output of a later day: %j", async (effects, first) => {
    const cluster = await failedOnce(48 * hourMs, effects);
    cluster.nowMs += 24 * hourMs;
    await cluster.settle();
    expect(await cluster.calendar("load")).toEqual([first, "06-02 succeeded"]);
  });
});

describe("a daily append", () => {
  const byHand = { kind: "byHand", revision: "any", nextMs: null } as const;
  const ranOnce = async (how?: "fails", more: RunPolicy & { cron?: string } = {}): Promise<Cluster> => {
    const cluster = new Cluster("2027-06-01T00:29Z");
    await cluster.set("load", ["adds"], more);
    cluster.nowMs += minuteMs;
    await cluster.settle(how);
    return cluster;
  };

  it("that is run by hand takes the place of its waiting try", async () => {
    const cluster = await ranOnce("fails", { retryForMs: 24 * hourMs });
    cluster.nowMs += minuteMs;
    await cluster.act("load", "run");
    await cluster.settle();
    cluster.nowMs += hourMs;
    await cluster.settle();
    expect(cluster.started["load"]).toEqual(["06-01T00:30", "06-01T00:30"]);
  });

  it.each([
    ["0 9 * * *", ["06-01T00:30", "06-02T07:00"]],
    ["0 9,10 * * *", ["06-01T00:30", "06-01T07:00", "06-01T08:00", "06-02T07:00"]],
  ])("that is moved to %j runs at %j", async (cron, started) => {
    const cluster = await ranOnce();
    await cluster.set("load", ["adds"], { cron });
    for (const now of ["2027-06-01T07:00Z", "2027-06-02T07:00Z"]) {
      cluster.nowMs = Date.parse(now);
      await cluster.settle();
    }
    expect(cluster.started["load"]).toEqual(started);
  });

  it("gives its follower each day that is retried by hand, also after a failure in the commit", async () => {
    const cluster = await ranOnce("fails");
    cluster.nowMs += 24 * hourMs;
    cluster.end((await cluster.tick())[0]!, "fails in its commit");
    await cluster.set("report", [], { after: "load" });
    for (const [n, { spec }] of [...cluster.table.jobs()].entries()) {
      cluster.apply({ type: "jobSubmitted", jobId: `again${n}`, atMs: cluster.nowMs, spec, run: byHand });
      cluster.end(`again${n}`);
    }
    await cluster.settle();
    expect(cluster.started["report"]).toEqual(["06-01T00:30", "06-02T00:30"]);
  });
});
