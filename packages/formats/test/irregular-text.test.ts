/** Irregular CSV and JSON: read rightly, refused, or read with a warning that names the option. */
import { csv, FanfoldError, jsonLines, parquet, type Reader, splitFields, textLines } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { beginWarnings } from "../src/reader-warning.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { withWarnings } from "./warnings.js";

const folder = temporaryFolder();

async function read(
  { reader }: Reader<unknown>,
  content: string | Buffer,
  name = "input",
): Promise<{ result: unknown[]; warnings: string }> {
  const ranges = [rangeOf(fileOf(folder, name, content))];
  return withWarnings(async () => (await recordsOf(reader, ranges)).map(({ record }) => record));
}
const quietly = (...result: unknown[]): object => ({ result, warnings: "" });

describe("the header", () => {
  test.each([
    ["Ferries\nisle;2019;2020\nAls;1;2\n", { isle: "Als", 2019: "1", 2020: "2" }],
    [
      "Ferries,,\nby month,,\n,2024-01,2024-02\nAls,1,2\n",
      { column1: "Als", "2024-01": "1", "2024-02": "2" },
    ],
  ])("is found below a title if it names periods: %j", async (text, row) => {
    expect(await read(csv(), text)).toEqual(quietly(row));
  });

  test("with an unnamed column stays the header above a row without numbers", async () => {
    const { result, warnings } = await read(csv(), "isle,,boats\nAls,,4\nHven,small,none\nMön,,2\n");
    expect(result).toHaveLength(3);
    expect(warnings).toContain("the header may be line 1 or line 3");
  });

  test.each([
    ["Sizes,,\nshoe,38,41\nboot,5,6\n", "csv({ skip: 1 })"],
    ["Ferries\nsummer\nall lines\nisle;boats\nAls;4\n", "skip"],
    ["isle,,boats\nAls,big,none\nMön,,2\n", "or line 1"],
    ["404,200,301\n5,70,2\n", "may be data"],
    ["remark\nwet; cold\ndry\nwarm; still\n", "its first row has one column"],
  ])("is doubted in %j, and refused by strict", async (text, advice) => {
    expect((await read(csv(), text)).warnings).toContain(advice);
    await expect(read(csv({ strict: true }), text)).rejects.toThrow(advice);
  });
});

test("a short row gets empty cells and a warning, but is a bad record where those are skipped", async () => {
  const text = "isle,boats,note\nAls,4,x\nHven,2\n";
  const { result, warnings } = await read(csv({ fields: { boats: "int32", note: "string" } }), text);
  expect(result).toEqual([
    { boats: 4, note: "x" },
    { boats: 2, note: "" },
  ]);
  expect(warnings).toContain('the row "Hven,2" has 2 fields for 3 columns');
  expect(
    await recordsOf(csv().reader, [rangeOf(fileOf(folder, "short", text))], { skipsMalformed: true }),
  ).toHaveLength(1);
});

test("each attempt gets a warning once, although its reader outlives it", async () => {
  const format = csv<{ isle: string; typo: string }>();
  const warningsIn = async (isNewAttempt: boolean): Promise<string> => {
    if (isNewAttempt) beginWarnings();
    const { result, warnings } = await read(format, "isle,boats\nAls,4\nTotal,4\n");
    return warnings + (await withWarnings(() => (result[0] as { typo: string }).typo)).warnings;
  };
  const first = await warningsIn(true);
  expect(first).toMatch(/total.*"typo"/is);
  expect([await warningsIn(false), await warningsIn(true)]).toEqual(["", first]);
});

test("lines may end in two returns and a line feed, also where the file is split", async () => {
  const text = `isle,note\r\r\n${'Als,"a, b"\r\r\nHven,c\r\r\n'.repeat(50)}`;
  const rows = new Array(50)
    .fill([
      { isle: "Als", note: "a, b" },
      { isle: "Hven", note: "c" },
    ])
    .flat();
  for (const { reader } of [
    csv(),
    csv({ header: ["isle", "note"], fields: { isle: "string", note: "string" } }),
  ]) {
    const splits = await planSplits({ inputs: [fileOf(folder, "returns", text)], reader, splitBytes: 100 });
    expect(
      (
        await recordsOf(
          reader,
          splits.flatMap(({ ranges }) => ranges),
        )
      ).map(({ record }) => record),
    ).toEqual(rows);
  }
});

test("a backslash before a delimiter is read with the option that the refusal names", async () => {
  const text = "n,isle\n1,Als\n2,Hven\\, Sweden\n3,a\\\\\n";
  await expect(read(csv(), text)).rejects.toThrow("csv({ unquotedEscapes: true })");
  expect(await read(csv({ unquotedEscapes: true, fields: { isle: "string" } }), text)).toEqual(
    quietly({ isle: "Als" }, { isle: "Hven, Sweden" }, { isle: "a\\" }),
  );
});

