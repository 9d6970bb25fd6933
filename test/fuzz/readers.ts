/** The readers of tables, each with valid files to begin from, options to combine, and texts that mean something in its format. */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { createSinkFactory } from "@fanfold/formats";
import { arrow, csv, jsonLines, parquet } from "fanfold";
import { hasPython } from "../../packages/formats/test/python.js";
import type { Chance } from "./mutation.js";

export interface FuzzedReader {
  readonly name: string;
  corpus(dir: string): Promise<readonly Uint8Array[]> | readonly Uint8Array[];
  readonly tokens: readonly string[];
  spec(chance: Chance): unknown;
}

/** Picks a value for about a quarter of the options. */
function someOf(choices: Readonly<Record<string, readonly unknown[]>>, chance: Chance): object {
  const chosen = Object.entries(choices).filter(([name]) => chance.whole(name === "fields" ? 2 : 8) === 0);
  return Object.fromEntries(chosen.map(([name, values]) => [name, chance.pick(values)]));
}

const textChoices = {
  fields: [
    { a: "string", b: "number?" },
    { a: "string?", b: "int32", c: "boolean?" },
    { b: "bigint?", d: "string?" },
  ],
  encoding: ["latin1", "utf-16le", "shift_jis", "windows-1251"],
  invalid: ["replace"],
};

function textFiles(texts: readonly string[]): Uint8Array[] {
  const [first = ""] = texts;
  return [
    ...texts.map((text) => Buffer.from(text)),
    Buffer.from(`\uFEFF${first}`, "utf16le"),
    gzipSync(first),
  ];
}

const csvReader: FuzzedReader = {
  name: "csv",
  corpus: () =>
    textFiles([
      "a,b,c\nx,1,true\ny,2,false\n",
      'a;b;c\r\n"x;""y""";1.234,5;t\r\n"two\nlines";7;f\r\n',
      "Sales,,\n,,\na,2022,2023\nx,1,2\nTotal,1,2\n",
      '# note\na\tb\n"q\\"r"\t12345678901234567890\n',
      "sep=|\na|b\nü|$1,200.00\né|(7.25)\n",
      "a, b, c\r1, 2, 3\r",
      "a,b\r\r\nx\\,y,1\r\r\n",
      `a,b,c,d\n${"x,1,t\n".repeat(40)}a,b,c,d\n`,
    ]),
  tokens: [
    ...'",;\t|\\ #.-/*',
    "\n",
    "\r",
    "\r\n",
    '""',
    "\uFEFF",
    "a,b\n",
    "1",
    "1e9",
    "--\n",
    "/* */",
    "€",
    ",000",
  ],
  spec: (chance) =>
    csv(
      someOf(
        {
          ...textChoices,
          delimiter: [",", ";", "\t", " ", "§"],
          header: [["a"], ["a", "b", "c"]],
          skip: [0, 1, 50],
          comment: ["#"],
          quote: [false, "'"],
          escape: ['"', "\\"],
          fill: [true, false],
          decimal: [".", ","],
          nulls: [["NA", "1"]],
          multiline: [false],
        },
        chance,
      ),
    ).reader,
};

const jsonReader: FuzzedReader = {
  name: "json",
  corpus: () =>
    textFiles([
      '{"a":"x","b":1,"c":true}\n{"a":"\\u00e9\\n","b":-2.5e3,"d":null}\n',
      '[\n {"a":"x","b":1},\n {"a":"y","b":[1,{"c":2}]}\n]\n',
      '[{"a":"#","b":12345678901234567890},{"a":"\\u0023","b":NaN}]',
      '{\n "a": "x",\n "b": -Infinity\n}\n{"a":"y","b":2} {"a":"z","b":3}\r\n',
      '1\n"text"\n[1,2]\nnull\n{"__proto__":{"a":1},"b":1e400}\n',
    ]),
  tokens: [
    ...'{}[]",:\\ -.#',
    "\n",
    "\r",
    '{"a":',
    "\\u",
    "\\ud800",
    "NaN",
    "9",
    "1234567890123456789",
    '"#',
  ],
  spec: (chance) => jsonLines(someOf({ ...textChoices, lines: [true] }, chance)).reader,
};

