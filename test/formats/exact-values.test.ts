/** Exact times, decimals and nested JSON fields, written and read by Fanfold on one side and by DuckDB or pyarrow on the other. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { arrow, csv, definePipeline, inFolders, jsonLines, parquet, type Writer } from "fanfold";
import { afterEach, describe, expect, expectTypeOf, it, vi } from "vitest";
import { createSinkFactory } from "../../packages/formats/src/index.js";
import { fileOf, rowsIn, takeListed, temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { decimalOf } from "../../packages/job/src/index.js";
import { surveyInput } from "../../packages/tables/src/index.js";
import { rewriteFile } from "../../packages/tables/src/output/shared-schema.js";

const folder = temporaryFolder();
let files = 0;
afterEach(() => void vi.unstubAllEnvs());

const fields = {
  us: "timestamp_us?",
  ns: "timestamp_ns?",
  price: "decimal(12,2)?",
  wide: "decimal(38,10)?",
} as const;
const rows = [
  {
    us: 1797849000000001n,
    ns: 1797849000123456789n,
    price: "19.90",
    wide: "1234567890123456789012345678.0123456789",
  },
  { us: -1n, ns: -1500000001n, price: "-0.05", wide: "-0.0000000001" },
  { us: undefined, ns: undefined, price: undefined, wide: undefined },
  { us: 0n, ns: 86400000000000n, price: "9999999999.99", wide: "0.0000000000" },
];
const texts = rows.map((row) =>
  Object.values(row).map((value) => (value === undefined ? null : String(value))),
);

async function written({ writer }: Writer, all: readonly object[]) {
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  const dir = join(folder, `out-${files++}`);
  mkdirSync(dir);
  const sink = sinks.open(writer, join(dir, "rows"));
  for (const row of all) sink.writeValue(row);
  await sink.settled?.();
  return { ...sink.close(), dir };
}

describe.runIf(hasPython(["duckdb", "pyarrow"], "exact values of other programs"))(
  "with DuckDB and pyarrow",
  () => {
    const python = pythonAnswers<{ code: string; path?: string; rows?: unknown }, unknown>(`
import duckdb, decimal, pyarrow as pa, pyarrow.parquet as pq, pyarrow.feather as feather
db = duckdb.connect(config={"autoinstall_known_extensions": False})
types = {"us": pa.timestamp("us"), "ns": pa.timestamp("ns"), "price": pa.decimal128(12, 2), "wide": pa.decimal128(38, 10)}
def table(rows):
    kinds = [int, int, decimal.Decimal, decimal.Decimal]
    return pa.table({name: pa.array([row[n] and kinds[n](row[n]) for row in rows], type) for n, (name, type) in enumerate(types.items())})
def texts(t):
    columns = [(c.cast(pa.int64()) if pa.types.is_timestamp(c.type) else c).to_pylist() for c in t.columns]
    return [[None if v is None else str(v) if type(v) is int else format(v, "f") for v in row] for row in zip(*columns)]
def answer(request):
    return eval(request["code"], {**globals(), **request})
`);

    it.each([
      ["parquet", parquet, "pq.write_table(table(rows), path)"],
      ["parquet", parquet, "db.from_arrow(table(rows)).write_parquet(path)"],
      ["arrow", arrow, "feather.write_feather(table(rows), path)"],
      ["csv", csv, "db.from_arrow(table(rows)).write_csv(path)"],
      [
        "jsonl",
        jsonLines,
        `db.from_arrow(table(rows)).create("t") or db.execute(f"COPY t TO '{path}' (FORMAT json)").fetchall()`,
      ],
    ])("reads %s: %#", async (extension, format, code) => {
      const path = join(folder, `${files++}.${extension}`);
      await python({ code, path, rows: texts });
      const { reader } = (format as typeof csv)({
        fields,
        ...(extension === "csv" && { emptyRows: "keep" }),
      });
      expect(await rowsIn(reader, path)).toEqual(rows);
      const { fields: found } = await surveyInput([path]);
      const types =
        extension === "csv" || extension === "jsonl"
          ? ["timestamp?", "timestamp?"]
          : Object.values(fields).slice(0, 4);
      expect(found.slice(0, types.length).map(({ type }) => type.replace(/\??$/, "?"))).toEqual(types);
    });

    it.each([
      [parquet({ fields }), "pq.read_table(path)"],
      [arrow({ fields }), "feather.read_table(path)"],
    ])("writes the types and the values: %#", async (format, read) => {
      const { path } = await written(format, rows);
      expect(
        await python({ code: `[texts(${read}), [str(t) for t in ${read}.schema.types]]`, path }),
      ).toEqual([
        texts,
        ["timestamp[us, tz=UTC]", "timestamp[ns, tz=UTC]", "decimal128(12, 2)", "decimal128(38, 10)"],
      ]);
    });

    it("writes statistics with which DuckDB finds every row", async () => {
      const { path } = await written(parquet({ fields }), rows);
      const tests = [
        "price < 0",
        "price > 20",
        "wide < 0",
        "wide > 1",
        "us < timestamptz '1970-01-01 00:00Z'",
      ];
      const code = `[db.sql(f"SELECT count(*) FROM '{path}' WHERE {test}").fetchall()[0][0] for test in rows]`;
      expect(await python({ code, path, rows: tests })).toEqual([1, 1, 1, 1, 1]);
    });

    it.each([
      [parquet, "pq"],
      [arrow, "feather"],
    ])("writes lists: %#", async (format, module) => {
      const lists = (format as typeof parquet)({
        fields: { us: "timestamp_us?[]", price: "decimal(12,2)?[]", wide: "decimal(38,10)?[]" },
      });
      const all = [
        {
          us: rows.map(({ us }) => us),
          price: rows.map(({ price }) => price),
          wide: rows.map(({ wide }) => wide),
        },
      ];
      const { path } = await written(lists, all);
      const code = `texts(pa.table({str(n): c.chunk(0).flatten() for n, c in enumerate(${module}.read_table(path).columns)}))`;
      expect(await python({ code, path })).toEqual(texts.map(([us, , price, wide]) => [us, price, wide]));
      expect(await rowsIn(lists.reader, path)).toEqual(all);
    });

    it("rounds decimals as DuckDB does", async () => {
      const numbers = [
        "0.005",
        "-0.005",
        "-0.004",
        "9.995",
        "1e2",
        "1.5E-3",
        ".5",
        "5.",
        "+007.10",
        "0",
        "1e-30",
        "999.995",
        "1000",
      ];
      const code = `[db.execute("SELECT try_cast(? AS decimal(5,2))::text", [n]).fetchall()[0][0] for n in rows]`;
      expect(numbers.map((text) => decimalOf(text, "decimal(5,2)", true) ?? null)).toEqual(
        await python({ code, rows: numbers }),
      );
    });

    it("reads nested JSON fields by their path", async () => {
      const lines = [
        { repo: { name: "a/b", stars: 3 }, commits: [{ sha: "f0" }, { sha: "f1" }], "x.y": { z: true } },
        { repo: { name: "c", stars: null }, commits: [] },
        { repo: { name: "" }, commits: "none" },
      ];
      const path = fileOf(folder, "events.jsonl", lines.map((line) => JSON.stringify(line)).join("\n"));
      const events = jsonLines({
        fields: {
          repo: { path: "repo.name", type: "string" },
          stars: { path: "repo.stars", type: "int32?" },
          sha: { path: "commits.1.sha", type: "string?" },
          z: { path: ["x.y", "z"], type: "boolean?" },
          length: { path: "commits.length", type: "int32?" },
        },
      });
      const columns = `json->>'repo'->>'name', (json->>'$.repo.stars')::int, json->>'$.commits[1].sha', (json->>'$."x.y".z')::bool, NULL`;
      const found = (await rowsIn(events.reader, path)).map((row) =>
        Object.values(row as object).map((value) => value ?? null),
      );
      expect(found).toEqual(
        await python({
          code: `db.sql(f"SELECT {rows} FROM read_ndjson_objects('{path}')").fetchall()`,
          path,
          rows: columns,
        }),
      );
      expect((await surveyInput([path])).fields).toEqual([
        {
          name: "repo",
          type: "struct",
          parts: [
            { name: "name", type: "string" },
            { name: "stars", type: "int32?" },
          ],
        },
        {
          name: "commits",
          type: "json",
          note: expect.stringContaining("different types"),
        },
        { name: "x.y", type: "struct?", parts: [{ name: "z", type: "boolean" }] },
      ]);
      const missing = jsonLines({ fields: { n: { path: "repo.stars", type: "int32" } } });
      await expect(rowsIn(missing.reader, path)).rejects.toThrow('"n" at repo.stars is null');
    });
  },
);

it.each(["on", "off"])("text formats read what they write, with kernels %s", async (kernels) => {
  vi.stubEnv("FANFOLD_OFF", kernels === "off" ? "kernels,generated-code" : "");
  const times = { us: fields.us, ns: fields.ns };
  for (const format of [
    csv({ fields, delimiter: ";", decimal: ",", emptyRows: "keep" }),
    jsonLines({ fields }),
  ])
    expect(await rowsIn(format.reader, (await written(format, rows)).path)).toEqual(rows);
  for (const format of [csv({ fields: times }), jsonLines({ fields: times })]) {
    const all = rows.map(({ us, ns }) => ({ us, ns }));
    expect(await rowsIn(format.reader, (await written(format, all)).path)).toEqual(all);
  }
});

it("partitions by exact values", async () => {
  const table = inFolders(["us", "price"], parquet({ fields }));
  const summary = await written(table, rows);
  await takeListed(summary);
  expect(new Set(await rowsIn(table.reader, summary.dir))).toEqual(new Set(rows));
});

it("keeps all digits in a file that is rewritten for a shared schema", async () => {
  const format = parquet({ fields });
  const columns = Object.entries({ ...fields, late: "string" }).map(([name, type]) => ({
    name,
    type: { kind: type.replace("?", "") },
  }));
  const file = { ...(await written(format, rows)), name: "rows" };
  const { path } = await rewriteFile(
    file,
    { writer: format.writer, columns } as never,
    join(folder, "again"),
  );
  expect(await rowsIn(format.reader, path)).toEqual(rows);
});

it("reads times by a pattern, and amounts as accountants write them", async () => {
  const { reader } = csv({
    fields: { at: "timestamp_us", sum: "decimal(9,3)" },
    dateFormat: "dd.MM.yyyy HH:mm:ss.SSSSSS",
    currency: "€",
    decimal: ",",
  });
  const path = fileOf(folder, "bank.csv", "at;sum\n01.01.1970 00:00:01.00002;(1.234 €)\n");
  expect(await rowsIn(reader, path)).toEqual([{ at: 1000020n, sum: "-1234.000" }]);
});

it.each([
  ["timestamp_us", "2026-12-21T10:00:00.0000001Z", "more digits"],
  ["decimal(4,2)", "1.005", "more digits"],
  ["decimal(4,2)", "100", "more digits"],
  ["decimal(4,2)", "free", "not a decimal(4,2)"],
] as const)("a %s is not read from %s", async (type, text, message) => {
  const path = fileOf(folder, `${files++}.csv`, `n,v\n1,${text}\n`);
  await expect(rowsIn(csv({ fields: { v: type } }).reader, path)).rejects.toThrow(message);
});

it("writers round a number to a decimal, and refuse values that could be misread", async () => {
  const format = parquet({ fields });
  const { path } = await written(format, [{ us: new Date(5), price: 0.1 + 0.2, wide: 7n }]);
  expect(await rowsIn(format.reader, path)).toEqual([{ us: 5000n, price: "0.30", wide: "7.0000000000" }]);
  for (const row of [{ us: 5 }, { ns: new Date("2300-01-01") }, { price: "0.001" }, { price: Number.NaN }])
    for (const writer of [format, csv({ fields })])
      await expect(written(writer, [row])).rejects.toThrow("cannot hold");
  expect(() => parquet({ fields: { n: "decimal(39,2)" } })).toThrow("up to 38 digits");
});

it("gives rows their types", () => {
  const events = jsonLines({
    fields: { at: "timestamp_ns", price: { path: "a.b", type: "decimal(12,2)?" } },
  });
  const pipeline = definePipeline({
    name: "typed",
    inputs: { events },
    plan: ({ events }) => ({
      events: events.map((row) =>
        expectTypeOf(row).toEqualTypeOf<{ readonly at: bigint; readonly price: string | undefined }>(),
      ),
    }),
  });
  expect(pipeline.name).toBe("typed");
});
