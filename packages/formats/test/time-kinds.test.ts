/** Readers give days, Temporal values and the times of a zone. Python writes the files, and says what their times are. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import {
  arrow,
  csv,
  inFolders,
  isDayObject,
  jsonLines,
  list,
  parquet,
  struct,
  temporalKindOf,
} from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { fileOf, rowsIn, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();
let files = 0;
const file = (text: string) => fileOf(folder, `file-${files++}`, text);

/** Replaces each time with its kind and its text. */
function shown(value: unknown): unknown {
  if (value instanceof Date) return isDayObject(value) ? `day ${value}` : `time ${value.toISOString()}`;
  const kind = temporalKindOf(value);
  if (kind !== undefined) return `${kind} ${value}`;
  return typeof value === "object" && value !== null ? Object.values(value).map(shown) : value;
}

const [day, at] = ["2026-03-02", "2026-03-02T10:30:00.000001Z"];
const declarations = [
  ["date", "timestamp", [`day ${day}`, `time ${at}`]],
  ["plain_date", "instant", [`PlainDate ${day}`, `Instant ${at}`]],
  ["timestamp", "timestamp", [`time ${day}T00:00:00.000Z`, `time ${at}`]],
] as const;

describe.each(declarations)("the types %s and %s", (dayType, timeType, pair) => {
  const flat = { day: `${dayType}?`, at: timeType } as const;
  const nested = { ...flat, days: list(dayType), parts: struct(flat) };
  const withParts = [...pair, [pair[0]], pair];

  // A job that skips bad records reads without kernels.
  it.each([false, true])("are read from text (without kernels: %s)", async (skipsMalformed) => {
    const limits = { skipsMalformed };
    const rows = await rowsIn(csv({ fields: flat }).reader, file(`day,at\n${day},${at}\n,${at}\n`), limits);
    expect(shown(rows)).toEqual([pair, [undefined, pair[1]]]);
    const lines = file(JSON.stringify({ day, at, days: [day], parts: { day, at } }));
    expect(shown(await rowsIn(jsonLines({ fields: flat }).reader, lines, limits))).toEqual([pair]);
    expect(shown(await rowsIn(jsonLines({ fields: nested }).reader, lines, limits))).toEqual([withParts]);
  });

  it.each([false, true])("are read from folders (without kernels: %s)", async (skipsMalformed) => {
    const table = join(folder, `table-${files++}`);
    for (const time of ["10%3A30%3A00.000001", "10%3A30%3A00.000002"]) {
      const partition = join(table, `day=${day}`, `at=${day} ${time}`);
      mkdirSync(partition, { recursive: true });
      fileOf(partition, "part.csv", "n\n1\n");
    }
    const only = { day: [Temporal.PlainDate.from(day)], at: [Temporal.Instant.from(at)] };
    const format = csv({ fields: { n: "int32", ...flat }, timeZone: "Asia/Tokyo" });
    const { reader } = inFolders(["day", "at"], format, { only });
    expect(shown(await rowsIn(reader, table, { skipsMalformed }))).toEqual([[1, ...pair]]);
  });

  it.runIf(hasPython(["pyarrow"], "kinds of times"))("are read from Parquet and Arrow", async () => {
    const stem = join(folder, `typed-${files++}`);
    await writeTables(stem);
    for (const format of [parquet, arrow]) {
      const path = `${stem}.${format().reader.kind}`;
      expect(shown(await rowsIn(format({ fields: nested }).reader, path))).toEqual([withParts]);
      if (dayType === "date") expect(shown(await rowsIn(format().reader, path))).toEqual([withParts]);
    }
  });
});

const writeTables = pythonAnswers<string, null>(`
import datetime, pyarrow as pa, pyarrow.feather as feather, pyarrow.parquet as pq
def answer(stem):
    pair = {"day": datetime.date(2026, 3, 2), "at": datetime.datetime(2026, 3, 2, 10, 30, 0, 1)}
    table = pa.Table.from_pylist([{**pair, "days": [pair["day"]], "parts": pair}])
    pq.write_table(table, stem + ".parquet")
    feather.write_feather(table, stem + ".arrow")`);

