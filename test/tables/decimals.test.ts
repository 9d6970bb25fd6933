/** `Decimal` values through functions, shuffles and writers. DuckDB judges the results. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { count, csv, Decimal, decimal, definePipeline, max, mean, optional, parquet, sum } from "fanfold";
import { testJob } from "fanfold/testing";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { createSinkFactory, writtenRows } from "../../packages/formats/dist/index.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import {
  decodeKey,
  decodeValue,
  encodeKey,
  encodeValue,
  MemoryBudget,
} from "../../packages/records/dist/index.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const of = Decimal.from;

it("computes exactly, and rounds halves away from zero", () => {
  const results = [
    of("0.1").plus(0.2),
    of("1e3").minus("0.50"),
    of("-1.5").times("0.20"),
    of(-2).dividedBy(3, 2),
    of("-0.125").round(2),
    of("0.124").round(2),
    of(7n).round(1),
  ];
  expect(results.join(" ")).toBe("0.3 999.50 -0.300 -0.67 -0.13 0.12 7.0");
  expect(() => of("1,5")).toThrow("not a decimal number");
  expect(() => (of(1) as never) + 1).toThrow("plus()");
  expect(() => Object.assign(of(1), { scale: 2 })).toThrow();
});

it("has keys that sort by value and ignore the scale, and values that keep it", async () => {
  const units = fc.oneof(fc.bigInt(-120n, 120n), fc.bigInt(-(10n ** 38n), 10n ** 38n));
  const values = fc.tuple(units, fc.nat(5)).map(([whole, scale]) => new Decimal(whole, scale));
  await fc.assert(
    fc.property(values, values, (a, b) => {
      expect(Buffer.compare(encodeKey([a, "x"]), encodeKey([b, "x"]))).toBe(a.compare(b));
      expect(encodeKey(a.round(9))).toEqual(encodeKey(a));
      expect(a.equals((decodeKey(encodeKey([a, 1])) as never)[0])).toBe(true);
      expect(decodeValue(encodeValue({ a }))).toStrictEqual({ a });
    }),
  );
});

it("is typed and kept in a test of a pipeline", async () => {
  const pipeline = definePipeline({
    name: "p",
    inputs: { rows: csv({ fields: { price: decimal(6, 2) } }) },
    plan: ({ rows }) => ({
      all: rows
        .groupBy([], { total: sum("price"), top: max("price"), mean: mean("price") })
        .map((row) => ({ ...row, top: row.top.plus(1) })),
    }),
  });
  const { outputs } = await testJob(pipeline, {
    records: { rows: [{ price: of("9.00") }, { price: of("10.10") }] },
  });
  expect(outputs.all).toEqual([{ total: of("19.10"), top: of("11.10"), mean: 9.55 }]);
});

it("widens an undeclared column for a larger scale, also if rows are spilled", async () => {
  const sinks = createSinkFactory();
  await sinks.load?.([parquet().writer]);
  const sink = sinks.open(parquet().writer, join(tempFolder(), "part"), new MemoryBudget(1));
  for (let n = 0n; n < 66_000n; n++) sink.writeValue({ price: new Decimal(n, n === 65_999n ? 3 : 1) });
  await sink.settled?.();
  const rows: unknown[] = [];
  for await (const batch of writtenRows(sink.close().path, "parquet", [])) rows.push(...batch);
  expect([rows[15], rows.at(-1)]).toEqual([{ price: "1.500" }, { price: "65.999" }]);
}, 60_000);

const job = `import { count, countDistinct, csv, Decimal, decimal, definePipeline, inFolders, jsonLines, max, min, optional, parquet, running, sum } from "fanfold";
const isOpen = (row) => row.price === undefined || row.price instanceof Decimal;
export default definePipeline({
  name: "money",
  inputs: {
    sales: csv({ fields: { id: "int32", shop: "int32", price: optional(decimal(22, 2)) } }),
    rates: jsonLines({ fields: { rate: decimal(9, 4) } }),
  },
  plan({ sales: declared, rates }) {
    const sales = declared.filter((row) => isOpen(row)).map((row) => ({ ...row }));
    const all = {
      shops: declared.groupBy("shop", { total: sum("price"), low: min("price"), high: max("price"), kinds: countDistinct("price") }),
      prices: sales.groupBy("price", { n: count() }),
      joined: sales.joinOn(rates, { price: "rate" }).select("id", "rate"),
      broadcast: sales.joinOn(rates.broadcast(), { price: "rate" }).select("id", "rate"),
      united: sales.select("price").union(rates.rename({ rate: "price" })).distinct(),
      top: sales.orderBy(["-price", "id"]).limit(700),
      running: sales.filter((row) => row.price !== undefined).window({ order: ["price", "id"] }, { total: running(sum("price")) }),
    };
    return { ...Object.fromEntries(Object.entries(all).map(([name, rows]) => [name, rows.write(parquet())])), folders: rates.withFields({ n: () => 1 }).write(inFolders(["rate"], csv())) };
  },
});`;
const differences = pythonAnswers<string, string[]>(`
import duckdb
def answer(folder):
    db = duckdb.connect()
    db.execute(f"create table sales as from read_csv('{folder}/sales.csv', types={{'price': 'decimal(22,2)'}})")
    db.execute(f"create table rates as from read_json('{folder}/rates.jsonl', columns={{'rate': 'decimal(9,4)'}})")
    joined = "select id, rate from sales join rates on price = rate"
    queries = {
        "shops": "select shop, coalesce(sum(price), 0), min(price), max(price), count(distinct price) from sales group by shop",
        "prices": "select price, count(*) from sales group by price",
        "joined": joined,
        "broadcast": joined,
        "united": "select price from sales union select rate from rates",
        "top": "from sales order by price desc nulls last, id limit 700",
        "running": "select *, sum(price) over (order by price, id) from sales where price is not null",
    }
    def rows(query):
        return sorted(db.execute(query).fetchall(), key=lambda row: [(value is None, value or 0) for value in row])
    return [name for name, query in queries.items() if not rows(query) or rows(query) != rows(f"from '{folder}/out/{name}/*.parquet'")]
`);

it.runIf(hasPython(["duckdb"], "decimals against DuckDB"))(
  "gives DuckDB's results in a job with its own copy of the class",
  async () => {
    const dir = tempFolder();
    const priceOf = (n: number): string => {
      if (n % 7 === 0) return "";
      return n % 50 === 1 ? `1234567890123456789.${n % 97}` : String((((n * 37) % 201) - 100) / 4);
    };
    const sales = Array.from({ length: 1000 }, (_, n) => `${n},${n % 7},${priceOf(n)}\n`);
    writeFileSync(join(dir, "sales.csv"), `id,shop,price\n${sales.join("")}`);
    writeFileSync(
      join(dir, "rates.jsonl"),
      ["9.5", "-10", "0", "0.2501"].map((rate) => `{"rate":${rate}}\n`).join(""),
    );
    writeFileSync(join(dir, "job.ts"), job);
    const args = [
      "--input",
      "sales=sales.csv",
      "--input",
      "rates=rates.jsonl",
      "--out",
      "out",
      "--quiet",
      "--split-size",
      "4K",
    ];
    const { exitCode, stderr } = await fanfold(["run", "job.ts", ...args], { cwd: dir });
    expect([exitCode, stderr]).toEqual([0, ""]);
    expect(await differences(dir)).toEqual([]);

    writeFileSync(
      join(dir, "back.ts"),
      `import { csv, decimal, definePipeline, inFolders, parquet } from "fanfold";
export default definePipeline({
  name: "back",
  inputs: { rates: inFolders(["rate"], csv({ fields: { rate: decimal(9, 4), n: "int32" } })), joined: parquet({ fields: { rate: decimal(6, 1) } }) },
  plan: ({ rates, joined }) => ({ rows: rates.joinOn(joined, "rate", "semi").orderBy("rate").map((row) => ({ n: row.n, twice: row.rate.times(2) })).write(csv({ delimiter: ";", decimal: "," })) }),
});`,
    );
    const back = await fanfold(
      [
        "run",
        "back.ts",
        "--input",
        "rates=out/folders",
        "--input",
        "joined=out/joined",
        "--out",
        "-",
        "--quiet",
      ],
      { cwd: dir },
    );
    expect(back.stdout, back.stderr).toBe("n;twice\n1;-20,0000\n1;0,0000\n1;19,0000\n");
  },
  120_000,
);

it("gives a group without values the same sum as one whose values cancel", async () => {
  const pipeline = definePipeline({
    name: "zeros",
    inputs: { rows: csv({ fields: { shop: "string", price: optional(decimal(4, 2)) } }) },
    plan: ({ rows }) => ({
      totals: rows.groupBy("shop", { total: sum("price") }).groupBy("total", { shops: count() }),
    }),
  });
  const rows = [
    { shop: "closed", price: undefined },
    { shop: "refunded", price: of("1.50") },
    { shop: "refunded", price: of("-1.50") },
  ];
  const { outputs } = await testJob(pipeline, { records: { rows } });
  expect(outputs.totals.map(({ total, shops }) => [total instanceof Decimal, Number(total), shops])).toEqual([
    [true, 0, 2],
  ]);
});
