import { gzipSync } from "node:zlib";
import { jsonLines } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const { reader } = jsonLines();

test("each line is one JSON value; blank lines are skipped and offsets stay right", async () => {
  const path = fileOf(folder, "values.jsonl", '\uFEFF{"a":1}\n\n  \t\r\n"é"\r\n null\n[1,\t2]\n\n5');
  expect(await recordsOf(reader, [rangeOf(path)])).toEqual([
    { record: { a: 1 }, offset: 3 },
    { record: "é", offset: 17 },
    { record: null, offset: 23 },
    { record: [1, 2], offset: 29 },
    { record: 5, offset: 37 },
  ]);
});

test("a line that is not JSON is refused with file, offset and the parser's reason", async () => {
  const path = fileOf(folder, "bad.jsonl", '{"a":1}\n{"a":}\n');
  await expect(recordsOf(reader, [rangeOf(path)])).rejects.toMatchObject({
    code: "RECORD_MALFORMED",
    details: { path, offset: 8 },
    message: expect.stringContaining("Unexpected token"),
  });
});

test("a key named __proto__ is data", async () => {
  const path = fileOf(folder, "proto.jsonl", '{"__proto__":{"polluted":true},"x":1}\n');
  const [found] = await recordsOf(reader, [rangeOf(path)]);
  expect(Object.keys(found!.record as object)).toEqual(["__proto__", "x"]);
  expect((found!.record as { polluted?: boolean }).polluted).toBeUndefined();
  expect(({} as { polluted?: boolean }).polluted).toBeUndefined();
});

test("splits anywhere give each value once", async () => {
  const text = Array.from(
    { length: 20 },
    (_, i) => `{"i":${i},"s":"${"é".repeat(i)}"}${i % 3 ? "\n" : "\r\n\n"}`,
  ).join("");
  const path = fileOf(folder, "split.jsonl", text);
  const whole = await recordsOf(reader, [rangeOf(path)]);
  expect(whole.map((found) => (found.record as { i: number }).i)).toEqual(
    Array.from({ length: 20 }, (_, i) => i),
  );
  for (let cut = 1; cut < Buffer.byteLength(text); cut += 1) {
    const found = await recordsOf(reader, [rangeOf(path, 0, cut), rangeOf(path, cut)], { blockBytes: 50 });
    expect(found, `cut at ${cut}`).toEqual(whole);
  }
});

/** The values that a whole file gives, by every block size. */
async function valuesOf(content: string | Uint8Array, options = {}): Promise<unknown[]> {
  const path = fileOf(folder, "document.json", content);
  const found = await recordsOf(jsonLines(options).reader, [rangeOf(path)]);
  for (const blockBytes of [1, 7, 64]) {
    expect(await recordsOf(jsonLines(options).reader, [rangeOf(path)], { blockBytes })).toEqual(found);
  }
  return found.map(({ record }) => record);
}

const table = [
  { id: 1, note: 'a "quoted", [odd] {text} \\' },
  { id: 2, tags: ["x", { y: [] }], note: "é\n" },
];

