/** Schedules with periods, on the leader's service and a real job table. The test plays the clock, the operator and the output. */
import { decodeValue, encodeValue } from "@fanfold/records";
import { type Command, type JobSpec, JobTable, type PeriodUnit } from "@fanfold/scheduler";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { DueTimes } from "../src/schedules/due-times.js";
import { ScheduleService, type ScheduleServiceDependencies } from "../src/schedules/schedule-service.js";

const hourMs = 3_600_000;
const ann = { by: "ann", isAdmin: false };

it.each<[PeriodUnit, string, string, string, string, string]>([
  ["day", "Europe/Berlin", "2026-03-30T00:30Z", "2026-03-29", "2026-03-28T23:00", "2026-03-29T22:00"],
  ["day", "Europe/Berlin", "2026-10-26T01:30Z", "2026-10-25", "2026-10-24T22:00", "2026-10-25T23:00"],
  ["day", "America/Santiago", "2026-09-07T03:00Z", "2026-09-06", "2026-09-06T04:00", "2026-09-07T03:00"],
  ["day", "Pacific/Kiritimati", "2026-12-31T10:00Z", "2026-12-31", "2026-12-30T10:00", "2026-12-31T10:00"],
  ["month", "America/New_York", "2026-04-01T03:59Z", "2026-02", "2026-02-01T05:00", "2026-03-01T05:00"],
  ["hour", "Asia/Kolkata", "2026-03-01T15:00Z", "2026-03-01T14", "2026-03-01T14:00", "2026-03-01T15:00"],
])("the last %s in %s at %s is %s", (unit, timeZone, now, period, start, end) => {
  const times = new DueTimes({ cron: "* * * * *", timeZone }, unit);
  expect(times.periods!.paramsOf(times.runOf(Date.parse(now)))).toEqual({
    period,
    periodStart: `${start}:00.000Z`,
    periodEnd: `${end}:00.000Z`,
  });
});

function specOf(schedule: string, jobName: string): JobSpec {
  const once = { name: jobName, key: "", knownBy: "folder" } as const;
  const options = { mode: "append", period: "day", once, outputEffects: [], keepMs: 0 } as const;
  return {
    name: jobName,
    owner: "ann",
    bundle: "b".repeat(64),
    plan: {
      stages: [{ id: 0, kind: "map", input: { type: "splits" }, output: { type: "sink" }, after: [] }],
    },
    inputs: ["/in"],
    reader: { kind: "textLines" } as JobSpec["reader"],
    out: `/${schedule}`,
    options: { memoryBytes: 2 ** 26, force: false, collectRecords: false, ...options },
    params: encodeValue({ period: "" }),
  };
}

class Cluster {
  table = new JobTable();
  nowMs: number;
  service = this.#newLeader();
  /** The periods whose rows each output has taken. It takes those of a name and key once. */
  readonly rows = { load: new Map<string, string>(), report: new Map<string, string>() };
  readonly failed: JobSpec[] = [];
  runs = 0;
  #ids = 0;

  constructor(now: string) {
    this.nowMs = Date.parse(now);
  }

  #newLeader(): ScheduleService {
    const log = { propose: (command: Command) => void this.#apply(command), confirm: async () => undefined };
    return new ScheduleService({
      log: Object.defineProperty(log, "table", { get: () => this.table }),
      nodeLog: { error: (_fields: unknown, text: string) => expect.fail(text) },
      surroundings: { clock: { nowMs: () => this.nowMs }, randomBytes: () => Buffer.from(`r${this.#ids++}`) },
      submit: async (job: { spec: JobSpec }) => this.submit(job),
    } as unknown as ScheduleServiceDependencies);
  }

  changeLeader(): void {
    this.table = JobTable.fromSnapshot(structuredClone(this.table.toSnapshot()));
    this.service = this.#newLeader();
  }

