/** `pnpm bench large`: whole commands on more data than their memory holds, with their temporary disk. */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { type BenchOptions, chosen } from "../options.js";
import { type Digest, isSame } from "../parquet-suites.js";
import { hasModule, pythonOf, statementOf } from "../query-suite.js";
import { runCommand } from "../run-command.js";
import { DiskMeter } from "./disk-meter.js";
import { type LargeContender, largeContenders, sqlEngine, sqlFile } from "./large-contenders.js";
import { digestIn, type LargeData, type LargeWork, largeData, largeWorks } from "./large-data.js";
import { growthReport, type LargeResult, type LargeRun, sizeReport } from "./large-report.js";

interface Setup {
  readonly data: LargeData;
  readonly options: BenchOptions;
  progress(text: string): void;
}

interface Outcome {
  readonly figures: Omit<LargeRun, "verdict">;
  /** Undefined if the command failed, or its output cannot be read. */
  readonly answer: Digest | undefined;
}

const bytesDefault = 10 * 1024 ** 3;

/** Prints the tables of each size when it is done. Returns 1 if an answer of this checkout is missing or wrong. */
export async function measureLarge(options: BenchOptions, progress: (text: string) => void): Promise<number> {
  if (!hasModule(pythonOf(options), "duckdb"))
    throw new Error(
      "large generates its data and compares answers with DuckDB: pip install duckdb, and name that Python by FANFOLD_PYTHON",
    );
  const works = chosen(largeWorks, options.queries);
  const contenders = largeContenders(options, progress);
  const sizes = new Set(options.sizes.length === 0 ? [bytesDefault] : options.sizes);
  const results: LargeResult[] = [];
  for (const size of sizes) {
    const setup = { data: largeData(size, options, progress), options, progress };
    for (const work of works) {
      const csvBytes = work.tables.reduce((sum, table) => sum + setup.data.csvBytes[table], 0);
      for (const [{ name }, runs] of await measureWork(work, contenders, setup))
        results.push({ size, work: work.name, contender: name, csvBytes, runs });
    }
    if (!options.isJson) console.log(`${sizeReport(results.filter((result) => result.size === size))}\n`);
  }
  if (options.isJson) console.log(JSON.stringify(results, undefined, 2));
  else if (sizes.size > 1) console.log(growthReport(results));
  const own = results.filter(({ contender }) => contender.startsWith("fanfold")).flatMap(({ runs }) => runs);
  return own.every(({ verdict }) => verdict === "right") ? 0 : 1;
}

async function measureWork(
  work: LargeWork,
  contenders: readonly LargeContender[],
  setup: Setup,
): Promise<Map<LargeContender, LargeRun[]>> {
  const expected = await expectedAnswer(work, setup);
  const runs = new Map(contenders.map((contender): [LargeContender, LargeRun[]] => [contender, []]));
  for (let repeat = 0; repeat < setup.options.repeats; repeat += 1)
    for (const contender of repeat % 2 === 0 ? contenders : contenders.toReversed()) {
      const { figures, answer } = await runOnce(work, contender, setup);
      const verdict = answer === undefined ? "failed" : isSame(answer, expected) ? "right" : "WRONG";
      const times = `${figures.seconds.toFixed(1)} s, ${figures.cpuSeconds.toFixed(1)} s of CPU`;
      setup.progress(`${work.name}, ${contender.name}: ${times}, ${verdict}`);
      runs.get(contender)!.push({ ...figures, verdict });
    }
  return runs;
}

/** Returns DuckDB's answer. It is kept with the data, under a name that changes with the statement. */
async function expectedAnswer(work: LargeWork, setup: Setup): Promise<Digest> {
  const version = createHash("sha256").update(statementOf(sqlFile, work.query)).digest("hex").slice(0, 8);
  const file = join(setup.data.folder, "meta", `${work.name}-${version}.json`);
  if (existsSync(file)) return JSON.parse(readFileSync(file, "utf8"));
  setup.progress(`${work.name}: computing the expected answer`);
  // The contender's limit is tight enough that DuckDB may fail under it.
  const { answer } = await runOnce(work, sqlEngine("DuckDB", "4GB", setup.options), setup);
  if (answer === undefined) throw new Error(`DuckDB could not compute the expected answer of ${work.name}`);
  writeFileSync(file, JSON.stringify(answer));
  return answer;
}

async function runOnce(
  work: LargeWork,
  contender: LargeContender,
  { data, options, progress }: Setup,
): Promise<Outcome> {
  // Beside the data, because the system's temporary folder may be in memory.
  const project = realpathSync(mkdtempSync(join(dirname(data.folder), "large-run-")));
  try {
    const [temp, out] = [join(project, "temp"), join(project, "out")];
    for (const folder of [temp, out]) mkdirSync(folder);
    symlinkSync(data.folder, join(project, "data"));
    contender.prepare?.(project);
    const disk = new DiskMeter(temp, out);
    const { wallSeconds, use, exitCode, complaint } = await runCommand(
      contender.command(work, data),
      project,
      {
        variables: { ...contender.variables, TMPDIR: temp },
        onSample: (pids) => disk.sample(pids),
      },
    );
    if (exitCode !== 0) progress(`${work.name}, ${contender.name}: exit code ${exitCode}\n${complaint}`);
    const [seconds = wallSeconds, cpuSeconds = use?.cpuSeconds ?? Number.NaN] =
      (exitCode === 0 ? contender.secondsIn?.(project, work) : undefined) ?? [];
    const figures = {
      seconds,
      cpuSeconds,
      processBytes: (contender.hasExecutors ? use?.childBytesPeak : use?.ownBytesPeak) ?? Number.NaN,
      memoryBytes: use?.memoryBytesPeak ?? Number.NaN,
      tempBytes: disk.finish(),
    };
    return { figures, answer: exitCode === 0 ? digestIn(out, work, pythonOf(options)) : undefined };
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}
