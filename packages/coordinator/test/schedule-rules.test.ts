/** The rules that give each due time one key and one run, case by case. A mistake in one loses or doubles a day's rows. */
import { encodeValue } from "@fanfold/records";
import type { JobSpec, JobTable, PeriodUnit, Schedule, SpecOptions } from "@fanfold/scheduler";
import { describe, expect, it } from "vitest";
import { backfillTimes } from "../src/schedules/backfill.js";
import { calendarOf, overdueTimes } from "../src/schedules/due-calendar.js";
import { DueTimes } from "../src/schedules/due-times.js";
import { isOvertaken } from "../src/schedules/newer-results.js";
import { nextTiming } from "../src/schedules/next-timing.js";
import { Periods } from "../src/schedules/periods.js";
import { doublingOf, isFinal, isUnprotected, mayHaveRun, recordedAs } from "../src/schedules/run-keys.js";
import { dueTimeOf, paramsOf, specOfRun } from "../src/schedules/run-params.js";
import { specOf } from "./scheduled-cluster.js";

type Outcome = NonNullable<Schedule["outcomes"]>[number];

/** Returns a time of June 2027 in UTC. Berlin is two hours ahead. */
const at = (day: number, hour = 0, minute = 0): number => Date.UTC(2027, 5, day, hour, minute);
/** The due time of a day, at 12:00 in Berlin. */
const noon = (day: number): number => at(day, 10);
const timing = { cron: "0 12 * * *", timeZone: "Europe/Berlin" };
const times = new DueTimes(timing);
const once = { name: "job", key: "", knownBy: "folder" } as const;
const keyedOptions: Partial<SpecOptions> = { mode: "append", once };
const [adding, keyed] = [specOf("n", ["adds"]), specOf("n", ["adds"], keyedOptions)];
const [replacing, plain] = [specOf("n", ["replacesAll"]), specOf("n", [])];
const periodic = (period: PeriodUnit = "day"): JobSpec => specOf("n", [], { ...keyedOptions, period });
const done = (dueMs: number, key?: string): Outcome => ({
  dueMs,
  state: "succeeded",
  hasPublished: true,
  ...(key && { key }),
});

function scheduleOf(spec: JobSpec, more: Partial<Schedule> = {}): Schedule {
  return { name: "n", ...timing, spec, revision: "r", createdMs: 1, computedMs: 1, nextMs: noon(5), ...more };
}

function tableOf(...followers: Schedule[]): JobTable {
  const schedules = { get: () => undefined, allAfter: () => followers };
  return { access: { grants: [] }, jobs: () => [].values(), schedules } as unknown as JobTable;
}

describe("a day", () => {
  it.each([
    ["Europe/Berlin", "2027-03-28", "2027-03-27T23:00Z"],
    ["Europe/Berlin", "2027-03-29", "2027-03-28T22:00Z"],
    ["PST", "2027-01-01", "2027-01-01T08:00Z"],
    ["Asia/Kathmandu", "2027-01-01", "2026-12-31T18:15Z"],
    ["Pacific/Kiritimati", "2027-01-01", "2026-12-31T10:00Z"],
    // The clocks skip midnight, and on another day they repeat it.
    ["America/Havana", "2024-03-10", "2024-03-10T05:00Z"],
    ["America/Havana", "2024-11-03", "2024-11-03T04:00Z"],
  ])("in %s, %s begins at %s", (timeZone, day, start) => {
    const [own, startMs] = [new DueTimes({ ...timing, timeZone }), Date.parse(start)];
    expect([own.startOf(day), own.dayOf(startMs), own.dayOf(startMs - 1) < day]).toEqual([
      startMs,
      day,
      true,
    ]);
  });

  it("that a zone has skipped begins with the next", () => {
    const apia = new DueTimes({ ...timing, timeZone: "Pacific/Apia" });
    expect(apia.startOf("2011-12-30")).toBe(Date.parse("2011-12-30T10:00Z"));
  });
});

