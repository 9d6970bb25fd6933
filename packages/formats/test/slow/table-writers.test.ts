/** The writers of typed tables give the same file for objects and for column batches, and pyarrow and DuckDB read the rows back. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { arrow, parquet } from "@fanfold/job";
import { type ColumnBatch, rowsOf } from "@fanfold/records";
import { describe, expect, test } from "vitest";
import { rangeOf, recordsOf, temporaryFolder } from "../files.js";
import { hasPython, pythonAnswers } from "../python.js";
import { kinds, openedSink, randomTable, seeded, ways, writtenEachWay } from "../random-tables.js";

const folder = temporaryFolder();

const judged = pythonAnswers<
  { path: string; expected: string },
  { problems: string[]; groups: number; encodings: string[] }
>(`
import datetime, json, math, duckdb, pyarrow as pa, pyarrow.parquet as pq

def revived(tagged):
    if "$f" in tagged: return repr(float(tagged["$f"]))
    if "$i" in tagged: return int(tagged["$i"])
    if "$b" in tagged: return bytes.fromhex(tagged["$b"])
    return tagged

def plain(value):
    if isinstance(value, float): return repr(value)
    if isinstance(value, list): return [plain(item) for item in value]
    if isinstance(value, dict): return {name: plain(item) for name, item in value.items()}
    return value

def values_of(column):
    if pa.types.is_date(column.type): column = column.cast(pa.timestamp("ms"))
    if pa.types.is_timestamp(column.type): column = column.cast(pa.timestamp("ms", column.type.tz)).cast(pa.int64())
    if pa.types.is_int32(column.type): column = column.cast(pa.float64())
    return column.to_pylist()

def wrong_statistics(file, group):
    table = file.read_row_group(group)
    for n in range(table.num_columns):
        found = file.metadata.row_group(group).column(n).statistics
        column = table.column(n)
        values = [value for value in column.to_pylist() if value is not None]
        if any(value != value for value in values):
            if found is not None: yield f"bounds beside NaN in column {n}"
        elif found.null_count != column.null_count or found.has_min_max != bool(values):
            yield f"counts of column {n}"
        elif values:
            low, high = min(values), max(values)
            is_long = lambda value: isinstance(value, (str, bytes)) and len(value.encode() if isinstance(value, str) else value) > 16
            if not (found.min <= low if is_long(low) else found.min == low): yield f"minimum of column {n}"
            if not (found.max >= high if is_long(high) else found.max == high): yield f"maximum of column {n}"

def answer(request):
    path = request["path"]
    expected = json.load(open(request["expected"]), object_hook=revived)
    problems, groups, encodings = [], 0, set()
    if path.endswith(".arrow"):
        tables = {"pyarrow": pa.ipc.open_file(path).read_all()}
    else:
        file = pq.ParquetFile(path)
        db = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
        tables = {"pyarrow": file.read(), "DuckDB": pa.table(db.read_parquet(path))}
        groups = file.num_row_groups
        for group in range(groups):
            chunks = file.metadata.row_group(group)
            encodings.update(chunks.column(n).encodings[-1] for n in range(chunks.num_columns))
            if not any(pa.types.is_nested(field.type) for field in file.schema_arrow): problems += wrong_statistics(file, group)
    for reader, table in tables.items():
        table.validate(full=True)
        if table.column_names != [name for name, _ in expected]: problems.append(f"{reader}: names")
        problems += [f"{reader}: values of {name}" for name, values in expected if plain(values_of(table[name])) != values]
    return {"problems": problems, "groups": groups, "encodings": sorted(encodings)}
`);

function tagged(value: unknown): unknown {
  if (typeof value === "number") return { $f: Object.is(value, -0) ? "-0" : String(value) };
  if (typeof value === "bigint") return { $i: String(value) };
  if (value instanceof Date) return value.getTime();
  if (value instanceof Uint8Array) return { $b: Buffer.from(value).toString("hex") };
  if (Array.isArray(value)) return value.map(tagged);
  if (typeof value !== "object" || value === null) return value ?? null;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, tagged(inner)]));
}

function expectedFile(batches: readonly ColumnBatch[]): string {
  const rows = batches.flatMap((batch) => rowsOf(batch, true) as unknown[][]);
  const path = join(folder, "expected.json");
  writeFileSync(
    path,
    JSON.stringify(batches[0]!.columns.map(({ name }, n) => [name, rows.map((row) => tagged(row[n]))])),
  );
  return path;
}

async function judgedEachWay(
  format: Parameters<typeof writtenEachWay>[0],
  batches: readonly ColumnBatch[],
  expected: string,
) {
  const files = await writtenEachWay(format, batches, join(folder, "table"));
  const rows = batches.reduce((all, { count }) => all + count, 0);
  expect(files.map(({ sha256, records }) => [sha256, records])).toEqual(
    files.map(() => [files[0]!.sha256, rows]),
  );
  const verdict = await judged({ path: files[0]!.path, expected });
  expect(verdict.problems).toEqual([]);
  return verdict;
}

describe.runIf(hasPython(["duckdb", "pyarrow"], "random tables in Parquet and Arrow"))(
  "pyarrow and DuckDB",
  () => {
    test.each([1, 7, 8, 9, 200, 700, 3000, 6000])(
      "read %i random rows of all types, declared or not",
      async (rows) => {
        const { fields, batches } = randomTable(seeded(rows), rows, kinds);
        const expected = expectedFile(batches);
        for (const format of [
          parquet({ fields }),
          parquet(),
          arrow({ fields }),
          arrow({ compression: "lz4" }),
        ])
          await judgedEachWay(format, batches, expected);
      },
      60_000,
    );

    test("read several row groups, with dictionaries that fit and others that overflow", async () => {
      const { fields, batches } = randomTable(seeded(3), 140_000, [
        "string",
        "number",
        "string",
        "bigint",
        "string",
      ]);
      const expected = expectedFile(batches);
      expect(await judgedEachWay(parquet(), batches, expected)).toMatchObject({
        groups: 3,
        encodings: ["PLAIN", "RLE_DICTIONARY"],
      });
      await judgedEachWay(arrow({ fields }), batches, expected);
    }, 120_000);

    test("read a column that repeats at first and then has only new values", async () => {
      const values = Array.from({ length: 40_000 }, (_, n) => (n < 9000 ? n % 3 : n));
      const columns = [
        { name: "n", values, holds: "scalars" },
        { name: "text", values: values.map((n) => (n % 11 === 0 ? null : `é${n}`)), holds: "scalars" },
      ] as const;
      const batches = [{ count: values.length, columns }];
      expect(await judgedEachWay(parquet(), batches, expectedFile(batches))).toMatchObject({
        encodings: ["PLAIN"],
      });
    }, 60_000);

    test("read long strings, which end pages and row groups early", async () => {
      const batches = Array.from({ length: 7 }, (_, batch) => {
        const values = Array.from({ length: 50 }, (_, n) =>
          n === 9 ? undefined : `${batch} ${n} `.padEnd(100_000, "long"),
        );
        return { count: 50, columns: [{ name: "text", values, holds: "scalars" }] } as const;
      });
      expect(await judgedEachWay(parquet(), batches, expectedFile(batches))).toMatchObject({ groups: 2 });
    }, 60_000);

    test("read lists and objects within each other, over several pages", async () => {
      const below = seeded(1);
      const maybe = <T>(value: T) => (below(6) === 0 ? null : value);
      const list = <T>(most: number, item: () => T) => maybe(Array.from({ length: below(most) }, item));
      const point = () =>
        maybe({ at: list(3, () => list(3, () => maybe(below(9)))), name: maybe(`p${below(50)}`) });
      const columns = [
        { name: "points", values: Array.from({ length: 3000 }, () => list(3, point)), holds: "any" },
        {
          name: "texts",
          values: Array.from({ length: 3000 }, () => list(9, () => maybe(`${below(1e9)}`.repeat(30)))),
          holds: "any",
        },
        {
          name: "flags",
          values: Array.from({ length: 3000 }, () => maybe({ all: list(30, () => maybe(below(2) === 0)) })),
          holds: "any",
        },
      ] as const;
      const batches = [{ count: 3000, columns }];
      await judgedEachWay(parquet(), batches, expectedFile(batches));
    }, 60_000);
  },
);

describe("a typed table", () => {
  const batchOf = (name: string, values: ArrayLike<unknown>, more = {}): ColumnBatch => ({
    count: values.length,
    columns: [{ name, values, holds: "scalars", ...more }],
  });

  test.each([1, 2, 3])("is read back by Fanfold, also in the batches that a page has (%i)", async (seed) => {
    const { fields, batches } = randomTable(seeded(seed), 10_000, [
      "string",
      "string",
      "string",
      "bigint",
      "timestamp",
      "int32",
    ]);
    const sink = await openedSink(parquet({ fields }), join(folder, "again"));
    for (const batch of batches) ways.batches(sink, batch);
    const read = await recordsOf(parquet({ fields }).reader, [rangeOf(sink.close().path)]);
    const text = (rows: unknown[]) => rows.map((row) => JSON.stringify(tagged(row))).join("\n");
    expect(text(read.map(({ record }) => record))).toBe(text(batches.flatMap((batch) => rowsOf(batch))));
  });

  test("takes batches whole, once their columns have a type", async () => {
    const { fields, batches } = randomTable(seeded(5), 20_000, kinds);
    const sink = await openedSink(parquet({ fields }), join(folder, "whole"));
    expect(batches.map((batch) => sink.writeColumns!(batch))).not.toContain(false);
    sink.abort();
    const open = await openedSink(parquet(), join(folder, "open"));
    expect(open.writeColumns!(batchOf("n", [1]))).toBe(false);
    open.writeValue({ n: 1 });
    expect(open.writeColumns!(batchOf("n", [1]))).toBe(true);
    expect(open.close().records).toBe(2);
  });

  test.each([
    ["int32", batchOf("a", Float64Array.of(1, 1.5)), "cannot hold the number 1.5"],
    ["int32", batchOf("a", Int32Array.of(1, 2), { indices: Int32Array.of(0, 2) }), "has a missing value"],
    ["number", batchOf("a", [1, "2"]), 'cannot hold the text "2"'],
    ["number", batchOf("b", [1, 2]), "has a missing value"],
    ["number", batchOf("a", Float64Array.of(1, 2), { holds: "times" }), "cannot hold a date"],
    ["string", batchOf("a", ["a", "\ud800"]), "cannot hold the text"],
    ["bigint", batchOf("a", [1n, 2n ** 63n]), "cannot hold the bigint"],
    ["date", batchOf("a", Float64Array.of(0, 1), { holds: "times" }), "has a time of day"],
    ["timestamp", batchOf("a", Float64Array.of(0, 9e15), { holds: "times" }), "an invalid date"],
  ] as const)(
    "refuses a batch with a value that is not %s, and its row fails (%#)",
    async (type, batch, message) => {
      const sink = await openedSink(parquet({ fields: { a: type } }), join(folder, "refused"));
      expect(sink.writeColumns!(batch)).toBe(false);
      expect(sink.close().records).toBe(0);
      const other = await openedSink(parquet({ fields: { a: type } }), join(folder, "failed"));
      expect(() => ways.objects(other, batch)).toThrow(message);
      other.abort();
    },
  );

  test("keeps rows whose shapes and types change after code was generated for them", async () => {
    const times = <T>(count: number, row: (n: number) => T) =>
      Array.from({ length: count }, (_, n) => row(n));
    const rows: Record<string, unknown>[] = [
      ...times(200, (n) => ({ a: n, b: null })),
      ...times(200, (n) => ({ b: `${n}`, a: n })),
      ...times(900, (n) =>
        n % 3 === 0 ? { a: n } : n % 3 === 1 ? { a: n, b: "b", c: true } : { c: false, d: n },
      ),
      { a: 2n ** 60n },
      ...times(200, (n) => ({ a: n, b: "b" })),
    ];
    const sink = await openedSink(parquet(), join(folder, "shapes"));
    for (const row of rows) sink.writeValue(row);
    const read = await recordsOf(parquet().reader, [rangeOf(sink.close().path)]);
    expect(read.map(({ record }) => record)).toEqual(
      rows.map((row) => ({ a: null, b: null, c: null, d: null, ...row })),
    );
  });

  test("keeps nothing of a row that fails, and copies dates and bytes", async () => {
    const format = parquet({ fields: { at: "timestamp", bytes: "bytes", n: "int32" } });
    const sink = await openedSink(format, join(folder, "copies"));
    const [at, bytes] = [new Date(0), new Uint8Array(1)];
    for (let n = 0; n < 200; n++) {
      at.setTime(n);
      bytes[0] = n;
      expect(() => sink.writeValue({ at, bytes, n: 0.5 })).toThrow("cannot hold the number 0.5");
      sink.writeValue({ at, bytes, n });
    }
    const read = await recordsOf(format.reader, [rangeOf(sink.close().path)]);
    expect(read.map(({ record }) => record)).toEqual(
      Array.from({ length: 200 }, (_, n) => ({ at: new Date(n), bytes: Uint8Array.of(n), n })),
    );
  });
});
