/** Steps on exact times and decimals, which are bigints and text at run time. */

import { inspect } from "node:util";
import {
  type AnyPipeline,
  corr,
  count,
  countDistinct,
  csv,
  Decimal,
  definePipeline,
  max,
  min,
  minBy,
  pivot,
  type Rows,
  rolling,
  running,
  sum,
  topK,
} from "fanfold";
import { testJob } from "fanfold/testing";
import { expect, it } from "vitest";
import { compile } from "../../packages/dataflow/dist/index.js";
import { columnsOfStep } from "../../packages/planner/dist/index.js";

const fields = {
  shop: "string",
  us: "timestamp_us",
  ns: "timestamp_ns",
  price: "decimal(6,2)",
  wide: "decimal(12,2)",
  fine: "decimal(6,3)",
} as const;
interface Trade {
  readonly shop: string;
  readonly us: bigint;
  readonly ns: bigint;
  readonly price: string;
  readonly wide: string;
  readonly fine: string;
}
type Plan = (rows: Rows<Trade>) => unknown;

const start = 1_797_849_000_000_000n;
const rows = (
  [
    [0n, "10.00"],
    [1_000_000n, "9.00"],
    [1_000_001n, "0.10"],
  ] as const
).map(([after, price]) => {
  const us = start + after;
  return { shop: "s", us, ns: us * 1000n, price, wide: price, fine: `${price}0` };
});

async function answerOf(plan: Plan): Promise<unknown> {
  const pipeline = definePipeline({
    name: "p",
    inputs: { rows: csv({ fields }) },
    plan: ({ rows }) => ({ answer: plan(rows) as never }),
  });
  return (await testJob(pipeline as AnyPipeline, { records: { rows } })).outputs["answer"];
}

it.each(
  Object.entries<Plan>({
    orderBy: (rows) => rows.orderBy(["shop", "-price"]),
    sortBy: (rows) => rows.sortBy("by price", ({ price }) => price),
    distinctOn: (rows) => rows.distinctOn("shop", { order: "price" }),
    window: (rows) => rows.window({ order: "price" }, {}),
    joinAsOf: (rows) => rows.joinAsOf(rows.select("price"), { on: "price" }),
    running: (rows) => rows.window({ order: "us" }, { n: running(max("price")) }),
    min: (rows) => rows.groupBy("shop", { n: min((row) => row.price) }),
    sum: (rows) => rows.groupBy("shop", pivot("shop", ["s"], sum("price" as never))),
    corr: (rows) => rows.groupBy("shop", { n: corr("us", "price" as never) }),
    minBy: (rows) => rows.total("n", minBy("price")),
    "reduce of values": (rows) => rows.keyBy("shop", "price").reduce("n", max<string>()),
    "reduce of rows": (rows) => rows.keyBy("shop").reduce("n", topK(1, "price")),
  }),
)("%s refuses to take a decimal as text", async (_, plan) => {
  await expect(answerOf(plan)).rejects.toThrow(/cannot order or compute with the decimal "price"/);
});

it("groups and joins by decimals, and orders and adds what is computed from them", async () => {
  const prices: Plan = (rows) =>
    rows
      .groupBy("price", { n: countDistinct("fine") })
      .joinOn(rows.select("wide"), { price: "wide" })
      .withFields({ amount: (row) => Number(row.price) })
      .orderBy("amount")
      .map(({ wide }) => wide);
  expect(await answerOf(prices)).toEqual(["0.10", "9.00", "10.00"]);
  const cents: Plan = (rows) => rows.groupBy([], { n: sum(({ price }) => BigInt(price.replace(".", ""))) });
  expect(await answerOf(cents)).toEqual([{ n: 1910n }]);
});

it.each<Plan>([
  (rows) => rows.select("price").joinOn(rows.select("fine"), { price: "fine" }),
  (rows) => rows.joinAsOf(rows.select("ns").rename({ ns: "us" }), { on: "us" }),
  (rows) => rows.select("us").union(rows.select("ns").rename({ ns: "us" })),
])("refuses sides with different units: %#", async (plan) => {
  await expect(answerOf(plan)).rejects.toThrow(
    /from one side and as (decimal\(6,3\)|timestamp_ns) from another/,
  );
});

it.each(["us", "ns"] as const)("takes a duration as the range or tolerance of a time in %s", async (on) => {
  const near: Plan = (rows) =>
    rows.window({ order: on }, { n: rolling(count(), { range: "1s" }) }).map(({ n }) => n);
  expect(await answerOf(near)).toEqual([1, 1, 2]);
  const matched: Plan = (rows) =>
    rows
      .select("us", "ns")
      .joinAsOf(
        rows.filter(({ price }) => price === "10.00"),
        { on, tolerance: "1s", prefix: "other_" },
      )
      .map(({ price }) => price ?? "none");
  expect(await answerOf(matched)).toEqual(["10.00", "10.00", "none"]);
});

it("decimals of different lengths in one field get the longer type", () => {
  const definition = definePipeline({
    name: "p",
    inputs: { rows: csv({ fields }) },
    plan({ rows }) {
      const [short, long] = [rows.select("price"), rows.select("wide").rename({ wide: "price" })];
      return { a: short.union(long), b: long.union(short), c: short.joinOn(long, "price", "full") };
    },
  });
  const pipeline = compile(definition as AnyPipeline, {}).pipeline!;
  const types = pipeline.outputs.map(({ of }) => columnsOfStep(pipeline, of).map(({ type }) => type));
  expect(types).toEqual([["decimal(12,2)"], ["decimal(12,2)"], ["decimal(12,2)"]]);
});

it("adds up sums of Decimals, also an empty one, and prints them readably", async () => {
  const totals = await answerOf((rows) =>
    rows
      .map(({ price }) => ({ n: Number(price), paid: price === "9.00" ? undefined : Decimal.from(price) }))
      .groupBy("n", { paid: sum("paid") })
      .window(
        { order: "n" },
        {
          all: running(sum("paid")),
          two: rolling(
            sum((row) => row.paid),
            { rows: 2 },
          ),
        },
      )
      .map(({ all, two }) => inspect([all, two])),
  );
  expect(totals).toEqual([
    "[ Decimal(0.10), Decimal(0.10) ]",
    "[ Decimal(0.10), Decimal(0.10) ]",
    "[ Decimal(10.10), Decimal(10.00) ]",
  ]);
});
