/** A small cause for each code of a warning. `$/` in the source stands for the folder of the files. */
import type { WarningCode } from "../../packages/job/src/index.js";
import { workbookOf, zipOf } from "../../scripts/sweep/zip-files.js";

export interface Cause {
  readonly files?: Readonly<Record<string, string | Buffer>>;
  /** The source of a chain, which may use every export of Fanfold. */
  readonly chain: string;
  /** The chain after the remedy that the warning gives. */
  readonly fixed?: string;
  readonly options?: object;
  /** A chain that is saved before, by default to the same folder. */
  readonly earlier?: string;
  readonly earlierOut?: string;
  /** Files that are written after the earlier run. */
  readonly later?: Readonly<Record<string, string>>;
  /** Statements before the chain of a job. */
  readonly top?: string;
  readonly only?: "script" | "job";
  readonly zone?: string;
}

const lines = (count: number, line: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => `${line(n)}\n`).join("");

/** A file that a guess warns of, and the options that settle the guess. */
function guessed(content: string | Buffer, options?: string, name = "a.csv"): Cause {
  return {
    files: { [name]: content },
    chain: `from("$/${name}")`,
    ...(options && { fixed: `from("$/${name}", guess(${options}))` }),
  };
}

/** The chain with the wrong and with the right text in place of `…`. */
function either(chain: string, wrong: string, right: string): Pick<Cause, "chain" | "fixed"> {
  return { chain: chain.replaceAll("…", wrong), fixed: chain.replaceAll("…", right) };
}

const days = { "a.csv": "day,n\n2025-03-03,1\n2025-03-10,2\n" };
const inDays = (day: string): string =>
  `from([{ day: "${day}", n: 1 }]).write(inFolders(["day"], jsonLines()))`;

