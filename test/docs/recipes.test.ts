/** Runs the recipes, and compares each with the SQL beside it. `samples.test.ts` compiles them. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fanfold from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { recipeCode, recipes } from "./recipe-code.js";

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
});
