/** One way of doing a piece of work: a command that reads the input and writes the answer to a path of its own. */
import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { AnswerLayout } from "./answer.js";

export type Command = readonly [string, ...string[]];

export interface Contender {
  readonly name: string;
  /** Executables that it cannot do without. */
  readonly needs: readonly string[];
  /** What else is missing, and how to get it; undefined when nothing is. */
  readonly lacks?: () => string | undefined;
  readonly layout: AnswerLayout;
  /** @param other of work that reads a second file */
  command(input: string, output: string, other?: string): Command;
}

export interface FanfoldOptions {
  readonly workers: number;
  /** As `--memory` takes it. */
  readonly memory: string | undefined;
  /** Default: that of this checkout. */
  readonly command?: string;
}

/** Everything is run from the compiled `bench/dist/speed`. */
export const repositoryRoot: string = fileURLToPath(new URL("../../../", import.meta.url));

export function commandIn(checkout: string): string {
  return join(checkout, "packages/cli/bin/fanfold.js");
}

/** Where a job of the benchmark lies, as source: `fanfold` bundles it. */
export function jobFile(job: string): string {
  return isAbsolute(job) ? job : join(repositoryRoot, "bench/speed/jobs", `${job}.ts`);
}

export function fanfold(
  name: string,
  job: string,
  options: FanfoldOptions,
  layout: AnswerLayout = "pairs",
): Contender {
  return { name, needs: [], layout, command: (input, output) => runOf(job, [input], output, options) };
}

/** A pipeline with inputs of these names; `settings` are its parameters, as `name=value`. */
export function pipeline(
  name: string,
  job: string,
  options: FanfoldOptions,
  inputs: readonly [string, string?],
  settings: readonly string[] = [],
): Contender {
  return {
    name,
    needs: [],
    layout: "pairs",
    command(input, output, other) {
      const files = inputs.flatMap((each, index) => ["--input", `${each}=${[input, other][index]}`]);
      const parameters = settings.flatMap((each) => ["--set", each]);
      return runOf(job, [...files, ...parameters], output, options);
    },
  };
}

function runOf(
  job: string,
  given: readonly string[],
  output: string,
  { memory, workers, command = commandIn(repositoryRoot) }: FanfoldOptions,
  where: readonly string[] = ["--workers", String(workers)],
): Command {
  const limit = memory === undefined ? [] : ["--memory", memory];
  const fixed = [...limit, "--json", "--quiet", ...where];
  return [process.execPath, command, "run", jobFile(job), ...given, "--out", output, ...fixed];
}

/** The same job's record path in as many processes as there are workers: no coordinator, no sockets, no heartbeats. */
export function recordPath(
  job: string,
  { workers }: FanfoldOptions,
  layout: AnswerLayout = "pairs",
  name = "record path alone",
): Contender {
  const script = fileURLToPath(new URL("./record-path-main.js", import.meta.url));
  return {
    name,
    needs: [],
    layout,
    command: (input, output) => [process.execPath, script, job, input, output, String(workers)],
  };
}

/** A plain single-process program of `plain/`. */
export function plainNode(
  program: string,
  layout: AnswerLayout = "pairs",
  settings: readonly string[] = [],
): Contender {
  const script = fileURLToPath(new URL(`./plain/${program}.js`, import.meta.url));
  return {
    name: "plain Node, 1 process",
    needs: [],
    layout,
    // Programs that hold their input need more than Node's usual heap.
    command: (input, output, other) => [
      ...([process.execPath, "--max-old-space-size=8192", script, input, output] as const),
      ...(other === undefined ? settings : [other, ...settings]),
    ],
  };
}

/** A shell command line, which finds input and output in `$1` and `$2`. */
export function shell(
  name: string,
  needs: readonly string[],
  script: string,
  layout: AnswerLayout = "pairs",
): Contender {
  return {
    name,
    needs: ["sh", ...needs],
    layout,
    command: (input, output) => ["sh", "-c", script, "sh", input, output],
  };
}

/** Where DuckDB's package is, if it is anywhere. */
export const peersFolder: string = join(repositoryRoot, ".fanfold/bench/peers");

/** SQL for a work, by DuckDB with two threads. */
export function duckDb(work: string, options: FanfoldOptions, layout: AnswerLayout = "pairs"): Contender {
  const script = fileURLToPath(new URL("./peers/duckdb.js", import.meta.url));
  const isHere = existsSync(join(repositoryRoot, "node_modules/@duckdb/node-api"));
  const folder = isHere ? [] : [`FANFOLD_BENCH_PEERS=${peersFolder}`];
  return {
    name: "DuckDB SQL, 2 threads",
    needs: ["env"],
    lacks: () =>
      isHere || existsSync(join(peersFolder, "node_modules/@duckdb/node-api"))
        ? undefined
        : `@duckdb/node-api (npm install --prefix ${peersFolder} @duckdb/node-api)`,
    layout,
    command: (input, output, other = "") => [
      ...(["env", ...folder, process.execPath, script, work, input, output] as const),
      ...[options.memory ?? "", other],
    ],
  };
}

