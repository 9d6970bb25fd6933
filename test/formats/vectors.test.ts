/** `vector(n)` in each format, judged by pyarrow, LanceDB and deltalake. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { csv, jsonLines, parquet, type Reader, vector } from "fanfold";
import { expect, expectTypeOf, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, outputLines, tempFolder } from "../harness/fanfold-process.js";

const hasOracles = hasPython(["pyarrow", "lancedb", "deltalake"], "vectors in other programs");
const python = pythonAnswers<string, Record<string, unknown>>(`
import glob, lancedb, pyarrow as pa, pyarrow.parquet as pq
from deltalake import DeltaTable, QueryBuilder
def answer(folder):
    file = lambda name: glob.glob(f"{folder}/out/{name}/**/part*", recursive=True)[0]
    def seen(table):
        table.validate(full=True)
        type = lambda name: table.schema.field(name).type
        sizes = [getattr(each, "list_size", None) for each in [type("meaning"), type("maybe"), type("parts").value_type[0].type]]
        return [str(type("meaning").value_type), sizes, table.select(["id", "meaning", "maybe", "parts"]).to_pylist()]
    index = lancedb.connect(folder + "/lance").create_table("t", pq.read_table(file("parquet"), columns=["id", "meaning"]))
    return {
        **{name: seen(pq.read_table(file(name))) for name in ["parquet", "planned", "folders"]},
        "arrow": seen(pa.ipc.open_file(file("arrow")).read_all()),
        "delta": seen(pa.table(QueryBuilder().register("t", DeltaTable(folder + "/tables/delta")).execute("select * from t").read_all())),
        "map": str(pq.read_table(file("parquet"))["named"][0].as_py()),
        "nearest": [row["id"] for row in index.search([3, 3]).to_list()],
    }
`);

const rows = [
  { id: 1, meaning: [0.5, -1], maybe: null, parts: [{ v: null }, { v: [7] }] },
  { id: 2, meaning: [3, 4], maybe: [1, 2, 3], parts: [] },
  { id: 3, meaning: [1, 1], maybe: null, parts: [null, { v: [8] }, { v: null }] },
];
const bad = [[1], [1, 2, 3], [1, null], [1, "2"], "12"].map((meaning, n) => ({
  id: 4 + n,
  meaning,
  parts: [],
}));

function folderWithRows(): string {
  const dir = tempFolder();
  writeFileSync(join(dir, "in.jsonl"), [...bad, ...rows].map((row) => JSON.stringify(row)).join("\n"));
  return dir;
}

async function run(cwd: string, definition: string, args: string): Promise<void> {
  writeFileSync(
    join(cwd, "job.ts"),
    `import { arrow, definePipeline, delta, inFolders, jsonLines, list, mapOf, optional, parquet, struct, vector } from "fanfold";
    const fields = { id: "int32", meaning: vector(2), maybe: optional(vector(3)), parts: list(optional(struct({ v: optional(vector(1)) }))) };
    export default definePipeline({ name: "vectors", ${definition} });`,
  );
  const { exitCode, stderr } = await fanfold(["run", "job.ts", "--workers", "1", ...args.split(" ")], {
    cwd,
  });
  expect(exitCode, stderr).toBe(0);
}

it.runIf(hasOracles)(
  "stores vectors in each format, skips those that do not fit, and reads them back",
  async () => {
    const dir = folderWithRows();
    await run(
      dir,
      `inputs: { a: jsonLines({ fields }), b: jsonLines(), c: jsonLines(), d: jsonLines() }, plan: ({ a, b, c, d }) => ({
      planned: a.write(parquet()),
      folders: a.withFields({ group: () => "all" }).write(inFolders(["group"], parquet())),
      parquet: b.map((row) => ({ ...row, named: { a: [9] } })).write(parquet({ fields: { ...fields, named: mapOf(vector(1)) } })),
      arrow: c.write(arrow({ fields })),
      json: d.write(jsonLines({ fields })) })`,
      `${[..."abcd"].map((name) => `--input ${name}=in.jsonl`).join(" ")} --out out --skip-bad-records 20`,
    );
    await run(
      dir,
      "inputs: { rows: jsonLines() }, plan: ({ rows }) => ({ delta: rows.write(delta({ fields })) })",
      "in.jsonl --out tables --skip-bad-records 5",
    );
    const fixed = ["float", [2, 3, 1], rows];
    expect(await python(dir)).toEqual({
      parquet: fixed,
      planned: fixed,
      folders: fixed,
      arrow: fixed,
      delta: ["float", [null, null, null], rows],
      map: "[('a', [9.0])]",
      nearest: [2, 3, 1],
    });
    await run(
      dir,
      `inputs: { parquet: parquet({ fields }), arrow: arrow({ fields }), delta: delta({ fields }), json: jsonLines({ fields }) },
    plan: (inputs) => Object.fromEntries(Object.entries(inputs).map(([name, rows]) => [name, rows.filter((row) => row.meaning instanceof Float32Array)]))`,
      "--input parquet=out/parquet --input arrow=out/arrow --input json=out/json --input delta=tables/delta --out back",
    );
    for (const name of ["parquet", "arrow", "json", "delta"])
      expect(
        outputLines(join(dir, "back", name)).map((line) => JSON.parse(line)),
        name,
      ).toEqual(rows);
  },
  120_000,
);

it("keeps and checks vectors in a Delta upsert", async () => {
  const dir = folderWithRows();
  for (const steps of ["filter(({ id }) => id < 3)", "filter(({ id }) => id > 1)"])
    await run(
      dir,
      `inputs: { rows: jsonLines() }, plan: ({ rows }) => ({ t: rows.${steps}.write(delta({ fields, upsert: ["id"] })) })`,
      "in.jsonl --out tables --mode append --skip-bad-records 5",
    );
  await run(dir, "inputs: { rows: delta({ fields }) }, plan: (inputs) => inputs", "tables/t --out back");
  expect(
    outputLines(join(dir, "back/rows"))
      .sort()
      .map((line) => JSON.parse(line)),
  ).toEqual(rows);
}, 120_000);

it("has the type Float32Array, and needs a length and a format with lists", () => {
  expectTypeOf(jsonLines({ fields: { v: vector(2) } })).toExtend<Reader<{ readonly v: Float32Array }>>();
  for (const length of [0, -1, 1.5, Number.NaN])
    expect(() => parquet({ fields: { v: vector(length) } })).toThrow("needs a positive whole length");
  expect(() => csv({ fields: { v: vector(2) as never } })).toThrow("is nested");
});
