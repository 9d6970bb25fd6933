/** Compares the forms for everyday questions with DuckDB, in a script and in a job with small splits. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { memoryBytesMin } from "../../packages/fanfold/dist/internal.js";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold as command, outputLines } from "../harness/fanfold-process.js";

const { count, fillDown, from, last, mode, overGroup, percentile, rolling, rowNumber, sum } = fanfold;
const root = temporaryFolder();
const path = join(root, "sales.csv");
const hasDuckDb = hasPython(["duckdb"], "the everyday forms");
const askDuckDb = pythonAnswers<{ path: string; sql: string }, unknown[][]>(`
import duckdb
def answer(request):
    db = duckdb.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False})
    db.execute("CREATE TABLE t AS FROM read_csv(?)", [request["path"]])
    return db.sql(request["sql"]).fetchall()`);

let cluster: fanfold.LocalCluster;
beforeAll(async () => {
  // The ids are in the order of the file. One shop has no prices, and one has most rows.
  const line = (id: number): string => {
    const shop = id % 3 > 0 ? "main" : `s${(id * 7) % 11}`;
    const price = shop === "s4" || id % 5 === 0 ? "" : ((id * id) % 9_973) / 4;
    const day = new Date(Date.UTC(2024, 0, 1 + ((id * 31) % 500))).toISOString().slice(0, 10);
    return `${id},${shop},${day},${price},item ${(id * id * 3) % 20_011}\n`;
  };
  writeFileSync(
    path,
    `id,shop,day,price,item\n${Array.from({ length: 9_000 }, (_, id) => line(id)).join("")}`,
  );
  cluster = await fanfold.LocalCluster.start({ workers: 1 });
});
afterAll(() => cluster.close());

const modeOf = (field: string): string =>
  `(SELECT ${field} FROM t AS own WHERE own.shop = t.shop AND ${field} NOT NULL GROUP BY 1 ORDER BY count(*) DESC, 1 LIMIT 1)`;
const ordered = "PARTITION BY shop ORDER BY id";

const questions = [
  [
    '.groupBy("shop", { a: last("price"), b: last((row) => row.item) })',
    "SELECT shop, last(price ORDER BY id), last(item ORDER BY id) FROM t GROUP BY shop",
  ],
  [
    '.groupBy("shop", { a: mode("price"), b: mode("item"), c: mode((row) => row.id) })',
    `SELECT shop, ${modeOf("price")}, ${modeOf("item")}, min(id) FROM t GROUP BY shop`,
  ],
  [
    '.groupBy("shop", { a: percentile("price", 0.9), b: percentile("price", 0), c: percentile((row) => row.id, 1 / 3) })',
    "SELECT shop, quantile_cont(price, 0.9), min(price), quantile_cont(id, 1 / 3) FROM t GROUP BY shop",
  ],
  [
    '.groupBy({ month: (row) => row.day.getUTCMonth() + 1, store: "shop" }, { n: count(), all: sum("id") })',
    "SELECT month(day), shop, count(*), sum(id) FROM t GROUP BY ALL",
  ],
  [
    `.groupBy({ id: (row) => row.id % 4 }, { all: sum("id"), top: maxBy((row) => row.id), wide: max((row) => Object.keys(row).length) })
      .map(({ id, all, top, wide }) => ({ id, all, top: top.id, fields: Object.keys(top).length, wide }))`,
    "SELECT id % 4, sum(id), max(id), 5, 5 FROM t GROUP BY 1",
  ],
  ['.distinctOn("shop").select("shop", "id")', "SELECT shop, min(id) FROM t GROUP BY shop"],
  [
    '.orderBy("-id").distinctOn("item", { rows: 2 }).select("id")',
    "SELECT id FROM t QUALIFY row_number() OVER (PARTITION BY item ORDER BY id DESC) <= 2",
  ],
  [
    '.window({ by: "shop" }, { a: overGroup(max("price")), b: overGroup(countDistinct("item")), c: overGroup(median("id")) }).select("id", "a", "b", "c")',
    "SELECT id, max(price) OVER w, count(DISTINCT item) OVER w, median(id) OVER w FROM t WINDOW w AS (PARTITION BY shop)",
  ],
  [
    '.orderBy("-id").window({ by: "shop" }, { a: overGroup(first("id")), b: overGroup(last("id")) }).select("id", "a", "b")',
    "SELECT id, max(id) OVER w, min(id) OVER w FROM t WINDOW w AS (PARTITION BY shop)",
  ],
  ['.window({}, { a: overGroup(sum("id")) }).select("id", "a")', "SELECT id, sum(id) OVER () FROM t"],
  [
    `.window({ by: "shop", order: "id" }, {
      a: rolling(sum("id"), { rows: 3, following: 2 }), b: rolling(median("id"), { rows: 1, following: 4 }), c: fillDown("price"),
      d: overGroup(last("id")), e: lead("id"), f: rolling(last("id"), { rows: 2, following: 700 }), g: running(percentile("id", 0.2)),
    }).select("id", "a", "b", "c", "d", "e", "f", "g")`,
    `SELECT id, sum(id) OVER (${ordered} ROWS BETWEEN 2 PRECEDING AND 2 FOLLOWING), median(id) OVER (${ordered} ROWS BETWEEN 0 PRECEDING AND 4 FOLLOWING),
      last_value(price IGNORE NULLS) OVER (${ordered}), max(id) OVER (PARTITION BY shop), lead(id) OVER (${ordered}),
      max(id) OVER (${ordered} ROWS BETWEEN 1 PRECEDING AND 700 FOLLOWING), quantile_cont(id, 0.2) OVER (${ordered}) FROM t`,
  ],
  [
    ".describe().map(({ field, type, missing, min, max, mean }) => [field, type, missing, ...[min, max].map((x) => x.toJSON?.().slice(0, 10) ?? x), mean])",
    `SELECT * FROM (VALUES ${[
      ["id", "number", "id", "avg(id)"],
      ["shop", "string", "shop", "NULL"],
      ["day", "date", "day::text", "NULL"],
      ["price", "number", "price", "avg(price)"],
      ["item", "string", "item", "NULL"],
    ]
      .map(
        ([field, type, value, mean]) =>
          `((SELECT to_json(('${field}', '${type}', count(*) - count(${field}), min(${value}), max(${value}), ${mean}))::text FROM t))`,
      )
      .join()})`,
  ],
] as const;

/** Sorts the rows, and rounds away the last digits, in which two ways to interpolate or add differ. */
function comparable(rows: readonly unknown[]): string[] {
  const rounded = (_: string, value: unknown) =>
    typeof value === "number" ? Number(value.toPrecision(12)) : value;
  return rows
    .map((row) => JSON.stringify(Object.values(row as object), rounded).replaceAll('"NaN"', "null"))
    .sort();
}

