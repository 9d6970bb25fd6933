/** Each warning and refusal about a guessed table prints a call, which these tests run. */
import { type GuessOptions, guess } from "@fanfold/job";
import { expect, test } from "vitest";
import { fileOf, rowsIn, temporaryFolder } from "../../formats/test/files.js";
import { withWarnings } from "../../formats/test/warnings.js";
import { guessReader } from "../src/index.js";

const root = temporaryFolder();
let files = 0;

async function read(text: string, options: GuessOptions = {}, extension = "csv") {
  const name = `${files++}.${extension}`;
  fileOf(root, name, text);
  const { reader, guesses } = await guessReader([`${root}/${name}`], {}, guess(options));
  const { result } = await withWarnings(() => rowsIn(reader, `${root}/${name}`));
  return { rows: result, warnings: guesses.flatMap(({ text }) => text || []) };
}

function callsIn(message: string): readonly GuessOptions[] {
  return [...message.matchAll(/guess(\(\{.*?\}\))/g)].map(([, options]) =>
    new Function(`return ${options}`)(),
  );
}

const column = (...cells: readonly string[]): string =>
  `id,v\n${cells.map((cell, n) => `${n},${cell}\n`).join("")}`;
const day = (iso: string): Date => new Date(iso);
const dozen = (line: (n: number) => string): string[] => Array.from({ length: 12 }, (_, n) => line(n + 1));

test.each<[string, string, ...unknown[]]>([
  ["the order of day and month", column("03/04/2026"), day("2026-03-04"), day("2026-04-03")],
  ["the century", column("7/21/55", "1/1/04"), day("2055-07-21"), day("1955-07-21")],
  ["a leading year", column("24/03/15"), day("2015-03-24"), day("2024-03-15")],
  ["a date like a version", column("2024.1.3"), "2024.1.3", day("2024-01-03")],
  ["a code like a date", column("4711-03-12"), day("4711-03-12"), "4711-03-12"],
  ["a list", column('"4,4"', "4"), "4,4", 4.4],
  ["thousands", column("1.500", "20"), 1.5, 1500],
  ["grouped digits", column("555 123 456"), "555 123 456", 555123456],
  ["a word among numbers", column("7", "NA", "8", "**"), "7", 7],
  ["a word among dates", column("2024-05-06", "open", "2024-05-07"), "2024-05-06", day("2024-05-06")],
  ["a country", "n,v\n1,NA\nNA,DE\n", "NA", undefined],
  ["a percentage", column("45%"), 0.45, 0.45],
  ["quotes", 'n\tv\n1\t"Low"\n', "Low", '"Low"'],
])("the call for %s gives the other value", async (_, text, taken, other) => {
  const { rows, warnings } = await read(text);
  expect(rows[0]).toHaveProperty("v", taken);
  const corrected = await read(text, callsIn(warnings[0]!)[0]);
  expect(corrected.rows[0]).toHaveProperty("v", other);
  expect(corrected.warnings).toEqual([]);
});