describe("a JSON array", () => {
  test.each([
    ["on one line", JSON.stringify(table)],
    ["on one line, with an end", `${JSON.stringify(table)}\n\n`],
    ["over lines", JSON.stringify(table, null, 2)],
    ["with an element a line", `[\r\n${table.map((row) => JSON.stringify(row)).join(",\r\n")}\r\n]\r\n`],
    ["behind a byte-order mark", `\uFEFF${JSON.stringify(table, null, "\t")}`],
  ])("gives its elements: %s", async (_, text) => {
    expect(await valuesOf(text)).toEqual(table);
    expect(await valuesOf(gzipSync(text))).toEqual(table);
    expect(await valuesOf(Buffer.from(`\uFEFF${text.replace("\uFEFF", "")}`, "utf16le"))).toEqual(table);
    expect(await valuesOf(text, { fields: { id: "int32" } })).toEqual([{ id: 1 }, { id: 2 }]);
  });

  test("is one record where the option says that lines are records", async () => {
    expect(await valuesOf(`${JSON.stringify(table)}\n`, { lines: true })).toEqual([table]);
    expect(await valuesOf(`${JSON.stringify(table)}\n`, { lines: false })).toEqual(table);
    const path = fileOf(folder, "rows.jsonl", `${JSON.stringify(new Array(2000).fill(table[1]))}\n`);
    const plan = await planSplits({
      inputs: [path],
      reader: jsonLines({ lines: true }).reader,
      splitBytes: 10_000,
    });
    expect(plan.length).toBeGreaterThan(1);
    const found = await Promise.all(
      plan.map(({ ranges }) => recordsOf(jsonLines({ lines: true }).reader, ranges)),
    );
    expect(found.flat()).toHaveLength(1);
  });

  test("has no records where it is empty, as the last of several pages is", async () => {
    expect(await valuesOf("[]\n")).toEqual([]);
    expect(await valuesOf("[ ]")).toEqual([]);
  });

  test("names the place of an element in the file", async () => {
    const path = fileOf(folder, "places.json", '[\n  {"a": 1},\n  {"a": 2}\n]');
    const found = await recordsOf(jsonLines().reader, [rangeOf(path)]);
    expect(found.map(({ offset }) => offset)).toEqual([0, 13]);
  });

  test("is read by one task, whatever its size", async () => {
    const path = fileOf(folder, "large.json", JSON.stringify(new Array(2000).fill(table[1]), null, 1));
    const plan = await planSplits({ inputs: [path], reader: jsonLines().reader, splitBytes: 10_000 });
    expect(plan).toHaveLength(1);
    expect(await recordsOf(jsonLines().reader, plan[0]!.ranges)).toHaveLength(2000);
    // As an earlier version may have planned it.
    expect(await recordsOf(jsonLines().reader, [rangeOf(path, 0, 9000), rangeOf(path, 9000)])).toHaveLength(
      2000,
    );
  });

  test.each(['[\n{"a":1},\n]', '[\n{"a":1},,{"a":2}]', "[\n1,2}", '[{"a":1},\n{"a":2}', "[\n1 2,\n3:4]"])(
    "is refused where it is not JSON: %j",
    async (text) => {
      await expect(valuesOf(text)).rejects.toMatchObject({ code: "RECORD_MALFORMED" });
    },
  );

  test.each([
    [
      '["a",1]\n["b",2]\n',
      [
        ["a", 1],
        ["b", 2],
      ],
    ],
    ['["a",1]\n', [["a", 1]]],
    ['[{"a":1}]\n[{"a":2},{"a":3}]\n', [[{ a: 1 }], [{ a: 2 }, { a: 3 }]]],
    ["[]\n[]\n", [[], []]],
  ])("is a record where it is a line of records: %j", async (text, records) => {
    expect(await valuesOf(text)).toEqual(records);
  });

  test("is a record, however long the first of several lines", async () => {
    const long = [{ text: "x".repeat(300_000) }];
    expect(await valuesOf(`${JSON.stringify(long)}\n[]\n`)).toEqual([long, []]);
  });
});

describe("values that are not one a line", () => {
  test.each([
    ['{\n  "a": 1\n}\n{\n  "a": 2\n}\n', [{ a: 1 }, { a: 2 }]],
    ['{"a":1}{"a":"}{"} {"a":3}\n{"a":4}\n', [{ a: 1 }, { a: "}{" }, { a: 3 }, { a: 4 }]],
    ['1 "two" [3]\n', [1, "two", [3]]],
  ])("are records: %j", async (text, records) => {
    expect(await valuesOf(text)).toEqual(records);
  });

  test("leave a cut-off first line to be skipped", async () => {
    const path = fileOf(folder, "cut.jsonl", '{"a":\n{"a":2}\n{"a":3}\n');
    const records: unknown[] = [];
    const batches = createRecordSource(jsonLines().reader, { skipsMalformed: true }).batches({
      ranges: [rangeOf(path)],
    });
    for await (const batch of batches) records.push(...batch.records);
    expect(records).toEqual([{ a: 2 }, { a: 3 }]);
  });
});

