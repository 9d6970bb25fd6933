/** Tables with very many columns, only partition columns, or only one row. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { arrow, csv, inFolders, jsonLines, parquet, type WriterSpec } from "@fanfold/job";
import { expect, it } from "vitest";
import { createSinkFactory } from "../src/index.js";
import { fileOf, rowsIn, takeListed, temporaryFolder } from "./files.js";
import { withWarnings } from "./warnings.js";

const folder = temporaryFolder();
let files = 0;

it.each([65, 512, 3000])("reads %d declared fields, and notices a missing one", async (width) => {
  const names = Array.from({ length: width }, (_, column) => `c${column}`);
  const types = ["int32", "string", "number?"] as const;
  const fields = Object.fromEntries(names.map((name, column) => [name, types[column % 3]!]));
  const rows = [1, 2, 3].map((row) =>
    Object.fromEntries(
      names.map((name, at) => [name, [row + at, `t${at}`, row === 2 ? undefined : at + 0.5][at % 3]]),
    ),
  );
  const table = [names, ...rows.map(Object.values)].map((cells) => `${cells.join()}\n`).join("");
  expect(await rowsIn(csv({ fields }).reader, fileOf(folder, `${width}.csv`, table))).toEqual(rows);
  const json = (all: object[]) =>
    rowsIn(
      jsonLines({ fields }).reader,
      fileOf(folder, `${files++}`, all.map((row) => JSON.stringify(row)).join("\n")),
    );
  expect(await json(rows)).toEqual(rows);
  await expect(json([rows[0]!, { ...rows[0], c64: undefined }])).rejects.toThrow('"c64" is missing');
});

it("reads two of 600 declared fields, and checks the others", async () => {
  const names = Array.from({ length: 600 }, (_, column) => `c${column}`);
  const { reader } = csv({ fields: Object.fromEntries(names.map((name) => [name, "int32?" as const])) });
  const rows = Array.from({ length: 700 }, (_, row) => names.map((_, at) => (at % 599 < 2 ? row + at : "")));
  const read = (text: string) =>
    rowsIn(reader, fileOf(folder, `${files++}.csv`, text), { columns: ["c1", "c599"], blockBytes: 200_000 });
  const table = [names, ...rows].join("\n");
  expect(await read(table)).toMatchObject(rows.map((row) => ({ c1: row[1], c599: row[599] })));
  await expect(read(table.replace("\n650,", "\nx,"))).rejects.toThrow('"c0" is "x"');
});

it("reads a long JSON array with brackets and escapes in its texts, and then lines at the same path", async () => {
  const texts = ['"', "\\", '\\"]', "},{", "[", "é\n", ""];
  const rows = Array.from({ length: 20_000 }, (_, n) => ({
    n,
    [texts[n % 7]!]: [texts[n % 5], { a: texts[n % 6] }],
  }));
  for (const text of [JSON.stringify(rows), JSON.stringify(rows, null, "\t")])
    expect(JSON.stringify(await rowsIn(jsonLines().reader, fileOf(folder, "array.json", text)))).toBe(
      JSON.stringify(rows),
    );
  expect(await rowsIn(jsonLines().reader, fileOf(folder, "array.json", "[{}]\n[{}]\n"))).toEqual([
    [{}],
    [{}],
  ]);
});

async function written(writer: WriterSpec, rows: readonly object[]) {
  const table = join(folder, `table-${files++}`);
  mkdirSync(table);
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  const sink = sinks.open(writer, join(table, "part"));
  for (const row of rows) sink.writeValue(row);
  await sink.settled?.();
  await takeListed(sink.close());
  return table;
}

it.each([csv(), csv({ columns: ["shop"] })])(
  "gives CSV files without columns an empty one: %#",
  async (format) => {
    const rows = [{ shop: "a" }, { shop: "a" }, { shop: "b" }];
    const { result, warnings } = await withWarnings(() => written(inFolders(["shop"], format).writer, rows));
    expect(warnings).toContain("all columns are partition columns (shop)");
    expect(await rowsIn(inFolders(["shop"], csv()).reader, result)).toEqual(
      rows.map((row) => ({ ...row, column0: "" })),
    );
  },
);

it.each([parquet(), parquet({ fields: { shop: "string" } }), arrow(), arrow({ fields: { shop: "string" } })])(
  "refuses to write files without columns: %#",
  async (format) => {
    await expect(
      written(inFolders(["shop"], format as ReturnType<typeof parquet>).writer, [{ shop: "a" }]),
    ).rejects.toMatchObject({
      code: "VALUE_UNSUPPORTED",
      message: expect.stringContaining("all columns are partition columns (shop)"),
    });
  },
);

it.each([jsonLines, parquet, arrow, csv])("gives each row its own partition Date: %#", async (format) => {
  const day = new Date("2031-07-04");
  const fields = { day: "date", n: "int32" } as const;
  const table = inFolders(["day"], (format as typeof parquet)({ fields }));
  const path = await written(
    table.writer,
    [1, 2, 3].map((n) => ({ day, n })),
  );
  for (const skipsMalformed of [false, true]) {
    const rows = (await rowsIn(table.reader, path, { skipsMalformed })) as { day: Date }[];
    for (const row of rows) row.day.setUTCDate(row.day.getUTCDate() + 1);
    expect(rows.map((row) => row.day.getUTCDate())).toEqual([5, 5, 5]);
  }
});

it("gives each row its own partition bytes", async () => {
  const path = await written(
    inFolders(["tag"], parquet()).writer,
    [1, 2].map((n) => ({ tag: "a", n })),
  );
  const { reader } = inFolders(["tag"], parquet({ fields: { tag: "bytes", n: "number" } }));
  const rows = (await rowsIn(reader, path)) as { tag: Uint8Array }[];
  expect(rows.map(({ tag }) => tag[0]!++)).toEqual([97, 97]);
});

it.each([
  ["Oslo,7\n", true],
  ["2031-07-04T10:00:00Z;tea", true],
  ["ada@example.org,Ada\n\n", true],
  ["town,people,q1\n", false],
])("warns if the only row may be data: %j", async (text, isDoubtful) => {
  const { result, warnings } = await withWarnings(() =>
    rowsIn(csv().reader, fileOf(folder, `${files++}`, text)),
  );
  expect([result, warnings.includes("may be data")]).toEqual([[], isDoubtful]);
});
