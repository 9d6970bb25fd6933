/** The subcommands for writing a job and running it on this machine. */
import { Option } from "commander";
import { parseBytes, parseDuration, parseGuess, parseShare, parseWhole } from "../option-values.js";
import { runners } from "../running/engine-run.js";
import { projectTemplates } from "../scaffold/project-templates.js";
import {
  cacheDir,
  external,
  files,
  flag,
  howToRun,
  input,
  jobArguments,
  json,
  option,
  reload,
  runIdentity,
  runOptions,
  s3Endpoint,
  set,
  tempDir,
  workers,
} from "./options.js";
import { needed, type Verb } from "./verb.js";

const group = "On this machine:";
const corrections = option("--guess <options>", "correct the guess, with the options of guess()", parseGuess);
const dataArgument = ["<paths...>", "files, folders or globs"] as const;
const inline = flag(
  "--inline",
  "run everything in this process, for a debugger: node --inspect-brk $(which fanfold) run …",
);

export const runningVerbs: readonly Verb[] = [
  {
    name: "init",
    summary: "create a starter project from a template",
    group,
    args: [["[dir]", "folder to create it in", "."]],
    options: [
      option(
        "--template <name>",
        "a job that counts words, a pipeline that joins tables or calls an API for each row, or a chain with from()",
      )
        .choices(Object.keys(projectTemplates))
        .default("word-count"),
      option("--from <path>", "write a first pipeline for this file, folder or table").conflicts("template"),
      s3Endpoint,
      json,
    ],
    examples: [
      "fanfold init my-job",
      "fanfold init revenue --template chain",
      "fanfold init sales --template tables",
      "fanfold init reviews --template api-calls",
      "fanfold init report --from sales.csv",
    ],
    load: async () => (await import("../commands/init.js")).init,
  },
  {
    name: "schema",
    summary: "print a reader with the fields of a file or table",
    group,
    args: [dataArgument],
    options: [corrections, s3Endpoint, json],
    examples: [
      "fanfold schema sales.csv",
      `fanfold schema sales.csv --guess '{ dateFormat: "dd/MM/yyyy" }'`,
      "fanfold schema s3://my-bucket/lake/orders",
    ],
    load: async () => (await import("../commands/schema.js")).schema,
  },
  {
    name: "head",
    summary: "print the first rows of a file or table",
    group,
    args: [dataArgument],
    options: [
      option("-n, --rows <n>", "number of rows")
        .argParser((text) => parseWhole(text))
        .default(10),
      corrections,
      s3Endpoint,
      json,
    ],
    examples: ["fanfold head sales.csv", "fanfold head report/countries --rows 3 --json"],
    load: async () => (await import("../commands/head.js")).head,
  },
  {
    name: "describe",
    summary: "summarize each field of a file or table",
    group,
    args: [dataArgument],
    options: [corrections, s3Endpoint, json],
    examples: ["fanfold describe sales.csv", "fanfold describe report/countries --json"],
    load: async () => (await import("../commands/describe.js")).describe,
  },
  {
    name: "run",
    summary: "run a job on this machine",
    group,
    args: jobArguments,
    options: [
      ...runOptions,
      ...runIdentity,
      new Option(
        "--out <dir>",
        "output folder, also on s3://, az://, gs:// or hdfs://, or - for standard output (required, unless all output goes to sinks)",
      ),
      workers,
      tempDir,
      s3Endpoint,
      new Option(
        "--runner <engine>",
        "run the tasks on another engine; arguments after -- are passed to that engine",
      ).choices(runners),
      inline,
    ],
    examples: [
      'fanfold run word-count.ts "books/*.txt" --out counts',
      "fanfold run word-count.ts /shared/books --out /shared/counts --runner spark -- --master spark://host:7077",
    ],
    load: async () => (await import("../commands/run.js")).run,
  },
  {
    name: "pack",
    summary: "make a job a Spark application, for hosts without Node",
    group,
    args: [jobArguments[0]],
    options: [
      needed(option("--out <dir>", "folder for main.py and fanfold.tar.gz")),
      option("--node <path>", "archive of Node for the cluster's hosts, or its folder (default: this Node)"),
      external,
      files,
      json,
    ],
    examples: [
      "fanfold pack report.ts --out app",
      "fanfold pack report.ts --out app --node node-v26.15.1-linux-arm64.tar.xz",
    ],
    load: async () => (await import("../commands/pack.js")).pack,
  },
  {
    name: "dev",
    summary: "run a job on a sample of its input, and rerun it whenever its code changes",
    group,
    args: jobArguments,
    options: [
      option("--sample <bytes>", "how much of the input to read (default: 1M)", parseBytes),
      option("--lines <n>", "lines of each output to show (default: 20)", parseWhole),
      flag("--once", "run once and exit"),
      ...runOptions,
      option("--out <dir>", "output folder of the run, beside which its cache is; nothing is written there"),
      workers,
      tempDir,
      s3Endpoint,
      inline,
    ],
    examples: ['fanfold dev word-count.ts "books/*.txt"'],
    load: async () => (await import("../commands/dev.js")).dev,
  },
  {
    name: "explain",
    summary: "show how a job would run: stages, splits, partitions, built-in steps",
    group,
    args: jobArguments,
    options: [
      input,
      ...howToRun,
      set,
      external,
      option(
        "--out <dir>",
        "output folder of the run, by which its cache and its new files are found; nothing is written there",
      ),
      reload,
      workers,
      s3Endpoint,
      json,
    ],
    examples: [
      'fanfold explain word-count.ts "books/*.txt"',
      "fanfold explain topics.ts logs --out report --incremental",
    ],
    load: async () => (await import("../commands/explain.js")).explain,
  },
  {
    name: "cache",
    summary: "list or remove the cached results of incremental runs and async steps",
    group,
    options: [
      cacheDir,
      option("--job <name>", "only the tasks of this incremental job").conflicts([
        "step",
        "oldVersions",
        "unused",
      ]),
      option("--step <name>", "only this async step"),
      option(
        "--older-than <time>",
        "only jobs that have not run, and versions without a new result, for this long, e.g. 30d",
        parseDuration,
      ),
      flag("--old-versions", "all but the most recently written version of each step"),
      flag("--unused", "only the results of async steps that the latest run of each job did not use"),
      flag("--prune", "remove the selected results instead of listing them"),
      s3Endpoint,
      json,
    ],
    examples: ["fanfold cache", "fanfold cache --prune --job topics", "fanfold cache --prune --old-versions"],
    load: async () => (await import("../commands/cache.js")).cache,
  },
  {
    name: "map",
    summary: "run only a job's map, or steps of a pipeline, on standard input; prints JSON",
    group,
    args: [
      ["<job>", "the job file"],
      ["[step]", "for a pipeline: the step whose rows to print (default: the input of the first step)"],
    ],
    options: [input, set, external],
    examples: ["fanfold map word-count.ts < hello.txt", 'fanfold map sales.ts "by country" < sales.csv'],
    load: async () => (await import("../commands/one-step.js")).mapStep,
  },
  {
    name: "reduce",
    summary: "run only a job's reduce, on the output of fanfold map",
    group,
    args: [["<job>", "the job file"]],
    options: [set, external],
    examples: ["fanfold map word-count.ts < hello.txt | fanfold reduce word-count.ts"],
    load: async () => (await import("../commands/one-step.js")).reduceStep,
  },
  {
    name: "sim",
    summary: "test a job on simulated clusters whose workers and coordinators fail",
    group,
    args: [
      ["<job>", "the job file, TypeScript or JavaScript"],
      ["[input...]", "files, folders or globs; keep them small"],
    ],
    options: [
      input,
      option("--seed <n>", "the first seed; the same seed gives the same run", parseWhole).default(1),
      option("--seeds <n>", "how many seeds to run, each on its own simulated cluster", parseWhole).default(
        100,
      ),
      flag("--kill-workers", "kill and freeze workers"),
      flag("--kill-leader", "kill, freeze and isolate the leading coordinator"),
      flag("--change-members", "add, remove and replace coordinators"),
      flag("--partition", "partition the network between hosts"),
      flag("--slow", "slow down hosts, disks and links"),
      option("--drop <share>", "lose messages, e.g. 5%", parseShare),
      option("--no-faults", "inject no faults (default: all kinds, unless some are selected)"),
      option("--coordinators <n>", "1, 3 or 5", parseWhole).default(3),
      option("--workers <n>", "worker hosts", parseWhole).default(3),
      option("--slots <n>", "number of tasks that each worker runs at a time", parseWhole).default(2),
      option("--reducers <n>", "number of output partitions (default: the job's setting, or 3)", parseWhole),
      option("--split-size <bytes>", "input size per map task (default: a sixth of the input)", parseBytes),
      set,
      external,
      option("--threads <n>", "number of seeds to run in parallel (default: one per core)", parseWhole),
      flag("--keep-going", "continue after a seed that fails"),
      option("--trace <file>", "write the events of the failing seed, or of the first one"),
      flag("--json", "print the result as JSON"),
      flag("--quiet", "show no progress"),
    ],
    examples: [
      "fanfold sim word-count.ts books/alice.txt --seed 42 --seeds 1000 --kill-workers --kill-leader --drop 5%",
    ],
    load: async () => (await import("../commands/sim.js")).sim,
  },
];
