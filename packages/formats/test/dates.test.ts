import { readFileSync } from "node:fs";
import { join } from "node:path";
import { csv, jsonLines, parquet, type ReaderSpec, type WriterSpec } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { createSinkFactory } from "../src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();
let files = 0;

async function rowsOf(reader: ReaderSpec, path: string, skipsMalformed = false) {
  return (await recordsOf(reader, [rangeOf(path)], { skipsMalformed })).map(({ record }) => record);
}

const read = (reader: ReaderSpec, text: string, skipsMalformed = false) =>
  rowsOf(reader, fileOf(folder, `in-${files++}`, text), skipsMalformed);

async function write(writer: WriterSpec, rows: readonly unknown[]) {
  const factory = createSinkFactory();
  await factory.load?.([writer]);
  const sink = factory.open(writer, join(folder, `out-${files++}`));
  for (const row of rows) sink.writeValue(row);
  return sink.close().path;
}

const written = async (writer: WriterSpec, rows: readonly unknown[]) =>
  readFileSync(await write(writer, rows), "utf8");

describe("reading dates", () => {
  // A job that skips bad records reads without kernels.
  it.each([false, true])("needs no option for ISO 8601 (without kernels: %s)", async (skipsMalformed) => {
    const cells = {
      "2024-02-29": "2024-02-29T00:00:00.000Z",
      "2024-03-05 10:30": "2024-03-05T10:30:00.000Z",
      "2024-03-05T10:30:07.123000Z": "2024-03-05T10:30:07.123Z",
      "2024-03-05 4:30:21": "2024-03-05T04:30:21.000Z",
      "2026-10-25T02:10:00+01:00[Europe/Berlin]": "2026-10-25T01:10:00.000Z",
      "2026-10-25T02:10:00[Europe/Berlin]": "2026-10-25T00:10:00.000Z",
      "1890-01-01T00:00:00+00:53[Europe/Berlin][u-ca=gregory]": "1889-12-31T23:06:32.000Z",
      "2024-03-05 00:30:00.5+01": "2024-03-04T23:30:00.500Z",
      "2024-03-05 10:30:00 -0330": "2024-03-05T14:00:00.000Z",
      "0044-03-15 12:00:00 UTC": "0044-03-15T12:00:00.000Z",
    };
    const fields = { at: "timestamp" } as const;
    const rows = Object.values(cells).map((text) => ({ at: new Date(text) }));
    const texts = Object.keys(cells);
    expect(await read(csv({ fields }).reader, `at\n${texts.join("\n")}\n`, skipsMalformed)).toEqual(rows);
    const lines = texts.map((at) => JSON.stringify({ at })).join("\n");
    expect(await read(jsonLines({ fields }).reader, lines, skipsMalformed)).toEqual(rows);
  });

  it("reads missing values, padded cells, a repeated header and decimal commas beside dates", async () => {
    const { reader } = csv({
      fields: { day: "date?", n: "number" },
      dateFormat: "dd.MM.yyyy",
      nulls: ["NA"],
    });
    expect(
      await read(reader, "day;n\n05.03.2024;1,5\n;2\nNA;3\nday;n\n 06.03.2024;4\n2024-03-07;5\n"),
    ).toEqual([
      { day: new Date("2024-03-05"), n: 1.5 },
      { day: undefined, n: 2 },
      { day: undefined, n: 3 },
      { day: new Date("2024-03-06"), n: 4 },
      { day: new Date("2024-03-07"), n: 5 },
    ]);
  });

  it.each([
    [
      "03/05/2024",
      'csv({ dateFormat: "d/M/yyyy" }) if the day comes first, or csv({ dateFormat: "M/d/yyyy" })',
    ],
    ["25.03.2024", /use csv\(\{ dateFormat: "d.M.yyyy" \}\)$/],
    ["2023-02-29", "there is no such day"],
    ["2024-03-05 10:00", 'declare it as "timestamp"'],
    ["", 'declare it as "date?"'],
    ["soon", "specify its pattern"],
  ])("refuses %j at its place, and says what to do", async (cell, advice) => {
    const before = `day,n\n${"2024-03-05,1\n".repeat(3000)}`;
    const rows = read(csv({ fields: { day: "date" } }).reader, `${before}${cell},2\n2024-03-05,3\n`);
    await expect(rows).rejects.toThrow(advice);
    await expect(rows).rejects.toMatchObject({
      code: "RECORD_MALFORMED",
      details: { offset: before.length },
    });
  });

  it("does not swap day and month to make a text fit", async () => {
    const { reader } = jsonLines({ fields: { day: "date" }, dateFormat: "yyyy-dd-MM" });
    await expect(read(reader, '{"day":"2024-03-25"}\n')).rejects.toThrow("no such day");
    await expect(read(reader, '{"day":1709596800}\n')).rejects.toThrow("is ambiguous");
  });

  it.each([
    ["dd.mm.yyyy", "has no month (MM is the month"],
    ["%d.%m.%Y", 'has "%"'],
    ["yyyy-MM-dd hh:mm", "needs both h and a"],
    [{ dya: "d.M.yyyy" }, 'names "dya"'],
  ])("refuses the dateFormat %j when the job is defined", (dateFormat, problem) => {
    expect(() => csv({ fields: { day: "date" }, dateFormat })).toThrow(problem);
  });
});