/** With `fold=0`, Python reads a time that occurs twice or never as Temporal does. */
const localTimes = pythonAnswers<[zone: string, ...days: string[]], [local: string, micros: string][]>(`
import datetime as d, zoneinfo
def answer(request):
    zone, epoch = zoneinfo.ZoneInfo(request[0]), d.datetime(1970, 1, 1, tzinfo=d.timezone.utc)
    steps = [d.timedelta(minutes=15 * n, microseconds=-less) for n in range(-8, 120) for less in (0, 1)]
    times = [d.datetime.fromisoformat(day) + step for day in request[1:] for step in steps]
    return [[str(time), str((time.replace(tzinfo=zone) - epoch) // d.timedelta(microseconds=1))] for time in times]`);

describe("the option timeZone", () => {
  it.runIf(hasPython(["zoneinfo"], "time zones")).each([
    ["Europe/Berlin", "2026-03-29", "2026-10-25", "1893-04-01"],
    ["America/Los_Angeles", "2026-03-08", "2026-11-01", "2024-02-29"],
    ["Australia/Lord_Howe", "2026-04-05", "2026-10-04", "2026-07-01"],
    ["Pacific/Apia", "2011-12-29", "2011-12-30", "2011-12-31"],
  ])("reads local times around the changes of the clocks in %s", async (timeZone, ...days) => {
    const times = await localTimes([timeZone, ...days]);
    const expected = times.map(([, micros]) => Array(3).fill(micros));
    const fields = { a: "timestamp", b: "instant", c: "timestamp_us" } as const;
    const table = file(`a,b,c\n${times.map(([text]) => `${text},${text},${text}\n`).join("")}`);
    const lines = file(
      times.map(([a]) => `${JSON.stringify({ a, b: a, c: a, p: { a, b: a, c: a } })}\n`).join(""),
    );
    const microsOf = ({ a, b, c }: { a: Date; b: Temporal.Instant; c: bigint }) =>
      [a.toTemporalInstant().epochNanoseconds / 1000n, b.epochNanoseconds / 1000n, c].map(String);
    for (const [{ reader }, path, skipsMalformed] of [
      [csv({ fields, timeZone }), table, false],
      [csv({ fields, timeZone }), table, true],
      [jsonLines({ fields, timeZone }), lines, false],
      [jsonLines({ fields: { p: struct(fields) }, timeZone }), lines, false],
    ] as const) {
      const rows = (await rowsIn(reader, path, { skipsMalformed })) as { p?: never }[];
      expect(rows.map((row) => microsOf(row.p ?? (row as never)))).toEqual(expected);
    }
  });

  it.each([false, true])(
    "shifts neither days nor times with an offset (without kernels: %s)",
    async (skipsMalformed) => {
      const fields = { day: "date", a: "timestamp", b: "timestamp", c: "timestamp", d: "timestamp" } as const;
      const { reader } = csv({ fields, timeZone: "Asia/Kolkata", dateFormat: { d: "d.M.yyyy h:mm a" } });
      const path = file(`day,a,b,c,d\n${day},${day} 10:00:00Z,${day} 10:00:00-01,${day},2.3.2026 5:30 PM\n`);
      expect(shown(await rowsIn(reader, path, { skipsMalformed }))).toEqual([
        [
          `day ${day}`,
          ...["02T10:00", "02T11:00", "01T18:30", "02T12:00"].map((time) => `time 2026-03-${time}:00.000Z`),
        ],
      ]);
    },
  );

  it.each(["Europe/Berln", "", "2026-03-02T10:00Z", 1])("refuses %j", (timeZone) => {
    expect(() => csv({ timeZone: timeZone as string })).toThrow(
      expect.objectContaining({ code: "JOB_INVALID", message: expect.stringContaining("timeZone must be") }),
    );
  });
});
