/** Times a suite of queries with Fanfold and with SQL engines, and compares their answers. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, parse, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { commandIn, repositoryRoot } from "./contender.js";
import { type BenchOptions, isChosen } from "./options.js";
import { otherCheckout, type QueryRun, type SuiteRuns, suiteReport } from "./query-report.js";
import { runCommand } from "./run-command.js";

export interface QuerySuite<Answer> {
  /** Names such as `q07`, which is the seventh statement in `sqlFile`. */
  readonly queries: readonly string[];
  /** Without it, no SQL engine runs, and every query reads all tables. */
  readonly sqlFile: string | undefined;
  /** A script of `plain` that runs some of the queries on the first table. */
  readonly plain?: { readonly script: string; readonly queries: number } | undefined;
  /** Has a pipeline for each query, with the output `answer`. It is outside all checkouts, so that each command bundles its own library. */
  readonly folder: string;
  /** Has a file for each of `tables`, as Parquet, CSV or JSON lines. */
  readonly data: string;
  /** Empty if the queries are chains, which name their own files and have one output. */
  readonly tables: readonly string[];
  /** The engines that understand the SQL. Default: all. */
  readonly peers?: readonly string[] | undefined;
  readonly resultFormat: "parquet" | "jsonl";
  /** Reads a result from a file, or from a folder of part files. */
  answerIn(path: string, query: string): Answer;
  isSame(answer: Answer, expected: Answer): boolean;
}

interface Engine<Answer> {
  readonly name: string;
  /** It runs all queries in one process, whose start does not count. */
  readonly hasSession: boolean;
  run(queries: readonly string[]): Promise<readonly QueryRun<Answer>[]>;
}

export function pythonOf({ dir }: BenchOptions): string {
  return process.env["FANFOLD_PYTHON"] ?? join(dir, "peers/python/bin/python3");
}

export function hasModule(python: string, module: string): boolean {
  return spawnSync(python, ["-c", `import ${module}`]).status === 0;
}

/** Returns `q01` and so on. */
export function queryNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, n) => `q${String(n + 1).padStart(2, "0")}`);
}

export function statementOf(sqlFile: string, query: string): string {
  return readFileSync(sqlFile, "utf8").split(";\n")[Number(query.slice(1)) - 1]!;
}

