import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { arrow, csv, decimal, from, inFolders, jsonLines, list, mapOf, parquet, struct } from "fanfold";
import { expect, it } from "vitest";
import { recordsOf } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { planSplits } from "../../packages/tables/src/index.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

const columnsOf = pythonAnswers<string, string[]>(`
import duckdb
def answer(glob): return duckdb.sql(f"from '{glob}'").columns`);

it.skipIf(!hasPython(["duckdb"], "empty tables"))(
  "tables have one file with their columns if they have no rows, and only then",
  async () => {
    const dir = tempFolder();
    const inputs = ["a", "b"].map((name) => join(dir, `${name}.csv`));
    for (const input of inputs) writeFileSync(input, "day,amount\nmon,1\n");
    const out = join(dir, "out");
    const run = () =>
      fanfold(["run", join(jobs, "no-rows.ts"), ...inputs, "--out", out, "--force", "--quiet"]);
    expect(await run()).toMatchObject({ exitCode: 0, stderr: "" });
    expect(["text", "days", "unknown"].map((name) => readdirSync(join(out, name)).length)).toEqual([1, 1, 0]);
    for (const glob of ["text/*.csv", "days/**/*.parquet"])
      expect(await columnsOf(join(out, glob))).toEqual(["day", "amount"]);
    const { reader } = inFolders(["day"], parquet());
    const splits = await planSplits({ inputs: [join(out, "days")], reader, splitBytes: undefined });
    expect(
      await recordsOf(
        reader,
        splits.flatMap(({ ranges }) => ranges),
      ),
    ).toEqual([]);

    writeFileSync(inputs[1]!, "day,amount\ntue,200\n");

    await run();
    expect(["text", "days"].flatMap((name) => readdirSync(join(out, name)))).toEqual([
      "part-00001.csv",
      "day=tue",
    ]);
  },
);

const folderOf = pythonAnswers<{ dir: string; kind: string }, { areAlike: boolean; counts: number[] }>(`
import duckdb, pyarrow.dataset as ds
def answer(request):
    table = ds.dataset(request["dir"], format=request["kind"])
    first, *others = [each.physical_schema for each in table.get_fragments()]
    rows = duckdb.sql(f"from '{request['dir']}/*.parquet'").to_arrow_table() if request["kind"] == "parquet" else table.to_table()
    return {"areAlike": all(each == first for each in others), "counts": [table.to_table().num_rows, rows.num_rows]}`);

const sale = {
  id: 1,
  day: "2031-07-09",
  price: "1.50",
  shop: { town: "Ulm" },
  tags: ["a"],
  note: null,
  labels: { a: 1 },
};
const flat = { id: "int32", day: "date", price: decimal(6, 2), note: "string?" } as const;
const nested = { ...flat, shop: struct({ town: "string" }), tags: list("string") } as const;

it.skipIf(!hasPython(["duckdb", "pyarrow"], "empty tables")).each([
  { kind: "parquet", reader: jsonLines({ fields: { ...nested, labels: mapOf("int32") } }) },
  { kind: "arrow", reader: jsonLines({ fields: nested }) },
  { kind: "parquet", reader: undefined },
])("a $kind file without rows has the types of a file with rows", async ({ kind, reader }) => {
  const dir = tempFolder();
  const [input, days] = [join(dir, "sales.jsonl"), join(dir, "days")];
  writeFileSync(input, `${JSON.stringify(sale)}\n`);
  mkdirSync(days);
  const sales = reader === undefined ? from<{ id: number }>(input) : from<{ id: number }>(input, reader);
  const quiet = { onWarning: (): void => undefined };
  await sales.filter(({ id }) => id < 0).save(join(days, `1.${kind}`), quiet);
  await sales.save(join(days, `2.${kind}`), quiet);
  expect(await folderOf({ dir: days, kind })).toEqual({ areAlike: true, counts: [1, 1] });
});

it("appends to an output without rows, also if its columns have the null type", async () => {
  const dir = tempFolder();
  const input = join(dir, "sales.csv");
  writeFileSync(input, "id,day,price,note\n1,2031-07-09,1.50,\n");
  const sales = from(input, csv({ fields: flat }));
  const untyped = parquet({ fields: { id: "any?", day: "any?", price: "any?", note: "any?" } });
  const append = { mode: "append", failOnWarnings: true } as const;
  for (const [index, first] of [parquet(), untyped].entries()) {
    const out = join(dir, `out-${index}`);
    await sales.filter(({ id }) => id < 0).save(out, first);
    expect(readdirSync(out)).toContain("part-00000.parquet");
    await sales.save(out, parquet(), append);
    expect(await from(out, parquet({ fields: flat })).toArray()).toEqual(await sales.toArray());
    if (hasPython(["duckdb", "pyarrow"], "empty tables"))
      expect(await folderOf({ dir: out, kind: "parquet" })).toEqual({ areAlike: true, counts: [1, 1] });
  }
});

it("writes an Arrow file without rows for a type that Arrow cannot be given", async () => {
  const dir = tempFolder();
  writeFileSync(join(dir, "sales.jsonl"), `${JSON.stringify(sale)}\n`);
  const sales = from(
    join(dir, "sales.jsonl"),
    jsonLines({ fields: { id: "int32", labels: mapOf("int32") } }),
  );
  await sales.filter(({ id }) => id < 0).save(join(dir, "none.arrow"), arrow());
  expect(await from(join(dir, "none.arrow"), arrow()).count()).toBe(0);
});
