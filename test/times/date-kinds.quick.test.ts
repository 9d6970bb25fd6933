/** The dates that readers give behave as `Date`s do, in a zone in which midnight UTC is the evening before. */

import { deepStrictEqual } from "node:assert";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { addDays, format, startOfMonth } from "date-fns";
import dayjs from "dayjs";
import { count, countDistinct, csv, from, pivot, type Rows, rolling, sum } from "fanfold";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { rebuilt } from "./time-functions.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-dates-"));
const path = join(dir, "rows.csv");
writeFileSync(
  path,
  "day,at\n2026-03-01,2026-03-01T10:00:00.123457Z\n2026-03-01,2026-03-01T10:00:00.123456001Z\n",
);
const rows = () => from(path, csv({ fields: { day: "date", at: "timestamp" } }));
const texts = (values: readonly unknown[]): string[] => values.map(String);

beforeAll(() => void vi.stubEnv("TZ", "America/Denver"));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

describe("a day", () => {
  it("is the same day in its getters, its texts and date-fns", async () => {
    const { day } = (await rows().toArray())[0]!;
    expect(new Date(day).getDate()).toBe(28);
    expect([
      day.getDate(),
      day.getDay(),
      `${day}`,
      day.toDateString(),
      day.toLocaleDateString("en-GB"),
    ]).toEqual([1, 0, "2026-03-01", "Sun Mar 01 2026", "01/03/2026"]);
    expect([
      format(day, "yyyy-MM-dd"),
      `${addDays(day, 9)}`,
      `${startOfMonth(day)}`,
      dayjs(`${day}`).date(),
    ]).toEqual(["2026-03-01", "2026-03-10", "2026-03-01", 1]);
  });

  it("equals a plain Date in tests and in JSON", async () => {
    const [{ day }, plain] = [(await rows().toArray())[0]!, new Date("2026-03-01")];
    deepStrictEqual(day, plain);
    expect({ day: structuredClone(day) }).toStrictEqual({ day: plain });
    expect({ day }).toStrictEqual({ day: plain });
    expect(JSON.stringify(day)).toBe(JSON.stringify(plain));
  });

  it("is one key with a plain Date, and comes back as a day, unlike a time at midnight", async () => {
    const own = from([{ day: new Date("2026-03-01") }, { day: new Date("2026-03-02") }]);
    const groups = await rows()
      .select("day")
      .union(own)
      .groupBy("day", { n: count() })
      .orderBy("day")
      .toArray();
    expect(groups.map(({ day, n }) => [day.getDate(), day.getHours(), n])).toEqual([
      [1, 0, 3],
      [1, 17, 1],
    ]);
  });

  it("comes back as a day from the key of a pair", async () => {
    const byName = await rows().keyBy("day").reduce("n", count()).toArray();
    const inTuple = await rows()
      .keyBy((row) => [row.at, row.day] as const)
      .groups("days", (key) => [key[1]])
      .toArray();
    expect(texts([byName[0]![0], ...inTuple])).toEqual(["2026-03-01", "2026-03-01", "2026-03-01"]);
  });
});

describe("a day and a PlainDate", () => {
  const plain = () => from(path, csv({ fields: { day: "plain_date" } }));

  it("are one value in distinct, countDistinct, a map and a pivot", async () => {
    const both = () =>
      rows()
        .select("day")
        .union(plain() as never);
    expect(await both().distinct().toArray()).toHaveLength(1);
    const totals = both().groupBy([], {
      days: countDistinct("day"),
      ...pivot("day", ["2026-03-01", "2026-03-02"], count()),
    });
    expect(await totals.toArray()).toEqual([{ days: 1, "2026-03-01": 4, "2026-03-02": 0 }]);
    const counts = rows()
      .map((row) => rebuilt(row))
      .keyBy("day")
      .reduce("n", count())
      .toMap("counts");
    const found = plain().map(
      ({ day }, side) => `${side.counts.get(day as never)} on ${[...side.counts.keys()]}`,
      { counts },
    );
    expect(await found.toArray()).toEqual(["2 on 2026-03-01", "2 on 2026-03-01"]);
  });
});

describe("a time with finer digits", () => {
  it("keeps them in keys and sorts, but is not later than a Date of its own text", async () => {
    const times = (await rows().groupBy("at", { n: count() }).orderBy("at").toArray()).map(({ at }) => at);
    expect(times.map((at) => at.toJSON())).toEqual([
      "2026-03-01T10:00:00.123456001Z",
      "2026-03-01T10:00:00.123457Z",
    ]);
    expect([
      times[1]! > new Date(times[1]!.toJSON()),
      times[0]!.getTime() % 1000,
      times[0]!.toTemporalInstant().epochNanoseconds % 1000n,
    ]).toEqual([false, 123, 1n]);
  });

  it("loses them only where a function sets its milliseconds", async () => {
    const { at } = (await rows().toArray())[0]!;
    at.setUTCHours(11);
    expect(at.toJSON()).toBe("2026-03-01T11:00:00.123457Z");
    at.setUTCHours(0, 0, 0, 0);
    expect(at.toJSON()).toBe("2026-03-01T00:00:00.000Z");
  });
});