describe("writing dates", () => {
  const fields = { day: "date", at: "timestamp?" } as const;
  const rows = [
    { day: new Date("2024-03-05"), at: new Date("2024-03-05T22:07:09.250Z") },
    { day: new Date("1969-12-31"), at: undefined },
  ];

  it("follows the declared types and dateFormat", async () => {
    expect(await written(csv({ fields }).writer, rows)).toBe(
      "day,at\n2024-03-05,2024-03-05T22:07:09.250Z\n1969-12-31,\n",
    );
    expect(await written(csv({ fields, dateFormat: "MMM d, yyyy" }).writer, rows)).toBe(
      'day,at\n"Mar 5, 2024",2024-03-05T22:07:09.250Z\n"Dec 31, 1969",\n',
    );
    expect(await written(jsonLines({ dateFormat: { at: "d.M.yy HH:mm" } }).writer, rows.slice(0, 1))).toBe(
      '{"day":"2024-03-05T00:00:00.000Z","at":"5.3.24 22:07"}\n',
    );
  });

  it("refuses a Date that would be read back as another", async () => {
    await expect(write(csv({ fields }).writer, [{ day: rows[0]!.at }])).rejects.toThrow("has a time of day");
    await expect(write(csv({ dateFormat: "d.M.yy" }).writer, [new Date("1950-01-01")])).rejects.toThrow(
      "year does not fit",
    );
  });

  it("keeps the values on the way through CSV, Parquet and JSON", async () => {
    let found: readonly unknown[] = rows;
    for (const { reader, writer } of [
      csv({ fields, dateFormat: "dd/MM/yyyy" }),
      parquet({ fields }),
      jsonLines({ fields }),
    ]) {
      found = await rowsOf(reader, await write(writer, found));
      expect(found).toEqual(rows);
    }
  });

  it("leaves the writers of jobs without dates as stored plans have them", () => {
    expect(
      JSON.stringify([csv({ fields: { n: "int32" } }).writer, jsonLines({ fields: { n: "int32" } }).writer]),
    ).toBe('[{"kind":"csv","delimiter":","},{"kind":"jsonLines"}]');
  });
});

describe.runIf(hasPython([], "date patterns"))("patterns, compared with Python's strftime", () => {
  const strftime = pythonAnswers<[string, number[]], string[]>(`
from datetime import datetime, timedelta, timezone
def answer(request):
    start = datetime(1970, 1, 1, tzinfo=timezone.utc)
    return [(start + timedelta(milliseconds=ms)).strftime(request[0]) for ms in request[1]]`);

  it.each([
    ["dd.MM.yyyy HH:mm:ss", "%d.%m.%Y %H:%M:%S"],
    ["M/d/yy h:mm:ss a", "%-m/%-d/%y %-I:%M:%S %p"],
    ["dd/MMM/yyyy:HH:mm:ss XX", "%d/%b/%Y:%H:%M:%S %z"],
    ["MMMM D YYYY 'at' hh.mm.ss A", "%B %-d %Y at %I.%M.%S %p"],
    ["yyyyMMddTHHmmss", "%Y%m%dT%H%M%S"],
  ])("%s", async (dateFormat, theirs) => {
    const times = Array.from({ length: 500 }, (_, index) => (index * 6_007_001 - 30_000_000) * 1000);
    const text = `at\n${(await strftime([theirs, times])).join("\n")}\n`;
    const rows = times.map((ms) => ({ at: new Date(ms) }));
    const { reader, writer } = csv({ fields: { at: "timestamp" }, dateFormat, delimiter: "," });
    expect(await read(reader, text)).toEqual(rows);
    expect(await written(writer, rows)).toBe(text);
  });
});

describe.each([csv, jsonLines] as (typeof csv)[])("a writer with timeZone: %#", (format) => {
  const fields = { day: "date", at: "timestamp", us: "timestamp_us" } as const;
  const formatOf = (zone: string) =>
    format({ fields, timeZone: "Europe/Berlin", dateFormat: `d.M.yyyy HH:mm:ss.SSSSSS${zone}` });
  const rowAt = (time: string) => ({
    day: new Date("2026-10-25"),
    at: new Date(time),
    us: BigInt(Date.parse(time)) * 1000n + 1n,
  });

  it("writes local times, which are read back", async () => {
    const { reader, writer } = formatOf("");
    const rows = ["2026-10-25T00:30Z", "2026-10-25T02:00Z", "2026-03-29T01:00Z", "2026-07-01T22:00Z"].map(
      rowAt,
    );
    const path = await write(writer, rows);
    expect(readFileSync(path, "utf8")).toMatch(
      /25.10.2026 00:00:00.*25.10.2026 02:30:00.000000.*25.10.2026 02:30:00.000001/,
    );
    expect(await rowsOf(reader, path)).toEqual(rows);
  });

  it("needs an offset for a time in a repeated hour", async () => {
    const rows = [rowAt("2026-10-25T01:30Z")];
    await expect(write(formatOf("").writer, rows)).rejects.toThrow(
      /"at" cannot hold 2026-10-25T01:30.*twice.*XXX/,
    );
    const { reader, writer } = formatOf("XXX");
    expect(await rowsOf(reader, await write(writer, rows))).toEqual(rows);
  });
});
