/** The pieces of work: which data each reads, and who does it. The first contender is the one the others are measured by. */
import {
  type Contender,
  challengeSolution,
  daskBag,
  duckDb,
  type FanfoldOptions,
  fanfold,
  fanfoldOnSpark,
  logParser,
  pipeline,
  plainNode,
  recordPath,
  shell,
  spark,
} from "./contender.js";
import type { DataKind } from "./data/data-file.js";
import { customerBytes, customerCount, orderBytes } from "./data/orders.js";

export interface Work {
  readonly name: WorkName;
  readonly title: string;
  readonly data: DataKind;
  /** What is read beside it, always of one size. */
  readonly other?: { readonly data: DataKind; readonly bytes: number };
  readonly bytesDefault: number;
  /** The size that the targets are for. */
  readonly bytesOfTarget: number;
  readonly contenders: (options: FanfoldOptions) => readonly Contender[];
}

export type WorkName =
  | "words"
  | "sort"
  | "lean-sort"
  | "json"
  | "small-json"
  | "index"
  | "join"
  | "stations"
  | "logs"
  | "startup"
  | "engines";

const mebibyte = 1024 * 1024;

const json: Work = {
  name: "json",
  title: "JSON lines, sum of bytes by path and status",
  data: "json",
  bytesDefault: 128 * mebibyte,
  bytesOfTarget: 512 * mebibyte,
  contenders: (options) => [
    fanfold("fanfold, jsonLines", "json", options),
    fanfold("fanfold, declared fields + user map", "json-user", options),
    fanfold("fanfold, declared fields + template key", "json-template", options),
    fanfold("fanfold, declared fields + keyBy()", "json-kernel", options),
    recordPath("json-kernel", options, "pairs", "record path alone, keyBy()"),
    duckDb("json", options),
    daskBag("json"),
    plainNode("json"),
  ],
};

