import { randomBytes } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { arrow, csv, fineTimeAt, parquet, type ReaderSpec, type WriterSpec } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { compressLz4, decompressLz4, nativeDecoder } from "../src/arrow/lz4-frame.js";
import { createSinkFactory } from "../src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();
let files = 0;
const newPath = () => join(folder, `file-${files++}`);

async function read(reader: ReaderSpec, path: string, splitBytes?: number) {
  const splits = await planSplits({ inputs: [path], reader, splitBytes });
  return (
    await recordsOf(
      reader,
      splits.flatMap(({ ranges }) => ranges),
    )
  ).map(({ record }) => record);
}

async function write(writer: WriterSpec, rows: readonly unknown[]) {
  const factory = createSinkFactory();
  await factory.load?.([writer]);
  const sink = factory.open(writer, newPath());
  for (const row of rows) sink.writeValue(row);
  return sink.close().path;
}

const python = pythonAnswers<{ code: string; path: string }, unknown>(`
import pyarrow as pa, pyarrow.feather as feather, pyarrow.parquet as pq
from datetime import date, datetime, time, timedelta
from decimal import Decimal

def save(table, path, stream=False, rows=None, **options):
    new = pa.ipc.new_stream if stream else pa.ipc.new_file
    with new(path, table.schema, options=pa.ipc.IpcWriteOptions(**options)) as out:
        out.write_table(table, max_chunksize=rows)

def load(path):
    table = (pa.ipc.open_stream if path.endswith("s") else pa.ipc.open_file)(path).read_all()
    table.validate(full=True)
    return table

def numbered(count):
    return pa.table({"n": pa.array(range(count), pa.int32()), "word": pa.array([f"w{n % 97}" for n in range(count)]).dictionary_encode()})

def answer(request):
    names = {**globals(), "path": request["path"], "result": None}
    exec(request["code"], names)
    return names["result"]`);

async function made(code: string) {
  const path = newPath();
  await python({ code, path });
  return path;
}

const numbered = (count: number) => Array.from({ length: count }, (_, n) => ({ n, word: `w${n % 97}` }));
const compressions = ["none", "lz4", "zstd"] as const;
const containers = [false, true].flatMap((stream) =>
  compressions.map((compression) => ({ stream, compression })),
);

