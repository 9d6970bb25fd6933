/** The 15 questions of db-benchmark (github.com/duckdblabs/db-benchmark), from Parquet to Parquet. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { repositoryRoot } from "./contender.js";
import type { BenchOptions } from "./options.js";
import { hasModule, pythonOf, type QuerySuite, queryNames, runSuite } from "./query-suite.js";

/** Printed by `peers/parquet_digest.py`. Results have up to 10 million rows, so they are not kept. */
export interface Digest {
  readonly exact: string;
  readonly sums: readonly number[];
}

const jobs = join(repositoryRoot, "bench/speed/jobs/h2o");

export async function h2o(options: BenchOptions, onRun: (text: string) => void): Promise<number> {
  const python = pythonOf(options);
  if (!hasModule(python, "duckdb"))
    throw new Error(
      "h2o generates its data and compares answers with DuckDB: pip install duckdb, and name that Python by FANFOLD_PYTHON",
    );
  const data = dataOf(options, python, onRun);
  const folder = mkdtempSync(join(tmpdir(), "fanfold-h2o-"));
  const digester = join(repositoryRoot, "bench/speed/peers/parquet_digest.py");
  const suite: QuerySuite<Digest> = {
    queries: queryNames(15),
    sqlFile: join(jobs, "queries.sql"),
    folder,
    data,
    tables: ["grouped", "x", "small", "medium", "big"],
    format: "parquet",
    resultFormat: "parquet",
    answerIn: (path) => JSON.parse(execFileSync(python, [digester, path], { encoding: "utf8" })) as Digest,
    isSame,
  };
  try {
    cpSync(jobs, folder, { recursive: true });
    return await runSuite(suite, options, onRun);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function dataOf({ dir, rows, seed }: BenchOptions, python: string, onRun: (text: string) => void): string {
  const data = resolve(dir, `h2o-${rows}-${seed}`);
  if (existsSync(data)) return data;
  onRun(`generating ${data}`);
  mkdirSync(`${data}.new`, { recursive: true });
  execFileSync(python, [
    join(repositoryRoot, "bench/speed/data/h2o_tables.py"),
    `${rows}`,
    `${seed}`,
    `${data}.new`,
  ]);
  renameSync(`${data}.new`, data);
  return data;
}

/** The tolerance allows for rounding, and is far below the share of one row among 100 million. */
export function isSame(answer: Digest, expected: Digest): boolean {
  return (
    answer.exact === expected.exact &&
    expected.sums.every((sum, n) => Math.abs(answer.sums[n]! - sum) <= 1e-11 * Math.abs(sum))
  );
}
