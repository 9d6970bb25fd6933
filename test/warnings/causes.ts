/** A small cause for each code of a warning. `$/` in the source stands for the folder of the files. */
import type { WarningCode } from "../../packages/job/src/index.js";
import { zipOf } from "../../scripts/sweep/zip-files.js";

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

const shops = { north: 10, south: 35 };
const times = (count: number, row: (n: number) => unknown): unknown[] =>
  Array.from({ length: count }, (_, n) => row(n));

/** The rows after the remedy of each stop, in any order. */
export const remedied: Partial<Record<WarningCode, readonly unknown[]>> = {
  HEADER_AMBIGUOUS: times(12, (amount) => ({ shop: "x", town: "Graz", amount })),
  FORMAT_AMBIGUOUS: ['{"a":1}', '{"a":2,'],
  ROW_NOT_DATA: Object.entries(shops).map(([shop, amount]) => ({ shop, amount })),
  ROW_INCOMPLETE: [...times(25, (n) => ({ a: "x", b: n % 20, c: 3 })), { a: "y", b: 4, c: null }],
  COLUMN_MISSING: [{ all: 5 }],
  DATA_LEFT_OUT: [{ a: 1, b: 2 }],
  INPUT_REPEATED: ["a"],
  NUMBER_AMBIGUOUS: [
    { shop: "a", amount: 1500 },
    { shop: "b", amount: 2250 },
  ],
  DATE_AMBIGUOUS: [
    { day: "2026-04-03T00:00:00.000Z", n: 1 },
    { day: "2026-06-05T00:00:00.000Z", n: 2 },
  ],
  NULL_AMBIGUOUS: [{ all: 4 }],
  TYPES_MIXED: [{ k: 1 }, { k: 1 }],
  TEXT_AS_NUMBER: [...times(20, (n) => ({ n: n * 70, m: 1 })), { n: 7, m: 1 }, { n: null, m: 1 }],
  PRECISION_LOST: ["7000000000000001000"],
  FIELD_MISSING: [{ Age: 30, n: 1 }],
  BIGINT_AS_NUMBER: [{ n: 2 }],
  DATE_AS_TEXT: [{ day: "2025-03-10T00:00:00.000Z", n: 2 }],
  OBJECTS_COMPARED: [{ day: "2025-03-10T00:00:00.000Z", n: 2, end: "2025-03-10T00:00:00.000Z" }],
  ORDER_LOST: [{ n: 2 }],
  LOCAL_TIME: [1, 2].map((n) => ({ n, at: new Date(n).toISOString() })),
  ARGUMENT_MISREAD: [6],
  OUTER_STATE: [1],
  NOT_DETERMINISTIC: [0.5],
  OBJECT_SHARED: [1, 3, 2],
  INSTANCE_AMBIGUOUS: [{ price: 5 }],
  JOIN_AMBIGUOUS: [[1, [{ id: 1 }, { id: 1 }]]],
  LOOP_UNFINISHED: [4],
  STEP_UNUSED: [0, 1],
  TYPE_LOST: [{ price: "1.50" }],
  SCHEMAS_DIFFER: [{ a: 1 }, { a: 2 }],
};

export const causes: Partial<Record<WarningCode, Cause>> = {
  HEADER_AMBIGUOUS: guessed(
    `town,n\n${lines(6, (n) => `Ulm,${n}`)}\nshop,town,amount\n${lines(12, (n) => `x,Graz,${n}`)}`,
    "{ skip: 8 }",
  ),
  FORMAT_AMBIGUOUS: guessed('{"a":1}\n{"a":2,\n', '{ format: "textLines" }', "a.log"),
  ROW_NOT_DATA: guessed("shop,amount\nnorth,10\nsouth,35\nTotal,45\n", '{ totals: "drop" }'),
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
  NUMBER_AMBIGUOUS: guessed("shop;amount\na;1.500\nb;2.250\n", '{ decimal: "," }'),
  DATE_AMBIGUOUS: guessed("day,n\n03/04/2026,1\n05/06/2026,2\n", '{ dateFormat: "dd/MM/yyyy" }'),
  NULL_AMBIGUOUS: either(
    "from([{ n: 2 }, {}]).groupBy([], { all: sum((row) => … * 2) })",
    "row.n",
    "(row.n ?? 0)",
  ),
  TYPES_MIXED: either(
    'from([{ k: 1 }, { k: "1" }]).map(({ k }) => ({ k: … })).orderBy("k")',
    "k",
    "Number(k)",
  ),
  TEXT_AS_NUMBER: {
    files: { "a.csv": `n,m\n${lines(20, (n) => `${n * 70},1`)}soon,1\n7,1\n` },
    ...either('from("$/a.csv"…).orderBy("n")', "", ', guess({ nulls: ["soon"] })'),
  },
  PRECISION_LOST: {
    files: { "a.csv": "id,n\n7000000000000001000,1\n" },
    ...either(
      'from("$/a.csv", csv({ fields: { id: "…" } })).map(({ id }) => String(id))',
      "number",
      "bigint",
    ),
  },
  FIELD_MISSING: {
    files: { "a.csv": "Age,n\n30,1\n" },
    ...either('from("$/a.csv").filter((row) => row.… > 18)', "age", "Age"),
  },
  BIGINT_AS_NUMBER: {
    files: { "a.csv": "id,n\n9007199254740993,1\n7,2\n" },
    ...either('from("$/a.csv").filter((row) => … === 7).select("n")', "row.id", "Number(row.id)"),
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
    ...either(
      "from([1]).map(() => ({ price: new (class Price { #cents = 5; … })() }))",
      "",
      "toJSON() { return this.#cents; }",
    ),
  },
  JOIN_AMBIGUOUS: either(
    'from([{ id: … }]).keyBy(({ id }) => id).join("both", from([{ id: … }]).keyBy(({ id }) => id))',
    "null",
    "1",
  ),
  ESTIMATE_COARSE: either(
    "from(range(4200)).map((n) => ({ n: 1e9 + n })).groupBy([], { middle: … })",
    'quantiles("n", [0.5])',
    'median("n")',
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
  LOOP_UNFINISHED: either(
    'repeat("up", from([0]), …, (rows) => ({ next: rows.map((n) => n + 1), done: rows.total("most", max()).map((n) => n > 2) }))',
    "2",
    "9",
  ),
  STEP_UNUSED: {
    only: "job",
    ...either(
      'definePipeline({ name: "unused", inputs: { n: range(2) }, plan({ n }) { const result = n.write(jsonLines()); return { result… }; } })',
      ": n",
      "",
    ),
  },
  OPTION_IGNORED: {
    ...guessed('{"a":1}\n', undefined, "a.jsonl"),
    ...either('from("$/a.jsonl", guess({ … }))', 'format: "jsonLines", delimiter: ";"', ""),
  },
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

  COLUMN_ADDED: {
    files: days,
    ...either('from("$/a.csv", csv({ fields: { n: "int32"… } }))', ', rebate: "int32?"', ""),
  },
  DATA_UNUSUAL: {
    files: days,
    ...either(
      'from("$/a.csv", csv({ fields: { n: "bigint" } })).withFields({ one: ({ n }) => … })',
      "n / n",
      "Number(n) / Number(n)",
    ),
  },
  HEADER_ABSENT: guessed("1,2.5\n3,4.5\n", '{ header: ["a", "b"] }'),
  DOCUMENT_NOT_ROWS: guessed('{"data":[{"a":1},{"a":2}]}', '{ at: "data" }', "a.json"),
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
