/** The command line of the benchmarks. */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { parseSize } from "./byte-sizes.js";
import { repositoryRoot } from "./contender.js";
import type { WorkName } from "./works.js";

export interface BenchOptions {
  readonly verb: Verb;
  /** What `profile` profiles, and its job in `jobs/`. */
  readonly subject: WorkName;
  readonly job: string;
  readonly dir: string;
  /** Of `against`. */
  readonly checkout: string | undefined;
  readonly seed: number;
  readonly size: number | undefined;
  /** Every `--size`, for `large`. */
  readonly sizes: readonly number[];
  readonly zipf: number;
  readonly sort: number;
  readonly json: number;
  readonly repeats: number;
  readonly workers: number;
  readonly memory: string | undefined;
  /** Contenders, or jobs, by parts of their names; all where it is empty. */
  readonly only: readonly string[];
  /** For `tpch`. */
  readonly scale: string;
  readonly form: string;
  /** For `h2o`, `windows` and `bound`, which have their own defaults. */
  readonly rows: number | undefined;
  /** For `tpch`, `h2o`, `windows` and `bound`. */
  readonly queries: readonly string[];
  /** Of `timeline`: segments over the network, from a worker daemon a slot. */
  readonly isRemote: boolean;
  readonly splitBytes: number | undefined;
  readonly earlyFetch: boolean;
  /** Print JSON instead of tables. */
  readonly isJson: boolean;
}

export type Verb =
  | "gen"
  | "all"
  | "peers"
  | "headline"
  | "shares"
  | "against"
  | "pagerank"
  | "tpch"
  | "etl"
  | "h2o"
  | "windows"
  | "incremental"
  | "delta"
  | "loading"
  | "changes"
  | "kafka"
  | "iceberg"
  | "small-loads"
  | "keys"
  | "instants"
  | "kernels"
  | "switches"
  | "savings"
  | "scale"
  | "memory"
  | "clicks"
  | "events"
  | "documents"
  | "algorithms"
  | "everyday"
  | "features"
  | "remote"
  | "slots"
  | "large"
  | "loop"
  | "bound"
  | "timeline"
  | "profile"
  | WorkName;

export const verbs: readonly Verb[] = [
  "gen",
  "words",
  "sort",
  "lean-sort",
  "json",
  "index",
  "join",
  "stations",
  "logs",
  "startup",
  "all",
  "peers",
  "headline",
  "shares",
  "against",
  "engines",
  "pagerank",
  "tpch",
  "etl",
  "h2o",
  "windows",
  "incremental",
  "delta",
  "loading",
  "changes",
  "kafka",
  "iceberg",
  "small-loads",
  "keys",
  "instants",
  "kernels",
  "switches",
  "savings",
  "scale",
  "memory",
  "clicks",
  "events",
  "documents",
  "algorithms",
  "everyday",
  "features",
  "remote",
  "slots",
  "large",
  "loop",
  "bound",
  "timeline",
  "profile",
];

