/** Parquet files: pyarrow, pandas and DuckDB read what Fanfold writes, and Fanfold reads what they write. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import {
  fineTimeAt,
  inFolders,
  type ParquetSpec,
  parquet,
  type Reader,
  textLines,
  type Writer,
} from "@fanfold/job";
import type { InputStore } from "@fanfold/stores";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { ObjectFile } from "../../stores/src/objects/object-file.js";
import { createRecordSource, planSplits, tableOf } from "../../tables/src/index.js";
import { createSinkFactory } from "../src/index.js";
import { openParquet } from "../src/parquet/parquet-file.js";
import { parquetBatches } from "../src/parquet/parquet-records.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();

async function written(format: Writer, rows: readonly unknown[], name = "written"): Promise<string> {
  const sinks = createSinkFactory();
  await sinks.load?.([format.writer]);
  const sink = sinks.open(format.writer, join(folder, name));
  for (const row of rows) sink.writeValue(row);
  await sink.settled?.();
  return sink.hasNothing === true ? "no file" : sink.close().path;
}

async function rowsOf(format: Reader<unknown>, path: string): Promise<unknown[]> {
  return (await recordsOf(format.reader, [rangeOf(path)])).map(({ record }) => record);
}

describe("a Parquet file of our own", () => {
  const rows = [
    { id: 2n ** 62n, word: "é", when: new Date(5), parts: [1, null], place: { town: "Ulm", at: [[1]] } },
    { id: null, word: null, when: null, parts: null, place: null },
    { id: -1n, word: "", when: new Date(-1), parts: [], place: { town: null, at: [] } },
  ];

  test("gives back the rows, with columns of the first ones or as declared", async () => {
    const path = await written(parquet(), rows);
    expect(await rowsOf(parquet(), path)).toEqual([rows[0], rows[1], { ...rows[2], id: -1 }]);
    const declared = parquet({ fields: { id: "bigint?", word: "string?" } });
    expect(await rowsOf(declared, path)).toEqual([
      { id: 2n ** 62n, word: "é" },
      { id: undefined, word: undefined },
      { id: -1n, word: "" },
    ]);
    expect(await tableOf({ inputs: [], ...declared }).describe({ ranges: [rangeOf(path)] }, {})).toBe(
      "2 of 5 columns, 3 rows in 1 row group",
    );
  });

  test("is fetched from an object store only as far as its columns are declared", async () => {
    const wide = Array.from({ length: 500 }, () =>
      Object.fromEntries([..."abcdefghijkl"].map((name) => [name, new Uint8Array(randomBytes(1000))])),
    );
    const path = await written(parquet(), wide, "wide");
    const object = readFileSync(path);
    let fetchedBytes = 0;
    const read: InputStore["read"] = async (_key, { start, end }) => {
      fetchedBytes += end - start;
      return object.subarray(start, end);
    };
    const file = new ObjectFile({ read } as InputStore, "wide", rangeOf(path));
    const spec = parquet({ fields: { f: "bytes", b: "bytes", c: "bytes" } }).reader as ParquetSpec;
    const records: unknown[] = [];
    for await (const batch of parquetBatches(spec, { file, head: object, skipsMalformed: false }))
      records.push(...batch.records);
    const { b, c, f } = wide[499]!;
    expect(records.slice(499)).toEqual([{ b, c, f }]);
    // Three columns and the footer, of 0.5 MB each.
    expect(fetchedBytes).toBeLessThan(2_100_000);
  });

  test("counts the bytes of a split by its rows, whether or not the footer is cached", async () => {
    const path = await written(
      parquet(),
      Array.from({ length: 2 ** 17 }, (_, n) => ({ n })),
      "long",
    );
    const split = { ranges: [{ ...rangeOf(path), end: 1600 }] };
    for (const _ of ["read", "cached"]) {
      const counted = [];
      for await (const { inputBytes } of createRecordSource(parquet().reader).batches(split))
        counted.push(inputBytes);
      expect(counted.filter(Boolean)).toEqual(Array(16).fill(100));
    }
  });

  test("gives none of its columns where only those of its folder are declared", async () => {
    mkdirSync(join(folder, "k=3"));
    const path = await written(parquet(), rows, "k=3/part");
    const format = inFolders(["k"], parquet({ fields: { k: "int32" } }));
    expect(await rowsOf(format, path)).toEqual(rows.map(() => ({ k: 3 })));
  });

  test("may have a page without values that is packed as no bytes at all", async () => {
    const path = await written(parquet(), rows);
    const object = readFileSync(path);
    const read: InputStore["read"] = async (_key, { start, end }) => object.subarray(start, end);
    const { compressors } = await openParquet(
      new ObjectFile({ read } as InputStore, "a", rangeOf(path)),
      object,
    );
    expect(Object.values(compressors).map((unpack) => unpack(new Uint8Array(), 0).length)).toEqual([
      0, 0, 0, 0, 0, 0,
    ]);
  });

  test("has the columns of a pair, and its rows are counted", async () => {
    const sinks = createSinkFactory();
    const format = parquet({ fields: { key: "string", n: "int32", day: "date?" } });
    await sinks.load?.([format.writer]);
    const sink = sinks.open(format.writer, join(folder, "pairs"));
    const day = new Date("2026-12-21");
    sink.writePair("red", [3, day]);
    sink.writePair("blue", { n: 4 });
    expect(() => sink.writePair("x", 1.5)).toThrow('"n" is of type int32, and cannot hold the number 1.5');
    expect(() => sink.writePair("x", [1, new Date(1)])).toThrow('"day" is of type date');
    expect(() => sink.writePair("x", null)).toThrow('"n" has a missing value');
    await sink.settled?.();
    const { path, records } = sink.close();
    expect(records).toBe(2);
    const rows = [
      { key: "red", n: 3, day },
      { key: "blue", n: 4, day: undefined },
    ];
    expect(await rowsOf(format, path)).toEqual(rows);
  });

  test("has lists of the declared types, and refuses others", async () => {
    const format = parquet({ fields: { ids: "bigint[]", days: "date?[]?" } });
    const lists = [
      { ids: [1n, 2n ** 62n], days: [new Date("2026-12-21"), undefined] },
      { ids: [], days: undefined },
    ];
    const path = await written(format, lists, "lists");
    expect(await rowsOf(format, path)).toStrictEqual(lists);
    expect((await rowsOf(parquet({ fields: { days: "string?[]?" } }), path))[0]).toEqual({
      days: ["2026-12-21", undefined],
    });
    for (const [days, message] of [
      ["date[]?", 'has null in a list: declare it as "date?[]"'],
      ["date?[]", 'is null: declare it as "date?[]?"'],
      ["int32?[]?", 'has the time 2026-12-21T00:00:00.000Z, not of type "int32"'],
    ] as const)
      await expect(rowsOf(parquet({ fields: { days } }), path)).rejects.toThrow(message);
    await expect(written(format, [{ ids: [null] }])).rejects.toThrow('"ids" has a missing element');
    await expect(written(format, [{ ids: 1n }])).rejects.toThrow('"ids" is a list');
    await expect(rowsOf(format, await written(parquet(), [{ ids: 1 }]))).rejects.toThrow("has 1, not a list");
  });

  test("takes the array of a pair as its list", async () => {
    const sinks = createSinkFactory();
    const format = parquet({ fields: { key: "string", pages: "int32[]?" } });
    await sinks.load?.([format.writer]);
    const sink = sinks.open(format.writer, join(folder, "index"));
    const index = [
      { key: "red", pages: [3, 4] },
      { key: "blue", pages: [] },
    ];
    for (const { key, pages } of index) sink.writePair(key, pages);
    await sink.settled?.();
    expect(await rowsOf(format, sink.close().path)).toEqual(index);
  });

  test("refuses later rows that differ, and says what to do", async () => {
    const first = Array.from({ length: 70_000 }, (_, n) => ({ n }));
    for (const late of [[], [{ n: 1, more: 2 }]])
      await expect(written(parquet(), [...first, ...late, { n: "x" }])).rejects.toThrow(
        'the column "n" is of type number, and cannot hold the text "x"; declare',
      );
    await expect(written(parquet(), [{ n: 1 }, { n: "x" }])).rejects.toThrow("of types number and string");
    await expect(written(parquet(), [{ n: () => 1 }])).rejects.toThrow('"n" cannot hold a function');
    expect(await written(parquet(), [])).toBe("no file");
  });

  test("is read once, whatever the cuts: a row group belongs to the range with its first byte", async () => {
    const count = 150_000;
    const path = await written(
      parquet(),
      Array.from({ length: count }, (_, n) => ({ n, text: `row ${n}` })),
    );
    const { reader } = parquet({ fields: { n: "int32" } });
    const splits = await planSplits({ inputs: [path], reader, splitBytes: 200_000 });
    const found: number[] = [];
    let filled = 0;
    for (const { ranges } of splits) {
      const part = (await recordsOf(reader, ranges)).map(
        ({ record }) => (record as { readonly n: number }).n,
      );
      if (part.length > 0) filled += 1;
      for (const n of part) found.push(n);
    }
    let bytes = 0;
    for (const split of splits)
      for await (const { inputBytes } of createRecordSource(reader).batches(split)) bytes += inputBytes;
    expect(bytes).toBe(statSync(path).size);
    expect([splits.length > 3, filled]).toEqual([true, 3]);
    expect([found.length, found.every((n, index) => n === index)]).toEqual([count, true]);
  });
});

describe("a file that is not as declared", () => {
  test("is refused with the columns there are, and a value with its row", async () => {
    const path = await written(parquet(), [{ a: 1 }, { a: 1.5 }, { a: null }, { a: 4 }]);
    await expect(rowsOf(parquet({ fields: { b: "string" } }), path)).rejects.toThrow(
      `${path} has no column "b", but "a"`,
    );
    const { reader } = parquet({ fields: { a: "int32", b: "string?" } });
    await expect(recordsOf(reader, [rangeOf(path)])).rejects.toThrow(
      `row 2 of ${path}: the column "a" has 1.5, not of type "int32"`,
    );
    const source = createRecordSource(reader, { skipsMalformed: true });
    for await (const { records, malformed = [], offsetOf } of source.batches({ ranges: [rangeOf(path)] })) {
      if (records.length === 0) continue;
      expect(records).toEqual([
        { a: 1, b: undefined },
        { a: 4, b: undefined },
      ]);
      expect(malformed.map(({ details }) => details["offset"])).toEqual([1, 2]);
      expect(offsetOf(1)).toBe(3);
    }
  });

  test("is named when it is of another kind, or cut short anywhere", async () => {
    const text = fileOf(folder, "table.parquet", "a,b\n1,2\n");
    await expect(rowsOf(parquet(), text)).rejects.toMatchObject({
      code: "INPUT_UNSUPPORTED",
      details: { path: text },
    });
    const path = await written(parquet(), [{ a: "x" }]);
    await expect(
      planSplits({ inputs: [path], reader: textLines().reader, splitBytes: undefined }),
    ).rejects.toThrow("is a Parquet file, not text; read it with parquet()");
    const whole = readFileSync(path);
    for (let length = 4; length < whole.length; length += 5) {
      const cut = fileOf(folder, "cut.parquet", whole.subarray(0, length));
      await expect(rowsOf(parquet(), cut)).rejects.toMatchObject({
        code: "INPUT_CORRUPT",
        details: { path: cut },
      });
    }
  });
});

/** Files by pyarrow, and what it and DuckDB see in files: JSON, with numbers of 64 bits as text. */
const program = `
import base64, datetime, decimal, duckdb, pyarrow as pa, pyarrow.parquet as pq
types = {"int": pa.int64(), "float": pa.float64(), "text": pa.string(), "bool": pa.bool_(), "decimal": pa.decimal128(38, 6),
  "moment": pa.timestamp("ms"), "texts": pa.list_(pa.string()), "object": pa.struct([("a", pa.int64()), ("b", pa.list_(pa.float64()))])}
def floats(values): return [None if v is None else float(v) for v in values]
def column(kind, values):
    if kind == "int": values = [None if v is None else int(v) for v in values]
    if kind == "float": values = floats(values)
    if kind == "object": values = [None if v is None else {**v, "b": None if v["b"] is None else floats(v["b"])} for v in values]
    if kind == "decimal": values = [None if v is None else decimal.Decimal(v) for v in values]
    return pa.array(values, types[kind])
def plain(value):
    if isinstance(value, bool) or value is None or isinstance(value, (str, float)): return value
    if isinstance(value, int): return "int " + str(value)
    if isinstance(value, bytes): return base64.b64encode(value).decode()
    if isinstance(value, datetime.datetime): return value.replace(tzinfo=None).isoformat(timespec="milliseconds") + "Z"
    if isinstance(value, datetime.date): return value.isoformat()
    if isinstance(value, (list, tuple)): return [plain(v) for v in value]
    if isinstance(value, dict): return {k: plain(v) for k, v in value.items()}
    raise TypeError(type(value))
def answer(request):
    path = request["path"]
    if "columns" not in request:
        return [plain(pq.read_table(path).to_pylist()), plain(duckdb.read_parquet(path).fetchall())]
    table = pa.table({name: column(kind, values) for name, (kind, values) in request["columns"].items()})
    pq.write_table(table, path, **request["options"])
`;

