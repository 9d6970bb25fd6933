/**
 * One random table, written by pyarrow and DuckDB in every format, must give the same rows and the same joins. `FANFOLD_ROUND_TRIPS` sets
 * the number of tables, and `FANFOLD_FUZZ_SEED` the first seed.
 */
import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { planSplits } from "@fanfold/tables";
import { arrow, csv, definePipeline, jsonLines, parquet } from "fanfold";
import { testJob } from "fanfold/testing";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { recordsOf, temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { Chance } from "../fuzz/mutation.js";

const firstSeed = Number(process.env["FANFOLD_FUZZ_SEED"] ?? 1);
const tables = Number(process.env["FANFOLD_ROUND_TRIPS"] ?? 16);
const folder = temporaryFolder();

/** Writes the files, and returns the pairs of rows that DuckDB joins by the first column after `n`. */
const python = pythonAnswers<object, number[][]>(`
import datetime, decimal, json, uuid, duckdb, pyarrow as pa, pyarrow.csv, pyarrow.parquet as pq
db = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
db.sql("set TimeZone = 'Asia/Kolkata'; set arrow_lossless_conversion = true")
time = lambda text: datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))
kinds = {
    "int32": (pa.int32(), int), "int64": (pa.int64(), int), "uint64": (pa.uint64(), int), "double": (pa.float64(), float),
    "decimal": (pa.decimal128(15, 2), decimal.Decimal), "text": (pa.string(), str), "boolean": (pa.bool_(), lambda text: text == "true"),
    "date": (pa.date32(), datetime.date.fromisoformat), "uuid": (pa.uuid(), lambda text: uuid.UUID(text).bytes),
    "timestamp": (pa.timestamp("us"), time), "zoned": (pa.timestamp("ms", "UTC"), time),
}
def save(table, path, new, **options):
    with new(path, table.schema, options=pa.ipc.IpcWriteOptions(**options)) as out: out.write_table(table, max_chunksize=7)
def answer(request):
    dir, columns = request["dir"], request["columns"]
    table = pa.table({c["name"]: pa.array([None if t is None else kinds[c["kind"]][1](t) for t in c["texts"]], kinds[c["kind"]][0]) for c in columns})
    plain = pa.table({c["name"]: pa.array(c["texts"], pa.string()) if c["kind"] == "uuid" else table[c["name"]] for c in columns})
    pa.csv.write_csv(plain, dir + "/pyarrow.csv")
    with open(dir + "/pyarrow.json", "w") as out:
        for row in plain.to_pylist(): print(json.dumps(row, default=lambda v: float(v) if isinstance(v, decimal.Decimal) else v.isoformat()), file=out)
    pq.write_table(table, dir + "/pyarrow.parquet", row_group_size=9, use_dictionary=request["seed"] % 2 == 0)
    save(table, dir + "/pyarrow.arrow", pa.ipc.new_file, compression=[None, "lz4", "zstd"][request["seed"] % 3])
    db.register("t", table)
    for format in ["csv", "json", "parquet"]: db.sql(f"copy t to '{dir}/duckdb.{format}' (format {format})")
    save(pa.table(db.sql("from t")), dir + "/duckdb.arrow", pa.ipc.new_stream)
    return db.sql("select a.n, b.n from t a join t b using (key) order by all").fetchall()`);

const digits = (chance: Chance, count: number) =>
  Array.from({ length: count }, (_, at) => (at === 0 ? 1 + chance.whole(8) : chance.whole(10))).join("");
/** Ids near 2^53, and long ones that end in zeros, as times in nanoseconds do. */
const longDigits = (chance: Chance) =>
  chance.pick([
    digits(chance, 1 + chance.whole(19)),
    digits(chance, 1 + chance.whole(17)).padEnd(19, "0"),
    String(2n ** 53n + BigInt(chance.whole(5) - 2)),
    chance.pick(["1234567890123456768", "1234567890123456800", "1234567890123456790"]),
  ]);
const sign = (chance: Chance) => chance.pick(["", "", "-"]);
const isoTime = (chance: Chance) =>
  new Date(
    (chance.whole(80_000) - 30_000) * 86_400_000 + chance.pick([0, 1000, chance.whole(86_400_000)]),
  ).toISOString();
const pieces = ["a", "é", "😀", " ", ",", ";", '"', "\n", "\t", "\\", "007", "1e5", "NULL", "NaN", "#", "'"];
const asDate = (text: string) => new Date(text);

/** For each kind of column: a random value as text, the type to declare, and the value that it gives. */
const kinds = {
  int32: [(chance) => sign(chance) + digits(chance, 1 + chance.whole(9)), "int32", Number],
  int64: [(chance) => sign(chance) + longDigits(chance), "bigint", BigInt],
  uint64: [
    (chance) => chance.pick([longDigits(chance), "18446744073709551615", "18000000000000000000"]),
    "bigint",
    BigInt,
  ],
  double: [
    (chance) =>
      chance.pick([
        `${sign(chance)}${digits(chance, 1 + chance.whole(17))}e${chance.whole(30) - 20}`,
        `${longDigits(chance)}.0`,
        chance.pick(["NaN", "Infinity", "-Infinity", "5e-324", "1.7976931348623157e308", "1.234", "0"]),
      ]),
    "number",
    Number,
  ],
  decimal: [
    (chance) => `${sign(chance)}${digits(chance, 1 + chance.whole(13))}.${digits(chance, 2)}`,
    "number",
    Number,
  ],
  text: [
    (chance) => Array.from({ length: 1 + chance.whole(4) }, () => chance.pick(pieces)).join(""),
    "string",
    String,
  ],
  boolean: [(chance) => chance.pick(["true", "false"]), "boolean", (text) => text === "true"],
  date: [(chance) => isoTime(chance).slice(0, 10), "date", asDate],
  timestamp: [isoTime, "timestamp", asDate],
  zoned: [isoTime, "timestamp", asDate],
  uuid: [(chance) => `${digits(chance, 8)}-abcd-4def-8000-${digits(chance, 12)}`, "string", String],
} satisfies Record<string, [(chance: Chance) => string, string, (text: string) => unknown]>;
type Kind = keyof typeof kinds;
const allKinds = Object.keys(kinds) as Kind[];

function randomColumns(seed: number) {
  const chance = new Chance(seed);
  const count = 1 + chance.whole(30);
  const column = (name: string, kind: Kind) => {
    const pool = Array.from({ length: count }, () => kinds[kind][0](chance));
    const hasNulls = chance.whole(2) === 0;
    return {
      name,
      kind,
      texts: pool.map(() => (hasNulls && chance.whole(4) === 0 ? null : chance.pick(pool))),
    };
  };
  const others = chance.whole(10) === 0 ? 70 : chance.whole(8);
  return [
    {
      name: "n",
      kind: "int32" as Kind,
      texts: Array.from({ length: count }, (_, n): string | null => String(n)),
    },
    column(
      "key",
      chance.pick(["int64", "int64", "uint64", "int32", "text", "uuid", "date", "zoned", "boolean"]),
    ),
    ...Array.from({ length: others }, (_, index) => column(`c ${index}`, chance.pick(allKinds))),
  ];
}

type Row = Record<string, unknown>;
const readers = { csv, json: jsonLines, parquet, arrow };
type Format = keyof typeof readers;

async function read(format: Format, path: string, options = {}, skipsMalformed = false): Promise<Row[]> {
  const { reader } = (readers[format] as typeof parquet)(options as never);
  const splits = await planSplits({ inputs: [path], reader, splitBytes: undefined });
  const records = await recordsOf(
    reader,
    splits.flatMap(({ ranges }) => ranges),
    { skipsMalformed },
  );
  return records.map(({ record }) => record as Row);
}

const joining = definePipeline({
  name: "join",
  inputs: { left: jsonLines<{ a: number; key: string }>(), right: jsonLines<{ b: number; key: string }>() },
  plan: ({ left, right }) => ({ pairs: left.joinOn(right, "key").write(jsonLines()) }),
});

async function joined(left: readonly Row[], right: readonly Row[]): Promise<number[][]> {
  const records = {
    left: left.map(({ n, key }) => ({ a: n, key })),
    right: right.map(({ n, key }) => ({ b: n, key })),
  };
  const { outputs } = await testJob(joining, { records: records as never });
  return outputs.pairs.map(({ a, b }) => [a, b]).sort((x, y) => x[0]! - y[0]! || x[1]! - y[1]!);
}

async function rewrittenAsParquet(rows: readonly Row[]): Promise<Row[]> {
  const { writer } = parquet();
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  const sink = sinks.open(writer, join(folder, `copy-${crypto.randomUUID()}`));
  for (const { key } of rows) sink.writeValue({ key });
  await sink.settled?.();
  return await read("parquet", sink.close().path, { fields: { key: "any?" } });
}

const exact = (value: unknown) =>
  value === null || value === undefined ? undefined : BigInt(value as number);

describe.runIf(hasPython(["duckdb", "pyarrow"], "round trips"))("a table of pyarrow and DuckDB", () => {
  beforeAll(() => void vi.spyOn(console, "warn").mockImplementation(() => undefined));
  afterAll(() => vi.restoreAllMocks());

  it.each(Array.from({ length: tables }, (_, index) => firstSeed + index))(
    "gives the same rows and joins in every format: seed %d",
    async (seed) => {
      const columns = randomColumns(seed);
      const pairs = await python({ dir: folder, seed, columns });
      const fields = Object.fromEntries(
        columns.map(({ name, kind, texts }) => [name, kinds[kind][1] + (texts.includes(null) ? "?" : "")]),
      );
      const expected = columns[0]!.texts.map((_, row) =>
        Object.fromEntries(
          columns.map(({ name, kind, texts }) => [
            name,
            texts[row] === null ? undefined : kinds[kind][2](texts[row]!),
          ]),
        ),
      );
      const undeclared = await read("parquet", join(folder, "pyarrow.parquet"));
      const keyKind = columns[1]!.kind;
      for (const program of ["pyarrow", "duckdb"]) {
        for (const format of Object.keys(readers) as Format[]) {
          const [name, path] = [`${program}.${format}`, join(folder, `${program}.${format}`)];
          // A job that skips bad records reads without kernels.
          for (const skipsMalformed of [false, true])
            expect(await read(format, path, { fields }, skipsMalformed), name).toEqual(expected);
          if (format === "csv") continue;
          const rows = await read(format, path);
          if (format !== "json") expect(rows, name).toEqual(undeclared);
          else await expectSameJson(rows, undeclared, columns, name);
          if (format !== "json" || (keyKind !== "date" && keyKind !== "zoned"))
            expect(await joined(rows, expected), name).toEqual(pairs);
        }
      }
    },
  );
});

/** JSON has no dates or decimals, and a long integer may be a number where that is exact. */
async function expectSameJson(
  rows: readonly Row[],
  undeclared: readonly Row[],
  columns: ReturnType<typeof randomColumns>,
  file: string,
) {
  for (const { name, kind } of columns) {
    if (["date", "timestamp", "zoned", "decimal"].includes(kind)) continue;
    const valuesOf = (all: readonly Row[]) =>
      all.map((row) => (kind.includes("int") ? exact(row[name]) : row[name]));
    expect(valuesOf(rows), `${file}, ${name}`).toEqual(valuesOf(undeclared));
    if (name === "key" && kind === "int64")
      expect(valuesOf(await rewrittenAsParquet(rows)), `${file}, copied`).toEqual(valuesOf(undeclared));
  }
}