describe("due times", () => {
  it("in a range include its start but not its end", () => {
    expect(times.between(noon(1), noon(3), 9)).toEqual([noon(1), noon(2)]);
    expect(times.between(noon(1) + 1, noon(9), 2)).toEqual([noon(2), noon(3)]);
  });

  it("up to now include one that is due just now", () => {
    const nows = [noon(1), noon(2) - 1, noon(2), noon(30) - 1];
    expect(nows.map((nowMs) => times.latest(noon(1), nowMs))).toEqual([noon(1), noon(1), noon(2), noon(29)]);
  });

  it("with periods are the first of each, and stand for the period before", () => {
    const own = new DueTimes({ ...timing, cron: "0 0,12 * * *" }, "day");
    expect(own.between(at(1), at(3), 9)).toEqual([at(1, 22), at(2, 22)]);
    expect([own.runOf(at(1, 22)), own.runOf(at(1, 22) - 1), times.runOf(7)]).toEqual([at(1), at(0), 7]);
  });

  it("without periods stand for their day in the zone, or for themselves", () => {
    expect(times.spanOf(at(1, 22))).toEqual({ key: "due 2027-06-02", startMs: at(1, 22), endMs: at(2, 22) });
    const often = new DueTimes({ ...timing, cron: "*/5 * * * *" });
    expect(often.spanOf(at(1))).toEqual({
      key: "due 2027-06-01T00:00:00.000Z",
      startMs: at(1),
      endMs: at(1) + 1,
    });
  });
});

describe("a period", () => {
  it.each<[PeriodUnit, string, number, number]>([
    ["hour", "2027-06-30T22", at(30, 22), at(30, 23)],
    ["day", "2027-07-01", at(30, 22), at(31, 22)],
    ["month", "2027-07", at(30, 22), at(61, 22)],
  ])("of one %s holds its start but not its end", (unit, name, startMs, endMs) => {
    const [periods, { dueMs }] = [new Periods(unit, times), Periods.parse(name)!];
    expect([periods.nameOf(dueMs), periods.startOf(dueMs), periods.endOf(dueMs)]).toEqual([
      name,
      startMs,
      endMs,
    ]);
    const found = [startMs - 1, startMs, endMs - 1, endMs].map((ms) => periods.at(ms));
    expect(found).toEqual([periods.shifted(dueMs, -1), dueMs, dueMs, periods.shifted(dueMs, 1)]);
    expect([periods.before(endMs), Periods.parse(name)!.unit]).toEqual([dueMs, unit]);
  });

  it.each(["2027-02-30", "2027-13", "2027", "2027-06-01T24", "1970-01-02"])("is not named %s", (name) => {
    expect(Periods.parse(name)).toBeUndefined();
  });
});