  #apply(command: Command) {
    const events = this.table.apply(command);
    this.service.decided(command, events);
    return events;
  }

  submit(job: { spec: JobSpec }) {
    const run = { kind: "byHand", revision: "any", nextMs: null } as const;
    const events = this.#apply({
      type: "jobSubmitted",
      jobId: `j${this.#ids++}`,
      atMs: this.nowMs,
      run,
      ...job,
    });
    const refused = events.find((event) => event.type === "jobRefused");
    return refused ? { ok: false, error: refused.error } : { ok: true };
  }

  set(name: string, timing: object, jobName = name) {
    const request = { name, cron: "", timeZone: "Europe/Berlin", ...timing, spec: specOf(name, jobName) };
    return this.service.request({ type: "setSchedule", ...request }, ann);
  }

  run(backfill?: { from: string; to: string; isConfirmed: boolean }) {
    return this.service.request(
      { type: "changeSchedule", name: "load", action: "run", ...(backfill && { backfill }) },
      ann,
    );
  }

  /** Runs all that is due. A run that `fails` may have committed its rows all the same. */
  async settle(fails: "no" | "before" | "after" = "no"): Promise<void> {
    for (let idle = 0; idle < 3; idle += 1) {
      this.service.tick();
      await new Promise((resolve) => setImmediate(resolve));
      for (const { id: jobId, spec } of [...this.table.jobs()].filter(({ isFinished }) => !isFinished)) {
        const [{ once }, atMs] = [spec.options, this.nowMs];
        const { period } = decodeValue(spec.params as Uint8Array) as { period: string };
        [idle, this.runs] = [0, this.runs + 1];
        if (fails !== "before")
          this.rows[spec.schedule!.name as "load"].set(`${once!.name} ${once!.key}`, period);
        if (fails !== "no") this.failed.push(spec);
        const basis = { tables: [], sinks: [], isRepeat: true } as const;
        this.#apply(
          fails === "no"
            ? ({
                type: "jobPlanned",
                jobId,
                atMs,
                splits: [],
                from: 0,
                isLast: true,
                partitions: 0,
                basis,
              } as Command)
            : { type: "jobFailed", jobId, atMs, error: { code: "INPUT_NOT_FOUND", message: "late" } },
        );
      }
    }
  }

  async calendar(name: string) {
    return (await this.service.describe(name))[0]!.dueTimes!;
  }
}

const days = (first: string, count: number) =>
  Array.from({ length: count }, (_, n) =>
    new Date(Date.parse(first) + n * 24 * hourMs).toISOString().slice(0, 10),
  );
const crons = ["0 0 * * *", "30 2 * * *", "59 23 * * *", "0 12 * * *", "*/20 1-4 * * *"];
const steps = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      do: fc.constant("wait"),
      hours: fc.oneof(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1, max: 80 })),
    }),
  },
  fc.record({ do: fc.constantFrom("move", "replace"), cron: fc.constantFrom(...crons) }),
  fc.record({ do: fc.constant("backfill"), back: fc.integer({ min: 1, max: 5 }), yes: fc.boolean() }),
  fc.record({ do: fc.constantFrom("run", "retry", "elect", "pause", "resume") }),
);