test.each<[string, string, ...object[]]>([
  ["no header", "200,404\n7,9\n", { column1: 200, column2: 404 }, { 200: 7, 404: 9 }],
  ["a series of codes", "A1,x\nA2,y\nA3,z\nA4,w\n", { column1: "A1", column2: "x" }, { A1: "A2", x: "y" }],
  [
    "codes in the first row",
    "A1,x\nB2,y\n",
    { A1: "B2", x: "y" },
    { column1: "A1", column2: "x" },
    { A1: "B2", x: "y" },
  ],
  [
    "a count in the first row",
    "1,2,3,x\n7,8,9,y\n",
    { 1: 7, 2: 8, 3: 9, x: "y" },
    { column1: 1, column2: 2, column3: 3, column4: "x" },
    { 1: 7, 2: 8, 3: 9, x: "y" },
  ],
  [
    "too few names",
    "a,b\n4,6,9\n5,7,8\n",
    { a: 4, b: 6, column3: 9 },
    { column1: 4, a: 6, b: 9 },
    { a: 4, b: 6, column3: 9 },
  ],
  ["the row names of R", '"a","b"\n"x",6,9\n"y",7,8\n', { column1: "x", a: 6, b: 9 }],
  ["a title above data", "Run\n4,6,9\n5,7,8\n", { column1: 4, column2: 6, column3: 9 }, { 4: 5, 6: 7, 9: 8 }],
  [
    "gaps in the first rows",
    "a,b,\nc,d,\ne,g,h\ni,j,\n",
    { a: "c", b: "d" },
    { column1: "a", column2: "b" },
    { e: "i", g: "j" },
    { a: "c", b: "d" },
  ],
])("each call for %s gives its layout", async (_, text, taken, ...others) => {
  const { rows, warnings } = await read(text);
  expect(rows[0]).toEqual(taken);
  const corrected = [];
  for (const call of callsIn(warnings.join())) corrected.push(await read(text, call));
  expect(corrected.map(({ rows }) => rows[0])).toEqual(others);
  expect(corrected.flatMap(({ warnings }) => warnings)).toEqual([]);
});

test.each([
  ["a few long rows", "a,b\n1,2\n3,4\n1,1\n5,6,7\n8,9,10,11\n", { a: 8, b: 9, column3: 10, column4: 11 }],
  ["a long row without a header", "0.5,1.5\n2.5,3.5\n4,5,6\n", { column1: 4, column2: 5, column3: 6 }],
  ["an open quote and a short row", 'a,b\n1\n2,"x\n', { a: 2, b: '"x' }],
])("the refusal of %s prints a call that reads the file", async (_, text, last) => {
  const message = await read(text).then(() => "", String);
  expect((await read(text, callsIn(message)[0])).rows.at(-1)).toEqual(last);
});

test.each<[string, string, object, GuessOptions?]>([
  ["recent short years", column("7/15/18"), { v: day("2018-07-15") }],
  ["padded amounts", column("0.00", "2.5"), { v: 0 }],
  ["signed changes", column("+3", "-2"), { v: 3 }],
  ["grouped amounts", column("40 430", "900"), { v: 40430 }],
  ["three decimals beside others", `v,w\n${dozen((n) => `${n}.125,${n}.5\n`).join("")}`, { v: 1.125 }],
  ["categories", column("1", "2", "more", "more"), { v: "1" }],
  ["three decimals between commas", column("1.125", "2"), { v: 1.125 }],
  ["thousands beside decimal commas", "v;w\n1.500;2,5\n980;3\n", { v: 1500 }],
  ["thousands of dollars", column('"$1,500"'), { v: 1500 }],
  ["versions", column("3.10", "3.9", "3.1"), { v: "3.10" }],
  ["the name version", "id,version\n1,3.10\n2,3.9\n", { version: "3.10" }],
  ["a price like a version", column("3.10", "3.9"), { v: 3.1 }],
  ["letters", column("T", "F"), { v: "T" }],
  ["a long fraction", column("0.12345678901234567891"), { v: 0.12345678901234568 }],
  ["points in dates", column("01.02.26"), { v: day("2026-02-01") }],
  ["the first of each month", column("01/11/2024", "01/12/2024", "01/01/2025"), { v: day("2024-11-01") }],
  ["more days than short years", column("14/08/19", "15/08/19"), { v: day("2019-08-14") }],
  ["N/A among words", "n,v\n1,N/A\n2,red\n", { v: "N/A" }],
  ["nulls by field", "a,b\nx,x\n1,2\n", { a: undefined, b: "x" }, { nulls: { a: ["x"] } }],
  ["CR and a final LF", "a,b\rx,1\ry,2\n", { a: "x", b: 1 }],
  ["an empty year below a title", "From,us\nland,2001,2002\nx,,4\ny,,5\n", { 2002: 4 }],
  ["years as values", ",from,to\n0,2001,2002\n1,,\n", { to: 2002 }],
  ["a padded title", "From,us,,\nland,id,2001,2002\nx,p,,4\ny,q,,5\n", { 2002: 4 }],
  ["a column called #", "#,v\na,x\nb,\nc,2\n", { "#": "a" }],
  ["a saved header of numbers", "7,7_2,column3\n1,2,x\n3,4,y\n", { "7_2": 2 }],
  [
    "a given layout",
    "x\n%y\na:b\n'p:q':2\n",
    { a: "p:q", b: 2 },
    { skip: 1, comment: "%", delimiter: ":", quote: "'" },
  ],
  ["a given header", "2024-01-01,5\n2024-01-02,6\n", { 5: 6 }, { header: true }],
  ["a given currency", "a;v\nx;1,5 kr\n", { v: 1.5 }, { currency: "kr" }],
  ["given nulls", "a,b\n-99,NA\n1,2\n", { a: undefined, b: undefined }, { nulls: ["-99"] }],
  ["given nulls beside codes", "a,b\nNA,NA\nDE,2\n", { a: "NA" }, { nulls: ["-"] }],
  ["a given pattern", column("20240506"), { id: 0, v: day("2024-05-06") }, { dateFormat: "yyyyMMdd" }],
])("a table with %s is read without a warning", async (_, text, first, options = {}) => {
  const { rows, warnings } = await read(text, options);
  expect(rows[0]).toMatchObject(first);
  expect(warnings).toEqual([]);
});