describe.skipIf(!hasDuckDb).each(questions.map((each, n) => [n, ...each] as const))(
  "question %i",
  (n, steps, sql) => {
    const chain = `from(${JSON.stringify(path)})${steps}`;
    const names = Object.keys(fanfold).filter((name) => new RegExp(`(?<![.\\w])${name}\\(`).test(chain));
    const expected = async () => {
      const rows = await askDuckDb({ path, sql });
      return comparable(
        steps.startsWith(".describe") ? rows.map(([json]) => JSON.parse(String(json))) : rows,
      );
    };

    it("has DuckDB's answer in a script with little memory", async () => {
      const rows = new Function(...names, `return ${chain}`)(
        ...names.map((name) => Reflect.get(fanfold, name)),
      );
      const options = { memoryBytes: memoryBytesMin, failOnWarnings: true };
      expect(comparable(await rows.toArray(options))).toEqual(await expected());
    });

    it("has it in a job with small splits", async () => {
      const [file, out] = [join(root, `job${n}.mjs`), join(root, `out${n}`)];
      const complete = ".map((row) => Object.values(row).map((value) => value ?? null))";
      writeFileSync(file, `import { ${names} } from "fanfold"; export default ${chain}${complete};`);
      const run = await fanfold.runJob(file, {
        cluster,
        out,
        splitBytes: 30_000,
        reducers: 3,
        failOnWarnings: true,
      });
      await run.result().finally(() => run.close());
      expect(comparable(outputLines(join(out, "result")).map((line) => JSON.parse(line)))).toEqual(
        await expected(),
      );
    });
  },
);

it("counts rows of any type, and includes the checks", async () => {
  expect(await from(path).count()).toBe(9_000);
  expect(await from<number>([]).count()).toBe(0);
  expect(await from([1, undefined, "a"]).count()).toBe(3);
  await expect(
    from([1])
      .check("two", { rows: { min: 2 } })
      .count(),
  ).rejects.toMatchObject({ code: "CHECK_FAILED" });
});