const isJudged = hasPython(["pyarrow", "duckdb"], "Parquet files of other programs, and ours there");

describe.skipIf(!isJudged)("other programs", () => {
  const answer = pythonAnswers<object, unknown>(program);
  const path = join(folder, "theirs.parquet");
  const nullable = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | null> => fc.option(value, { freq: 4 });
  const texts = fc.string({ unit: "grapheme", maxLength: 12 });
  const int = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
  const double = fc.double({ noNaN: true, noDefaultInfinity: true }).map((n) => (Object.is(n, -0) ? 0 : n));
  const day = fc.date({ min: new Date("1700-01-01"), max: new Date("2200-01-01"), noInvalidDate: true });
  const decimal = fc
    .tuple(fc.boolean(), fc.bigInt(0n, 10n ** 32n - 1n), fc.nat(999_999))
    .map(([isNegative, whole, part]) => {
      const text = `${whole}.${String(part).padStart(6, "0")}`;
      return isNegative && /[1-9]/.test(text) ? `-${text}` : text;
    });
  const row = fc.record({
    int: nullable(int),
    float: nullable(double),
    text: nullable(texts),
    bool: nullable(fc.boolean()),
    decimal: nullable(decimal),
    moment: nullable(day),
    texts: nullable(fc.array(nullable(texts), { maxLength: 3 })),
    object: nullable(
      fc.record({ a: fc.option(fc.integer()), b: nullable(fc.array(nullable(double), { maxLength: 3 })) }),
    ),
  });
  type Row = typeof row extends fc.Arbitrary<infer T> ? T : never;
  const options = fc.record({
    compression: fc.constantFrom("none", "snappy", "gzip", "zstd", "brotli", "lz4"),
    data_page_version: fc.constantFrom("1.0", "2.0"),
    use_dictionary: fc.boolean(),
    row_group_size: fc.integer({ min: 1, max: 20 }),
    data_page_size: fc.constantFrom(16, 1024 * 1024),
  });
  const numberIfHeld = (value: bigint): number | bigint =>
    Number.isSafeInteger(Number(value)) ? Number(value) : value;

  test("write tables that Fanfold reads, in all codecs", async () => {
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1, maxLength: 40 }), options, async (rows, written) => {
        const stored = (value: unknown): unknown =>
          typeof value === "bigint" ? String(value) : value instanceof Date ? value.getTime() : value;
        const columns = Object.fromEntries(
          Object.keys(rows[0]!).map((name) => [
            name,
            [name, rows.map((each) => stored(each[name as keyof Row]))],
          ]),
        );
        await answer({ path, columns, options: written });
        const expected = rows.map((each) => ({
          ...each,
          int: each.int === null ? null : numberIfHeld(each.int),
        }));
        expect(await rowsOf(parquet(), path)).toEqual(expected);
      }),
      { numRuns: 40 },
    );
  });

  test("write encodings that Fanfold reads", async () => {
    const numbers = Array.from({ length: 3000 }, (_, n) => (n * 7919) % 1000);
    const columns = {
      int: ["int", numbers.map(String)],
      float: ["float", numbers],
      text: ["text", numbers.map((n) => `text ${n}`)],
    };
    const encodings = [
      { int: "DELTA_BINARY_PACKED", text: "DELTA_BYTE_ARRAY", float: "BYTE_STREAM_SPLIT" },
      { int: "PLAIN", text: "DELTA_LENGTH_BYTE_ARRAY", float: "PLAIN" },
    ];
    for (const column_encoding of encodings) {
      await answer({ path, columns, options: { use_dictionary: false, column_encoding } });
      expect(await rowsOf(parquet(), path)).toEqual(
        numbers.map((n) => ({ int: n, float: n, text: `text ${n}` })),
      );
    }
  });

  test("read files with declared lists as one table, though the first has only empty ones", async () => {
    const format = parquet({ fields: { ids: "int32[]" } });
    const paths = [
      await written(format, [{ ids: [] }], "first"),
      await written(format, [{ ids: [7] }], "second"),
    ];
    expect(await answer({ path: paths })).toEqual([
      [{ ids: [] }, { ids: ["int 7"] }],
      [[[]], [["int 7"]]],
    ]);
  });

  const sql = pythonAnswers<string, null>("import duckdb\ndef answer(text): duckdb.sql(text)");

  test.each(["date", "timestamp"] as const)("write an infinite %s, which is refused", async (type) => {
    await sql(`COPY (SELECT 'infinity'::${type} AS until) TO '${path}' (FORMAT parquet)`);
    await expect(rowsOf(parquet({ fields: { until: type } }), path)).rejects.toThrow(
      'the column "until" has a date that a Date cannot hold',
    );
  });

  test.each([
    ["MAP {date '2027-02-03': 1}", { "2027-02-03": 1 }],
    ["MAP {2.50::decimal(5, 2): date '2027-02-03'}", { "2.50": new Date("2027-02-03") }],
    [
      "MAP {'00000000-0000-0000-0000-0000000000ff'::uuid: NULL::int}",
      { "00000000-0000-0000-0000-0000000000ff": null },
    ],
    ["[MAP {'__proto__': 1}, NULL, MAP {}]", [Object.fromEntries([["__proto__", 1]]), null, {}]],
    ["timestamp '9999-12-31 23:59:59.999999'", fineTimeAt(Date.parse("9999-12-31T23:59:59.999Z"), 999_000)],
    ["timestamp '0001-01-01 00:00:00.000999'", fineTimeAt(Date.parse("0001-01-01T00:00:00Z"), 999_000)],
    ["timestamp '1970-01-01 00:00:00.001002'::variant", fineTimeAt(1, 2000)],
    ["12.5::decimal(9, 2)::variant", 12.5],
    [
      "{day: date '2027-02-03', seen: timestamp_ns '2027-02-03 08:15'}::variant",
      { day: new Date("2027-02-03"), seen: new Date("2027-02-03T08:15Z") },
    ],
    ["time '24:00:00'", "24:00:00.000"],
    ["interval '14 months 3 days 90.5 seconds'", "P14M3DT90.5S"],
  ])("write %s, which Fanfold reads", async (text, value) => {
    await sql(`COPY (SELECT ${text} AS value) TO '${path}' (FORMAT parquet)`);
    expect(await rowsOf(parquet(), path)).toEqual([{ value }]);
  });

  test("write timestamps, which are dates only at midnight", async () => {
    await sql(
      `COPY (SELECT unnest([timestamp '2027-02-03', '2027-02-03 08:15']) AS day) TO '${path}' (FORMAT parquet)`,
    );
    await expect(rowsOf(parquet({ fields: { day: "date" } }), path)).rejects.toThrow(
      /^row 2 .* has the time 2027-02-03T08:15:00.000Z, not of type "date"/,
    );
  });

  test("keep the type of a column that has only nulls in one of the files", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    const paths = [
      await written(parquet(), [{ n: null }], "nulls"),
      await written(parquet(), [{ n: 9 }, { n: 10 }], "numbers"),
    ];
    await sql(
      `COPY (SELECT max(n) AS n FROM read_parquet(['${paths.join("', '")}'], union_by_name = true)) TO '${path}' (FORMAT parquet)`,
    );
    expect(await rowsOf(parquet(), path)).toEqual([{ n: 10 }]);
    expect(await rowsOf(parquet(), paths[0]!)).toEqual([{ n: null }]);
    expect(warn.mock.calls).toEqual([[expect.stringContaining('the column "n" has no value in a file')]]);
    warn.mockRestore();
  });

  test("read the tables that Fanfold writes", async () => {
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1, maxLength: 40 }), async (rows) => {
        const ours = await written(parquet(), rows, "ours");
        const seen = (value: unknown): unknown => {
          if (typeof value === "bigint") return `int ${value}`;
          if (value instanceof Date) return value.toISOString();
          if (Array.isArray(value)) return value.map(seen);
          if (typeof value !== "object" || value === null) return value;
          return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, seen(inner)]));
        };
        const expected = rows.map((each) => seen(each) as Row);
        expect(await answer({ path: ours })).toEqual([expected, expected.map((each) => Object.values(each))]);
      }),
      { numRuns: 40 },
    );
  });
});

