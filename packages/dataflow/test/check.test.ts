import { DuckDBInstance } from "@duckdb/node-api";
import { type CheckRules, count, type Rows } from "@fanfold/job";
import { expect, it } from "vitest";
import { seeds } from "../../../test/sweeps.js";
import { randomOf } from "./random-numbers.js";
import { range, run } from "./small-runs.js";

type Order = { id: number | null; shop: string; amount: number };
const orders: Order[] = range(10).map((n) => ({ id: n % 9, shop: "a", amount: n }));
const skipping = { skipBadRecords: 100, skipsRecords: true };
const checked = <T>(records: readonly T[], rules: CheckRules<T>, options = {}) =>
  run(records, (rows) => ({ all: rows.check("orders", rules) }), options);
/** Like a file, it gives each stage new objects. */
async function* batchesOf(rows: readonly (readonly [string, unknown])[]) {
  yield {
    path: "/in/a",
    records: rows.map(([, row]) => structuredClone(row)),
    offsetOf: () => 0,
    inputBytes: 10,
  };
}
const uses: readonly ((rows: Rows<Order>) => Rows<unknown>)[] = [
  (rows) => rows,
  (rows) => rows.limit(2),
  (rows) => rows.filter(({ amount }) => amount > 90).select("shop"),
  (rows) => rows.orderBy("amount"),
  (rows) => rows.map((row) => Object.assign(row, { amount: -1 })),
  (rows) => rows.map((row, { n }) => row.amount / n, { n: rows.total("n", count()) }),
];

it.each(seeds({ sample: 12, full: 120 }))(
  "counts as DuckDB does, and changes no row: seed %i",
  async (seed) => {
    const [random, use] = [randomOf(seed), uses[seed % uses.length]!];
    const database = await (
      await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" })
    ).connect();
    const query = async (sql: string) => (await database.runAndReadAll(sql)).getRowObjectsJS();
    await query(`create table t as select nullif(hash(i, ${seed}) % ${[50, 5_000][random(2)]}, 7)::int as id,
    repeat('é', 150 * (i % 3)) as shop, (hash(${seed}, i) % 100)::int as amount from range(${1 + random(3_000)}) r(i)`);
    const [expected] =
      await query(`select count(*)::int as rows, count_if(id is null)::int as known, count_if(amount < 10)::int as large,
    count_if(twins > 1)::int as "unique id, shop", (sign(known) + sign("unique id, shop") + (large * 10 > rows)::int)::int as "broken rules"
    from (select *, count(*) over (partition by id, shop) as twins from t)`);
    const rules: CheckRules<Order> = {
      unique: ["id", "shop"],
      every: { known: ({ id }) => id!.toFixed() !== "" },
      most: { large: { share: 0.9, test: (order) => order.amount++ >= 10 } },
      onFailure: "warn",
    };
    const [records, options] = [
      (await query("from t")) as Order[],
      { partitions: 1 + random(3), ...(random(2) === 0 && skipping), batchesOf },
    ];
    const { outputs, outcomes, warnings } = await run(
      records,
      (rows) => ({ all: use(rows.check("t", rules)) }),
      options,
    );
    for (const [name, n] of Object.entries(expected!))
      expect(
        outcomes.reduce((all, { counters }) => all + (counters[`check t: ${name}`] ?? 0), 0),
        name,
      ).toBe(n);
    expect(warnings).toHaveLength(Math.sign(expected!["broken rules"] as number));
    expect(outputs).toEqual((await run(records, (rows) => ({ all: use(rows) }), options)).outputs);
  },
);

it("names every broken rule with its count and some rows, also if bad records are skipped", async () => {
  const rules: CheckRules<Order> = {
    rows: { max: 9 },
    unique: "id",
    every: { named: ({ shop }) => shop !== "", padded: ({ amount }) => "".repeat(amount - 1) === "" },
    most: {
      large: { share: 0.7, test: ({ amount }) => amount > 3 },
      "just enough": { share: 0.7, test: ({ amount }) => amount > 2 },
    },
  };
  await expect(checked(orders, rules, skipping)).rejects.toMatchObject({
    code: "CHECK_FAILED",
    message: `The check "orders" failed: it has 10 rows, and needs at most 9; 1 of 10 rows fail "padded"; 4 of 10 rows fail "large", which a share of 0.7 must pass; 2 of 10 rows fail "unique id".
  padded: { id: 0, shop: 'a', amount: 0 } (the test threw RangeError: Invalid count value: -1)
  large: { id: 0, shop: 'a', amount: 0 }
  large: { id: 1, shop: 'a', amount: 1 }
  large: { id: 2, shop: 'a', amount: 2 }
  unique id: 2 rows with id 0
Files with such rows include /in/a`,
  });
});

it("sees a row that a later step skips", async () => {
  const plan = (rows: Rows<Order>) => ({
    all: rows
      .check("t", { every: { positive: ({ amount }) => amount > 0 } })
      .map(({ amount }) => "x".repeat(amount - 1)),
  });
  await expect(run(orders, plan, skipping)).rejects.toThrow('1 of 10 rows fail "positive"');
  await expect(run(orders, plan, { ...skipping, skipsRecords: false })).rejects.toThrow("planned without");
});

it("judges an empty input, even if nothing uses it", async () => {
  const judged = (min: number) =>
    run(orders, (rows) => {
      rows.filter(() => false).check("none", { rows: { min }, unique: "id", every: { never: () => false } });
      return { rows };
    });
  await expect(judged(1)).rejects.toThrow("it has 0 rows, and needs at least 1.");
  expect((await judged(0)).warnings).toEqual([]);
});

it("compares values of any type", async () => {
  const ids = [1, "1", 2n ** 60n, new Date(1), Number.NaN, [1], { a: 1 }, Uint8Array.of(1), "\ud800", null];
  const rowsOf = (all: readonly unknown[]) => all.map((id) => ({ id }));
  await checked(rowsOf(ids), { unique: "id" });
  await expect(
    checked(rowsOf([...ids, 1n, ...ids.slice(1, -1), undefined]), { unique: "id" }),
  ).rejects.toThrow("20 of 20 rows");
});

it.each([
  [{}, "needs 1 to 100 rules"],
  [{ uniqe: "id" }, 'did you mean "unique"'],
  [{ every: () => true }, "object of named rules"],
  [{ every: { a: async () => true } }, "not async"],
  [{ every: { a: () => Promise.resolve(true) } }, "returned a promise"],
  [{ most: { a: { share: 99, test: () => true } } }, "share from 0 to 1"],
  [{ rows: { min: 2, max: 1 } }, "rows.max"],
])("refuses %o", (rules, text) => expect(checked(orders, rules as never)).rejects.toThrow(text));
