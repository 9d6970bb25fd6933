/** Days, decimals and exact times keep their types on the way to a file, or the warning says how to keep them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { describe, expect, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { savedRows } from "./saved-rows.js";

const { arrow, csv, decimal, from, lag, max, maxBy, min, parquet, pivot, quantiles, sum, topK }: Any =
  fanfold;
// biome-ignore lint/suspicious/noExplicitAny: the chains differ in their rows
type Any = any;

function sales(price: unknown = "decimal(8,2)"): Any {
  const path = join(tempFolder(), "sales.csv");
  writeFileSync(
    path,
    "shop,day,at,price,n\nulm,2025-05-01,2025-05-01T08:00:00.000001Z,8.25,1\nulm,2025-05-02,2025-05-02T09:00:00.000002Z,11.00,2\n",
  );
  return from(
    path,
    csv({ fields: { shop: "string", day: "date", at: "timestamp_us", price, n: "int32" } } as Any),
  );
}

async function saved(chain: Any, writer: object = parquet()) {
  const path = join(tempFolder(), "out.parquet");
  const { warnings } = await chain.save(path, writer, { failOnWarnings: false, onWarning() {} });
  const duckdb = await (
    await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" })
  ).connect();
  const query = async (text: string) =>
    (await duckdb.runAndReadAll(text)).getRows().map((row) => row.slice(0, 2).join(" "));
  return {
    warnings,
    columns: await query(`describe from '${path}'`),
    rows: await query(`select t::text from '${path}' t`),
  };
}

describe("a grouping by a computed key equals withFields and a grouping", () => {
  const town = (row: Any) => row.shop.toUpperCase();
  const both = (by: object, price?: unknown) => [
    sales(price).groupBy({ town }, by),
    sales(price).withFields({ town }).groupBy("town", by),
  ];
  const kept = { since: min("day"), until: max("at"), price: fanfold.first("price") };

  it.each<[string, object]>([
    ["whole rows", { best: maxBy("n") }],
    ["ranked rows", { best: topK(1, (row: Any) => row.n) }],
    [
      "some rows",
      {
        best: pivot(
          "shop",
          ["ulm"],
          sum((row: Any) => row.n),
        ).ulm,
      },
    ],
  ])("in its types, beside an aggregator of %s", async (_name, by) => {
    const [computed, named] = await Promise.all(
      both({ ...kept, ...by }).map((chain) => saved(chain.drop("best"))),
    );
    expect(computed).toEqual(named);
    expect(computed!.columns).toEqual([
      "town VARCHAR",
      "since DATE",
      expect.stringMatching(/^until TIMESTAMP/),
      "price DECIMAL(8,2)",
    ]);
  });

  it("in refusing to rank decimals as text, and in ranking Decimals", async () => {
    const beside = sales().groupBy("shop", { best: maxBy("price"), n: sum((row: Any) => row.n) });
    for (const chain of [...both({ best: maxBy("price") }), beside])
      await expect(chain.toArray()).rejects.toThrow('cannot order or compute with the decimal "price"');
    for (const chain of both({ best: maxBy("price") }, decimal(8, 2)))
      expect(String((await chain.toArray())[0].best.price)).toBe("11.00");
  });

  it("but a Set is no list of keys", async () => {
    await expect(
      sales()
        .groupBy(new Set(["shop"]), { n: sum("n") })
        .toArray(),
    ).rejects.toThrow(/groupBy/);
  });
});

describe("the option types", () => {
  const copy = (row: Any) => Object.fromEntries(Object.entries(row));
  const hidden = () =>
    sales().map((row: Any) => ({ ...copy(row), day: row.day, at: row.at, price: row.price }));

  it("is what the warnings advise, and keeps all columns", async () => {
    const { warnings } = await saved(hidden());
    const advised = warnings.map((text: string) =>
      new Function("parquet", `return ${/parquet\(.*\}\)/.exec(text)![0]}`)((given: Any) => given.types),
    );
    const after = await saved(hidden(), parquet({ types: Object.assign({}, ...advised) }));
    expect(after).toEqual(await saved(sales().withFields({ n: (row: Any) => row.n })));
    expect(after.warnings).toEqual([]);
    expect(after.columns).toEqual(
      expect.arrayContaining(["shop VARCHAR", "day DATE", "price DECIMAL(8,2)", "n DOUBLE"]),
    );
  });

  it("takes precedence over the plan, checks the values, and works for Arrow", async () => {
    expect((await saved(sales(), parquet({ types: { n: "bigint" } }))).columns).toEqual(
      expect.arrayContaining(["day DATE", "n BIGINT"]),
    );
    await expect(saved(sales(), parquet({ types: { shop: "int32" } }))).rejects.toMatchObject({
      code: "VALUE_UNSUPPORTED",
    });
    const path = join(tempFolder(), "out.arrow");
    await from([{ id: 1, name: "a" }]).save(path, arrow({ types: { id: "bigint" } }));
    expect(await from(path).toArray()).toEqual([{ id: 1, name: "a" }]);
    expect(await from(path, arrow({ fields: { id: "bigint" } })).toArray()).toEqual([{ id: 1n }]);
  });

  it("gets a warning for a column that the rows lack", async () => {
    const { warnings } = await saved(sales(), parquet({ types: { Day: "date" } }));
    expect(warnings).toEqual([expect.stringContaining('Did you mean "day"')]);
  });
});

const codesOf = async (chain: Any) => (await savedRows(chain)).codes;

describe("a comparison of objects", () => {
  const withEarlier = () =>
    sales(decimal(8, 2)).window({ order: "n" }, { eve: lag("day"), before: lag("price"), m: lag("n") });

  it.each<(row: Any) => unknown>([
    (row) => row.day === row.eve,
    ({ price, before }) => price !== before,
    (row) => row.price === 8.25,
    (row) => [new Date("2025-05-01")].includes(row.day),
  ])("gets one warning: %s", async (f) => {
    expect(await codesOf(withEarlier().filter(f))).toEqual(["OBJECTS_COMPARED"]);
  });

  it.each<(row: Any) => unknown>([
    (row) => row.day === row.eve || row.day?.getTime() === row.eve?.getTime(),
    (row) => row.before === undefined || !row.price.equals(row.before),
    (row) => row.eve === null || row.day > row.eve || row.day >= new Date("2025-05-01"),
    ({ price, before }) => (price && before ? price.equals(before) : price === before),
    ({ day, eve }) => (day && eve ? +day === +eve : day === eve),
    (row) => +row.day === +row.eve || row.n === row.m,
  ])("is not seen in %s", async (f) => {
    expect(await codesOf(withEarlier().filter(f))).toEqual([]);
  });

  it("is reported for a side value, but not for a test whether a sum is 0", async () => {
    const rows = sales(decimal(8, 2));
    const side = { latest: rows.total("latest", max("day")) };
    expect(await codesOf(rows.filter(({ day }: Any, { latest }: Any) => day === latest, side))).toEqual([
      "OBJECTS_COMPARED",
    ]);
    const sums = rows.groupBy("shop", { all: sum("price") });
    expect(await codesOf(sums.map(({ all }: Any) => (all === 0 ? 0 : all.round(1))))).toEqual([]);
  });

  it("is seen in the condition of a join, like a field that a side lacks", async () => {
    const codes = (where: (left: Any, right: Any) => unknown) =>
      codesOf(sales().joinOn(sales(), "shop", "left", { prefix: "other_", where }));
    expect(await codes((left, { day }) => left.day === day)).toEqual(["OBJECTS_COMPARED"]);
    expect(await codes((left, right) => left.n < right.other_n)).toEqual(["FIELD_MISSING"]);
    expect(
      await codes((left, right) => left.day < right.day && left.n !== right.n && left.shop === right.shop),
    ).toEqual([]);
  });

  it("is not seen where a field was chosen from another", async () => {
    const chosen = withEarlier().withFields({ later: ({ day, eve }: Any) => (eve > day ? eve : day) });
    expect(await codesOf(chosen.filter(({ later, day }: Any) => later === day))).toEqual([]);
  });
});

it("quantiles gives advice only for many distinct values that are close together", async () => {
  const quartiles = (length: number, start: number) =>
    codesOf(
      from(Array.from({ length }, (_, n) => ({ v: start + n }))).groupBy([], {
        all: quantiles("v", [0.25, 0.5, 0.75]),
      }),
    );
  expect(await quartiles(4097, 1e9)).toEqual(["ESTIMATE_COARSE"]);
  expect(await quartiles(4096, 1e9)).toEqual([]);
  expect(await quartiles(4097, 0)).toEqual([]);
});