test("text that fits only an unlikely layout is read as lines", async () => {
  expect((await read("Run\n4,6,9\n5,7,8\n", {}, "log")).rows).toEqual(["Run", "4,6,9", "5,7,8"]);
});

test("columns with the same stray word share a warning", async () => {
  const { warnings } = await read("a,b\n1,2\n3,4\nx,x\n");
  expect(warnings).toEqual([expect.stringMatching(/a: .*"x", as are those of "b"/)]);
});

test("a word just after the sample makes only its own column text, with a warning", async () => {
  const { rows, warnings } = await read(`a,b,c\n${"1,2,3\n".repeat(10_000)}4,soon,6\n`);
  expect(rows.at(-1)).toEqual({ a: 4, b: "soon", c: 6 });
  expect(warnings).toEqual([expect.stringContaining('"soon"')]);
});

test.each(["csv", "jsonl"])("a guess of %s gives days, and times in the given zone", async (extension) => {
  const row = {
    day: "2026-03-02",
    at: "2026-03-02 4:30:21.000001",
    zoned: "2026-10-25T02:10:00+01:00[Europe/Berlin]",
    own: "2.3.2026",
  };
  const text = extension === "csv" ? `${Object.keys(row)}\n${Object.values(row)}\n` : JSON.stringify(row);
  const options = {
    timeZone: "Asia/Tokyo",
    fields: { own: "plain_date" },
    dateFormat: { own: "d.M.yyyy" },
  } as const;
  const { rows, warnings } = await read(text, options, extension);
  const [{ day, at, zoned, own }] = rows as [{ day: Date; at: Date; zoned: Date; own: Temporal.PlainDate }];
  expect([`${day}`, at.toISOString(), zoned.toISOString(), own.dayOfYear, warnings]).toEqual([
    "2026-03-02",
    "2026-03-01T19:30:21.000001Z",
    "2026-10-25T01:10:00.000Z",
    61,
    [],
  ]);
});

test("a time may follow the days of the sample", async () => {
  const days = Array.from({ length: 30_000 }, () => "2026-03-02");
  const { rows } = await read(column(...days, "2026-03-02 10:00:00"), { timeZone: "Asia/Tokyo" });
  const [last, late] = (rows as { v: Date }[]).slice(-2).map(({ v }) => v);
  expect([`${last}`, late!.toISOString()]).toEqual(["2026-03-02", "2026-03-02T01:00:00.000Z"]);
});