/** Somebody's solution of the One Billion Row Challenge. It prints `{name=least/mean/greatest, …}`, which becomes lines here. */
export function challengeSolution(): Contender {
  const program = join(peersFolder, "1brc.cjs");
  const script = `"$1" "$2" "$3" | tr -d '{}' | tr ',=/' '\\n\\t\\t' | sed 's/^ //' > "$4"`;
  return {
    name: "1BRC solution in Node",
    needs: ["sh", "tr", "sed"],
    lacks: () =>
      existsSync(program) ? undefined : `a solution of the One Billion Row Challenge as ${program}`,
    layout: "pairs",
    command: (input, output) => ["sh", "-c", script, "sh", process.execPath, program, input, output],
  };
}

/** Debian's own Python, which its packages are for, comes before any other of the system. */
const pythons: readonly string[] = [
  ...(process.env["FANFOLD_PYTHON"] === undefined ? [] : [process.env["FANFOLD_PYTHON"]]),
  join(peersFolder, "python/bin/python"),
  "/usr/bin/python3",
  "python3",
];
const pythonsByModule = new Map<string, string | undefined>();

/** Returns the first Python that has the module. It does not import it, because Daft would then send telemetry. */
function pythonWith(module: string): string | undefined {
  const probe = `import importlib.util, sys; sys.exit(importlib.util.find_spec("${module}") is None)`;
  if (!pythonsByModule.has(module))
    pythonsByModule.set(
      module,
      pythons.find((name) => spawnSync(name, ["-c", probe]).status === 0),
    );
  return pythonsByModule.get(module);
}

/** The log parser as a Python function, in one process per worker. */
export function logParser(engine: "PySpark" | "Dask" | "Daft", { workers }: FanfoldOptions): Contender {
  const script = join(repositoryRoot, "bench/speed/peers/parse_logs.py");
  const module = engine.toLowerCase();
  return {
    name: `${engine}, ${workers} processes`,
    needs: engine === "PySpark" ? ["java"] : [],
    lacks: () => (pythonWith(module) === undefined ? `${engine} (pip install ${module})` : undefined),
    layout: "pairs",
    command: (input, output) => [
      pythonWith(module) ?? "python3",
      script,
      input,
      output,
      module,
      String(workers),
    ],
  };
}

export function daskBag(work: string): Contender {
  const script = join(repositoryRoot, "bench/speed/peers/dask_bag.py");
  const python = pythonWith("dask");
  return {
    name: "Dask bag, 2 processes",
    needs: [],
    lacks: () => (python === undefined ? "Dask (Debian: python3-dask python3-distributed)" : undefined),
    layout: "pairs",
    command: (input, output) => [python ?? "python3", script, work, input, output],
  };
}

function lackOfSpark(): string | undefined {
  const venv = `python3 -m venv ${peersFolder}/python && ${peersFolder}/python/bin/pip install pyspark`;
  return pythonWith("pyspark") === undefined ? `PySpark (${venv})` : undefined;
}

/** Spark in local mode, two threads. */
export function spark(program: string, settings: readonly string[], name = "Spark, local[2]"): Contender {
  const script = join(repositoryRoot, `bench/speed/peers/${program}.py`);
  return {
    name,
    needs: ["java"],
    lacks: lackOfSpark,
    layout: "pairs",
    command: (input, output) => [pythonWith("pyspark") ?? "python3", script, input, output, ...settings],
  };
}

/** A job of Fanfold's on the same Spark. */
export function fanfoldOnSpark(name: string, job: string, options: FanfoldOptions): Contender {
  const settings = ["ui.enabled=false", "driver.host=127.0.0.1", "driver.bindAddress=127.0.0.1"];
  const conf = settings.flatMap((setting) => ["--conf", `spark.${setting}`]);
  const engine = ["--runner", "spark", "--", "--master", "local[2]", ...conf];
  const where = ["--reducers", "2", ...engine];
  // spark-submit is beside the Python of a virtual environment.
  const path = `PATH=${[dirname(pythonWith("pyspark") ?? ""), process.env["PATH"] ?? ""].filter((part) => part !== ".").join(delimiter)}`;
  return {
    name,
    needs: ["java", "env"],
    lacks: lackOfSpark,
    layout: "pairs",
    command: (input, output) => ["env", path, ...runOf(job, [input], output, options, where)],
  };
}

/** Which of the executables that a contender needs are not on the PATH. */
export function missingTools(contender: Contender): string[] {
  const lack = contender.lacks?.();
  return [...contender.needs.filter((tool) => !isOnPath(tool)), ...(lack === undefined ? [] : [lack])];
}

function isOnPath(tool: string): boolean {
  return (process.env["PATH"] ?? "").split(delimiter).some((dir) => {
    try {
      accessSync(join(dir, tool), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}
