/** `pnpm bench`: see `usage`. Results go to standard output, progress to standard error. */

import { availableParallelism } from "node:os";
import { join } from "node:path";
import { againstTable, measureAgainst } from "./against.js";
import { measureAlgorithms } from "./algorithms.js";
import { parseSize } from "./byte-sizes.js";
import { measureChanges } from "./changes.js";
import type { Contender } from "./contender.js";
import { type ContestResult, runContest } from "./contest.js";
import { shareNames } from "./cpu-shares.js";
import { type DataFile, type DataRequest, dataFile } from "./data/data-file.js";
import { sortRecordBytes } from "./data/sort-records.js";
import { measureDelta } from "./delta.js";
import { measureEveryday } from "./everyday.js";
import { measureFeatures } from "./features/measure-features.js";
import { measureIceberg } from "./iceberg.js";
import { measureIncremental } from "./incremental.js";
import { measureInstants } from "./instants.js";
import { measureKafka } from "./kafka.js";
import { kernelTable, measureKernels } from "./kernels/measure-kernels.js";
import { measureLarge } from "./large/measure-large.js";
import { measureLoading } from "./loading.js";
import { measureLoop } from "./loop.js";
import { measureManyKeys } from "./many-keys.js";
import { measureShares } from "./measure-shares.js";
import { measureMemory, memoryTable } from "./memory.js";
import { type BenchOptions, isChosen, parseOptions, usage } from "./options.js";
import { parquetSuite } from "./parquet-suites.js";
import { measureRemote } from "./remote.js";
import { measureRounds, roundsTable } from "./rounds.js";
import { measureScale, scaleTable } from "./scale.js";
import { measureSlots } from "./slots/measure-slots.js";
import { measureSmallLoads } from "./small-loads.js";
import { measureSavings, measureSwitches } from "./switches.js";
import { contestText, markdownTable, type Table } from "./table.js";
import { targets } from "./targets.js";
import { headlineTable, targetsTable } from "./targets-table.js";
import { tpch } from "./tpch.js";
import { type Work, type WorkName, works } from "./works.js";

/** The benchmarks that return their tables as a text. */
const tabled = {
  incremental: measureIncremental,
  delta: measureDelta,
  algorithms: measureAlgorithms,
  everyday: measureEveryday,
  remote: measureRemote,
  slots: measureSlots,
  iceberg: measureIceberg,
  kafka: measureKafka,
  changes: measureChanges,
  loading: measureLoading,
  "small-loads": measureSmallLoads,
  instants: measureInstants,
  savings: measureSavings,
} as const;

const isTabled = (verb: string): verb is keyof typeof tabled => Object.hasOwn(tabled, verb);

const workNames: readonly WorkName[] = [
  "words",
  "sort",
  "lean-sort",
  "json",
  "index",
  "join",
  "stations",
  "startup",
];

try {
  const words = process.argv.slice(2);
  if (words.includes("--help") || words.includes("-h")) console.log(usage);
  else process.exitCode = await bench(parseOptions(words));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}

async function bench(options: BenchOptions): Promise<number> {
  if (isTabled(options.verb)) return printed(await tabled[options.verb](options, progress));
  switch (options.verb) {
    case "gen":
      return generate(options);
    case "profile":
      return profile(options);
    case "timeline":
      return timeline(options);
    case "scale":
      return report(await measureScale(options, progress), options, scaleTable);
    case "pagerank":
      return report(await measureRounds(options, progress), options, roundsTable);
    case "tpch":
      return tpch(options, progress);
    case "etl":
    case "h2o":
    case "windows":
    case "clicks":
    case "events":
    case "documents":
      return parquetSuite(options.verb, options, progress);
    case "bound":
      return parquetSuite("bound", { ...options, memory: options.memory ?? "16M" }, progress);
    case "memory":
      return report(await measureMemory(options, progress), options, memoryTable);
    case "large":
      return measureLarge(options, progress);
    case "features":
      return measureFeatures(options, progress);
    case "loop":
      return printed(await measureLoop(options));
    case "keys":
      return printed(await measureManyKeys(options.dir));
    case "kernels":
      return kernels(options);
    case "switches":
      return measureSwitches(options, progress);
    case "peers":
      return report(await runWorks(workNames, options), options, targetsTable);
    case "headline":
      return headline(options);
    case "shares":
      return shares(options);
    case "against":
      return report(await measureAgainst(options, progress), options, againstTable);
    case "all":
      return report(await runWorks(workNames, options), options);
    default:
      return report(await runWorks([options.verb], options), options);
  }
}

function printed(text: string): number {
  console.log(text);
  return 0;
}

async function headline(options: BenchOptions): Promise<number> {
  const goals = targets.filter(({ goal }) => goal !== undefined);
  const results: ContestResult[] = [];
  for (const name of new Set(goals.map(({ work }) => work))) {
    const only = goals.filter(({ work }) => work === name).flatMap(({ of, against = of }) => [of, against]);
    results.push(...(await runWorks([name], { ...options, verb: "peers", only })));
  }
  const code = report(results, options, headlineTable);
  return report(await measureRounds(options, progress), options, roundsTable) || code;
}

