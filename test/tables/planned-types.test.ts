/** The types that a plan knows reach the files, as DuckDB and pyarrow read them, and agree with a table that a release has written. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type AnyPipeline, LocalCluster, runJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";

const dir = fileURLToPath(new URL(`../../.fanfold/planned-types-${process.pid}`, import.meta.url));

/** Each file's schema, and the rows of all files together. */
const read = pythonAnswers<string[], { schemas: string[]; rows: string[] }>(`
import duckdb, pyarrow.dataset
db = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
def answer(files):
    if files[0].endswith(".csv"):
        return {"schemas": [], "rows": [",".join(map(str, row)) for row in db.read_csv(files).fetchall()]}
    form = files[0].rsplit(".", 1)[1]
    schemas = {" ".join(f"{field.name}:{field.type}" for field in pyarrow.dataset.dataset(file, format=form).schema) for file in files}
    rows = pyarrow.dataset.dataset(files, format=form).to_table().to_pylist()
    return {"schemas": sorted(schemas), "rows": [",".join(str(cell)[:10] for cell in row.values()) for row in rows]}
`);

const timestamp = "timestamp[ms, tz=UTC]";
const planned = "id:int32 day:date32[day] note:string price:double";
const inferred = `id:double day:${timestamp} note:null price:double`;

describe.skipIf(!hasPython(["duckdb", "pyarrow"], "the types of outputs"))("the types of an output", () => {
  let cluster: LocalCluster;
  const input = join(dir, "sales.csv");
  const run = async (
    out: string,
    params: Record<string, string>,
    mode?: "append",
  ): Promise<readonly string[]> => {
    const job = new URL("jobs/planned-types.ts", import.meta.url);
    const ran = await runJob<AnyPipeline>(job, {
      cluster,
      inputs: { sales: input, trades: join(dir, "trades.csv") },
      out: join(dir, out),
      params,
      reducers: 2,
      ...(mode && { mode }),
    });
    const { warnings = [] } = await ran.result();
    ran.close();
    return warnings;
  };
  const tableIn = (folder: string) =>
    read(
      readdirSync(join(dir, folder), { recursive: true, encoding: "utf8" })
        .filter((name) => /\.(parquet|arrow|csv)$/.test(name))
        .map((name) => join(dir, folder, name))
        .sort(),
    );

  beforeAll(async () => {
    mkdirSync(dir, { recursive: true });
    writeFileSync(input, "id,day,note,price\n1,2026-01-02,,2\n2,2026-01-03,,3\n");
    writeFileSync(join(dir, "trades.csv"), "at,cost\n2026-01-02T03:04:05.000006Z,19.9\n");
    cluster = await LocalCluster.start({ workers: 1, reuseProcesses: true });
    await run("steps", { form: "steps" });
  });
  afterAll(async () => {
    await cluster?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  it.each(
    Object.entries({
      sorted: planned,
      renamed: "sale:int32 day:date32[day] price:double",
      mapped: "sale:int32 day:date32[day] half:double",
      replaced: "id:double day:date32[day]",
      assigned: "id:double",
      shifted: `id:int32 day:${timestamp}`,
      grouped: "day:date32[day] n:int64 top:int32 total:double",
      windowed: "id:int32 n:int64 before:int32",
      joined: "id:int32 day:date32[day] note:string",
      united: "id:double day:date32[day]",
    }),
  )("follow the steps of %s", async (output, schema) => {
    expect((await tableIn(`steps/${output}`)).schemas).toEqual([schema]);
  });

  it("of a release stay when rows are appended, and so do those of the plan", async () => {
    for (const [first, second, schema] of [
      ["untyped", "typed", inferred],
      ["typed", "untyped", planned],
    ] as const) {
      await run(first, { form: first });
      await run(first, { form: second }, "append");
      for (const output of ["parquet", "arrow", "folders"]) {
        const { schemas, rows } = await tableIn(`${first}/${output}`);
        // Rows without a known type cannot give one to an empty column.
        const withoutNote = (text: string): string =>
          text.replace(/ note:\w+/, "").replace(output === "folders" ? " price:double" : "", "");
        expect([...new Set(schemas.map(withoutNote))], `${first}/${output}`).toEqual([withoutNote(schema)]);
        expect(rows.map((row) => row.split(",")[1]).sort()).toEqual([
          "2026-01-02",
          "2026-01-02",
          "2026-01-03",
          "2026-01-03",
        ]);
      }
      expect(
        (await tableIn(`${first}/csv`)).rows.map((row) => row.split(",")[1]!.slice(0, 10)).sort(),
      ).toEqual(["2026-01-02", "2026-01-02", "2026-01-03", "2026-01-03"]);
    }
  });

  it("include exact times and decimals", async () => {
    await run("exact", { form: "exact" });
    for (const [output, schema] of [
      ["parquet", "at:timestamp[us, tz=UTC] cost:decimal128(6, 2)"],
      ["arrow", "at:timestamp[us, tz=UTC] cost:decimal128(6, 2)"],
      ["folders", "cost:decimal128(6, 2)"],
    ])
      expect((await tableIn(`exact/${output}`)).schemas).toEqual([schema]);
    const textOf = (output: string): string =>
      readdirSync(join(dir, "exact", output))
        .map((name) => readFileSync(join(dir, "exact", output, name), "utf8"))
        .join("");
    expect(textOf("csv")).toBe("at;cost\n2026-01-02T03:04:05.000006Z;19,90\n");
    expect(textOf("json")).toBe('{"at":"2026-01-02T03:04:05.000006Z","cost":"19.90"}\n');
    expect(readdirSync(join(dir, "exact", "folders"))).toEqual([
      expect.stringMatching(/^at=2026-01-02.*05\.000006$/),
    ]);
  });

  it("are not forced on appended values that they cannot hold", async () => {
    await run("halves", { form: "typed" });
    const warnings = await run("halves", { form: "halved" }, "append");
    expect(warnings.join()).toMatch(
      /"parquet" have different schemas.*"id" is of type int32, and cannot hold the number 0.5/,
    );
    expect((await tableIn("halves/csv")).rows).toHaveLength(4);
  });
});
