/** Runs the works of other benchmarks as whole commands, with one optimization switched off. */
import { cpSync, existsSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { algorithmJob } from "./algorithms.js";
import { commandIn, jobFile, repositoryRoot } from "./contender.js";
import { type DataKind, dataFile } from "./data/data-file.js";
import { everydayProject } from "./everyday.js";
import type { BenchOptions } from "./options.js";
import { suiteData } from "./parquet-suites.js";
import { pythonOf, statementOf } from "./query-suite.js";
import { runCommand } from "./run-command.js";
import { tpchData, tpchTables } from "./tpch.js";

type Suite = "h2o" | "clicks" | "stored" | "tpch" | "etl" | "algorithms" | "everyday" | "warm";

/**
 * A suite is followed by one of its works, `own` by a work of `jobs/switch-works.ts`, `warm` by a small chain that a script repeats,
 * and a kind of data by a job that reads it.
 */
export type Work = `${Suite | "own" | DataKind} ${string}`;

export interface Run {
  readonly wallSeconds: number;
  readonly cpuSeconds: number;
  /** The rows that a job wrote. A script does not report them. */
  readonly records?: number;
}

const bytesDefault = 256 * 1024 * 1024;

/** Prepares a work. Returns the function that runs it with a value of `FANFOLD_OFF`, and throws if it fails. */
export function trialOf(
  work: Work,
  options: BenchOptions,
  onRun: (text: string) => void,
): (off: string) => Promise<Run> {
  const [kind, name] = work.split(" ") as [string, string];
  if (kind === "everyday" || kind === "warm") {
    const { dir } = everydayProject(options, onRun);
    return (off) => run(kind === "warm" ? ["costs.mjs", kind, name] : ["run.mjs", "fanfold", name], dir, off);
  }
  const { dir, words } =
    kind === "algorithms"
      ? algorithmJob(name, options)
      : kind === "etl"
        ? etlJob(name, options, onRun)
        : { dir: options.dir, words: wordsOf(work, options, onRun) };
  return (off) => runJob([...words, `--workers=${options.workers}`], dir, off);
}

function etlJob(
  name: string,
  options: BenchOptions,
  onRun: (text: string) => void,
): ReturnType<typeof algorithmJob> {
  const data = suiteData("etl", options, onRun);
  const dir = `${data}-jobs`;
  cpSync(join(repositoryRoot, "bench/speed/jobs/etl"), dir, { recursive: true });
  if (!existsSync(join(dir, "data"))) symlinkSync(data, join(dir, "data"));
  return { dir, words: [`${name}.ts`] };
}

/** Returns the job file and the inputs of a work, as arguments of `fanfold run`. */
function wordsOf(work: Work, options: BenchOptions, onRun: (text: string) => void): readonly string[] {
  const [kind, name] = work.split(" ") as [string, string];
  const inputs = (data: string, tables: readonly string[]): readonly string[] =>
    tables.map((table) => `--input=${table}=${join(data, `${table}.parquet`)}`);
  const query = (folder: string, data: string, tables: readonly string[]): readonly string[] => {
    const words = statementOf(join(folder, "queries.sql"), name).split(/\W+/);
    return [
      join(folder, `${name}.ts`),
      ...inputs(
        data,
        tables.filter((table) => words.includes(table)),
      ),
    ];
  };
  const tpch = (): string => tpchData(options, "parquet", pythonOf(options));
  if (kind === "clicks")
    return query(join(repositoryRoot, "bench/speed/jobs/clicks"), suiteData(kind, options, onRun), ["hits"]);
  if (kind === "stored")
    return query(join(repositoryRoot, "bench/speed/jobs/events"), suiteData("events", options, onRun), [
      kind,
    ]);
  if (kind === "tpch") return query(join(repositoryRoot, "examples/tpch"), tpch(), tpchTables);
  if (kind !== "h2o" && kind !== "own") {
    const { dir, seed, size: bytes = bytesDefault } = options;
    return [jobFile(name), dataFile({ kind: kind as DataKind, bytes, seed, dir }).path];
  }
  const data = suiteData("h2o", options, onRun);
  if (kind === "own")
    return [
      jobFile("switch-works"),
      ...inputs(data, ["grouped", "x"]),
      ...inputs(tpch(), ["lineitem"]),
      `--set=work=${name}`,
    ];
  return query(join(repositoryRoot, "bench/speed/jobs/h2o"), data, [
    "grouped",
    "x",
    "small",
    "medium",
    "big",
  ]);
}

async function runJob(words: readonly string[], dir: string, off: string): Promise<Run> {
  const out = resolve(dir, "switches-out");
  try {
    const times = await run([commandIn(repositoryRoot), "run", ...words, "--out", out, "--quiet"], dir, off);
    const { files } = JSON.parse(readFileSync(join(out, "_SUCCESS"), "utf8")) as {
      readonly files: readonly { readonly records: number }[];
    };
    return { ...times, records: files.reduce((total, file) => total + file.records, 0) };
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

async function run(words: readonly string[], dir: string, off: string): Promise<Run> {
  const ended = await runCommand([process.execPath, ...words], dir, { variables: { FANFOLD_OFF: off } });
  if (ended.exitCode !== 0) throw new Error(ended.complaint);
  return { wallSeconds: ended.wallSeconds, cpuSeconds: ended.use?.cpuSeconds ?? Number.NaN };
}