describe.skipIf(!hasPython(["pandas", "pyarrow"], "Parquet files of pandas, and ours there"))(
  "pandas",
  () => {
    const copy = pythonAnswers<readonly [from: string, to: string], string>(`
import pandas
def answer(paths):
    frame = pandas.read_parquet(paths[0])
    frame.astype({"town": "category", "at": "datetime64[ns, UTC]"}).to_parquet(paths[1])
    return frame.to_json(orient="values", date_format="iso", force_ascii=False)`);

    test("reads Fanfold's table, and Fanfold reads it back with categories and nanoseconds", async () => {
      const rows = [
        {
          id: 2n ** 62n + 1n,
          town: "Köln",
          share: 0.5,
          at: new Date("2026-12-21T10:00:00.123Z"),
          tags: ["a"],
        },
        { id: -(2n ** 62n), town: null, share: null, at: null, tags: [] },
      ];
      const theirs = join(folder, "pandas.parquet");
      expect(await copy([await written(parquet(), rows), theirs])).toBe(
        '[[4611686018427387905,"Köln",0.5,"2026-12-21T10:00:00.123Z",["a"]],[-4611686018427387904,null,null,null,[]]]',
      );
      expect(await rowsOf(parquet(), theirs)).toEqual(rows);
    });
  },
);
