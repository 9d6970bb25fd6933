/** The reader that a survey finds reads its sample, and gives each value as it is written or meant, unless a comment says otherwise. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sweep } from "../../../test/sweeps.js";
import { fileOf, rowsIn, temporaryFolder } from "../../formats/test/files.js";
import { withWarnings } from "../../formats/test/warnings.js";
import { commentOf, surveyInput } from "../src/index.js";
import { readerOf } from "../src/survey/survey.js";
import { type Cell, columns, localKinds, numberKinds, textKinds } from "./random-columns.js";

const root = temporaryFolder();
const runs = { numRuns: sweep({ sample: 100, full: 2_000 }) };
let folders = 0;

async function surveyed(extension: string, ...contents: readonly string[]) {
  const folder = join(root, String(folders++));
  mkdirSync(folder);
  for (const [index, content] of contents.entries()) fileOf(folder, `${index}.${extension}`, content);
  const survey = await surveyInput([folder]);
  const { result } = await withWarnings(() => rowsIn(readerOf(survey), folder));
  const fields = Object.fromEntries(survey.fields.map((field) => [field.name, field]));
  return { ...survey, fields, rows: result as Record<string, unknown>[] };
}

function isSame(value: unknown, cell: Cell): boolean {
  const { text, meant } = cell;
  // A fraction in JSON is the nearest double, as for JSON.parse().
  if ("isBare" in cell && text.includes(".")) return value === Number(text);
  if (value === undefined) return text === "";
  if (value instanceof Date && typeof meant === "bigint")
    return value.toTemporalInstant().epochNanoseconds === meant * 1000n;
  if (value instanceof Date) return meant instanceof Date && value.toJSON() === meant.toJSON();
  // Loose equality compares a number and a bigint exactly.
  // biome-ignore lint/suspicious/noDoubleEquals: see above
  return String(value) === text || (typeof value !== "string" && typeof meant !== "string" && value == meant);
}

function expectFaithful(
  found: Awaited<ReturnType<typeof surveyed>>,
  table: readonly (readonly Cell[])[],
): void {
  const about = inspect({ ...found, files: undefined, sample: undefined }, { depth: 3 });
  const notes = found.notes.map(commentOf).join("\n");
  expect(found.rows.length, about).toBe(table[0]!.length);
  for (const [index, cells] of table.entries()) {
    const name = `n${"abcd"[index]}`;
    const field = found.fields[name];
    if (field === undefined)
      expect(notes, about).toMatch(new RegExp(`left out.*"${name}"|"${name}" is left out`, "i"));
    else if (!field.note?.startsWith("CHECK"))
      for (const [row, cell] of cells.entries()) {
        const isExcused = cell.text.includes('"') && notes.includes("CHECK: quotes around");
        if (!isExcused && !isSame(found.rows[row]![name], cell)) expect.fail(`${inspect(cell)} in ${about}`);
      }
  }
}

const tables = (kinds: typeof textKinds, isJson = false) =>
  fc
    .record({
      decimal: fc.constantFrom(".", isJson ? "." : ","),
      isDayFirst: fc.boolean(),
      rows: fc.integer({ min: 2, max: 6 }),
    })
    .chain(({ rows, ...locale }) => fc.array(columns(kinds, locale, rows), { minLength: 1, maxLength: 4 }));

test("holds for delimited text in one or two files", async () => {
  const dialects = fc.constantFrom(",", ";", "\t", "|", "unquoted");
  const property = fc.property(
    tables([...textKinds, ...numberKinds, ...localKinds]),
    dialects,
    fc.boolean(),
    async (table, dialect, hasTwoFiles) => {
      const delimiter = dialect === "unquoted" ? "\t" : dialect;
      const quoted = (text: string): string =>
        dialect !== "unquoted" && (text.includes('"') || text.includes(delimiter))
          ? `"${text.replaceAll('"', '""')}"`
          : text;
      const header = ["id", ...table.map((_, index) => `n${"abcd"[index]}`)].join(delimiter);
      const lines = table[0]!.map((_, row) =>
        [row + 1, ...table.map((cells) => quoted(cells[row]!.text))].join(delimiter),
      );
      const files = hasTwoFiles
        ? [
            [header, lines[0]],
            [header.toUpperCase(), ...lines.slice(1)],
          ]
        : [[header, ...lines]];
      expectFaithful(await surveyed("csv", ...files.map((each) => `${each.join("\n")}\n`)), table);
    },
  );
  await fc.assert(property, runs);
}, 300_000);

test("holds for JSON", async () => {
  const bare = numberKinds.map(
    (kind): typeof kind =>
      (locale) =>
        kind(locale).map((cell) => ({ ...cell, isBare: true })),
  );
  const property = fc.property(tables([...textKinds, ...bare], true), async (table) => {
    const member = (cell: Cell, index: number): string[] =>
      cell.text === ""
        ? []
        : [`"n${"abcd"[index]}":${"isBare" in cell ? cell.text : JSON.stringify(cell.text)}`];
    const lines = table[0]!.map(
      (_, row) => `{${[`"id":${row}`, ...table.flatMap((cells, index) => member(cells[row]!, index))]}}\n`,
    );
    const found = await surveyed("jsonl", lines.join(""));
    // A field that no record has cannot be found.
    for (const [index, cells] of table.entries())
      if (cells.every(({ text }) => text === ""))
        found.fields[`n${"abcd"[index]}`] = { name: "", type: "string?" };
    expectFaithful(found, table);
  });
  await fc.assert(property, runs);
}, 300_000);

test("ordinary columns get their types without a comment", async () => {
  const { fields, notes } = await surveyed(
    "csv",
    'n,price,share,big,day,at,ok,sum\n-3,1.50,0.25,12345678901234567890,2024-02-29,2024-02-29T10:00:00Z,true,"1,234,567"\n40,20.00,1e-7,5,9999-12-31,2024-03-01 00:00,false,"89,000"\n',
  );
  expect([notes, ...Object.values(fields).map(({ type, note }) => note ?? type)]).toEqual([
    [],
    ...["int32", "number", "number", "bigint", "date", "timestamp", "boolean", "int32"],
  ]);
});

test.each([
  ["versions", "3.1|3.10", /versions/],
  ["lists", '"4,7"|5', /read as text/],
  ["releases", "2024.1.3|2025.2.11", /may be a version/],
  ["part numbers", "4711-03-12|4712-01-01", /a code/],
])("%s get a comment", async (_, cells, note) => {
  const { fields } = await surveyed(
    "csv",
    `id,v\n${cells
      .split("|")
      .map((cell, n) => `${n},${cell}\n`)
      .join("")}`,
  );
  expect(fields["v"]!.note).toMatch(note);
});

test("one column decides the order of day and month in the others, unless another contradicts it", async () => {
  const json = await surveyed("jsonl", '{"born":"30/01/1990","joined":"02/05/2020"}\n');
  expect(json.rows).toMatchObject([{ joined: new Date("2020-05-02") }]);
  const points = await surveyed("csv", "a;b\n01.30.1990;02.05.2020\n");
  expect(points.rows).toMatchObject([{ b: new Date("2020-02-05") }]);
  const mixed = await surveyed("csv", "a,b,c\n30/01/1990,01/30/1990,02/05/2020\n");
  expect(mixed.fields["c"]!.note).toMatch(/^CHECK/);
});

test("a field that the reader would refuse gets a wider type", async () => {
  const { fields } = await surveyed("jsonl", '{"mass":7e17,"id":1152921504606846976}\n');
  expect([fields["mass"]!.type, fields["id"]!.type]).toEqual(["number", "bigint"]);
});