describe("numbers", () => {
  test("that a double does not hold are bigints", async () => {
    const text =
      '{"id":1234567890123456789,"s":"1234567890123456789","f":0.1234567890123456,"n":[-9007199254740993]}\n';
    expect(await valuesOf(`${text}{"id":9007199254740991,"e":12345678901234567e3}\n`)).toEqual([
      { id: 1234567890123456789n, s: "1234567890123456789", f: 0.1234567890123456, n: [-9007199254740993n] },
      { id: 9007199254740991, e: 12345678901234567e3 },
    ]);
  });

  test("are whole ones with zeros behind a point as well", async () => {
    expect(
      await valuesOf(
        '{"n":[76543210987654321098.0, 7.0],"s":"76543210987654321098.0"}\n[9007199254740993.25]\n',
      ),
    ).toEqual([{ n: [76543210987654321098n, 7], s: "76543210987654321098.0" }, [2 ** 53 + 2]]);
  });

  test("are told from strings that look like them", async () => {
    const text = String.raw`{"a":"\u0023123","b":"#5","c":"\\u0023","d":"7, 1234567890123456789 ,","e":1234567890123456789}`;
    expect(await valuesOf(`${text}\n`)).toEqual([
      { a: "#123", b: "#5", c: "\\u0023", d: "7, 1234567890123456789 ,", e: 1234567890123456789n },
    ]);
  });

  test("may be those that Python writes as words", async () => {
    expect(await valuesOf('{"a":NaN,"b":[Infinity,-Infinity],"c":"NaN","#":"#1"}\n')).toEqual([
      { a: Number.NaN, b: [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY], c: "NaN", "#": "#1" },
    ]);
    await expect(valuesOf('{"a":nan}\n')).rejects.toMatchObject({ code: "RECORD_MALFORMED" });
  });

  test("are what they say, whatever else a line holds", async () => {
    const leaf = fc.oneof(
      fc.string().map((value) => ({ text: JSON.stringify(value), value })),
      fc
        .double({ noDefaultInfinity: true, noNaN: true })
        .map((value) => ({ text: value.toExponential(), value: value + 0 })),
      fc.bigInt({ min: -(10n ** 20n), max: 10n ** 20n }).map((value) => ({
        text: String(value),
        value:
          String(Number(value)) === String(value) && BigInt(Number(value)) === value ? Number(value) : value,
      })),
    );
    const line = fc.dictionary(fc.string(), fc.array(leaf, { maxLength: 3 })).map((fields) => {
      const entries = Object.entries(fields);
      const texts = entries.map(
        ([name, list]) => `${JSON.stringify(name)}:[${list.map(({ text }) => text).join(" ,")}]`,
      );
      const values = entries.map(([name, list]) => [name, list.map(({ value }) => value)]);
      return { text: `{${texts.join(", ")}}`, value: Object.fromEntries(values) as unknown };
    });
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 5 }), async (lines) => {
        const path = fileOf(folder, "any.jsonl", lines.map(({ text }) => `${text}\n`).join(""));
        const found = await recordsOf(jsonLines().reader, [rangeOf(path)]);
        expect(found.map(({ record }) => record)).toEqual(lines.map(({ value }) => value));
      }),
    );
  });
});

test.each(["", ".00"])(
  "a declared number is not rounded, but read as a bigint, with %j behind",
  async (zeros) => {
    const text = `{"id":1234567890123456789${zeros}}\n{"id":5}\n`;
    await expect(valuesOf(text, { fields: { id: "number" } })).rejects.toThrow('declare it as "bigint"');
    expect(await valuesOf(text, { fields: { id: "bigint" } })).toEqual([
      { id: 1234567890123456789n },
      { id: 5n },
    ]);
  },
);

test("what shows how a compressed file is written is read as well", async () => {
  const lines = Array.from({ length: 3000 }, (_, index) => ({ index, text: "x".repeat(index % 50) }));
  const bytes = gzipSync(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  expect(await valuesOf(bytes)).toEqual(lines);
});
