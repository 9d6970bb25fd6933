/** Suites of queries whose results DuckDB compares: whole rows, the 15 questions of db-benchmark (github.com/duckdblabs/db-benchmark), windows, page views, nested events, documents, and jobs that strain the memory. */

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { repositoryRoot } from "./contender.js";
import { dataFile } from "./data/data-file.js";
import type { BenchOptions } from "./options.js";
import { hasModule, pythonOf, type QuerySuite, queryNames, runSuite } from "./query-suite.js";

/** Printed by `peers/parquet_digest.py`. Results have up to 10 million rows, so they are not kept. */
export interface Digest {
  readonly exact: string;
  readonly sums: readonly number[];
}

const suites = {
  etl: { queries: 12, rows: 1_000_000, generator: "etl_tables.py", tables: [] },
  h2o: {
    queries: 15,
    rows: 10_000_000,
    generator: "h2o_tables.py",
    tables: ["grouped", "x", "small", "medium", "big"],
  },
  windows: { queries: 2, rows: 2_000_000, generator: "window_tables.py", tables: ["trades", "quotes"] },
  clicks: { queries: 16, rows: 10_000_000, generator: "click_tables.py", tables: ["hits"] },
  events: { queries: 7, rows: 400_000, generator: "stored_events.py", tables: ["events", "stored"] },
  documents: { queries: 4, rows: 100_000, generator: undefined, tables: ["documents"] },
  bound: {
    queries: 3,
    rows: 1_000_000,
    generator: "bound_tables.py",
    tables: ["wide", "orders", "payments", "notes"],
  },
} as const;

/** The suites on JSON lines: the mean size of a line, and the number of queries that a plain script also runs. */
const onLines = { events: { bytes: 1230, queries: 5 }, documents: { bytes: 4700, queries: 4 } } as const;
const isOnLines = (name: string): name is keyof typeof onLines => name in onLines;

type SuiteName = keyof typeof suites;

export async function parquetSuite(
  name: SuiteName,
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<number> {
  const jobs = join(repositoryRoot, "bench/speed/jobs", name);
  const python = pythonOf(options);
  if (!hasModule(python, "duckdb"))
    throw new Error(
      `${name} generates its data and compares answers with DuckDB: pip install duckdb, and name that Python by FANFOLD_PYTHON`,
    );
  const data = suiteData(name, options, onRun);
  const folder = mkdtempSync(join(tmpdir(), `fanfold-${name}-`));
  const digester = join(repositoryRoot, "bench/speed/peers/parquet_digest.py");
  const suite: QuerySuite<Digest> = {
    queries: queryNames(suites[name].queries),
    sqlFile: name === "documents" ? undefined : join(jobs, "queries.sql"),
    plain: isOnLines(name) ? { script: name, queries: onLines[name].queries } : undefined,
    folder,
    data,
    tables: suites[name].tables,
    peers:
      name === "events" ? ["DuckDB"] : name === "clicks" || name === "etl" ? ["DuckDB", "Spark"] : undefined,
    resultFormat: "parquet",
    answerIn: (path) =>
      JSON.parse(
        execFileSync(python, [digester, path, ...(name === "etl" ? ["unordered"] : [])], {
          encoding: "utf8",
        }),
      ) as Digest,
    isSame,
  };
  try {
    cpSync(jobs, folder, { recursive: true });
    if (name === "etl") symlinkSync(data, join(folder, "data"));
    if (name === "documents")
      cpSync(join(repositoryRoot, "bench/speed/plain/text-functions.ts"), join(folder, "text-functions.ts"));
    return await runSuite(suite, options, onRun);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function suiteData(name: SuiteName, options: BenchOptions, onRun: (text: string) => void): string {
  const { dir, rows = suites[name].rows, seed } = options;
  const data = resolve(dir, `${name}-${rows}-${seed}`);
  if (existsSync(data)) return data;
  onRun(`generating ${data}`);
  mkdirSync(`${data}.new`, { recursive: true });
  if (isOnLines(name))
    renameSync(
      dataFile({ kind: name, bytes: rows * onLines[name].bytes, seed, dir }).path,
      `${data}.new/${name}.jsonl`,
    );
  const { generator } = suites[name];
  if (generator !== undefined)
    execFileSync(pythonOf(options), [
      join(repositoryRoot, "bench/speed/data", generator),
      ...(isOnLines(name) ? [] : [`${rows}`, `${seed}`]),
      `${data}.new`,
    ]);
  renameSync(`${data}.new`, data);
  return data;
}

/** The default tolerance allows for rounding, and is far below the share of one row among 100 million. */
export function isSame(answer: Digest, expected: Digest, tolerance = 1e-11): boolean {
  return (
    answer.exact === expected.exact &&
    expected.sums.every((sum, n) => Math.abs(answer.sums[n]! - sum) <= tolerance * Math.abs(sum))
  );
}
