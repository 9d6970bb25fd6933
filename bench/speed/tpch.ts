/** Times the queries of TPC-H with Fanfold and with other engines, and compares their answers. */
import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { commandIn, repositoryRoot } from "./contender.js";
import { type BenchOptions, isChosen } from "./options.js";
import { type CommandRun, runCommand } from "./run-command.js";
import { spreadOf } from "./statistics.js";
import { markdownTable } from "./table.js";

type Row = Readonly<Record<string, unknown>>;

/** One run of one query; no rows if it failed. */
interface Run {
  readonly seconds: number;
  readonly use?: CommandRun["use"];
  readonly rows: readonly Row[] | undefined;
}

interface Engine {
  readonly name: string;
  /** It runs all queries in one process, whose start does not count. */
  readonly hasSession?: true;
  run(queries: readonly string[]): Promise<readonly Run[]>;
}

interface Setting {
  readonly options: BenchOptions;
  readonly format: "parquet" | "csv";
  readonly python: string;
  readonly data: string;
  /** Outside all checkouts, so that each command bundles the queries with its own library. */
  readonly folder: string;
}

const examples = join(repositoryRoot, "examples/tpch");
const statements = readFileSync(join(examples, "queries.sql"), "utf8").split(";\n");
const tables = ["customer", "lineitem", "nation", "orders", "part", "partsupp", "region", "supplier"];
const allQueries = Array.from({ length: 22 }, (_, n) => `q${String(n + 1).padStart(2, "0")}`);

/** Prints the table. Returns 1 if one of Fanfold's answers is missing or wrong. */
export async function tpch(options: BenchOptions, onRun: (text: string) => void): Promise<number> {
  if (!["flat", "csv", "keyed"].includes(options.form)) throw new Error("--form must be flat, csv or keyed");
  const format = options.form === "csv" ? "csv" : "parquet";
  const python = process.env["FANFOLD_PYTHON"] ?? join(options.dir, "peers/python/bin/python3");
  const data = dataOf(options, format, python);
  const setting = {
    options,
    format,
    python,
    data,
    folder: mkdtempSync(join(tmpdir(), "fanfold-tpch-")),
  } as const;
  const queries = allQueries.filter((query) => isChosen(query, options.queries));
  try {
    writeQueries(setting);
    const engines = enginesOf(setting, onRun);
    const runs = engines.map(() => queries.map((): Run[] => []));
    for (let repeat = 0; repeat < options.repeats; repeat += 1) {
      for (const [index, query] of queries.entries()) {
        onRun(query);
        for (const [n, engine] of engines.entries())
          if (!engine.hasSession) runs[n]![index]!.push(...(await engine.run([query])));
      }
      for (const [n, engine] of engines.entries())
        if (engine.hasSession)
          for (const [index, run] of (await engine.run(queries)).entries()) runs[n]![index]!.push(run);
    }
    return report(queries, engines, runs);
  } finally {
    rmSync(setting.folder, { recursive: true });
  }
}

