/** Measures what each optimization saves on the work that it is for, by running whole commands with and without it. */
import { type Switch, switches } from "@fanfold/job";
import { type BenchOptions, isChosen } from "./options.js";
import { queryNames } from "./query-suite.js";
import { ratioOf, spreadOf } from "./statistics.js";
import { type Run, trialOf, type Work } from "./switch-trials.js";
import { markdownTable } from "./table.js";

const works: Readonly<Record<Switch, readonly Work[]>> = {
  kernels: ["zipf words-kernel"],
  "generated-code": ["tpch q01"],
  analysis: ["tpch q14"],
  "split-distinct": ["clicks q02", "clicks q03"],
  "partial-aggregation": ["h2o q02"],
  "keep-partitions": ["own regroup"],
  "reduce-in-join": ["own reduced-sides"],
  "top-n": ["own top"],
  "broadcast-join": ["h2o q12"],
  "split-partitions": ["own skewed"],
  "prune-fields": ["tpch q06"],
  "parse-late": ["events events/q04"],
  "skip-data": ["own range"],
  "kernel-map": ["json json-kernel", "stations csv-kernel"],
  "number-table": ["zipf words"],
  "numbered-words": ["zipf words-user"],
  "hash-reduce": ["zipf words-kernel", "own summed"],
  "undecoded-pairs": ["sort sort-fixed"],
  "column-loops": ["tpch q01"],
  "compared-times": ["tpch q04", "tpch q06"],
  "decoded-columns": ["etl q07"],
  "direct-encoding": ["h2o q15"],
  "dictionary-memo": ["h2o q02", "tpch q01"],
  "column-output": ["h2o q12"],
  "top-bound": ["clicks q12"],
  "nested-columns": ["events events/q06"],
  "shared-matches": ["algorithms polygons", "algorithms duplicates"],
  "memory-segments": ["warm join", "warm grouping"],
  // It saves disk space, which `pnpm bench large` measures.
  "handed-spills": [],
  "own-rows": ["everyday many-steps"],
  "held-rows": ["everyday array-sort", "everyday array-window"],
  "parquet-paths": ["stored q07"],
  "json-paths": ["events events/q01"],
  "recalled-texts": ["sales sales"],
  "text-bytes": ["clicks q15"],
  // `pnpm bench slots` follows FANFOLD_OFF.
  "combine-partitions": [],
  // `pnpm bench remote` follows FANFOLD_OFF.
  "read-ahead": [],
  "group-objects": [],
  "object-cache": [],
  "folder-listing": [],
  "listing-reuse": [],
};

/** Prints the table. Returns 1 if a job failed, or wrote another number of rows without the optimization. */
export async function measureSwitches(options: BenchOptions, onRun: (text: string) => void): Promise<number> {
  const rows: string[][] = [];
  let areSame = true;
  for (const name of switches.filter((each) => isChosen(each, options.only))) {
    for (const work of works[name]) {
      onRun(`${name}: ${work}`);
      const run = trialOf(work, options, onRun);
      const [on, off]: [Run[], Run[]] = [[], []];
      for (let repeat = 0; repeat < options.repeats; repeat += 1)
        for (const isOff of repeat % 2 === 0 ? [false, true] : [true, false])
          (isOff ? off : on).push(await run(isOff ? name : ""));
      areSame &&= [...on, ...off].every(({ records }) => records === on[0]!.records);
      rows.push([name, work, ...figuresOf(on, off, "wallSeconds"), ...figuresOf(on, off, "cpuSeconds")]);
    }
  }
  console.log(
    markdownTable(["switch", "work", "s", "off: s", "saved", "CPU s", "off: CPU s", "saved"], rows),
  );
  return areSame ? 0 : 1;
}

const queriesOf = (kind: "h2o" | "clicks" | "tpch", count: number): readonly Work[] =>
  queryNames(count).map((name): Work => `${kind} ${name}`);

const suites: Readonly<Record<string, readonly Work[]>> = {
  "CSV and JSON": [
    "stations csv",
    "stations csv-kernel",
    "json json-user",
    "json json-kernel",
    "events events/q03",
  ],
  "word counts": ["zipf words", "zipf words-user", "zipf words-kernel"],
  "db-benchmark": queriesOf("h2o", 15),
  "page views": queriesOf("clicks", 16),
  "TPC-H": queriesOf("tpch", 22),
};

/** Returns a table of the share of CPU time that each chosen optimization saves in whole suites. */
export async function measureSavings(options: BenchOptions, onRun: (text: string) => void): Promise<string> {
  const names = ["", ...switches.filter((each) => isChosen(each, options.only))];
  const rows: string[][] = [];
  for (const [suite, all] of Object.entries(suites)) {
    const seconds = names.map(() => 0);
    for (const [index, work] of all.entries()) {
      const run = trialOf(work, options, onRun);
      for (let turn = index; turn < index + names.length * options.repeats; turn += 1) {
        const at = turn % names.length;
        const { cpuSeconds } = await run(names[at]!);
        onRun(`${work}, FANFOLD_OFF=${names[at]}: ${cpuSeconds.toFixed(2)} CPU s`);
        seconds[at]! += cpuSeconds;
      }
    }
    rows.push([suite, ...seconds.slice(1).map((off) => `${Math.round(100 * (1 - seconds[0]! / off))} %`)]);
  }
  return markdownTable(["saved", ...names.slice(1)], rows);
}

function figuresOf(
  on: readonly Run[],
  off: readonly Run[],
  of: "wallSeconds" | "cpuSeconds",
): readonly string[] {
  const [own, other] = [on.map((each) => each[of]), off.map((each) => each[of])];
  const saved = Math.round(100 * (1 - ratioOf(own, other).median));
  return [spreadOf(own).median.toFixed(2), spreadOf(other).median.toFixed(2), `${saved} %`];
}
