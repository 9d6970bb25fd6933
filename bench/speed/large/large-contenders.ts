/** The contenders of `pnpm bench large`. Each runs in a project folder of its own, reads `data` there, and writes below `out`. */
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseSize } from "../byte-sizes.js";
import { type Command, commandIn, repositoryRoot } from "../contender.js";
import { type BenchOptions, chosen } from "../options.js";
import { hasModule, pythonOf } from "../query-suite.js";
import type { LargeData, LargeWork } from "./large-data.js";

export interface LargeContender {
  readonly name: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** Whether the work is done in child processes, so that the command's own memory is not the figure of interest. */
  readonly hasExecutors: boolean;
  prepare?(project: string): void;
  command(work: LargeWork, data: LargeData): Command;
  /** Returns the wall and CPU seconds, where they are not those of the whole command. */
  secondsIn?(project: string, work: LargeWork): readonly number[];
}

const jobs = join(repositoryRoot, "bench/speed/jobs/large");
export const sqlFile: string = join(jobs, "queries.sql");

/** @throws Error if `--only` matches nothing, or `--checkout` is not a checkout. */
export function largeContenders(options: BenchOptions, progress: (text: string) => void): LargeContender[] {
  const { checkout, only } = options;
  if (checkout !== undefined && !existsSync(commandIn(checkout)))
    throw new Error("--checkout DIR must name a built checkout of Fanfold");
  const spark: LargeContender = {
    ...sqlEngine("Spark", "2GB", options),
    hasExecutors: true,
    secondsIn: (project, { query }) =>
      readFileSync(join(project, `out/${query}.seconds`), "utf8")
        .split(" ")
        .map(Number),
  };
  const all = [
    ...buildAt(repositoryRoot, "fanfold", options),
    ...(checkout === undefined ? [] : buildAt(resolve(checkout), "checkout", options)),
    sqlEngine("DuckDB", "1GB", options),
    spark,
  ];
  return chosen(all, only).filter((contender) => {
    const isThere = contender !== spark || hasModule(pythonOf(options), "pyspark");
    if (!isThere) progress("left out: Spark (pip install pyspark)");
    return isThere;
  });
}

export function sqlEngine(name: "DuckDB" | "Spark", memory: string, options: BenchOptions): LargeContender {
  const program = [pythonOf(options), join(repositoryRoot, "bench/speed/peers/sql_engines.py")] as const;
  const engine = [name.toLowerCase(), `${options.workers}`];
  return {
    name,
    variables: { FANFOLD_BENCH_MEMORY: memory },
    hasExecutors: false,
    command: ({ query }, { folder }) => [...program, ...engine, folder, sqlFile, "out", "parquet", query],
  };
}

function buildAt(checkout: string, name: string, { memory, workers }: BenchOptions): LargeContender[] {
  const prepare = (project: string): void => {
    cpSync(jobs, project, { recursive: true });
    // Without a package of its own, "fanfold" would mean the enclosing checkout.
    writeFileSync(join(project, "package.json"), "{}");
    mkdirSync(join(project, "node_modules"));
    symlinkSync(checkout, join(project, "node_modules/fanfold"));
  };
  const limit = memory === undefined ? [] : [`${parseSize(memory)}`];
  const flags = [
    "--out=out/job",
    "--quiet",
    `--workers=${workers}`,
    ...limit.map((each) => `--memory=${each}`),
  ];
  const run = [process.execPath, commandIn(checkout), "run", "job.mjs", ...flags] as const;
  return [
    {
      name: `${name} job`,
      hasExecutors: true,
      prepare,
      command: (work, { form }) => [...run, `--set=work=${work.name}`, `--set=form=${form}`],
    },
    {
      name: `${name} script`,
      hasExecutors: false,
      prepare,
      command: (work, { form }) => [process.execPath, "script.mjs", work.name, form, ...limit],
    },
  ];
}