export const usage: string = `pnpm bench [${verbs.join("|")}] [options]

  gen               make the data: --zipf 512M, --json 512M (sizes), --sort 5000000 (records)
  words … startup   run that work, repeat by repeat, with fanfold, a plain Node program, GNU tools, DuckDB and Dask
  all               all of them (the default)
  peers             the same at the sizes of the targets, and whether those are met
  headline          the main comparisons, and a round of PageRank
  shares            where the CPU time of the headline's jobs goes, in all their processes; needs Linux's perf
  against           each job by this checkout and by the one that --checkout DIR names
  engines           a word count by Spark, by fanfold on Spark, and by fanfold's own workers
  logs              an access log parsed by the user's function: fanfold, a plain Node program, PySpark, Dask and Daft
  pagerank          a round of PageRank, with fanfold, a plain Node program and Spark
  tpch              the 22 queries of examples/tpch, with DuckDB, Polars and Spark; needs tpchgen-cli
  etl               12 jobs that read, shuffle and write whole rows, with DuckDB and Spark SQL; needs duckdb
  h2o               the 15 questions of db-benchmark, Parquet to Parquet, with DuckDB, Polars and Spark; needs duckdb
  windows           a running total with lag, and an as-of join, in the same way
  incremental       runs with --incremental after changes to 100 log files of 1 GB in all, against a plain run
  delta             lists a Delta log of 100,000 files, and reads a table against its Parquet files; needs deltalake
  kafka             a topic into a Delta table, beside Spark and a plain consumer, and the delay of a schedule; needs .ci/install --all
  iceberg           a scan of a table beside its plain files, and the planning of one day beside pyiceberg; needs .ci/install
  changes           change events into Delta and Iceberg tables, against Spark, deltalake and pyiceberg; needs .ci/install --all
  loading           a run without new files, and merges into a Delta table against deltalake and Delta Spark; needs deltalake
  small-loads       many small loads into a Delta table with compact and vacuum: its files, and the CPU time of a run
  keys              more than 2^24 different keys in one partition: spilled, and right
  instants          reading and grouping times as Temporal.Instants, beside Dates; takes --rows (10000000)
  kernels           each kernel's work, with it and without, by CPU time
  switches          what each name of FANFOLD_OFF saves on the work that it is for; needs duckdb and tpchgen-cli
  savings           what the names of FANFOLD_OFF that --only chooses save in whole suites; needs the same
  scale             fanfold with 1 and 2 workers, job by job
  memory            fanfold's peak memory at --size (512M) and at ten times as much, job by job
  clicks            16 queries in the shapes of ClickBench, with DuckDB and Spark SQL; needs duckdb
  events            seven queries on nested JSON like that of GH Archive, with DuckDB and a plain Node program; needs duckdb
  documents         filters, exact and MinHash deduplication, and a shuffle of texts, with a plain Node program; needs duckdb
  algorithms        six jobs with the user's own algorithms, against plain scripts; takes --scale, and runs them with --checkout if given
  everyday          small programs with from(), against scripts, Arquero and DuckDB; takes --scale, --query, --only and --checkout
  features          every step, reader, writer and inspecting command beside a peer, by the gap; takes --scale, --query and --only; needs .ci/install
  remote            scripts and jobs on a simulated S3, against Polars; takes --query, --only and --checkout; needs deltalake
  slots             a model of awkward works on 16 and 100 slots, from their CPU times; takes --scale, --query and --checkout
  large             six works on 10 GB as jobs and scripts, with DuckDB and Spark SQL: time, CPU, memory and temporary disk; needs duckdb
  loop              one round of a loop on ten keys, against a job without rounds
  bound             an executor's peak with --memory 16M: a wide read, a join before a grouping, eight outputs; needs duckdb
  timeline JOB      which slot was busy when, and for how much of the time: words, words-kernel, sort-fixed, …
  profile JOB       where the time of a job's record path goes, in one process: words, words-user, words-kernel, …

  --dir DIR         where the data is kept (.fanfold/bench)
  --seed N          of the data (1)
  --size BYTES      of the input, such as 64M; each work has its own default; large takes several
  --repeats N       of every contender (3; large: 1)
  --workers N       of fanfold (2)
  --memory BYTES    as fanfold's --memory; sort's -S gets the same
  --only TEXT       only contenders with this in their names, such as countEach or DuckDB; of scale and memory only
                    such jobs, such as words-kernel; of kernels and switches only such; may be given several times;
                    "Fanfold on Spark" adds --runner spark to etl
  --scale N         tpch: the scale factor (1)
  --form FORM       tpch: flat (the examples), csv (the same from CSV), strings (the same with days as texts) or keyed (keyBy, join and Dates; with --checkout, by that too)
                    large: csv (the default) or parquet
  --rows N          h2o, clicks, windows, events, documents, bound, etl: rows of the large tables (10000000, 10000000, 2000000, 400000, 100000, 1000000, 1000000);
                    kafka: messages (10000000)
                    changes: rows of the table (10000000), with a tenth as many events
                    loading: rows of the table (20000000), with one loaded file for each 200
                    small-loads: the number of loads (2000)
  --checkout DIR    against, tpch, h2o, clicks, windows, events, documents, bound, etl, large: another built checkout to compare with
  --query NAME      tpch, h2o, clicks, windows, events, documents, bound, etl: only this query, such as q09; may be given several times
                    large: sort, distinct, join, group, window or folders
  --remote          timeline: segments over the network, from one worker daemon a slot
  --split-size N    timeline: of the input's splits
  --no-early-fetch  timeline: reduces begin when all maps are done
  --json            print JSON (as a flag, but for gen)`;