it("each day is published once or shown as open, however runs start and the times move", async () => {
  const faults = fc.constantFrom("no", "no", "before", "after");
  await fc.assert(
    fc.property(
      fc.constantFrom("2026-03-26", "2026-10-22"),
      fc.record({ catchUp: fc.boolean(), retryForMs: fc.constantFrom(0, 6 * hourMs) }),
      fc.array(fc.tuple(steps, faults), { minLength: 10, maxLength: 30 }),
      async (first, policy, life) => {
        const cluster = new Cluster(`${first}T09:00Z`);
        const dayAt = (ms: number) => new Date(ms).toLocaleDateString("sv", { timeZone: "Europe/Berlin" });
        const act = (action: "pause" | "resume") =>
          cluster.service.request({ type: "changeSchedule", name: "load", action }, ann);
        await cluster.set("load", { cron: crons[1], policy });
        await cluster.set("report", { after: "load" });
        for (const [step, fails] of life) {
          if (step.do === "wait") cluster.nowMs += step.hours * hourMs;
          if (step.do === "move")
            await cluster.service.request({ type: "updateSchedule", name: "load", cron: step.cron }, ann);
          if (step.do === "replace")
            await cluster.set("load", { cron: step.cron, policy }, `load-${cluster.runs}`);
          if (step.do === "run")
            await cluster.run().catch((error) => expect(error.message).toContain("already published"));
          if (step.do === "retry" && cluster.failed.length > 0)
            cluster.submit({ spec: cluster.failed.shift()! });
          if (step.do === "elect") cluster.changeLeader();
          if (step.do === "pause" || step.do === "resume") await act(step.do);
          if (step.do === "backfill") {
            const [from, to] = [
              dayAt(cluster.nowMs - (step.back + 2) * 24 * hourMs),
              dayAt(cluster.nowMs - 48 * hourMs),
            ];
            await cluster
              .run({ from, to, isConfirmed: step.yes })
              .catch((error) => expect(error.message).toContain("has every period"));
          }
          await cluster.settle(fails);
        }
        const count = (Date.parse(dayAt(cluster.nowMs)) - Date.parse(first)) / (24 * hourMs);
        await act("resume");
        cluster.nowMs += 26 * hourMs;
        await cluster.settle();
        const [loaded, calendar] = [[...cluster.rows.load.values()], await cluster.calendar("load")];
        expect(new Set(loaded).size).toBe(loaded.length);
        const open = calendar.flatMap(({ isOpen, period }) => (isOpen ? period! : []));
        expect([...loaded, ...open]).toEqual(expect.arrayContaining(days(first, count)));
        const succeeded = calendar.flatMap(({ state, period }) => (state === "succeeded" ? period! : []));
        expect(loaded).toEqual(expect.arrayContaining(succeeded));
        const lacking = (await cluster.calendar("report")).flatMap(({ isOpen, period }) =>
          isOpen ? period! : [],
        );
        expect([...cluster.rows.report.values(), ...lacking]).toEqual(expect.arrayContaining(succeeded));
      },
    ),
    { numRuns: 40 },
  );
});

it("a schedule with a new output has no periods yet", async () => {
  const cluster = new Cluster("2026-03-27T09:00Z");
  const range = { from: "2026-03-01", to: "2026-03-02", isConfirmed: false };
  await cluster.set("load", { cron: "30 2 * * *" });
  await cluster.run(range);
  await cluster.settle();
  expect((await cluster.run({ ...range, to: "2026-03-03" }))[0]).toMatchObject({ leftOut: 2 });
  await cluster.settle();
  const moved = { name: "load", cron: "30 2 * * *", timeZone: "UTC", spec: specOf("other", "load") };
  await cluster.service.request({ type: "setSchedule", ...moved }, ann);
  expect(await cluster.calendar("load")).toEqual([]);
  expect((await cluster.run(range))[0]).toMatchObject({ backfill: { runs: 2 } });
});

it("moving the time later or earlier starts one run for each day, and a backfill runs only the holes", async () => {
  const cluster = new Cluster("2026-03-27T09:00Z");
  const passTo = async (time: string, cron: string, fails?: "before") => {
    cluster.nowMs = Date.parse(time);
    await cluster.settle(fails);
    await cluster.set("load", { cron });
    await cluster.settle();
  };
  await cluster.set("load", { cron: "30 2 * * *" });
  await passTo("2026-03-28T09:00Z", "0 20 * * *");
  await passTo("2026-03-28T21:00Z", "0 20 * * *");
  await passTo("2026-03-29T09:00Z", "0 1 * * *");
  await passTo("2026-03-30T09:00Z", "0 1 * * *", "before");
  await passTo("2026-03-31T09:00Z", "0 1 * * *");
  expect([cluster.runs, [...cluster.rows.load.values()]]).toEqual([
    4,
    ["2026-03-27", "2026-03-28", "2026-03-30"],
  ]);
  expect((await cluster.service.describe())[0]).toMatchObject({ period: "day", open: 1 });
  await cluster.run({ from: "2026-03-27", to: "2026-03", isConfirmed: false });
  await cluster.settle();
  expect([cluster.runs, (await cluster.service.describe())[0]!.open]).toEqual([5, undefined]);
  await expect(cluster.run({ from: "2026-03-31", to: "2026-03-31", isConfirmed: true })).rejects.toThrow(
    "not over yet",
  );
});