/** Prints the tables. Returns 1 if one of Fanfold's answers is missing or wrong. */
export async function runSuite<Answer>(
  suite: QuerySuite<Answer>,
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<number> {
  const queries = suite.queries.filter((query) => isChosen(query, options.queries));
  if (queries.length === 0) throw new Error(`--query must be one of ${suite.queries.join(", ")}`);
  const engines = enginesOf(suite, options, onRun);
  const runs = engines.map(() => queries.map((): QueryRun<Answer>[] => []));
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
  const all: SuiteRuns<Answer> = { queries, engines: engines.map(({ name }) => name), runs };
  const { text, isRight } = suiteReport(all, suite.isSame);
  console.log(text);
  return isRight ? 0 : 1;
}

function enginesOf<Answer>(
  suite: QuerySuite<Answer>,
  options: BenchOptions,
  onRun: (text: string) => void,
): readonly Engine<Answer>[] {
  const { checkout, only } = options;
  const others = checkout === undefined ? [] : [fanfold(otherCheckout, resolve(checkout), suite, options)];
  const peers = Object.entries({ DuckDB: "duckdb", Polars: "polars", Spark: "pyspark" }).filter(
    ([name, module]) => {
      if (!isChosen(name, only) || suite.sqlFile === undefined || suite.peers?.includes(name) === false)
        return false;
      const isThere = hasModule(pythonOf(options), module);
      if (!isThere) onRun(`left out: ${name} (pip install ${module})`);
      return isThere;
    },
  );
  return [
    fanfold("Fanfold", repositoryRoot, suite, options),
    ...others,
    ...(only.includes(onSpark) ? [fanfoldOnSpark(suite, options)] : []),
    ...peers.map(([name]) => peer(name, suite, options)),
    ...(suite.plain !== undefined && isChosen(plainName, only) ? [plainScript(suite, suite.plain)] : []),
  ];
}

function fanfold<Answer>(
  name: string,
  checkout: string,
  suite: QuerySuite<Answer>,
  options: BenchOptions,
  { before = [], where = [`--workers=${options.workers}`] }: { before?: string[]; where?: string[] } = {},
): Engine<Answer> {
  const { folder, data } = suite;
  const fileOf = (table: string): string => readdirSync(data).find((file) => parse(file).name === table)!;
  const run = async (query: string): Promise<QueryRun<Answer>> => {
    const [file, out] = [join(folder, `${query}.ts`), join(folder, "out")];
    const inputs = suite.tables
      .filter(
        (table) =>
          suite.sqlFile === undefined || new RegExp(`\\b${table}\\b`).test(statementOf(suite.sqlFile, query)),
      )
      .map((table) => `--input=${table}=${join(data, fileOf(table))}`);
    const memory = options.memory === undefined ? [] : ["--memory", options.memory];
    const words = ["run", file, ...inputs, "--out", out, ...memory, "--quiet", ...where];
    const { wallSeconds, use, exitCode, complaint } = await runCommand(
      [...before, process.execPath, commandIn(checkout), ...words] as [string, ...string[]],
      folder,
    );
    if (complaint !== "") console.error(complaint);
    const answer =
      exitCode === 0
        ? suite.answerIn(suite.tables.length === 0 ? out : join(out, "answer"), query)
        : undefined;
    rmSync(out, { recursive: true, force: true });
    return { seconds: wallSeconds, cpuSeconds: use?.cpuSeconds, use, answer };
  };
  return { name, hasSession: false, run: async ([query]) => [await run(query!)] };
}

/** It takes long, so it runs only if `--only` has exactly this name. */
const onSpark = "Fanfold on Spark";

/** Leaves out the start of Java, which is the cost of a job with one row. */
function fanfoldOnSpark<Answer>(suite: QuerySuite<Answer>, options: BenchOptions): Engine<Answer> {
  const { workers } = options;
  const conf = ["ui.enabled=false", "driver.host=127.0.0.1"].map((setting) => `--conf=spark.${setting}`);
  const how = {
    before: ["env", "SPARK_LOCAL_IP=127.0.0.1", `PATH=${dirname(pythonOf(options))}:${process.env["PATH"]}`],
    // Fanfold's own workers have two partitions for each slot.
    where: [`--reducers=${2 * workers}`, "--runner=spark", "--", `--master=local[${workers}]`, ...conf],
  };
  const { run } = fanfold(onSpark, repositoryRoot, suite, options, how);
  const empty = fanfold(
    onSpark,
    repositoryRoot,
    { ...suite, tables: [], answerIn: () => 0, isSame: () => true },
    options,
    how,
  );
  let start: Promise<readonly QueryRun<number>[]> | undefined;
  return {
    name: onSpark,
    hasSession: false,
    async run(queries) {
      writeFileSync(
        join(suite.folder, "start.ts"),
        'import { from } from "fanfold";\nexport default from([{ n: 1 }]);\n',
      );
      start ??= empty.run(["start"]);
      const [{ seconds, cpuSeconds = 0 }] = (await start) as [QueryRun<number>];
      return (await run(queries)).map((each) => ({
        ...each,
        seconds: each.seconds - seconds,
        cpuSeconds: each.cpuSeconds && each.cpuSeconds - cpuSeconds,
      }));
    },
  };
}

const plainName = "plain Node";

function plainScript<Answer>(
  { folder, data, tables, answerIn }: QuerySuite<Answer>,
  { script, queries }: NonNullable<QuerySuite<Answer>["plain"]>,
): Engine<Answer> {
  const [input, out] = [join(data, `${tables[0]}.jsonl`), join(folder, "plain.jsonl")];
  const program = [
    process.execPath,
    "--max-old-space-size=8192",
    fileURLToPath(new URL(`plain/${script}.js`, import.meta.url)),
  ] as const;
  const run = async ([query]: readonly string[]): Promise<readonly QueryRun<Answer>[]> => {
    if (!queryNames(queries).includes(query!)) return [];
    const { wallSeconds, use, exitCode } = await runCommand([...program, query!, input, out], folder);
    return [
      {
        seconds: wallSeconds,
        cpuSeconds: use?.cpuSeconds,
        answer: exitCode === 0 ? answerIn(out, query!) : undefined,
      },
    ];
  };
  return { name: plainName, hasSession: false, run };
}

function peer<Answer>(name: string, suite: QuerySuite<Answer>, options: BenchOptions): Engine<Answer> {
  const { folder, data, sqlFile, resultFormat } = suite;
  const hasSession = name === "Spark";
  const script = join(repositoryRoot, "bench/speed/peers/sql_engines.py");
  const run = async (queries: readonly string[]): Promise<readonly QueryRun<Answer>[]> => {
    const out = join(folder, name);
    mkdirSync(out);
    const words = [name.toLowerCase(), `${options.workers}`, data, sqlFile!, out, resultFormat];
    const whole = await runCommand([pythonOf(options), script, ...words, ...queries], out);
    if (whole.exitCode !== 0) console.error(whole.complaint);
    const runs = queries.map((query) => {
      const stem = join(out, query);
      if (!existsSync(`${stem}.seconds`))
        return { seconds: Number.NaN, cpuSeconds: undefined, answer: undefined };
      const [seconds, cpuSeconds] = hasSession
        ? readFileSync(`${stem}.seconds`, "utf8").split(" ").map(Number)
        : [whole.wallSeconds, whole.use?.cpuSeconds];
      return { seconds: seconds!, cpuSeconds, answer: suite.answerIn(`${stem}.${resultFormat}`, query) };
    });
    rmSync(out, { recursive: true });
    return runs;
  };
  return { name, hasSession, run };
}