describe("a run", () => {
  it("of a period gets its name as the key, in the parameters and in the empty values of the partition", () => {
    const partition = { day: "", shop: "Ulm" };
    const schedule = scheduleOf(specOf("job", [], { ...keyedOptions, period: "day", partition }));
    const run = specOfRun(schedule, at(2), new DueTimes(timing, "day"));
    const [periodStart, periodEnd] = [at(1, 22), at(2, 22)].map((ms) => new Date(ms).toISOString());
    expect(paramsOf(run)).toEqual({ period: "2027-06-02", periodStart, periodEnd, dueTime: periodEnd });
    expect(run).toMatchObject({
      options: { once: { name: "n", key: "2027-06-02" }, partition: { day: "2027-06-02", shop: "Ulm" } },
      schedule: { name: "n", dueMs: at(2), period: "2027-06-02" },
    });
    expect(dueTimeOf(run)).toBe(at(2, 22));
    expect(() => specOfRun(schedule, at(2), new DueTimes(timing, "month"))).toThrow("has --period day");
  });

  it("without a period keeps the key that its due time has had", () => {
    const schedule = scheduleOf(keyed, { outcomes: [done(noon(1), "due first")] });
    const runs = [1, 2].map((day) => specOfRun(schedule, noon(day), times));
    expect(runs.map(({ options }) => options.once!.key)).toEqual(["due first", "due 2027-06-02"]);
    expect([paramsOf(runs[1]!), dueTimeOf(runs[1]!)]).toEqual([
      { dueTime: "2027-06-02T10:00:00.000Z" },
      noon(2),
    ]);
  });

  it("gets neither a key nor a due time that its job lacks", () => {
    const run = specOfRun(scheduleOf({ ...adding, params: encodeValue({ a: 1 }) }), noon(1), times);
    expect([run.options.once, paramsOf(run)]).toEqual([undefined, { a: 1 }]);
  });

  const failed = (dueMs: number): Outcome => ({ dueMs, state: "failed" });

  it.each<[string, Partial<Schedule>, number]>([
    ["no other run", {}, noon(2)],
    ["a run at the start of the day", { outcomes: [done(at(1, 22))] }, at(1, 22)],
    ["runs on the other days", { outcomes: [done(at(1, 22) - 1), done(at(2, 22))] }, noon(2)],
    ["a run with its key", { outcomes: [done(noon(1), "due 2027-06-02")] }, noon(1)],
    ["a run with another key", { outcomes: [done(at(2), "due 2027-06")] }, noon(2)],
    ["a failed and a published run", { outcomes: [failed(at(2)), done(at(2, 1))] }, at(2, 1)],
    [
      "a failed and a running one",
      { outcomes: [failed(at(2)), { dueMs: at(2, 1), state: "running" }] },
      at(2, 1),
    ],
    [
      "failed and waiting runs",
      { outcomes: [failed(at(2)), failed(at(2, 1))], queue: [{ dueMs: at(2, 2) }] },
      at(2),
    ],
    ["waiting runs", { queue: [{ dueMs: noon(1) }, { dueMs: at(2, 2) }] }, at(2, 2)],
    ["a run that does not append", { outcomes: [done(at(2))], spec: plain }, noon(2)],
  ])("is recorded under the first due time of its day, beside %s", (_, more, dueMs) => {
    expect(recordedAs(scheduleOf(adding, more), noon(2), times)).toBe(dueMs);
  });

  it.each<[string, JobSpec, Outcome, boolean, boolean]>([
    ["published without keys", adding, done(5), true, false],
    ["published before the keys", keyed, done(5), true, true],
    ["published with its key", keyed, done(5, "k"), false, false],
    ["published with a key that the schedule has lost", adding, done(5, "k"), true, false],
    ["running", keyed, { dueMs: 5, state: "running" }, true, false],
    ["failed in its commit", keyed, { ...failed(5), hasPublished: true }, true, false],
    ["failed", keyed, failed(5), false, false],
    ["published by replacing", replacing, done(5), false, false],
  ])(
    "could add the rows again, and may not even be confirmed, if they are %s",
    (_, spec, outcome, ...expected) => {
      const schedule = scheduleOf(spec, { outcomes: [outcome] });
      expect([isUnprotected(schedule, 5), isFinal(schedule, 5)]).toEqual(expected);
      expect(doublingOf(schedule, 5, times) !== undefined).toBe(expected[0]);
    },
  );

  it("may have run if its day or period had begun when the record did", () => {
    const untils = [undefined, at(1, 22) - 1, at(1, 22)];
    expect(untils.map((ms) => mayHaveRun(noon(2), times, ms))).toEqual([false, false, true]);
    expect(untils.map((ms) => mayHaveRun(at(2), new DueTimes(timing, "day"), ms))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it.each<[JobSpec, Partial<Schedule>, boolean]>([
    [adding, { unrecordedUntilMs: noon(2) }, true],
    [adding, { unrecordedUntilMs: noon(1) }, false],
    [adding, { lastDueMs: noon(2) }, true],
    [plain, { unrecordedUntilMs: noon(2) }, false],
    [plain, { unkeyedUntilMs: noon(2) }, true],
    [keyed, { unkeyedUntilMs: noon(2), outcomes: [done(noon(2), "k")] }, false],
  ])("is doubtful before the record, unless it has a key (%#)", (spec, more, isDoubtful) => {
    expect(doublingOf(scheduleOf(spec, more), noon(2), times) !== undefined).toBe(isDoubtful);
  });

  it.each<[JobSpec, Partial<Schedule>, boolean]>([
    [replacing, { outcomes: [done(6)] }, true],
    [replacing, { outcomes: [done(9)] }, true],
    [replacing, { unrecordedUntilMs: 6 }, true],
    [replacing, { outcomes: [done(5), failed(6), done(10)] }, false],
    [{ ...replacing, params: encodeValue({}) }, { outcomes: [done(6)] }, false],
    [adding, { outcomes: [done(6)] }, false],
  ])("is overtaken only by a published later one that it would undo (%#)", (spec, more, expected) => {
    expect(isOvertaken(scheduleOf(spec, more), 5, 9)).toBe(expected);
  });
});

describe("the overdue times", () => {
  it("are those from the next one to just before the end, as they are recorded", () => {
    const ends = [noon(5), noon(5) + 1, noon(7)];
    expect(ends.map((endMs) => overdueTimes(scheduleOf(plain), endMs))).toEqual([
      [],
      [noon(5)],
      [noon(5), noon(6)],
    ]);
    expect(overdueTimes(scheduleOf(periodic()), noon(7))).toEqual([at(4), at(5)]);
    expect([plain, periodic()].map((spec) => overdueTimes(scheduleOf(spec), noon(900)).length)).toEqual([
      100, 400,
    ]);
    expect(overdueTimes(scheduleOf(plain, { after: "m" }), noon(7))).toEqual([]);
  });

  it.each<[Partial<Schedule>, string]>([
    [{}, "missed waiting"],
    [{ catchUp: true }, "waiting waiting"],
    [{ catchUp: true, pausedBy: "ann" }, "missed missed"],
    [{ outcomes: [done(noon(5))] }, "succeeded waiting"],
    [{ queue: [{ dueMs: noon(5) }] }, "waiting waiting"],
  ])("are shown as waiting only if they will run: %j", (more, states) => {
    const calendar = calendarOf(scheduleOf(plain, more), tableOf(), noon(7));
    expect(calendar.map(({ state }) => state).join(" ")).toBe(states);
  });
});

describe("a backfill", () => {
  function chosen(
    schedule: Schedule,
    from: string,
    to: string,
    more: { nowMs?: number; isConfirmed?: true } = {},
  ) {
    const { nowMs = noon(5), isConfirmed = false } = more;
    return backfillTimes(schedule, { from: `2027-${from}`, to: `2027-${to}`, isConfirmed }, tableOf(), nowMs);
  }

  it("has the due times of both its days in the zone, up to now", () => {
    const midnight = scheduleOf(plain, { cron: "0 0 * * *" });
    expect(chosen(midnight, "06-02", "06-03").dueTimes).toEqual([at(1, 22), at(2, 22)]);
    const upTo = (nowMs: number) => chosen(scheduleOf(plain), "06-04", "06-05", { nowMs }).dueTimes;
    expect([upTo(noon(5) - 1), upTo(noon(5))]).toEqual([[noon(4)], [noon(4), noon(5)]]);
  });

  it.each<[PeriodUnit, string, string, number[]]>([
    ["day", "06-02", "06-04", [at(2), at(3), at(4)]],
    ["day", "06", "06", [at(1), at(2), at(3), at(4)]],
    ["hour", "06-05T08", "06-05T09", [at(5, 8), at(5, 9)]],
    ["month", "04-30", "05-01", [Date.UTC(2027, 3), Date.UTC(2027, 4)]],
  ])("has each complete %s from %s to %s", (unit, from, to, dueTimes) => {
    expect(chosen(scheduleOf(periodic(unit)), from, to)).toEqual({ dueTimes, leftOut: 0 });
  });

  it.each<[JobSpec, string, string, string]>([
    [plain, "06-03", "06-02", "after its end"],
    [plain, "06-05", "06-06", "in the future"],
    [plain, "02-30", "06-02", "not a date"],
    [periodic(), "06-03", "06-02", "after its end"],
    [periodic(), "06-04", "06-05", "not over yet"],
    [periodic("hour"), "01", "05", "Ask for fewer days"],
  ])("is refused for a wrong range (%#)", (spec, from, to, text) => {
    expect(() => chosen(scheduleOf(spec), from, to)).toThrow(text);
  });

  it("leaves out the days that have succeeded or run, unless it is confirmed or they can be replaced", () => {
    const states = ["succeeded", "running", "failed", "missed"] as const;
    const left = (spec: JobSpec, dueOf: (day: number) => number, more = {}) => {
      const outcomes = states.map((state, day): Outcome => ({ dueMs: dueOf(day + 1), state }));
      const { dueTimes, leftOut } = chosen(scheduleOf(spec, { outcomes }), "06-01", "06-04", more);
      return [dueTimes.map((ms) => new Date(ms).getUTCDate()).join(""), leftOut];
    };
    expect([left(adding, noon), left(periodic(), at)]).toEqual(Array(2).fill(["34", 2]));
    expect([left(adding, noon, { isConfirmed: true }), left(plain, noon)]).toEqual(
      Array(2).fill(["1234", 0]),
    );
  });

  it.each([
    ["06-01", false],
    ["06-02", true],
    ["06-03", false],
  ])("of %s asks only if that day has a run with another key", (day, asks) => {
    const schedule = scheduleOf(keyed, { outcomes: [done(at(2, 5), "due 2027-06-02T05")] });
    if (asks) expect(() => chosen(schedule, day, day)).toThrow("at other times on 2027-06-02");
    else expect(chosen(schedule, day, day).dueTimes).toHaveLength(1);
  });
});

describe("other times", () => {
  const moved = (before: Schedule, hour: number, afterMs: number, ...followers: Schedule[]) => {
    const wanted = { ...before, cron: `0 ${hour} * * *` };
    const {
      cron: _cron,
      timeZone: _zone,
      ...rest
    } = nextTiming(wanted, before, tableOf(...followers), afterMs);
    return rest;
  };

  it.each<[string, Schedule, number, number, object]>([
    ["runs today's append at once", scheduleOf(adding), 8, at(5, 8), { nextMs: at(5, 6) }],
    [
      "runs it if the day has just begun",
      scheduleOf(adding, { cron: "0 1 * * *", nextMs: at(4, 23) }),
      0,
      at(4, 22),
      { nextMs: at(4, 22) },
    ],
    ["does not run it twice", scheduleOf(adding, { nextMs: noon(6) }), 8, at(5, 11), { nextMs: at(6, 6) }],
    ["waits if a later run makes up for it", scheduleOf(replacing), 8, at(5, 8), { nextMs: at(6, 6) }],
    [
      "owes what is overdue",
      scheduleOf(plain, { catchUp: true }),
      8,
      noon(6),
      { nextMs: at(7, 6), owed: [noon(5), noon(6)] },
    ],
    [
      "misses it without catching up",
      scheduleOf(plain),
      8,
      noon(6),
      { nextMs: at(7, 6), missed: [noon(5), noon(6)] },
    ],
    [
      "misses it in a pause",
      scheduleOf(plain, { catchUp: true, pausedBy: "ann" }),
      8,
      noon(5),
      { nextMs: at(6, 6), missed: [noon(5)] },
    ],
    ["goes on with the period that is owed", scheduleOf(periodic()), 8, noon(7), { nextMs: at(5, 6) }],
    [
      "does not repeat a period",
      scheduleOf(periodic(), { nextMs: noon(6) }),
      20,
      at(5, 11),
      { nextMs: at(6, 18) },
    ],
    [
      "changes nothing if they are the same",
      scheduleOf(plain, { catchUp: true }),
      12,
      noon(6),
      { nextMs: noon(7) },
    ],
  ])("a move %s", (_, before, hour, afterMs, expected) => {
    expect(moved(before, hour, afterMs)).toEqual(expected);
  });

  it("are refused if more runs are owed than can wait", () => {
    const before = scheduleOf(plain, { catchUp: true, queue: Array(1_999).fill({ dueMs: 1 }) });
    expect(moved(before, 8, noon(5)).owed).toHaveLength(1);
    expect(() => moved(before, 8, noon(6))).toThrow("runs left");
  });

  it("are refused across midnight only for a schedule or follower that has appended by its due time", () => {
    const outcomes = [done(noon(4))];
    const [appended, unaware] = [scheduleOf(adding, { outcomes }), { ...adding, params: encodeValue({}) }];
    expect(() => moved(appended, 1, at(5, 8))).toThrow("cross midnight");
    expect(() => moved(scheduleOf(plain), 1, at(5, 8), appended)).toThrow("cross midnight");
    for (const harmless of [
      scheduleOf(adding),
      scheduleOf(unaware, { outcomes }),
      scheduleOf(plain, { outcomes }),
    ])
      expect(moved(harmless, 1, at(5, 8)).nextMs).toBeGreaterThan(0);
  });

  it("miss what is overdue if the schedule becomes a follower", () => {
    const before = scheduleOf(adding, { catchUp: true });
    expect(nextTiming({ ...before, after: "m" }, before, tableOf(), noon(5))).toMatchObject({
      nextMs: null,
      missed: [noon(5)],
    });
  });
});
