/** Random pipelines on tables give the rows that DuckDB gives. `FANFOLD_SEEDS=0-5000` runs other seeds. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type AnyPipeline,
  csv,
  decimal,
  definePipeline,
  FanfoldError,
  type JobRun,
  jsonLines,
  LocalCluster,
  optional,
  parquet,
  runJob,
} from "fanfold";
import { testJob } from "fanfold/testing";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { switches } from "../../packages/job/dist/index.js";
import { seeds } from "../sweeps.js";
import { Draws } from "./draws.js";
import pipeline from "./jobs/random-queries.js";
import { describeQuery, type Rows, randomQuery } from "./random-queries.js";
import { idUnit, plain, type Row, randomTables, schemas, type Tables } from "./random-tables.js";
import { runOnFiles } from "./run-on-files.js";

const chosenSeeds = seeds({ sample: 50, full: 500 });
const range = (from: number, length: number): number[] => Array.from({ length }, (_, n) => from + n);

const askDuckDb = pythonAnswers<{ schemas: object; tables: Tables; sql: string }, Row[]>(`
import duckdb, json
db = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
types = {"number": "double", "string": "text", "boolean": "boolean", "id": "double", "decimal": "double"}
loaded = None
def answer(request):
    global loaded
    if loaded != request["tables"]:
        loaded = request["tables"]
        for name, schema in request["schemas"].items():
            shape = json.dumps([{field: types[type] for field, type in schema.items()}])
            rows = json.dumps(loaded[name])
            db.execute(f"CREATE OR REPLACE TABLE {name} AS SELECT unnest(from_json('{rows}', '{shape}'), recursive := true)")
    result = db.execute(request["sql"])
    return [dict(zip([column[0] for column in result.description], row)) for row in result.fetchall()]
`);

// JSON would write NaN as null.
const linesOf = (rows: readonly Row[], fields: readonly string[]): string[] =>
  rows.map((row) =>
    JSON.stringify(fields.map((field) => (Number.isNaN(row[field]) ? "NaN" : plain(row[field])))),
  );

async function expectAnswer(seed: number, tables: Tables, rows: readonly Row[]): Promise<void> {
  const { sql, fields, sortedBy } = describeQuery(seed);
  const expected = await askDuckDb({ schemas, tables, sql });
  const message = `seed ${seed}\n${sql}\n${JSON.stringify(tables)}`;
  expect(linesOf(rows, fields).sort(), message).toEqual(linesOf(expected, fields).sort());
  expect(linesOf(rows, sortedBy), message).toEqual(linesOf(expected, sortedBy));
  expect(
    rows.flatMap(Object.keys).filter((field) => !fields.includes(field)),
    message,
  ).toEqual([]);
}

/**
 * A field counts as misspelled if no row that reaches a step has it, which a filter can bring about if rows lack fields. About one
 * query in 300 is refused for that reason. It must then give the right answer with `null` in those places.
 */
async function unlessTooSparse(tables: Tables, check: (tables: Tables) => Promise<void>): Promise<void> {
  try {
    await check(tables);
  } catch (error) {
    if (!(error instanceof FanfoldError && error.message.includes("the rows have no field"))) throw error;
    const filled = Object.entries(schemas).map(([name, schema]) => {
      const nulls = Object.fromEntries(Object.keys(schema).map((field) => [field, null]));
      return [name, tables[name as keyof Tables].map((row) => ({ ...nulls, ...row }))];
    });
    await check(Object.fromEntries(filled));
  }
}

async function rowsOf(run: JobRun<AnyPipeline>, output: string): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const row of run.output(output)) rows.push(row as Row);
  return rows;
}

const copyOptions = {
  parquet: "(FORMAT parquet)",
  csv: "(FORMAT csv, NULLSTR 'NA', FORCE_QUOTE *)",
  json: "(FORMAT json)",
};
type Format = keyof typeof copyOptions;

/** The undeclared tables are stored nested, among values that nothing reads. */
function storedQuery(name: string, isNested: boolean): string {
  if (name === "e") return `SELECT (4 * u)::BIGINT * ${idUnit} AS u, m::DECIMAL(9, 2) AS m, s FROM e`;
  const [first, second, third] = Object.keys(schemas[name as keyof Tables]);
  const deep = `CASE WHEN ${third} IS NOT NULL THEN { unread: [1, 2], ${third}: ${third} } END`;
  return `SELECT ${isNested ? `${first}, { note: 'ж', ${second}: ${second}, deep: ${deep} } AS outer` : "*"} FROM ${name}`;
}