/** @throws Error that says what is wrong with the words. */
export function parseOptions(words: readonly string[]): BenchOptions {
  const isGen = words[0] === "gen";
  const { values, positionals } = parseArgs({
    args: [...words],
    allowPositionals: true,
    options: {
      dir: { type: "string", default: join(repositoryRoot, ".fanfold/bench") },
      checkout: { type: "string" },
      seed: { type: "string", default: "1" },
      size: { type: "string", multiple: true, default: [] },
      zipf: { type: "string", default: "512M" },
      sort: { type: "string", default: "5000000" },
      json: { type: isGen ? "string" : "boolean" },
      repeats: { type: "string" },
      workers: { type: "string", default: "2" },
      memory: { type: "string" },
      only: { type: "string", multiple: true, default: [] },
      scale: { type: "string", default: "1" },
      form: { type: "string", default: "flat" },
      rows: { type: "string" },
      query: { type: "string", multiple: true, default: [] },
      remote: { type: "boolean", default: false },
      "split-size": { type: "string" },
      "no-early-fetch": { type: "boolean", default: false },
    },
  });
  const [verb = "all", subject = "words", ...rest] = positionals;
  if (!isVerb(verb) || rest.length > 0) throw new Error(`what is "${positionals.join(" ")}"?\n\n${usage}`);
  if (values.memory !== undefined) parseSize(values.memory);
  const sizes = values.size.map(parseSize);
  return {
    verb,
    subject: workNamed(subject.split("-")[0] ?? ""),
    job: subject,
    dir: values.dir,
    checkout: values.checkout,
    seed: whole(values.seed, 0),
    size: sizes.at(-1),
    sizes,
    zipf: parseSize(values.zipf),
    sort: parseSize(values.sort),
    json: parseSize(typeof values.json === "string" ? values.json : "512M"),
    repeats: whole(values.repeats ?? (verb === "large" ? "1" : "3"), 1),
    workers: whole(values.workers, 1),
    memory: values.memory,
    only: values.only,
    scale: values.scale,
    form: values.form,
    rows: values.rows === undefined ? undefined : whole(values.rows, 10),
    queries: values.query,
    isRemote: values.remote,
    earlyFetch: !values["no-early-fetch"],
    splitBytes: values["split-size"] === undefined ? undefined : parseSize(values["split-size"]),
    isJson: values.json === true,
  };
}

/** Whether a name has one of the texts of `--only` in it. */
export function isChosen(name: string, only: readonly string[]): boolean {
  return only.length === 0 || only.some((part) => name.includes(part));
}

/** Those that are chosen by their names. @throws Error when there are none. */
export function chosen<T extends { readonly name: string }>(
  all: readonly T[],
  only: readonly string[],
): readonly T[] {
  const found = all.filter(({ name }) => isChosen(name, only));
  if (found.length > 0) return found;
  const names = all.map(({ name }) => name).join(", ");
  throw new Error(`nothing is called anything like "${only.join('" or "')}"; there are ${names}`);
}

function isVerb(word: string): word is Verb {
  return (verbs as readonly string[]).includes(word);
}

function workNamed(word: string): WorkName {
  switch (word) {
    case "words":
    case "sort":
    case "json":
    case "index":
    case "startup":
      return word;
    default:
      throw new Error(`"${word}" is not a work; words, sort, json, index or startup`);
  }
}

function whole(text: string, least: number): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= least) return value;
  throw new Error(`"${text}" is not a whole number from ${least}`);
}