test("amounts of money are read with the option that the refusal names, in one currency", async () => {
  const fields = { sum: "number" } as const;
  const text = "n;sum\n1;1.250,50 €\n2;(3,25 €)\n3;4,00-\n4;\u22125\n5;-€ 6\n";
  await expect(read(csv({ fields }), text)).rejects.toThrow('csv({ currency: "€", decimal: "," })');
  const euros = csv({ fields, currency: "€", decimal: "," });
  expect(await read(euros, text)).toEqual(quietly(...[1250.5, -3.25, -4, -5, -6].map((sum) => ({ sum }))));
  for (const cell of ["$5", "1€2", "€", "(-1)"])
    await expect(read(euros, `n;sum\n1;${cell}\n`)).rejects.toThrow("not a number");
});

describe("a file of another format", () => {
  test.each([
    ['<isles><isle n="1"/></isles>', "XML, not CSV; use the package fast-xml-parser"],
    ['{"isle":"Als","boats":4}\n', "jsonLines()"],
    ['[\n  {\n    "isle": "Als"\n  }\n]\n', "jsonLines()"],
  ])("is refused: %j", (text, name) => expect(read(csv(), text)).rejects.toThrow(name));

  test.each([
    ["isle | boats\n--- | ---\nAls | 4\n", "Markdown"],
    ["isles:\n  - name: Als\n    boats: 4\n", "YAML"],
    ["[ferry]\nisle=Als\n", "INI"],
  ])("gets a warning: %j", async (text, name) => expect((await read(csv(), text)).warnings).toContain(name));

  test.each([
    ["ARROW1\0\0", "an Arrow file"],
    ["ORC\x11\0\0\n", "an ORC file"],
    ["Obj\x01\x04", "an Avro file, not a Parquet file; read it with avro()"],
    ["PARE\x40\0\0\0", "encrypted"],
    ["\x1f\x9d\x90", "decompress it first"],
    ["\x07\0\x01\0", "not text either"],
  ])("is named by parquet(): %j", (head, name) =>
    expect(read(parquet(), Buffer.from(head, "latin1"))).rejects.toThrow(name),
  );
});

test("an output of tsv() that is read without its escapes gets a warning", async () => {
  const text = "a\\\\b\t1\n";
  expect((await read(splitFields({ fields: [0] }), text, "part-00003.tsv")).warnings).toContain(
    "escapes: true",
  );
  expect(await read(splitFields({ fields: [0], escapes: true }), text, "part-00003.tsv")).toEqual(
    quietly(["a\\b"]),
  );
  expect(await read(splitFields({ fields: [0] }), text, "paths.tsv")).toEqual(quietly(["a\\\\b"]));
});

test.each<[string, Reader<unknown>, string | Buffer, unknown[]]>([
  ["rows of delimiters", csv({ emptyRows: "keep", fields: { a: "string" } }), "a,b,c\n,,\n", [{ a: "" }]],
  [
    "a first row that equals header",
    csv({ header: ["a"], repeatedHeaders: "keep" }),
    "a\nb\n",
    [{ a: "a" }, { a: "b" }],
  ],
  ["bytes 0x80 to 0x9f", textLines({ encoding: "binary" }), Buffer.from([0x80, 0xe9]), ["\x80é"]],
  ["a lone return", textLines({ lineEnd: "\n" }), "a\rb", ["a\rb"]],
  [
    "long numbers in JSON",
    jsonLines({ longNumbers: "round" }),
    '{"a":[9007199254740993]}',
    [{ a: [2 ** 53] }],
  ],
  [
    "declared long numbers in JSON",
    jsonLines({ longNumbers: "round", fields: { a: "number", b: "bigint" } }),
    '{"a":9007199254740993,"b":9007199254740993}',
    [{ a: 2 ** 53, b: 2n ** 53n + 1n }],
  ],
  [
    "long numbers in CSV",
    csv({ longNumbers: "round", fields: { a: "number" } }),
    "a\n9007199254740993\n",
    [{ a: 2 ** 53 }],
  ],
])("an option gives the reading of e699c5b for %s", async (_, format, content, records) => {
  expect(await read(format, content)).toEqual(quietly(...records));
});

test("a TypeError about a bigint names the field and the option", async () => {
  const path = fileOf(folder, "ids", '{"n":1}\n{"n":2,"user":{"id":9007199254740993}}\n');
  const [source, split] = [createRecordSource(jsonLines().reader), { ranges: [rangeOf(path)] }];
  for await (const _ of source.batches(split)) break;
  const error = new FanfoldError(
    "USER_CODE_FAILED",
    "map threw TypeError: Cannot mix BigInt and other types",
    { details: { path, offset: 8 } },
  );
  expect((await source.withLine!(error, split)).message).toMatch(
    /"user\.id" is a bigint.*longNumbers: "round"/,
  );
});

test("UTF-16 that ends in half a character is read to its end in any split", async () => {
  const path = fileOf(
    folder,
    "odd",
    Buffer.concat([Buffer.from("\uFEFFab\ncdefgh", "utf16le"), Buffer.of(1)]),
  );
  const { reader } = textLines({ invalid: "replace" });
  const found = await recordsOf(reader, [rangeOf(path, 0, 10), rangeOf(path, 10)]);
  expect(found.map(({ record }) => record)).toEqual(["ab", "cdefgh\uFFFD"]);
});

test("rows of nothing but another delimiter are one column", async () => {
  expect((await read(csv({ delimiter: ";", skip: 0 }), "|\n|\n|\n")).result).toEqual([
    { "|": "|" },
    { "|": "|" },
  ]);
});