function dataOf({ dir, scale }: BenchOptions, format: string, python: string): string {
  const data = join(dir, `tpch-${scale}-${format}`);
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

function writeQueries({ options, format, folder }: Setting): void {
  if (options.form === "keyed")
    cpSync(join(repositoryRoot, "bench/speed/jobs/tpch-keyed"), join(folder, "keyed"), { recursive: true });
  for (const name of options.form === "keyed" ? allQueries : [...allQueries, "tables"]) {
    const text =
      options.form === "keyed"
        ? `export { ${name} as default } from "./keyed/index.js";`
        : readFileSync(join(examples, `${name}.ts`), "utf8").replaceAll("parquet", format);
    writeFileSync(join(folder, `${name}.ts`), text);
  }
}

function enginesOf(setting: Setting, onRun: (text: string) => void): readonly Engine[] {
  const { options, python } = setting;
  const others =
    options.checkout === undefined ? [] : [fanfold("other checkout", resolve(options.checkout), setting)];
  const peers = Object.entries({ DuckDB: "duckdb", Polars: "polars", Spark: "pyspark" }).filter(
    ([name, module]) => {
      if (!isChosen(name, options.only)) return false;
      const isThere = spawnSync(python, ["-c", `import ${module}`]).status === 0;
      if (!isThere) onRun(`left out: ${name} (pip install ${module})`);
      return isThere;
    },
  );
  return [
    fanfold("Fanfold", repositoryRoot, setting),
    ...others,
    ...peers.map(([name]) => peer(name, setting)),
  ];
}

function fanfold(name: string, checkout: string, { options, format, data, folder }: Setting): Engine {
  const run = async (query: string): Promise<Run> => {
    const [file, out] = [join(folder, `${query}.ts`), join(folder, "out")];
    const inputs = tables
      .filter((table) => new RegExp(`\\b${table}\\b`).test(statements[allQueries.indexOf(query)]!))
      .map((table) => `--input=${table}=${join(data, `${table}.${format}`)}`);
    const memory = options.memory === undefined ? [] : ["--memory", options.memory];
    const words = [
      "run",
      file,
      ...inputs,
      "--out",
      out,
      "--workers",
      `${options.workers}`,
      ...memory,
      "--quiet",
    ];
    const { wallSeconds, use, exitCode, complaint } = await runCommand(
      [process.execPath, commandIn(checkout), ...words],
      folder,
    );
    if (complaint !== "") console.error(complaint);
    const answer = join(out, "answer");
    const parts = exitCode === 0 ? readdirSync(answer).filter((part) => part.startsWith("part-")) : undefined;
    const rows = parts?.sort().flatMap((part) => rowsIn(join(answer, part)));
    rmSync(out, { recursive: true, force: true });
    // The released steps have no limit.
    const limit =
      options.form === "keyed" ? /LIMIT (\d+)/.exec(statements[allQueries.indexOf(query)]!)?.[1] : undefined;
    return { seconds: wallSeconds, use, rows: limit === undefined ? rows : rows?.slice(0, Number(limit)) };
  };
  return { name, run: async ([query]) => [await run(query!)] };
}

function peer(name: string, { options, format, python, data, folder }: Setting): Engine {
  const hasSession = name === "Spark";
  const script = join(repositoryRoot, "bench/speed/peers/tpch.py");
  const run = async (queries: readonly string[]): Promise<readonly Run[]> => {
    const out = join(folder, name);
    mkdirSync(out);
    const words = [
      name.toLowerCase(),
      `${options.workers}`,
      data,
      format,
      join(examples, "queries.sql"),
      out,
      ...queries,
    ];
    const { wallSeconds } = await runCommand([python, script, ...words], out);
    const runs = queries.map((query) => {
      const stem = join(out, query);
      if (!existsSync(`${stem}.jsonl`)) return { seconds: Number.NaN, rows: undefined };
      const seconds = hasSession ? Number(readFileSync(`${stem}.seconds`, "utf8")) : wallSeconds;
      return { seconds, rows: rowsIn(`${stem}.jsonl`) };
    });
    rmSync(out, { recursive: true });
    return runs;
  };
  return { name, run, ...(hasSession && { hasSession }) };
}

function rowsIn(path: string): readonly Row[] {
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

/** @param runs by engine, query and repeat */
function report(
  queries: readonly string[],
  engines: readonly Engine[],
  runs: readonly (readonly (readonly Run[])[])[],
): number {
  const median = (of: readonly Run[], figure: (run: Run) => number | undefined): number =>
    spreadOf(of.map((run) => figure(run) ?? Number.NaN)).median;
  const judge = Math.max(
    0,
    engines.findIndex(({ name }) => name === "DuckDB"),
  );
  const isRight = (n: number, index: number): boolean =>
    runs[n]![index]!.every(
      ({ rows }) => rows !== undefined && isSame(rows, runs[judge]![index]![0]!.rows ?? []),
    );
  const seconds = runs.map((each) => each.map((of) => median(of, (run) => run.rows && run.seconds)));
  const cell = (n: number, index: number): string =>
    Number.isNaN(seconds[n]![index])
      ? "failed"
      : `${seconds[n]![index]!.toFixed(2)}${isRight(n, index) ? "" : " WRONG"}`;
  const rows = queries.map((query, index) => [
    query,
    ...engines.map((_, n) => cell(n, index)),
    median(runs[0]![index]!, ({ use }) => use?.cpuSeconds).toFixed(2),
    (median(runs[0]![index]!, ({ use }) => use?.memoryBytesPeak) / 1e6).toFixed(0),
  ]);
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const logs = (values: readonly number[]): number => sum(values.map(Math.log)) / values.length;
  const summary = (
    title: string,
    figure: (own: readonly number[]) => number,
    unit = "",
  ): readonly string[] => [
    title,
    ...seconds.map((own) => (Number.isNaN(figure(own)) ? "" : `${figure(own).toFixed(2)}${unit}`)),
    "",
    "",
  ];
  const summaries = [
    summary("sum", sum),
    summary("Fanfold's speed, by the sum", (own) => sum(own) / sum(seconds[0]!), "×"),
    summary("by the geometric mean", (own) => Math.exp(logs(own) - logs(seconds[0]!)), "×"),
  ];
  console.log(
    markdownTable(
      ["seconds", ...engines.map(({ name }) => name), "Fanfold's CPU", "peak MB"],
      [...rows, ...summaries],
    ),
  );
  return queries.every((_, index) => isRight(0, index)) ? 0 : 1;
}
