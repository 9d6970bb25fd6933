/** The 22 queries of TPC-H, as the examples have them. */
import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { repositoryRoot } from "./contender.js";
import type { BenchOptions } from "./options.js";
import { pythonOf, type QuerySuite, queryNames, runSuite, statementOf } from "./query-suite.js";

type Row = Readonly<Record<string, unknown>>;

const examples = join(repositoryRoot, "examples/tpch");
const sqlFile = join(examples, "queries.sql");
export const tpchTables: readonly string[] = [
  "customer",
  "lineitem",
  "nation",
  "orders",
  "part",
  "partsupp",
  "region",
  "supplier",
];
const allQueries = queryNames(22);

export async function tpch(options: BenchOptions, onRun: (text: string) => void): Promise<number> {
  if (!["flat", "csv", "strings", "keyed"].includes(options.form))
    throw new Error("--form must be flat, csv, strings or keyed");
  const format = options.form === "csv" ? "csv" : "parquet";
  const data = tpchData(options, format, pythonOf(options));
  const folder = mkdtempSync(join(tmpdir(), "fanfold-tpch-"));
  const suite: QuerySuite<readonly Row[]> = {
    queries: allQueries,
    sqlFile,
    folder,
    data,
    tables: tpchTables,
    resultFormat: "jsonl",
    answerIn(path, query) {
      // The released steps have no limit.
      const limit =
        options.form === "keyed" ? /LIMIT (\d+)/.exec(statementOf(sqlFile, query))?.[1] : undefined;
      return rowsIn(path).slice(0, Number(limit ?? Number.POSITIVE_INFINITY));
    },
    isSame,
  };
  try {
    writeQueries(options, format, folder);
    return await runSuite(suite, options, onRun);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function tpchData({ dir, scale }: BenchOptions, format: string, python: string): string {
  const data = resolve(dir, `tpch-${scale}-${format}`);
  if (existsSync(data)) return data;
  const generator = join(dirname(python), "tpchgen-cli");
  if (!existsSync(generator))
    throw new Error(
      `${generator} is missing: pip install tpchgen-cli duckdb polars pyspark, and name that Python by FANFOLD_PYTHON`,
    );
  execFileSync(generator, [format, "--scale-factor", scale, "--output-dir", `${data}.new`], {
    stdio: "ignore",
  });
  renameSync(`${data}.new`, data);
  return data;
}

function writeQueries(options: BenchOptions, format: string, folder: string): void {
  if (options.form === "keyed")
    cpSync(join(repositoryRoot, "bench/speed/jobs/tpch-keyed"), join(folder, "keyed"), { recursive: true });
  for (const name of options.form === "keyed" ? allQueries : [...allQueries, "tables"]) {
    const text =
      options.form === "keyed"
        ? `export { ${name} as default } from "./keyed/index.js";`
        : readFileSync(join(examples, `${name}.ts`), "utf8").replaceAll("parquet", format);
    writeFileSync(join(folder, `${name}.ts`), options.form === "strings" ? withDaysAsTexts(text) : text);
  }
}

/** Texts such as `1995-03-15` compare as the days do, so they show what the `Date`s cost. */
function withDaysAsTexts(source: string): string {
  return source
    .replaceAll(': "date"', ': "string"')
    .replace(/new Date\(("[\d-]+")\)/g, "$1")
    .replace(/(row\.\w+)\.getUTCFullYear\(\)/g, "Number($1.slice(0, 4))");
}

function rowsIn(path: string): readonly Row[] {
  if (statSync(path).isDirectory()) {
    const parts = readdirSync(path).filter((part) => part.startsWith("part-"));
    return parts.sort().flatMap((part) => rowsIn(join(path, part)));
  }
  const lines = readFileSync(path, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Row);
}

/** Spark rounds a mean of decimals to six places, and a `Date` is written with its time. */
function isSame(rows: readonly Row[], expected: readonly Row[]): boolean {
  const isClose = (a: unknown, b: unknown): boolean =>
    typeof a === "number" && typeof b === "number"
      ? Math.abs(a - b) <= 1e-6 + 1e-12 * Math.abs(b)
      : String(a).replace("T00:00:00.000Z", "") === String(b).replace("T00:00:00.000Z", "");
  return (
    rows.length === expected.length &&
    expected.every((row, n) =>
      Object.keys({ ...row, ...rows[n] }).every((name) => isClose(rows[n]![name], row[name])),
    )
  );
}