describe("Temporal values", () => {
  const zoned = (text: string) => Temporal.ZonedDateTime.from(`${text}[Europe/London]`);

  it("of all kinds pass a step that stores rows, and the times are keys", async () => {
    const times = [
      Temporal.PlainDate.from("0099-02-03"),
      Temporal.PlainDate.from("2026-02-03[u-ca=hebrew]"),
      Temporal.PlainDateTime.from("1969-12-31T23:59:59.999999999"),
      Temporal.Instant.from("-000001-01-01T00:00:00.000001Z"),
      zoned("2026-10-25T01:30+00:00"),
      zoned("2026-10-25T01:30+01:00"),
    ];
    const values = [...times, Temporal.PlainTime.from("09:30"), Temporal.Duration.from({ days: 2 })];
    const stored = await from(values.map((value, n) => ({ n, list: [value] })))
      .repartition()
      .orderBy("n")
      .toArray();
    expect(stored.map(({ list: [value] }) => [value!.constructor, `${value}`])).toEqual(
      values.map((value) => [value.constructor, `${value}`]),
    );
    for (const time of times) {
      const groups = await from([{ time }, { time }]).groupBy("time", { n: count() }).toArray();
      expect(groups.map((group) => [group.time.constructor, `${group.time}`, group.n])).toEqual([
        [time.constructor, `${time}`, 2],
      ]);
    }
  });

  it("of two classes in one grouping are reported, but join and sort by their instant", async () => {
    const [plain, day] = [Temporal.PlainDate.from("2026-03-01"), new Date("2026-03-01")];
    const mixed = () =>
      from([{ day: plain.add({ days: 1 }) }, { day }, { day: plain.subtract({ days: 1 }) }]);
    await expect(mixed().groupBy("day", { n: count() }).toArray({ failOnWarnings: true })).rejects.toThrow(
      "Date and PlainDate",
    );
    const sorted = await mixed().orderBy("-day").toArray({ failOnWarnings: true });
    expect(sorted.map((row) => row.day.toJSON().slice(8, 10))).toEqual(["02", "01", "28"]);
    const joined = from([{ day: plain }]).joinOn(from([{ day }]) as never, "day" as never, "semi");
    expect(await joined.toArray({ failOnWarnings: true })).toHaveLength(1);
  });

  const sums = async (times: readonly (Date | Temporal.ZonedDateTime)[]) => {
    const windows = from(times.map((at, n) => ({ at, n: 10 ** n }))).window(
      { order: "at" },
      { total: rolling(sum("n"), { range: { days: 2 } }) },
    );
    return (await windows.orderBy("n").toArray()).map(({ total }) => total);
  };

  it("and local midnights make a window of calendar days, also over a short day", async () => {
    const london = ["03-28T00:00", "03-29T00:00", "03-30T00:00", "03-31T23:59"].map((text) =>
      zoned(`2026-${text}`),
    );
    expect(await sums(london)).toEqual([1, 11, 110, 1100]);
    expect(await sums([7, 8, 9, 10].map((day) => new Date(2026, 2, day)))).toEqual([1, 11, 110, 1100]);
  });

  it("without a zone keep their clock in a writer with one", async () => {
    const [out, at] = [join(dir, "local.csv"), Temporal.PlainDateTime.from("2026-07-01T00:30")];
    await from([{ at }]).save(out, csv({ timeZone: "Asia/Kolkata", dateFormat: "dd.MM.yyyy HH:mm" }));
    expect(readFileSync(out, "utf8")).toContain("01.07.2026 00:30");
  });

  it("show their text in the error for a row", async () => {
    const failing = from([{ day: Temporal.PlainDate.from("2026-03-01") }])
      .orderBy("day")
      .map((row) => row.day.with({}));
    await expect(failing.toArray()).rejects.toThrow("{ day: 2026-03-01 }");
  });

  it("are no range of a window, which would count only their days", async () => {
    const range = Temporal.Duration.from("P1DT12H");
    const run = async () =>
      rows()
        .window({ order: "day" }, { n: rolling(count(), { range }) })
        .toArray();
    await expect(run()).rejects.toThrow("cannot be a Temporal value");
  });

  it("are needed for the calendar day of any other time", async () => {
    await expect(sums([new Date("2026-03-01T05:00Z")])).rejects.toThrow("toZonedDateTimeISO");
  });
});

describe("a cached call", () => {
  const cacheDir = join(dir, "cache");
  const cut = () => from([{ day: new Date("2026-03-01"), at: new Date("2026-03-01T10:00:00.123Z") }]);
  const calls: string[] = [];
  const run = (given: Rows<{ readonly day: Date; readonly at: Date }>, version: string) =>
    given
      .mapAsync("note", async ({ at }) => calls.push(at.toJSON().slice(19)), { cache: { version } })
      .toArray({ cacheDir });

  it("is made once for each time of a millisecond", async () => {
    calls.length = 0;
    for (const given of [cut, rows, rows, cut]) await run(given(), "new");
    expect(calls.sort()).toEqual([".123456001Z", ".123457Z", ".123Z"]);
  });

  it("is not repeated for a row whose time was cut when its result was stored", async () => {
    calls.length = 0;
    rmSync(cacheDir, { recursive: true, force: true });
    await run(cut(), "old");
    // Such a journal has one frame, with an empty note.
    const [journal] = globSync("**/*.journal", { cwd: cacheDir }).map((name) => join(cacheDir, name));
    const frame = readFileSync(journal!);
    const body = Buffer.concat([
      frame.subarray(8, 24),
      Buffer.alloc(4),
      frame.subarray(28 + frame.readUInt32LE(24)),
    ]);
    writeFileSync(
      journal!,
      Buffer.concat([Buffer.from(Uint32Array.of(body.length, crc32(body)).buffer), body]),
    );
    expect(await run(rows(), "old")).toEqual([1, 1]);
    expect(calls).toEqual([".123Z"]);
  });
});