export const works: Readonly<Record<WorkName, Work>> = {
  words: {
    name: "words",
    title: "word count of Zipf text",
    data: "zipf",
    bytesDefault: 128 * mebibyte,
    bytesOfTarget: 512 * mebibyte,
    contenders: (options) => [
      fanfold("fanfold, textLines + split", "words", options),
      fanfold("fanfold, words() + user map", "words-user", options),
      fanfold("fanfold, words() + countEach()", "words-kernel", options),
      recordPath("words", options),
      recordPath("words-kernel", options, "pairs", "record path alone, words() + countEach()"),
      plainNode("words"),
      duckDb("words", options),
      daskBag("words"),
      shell(
        "tr | sort | uniq -c",
        ["tr", "sort", "uniq"],
        `tr ' ' '\\n' < "$1" | LC_ALL=C sort --parallel=2${sortBuffer(options)} | LC_ALL=C uniq -c > "$2"`,
        "countsFirst",
      ),
      shell(
        "mawk",
        ["mawk"],
        `LC_ALL=C mawk '{ for (i = 1; i <= NF; i++) n[$i]++ } END { for (w in n) print w "\\t" n[w] }' "$1" > "$2"`,
      ),
    ],
  },
  sort: {
    name: "sort",
    title: "total sort of 100-byte records, written to disk",
    data: "sort",
    bytesDefault: 100_000_000,
    bytesOfTarget: 500_000_000,
    contenders: (options) => [
      fanfold("fanfold, fixedRecords + identity()", "sort-fixed", options, "ordered"),
      fanfold("fanfold, textLines + user map", "sort", options, "ordered"),
      recordPath("sort-fixed", options, "ordered"),
      duckDb("sort", options, "ordered"),
      plainNode("sort", "ordered"),
      gnuSort(options),
      gnuSortSynced(options),
    ],
  },
  "lean-sort": {
    name: "lean-sort",
    title: "total sort with 256 MiB of memory",
    data: "sort",
    bytesDefault: 100_000_000,
    bytesOfTarget: 500_000_000,
    contenders: (options) => {
      const lean = { ...options, memory: "256M" };
      return [fanfold("fanfold, fixedRecords + identity()", "sort-fixed", lean, "ordered"), gnuSort(lean)];
    },
  },
  json,
  "small-json": {
    ...json,
    name: "small-json",
    title: `${json.title}, smaller`,
    bytesOfTarget: 128 * mebibyte,
  },
  index: {
    name: "index",
    title: "inverted index of Zipf text, no combiner",
    data: "zipf",
    bytesDefault: 64 * mebibyte,
    bytesOfTarget: 256 * mebibyte,
    contenders: (options) => [
      fanfold("fanfold, offsets by word", "inverted-index", options),
      recordPath("inverted-index", options),
      plainNode("inverted-index"),
    ],
  },
  join: {
    name: "join",
    title: "join of orders with a million customers, written to disk",
    data: "orders",
    other: { data: "customers", bytes: customerCount * customerBytes },
    bytesDefault: 10_000_000 * orderBytes,
    bytesOfTarget: 10_000_000 * orderBytes,
    contenders: (options) => [
      pipeline("fanfold, definePipeline", "join", options, ["orders", "customers"]),
      duckDb("join", options),
      plainNode("join"),
    ],
  },
  stations: {
    name: "stations",
    title: "least, mean and greatest reading of 413 stations",
    data: "stations",
    bytesDefault: 128 * mebibyte,
    // 24 million rows.
    bytesOfTarget: 380_000_000,
    contenders: (options) => [
      pipeline("fanfold, declared fields + all()", "stations", options, ["readings"]),
      pipeline("fanfold, the same behind a filter", "stations", options, ["readings"], ["filter=yes"]),
      duckDb("stations", options),
      challengeSolution(),
    ],
  },
  logs: {
    name: "logs",
    title: "an access log, parsed by the user's function and summed by route, status and browser",
    data: "logs",
    bytesDefault: 512 * mebibyte,
    bytesOfTarget: 512 * mebibyte,
    contenders: (options) => [
      pipeline("fanfold, one worker", "logs", { ...options, workers: 1 }, ["lines"]),
      ...(options.workers === 1
        ? []
        : [pipeline(`fanfold, ${options.workers} workers`, "logs", options, ["lines"])]),
      plainNode("logs"),
      logParser("PySpark", options),
      logParser("Dask", options),
      logParser("Daft", options),
    ],
  },
  engines: {
    name: "engines",
    title: "word count of Zipf text, on Spark and beside it",
    data: "zipf",
    bytesDefault: 256 * mebibyte,
    bytesOfTarget: 256 * mebibyte,
    contenders: (options) => [
      fanfold("fanfold, two workers: words() + countEach()", "words-kernel", options),
      fanfoldOnSpark("fanfold on Spark: words() + countEach()", "words-kernel", options),
      fanfold("fanfold, two workers: textLines + split", "words", options),
      fanfoldOnSpark("fanfold on Spark: textLines + split", "words", options),
      spark("spark_words", ["frames"], "Spark, data frames"),
      spark("spark_words", ["functions"], "Spark, functions in Python"),
    ],
  },
  startup: {
    name: "startup",
    title: "a 1 KB job, command to exit",
    data: "zipf",
    bytesDefault: 1024,
    bytesOfTarget: 1024,
    contenders: (options) => [fanfold("fanfold, textLines + split", "words", options), plainNode("words")],
  },
};

function gnuSort(options: FanfoldOptions): Contender {
  return shell("sort --parallel=2", ["sort"], sortScript(options), "ordered");
}

/** Its output would survive a power cut, as fanfold's does. */
function gnuSortSynced(options: FanfoldOptions): Contender {
  return shell("sort, then sync", ["sort", "sync"], `${sortScript(options)} && sync "$2"`, "ordered");
}

function sortScript(options: FanfoldOptions): string {
  return `LC_ALL=C sort --parallel=2${sortBuffer(options)} -o "$2" "$1"`;
}

/** GNU sort's buffer is as large as those of one worker. */
function sortBuffer(options: FanfoldOptions): string {
  return options.memory === undefined ? "" : ` -S ${options.memory}`;
}