it("finds the mode of more distinct values than fit in memory, also while it runs", async () => {
  const rows = from(fanfold.range(300_000)).map((n) => ({
    n,
    text: `value ${n === 299_990 || n === 9 ? 77 : n % 299_000}`,
  }));
  const options = { memoryBytes: memoryBytesMin };
  expect(await rows.groupBy([], { most: mode("text") }).toArray(options)).toEqual([{ most: "value 77" }]);
  // Without an engine, there is no storage that spills.
  const alone = mode<number>();
  const numbers = [...Array(40_000).keys(), 39_000, 39_500, 39_500, 5];
  expect(
    alone.finish(numbers.reduce((state, n) => alone.add(state as never, n), alone.initial()) as never),
  ).toBe(39_500);
  const values = Array.from({ length: 3_000 }, (_, n) => ({ n, value: n < 2_998 ? 5_000 - n : 4_000 }));
  const modes = await from(values)
    .window({ order: "n" }, { most: fanfold.running(mode("value")) })
    .toArray();
  expect(modes.map(({ most }) => most)).toEqual(values.map(({ value }) => value));
});

it("describes fields that are absent, mixed, nested, or decimals as text", async () => {
  const rows = [
    { a: 1, b: [1], c: null },
    { a: "x", d: 2n },
    { a: Number.NaN, d: 5n },
  ];
  expect((await from(rows).describe().toArray()).map(Object.values)).toEqual([
    ["a", "number | string", 0, 3, 1, "x", undefined],
    ["b", "list", 2, 1, undefined, undefined, undefined],
    ["c", "missing", 3, 0, undefined, undefined, undefined],
    ["d", "bigint", 1, 2, 2n, 5n, 3.5],
  ]);
  const prices = from(
    Buffer.from("price\n9.50\n101.50\n"),
    fanfold.csv({ fields: { price: "decimal(5,2)" } }),
  );
  const [price] = await prices.describe().toArray();
  expect([price!.type, String(price!.min), String(price!.max), price!.mean]).toEqual([
    "decimal",
    "9.50",
    "101.50",
    55.5,
  ]);
});

it("prints the summary of a file as a table and as JSON", async () => {
  const { stdout } = await command(["describe", path]);
  expect(stdout).toMatch(/^id +number +0 +\d+ +0 +8999 +4499\.5 +\u2588{10}$/m);
  expect(stdout).toMatch(/^shop +string +0 +12 +main +s9 +main \(6,000\), s0 \(273\), s10 \(273\)$/m);
  const { rows, fields } = JSON.parse((await command(["describe", path, "--json"])).stdout);
  expect([rows, fields[0].histogram, fields[1].commonest[0]]).toEqual([
    9_000,
    new Array(10).fill(900),
    { value: "main", count: 6_000 },
  ]);
  expect(Math.abs(fields[0].distinct - 9_000)).toBeLessThan(180);
});

it("refuses bad arguments before it reads a row", async () => {
  let calls = 0;
  const rows = from([{ a: 1 }])
    .filter(() => ++calls > 0)
    .select("a");
  const inOrder = (field: unknown) => rows.window({ order: "a" }, { b: field as never });
  for (const [chain, message] of [
    [() => rows.total("p", percentile("a", 90)), "from 0 to 1"],
    [() => rows.total("p", percentile("a", [0.5] as never)), "one number"],
    [() => rows.window({}, { n: rowNumber() }), "needs an order"],
    [() => inOrder(rolling(count(), { rows: 1, following: -1 })), "following"],
    [() => inOrder(rolling(count(), { range: 1, following: 1 } as never)), "only with rows"],
    [() => inOrder(fillDown("b" as never)), '"b"'],
    [() => inOrder(overGroup("a" as never)), "takes an aggregator"],
    [() => rows.groupBy({ b: 1 } as never), "needs a function"],
    [() => rows.groupBy({ b: "c" } as never), '"c"'],
    [() => rows.groupBy({ b: (row) => row.a }, { b: count() }), '"b"'],
    [() => rows.groupBy(((row: { a: number }) => row.a) as never), "needs a name"],
  ] as const)
    await expect((async () => chain().toArray())()).rejects.toThrow(message);
  expect(calls).toBe(0);
});

it("infers the types of the results", async () => {
  const sales = from([{ shop: "a", day: new Date(0), price: 2 as number | undefined }]);
  const grouped = sales.groupBy(
    { month: (row) => row.day.getUTCMonth(), store: "shop" },
    { usual: mode("price"), latest: last("day"), high: percentile("price", 0.9) },
  );
  const [row] = await grouped.toArray();
  expectTypeOf(row!).toEqualTypeOf<{
    month: number;
    store: string;
    usual: number | undefined;
    latest: Date;
    high: number | undefined;
  }>();
  expect(row).toEqual({ month: 0, store: "a", usual: 2, latest: new Date(0), high: 2 });
  const [windowed] = await sales
    .window({ order: "day" }, { all: overGroup(sum("price")), known: fillDown("price") })
    .toArray();
  expectTypeOf(windowed!).toMatchObjectType<{ all: number; known: number | undefined }>();
});