const otherWriters = `
import sys, datetime, decimal, duckdb, pandas, pyarrow as pa, pyarrow.parquet as pq
n = range(20)
plain = {"a": [f"x{i % 3}" for i in n], "b": [None if i % 5 == 0 else i for i in n], "c": [i % 2 == 0 for i in n]}
nested = {"a": plain["a"], "l": [[i, None][: i % 3] for i in n], "s": [{"x": [[str(i)]]} for i in n],
          "m": pa.array([[("k", i)] for i in n], pa.map_(pa.string(), pa.int32()))}
typed = {"d": [datetime.date(2020, 1, 1 + i) for i in n], "t": [datetime.datetime(2020, 1, 1, i) for i in n],
         "e": [decimal.Decimal(i) / 4 for i in n], "f": [i / 3 for i in n], "u": pa.array(n, pa.uint32())}
def write(name, columns, **options): pq.write_table(pa.table(columns), f"{sys.argv[1]}/{name}.parquet", store_schema=False, **options)
for version in ["1.0", "2.0"]:
    options = dict(compression="none", data_page_version=version)
    for name, columns in [("plain", plain), ("nested", nested), ("typed", typed)]: write(name + version, columns, **options)
    write("delta" + version, plain, use_dictionary=False, column_encoding={"a": "DELTA_BYTE_ARRAY", "b": "DELTA_BINARY_PACKED"}, **options)
    write("split" + version, typed, use_dictionary=False, use_deprecated_int96_timestamps=True, column_encoding={"f": "BYTE_STREAM_SPLIT", "u": "DELTA_BINARY_PACKED"}, **options)
for codec in ["gzip", "zstd", "brotli", "lz4"]: write(codec, plain, compression=codec, row_group_size=12)
pandas.DataFrame({"a": ["x", "y"]}, index=pandas.RangeIndex(5, 7, name="b")).to_parquet(sys.argv[1] + "/pandas.parquet")
duckdb.sql(f"copy (select 'x' || i a, i b, to_json([i]) j, uuid '00000000-0000-0000-0000-000000000001' u, to_days(i::int) v from range(20) t(i)) to '{sys.argv[1]}/duckdb.parquet' (parquet_version v2, compression uncompressed)")
`;

type WriterSpec = Parameters<ReturnType<typeof createSinkFactory>["open"]>[0];

/** Returns a file of Fanfold's own writer, and those that a Python program writes. */
async function tableCorpus(dir: string, writer: WriterSpec, program: string): Promise<Uint8Array[]> {
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  const sink = sinks.open(writer, join(dir, "own"));
  for (let b = 0; b < 20; b += 1)
    sink.writeValue({ a: `x${b % 3}`, b, c: b % 2 === 0, l: [{ t: new Date(b) }] });
  await sink.settled?.();
  sink.close();
  if (hasPython(["duckdb", "pandas", "pyarrow"], `changed ${writer.kind} files of other programs`)) {
    const { status, stderr } = spawnSync(process.env["FANFOLD_PYTHON"] ?? "python3", ["-c", program, dir]);
    if (status !== 0) throw new Error(String(stderr));
  }
  const names = readdirSync(dir).filter((name) => name.endsWith(`.${writer.kind}`));
  return names.sort().map((name) => readFileSync(join(dir, name)));
}

const tableFields = { a: "string?", b: "number?", l: "any?", t: "string?", e: "number?" } as const;

const parquetReader: FuzzedReader = {
  name: "parquet",
  corpus: (dir) => tableCorpus(dir, parquet().writer, otherWriters),
  tokens: [],
  spec: (chance) => (chance.whole(3) > 0 ? parquet().reader : parquet({ fields: tableFields }).reader),
};

const arrowWriters = `
import sys, datetime, decimal, pandas, pyarrow as pa
n = range(20)
words = pa.array([f"x{i % 3}" for i in n])
lists = [[i, None][: i % 3] for i in n]
tables = {
    "plain": {"a": words, "b": [None if i % 5 == 0 else i for i in n], "c": [i % 2 == 0 for i in n], "z": pa.nulls(20)},
    "nested": {"l": lists, "s": [{"x": [[str(i)]]} for i in n], "m": pa.array([[("k", i)] for i in n], pa.map_(pa.string(), pa.int32())),
               "f": pa.array([[i, i] for i in n], pa.list_(pa.int8(), 2)), "g": pa.array(lists, pa.large_list(pa.int32()))},
    "encoded": {"a": words.dictionary_encode(), "v": words.cast(pa.string_view()), "w": pa.array(lists, pa.list_view(pa.int32())),
                "r": pa.RunEndEncodedArray.from_arrays([5, 20], ["p", "q"]), "l": pa.DictionaryArray.from_arrays([i % 3 for i in n], lists[:3])},
    "typed": {"t": [datetime.datetime(2020, 1, 1, i) for i in n], "e": [decimal.Decimal(i) / 4 for i in n],
              "h": pa.array([decimal.Decimal(100 * i) for i in n], pa.decimal128(5, -2)), "u": pa.array([bytes(16)] * 20, pa.uuid()),
              "i": pa.array([(i, i, i) for i in n], pa.month_day_nano_interval())},
}
tables = {name: pa.table(columns) for name, columns in tables.items()}
tables["pandas"] = pa.table(pandas.DataFrame({"a": ["x", "y"]}, index=pandas.RangeIndex(5, 7, name="b")))
for name, table in tables.items():
    for new, codec in [(pa.ipc.new_file, None), (pa.ipc.new_stream, None), (pa.ipc.new_file, "zstd"), (pa.ipc.new_stream, "lz4")]:
        with new(f"{sys.argv[1]}/{name}-{new.__name__}-{codec}.arrow", table.schema, options=pa.ipc.IpcWriteOptions(compression=codec)) as out:
            out.write_table(table, max_chunksize=12)
`;

const arrowReader: FuzzedReader = {
  name: "arrow",
  corpus: (dir) => tableCorpus(dir, arrow().writer, arrowWriters),
  tokens: [],
  spec: (chance) => (chance.whole(3) > 0 ? arrow().reader : arrow({ fields: tableFields }).reader),
};

export const fuzzedReaders: readonly FuzzedReader[] = [csvReader, jsonReader, parquetReader, arrowReader];
