/** A guess names each file, sheet, column and run of rows that it leaves out, and reads the cells of other programs' workbooks. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { from, jsonLines } from "../../packages/fanfold/dist/index.js";
import { workbookOf, zipOf } from "../../scripts/sweep/zip-files.js";
import { callIn, folderOf, read, refusal } from "./guessed-files.js";

const schemas = "http://schemas.openxmlformats.org";
const types = `${schemas}/officeDocument/2006/relationships`;
const main = `xmlns="${schemas}/spreadsheetml/2006/main"`;
const text = (value: string): string => `<c t="inlineStr"><is><t>${value}</t></is></c>`;
const cell = (value: string | number): string =>
  typeof value === "string" ? text(value) : `<c><v>${value}</v></c>`;
const rowsOf = (...rows: (string | number)[][]): string =>
  rows.map((row) => `<row>${row.map(cell).join("")}</row>`).join("");

/** @param sheets the XML of the rows of each sheet */
function book(sheets: Readonly<Record<string, string>>, styles = ""): Buffer {
  const names = Object.keys(sheets);
  const links = (...all: string[][]): string =>
    `<Relationships xmlns="${schemas}/package/2006/relationships">${all.map(([type, target], n) => `<Relationship Id="r${n}" Type="${types}/${type}" Target="${target}"/>`).join("")}</Relationships>`;
  const list = names.map((name, n) => `<sheet name="${name}" sheetId="${n + 1}" r:id="r${n}"/>`).join("");
  return zipOf({
    "_rels/.rels": links(["officeDocument", "xl/workbook.xml"]),
    "xl/_rels/workbook.xml.rels": links(...names.map((_, n) => ["worksheet", `${n}.xml`]), [
      "styles",
      "styles.xml",
    ]),
    "xl/workbook.xml": `<workbook ${main} xmlns:r="${types}"><sheets>${list}</sheets></workbook>`,
    "xl/styles.xml": `<styleSheet ${main} xmlns:mc="${schemas}/markup-compatibility/2006">${styles}</styleSheet>`,
    ...Object.fromEntries(
      names.map((name, n) => [
        `xl/${n}.xml`,
        `<worksheet ${main}><sheetData>${sheets[name]}</sheetData></worksheet>`,
      ]),
    ),
  });
}

const numbered = <T>(count: number, each: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => each(n));
const filesOf = (extension: string, each: (n: number) => string | Buffer) =>
  folderOf(Object.fromEntries(numbered(12, (n) => [`${10 + n}.${extension}`, each(n)])));

async function warningsOf(path: string, ...fields: string[]): Promise<readonly string[]> {
  const warnings: string[] = [];
  const rows = from<Record<string, unknown>>(path).select(...(fields as [string]));
  await rows.toArray({ failOnWarnings: false, onWarning: (warning) => warnings.push(warning) });
  return warnings;
}

describe("a cell of a workbook", () => {
  const cellOf = async (xml: string, styles?: string): Promise<unknown> =>
    (await read(folderOf({ "a.xlsx": book({ A: `${rowsOf(["v"])}<row>${xml}</row>` }, styles) }), "xlsx()"))
      .rows[0]!["v"];
  const formats = (code: string): string =>
    `<numFmts><numFmt numFmtId="164" formatCode="${code.replaceAll('"', "&quot;")}"/></numFmts><cellXfs><xf numFmtId="164"/></cellXfs>`;
  const day = new Date("2023-03-15");

  it.each([
    ['<c t="inlineStr"><v>3</v><is><t>lime</t></is></c>', "lime"],
    [text("a_x0020_b_x00E9__x005F_x0020_"), "a bé_x0020_"],
  ])("%s is %j", async (xml, value) => expect(await cellOf(xml)).toBe(value));

  it.each([
    ["#,##0.00 USD", 45_000, 45_000],
    ['0.0 "days"', 45_000, 45_000],
    ['[=0]"";dd.mm.yyyy', 45_000, day],
    ["ว/ด/ปปปป", 45_000, day],
    ["0.00 DM", 45_000, 45_000],
    ["0 mm/d", 45_000, 45_000],
    ["0.0 h", 45_000, 45_000],
    ["00:00", 45_000, 45_000],
    ["dd.mm.20yy", 45_000, day],
    ["yyyy-mm-01", 45_000, day],
    ["m/d 00:00", 45_000, day],
    ["h\\:00", 0.5, "12:00:00"],
    ["[h]:mm:00", 1.5, "36:00:00"],
    ["hh:mm", 1, "24:00:00"],
    ["mm:ss.00", 0.5, "12:00:00"],
  ])("with the format %s and the number %d is %j", async (code, number, value) =>
    expect(await cellOf(`<c s="0"><v>${number}</v></c>`, formats(code))).toEqual(value),
  );

  it("has the style of the fallback among alternate contents", async () => {
    const either =
      '<mc:AlternateContent><mc:Choice><xf numFmtId="0"/></mc:Choice><mc:Fallback><xf numFmtId="0"/></mc:Fallback></mc:AlternateContent>';
    const styles = `<cellXfs>${either}<xf numFmtId="14"/></cellXfs>`;
    expect(await cellOf('<c s="1"><v>45000</v></c>', styles)).toEqual(day);
  });
});