describe.runIf(hasPython(["pyarrow"], "Arrow"))("Arrow files of pyarrow", () => {
  it.each(containers)("are read whole and in splits: %j", async ({ stream, compression }) => {
    // Columns of more than 64 KiB, so that LZ4 links its blocks.
    const path = await made(
      `save(numbered(60000), path, ${Number(stream)}, 20000, compression=${compression === "none" ? "None" : `"${compression}"`})`,
    );
    const { reader } = arrow();
    const splitBytes = Math.ceil(statSync(path).size / 7);
    expect(await planSplits({ inputs: [path], reader, splitBytes })).toHaveLength(stream ? 1 : 7);
    expect(JSON.stringify(await read(reader, path, splitBytes))).toBe(JSON.stringify(numbered(60000)));
  });

  it("are read as Feather, in the framing before 0.15, and inside of gzip", async () => {
    const path = await made("feather.write_feather(numbered(100), path)");
    const legacy = await made("save(numbered(100), path, True, 7, use_legacy_format=True)");
    const packed = [path, legacy].map((each) =>
      fileOf(folder, `${files++}.gz`, gzipSync(readFileSync(each))),
    );
    for (const each of [path, legacy, ...packed])
      expect(await read(arrow().reader, each)).toEqual(numbered(100));
  });

  it.each(["True", "False"])("follow dictionaries that grow or are replaced (deltas: %s)", async (deltas) => {
    const path = await made(`
schema = pa.schema([("word", pa.dictionary(pa.int32(), pa.string()))])
with pa.ipc.new_stream(path, schema, options=pa.ipc.IpcWriteOptions(emit_dictionary_deltas=${deltas})) as out:
    for words in [["a"], ["a", "b"], ["a", "b"], ["c", "d"], ["c", "d"]]:
        out.write_batch(pa.record_batch([pa.DictionaryArray.from_arrays(pa.array([len(words) - 1] * 40000, pa.int32()), words)], schema))`);
    const words = (await read(arrow({ fields: { word: "string" } }).reader, path)).map(
      (row) => (row as { word: string }).word,
    );
    expect(words.join("")).toBe([..."abbdd"].map((word) => word.repeat(40000)).join(""));
  });

  const typed = `
columns = {
    "small": (pa.int8(), -3), "unsigned": (pa.uint32(), 4000000000), "long": (pa.int64(), 5), "id": (pa.uint64(), 2**64 - 1),
    "single": (pa.float32(), 0.5), "flag": (pa.bool_(), True), "text": (pa.large_string(), "zwölf"), "raw": (pa.binary(), b"\\x00\\xff"),
    "price": (pa.decimal128(30, 2), Decimal("-1234567890123456789012.05")), "day": (pa.date32(), date(1969, 12, 31)),
    "at": (pa.timestamp("ns", "Europe/Berlin"), -1), "clock": (pa.time64("us"), time(1, 2, 3, 4)),
    "days": (pa.list_(pa.date32()), [date(2024, 3, 5), None]), "pair": (pa.list_(pa.int64(), 2), [1, 2]),
    "who": (pa.struct([("born", pa.date32()), ("n", pa.int64())]), {"born": date(2000, 1, 2), "n": 7}),
    "tags": (pa.map_(pa.string(), pa.int64()), [("a", 1)]), "none": (pa.null(), None),
}
table = pa.table({name: pa.array([value, None], kind) for name, (kind, value) in columns.items()})
`;

  it("give the values that the same table has in Parquet", async () => {
    const [path, other] = [
      await made(`${typed}save(table, path)`),
      await made(`${typed}pq.write_table(table.drop_columns("pair"), path)`),
    ];
    const rows = (await read(arrow().reader, path)) as Record<string, unknown>[];
    expect(rows[0]).toEqual({
      small: -3,
      unsigned: 4e9,
      long: 5,
      id: 2n ** 64n - 1n,
      single: 0.5,
      flag: true,
      text: "zwölf",
      raw: Uint8Array.of(0, 255),
      price: "-1234567890123456789012.05",
      day: new Date("1969-12-31"),
      at: fineTimeAt(-1, 999_999),
      clock: "01:02:03.000004",
      days: [new Date("2024-03-05"), null],
      pair: [1, 2],
      who: { born: new Date("2000-01-02"), n: 7 },
      tags: { a: 1 },
      none: null,
    });
    expect(rows.map(({ pair: _, ...row }) => row)).toEqual(await read(parquet().reader, other));
    const fields = {
      long: "bigint?",
      at: "string?",
      day: "string?",
      days: "date?[]?",
      absent: "int32?",
    } as const;
    const declared = await read(arrow({ fields }).reader, path);
    expect(declared[0]).toMatchObject({ long: 5n, at: "1969-12-31T23:59:59.999999999Z", day: "1969-12-31" });
    expect(declared).toEqual(await read(parquet({ fields }).reader, other));
  });

  it("may have types that Parquet lacks, and repeated names", async () => {
    const path = await made(`save(pa.table([
    pa.array(["a text of more than twelve bytes"], pa.string_view()), pa.array([timedelta(seconds=90)]),
    pa.array([(1, 2, 500000000)], pa.month_day_nano_interval()), pa.RunEndEncodedArray.from_arrays([1], pa.array([date(2024, 3, 5)], pa.date64())),
], names=["a", "a", "b", "c"]), path)`);
    expect(await read(arrow().reader, path)).toEqual([
      { a: "a text of more than twelve bytes", a_2: "PT90S", b: "P1M2DT0.5S", c: new Date("2024-03-05") },
    ]);
  });

  it("are refused for a union only if that column is read", async () => {
    const path = await made(
      `save(pa.table({"n": [1], "u": pa.UnionArray.from_sparse(pa.array([0], pa.int8()), [pa.array([1])])}), path)`,
    );
    await expect(read(arrow().reader, path)).rejects.toThrow('a union in the column "u"');
    expect(await read(arrow({ fields: { n: "int32" } }).reader, path)).toEqual([{ n: 1 }]);
  });

  it("name a bad value by its row in the file, also in a later split, and can skip it", async () => {
    const path = await made(
      `save(pa.table({"n": [None if n == 900 else n for n in range(1000)]}), path, rows=100)`,
    );
    const { reader } = arrow({ fields: { n: "int32" } });
    await expect(read(reader, path, 2000)).rejects.toThrow(`row 901 of ${path}: the column "n" is null`);
    expect(await recordsOf(reader, [rangeOf(path)], { skipsMalformed: true })).toHaveLength(999);
    await expect(read(arrow({ fields: { m: "int32" } }).reader, path)).rejects.toThrow('no column "m"');
  });

  it("count each byte once, whichever splits read them", async () => {
    const path = await made("save(numbered(5000), path, rows=1000)");
    const { reader } = arrow();
    let bytes = 0;
    for (const split of await planSplits({ inputs: [path], reader, splitBytes: 3000 }))
      for await (const batch of createRecordSource(reader).batches(split)) bytes += batch.inputBytes;
    expect(bytes).toBe(statSync(path).size);
  });

  it("are refused if they are cut off or joined", async () => {
    const [file, stream] = [
      await made("save(numbered(100), path)"),
      await made("save(numbered(100), path, True)"),
    ].map((path) => readFileSync(path)) as [Buffer, Buffer];
    const damaged = [
      file.subarray(0, -1),
      file.subarray(0, 9),
      stream.subarray(0, -20),
      stream.subarray(0, -2),
      Buffer.concat([stream, stream]),
      gzipSync(file.subarray(0, 600)),
    ];
    for (const bytes of damaged)
      await expect(read(arrow().reader, fileOf(folder, `${files++}`, bytes))).rejects.toMatchObject({
        code: "INPUT_CORRUPT",
      });
  });

  it("get advice from other readers, and give it for other files", async () => {
    for (const path of [
      await made("save(numbered(1), path)"),
      await made("save(numbered(1), path, True)"),
      await write(arrow({ stream: true }).writer, [1]),
    ])
      for (const { reader } of [csv(), parquet()])
        await expect(read(reader, path)).rejects.toThrow("read it with arrow()");
    const { reader } = arrow();
    await expect(read(reader, await write(parquet().writer, [1]))).rejects.toThrow("read it with parquet()");
    await expect(read(reader, fileOf(folder, "old", "FEA1\0\0\0\0\0\0\0\0\0\0"))).rejects.toThrow(
      "version 1 of Feather",
    );
    await expect(read(reader, fileOf(folder, "text", "town,people\nAls,4\n"))).rejects.toThrow(
      "such as csv()",
    );
  });
});

