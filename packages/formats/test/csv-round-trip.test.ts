/** Texts that `csv()` writes come back as they were, by its own reader and by Python's. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { type CsvOptions, csv } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createSinkFactory } from "../src/index.js";
import { rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { hasPython } from "./python.js";

const folder = temporaryFolder();
const isPythonHere = hasPython([], "CSV texts in Python");

const texts: readonly string[] = [
  ...[
    "",
    "plain",
    " before",
    "behind ",
    " ",
    "\t",
    "a\tb",
    "a,b",
    "a;b",
    "a|b",
    "\u00a0",
    "\u2028",
    "\ufeffmark",
  ],
  ...[
    '"',
    '""',
    'say "hi"',
    "'",
    "it's",
    "\\",
    'a\\"b',
    "C:\\new\\table",
    "\\N",
    "NA",
    "null",
    "# none",
    "sep=;",
  ],
  ...["\n", "two\nlines", "two\r\nlines", "\r", "end\r", "=1+2", "007", "1E5", "true", "Zoë 𝒳"],
];

const dialects: readonly (readonly [CsvOptions, python: string])[] = [
  [{}, ""],
  [{ delimiter: ";" }, 'delimiter=";"'],
  [{ delimiter: "\t" }, 'delimiter="\\t"'],
  [{ quote: "'" }, `quotechar="'"`],
  [{ escape: "\\" }, 'escapechar="\\\\", doublequote=False'],
];

function written(options: CsvOptions, pairs: readonly (readonly [unknown, unknown])[]): string {
  const sink = createSinkFactory().open(csv(options).writer, `${folder}/written`);
  for (const [key, value] of pairs) sink.writePair(key, value);
  return sink.close().path;
}

async function rowsOf(options: CsvOptions, path: string): Promise<unknown[]> {
  return (await recordsOf(csv(options).reader, [rangeOf(path)])).map(({ record }) => record);
}

describe.each(dialects)("with %j", (options, python) => {
  const expected = texts.map((value, index) => ({ key: String(index), value }));
  const path = (): string => written(options, [...texts.entries()]);

  test("texts are read back", async () => {
    expect(await rowsOf(options, path())).toEqual(expected);
  });

  test.skipIf(!isPythonHere)("texts are read by Python", () => {
    const program = `import csv, json, sys
rows = csv.DictReader(open(sys.argv[1], newline="", encoding="utf-8"), ${python})
print(json.dumps(list(rows)))`;
    const { stdout, stderr } = spawnSync("python3", ["-c", program, path()], { encoding: "utf8" });
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual(expected);
  });
});

test("what is written with one delimiter, or with backslashes, is read without an option", async () => {
  for (const options of [{ delimiter: ";" }, { delimiter: "\t" }, { escape: "\\" }] as const) {
    const path = written(options, [...texts.entries()]);
    const rows = (await rowsOf({}, path)) as { readonly value: string }[];
    expect(rows.map(({ value }) => value)).toEqual(texts);
  }
});

test("nothing is null, and two quotes are an empty text", async () => {
  const columns = ["a", "b", "c"];
  const path = written({ columns }, [
    ["x", ["", null]],
    [null, [null, null]],
  ]);
  expect(readFileSync(path, "utf8")).toBe('a,b,c\nx,"",\n"",,\n');
  expect(await rowsOf({}, path)).toHaveLength(2);
});

test("numbers have the decimal separator that the job names, both ways", async () => {
  const options = { delimiter: ";", decimal: "," } as const;
  const path = written(options, [
    ["a", 12.5],
    ["b", 1e21],
    ["c", -0.25],
  ]);
  const declared = csv({ ...options, fields: { key: "string", value: "number" } }).reader;
  const found = (await recordsOf(declared, [rangeOf(path)])).map(({ record }) => record);
  expect(found).toEqual([
    { key: "a", value: 12.5 },
    { key: "b", value: 1e21 },
    { key: "c", value: -0.25 },
  ]);
});

test("for a spreadsheet, texts that it would change are formulas that give them", async () => {
  const given = [
    "=1+2",
    "007",
    "1E5",
    "2-3",
    "TRUE",
    "@sum",
    "plain",
    'say "5"',
    "x".repeat(300),
    `=${"y".repeat(300)}`,
  ];
  const path = written(
    { spreadsheet: true },
    given.map((text) => [text, 7]),
  );
  const rows = (await rowsOf({}, path)) as { readonly key: string; readonly value: string }[];
  expect(rows.map(({ key }) => key)).toEqual([
    ...[
      '="=1+2"',
      '="007"',
      '="1E5"',
      '="2-3"',
      '="TRUE"',
      '="@sum"',
      "plain",
      '="say ""5"""',
      "x".repeat(300),
    ],
    `="=${"y".repeat(254)}"&"${"y".repeat(46)}"`,
  ]);
  expect(new Set(rows.map(({ value }) => value))).toEqual(new Set(["7"]));
});

test("without quotes, a text that needs them is refused", () => {
  expect(() => written({ quote: false }, [["a", "b,c"]])).toThrow("it has a delimiter or a line end");
});