it("says that a workbook has a password, or is damaged", async () => {
  const locked = Buffer.concat([Buffer.from("d0cf11e0a1b11ae1", "hex"), Buffer.alloc(600)]);
  for (const reader of ["guess()", "xlsx()"])
    expect(await refusal(folderOf({ "a.xlsx": locked }), reader)).toContain("has a password");
  const whole = workbookOf([["a"], [1]]);
  expect(await refusal(folderOf({ "a.xlsx": whole.subarray(0, 300) }))).toMatch(/a\.xlsx is damaged/);
});

it("names a late workbook whose first sheet is a summary", async () => {
  const sales = rowsOf(["shop", "amount"], ["a", 1], ["b", 2]);
  const summary = rowsOf(["shop", "amount"], ["all", 3]);
  const path = filesOf("xlsx", (n) => book(n === 5 ? { Summary: summary, Sales: sales } : { Sales: sales }));
  const message = await refusal(path);
  expect(message).toMatch(/15\.xlsx .*"Summary".*"Sales"/);
  expect(await read(path, callIn(message))).toMatchObject({ rows: { length: 24 }, warnings: [] });
});

it.each([
  ["csv", (header: string[]) => `${header}\nx,1,2\n`],
  ["xlsx", (header: string[]) => workbookOf([header, ["x", 1, 2]])],
])("names the %s file that has renamed a column, if the run reads that column", async (extension, file) => {
  const path = filesOf(extension, (n) => file(["shop", n === 6 ? "sum" : "amount", n === 2 ? "vat" : "tax"]));
  expect(await warningsOf(path, "amount")).toEqual([expect.stringMatching(/^(?=.*16\.)(?=.*"amount")/)]);
  expect(await warningsOf(path, "shop")).toEqual([]);
});

it.each([
  ["a row of totals", { A: rowsOf(["shop", "n"], ["a", 1], ["b", 2], ["Total", 3]) }, "ROW_NOT_DATA"],
  [
    "a cover before the data",
    {
      Cover: rowsOf(["Report", "Sales"], ["By", "Ann"]),
      Data: rowsOf(["a", "b", "c"], ...numbered(40, (n) => [n, n, n])),
    },
    "DATA_LEFT_OUT",
  ],
  [
    "notes before the data",
    {
      Notes: rowsOf(["Notes"], ...numbered(15, (n) => [`See page ${n}`])),
      Data: rowsOf(["a", "b", "c"], ...numbered(40, (n) => [n, n, n])),
    },
    "DATA_LEFT_OUT",
  ],
  [
    "a sheet with a renamed column",
    { A: rowsOf(["shop", "n"], ["a", 1]), B: rowsOf(["shop", "m"], ["b", 2]) },
    "DATA_LEFT_OUT",
  ],
  [
    "a sheet without a header",
    { A: rowsOf(["day", "n"], [1, 1]), B: rowsOf([7, 2.5], [8, 3.5]) },
    "DATA_LEFT_OUT",
  ],
  ["a sheet of notes", { A: rowsOf(["shop", "n"], ["a", 1]), B: rowsOf(["Notes"], ["None"]) }, undefined],
])("a workbook with %s stops a strict run only if rows may be wrong", async (_name, sheets, code) => {
  const rows = from(folderOf({ "a.xlsx": book(sheets) })).toArray({ failOnWarnings: true, onWarning() {} });
  expect(
    await rows.then(
      () => undefined,
      (error) => error.details.warningCode,
    ),
  ).toBe(code);
});

it("names a last row that is no day, even if no step reads the days", async () => {
  const days = numbered(30_000, (n) => `2025-01-${10 + (n % 20)},3\n`).join("");
  const path = folderOf({ "a.csv": `day,visits\n${days}Whole month,17\n` });
  expect(await warningsOf(path, "visits")).toEqual([expect.stringContaining("Whole month")]);
});

it("keeps the header of a list that has a remark beside a late row", async () => {
  const rows = numbered(70, (n) => (n === 50 ? [`name ${n}`, "ask again", "by Friday"] : [`name ${n}`]));
  const found = await read(folderOf({ "a.xlsx": workbookOf([["guest"], ...rows]) }));
  expect(found.rows.map((row) => row["guest"])).toEqual(rows.map(([name]) => name));
});

it("warns of sorting the amounts of a workbook as text, but not of copying them", async () => {
  const path = folderOf({ "a.xlsx": workbookOf([["price"], ["$9.50"], ["$1,101.50"]]) });
  const sorted = from<{ price: string }>(path).orderBy("price");
  const message = await sorted.toArray({ failOnWarnings: true, onWarning() {} }).then(String, String);
  expect(message).toContain("TEXT_AS_NUMBER");
  expect((await read(path)).warnings).toEqual([]);
});

it("leaves out the lock file of an open workbook", async () => {
  const path = folderOf({ "a.xlsx": workbookOf([["n"], [1]]), "~$a.xlsx": "\x03Ann" });
  expect((await read(path)).rows).toEqual([{ n: 1 }]);
});

it("does not take a .json file with a comment for a table", async () => {
  const path = folderOf({ "a.json": '// exported, today\n{"a":1,"b":2}\n{"a":3,"b":4}\n' });
  expect(await refusal(join(path, "a.json"))).toMatch(/JSON/);
});

it("writes bigints as JSON numbers on request, with all their digits", async () => {
  const path = join(folderOf({}), "a.jsonl");
  await from([{ id: 2n ** 60n + 1n, in: [{ n: -7n }], text: "7" }]).save(
    path,
    jsonLines({ bigints: "number" }),
  );
  expect(readFileSync(path, "utf8")).toBe('{"id":1152921504606846977,"in":[{"n":-7}],"text":"7"}\n');
});