async function shares(options: BenchOptions): Promise<number> {
  const rows: string[][] = [];
  for (const work of Object.values(works)) {
    const goals = targets.filter((target) => target.work === work.name && target.goal !== undefined);
    for (const { name, command } of contendersOf(work, options)) {
      if (!goals.some(({ of }) => of === name)) continue;
      const [input, other] = [inputOf(work, { ...options, verb: "peers" }), otherInputOf(work, options)];
      const title = `${work.name}: ${name.replace("fanfold, ", "")}`;
      progress(title);
      const seconds = await measureShares((output) => command(input.path, output, other?.path), options);
      rows.push([title, ...seconds.map((each) => each.toFixed(2))]);
    }
  }
  console.log(markdownTable(["CPU seconds", "all", ...shareNames], rows));
  return 0;
}

function generate(options: BenchOptions): number {
  const { dir, seed } = options;
  const requests: readonly DataRequest[] = [
    { kind: "zipf", bytes: options.zipf, seed, dir },
    { kind: "sort", bytes: options.sort * sortRecordBytes, seed, dir },
    { kind: "json", bytes: options.json, seed, dir },
  ];
  for (const request of requests) {
    const file = dataFile(request);
    const state = file.isNew ? "made" : "there already";
    console.log(`${file.path}: ${file.bytes} bytes, ${file.records} records, ${state}`);
  }
  return 0;
}

async function runWorks(names: readonly WorkName[], options: BenchOptions): Promise<ContestResult[]> {
  const results: ContestResult[] = [];
  for (const name of names) {
    const work = works[name];
    const contenders = contendersOf(work, options);
    if (contenders.length === 0) continue;
    const result = await runContest({
      title: work.title,
      input: inputOf(work, options),
      other: otherInputOf(work, options),
      contenders,
      repeats: options.repeats,
      dir: join(options.dir, "work"),
      onRun: progress,
    });
    results.push(result);
  }
  if (results.length === 0)
    throw new Error(`no contender is called anything like "${options.only.join('" or "')}"`);
  return results;
}

function contendersOf(work: Work, options: BenchOptions): readonly Contender[] {
  return work.contenders(options).filter(({ name }) => isChosen(name, options.only));
}

function inputOf(work: Work, options: BenchOptions): DataFile {
  const { dir, seed } = options;
  const isFixed = work.name === "startup";
  const usual = options.verb === "peers" ? work.bytesOfTarget : work.bytesDefault;
  const bytes = isFixed ? work.bytesDefault : (options.size ?? usual);
  return dataFile({ kind: work.data, bytes, seed, dir });
}

function otherInputOf({ other }: Work, options: BenchOptions): DataFile | undefined {
  return other && dataFile({ ...options, kind: other.data, bytes: other.bytes });
}

async function profile(options: BenchOptions): Promise<number> {
  // Before the record path is loaded, so that the profile names sources.
  process.setSourceMapsEnabled(true);
  const { profileRecordPath, profileText } = await import("./profile.js");
  const work = works[options.subject];
  const input = inputOf(work, options);
  const job = jobNamed(options);
  const request = { job, input: input.path, inputBytes: input.bytes, dir: options.dir };
  for (const phase of await profileRecordPath({ ...request, partitions: 2 * options.workers })) {
    console.log(`${profileText(phase, input.bytes)}\n`);
  }
  console.error(`flame graphs: ${join(options.dir, `${job}-*.svg`)}`);
  return 0;
}

/** 1 when a kernel has come to something else than what does without it. */
async function kernels(options: BenchOptions): Promise<number> {
  const results = await measureKernels(options, progress);
  const { head, rows } = kernelTable(results);
  console.log(options.isJson ? JSON.stringify(results, undefined, 2) : markdownTable(head, rows));
  return results.every(({ isSame }) => isSame) ? 0 : 1;
}

async function timeline(options: BenchOptions): Promise<number> {
  const { measureTimeline, timelineOf } = await import("./measure-timeline.js");
  const { dir, workers, isRemote, splitBytes, earlyFetch } = options;
  const input = inputOf(works[options.subject], options).path;
  const memoryBytes = options.memory === undefined ? undefined : parseSize(options.memory);
  const request = {
    job: jobNamed(options),
    input,
    dir,
    workers,
    isRemote,
    memoryBytes,
    splitBytes,
    earlyFetch,
  };
  for (let repeat = 0; repeat < options.repeats; repeat += 1) {
    console.log(`${timelineOf(request, await measureTimeline(request))}\n`);
  }
  return 0;
}

function jobNamed({ job }: BenchOptions): string {
  return job === "index" ? "inverted-index" : job === "startup" ? "words" : job;
}

/** Prints the results, and what `summarize` makes of them all; 1 when an answer was wrong or a contender failed. */
function report<Result extends ContestResult>(
  results: readonly Result[],
  options: BenchOptions,
  summarize?: (results: readonly Result[]) => Table,
): number {
  const machine = `${availableParallelism()} cores, Node ${process.versions.node}, ${process.platform} ${process.arch}`;
  const summary = summarize?.(results);
  if (options.isJson) console.log(JSON.stringify({ machine, results, summary }, undefined, 2));
  else {
    const summaries = summary === undefined ? [] : [markdownTable(summary.head, summary.rows)];
    console.log([machine, ...results.map(contestText), ...summaries].join("\n\n"));
  }
  const isWrong = results.some(({ standings }) => standings.some((standing) => !standing.isAnswerRight));
  const hasFailed = results.some(({ leftOut }) => leftOut.some((entry) => entry.hasFailed));
  return isWrong || hasFailed ? 1 : 0;
}

function progress(text: string): void {
  console.error(`  ${text}`);
}