describe.runIf(hasPython(["pyarrow"], "Arrow"))("pyarrow reads what arrow() writes", () => {
  it.each(containers)("in several batches: %j", async (options) => {
    const rows = numbered(70000);
    const path = await write(arrow({ fields: { n: "int32", word: "string" }, ...options }).writer, rows);
    const code = `
table = load(path)
result = [table.equals(numbered(70000).cast(table.schema)), table["n"].num_chunks]`;
    expect(await python({ code, path })).toEqual([true, 2]);
    expect(statSync(path).size < 700_000).toBe(options.compression !== "none");
  });

  it.each(compressions)("with all types, and long runs of nulls: %s", async (compression) => {
    const fields = {
      s: "string?",
      i: "int32?",
      x: "number?",
      id: "bigint?",
      ok: "boolean?",
      day: "date?",
      at: "timestamp?",
      raw: "bytes?",
      list: "int32?[]?",
      any: "any?",
    } as const;
    const row = {
      s: "é",
      i: -1,
      x: 0.5,
      id: 2n ** 62n + 1n,
      ok: true,
      day: new Date("1969-12-31"),
      at: new Date(1500),
      raw: Uint8Array.of(1),
      list: [1, undefined],
      any: { tags: [], none: null, name: "a" },
    };
    const rows = [row, ...Array.from({ length: 9000 }, () => ({}))];
    const format = arrow({ fields, compression });
    const path = await write(format.writer, rows);
    const code = `
table = feather.read_table(path)
table.validate(full=True)
result = [[str(column.type), str(column[0].as_py()), column.null_count] for column in table.columns]`;
    expect(await python({ code, path })).toEqual(
      [
        ["string", "é"],
        ["int32", "-1"],
        ["double", "0.5"],
        ["int64", "4611686018427387905"],
        ["bool", "True"],
        ["date32[day]", "1969-12-31"],
        ["timestamp[ms, tz=UTC]", "1970-01-01 00:00:01.500000+00:00"],
        ["binary", "b'\\x01'"],
        ["list<item: int32>", "[1, None]"],
        [
          "struct<tags: list<item: null>, none: null, name: string>",
          "{'tags': [], 'none': None, 'name': 'a'}",
        ],
      ].map((column) => [...column, 9000]),
    );
    expect(await read(format.reader, path)).toEqual(rows);
  });

  it("without rows", async () => {
    const path = await write(arrow({ fields: { n: "int32" } }).writer, []);
    expect(await python({ code: "result = load(path).to_pydict()", path })).toEqual({ n: [] });
  });

  it("LZ4 frames, at the edges of their rules", async () => {
    const mixed = Buffer.concat([
      Buffer.alloc(4 * 1024 * 1024 - 11, "abcdefg"),
      randomBytes(300),
      Buffer.alloc(70000, "xy"),
      randomBytes(70000),
    ]);
    const code = `
data = open(path, "rb").read()
plain = pa.CompressedInputStream(pa.BufferReader(data), "lz4").read()
open(path, "wb").write(pa.compress(plain, "lz4", asbytes=True))`;
    for (const plain of [
      mixed,
      randomBytes(100),
      ...[1, 12, 13, 19, 20, 280].map((length) => Buffer.alloc(length, 7)),
    ]) {
      const path = fileOf(folder, `${files++}`, compressLz4(plain));
      await python({ code, path });
      const frame = readFileSync(path);
      for (const decoder of [nativeDecoder(), null]) {
        expect(plain.equals(decompressLz4(frame, plain.length, decoder))).toBe(true);
        expect(() => decompressLz4(frame, plain.length + 1, decoder)).toThrow("damaged");
      }
      // The addon itself made the result, and not the fallback.
      let native: Buffer | undefined;
      const decoded = decompressLz4(frame, plain.length, (bytes) => {
        native = nativeDecoder()!(bytes);
        return native;
      });
      expect(decoded.buffer === native?.buffer).toBe(true);
    }
  });
});

