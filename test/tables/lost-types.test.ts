/** Fields whose types or names reach a step or a writer through the user's functions. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type AnyPipeline,
  arrow,
  csv,
  definePipeline,
  jsonLines,
  list,
  max,
  maxBy,
  parquet,
  type Rows,
  struct,
  topK,
  type Writer,
} from "fanfold";
import { postgresSink } from "fanfold/postgres";
import { testJob } from "fanfold/testing";
import { afterAll, describe, expect, it } from "vitest";
import { typedWriter, withAllFields } from "../../packages/dataflow/dist/program/typed-writer.js";
import { createSinkFactory, writtenRows } from "../../packages/formats/dist/index.js";
import { stepsOfPipeline } from "../../packages/planner/dist/builder/builder.js";
import { columnsOfStep } from "../../packages/planner/dist/index.js";
import { runOnFiles } from "./run-on-files.js";

const folder = mkdtempSync(join(tmpdir(), "fanfold-lost-"));
afterAll(() => rmSync(folder, { recursive: true }));

const fields = { shop: "string", at: "timestamp_us", price: "decimal(6,2)", fine: "decimal(6,3)" } as const;
type Sale = { readonly shop: string; readonly at: bigint; readonly price: string; readonly fine: string };
type Plan = (rows: Rows<Sale>) => unknown;

const pipelineOf = (plan: Plan): AnyPipeline =>
  definePipeline({
    name: "p",
    inputs: { rows: csv({ fields }) },
    plan: ({ rows }) => ({ answer: plan(rows) as never }),
  }) as AnyPipeline;
const stepsOf = (plan: Plan) => stepsOfPipeline(pipelineOf(plan), {});
const isOpen = (row: Sale): boolean => row.shop !== "";
const passed = (rows: Rows<Sale>): Rows<Sale> => rows.filter((row) => isOpen(row));
const copied = (rows: Rows<Sale>): Rows<Sale> => rows.map((row) => structuredClone(row));

async function written(writer: Writer["writer"], rows: Iterable<unknown>): Promise<string> {
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  const sink = sinks.open(writer, join(mkdtempSync(join(folder, "out-")), "part"));
  for (const row of rows) sink.writeValue(row);
  await sink.settled?.();
  return sink.close().path;
}

it.each<[string, Plan]>([
  [
    "a tuple",
    (rows) =>
      rows.total(
        "s",
        maxBy((row) => [row.price, row.shop]),
      ),
  ],
  [
    "a block",
    (rows) =>
      rows
        .map((row) => {
          const { price: cost } = row;
          return { cost };
        })
        .orderBy("cost"),
  ],
  [
    "keys of pairs",
    (rows) =>
      rows
        .keyBy((row) => [row.shop, row.price])
        .join(
          "j",
          rows.keyBy((row) => [row.shop, row.fine]),
        ),
  ],
  ["a spread", (rows) => rows.map((row) => ({ ...row, n: 1 })).orderBy(["shop", "price"])],
  [
    "a union",
    (rows) =>
      rows
        .select("price")
        .union(rows.map(({ shop }) => ({ shop })))
        .orderBy("price"),
  ],
])("refuses a decimal that is misused through %s", (_, plan) => {
  expect(() => stepsOf(plan)).toThrow(/decimal/);
});

it.each<[RegExp, Plan]>([
  [/orders or computes with "price"/, (rows) => passed(rows).groupBy("shop", { n: max("price") })],
  [/orders or computes with "price"/, (rows) => rows.flatMap((row) => [row]).orderBy("price")],
  [
    /as decimal\(6,2\) from one side/,
    (rows) => passed(rows).select("price").joinOn(rows.select("fine"), { price: "fine" }),
  ],
  [
    /as decimal\(6,2\) from one side/,
    (rows) =>
      passed(rows)
        .select("price")
        .union(rows.select("fine").rename({ fine: "price" })),
  ],
  [
    /duration/,
    (rows) => copied(rows).joinAsOf(rows.select("at"), { on: "at", tolerance: "5s" }).select("shop"),
  ],
  [/stores "at" as an integer/, (rows) => copied(rows).select("at")],
  [/stores "price" as text/, (rows) => copied(rows).select("price").write(parquet())],
])("warns %s if the type is lost", (warning, plan) => {
  expect(stepsOf(plan).warnings.map(({ text }) => text)).toEqual([expect.stringMatching(warning)]);
});

it.each(["ascending", "descending"] as const)(
  "sorts a decimal in a tuple by its value, %s",
  async (order) => {
    const prices = ["7.00", "-3.50", "120.00", "-20.00", "0.00", "15.25"];
    const rows = prices.map((price) => ({ shop: "s", at: 1n, price, fine: "0.000" }));
    const plan: Plan = (all) =>
      all.sortBy("s", (row) => [row.shop, row.price], order).map((row) => row.price);
    const { outputs } = await testJob(pipelineOf(plan), { records: { rows } });
    const sign = order === "ascending" ? 1 : -1;
    expect(outputs["answer"]).toEqual(prices.toSorted((a, b) => sign * (Number(a) - Number(b))));
  },
);

it.each<Plan>([
  (rows) =>
    rows.total(
      "n",
      maxBy((row) => [row.at, row.price]),
    ),
  (rows) => passed(rows).orderBy(["shop", "price"]),
  (rows) => rows.keyBy("shop").groups("g", () => [], { order: ({ at, price }) => [at, price] }),
  (rows) => rows.keyBy("shop", "price").groups("g", () => [], { order: (value) => value }),
  (rows) =>
    rows
      .keyBy("shop")
      .mapValues((row) => row.price)
      .reduce("n", max<string>()),
  (rows) => rows.groupBy("shop", { last: maxBy("at") }).sortBy("s", (row) => row.last!.price),
  (rows) => rows.groupBy("shop", { top: topK(2, "at") }).sortBy("s", (row) => row.top[0]!.price),
  (rows) => rows.keyBy("shop").sortBy("s", ([, row]) => row.price),
  (rows) => rows.map((row) => row.price).total("n", max<string>()),
  (rows) => rows.withFields({ cost: (row) => row.price ?? "0.00" }).orderBy("cost"),
  (rows) =>
    rows
      .select("price")
      .union(rows.flatMap(({ shop }) => [{ shop }]))
      .orderBy("price"),
  (rows) =>
    rows
      .select("shop", "price")
      .joinOn(
        rows.flatMap(({ shop }) => [{ shop }]),
        "shop",
        "full",
      )
      .orderBy("price"),
])("warns about a decimal that is ordered as text (%#)", (plan) => {
  expect(stepsOf(plan).warnings.map(({ text }) => text)).toEqual([
    expect.stringMatching(/orders or computes with "price"/),
  ]);
});

it("warns about a nested decimal that is ordered as text", () => {
  const pipeline = definePipeline({
    name: "p",
    inputs: { rows: jsonLines({ fields: { item: struct({ price: "decimal(6,2)" }) } }) },
    plan: ({ rows }) => ({ rows: rows.sortBy("s", ({ item }) => item.price) }),
  });
  expect(stepsOfPipeline(pipeline as AnyPipeline, {}).warnings.map(({ text }) => text)).toEqual([
    expect.stringContaining('"item.price"'),
  ]);
});

it.each<Plan>([
  (rows) =>
    rows
      .keyBy("shop", "price")
      .mapValues((price) => Number(price))
      .reduce("n", max()),
  (rows) => rows.keyBy("shop").groups("g", () => [], { order: (row) => Number(row.price) }),
  (rows) => rows.orderBy("at").write(parquet()),
  (rows) =>
    rows
      .map((row) => ({ ...row, price: Number(row.price) }))
      .orderBy("price")
      .select("price"),
  (rows) => rows.flatMap((row) => [row.shop]).write(parquet()),
  (rows) => passed(rows).write(parquet({ fields })),
  (rows) => passed(rows).write(csv({ fields })),
  (rows) => passed(rows).write(parquet()),
  (rows) => rows.map((row) => ({ ...row, n: 1 })),
  (rows) => passed(rows).joinAsOf(rows.select("at"), { on: "at", tolerance: "5s" }),
  (rows) => rows.joinAsOf(rows.select("at"), { on: "at", tolerance: "5s" }),
])("does not warn if nothing is lost (%#)", (plan) => {
  expect(stepsOf(plan).warnings.map(({ text }) => text)).toEqual([]);
});

it("knows the fields of an object literal in a join with a prefix", async () => {
  const plan: Plan = (rows) =>
    rows
      .map(({ shop }) => ({ shop, price: 1 }))
      .filter(({ price }) => price > 0)
      .joinOn(rows.select("shop", "price"), "shop", "inner", { prefix: "old_" });
  const rows = [{ shop: "s", at: 1n, price: "2.00", fine: "2.000" }];
  const { outputs } = await testJob(pipelineOf(plan), { records: { rows } });
  expect(outputs["answer"]).toEqual([{ shop: "s", price: 1, old_price: "2.00" }]);
});

it("writes all columns of a union with an object literal, and exact times in their dateFormat", async () => {
  const steps = stepsOf((rows) => rows.map(({ shop }) => ({ shop })).union(rows.select("shop", "at")));
  const { of } = steps.outputs[0]!;
  const textWith = async (dateFormat: string): Promise<string> => {
    const writer = withAllFields(csv({ dateFormat }).writer, steps.steps[of]!);
    const rows = [{ shop: "a" }, { shop: "b", at: -1n }];
    return readFileSync(await written(typedWriter(writer, columnsOfStep(steps, of)), rows), "utf8");
  };
  expect(await textWith("d.M.yyyy HH:mm:ss.SSSSSS")).toBe("shop,at\na,\nb,31.12.1969 23:59:59.999999\n");
  expect(await textWith("d.M.yyyy")).toBe("shop,at\na,\nb,1969-12-31T23:59:59.999999Z\n");
});

it("unites rows with those of a wider type", () => {
  stepsOf((rows) => {
    const wide: Rows<{ shop: string }> = rows
      .map(() => ({ shop: "a" as const }))
      .union(rows.map(({ shop }) => ({ shop })));
    // @ts-expect-error neither type holds the other
    rows.map(() => ({ shop: 1 })).union(wide);
    return wide;
  });
});

describe.each([parquet(), arrow()])("an undeclared $writer.kind output", ({ writer }) => {
  async function readBack(path: string): Promise<unknown[]> {
    const all = [];
    for await (const rows of writtenRows(path, writer.kind, [])) all.push(...rows);
    return all;
  }

  it("takes columns, fields and values that first appear after a row group", async () => {
    const group = Array.from({ length: 65_536 }, (_, n) => ({ n, tags: [], user: { age: 1 } }));
    const late = [
      { n: -1, tags: [{ name: "x" }], user: {} },
      ...group,
      { n: -2, user: { plan: "pro" }, more: true },
    ];
    const path = await written(writer, [...group, ...late]);
    const rows = await readBack(path);
    expect([rows.length, rows[7], rows[65_536], rows.at(-1)]).toEqual([
      131_074,
      { n: 7, tags: [], user: { age: 1, plan: null }, more: null },
      { n: -1, tags: [{ name: "x" }], user: { age: null, plan: null }, more: null },
      { n: -2, tags: null, user: { age: null, plan: "pro" }, more: true },
    ]);
    expect(readdirSync(join(path, ".."))).toHaveLength(1);
  }, 60_000);

  it("does not take what objects inherit for a field", async () => {
    const rows = await readBack(await written(writer, [{ words: { valueOf: 1 } }, { words: {} }]));
    expect(rows).toEqual([{ words: { valueOf: 1 } }, { words: { valueOf: null } }]);
  });

  it("explains half of a character", async () => {
    await expect(written(writer, [{ texts: ["😀".slice(1)] }])).rejects.toThrow(
      /lone surrogate.*toWellFormed/,
    );
  });
});

it.each([jsonLines, parquet, arrow] as (typeof parquet)[])(
  "warns about a misspelled optional field of a struct (%#)",
  async (format) => {
    const path = await written(format().writer, [{ stops: [{ place: { zip: "1", town: "a" } }] }]);
    const warningsWith = async (place: Record<string, "string?">): Promise<readonly string[]> => {
      const inputs = { rows: format({ fields: { stops: list(struct({ place: struct(place) })) } }) };
      const pipeline = definePipeline({ name: "p", inputs, plan: ({ rows }) => ({ rows }) });
      return (await runOnFiles(pipeline as AnyPipeline, [path], folder)).warnings;
    };
    expect(await warningsWith({ Zip: "string?" })).toEqual([
      expect.stringContaining('no field "Zip" in "stops[].place"; its fields are "zip", "town"'),
    ]);
    expect(await warningsWith({ zip: "string?" })).toEqual([]);
    expect(await warningsWith({ zip: "string?", town: "string?", rare: "string?" })).toEqual([]);
  },
);

it("warns if an object literal lacks the field that deleteIf of a sink names", () => {
  const sink = postgresSink({ table: "shops", upsert: ["shop"], deleteIf: "closed" });
  expect(
    stepsOf((rows) => rows.map(({ shop }) => ({ shop })).write(sink)).warnings.map(({ text }) => text),
  ).toEqual([expect.stringContaining('"closed", which deleteIf')]);
});
