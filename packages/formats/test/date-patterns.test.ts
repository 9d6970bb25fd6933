/** The spellings of `dateFormat`, and the advice for texts and patterns that cannot be read. */
import { csv, jsonLines } from "@fanfold/job";
import { expect, it } from "vitest";
import { folderDate } from "../src/folders/folder-names.js";
import { DatePattern, readIso } from "../src/values/date-pattern.js";
import { fileOf, rowsIn, temporaryFolder } from "./files.js";
import { withWarnings } from "./warnings.js";

const folder = temporaryFolder();
let files = 0;

async function timeOf(text: string, dateFormat?: string) {
  const { reader } = csv({ fields: { at: "timestamp" }, delimiter: "|", ...(dateFormat && { dateFormat }) });
  const [row] = await rowsIn(reader, fileOf(folder, `file-${files++}`, `at|n\n${text}|1\n`));
  return (row as { at: Date }).at.toISOString();
}

it.each([
  ["M/d/yyyy h:mm a", "7/4/2031 9:05\u202fPM", "21:05:00.000"],
  ["d MMM yyyy H:mm", "4\u00a0Jul\u00a02031 9:05", "09:05:00.000"],
  ["M/d/yyyy h:mm\u202fa", "7/4/2031 9:05 AM", "09:05:00.000"],
  ["EEE, dd MMM uuuu HH:mm:ss Z", "Fri, 04 Jul 2031 23:00:00 +0200", "21:00:00.000"],
  ["EEEE d.M.y H:m:s.SSSSSS", "friday 4.7.2031 1:2:3.250000", "01:02:03.250"],
  ["yyyy-MM-dd h 'o''clock' a", "2031-07-04 3 o'clock PM", "15:00:00.000"],
  [undefined, "2031-07-04 10:30:00+05:21:10", "05:08:50.000"],
  [undefined, "20310704T103000Z", "10:30:00.000"],
  [undefined, "20310704T1030+0530", "05:00:00.000"],
  ["yyyy-dd-MM", "2031-07-04T10:30:00.000Z", "10:30:00.000"],
])("reads by %s: %s", async (pattern, text, time) => {
  expect(await timeOf(text, pattern)).toBe(`2031-07-04T${time}Z`);
});

it("writes weekdays, quotes and fractions of any length", () => {
  const pattern = DatePattern.of("EEE ''yy-MM-dd H 'o''clock' m:s.SSSSSS Z");
  expect(pattern.write(new Date("2031-07-04T05:06:07.089Z"))).toBe(
    "Fri '31-07-04 5 o'clock 6:7.089000 +0000",
  );
});

it.each([
  ["2031-04-07 10:00:30", "yyyy-dd-MM HH:mm", "is not read as ISO 8601"],
  ["2031-04-07", "yyyy-d-M H:mm", "is not read as ISO 8601"],
  ["Mon 2031-07-04", "EEE yyyy-MM-dd", "no such day"],
  ["48033.5", undefined, /day number of Excel, which dateFormat cannot read.*25569/],
  ["1940889600", "dd.MM.yyyy", /Unix time in seconds.*"epoch_seconds"/],
  ["1940889600000", undefined, "Unix time in milliseconds"],
  ["1940889600000000000", undefined, /nanoseconds.*"epoch_nanos"/],
  ["NaT", undefined, 'csv({ nulls: ["NaT"] })'],
  ["0000-00-00", undefined, 'csv({ nulls: ["0000-00-00"] })'],
  ["20310704103000", undefined, 'dateFormat: "yyyyMMddHHmmss"'],
])("refuses %s with advice that works", async (text, pattern, advice) => {
  await expect(timeOf(text, pattern)).rejects.toThrow(advice);
});

it("does not advise a pattern for NaT in JSON", async () => {
  const path = fileOf(folder, "nat.jsonl", '{"at":"NaT"}\n');
  await expect(rowsIn(jsonLines({ fields: { at: "date?" } }).reader, path)).rejects.toThrow(
    /missing.*"string"$/,
  );
});

it("warns if ISO 8601 is read beside a pattern of another shape that has the day first", async () => {
  expect(await withWarnings(() => timeOf("2031-07-04", "yyyy/dd/MM"))).toEqual({
    result: "2031-07-04T00:00:00.000Z",
    warnings: expect.stringContaining("before or after its month"),
  });
});

it.each(["2031-11-19T08:00:00+02:00", "2031-11-11 06:00", "20311119T060000Z"])(
  "reads %s beside a pattern with the day first, because it has one meaning",
  async (text) => {
    const pattern = text.includes("-") ? "yyyy-dd-MM" : "yyyyddMM";
    const { result } = await withWarnings(() => timeOf(text, pattern));
    expect(result).toBe(`2031-11-${text.includes("19") ? 19 : 11}T06:00:00.000Z`);
  },
);

it("warns if ISO 8601 is read beside a similar pattern that another field may need", async () => {
  const { reader } = csv({ fields: { a: "timestamp", b: "timestamp" }, dateFormat: "yyyy-dd-MM HH:mm" });
  const path = fileOf(folder, "shared.csv", "a,b\n2031-04-07 10:00,2031-07-04 10:00:00\n");
  const at = new Date("2031-07-04T10:00Z");
  expect(await withWarnings(() => rowsIn(reader, path))).toEqual({
    result: [{ a: at, b: at }],
    warnings: expect.stringContaining("before or after its month"),
  });
});

it.each([
  ["%d.%m.%Y at %H:%M:%S.%f%z", `use "dd.MM.yyyy 'at' HH:mm:ss.SSSSSSXX"`],
  ["ddd M/d/yyyy h:mm tt", 'use "EEE M/d/yyyy h:mm a"'],
  ["yyyy-MM-dd HH:mm z", 'use "yyyy-MM-dd HH:mm XXX"'],
  ["%Y-%j", "strftime are not supported"],
])("suggests the equivalent of %s", (dateFormat, advice) => {
  expect(() => csv({ fields: { at: "timestamp" }, dateFormat })).toThrow(advice);
});

it.each([
  ["2031-07-04", "2031-07-04T00:00Z", "both"],
  ["-000044-03-15 10:30 +0530", "-000044-03-15T05:00Z", "both"],
  ["2031-07-04T10:30:15.1239-02", "2031-07-04T12:30:15.123Z", "both"],
  ["2031-07-04t10:30:15z", "2031-07-04T10:30:15Z", "files"],
  ["2031-07-04 10:30:15,5", "2031-07-04T10:30:15.500Z", "files"],
  ["2031-07-04 10:30 UTC", "2031-07-04T10:30Z", "files"],
  ["1890-07-04 00:53:28+00:53:28", "1890-07-04T00:00Z", "files"],
  ["20310704T103015Z", "2031-07-04T10:30:15Z", "files"],
  ["20310704", "2031-07-04T00:00Z", "folders"],
  ["2031-7-4", "2031-07-04T00:00Z", "folders"],
  ["2031-07-04 24:00", "2031-07-05T00:00Z", "folders"],
  ...["2031-02-29", "12031-07-04", "2031-07-04Z", "2031-07-04T10", "2031-07-04T1030", "2031-07-04T10:30:15."]
    .concat("20310704 1030", "20310704T1030 Z", "2031-07-04 24:01", "")
    .map((text) => [text, "no date", "both"]),
])("the ISO text %j means %s in %s", (text, meaning, where) => {
  const time = Date.parse(meaning);
  expect(readIso(text) ?? Number.NaN).toBe(where === "folders" ? Number.NaN : time);
  expect(folderDate(text).getTime()).toBe(where === "files" ? Number.NaN : time);
});