describe("the native LZ4 decoder", () => {
  it("never gets a frame that can expand far beyond the stated length", () => {
    const frame = compressLz4(Buffer.alloc(9 * 1024 * 1024));
    let calls = 0;
    const counting = (bytes: Buffer) => {
      calls += 1;
      return nativeDecoder()!(bytes);
    };
    expect(() => decompressLz4(frame, 100, counting)).toThrow("damaged");
    expect(calls).toBe(0);
  });

  it("leaves a frame that it rejects to the JavaScript decoder", () => {
    const plain = Buffer.alloc(100, "abc");
    const frame = Buffer.from(compressLz4(plain));
    const headerChecksumAt = 6;
    frame[headerChecksumAt] = 0;
    expect(() => nativeDecoder()!(frame)).toThrow();
    expect(plain.equals(decompressLz4(frame, plain.length))).toBe(true);
  });
});

it("names arrow() when it refuses a value", async () => {
  await expect(write(arrow({ fields: { n: "int32" } }).writer, [{ n: 0.5 }])).rejects.toMatchObject({
    code: "VALUE_UNSUPPORTED",
    message: expect.stringMatching(/^arrow\(\): the column "n" .* arrow\(\{ fields \}\)/),
  });
});

describe.each([
  ["Arrow", arrow, "load(path)"],
  ["Parquet", parquet, "pq.read_table(path)"],
])("a Float32Array in %s", (_name, format, table) => {
  const rows = [
    { vector: Float32Array.of(0.1, -2, Number.POSITIVE_INFINITY) },
    { vector: new Float32Array(0) },
  ];
  const declared = format({ fields: { vector: "float32[]" } });

  it("comes back as one, and is also taken by a column of doubles", async () => {
    for (const { writer } of [format(), declared, format({ fields: { vector: "number[]" } })])
      expect(await read(declared.reader, await write(writer, rows))).toEqual(rows);
  });

  it.runIf(hasPython(["pyarrow"], "32-bit floats"))("is a list of 32-bit floats to pyarrow", async () => {
    const code = `result = [str(${table}.schema[0].type.value_type), ${table}["vector"][0].as_py()[:2]]`;
    const path = await write(format().writer, rows);
    expect(await python({ code, path })).toEqual(["float", [Math.fround(0.1), -2]]);
  });
});
