/**
 * Groups and sorted rows that are decoded from one shuffle, and encoded for the next shuffle.
 * `FANFOLD_SEEDS=0-500` runs other seeds.
 */
import { deepStrictEqual } from "node:assert";
import { DuckDBInstance } from "@duckdb/node-api";
import { count, max, mean, min, type Rows, sum } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { randomOf } from "../random-numbers.js";
import { range, run } from "../small-runs.js";

afterEach(() => {
  vi.unstubAllEnvs();
});

type Row = Record<string, number>;
type Random = ReturnType<typeof randomOf>;

const grouped = (rows: Rows<Row>, fields: readonly string[], by: object): Rows<Row> =>
  rows.groupBy(fields as never, by as never) as never;

function resultOf(records: readonly object[], plan: (rows: Rows<Row>) => Rows<Row>, options = {}) {
  // Without a step after the sort, its rows would go to the in-memory writer one by one.
  return run(records as Row[], (rows) => ({ all: plan(rows).filter(() => true) }), {
    ...options,
    async *batchesOf(rows) {
      yield { path: "/in/a", records: rows.map(([, row]) => row), offsetOf: () => 0, inputBytes: 10 };
    },
  });
}

const totals = { n: count(), total: sum("v"), average: mean("v"), least: min("v"), most: max("v") };

it("give DuckDB's groups and order", async () => {
  const connection = await (
    await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" })
  ).connect();
  const query = async (sql: string) => (await connection.runAndReadAll(sql)).getRowObjectsJS();
  await query(`create table t as select repeat('x', i % 40) || (i % 2500) as name, (i % 2 - 1)::int as code,
    timestamp '1969-12-30' + to_days((i % 5)::int) as day, (i * 7919 % 1001 - 500) / 4 as v from range(15000) r(i)`);
  const expected =
    await query(`select name, code, day, count(*)::int as n, sum(v) as total, sum(v) / count(*) as average,
    min(v) as least, max(v) as most from t group by all order by day desc, total desc, code, name desc`);
  const { outputs } = await resultOf(
    await query("from t"),
    (rows) => grouped(rows, ["name", "code", "day"], totals).orderBy(["-day", "-total", "code", "-name"]),
    { isIncremental: true, splitRecords: 15_000 },
  );
  deepStrictEqual(outputs["all"], expected);
});

it("name the key of the group for which a function fails", async () => {
  const records = range(2_000).map((id) => ({ id, name: `n${id}`, v: id }));
  const failing = (row: Row): boolean => {
    if (row["total"] === 777) throw new Error("refused");
    return true;
  };
  const messageOf = (fields: string[]) =>
    resultOf(records, (rows) => grouped(rows, fields, totals).filter(failing)).catch(
      ({ message }) => message,
    );
  expect(await messageOf(["id", "name"])).toMatch(/\[777, ?"n777"\]/);
  expect(await messageOf(["name"])).toMatch(/key "n777"/);
});

const numbers = [Number.NaN, -0, 0.5, 2 ** 31, -(2 ** 53), 2 ** 53 - 1, Number.POSITIVE_INFINITY, 1e308];
const texts = [
  "",
  "é",
  "€",
  "a\0",
  "\0",
  "\x7f",
  `${"y".repeat(15)}é`,
  `${"y".repeat(32)}\0`,
  "y".repeat(241),
  "z".repeat(70_000),
];
/** A column's usual values, and others with which it can still be sorted. */
const types: readonly (readonly [(n: number) => unknown, readonly unknown[]])[] = [
  [(n) => n - 200, numbers],
  [(n) => n * 1_000_003 - 2 ** 31, numbers],
  [(n) => n / 7 - 9, numbers],
  [(n) => `id${n}`, texts],
  [(n) => `${"x".repeat(n % 230)}${n}`, texts],
  [(n) => new Date((n - 50) * 255), [new Date(8.64e15)]],
];

function caseOf(random: Random) {
  const oneOf = <T>(all: readonly T[]): T => all[random(all.length)]!;
  const columnOf = (distinct: number, [usual, others] = oneOf(types), more: unknown[] = []) => {
    const [odd, isPure] = [oneOf([...others, ...more, null, undefined]), random(2) === 0];
    return () => (isPure || random(900) > 0 ? usual(random(distinct)) : odd);
  };
  const columns = {
    k: columnOf(oneOf([300, 20_000])),
    7: columnOf(3),
    v: columnOf(999, types[random(3)]),
    é: columnOf(999, undefined, [true, 5n, [1], new Date(Number.NaN)]),
  };
  const mayBeRagged = random(5) === 0;
  const records = range(oneOf([1_500, 6_000])).map(() => {
    const fields = Object.entries(columns).map(([name, next]) => [name, next()]);
    return Object.fromEntries(mayBeRagged && random(2_000) === 0 ? fields.reverse() : fields);
  });
  const keys = oneOf([["k"], ["k", "7"], ["7", "k"]]);
  const by = Object.entries({ ...totals, 3: count((row: Row) => row["v"]! > 0), last: max("7") }).filter(
    () => random(2) === 0,
  );
  const [isGrouped, isStored] = [random(3) > 0, random(2) === 0];
  const fields = isGrouped ? [...keys, ...by.map(([name]) => name)] : ["k", "7", "v"];
  const order = [...new Set([oneOf(fields), oneOf(fields)])].map((field) => oneOf(["", "-"]) + field);
  const plan = (rows: Rows<Row>): Rows<Row> => {
    const first = isGrouped ? grouped(rows, keys, Object.fromEntries(by)) : rows.orderBy("k");
    return (isStored ? first.persist() : first).orderBy(order as never);
  };
  const memory = oneOf([{}, {}, { memoryBytes: 1024 * 1024 }]);
  return { records, plan, options: { partitions: 1 + random(3), pieces: 1 + random(2), ...memory } };
}

const chosenSeeds = seeds({ sample: 10, full: 150 });

it.each(chosenSeeds)("give the rows, segments and counts of JavaScript (seed %i)", async (seed) => {
  const { records, plan, options } = caseOf(randomOf(seed));
  const observed = async () => {
    const { outputs, warnings, outcomes } = await resultOf(records, plan, options);
    const tasks = outcomes.map(({ segment, observed, metrics: { recordsIn, groups, pairsEmitted } }) => [
      segment?.digest,
      observed,
      recordsIn,
      groups,
      pairsEmitted,
    ]);
    // Invalid dates are not equal to each other.
    const rows = (outputs["all"] as object[]).map((row) =>
      Object.entries(row).map(([name, value]) => [
        name,
        value instanceof Date ? { time: value.getTime() } : value,
      ]),
    );
    return { rows, warnings, tasks };
  };
  const fast = await observed();
  vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
  deepStrictEqual(fast, await observed());
});