function flattened(name: string, rows: Rows): Rows {
  const [first, second, third] = Object.keys(schemas[name as keyof Tables]);
  const fields = `${first}: row.${first}, ${second}: row.outer.${second}, ${third}: row.outer.deep?.${third}`;
  return rows.map(new Function("row", `return { ${fields} }`));
}

function inputsOf(format: Format, undeclared: readonly string[]) {
  const declared: Record<string, unknown> = { id: "bigint?", decimal: optional(decimal(9, 2)) };
  const readers = Object.entries(schemas).map(([name, schema]) => {
    const fields = Object.fromEntries(
      Object.entries(schema).map(([field, type]) => [field, declared[type] ?? `${type}?`]),
    ) as never;
    if (format === "csv") return [name, csv({ fields, nulls: ["NA"] })] as const;
    const reader = (format === "json" ? jsonLines : parquet) as typeof parquet;
    return [name, undeclared.includes(name) ? reader() : reader({ fields })] as const;
  });
  return Object.fromEntries(readers);
}

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(!hasPython(["duckdb"], "random pipelines on tables"))("a random pipeline on tables", () => {
  let cluster: LocalCluster;
  let dir: string;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-tables-"));
    cluster = await LocalCluster.start({ workers: 2, reuseProcesses: true });
  });
  afterAll(async () => {
    await cluster?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  it.each(chosenSeeds)(
    "does so from columns, whatever the rules, the sizes that they go by, the memory and the code, with seed %i",
    async (n) => {
      const seed = 2_000_000 + n;
      const draws = new Draws(n);
      const format = draws.pick(["parquet", "parquet", "csv", "json"] as const);
      const undeclared = format !== "csv" && draws.oneIn(2) ? ["c", "d"] : [];
      const nested = undeclared.filter(() => !draws.oneIn(3));
      // In CSV, an empty text is a missing one.
      const text = JSON.stringify(randomTables(Math.floor(n / 4)));
      const tables: Tables = JSON.parse(format === "csv" ? text.replaceAll('""', '"0"') : text);
      const files = Object.keys(tables).map((name) => join(dir, `${name}.${format}`));
      const copies = Object.keys(tables).map(
        (name, index) =>
          `COPY (${storedQuery(name, nested.includes(name))}) TO '${files[index]}' ${copyOptions[format]};`,
      );
      await askDuckDb({ schemas, tables, sql: copies.join("") });
      const rarity = draws.pick([3, 10, 30]);
      vi.stubEnv("FANFOLD_OFF", switches.filter(() => draws.oneIn(rarity)).join());
      const query = definePipeline({
        name: "query",
        inputs: inputsOf(format, undeclared),
        plan(inputs) {
          const flat = nested.map((name) => [name, flattened(name, inputs[name] as never)]);
          return { answer: randomQuery(seed, { ...inputs, ...Object.fromEntries(flat) }).rows as never };
        },
      });
      const options = {
        sourceBytes: files.map(() => 2 ** draws.pick([10, 21, 26, 30])),
        bytesMax: draws.oneIn(4) ? { sideValue: 100 } : undefined,
      };
      const { outputs } = await runOnFiles(query as AnyPipeline, files, dir, options);
      await expectAnswer(seed, tables, outputs["answer"] as Row[]);
    },
  );

  it.each(chosenSeeds)("gives DuckDB's rows, with seed %i", (seed) =>
    unlessTooSparse(randomTables(Math.floor(seed / 4)), async (tables) => {
      const { outputs } = await testJob(pipeline as AnyPipeline, {
        records: tables,
        params: { seeds: `${seed}` },
      });
      await expectAnswer(seed, tables, outputs[`seed${seed}`]!);
    }),
  );

  it.each(chosenSeeds.filter((_, index) => index % 50 === 0))(
    "does so beside others, from several files and partitions, in batch %i",
    (batch) =>
      unlessTooSparse(randomTables(batch), async (tables) => {
        const beside = range(1_000_000 + batch, 8);
        const filesOf = (name: string, rows: Row[]): string[] =>
          range(0, 2).map((part) => {
            const path = join(dir, `${batch}-${name}-${part}.jsonl`);
            writeFileSync(
              path,
              rows
                .filter((_, n) => n % 2 === part)
                .map((row) => `${JSON.stringify(row)}\n`)
                .join(""),
            );
            return path;
          });
        const run = await runJob<AnyPipeline>(new URL("jobs/random-queries.ts", import.meta.url), {
          cluster,
          inputs: Object.fromEntries(
            Object.entries(tables).map(([name, rows]) => [name, filesOf(name, rows)]),
          ),
          params: { seeds: beside.join() },
          reducers: 3,
          splitBytes: 200,
        });
        for (const seed of beside) await expectAnswer(seed, tables, await rowsOf(run, `seed${seed}`));
        run.close();
      }),
  );
});
