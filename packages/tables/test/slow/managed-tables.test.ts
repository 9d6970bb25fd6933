/** Folders of Delta Lake, Iceberg and Hudi, which keep the files of earlier versions. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { parquet } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { fileOf, rowsIn, temporaryFolder } from "../../../formats/test/files.js";
import { hasPython, pythonAnswers } from "../../../formats/test/python.js";
import { withWarnings } from "../../../formats/test/warnings.js";
import { planSplits } from "../../src/index.js";

const folder = temporaryFolder();
const { reader } = parquet({ fields: { n: "number" } });
const read = (input: string) => withWarnings(async () => (await rowsIn(reader, input)).length);
const refusal = (pattern: RegExp) => ({ code: "INPUT_UNSUPPORTED", message: expect.stringMatching(pattern) });

const python = pythonAnswers<{ code: string; path: string }, string[]>(`
import glob, os, pyarrow as pa
rows = pa.table({"n": [1, 2], "shop": ["a b", "c%d"]})
names = {}
def answer(request):
    names.update(globals(), path=request["path"], result=None)
    exec(request["code"], names)
    return names["result"]`);

import "../table-kinds.js";

describe.runIf(hasPython(["deltalake", "pyarrow"], "Delta Lake"))("a Delta table", () => {
  it("is read with a warning while its files are its rows, and refused otherwise", async () => {
    const path = join(folder, "delta");
    const run = (code: string) => python({ path, code: `from deltalake import *\n${code}` });
    const warned = (result: number) => ({
      result,
      warnings: expect.stringContaining("is a Delta Lake table"),
    });
    await run('for _ in range(2): write_deltalake(path, rows, mode="append", partition_by=["shop"])');
    expect(await read(path)).toEqual(warned(4));

    const current = await run(`DeltaTable(path).delete("n = 1"); result = glob.glob(path + "/shop=c*/*")`);
    for (const input of [path, `${path}/*/*.parquet`, `${path}/shop=a*`])
      await expect(read(input)).rejects.toMatchObject(refusal(/not part of its current version.*delta\(\)/));
    expect(await read(`${path}/shop=c*`)).toEqual(warned(2));
    expect(
      (await withWarnings(() => planSplits({ inputs: current, reader, splitBytes: undefined }))).warnings,
    ).not.toContain("Delta");

    await run(
      'DeltaTable(path).create_checkpoint()\nfor log in glob.glob(path + "/_delta_log/*.json"):\n  if not log.endswith("2.json"): os.remove(log)',
    );
    await expect(read(path)).rejects.toMatchObject(refusal(/not part of its current version/));
    await run("DeltaTable(path).vacuum(retention_hours=0, dry_run=False, enforce_retention_duration=False)");
    expect(await read(path)).toEqual(warned(2));
  });
});

describe.runIf(hasPython(["pyiceberg", "pyarrow"], "Iceberg"))("an Iceberg table", () => {
  it("is read with a warning after appends, and refused after an overwrite", async () => {
    const path = join(folder, "warehouse");
    await python({
      path,
      code: `
from pyiceberg.catalog.memory import InMemoryCatalog
catalog = InMemoryCatalog("test", warehouse="file://" + path)
catalog.create_namespace("shop")
table = catalog.create_table("shop.sales", rows.schema, location="file://" + path + "/sales")
for _ in range(2): table.append(rows)`,
    });
    expect(await read(`${path}/sales/data`)).toEqual({
      result: 4,
      warnings: expect.stringContaining("is an Iceberg table"),
    });
    await expect(read(`${path}/sales`)).rejects.toMatchObject(
      refusal(/not part of its data.*iceberg\(\{ table/),
    );
    await python({ path, code: "table.overwrite(rows)" });
    await expect(read(`${path}/sales/data`)).rejects.toMatchObject(refusal(/only 1 of these 3 files/));
  });
});

it("an Iceberg table with delete files is refused as a whole, and a part of it is read with a warning", async () => {
  const sinks = createSinkFactory();
  await sinks.load?.([parquet().writer]);
  const table = join(folder, "deletes");
  for (const name of ["data/a", "data/b", "metadata"]) mkdirSync(join(table, name), { recursive: true });
  for (const name of ["a", "b"]) {
    const sink = sinks.open(parquet().writer, join(table, "data", name, "part"));
    sink.writeValue({ n: 1 });
    await sink.settled?.();
    sink.close();
  }
  const summary = { "total-data-files": "2", "total-delete-files": "1" };
  const metadata = { "current-snapshot-id": 1, snapshots: [{ "snapshot-id": 1, summary }] };
  fileOf(join(table, "metadata"), "v1.metadata.json", JSON.stringify(metadata));
  await expect(read(`${table}/data`)).rejects.toMatchObject(refusal(/list deleted rows/));
  expect(await read(`${table}/data/a`)).toEqual({ result: 1, warnings: expect.stringContaining("Iceberg") });
});

it("two versions of a file group of Hudi are refused, and a folder that is merely called metadata is not noticed", async () => {
  const sinks = createSinkFactory();
  await sinks.load?.([parquet().writer]);
  const sink = sinks.open(parquet().writer, join(folder, "row"));
  sink.writeValue({ n: 1 });
  await sink.settled?.();
  const bytes = readFileSync(sink.close().path);
  const table = join(folder, "hudi");
  for (const name of [".hoodie", "metadata", "2031/07"]) mkdirSync(join(table, name), { recursive: true });
  fileOf(table, "metadata/shops.parquet", bytes);
  fileOf(table, "2031/07/5f1c-0_0-21-34_20310704100000123.parquet", bytes);
  expect(await read(table)).toEqual({ result: 2, warnings: "" });
  fileOf(table, ".hoodie/hoodie.properties", "hoodie.table.name=sales\n");
  expect((await read(table)).warnings).toContain("is a Hudi table");
  fileOf(table, "2031/07/5f1c-0_0-58-90_20310705100000456.parquet", bytes);
  await expect(read(`${table}/2031`)).rejects.toMatchObject(refusal(/versions of the same rows/));
});
