/** Values that a file cannot hold, and columns that get none. */
import { join } from "node:path";
import { csv, inFolders, jsonLines, parquet, textLines, tsv, type Writer } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createSinkFactory, jsonTextOf } from "../src/index.js";
import { beginWarnings } from "../src/reader-warning.js";
import { rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { withWarnings } from "./warnings.js";

const folder = temporaryFolder();
let files = 0;

/** Returns the path of the file, if the sink makes one. */
function write(
  { writer }: Writer,
  ...rows: unknown[]
): Promise<{ result: string | undefined; warnings: string }> {
  files += 1;
  beginWarnings();
  return withWarnings(async () => {
    const sinks = createSinkFactory();
    await sinks.load?.([writer]);
    const sink = sinks.open(writer, join(folder, `rows${files}`));
    try {
      for (const row of rows) sink.writeValue(row);
      await sink.settled?.();
      if (sink.hasNothing !== true) return sink.close().path;
    } catch (error) {
      sink.abort();
      throw error;
    }
    sink.abort();
    return undefined;
  });
}

describe.each<[string, Writer]>([
  ["jsonLines", jsonLines()],
  ["csv", csv()],
  ["csv with columns", csv({ columns: ["a"] })],
  ["tsv", tsv()],
  ["textLines", textLines()],
  ["parquet", parquet()],
  ["parquet with fields", parquet({ fields: { a: "any?" } })],
  ["inFolders", inFolders(["id"], jsonLines())],
])("%s", (_, format) => {
  test.each([Promise.resolve(1), () => 1, Symbol("s")])("refuses %s at any depth", async (value) => {
    for (const row of [value, { a: value }, { a: [{ b: value }] }, { a: new Map([[1, value]]) }])
      await expect(write(format, row)).rejects.toMatchObject({ code: "VALUE_UNSUPPORTED" });
  });

  test.each([
    new WeakMap(),
    [1].values(),
    new (class Account {
      #cents = 5;
      get cents() {
        return this.#cents;
      }
    })(),
  ])("does not write %s as nothing without a word", async (value) => {
    const said = await write(format, { id: 1, a: value }).then(
      ({ warnings }) => warnings,
      (error) => error.code,
    );
    expect(said).toMatch(/has no fields of its own|VALUE_UNSUPPORTED/);
  });
});

test("an object that has only toJSON is written by that", () => {
  expect(jsonTextOf({ at: new URL("http://localhost/a") })).toBe('{"at":"http://localhost/a"}');
});

test.each<Writer>([
  csv({ columns: ["isle", "baots", "note"] }),
  parquet({ fields: { isle: "string", baots: "int32?", note: "string?" } }),
])("a column that no row has is named, and one that is merely undefined is not", async (format) => {
  const { warnings } = await write(format, { isle: "Als", boats: 4, note: undefined });
  expect(warnings.match(/the column "\w+"/g)).toEqual(['the column "baots"']);
  expect((await write(format)).warnings).toBe("");
});

test("csv() makes no file where it knows no columns", async () => {
  expect((await write(csv())).result).toBeUndefined();
});

test("parquet() writes numbers and bigints as one column of whole numbers, but no fraction among them", async () => {
  const rows = [{ id: 5 }, { id: 2n ** 62n }];
  const { result } = await write(parquet(), ...rows);
  const read = await withWarnings(() => recordsOf(parquet().reader, [rangeOf(result!)]));
  expect(read.result.map(({ record }) => record)).toEqual(rows);
  expect(read.warnings).toContain('parquet({ fields: { "id": "bigint" } })');
  await expect(write(parquet(), ...rows, { id: 0.5 })).rejects.toThrow("cannot hold the number 0.5");
});
