/** Tables in folders that are named by values of their rows. */
import { mkdirSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { csv, inFolders, jsonLines, parquet, type Reader, textLines, type Writer } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { planSplits } from "../../tables/src/index.js";
import { createSinkFactory } from "../src/index.js";
import { fileOf, recordsOf, takeListed, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();
let tables = 0;

/** Writes the rows into a folder of its own, and returns that. */
async function written(format: Writer, rows: Iterable<unknown>): Promise<string> {
  tables += 1;
  const out = join(folder, `table${tables}`);
  const sinks = createSinkFactory();
  await sinks.load?.([format.writer]);
  const sink = sinks.open(format.writer, join(out, "part"));
  for (const row of rows) sink.writeValue(row);
  await sink.settled?.();
  const files = await takeListed(sink.close());
  expect(filesIn(out)).toEqual(files.map(({ path }) => relative(out, path)).sort());
  return out;
}

function filesIn(out: string): string[] {
  const all = readdirSync(out, { recursive: true, withFileTypes: true });
  return all
    .flatMap((entry) => (entry.isFile() ? relative(out, join(entry.parentPath, entry.name)) : []))
    .sort();
}

async function rowsIn({ reader }: Reader<unknown>, input: string): Promise<unknown[]> {
  const splits = await planSplits({ inputs: [input], reader, splitBytes: undefined });
  return (
    await recordsOf(
      reader,
      splits.flatMap(({ ranges }) => ranges),
    )
  ).map(({ record }) => record);
}

const sales = [
  { date: "2026-12-20", country: "de", n: 1 },
  { date: "2026-12-21", country: "de", n: 2 },
  { date: "2026-12-21", country: null, n: 3 },
  { date: "2026-12-20", country: "de", n: 4 },
  { date: "2026-12-21", country: "a/b=ü%", n: 5 },
];

describe("a table in folders", () => {
  test.each([
    [new Date("2027-03-04T08:15:00Z"), "2027-03-04T08:15:00.000Z has a time of day"],
    ["yesterday", 'cannot hold the text "yesterday"'],
    [undefined, "has a missing value"],
    ["", "has a missing value"],
  ])("refuses %s in a column that is declared as a date", async (day, message) => {
    const format = inFolders(["day"], parquet({ fields: { day: "date", n: "int32" } }));
    await expect(written(format, [{ day, n: 1 }])).rejects.toThrow(message);
  });

  test("fails if only chooses no file", async () => {
    const inputs = [await written(inFolders(["date"], csv()), sales)];
    const { reader } = inFolders(["date"], csv(), { only: { date: ["21.12.2026"] } });
    await expect(planSplits({ inputs, reader, splitBytes: undefined })).rejects.toThrow(
      'has no files in the folders that "only" selects: {"date":["21.12.2026"]}',
    );
  });

  test("warns of a column that no row has", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    await written(inFolders(["day", "country"], csv()), sales);
    expect(warn.mock.calls).toEqual([[expect.stringContaining('no row has a field "day"')]]);
    warn.mockRestore();
  });

  test("has a file for each folder, without the columns that name it, and names as Hive's", async () => {
    const out = await written(inFolders(["date", "country"], csv()), sales);
    expect(filesIn(out)).toEqual([
      "date=2026-12-20/country=de/part.csv",
      "date=2026-12-21/country=__HIVE_DEFAULT_PARTITION__/part.csv",
      "date=2026-12-21/country=a%2Fb%3Dü%25/part.csv",
      "date=2026-12-21/country=de/part.csv",
    ]);
    expect(await rowsIn(csv(), join(out, "date=2026-12-20"))).toEqual([{ n: "1" }, { n: "4" }]);
  });

  const fields = { date: "string", country: "string?", n: "int32" } as const;
  test.each([
    ["csv", inFolders(["date", "country"], csv({ fields }))],
    ["jsonLines", inFolders(["date", "country"], jsonLines({ fields }))],
    ["parquet", inFolders(["date", "country"], parquet({ fields }))],
  ] as const)("of %s gives back its rows, typed as declared", async (_, format) => {
    const rows = await rowsIn(format, await written(format, sales));
    const expected = sales.map((row) => ({ ...row, country: row.country ?? undefined }));
    expect(rows).toHaveLength(expected.length);
    expect(rows).toEqual(expect.arrayContaining(expected));
  });

  test("has dates and numbers in its names, which are read as such", async () => {
    const format = inFolders(["day", "id"], parquet({ fields: { day: "date", id: "bigint", x: "string" } }));
    const row = { day: new Date("2026-12-21"), id: 2n ** 60n, x: "y" };
    expect(await rowsIn(format, await written(format, [row]))).toEqual([row]);
  });

  test("is not even opened where a choice leaves it out", async () => {
    const out = await written(inFolders(["month", "n"], jsonLines()), [
      { month: 1, n: 1, x: "a" },
      { month: 2, n: 1, x: "b" },
      { month: 2, n: null, x: "c" },
    ]);
    mkdirSync(join(out, "month=01"));
    mkdirSync(join(out, "month=01", "n=7"));
    fileOf(join(out, "month=01", "n=7"), "theirs.jsonl", '{"x":"d"}\n');
    // Neither of these is JSON: reading them would fail.
    fileOf(join(out, "month=2", "n=1"), "part.jsonl", "broken");
    const chosen = (only: object): Promise<unknown[]> =>
      rowsIn(inFolders(["month", "n"], jsonLines(), { only }), out).then((rows) =>
        rows.map((row) => (row as { x: string }).x),
      );
    expect(await chosen({ month: [1] })).toEqual(["d", "a"]);
    expect(await chosen({ n: [null] })).toEqual(["c"]);
    expect(await chosen({ month: [2], n: [null, 7] })).toEqual(["c"]);
    await expect(chosen({ month: [3] })).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
    await expect(chosen({ month: [2] })).rejects.toMatchObject({ code: "RECORD_MALFORMED" });
  });

  test("chooses a folder by any value that can name one, and refuses other values", async () => {
    const values = [new Date("2026-12-21"), new Date("2026-12-21T10:00:00Z"), 2n ** 62n, Number.NaN, -0];
    const out = await written(
      inFolders(["a"], jsonLines()),
      values.map((a, n) => ({ a, n })),
    );
    for (const [n, value] of values.entries()) {
      const format = inFolders(["a"], jsonLines(), { only: { a: [value] } });
      expect(await rowsIn(format, out)).toMatchObject([{ n }]);
      // The coordinator takes only readers that are JSON.
      expect(JSON.parse(JSON.stringify(format.reader))).toEqual(format.reader);
    }
    for (const value of [new Date(Number.NaN), undefined, {}, [1], "\ud800"])
      expect(() => inFolders(["a"], csv(), { only: { a: [value as never] } })).toThrow(
        expect.objectContaining({ code: "JOB_INVALID" }),
      );
  });

  test("refuses a misnamed option, and an unknown one", () => {
    expect(() => inFolders(["a"], csv(), { where: { a: [1] } } as never)).toThrow('did you mean "only"?');
    expect(() => inFolders(["a"], csv(), { colour: 1 } as never)).toThrow("is not an option");
  });

  test("may have any number of folders, in rows of any order, in bounded memory and with few files open", async () => {
    const count = 16_000;
    const text = "x".repeat(1200);
    function* rows(): Generator<object> {
      for (let n = 0; n < count; n += 1) yield { n, group: (n * 7919) % 300, text };
    }
    const format = inFolders(["group"], csv({ fields: { n: "int32", group: "int32" } }));
    const out = await written(inFolders(["group"], csv()), rows());
    expect(filesIn(out)).toHaveLength(300);
    const found = (await rowsIn(format, out)) as { readonly n: number; readonly group: number }[];
    expect(found.every(({ n, group }) => group === (n * 7919) % 300)).toBe(true);
    expect(new Set(found.map(({ n }) => n)).size).toBe(count);
  });

  test("is refused where rows or files do not fit", async () => {
    await expect(written(inFolders(["a"], csv()), ["text"])).rejects.toThrow("takes rows with the fields a");
    await expect(written(inFolders(["a"], csv()), [{ a: {} }])).rejects.toThrow('in the column "a"');
    const path = fileOf(folder, "alone.csv", "x\n1\n");
    await expect(rowsIn(inFolders(["a"], csv()), path)).rejects.toThrow("no folder is named a=…");
    expect(() => inFolders(["a"], textLines() as never)).toThrow(
      "must be csv(), jsonLines(), parquet(), arrow(), avro() or xlsx()",
    );
    expect(() => inFolders(["a"], csv(), { only: { b: [1] } as never })).toThrow('the "only" option has "b"');
    expect(() => inFolders(["_a"], csv())).toThrow("whose names must not begin with");
  });
});

const program = `
import duckdb
def answer(request):
    out = request["out"]
    if "rows" not in request:
        return duckdb.sql(f"select a, x from read_parquet('{out}/**/*.parquet', hive_partitioning=true, hive_types_autocast=false) order by x").fetchall()
    rows = ", ".join("(?, ?)" for _ in request["rows"])
    duckdb.execute(f"create or replace table t as select * from (values {rows}) t(a, x)", [v for row in request["rows"] for v in row])
    duckdb.execute(f"copy t to '{out}' (format parquet, partition_by (a), overwrite true)")
`;

describe.skipIf(!hasPython(["duckdb"], "tables in folders by DuckDB, and ours there"))("DuckDB", () => {
  const answer = pythonAnswers<object, unknown>(program);
  const names = fc.uniqueArray(
    fc.string({
      unit: fc.constantFrom(..."ab Z09.-_~!$&'()*+,;=:@/%?#[]{}^\\\"<>|é😀"),
      minLength: 1,
      maxLength: 8,
    }),
    { minLength: 1, maxLength: 8 },
  );
  const format = inFolders(["a"], parquet({ fields: { a: "string", x: "int32" } }));

  test("reads the folders that Fanfold writes, and the other way round, whatever the values", async () => {
    await fc.assert(
      fc.property(names, async (texts) => {
        const rows = texts.map((a, x) => ({ a, x }));
        const pairs = texts.map((a, x) => [a, x]);
        expect(await answer({ out: await written(format, rows) })).toEqual(pairs);
        tables += 1;
        const theirs = join(folder, `table${tables}`);
        await answer({ out: theirs, rows: pairs });
        const found = (await rowsIn(format, theirs)) as { readonly a: string; readonly x: number }[];
        expect(found.sort((one, other) => one.x - other.x)).toEqual(rows);
      }),
      { numRuns: 25 },
    );
  });
});