export const causes: Partial<Record<WarningCode, Cause>> = {
  HEADER_AMBIGUOUS: guessed(
    `town,n\n${lines(6, (n) => `Ulm,${n}`)}\nshop,town,amount\n${lines(12, (n) => `x,Graz,${n}`)}`,
    "{ skip: 8 }",
  ),
  FORMAT_AMBIGUOUS: guessed('{"a":1}\n{"a":2,\n', '{ format: "textLines" }', "a.log"),
  ENCODING_AMBIGUOUS: {
    files: { "a.txt": "Köln\n" },
    ...either('from("$/a.txt", textLines({ encoding: "…" }))', "latin1", "utf-8"),
  },
  ROW_NOT_DATA: guessed("shop,amount\nnorth,10\nsouth,20\neast,15\nTotal,45\n"),
  ROW_INCOMPLETE: guessed(
    `a,b,c\n${lines(20, (n) => `x,${n},3`)}y,4\n${lines(5, (n) => `x,${n},3`)}`,
    "{ fill: true }",
  ),
  COLUMN_MISSING: {
    files: { "1.csv": "shop,amount\na,1\n", "2.csv": "shop,total\nb,2\n", "3.csv": "shop,amount\nc,4\n" },
    ...either('from("$/…").groupBy([], { all: sum("amount") })', "*.csv", "[13].csv"),
  },
  DATA_LEFT_OUT: guessed(
    zipOf({ "1.csv": "a,b\n1,2\n", "2.txt": "a,b\n3,4\n" }),
    '{ only: "*.csv" }',
    "a.zip",
  ),
  INPUT_EMPTY: { files: { "a.csv": "" }, chain: 'from("$/a.csv", csv())' },
  INPUT_REPEATED: {
    files: { "a.txt": "a\n" },
    earlier: 'from(["a"])',
    earlierOut: "in/old",
    ...either('from("$/…", textLines())', "", "*.txt"),
  },
  FILE_CHANGED: {
    files: { "1.txt": "a\n" },
    later: { "1.txt": "a\nb\n", "2.txt": "c\n" },
    earlier: 'from("$/*.txt", newFiles(textLines()))',
    chain: 'from("$/*.txt", newFiles(textLines(), { ifChanged: "ignore" }))',
    options: { mode: "append" },
  },
  NUMBER_AMBIGUOUS: guessed("shop;amount\na;1.500\nb;2.250\n", '{ decimal: "," }'),
  DATE_AMBIGUOUS: guessed("day,n\n03/04/2026,1\n05/06/2026,2\n", '{ dateFormat: "dd/MM/yyyy" }'),
  NULL_AMBIGUOUS: guessed(workbookOf([["n"], [1], ["#DIV/0!"], [2]]), '{ nulls: ["#DIV/0!"] }', "a.xlsx"),
  TYPES_MIXED: either(
    'from([{ k: 1 }, { k: "1" }]).map(({ k }) => ({ k: … })).orderBy("k")',
    "k",
    "Number(k)",
  ),
  TEXT_AS_NUMBER: {
    files: { "a.csv": `n,m\n${lines(20, (n) => `${n * 70},1`)}soon,1\n7,1\n` },
    ...either('from("$/a.csv"…).orderBy("n")', "", ', guess({ nulls: ["soon"] })'),
  },
  PRECISION_LOST: guessed("x,n\n0.12345678901234567891,1\n", '{ fields: { x: "string" } }'),
  VALUE_CHANGED: guessed("base,n\nT,1\nF,2\n", '{ fields: { base: "string" } }'),
  FIELD_MISSING: {
    files: { "a.csv": "Age,n\n30,1\n" },
    ...either('from("$/a.csv").filter((row) => row.… > 18)', "age", "Age"),
  },
  BIGINT_AS_NUMBER: {
    files: { "a.csv": "id,n\n9007199254740993,1\n7,2\n" },
    ...either('from("$/a.csv").filter((row) => row.id === …)', "7", "7n"),
  },
  DATE_AS_TEXT: {
    files: days,
    ...either('from("$/a.csv").filter((row) => row.day >= …)', '"2025-03-05"', 'new Date("2025-03-05")'),
  },
  LOCAL_TIME: {
    only: "script",
    zone: "America/Denver",
    ...either(
      'from([1]).map((n) => ({ n, at: new (…)(n) })).union(from([{ n: 2, at: new Date(2) }])).orderBy("n")',
      "class extends Date { getTimezoneOffset() { return 0; } }",
      "Date",
    ),
  },
  ARGUMENT_MISREAD: either("from([5, 6]).filter(…)", "(n, index) => index > 0", "(n) => n > 5"),
  OUTER_STATE: {
    only: "job",
    ...either(
      "((seen) => from([1, 1])…)(new Set())",
      ".filter((n) => !seen.has(n) && seen.add(n))",
      ".distinct()",
    ),
  },
  NOT_DETERMINISTIC: {
    only: "job",
    top: "const lot = Math.random();",
    ...either("from([1]).map((n) => n * …)", "lot", "0.5"),
  },
  OBJECT_SHARED: either(
    'from([3, 1, 2]).mapBatches("turn", async (batch) => Object.assign(…, batch.map((n) => 4 - n)), { size: 3 })',
    "batch",
    "[]",
  ),
  INSTANCE_AMBIGUOUS: {
    only: "script",
    chain: "from([1]).map(() => ({ price: new (class Price { #cents = 5 })() }))",
  },
  INSTANCE_EDITED: {
    only: "script",
    ...either(
      "from([new (class { fee = 0; toJSON() { return { fee: this.fee / 100 }; } })()])….withFields({ n: () => 1 }).map((row) => Object.assign(row, { fee: 5 }))",
      "",
      ".map((row) => row.toJSON())",
    ),
  },
  JOIN_AMBIGUOUS: either(
    'from([{ id: … }]).keyBy(({ id }) => id).join("both", from([{ id: … }]).keyBy(({ id }) => id))',
    "null",
    "1",
  ),
  ESTIMATE_COARSE: either(
    "from(range(410)).map((n) => ({ year: 1980 + (n % 41) })).groupBy([], { middle: … })",
    'quantiles("year", [0.5])',
    'median("year")',
  ),
  ESTIMATES_EQUAL: either(
    "from(range(12)).map((n) => ({ mmHg: 755 + n })).groupBy([], { … })",
    'middle: quantiles("mmHg", [0.4, 0.5])',
    'middle: median("mmHg")',
  ),
  OBJECTS_COMPARED: {
    files: days,
    ...either(
      'from("$/a.csv").window({}, { end: overGroup(max("day")) }).filter((row) => row.day… === row.end…)',
      "",
      ".getTime()",
    ),
  },
  FIELD_UNCHECKED: {
    files: days,
    ...either('from("$/a.csv").map((row) => globalThis.isNaN.call(null, row.…))', "weight", "n"),
  },
  ORDER_LOST: {
    files: days,
    ...either('from("$/a.csv").distinct()….groupBy([], { n: last("n") })', "", '.orderBy("day")'),
  },
  ORDER_UNDEFINED: {
    files: days,
    ...either(
      'from("$/a.csv").joinOn(from([{ n: 1 }, { n: 2 }]), "n")….groupBy([], { n: last("n") })',
      "",
      '.orderBy("day")',
    ),
  },
  LOOP_UNFINISHED: either(
    'repeat("up", from([0]), …, (rows) => ({ next: rows.map((n) => n + 1), done: rows.total("most", max()).map((n) => n > 2) }))',
    "2",
    "9",
  ),
  STEP_UNUSED: {
    only: "job",
    chain: `definePipeline({ name: "unused", inputs: { n: range(3) }, plan: ({ n }) => (n.distinct(), { n }) })`,
  },
  OPTION_IGNORED: { ...guessed("a,b\n1,2\n"), ...either('from("$/a.csv", guess({ … }))', "colour: 1", "") },
  TYPE_LOST: {
    files: { "a.csv": "price\n1.50\n" },
    ...either(
      'from("$/a.csv", csv({ fields: { price: "decimal(5,2)" } })).map((row) => JSON.parse(JSON.stringify(row))).select("price").write(parquet(…))',
      "",
      '{ fields: { price: "decimal(5,2)" } }',
    ),
  },
  SCHEMAS_DIFFER: {
    earlier: "from([{ a: 1 }]).write(csv())",
    ...either("from([{ …: 2 }]).write(csv())", "b", "a"),
    options: { mode: "append" },
  },
  STORED_ROWS_LOST: {
    earlier: inDays("mon"),
    chain: inDays("tue"),
    fixed: inDays("mon"),
    options: { force: true },
  },
  OUTPUT_INCOMPLETE: {
    earlier: "from([{ n: 1 }])",
    chain: "from([{ n: 2 }]).filter(({ n }) => n > 5)",
    options: { mode: "replace-partitions" },
  },

  HEADER_ABSENT: guessed("1,2.5\n3,4.5\n", '{ header: ["a", "b"] }'),
  DOCUMENT_NOT_ROWS: guessed('{"data":[{"a":1},{"a":2}]}', '{ at: "data" }', "a.json"),
  ENCODING_GUESSED: guessed(
    Buffer.from("town,n\nKöln,1\nMünchen,2\n", "latin1"),
    '{ encoding: "windows-1252" }',
  ),
  EXTRAS_LEFT_OUT: guessed(
    zipOf({ "a.csv": "a,b\n1,2\n", "README.md": "# Hello" }),
    '{ only: "*.csv" }',
    "a.zip",
  ),
  READ_AS_TEXT: guessed(`n,m\n${lines(20, (n) => `${n},1`)}soon,1\n7,1\n`, '{ nulls: ["soon"] }'),
  RECORDS_SKIPPED: {
    only: "script",
    files: { "a.jsonl": "1\n{\n" },
    chain: 'from("$/a.jsonl", jsonLines())',
    options: { skipBadRecords: 1 },
  },
  CHECK_WARNED: either('from([1]).check("some", { rows: { min: … }, onFailure: "warn" })', "2", "1"),
  WORK_WASTED: {
    chain: 'from([1, 2]).mapAsync("call", async (n) => n).limit(1)',
    fixed: 'from([1, 2]).limit(1).mapAsync("call", async (n) => n)',
  },
  UPKEEP_INCOMPLETE: {
    only: "script",
    chain: `from([1]).mapAsync("call", async (n) => n, { open: () => ({ [Symbol.dispose]() { throw new Error("stuck"); } }) })`,
  },
};
