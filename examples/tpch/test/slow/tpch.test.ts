import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type AnyPipeline, LocalCluster, runJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../../../packages/formats/test/python.js";
import { notTested } from "../../../../test/oracles.js";
import { programPath } from "../../../../test/programs.js";

type Row = Record<string, unknown>;

const python = process.env["FANFOLD_PYTHON"];
const generator = programPath("tpchgen-cli", python === undefined ? [] : [dirname(python)]);
if (generator === undefined) notTested("TPC-H: tpchgen-cli is missing (pip install tpchgen-cli)");
const canRun = hasPython(["duckdb"], "TPC-H") && generator !== undefined;

const askDuckDb = pythonAnswers<{ dir: string; sql: string }, Row[]>(`
import datetime, decimal, duckdb, pathlib
db = None
def plain(value):
    return float(value) if isinstance(value, decimal.Decimal) else str(value) if isinstance(value, datetime.date) else value
def answer(request):
    global db
    if db is None:
        db = duckdb.connect()
        for path in pathlib.Path(request["dir"]).glob("*.parquet"):
            db.read_parquet(str(path)).create(path.stem)
    result = db.sql(request["sql"])
    return [dict(zip(result.columns, map(plain, row))) for row in result.fetchall()]
`);

const statements = readFileSync(new URL("../../queries.sql", import.meta.url), "utf8").split(";\n");
const queries = Array.from({ length: 22 }, (_, n) => ({
  name: `q${String(n + 1).padStart(2, "0")}`,
  sql: statements[n]!,
}));

/** DuckDB computes with decimals and the pipelines with doubles. Five places are far less than a cent. */
const closeTo = (row: Row): Row =>
  Object.fromEntries(
    Object.entries(row).map(([name, value]) => [
      name,
      name.endsWith("date")
        ? new Date(value as string)
        : typeof value === "number"
          ? expect.closeTo(value, 5)
          : value,
    ]),
  );

describe.skipIf(!canRun)("TPC-H at scale 0.01", () => {
  let cluster: LocalCluster;
  let dir: string;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-tpch-"));
    execFileSync(generator!, ["parquet", "--scale-factor", "0.01", "--output-dir", dir]);
    cluster = await LocalCluster.start({ workers: 2, reuseProcesses: true });
  });
  afterAll(async () => {
    await cluster?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  it.each(queries)("$name gives DuckDB's rows in DuckDB's order", async ({ name, sql }) => {
    const expected = await askDuckDb({ dir, sql });
    expect(expected).not.toEqual([]);

    const file = new URL(`../../${name}.ts`, import.meta.url);
    const tables = Object.keys((await import(file.href)).default.inputs);
    const inputs = Object.fromEntries(tables.map((table) => [table, join(dir, `${table}.parquet`)]));
    const run = await runJob<AnyPipeline>(file, { cluster, inputs });
    const rows: unknown[] = [];
    for await (const row of run.output("answer")) rows.push(row);
    const { warnings } = await run.result();
    run.close();
    expect(rows).toEqual(expected.map(closeTo));
    expect(warnings ?? []).toEqual([]);
  });
});
