import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { workbookOf, zipOf } from "../../scripts/sweep/zip-files.js";
import { callIn, folderOf, read, refusal, schemaOf } from "./guessed-files.js";

const fixture = (name: string): string => join(import.meta.dirname, "workbooks", name);
const sheetOf = (...rows: readonly unknown[][]): string => folderOf({ "a.xlsx": workbookOf(rows) });
const revived = (_: string, value: unknown): unknown =>
  typeof value === "string" && value.endsWith(".000Z") ? new Date(value) : value;
const books: { file: string; rows: object[] }[] = readFileSync(fixture("values.jsonl"), "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line, revived));

it.each(books)("$file gives the values of openpyxl", async ({ file, rows }) => {
  const path = fixture(file);
  const plain = await read(path, "xlsx()", false);
  expect(plain.rows).toEqual(rows);
  expect(plain.warnings).toEqual(
    file.startsWith("openpyxl") ? [expect.stringMatching(/I4 .* no saved result/)] : [],
  );

  const withoutErrors = rows.map((row) =>
    Object.fromEntries(Object.entries(row).filter(([, cell]) => !/^#/.test(cell))),
  );
  const guessed = await read(path, "guess()", false);
  expect(guessed.rows).toEqual(withoutErrors);
  expect((await read(path, await schemaOf(path), false)).rows).toEqual(withoutErrors);

  const other = { rows: [{ team: "lab", spent: "36:05:00" }], warnings: [] };
  expect(await read(path, callIn(guessed.warnings[0]))).toEqual(other);
  expect(await read(path, "xlsx({ sheet: 3 })")).toEqual(other);
  expect(await refusal(path, 'xlsx({ sheet: "Order" })')).toContain('"Orders", "Empty", "R&D"');
});

it("declared fields convert cells, and name the one that does not fit", async () => {
  const path = sheetOf(["Zip Code", "cost", "day"], [1067, 0.1 + 0.2, "3.2.2021"], ["W1", "7", new Date(0)]);
  const { rows } = await read(
    path,
    'xlsx({ fields: { zipcode: "string", cost: "decimal(5,2)", day: "date" }, dateFormat: "d.M.yyyy" })',
  );
  expect(rows).toEqual([
    { zipcode: "1067", cost: "0.30", day: new Date("2021-02-03") },
    { zipcode: "W1", cost: "7.00", day: new Date(0) },
  ]);
  expect((await read(path, 'guess({ dateFormat: "d.M.yyyy" })')).rows[0]!["day"]).toEqual(
    new Date("2021-02-03"),
  );
  expect(await refusal(path, 'xlsx({ fields: { zipcode: "int32" } })')).toMatch(/cell A3 .*"W1"/);
  expect(await refusal(path, 'xlsx({ fields: { town: "string" } })')).toContain('no column "town"');
});

it("a sheet without a header keeps its first row", async () => {
  const path = sheetOf([undefined, new Date(0), 5], [undefined, new Date(1000), 6]);
  const { rows, warnings } = await read(path);
  expect(rows.map((row) => row["column3"])).toEqual([5, 6]);
  expect((await read(path, callIn(warnings[0]))).rows).toHaveLength(1);
  expect((await read(path, 'xlsx({ header: ["at", "n"], skip: 1 })')).rows).toEqual([
    { at: new Date(1000), n: 6 },
  ]);
});

it("a title is skipped above a header with gaps", async () => {
  const path = sheetOf(["Harvest"], ["crop", undefined, "tons", "fields"], ["rye", undefined, 3, 1]);
  expect(await read(path)).toEqual({ rows: [{ crop: "rye", tons: 3, fields: 1 }], warnings: [] });
});

it("a tally beside a table is not taken for its header without a warning", async () => {
  const crew = (decks: string[]) =>
    ["Al", "Bo", "Cy", "Di", "Ed", "Flo", "Gus"].map((name, n) => [
      ...[name, decks[n % decks.length]],
      ...(n === 2 ? ["watch", "hands"] : n === 3 ? ["night", 4] : []),
    ]);
  const repeated = await read(sheetOf(["name", "deck"], ...crew(["fore", "aft"])), "guess()", false);
  expect(repeated.rows.map((row) => row["name"])).toHaveLength(7);
  expect(repeated.warnings).toEqual([expect.stringContaining("or row 1;")]);
  const path = sheetOf(["name", "deck"], ...crew([..."ABCDEFG"]));
  expect((await read(path, callIn(await refusal(path)))).rows).toHaveLength(7);
});

it("notes in pairs are skipped above a table whose last columns are mostly empty", async () => {
  const notes = [
    ["Ship", "Tern"],
    ["Author", "Al"],
  ];
  const months = ["May", "June", "July", "August"].map((month, n) => [month, 5, ...(n ? [] : [4, 1])]);
  const { rows, warnings } = await read(sheetOf(...notes, ["month", "plan", "spent", "left"], ...months));
  expect([rows.length, warnings]).toEqual([4, []]);
});

it("captions above groups of names are skipped", async () => {
  const names = ["crop", "tons", "fields", "farms", "cost", undefined, "price"];
  const path = sheetOf([undefined, "Yield", undefined, undefined, "Money"], names, [
    "rye",
    3,
    1,
    2,
    4,
    undefined,
    9,
  ]);
  expect(await read(path)).toMatchObject({ rows: [{ crop: "rye", price: 9 }], warnings: [] });
});

it("two rows of names get one warning", async () => {
  const path = sheetOf(
    ["Plant", undefined, "Yield"],
    ["crop", undefined, "tons", "fields", "farms"],
    ["rye", undefined, 3, 1, 2],
  );
  const { warnings } = await read(path, "guess()", false);
  expect(warnings).toHaveLength(1);
  expect((await read(path, callIn(warnings[0]))).rows).toEqual([
    { crop: "rye", tons: 3, fields: 1, farms: 2 },
  ]);
});

it("the last row of a long sheet counts for the types", async () => {
  const path = sheetOf(["a", "b", "c"], ...Array.from({ length: 11_000 }, (_, n) => [n, n, n]), [
    0.5,
    "n/a",
    "ask",
    "aside",
  ]);
  const { rows, warnings } = await read(path);
  expect([rows.length, rows.at(-1)]).toEqual([11_001, { a: 0.5, c: "ask", column4: "aside" }]);
  expect((await read(path, callIn(warnings[0]))).rows[1]).toEqual({ a: 1, b: 1, c: 1 });
});

it("a workbook outside the sample widens the guess, or its cell is named", async () => {
  const withFifth = (...rows: unknown[][]): string =>
    folderOf(
      Object.fromEntries(
        Array.from({ length: 9 }, (_, n) => [
          `${n}.xlsx`,
          workbookOf(
            n === 4
              ? rows
              : [
                  ["n", "day"],
                  [n, new Date(0)],
                ],
          ),
        ]),
      ),
    );
  const wider = await read(withFifth(["day", "n", "more"], [new Date(5000), 1.5, true], ["-", "12"]));
  expect(wider.rows.slice(4, 6)).toEqual([{ n: 1.5, day: new Date(5000), more: true }, { n: 12 }]);
  const path = withFifth(["n", "day"], ["007"]);
  const message = await refusal(path);
  expect(message).toMatch(/cell A2 .*4\.xlsx/);
  expect((await read(path, callIn(message))).rows[4]).toEqual({ n: "007" });
});

it("a sheet beyond the limit is refused by its stated size", async () => {
  const bytes = workbookOf([["a"], ["x".repeat(5000)]]);
  const path = folderOf({ "a.xlsx": bytes });
  expect((await read(path, callIn(await refusal(path, "guess({ maxBytes: 4000 })")))).rows).toHaveLength(1);
  bytes.writeUInt32LE(2 ** 30 + 1, bytes.lastIndexOf("PK\x01\x02") + 24);
  expect(await refusal(folderOf({ "a.xlsx": bytes }))).toContain(`the limit is ${2 ** 30}`);
});

it("other files are refused", async () => {
  for (const content of ["a,b\n1,2\n", zipOf({ "a.csv": "a\n" })])
    expect(await refusal(folderOf({ "a.xlsx": content }), "xlsx()")).toContain("is not an .xlsx workbook");
  expect(await refusal(folderOf({ "a.xlsx": workbookOf([["a"]]).subarray(0, -40) }))).toContain("is damaged");
});
