/** Runs the recipes, and compares each with the SQL beside it. `samples.test.ts` compiles them. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fanfold from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { dimensionScript, recipeCode, recipes } from "./recipe-code.js";

const dir = fileURLToPath(new URL(`../../.fanfold/recipes-${process.pid}`, import.meta.url));

const askDuckDb = pythonAnswers<string, Record<string, unknown>[]>(`
import datetime, duckdb
db = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
def plain(cell):
    if not isinstance(cell, datetime.date):
        return cell
    return datetime.datetime.fromisoformat(cell.isoformat()).isoformat(timespec="milliseconds") + "Z"
def answer(sql):
    result = db.execute(sql)
    return [{column[0]: plain(cell) for column, cell in zip(result.description, row)} for row in result.fetchall()]
`);

const minutes = (count: string): string => `TIMESTAMP '2026-01-01' + to_minutes((${count})::int)`;
const tables = {
  clicks: `'u' || hash(i) % 7 AS user, ${minutes("hash(i, 1) % 1500")} AS time FROM range(300) t(i)`,
  sales: `i AS id, 'c' || hash(i) % 60 AS customer, ['books', 'toys', 'food'][1 + i % 3] AS kind,
    DATE '2026-01-01' + (hash(i, 1) % 150)::int AS day, nullif(hash(i, 2) % 15, 0) / 4 AS amount FROM range(300) t(i)`,
  trades: `'s' || i % 4 AS symbol, ${minutes("hash(i) % 700")} AS time, i AS price FROM range(200) t(i)`,
  quotes: `'s' || i % 3 AS symbol, ${minutes("5 * i + 20")} AS time, i AS price FROM range(120) t(i)`,
};

const linesOf = (rows: readonly object[]): string[] =>
  rows.map((row) => JSON.stringify(row, (_name, value: unknown) => value ?? null)).sort();

describe.skipIf(!hasPython(["duckdb"], "the SQL of the recipes"))("the recipe", () => {
  let run: fanfold.JobRun<fanfold.AnyPipeline>;
  beforeAll(async () => {
    mkdirSync(dir, { recursive: true });
    const inputs = Object.fromEntries(Object.keys(tables).map((name) => [name, join(dir, `${name}.csv`)]));
    for (const [name, sql] of Object.entries(tables))
      await askDuckDb(`CREATE TABLE ${name} AS SELECT ${sql}; COPY ${name} TO '${inputs[name]}'`);
    writeFileSync(join(dir, "recipes.ts"), recipeCode(Object.keys(fanfold)));
    run = await fanfold.runJob<fanfold.AnyPipeline>(join(dir, "recipes.ts"), {
      inputs,
      workers: 1,
      reducers: 3,
    });
  });
  afterAll(() => {
    run?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  it.each(recipes)("$name gives the rows of its SQL", async ({ name, sql }) => {
    const rows: object[] = [];
    for await (const row of run.output(name)) rows.push(row as object);
    expect(rows.length).toBeGreaterThan(5);
    expect(linesOf(rows)).toEqual(linesOf(await askDuckDb(sql)));
  });

  it("of a type 2 dimension starts without a table, can repeat or correct its latest day, and refuses earlier ones", async () => {
    writeFileSync(join(dir, "dimension.ts"), dimensionScript);
    const { addDay } = await import(join(dir, "dimension.ts"));
    const table = join(dir, "customers");
    // Customers move, lose their town, leave and come back.
    await askDuckDb(`CREATE TABLE lists AS SELECT id, nullif(hash(id, n) % 3, 0) || 't' AS town, DATE '2026-05-01' + n::int AS day
      FROM range(30) a(id), range(3) b(n) WHERE hash(n, id, 1) % 5 > 0`);
    const mistaken = join(dir, "mistaken.csv");
    await askDuckDb(
      `COPY (SELECT id, 'nowhere' AS town FROM lists WHERE day = '2026-05-01') TO '${mistaken}'`,
    );
    await addDay(table, mistaken, new Date("2026-05-01"));
    for (const day of ["2026-05-01", "2026-05-02", "2026-05-02", "2026-05-03"]) {
      const file = join(dir, `${day}.csv`);
      await askDuckDb(`COPY (SELECT id, town FROM lists WHERE day = '${day}') TO '${file}'`);
      await addDay(table, file, new Date(day));
    }
    for (const day of ["2026-05-01", "2026-05-02"])
      await expect(addDay(table, join(dir, `${day}.csv`), new Date(day))).rejects.toThrow(
        `has changes after ${day}`,
      );
    const versions = await askDuckDb(`
      WITH runs AS (SELECT *, day - (row_number() OVER (PARTITION BY id, town ORDER BY day))::int AS run FROM lists)
      SELECT id, town, min(day) AS since, nullif(max(day) + 1, DATE '2026-05-04') AS until FROM runs GROUP BY id, town, run`);
    const rows = await fanfold.from(table, fanfold.delta()).select("id", "town", "since", "until").toArray();
    expect(versions.length).toBeGreaterThan(40);
    expect(linesOf(rows)).toEqual(linesOf(versions));
  });
});
