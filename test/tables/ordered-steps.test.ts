/** Tests cases that the random queries miss: huge groups, ties, bad records, mistakes, and values that are hard to add up. */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type AnyPipeline,
  collect,
  corr,
  count,
  countDistinct,
  defineAggregator,
  definePipeline,
  jsonLines,
  lag,
  lead,
  maxBy,
  median,
  pivot,
  rank,
  rolling,
  rowNumber,
  running,
  stddev,
  sum,
  type Rows as TypedRows,
  variance,
} from "fanfold";
import { testJob } from "fanfold/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import type { Rows } from "./random-queries.js";
import type { Row } from "./random-tables.js";
import { runOnFiles } from "./run-on-files.js";

const dir = fileURLToPath(new URL(`../../.fanfold/ordered-steps-${process.pid}`, import.meta.url));
beforeAll(() => void mkdirSync(dir, { recursive: true }));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

type Plan = (rows: Rows) => Rows;
const declared = jsonLines({ fields: { id: "int32", shop: "string?", price: "number" } });
const pipelineOf = (plan: Plan, reader: unknown = jsonLines()): AnyPipeline =>
  definePipeline({
    name: "p",
    inputs: { rows: reader as typeof declared },
    plan: ({ rows }) => ({ answer: plan(rows as never) as never }),
  }) as AnyPipeline;
const answerOf = async (plan: Plan, rows: readonly Row[], reader?: unknown): Promise<Row[]> =>
  (await testJob(pipelineOf(plan, reader), { records: { rows } })).outputs["answer"] as never;
const sales = [3, 1, 2, 1, 1].map((price, id) => ({ id, shop: "s", price }));

describe("rows that tie", () => {
  const ids = async (plan: Plan, rows = sales): Promise<unknown[]> =>
    (await answerOf(plan, rows)).map(({ id }) => id);

  it("keep the order of the input", async () => {
    expect(await ids((rows) => rows.window({ order: "price" }, {}))).toEqual([1, 3, 4, 2, 0]);
    expect(await ids((rows) => rows.distinctOn("shop", { order: "price", rows: 2 }))).toEqual([1, 3]);
    const matches =
      (direction: string): Plan =>
      (rows) =>
        rows
          .select("price")
          .joinAsOf(rows, { on: "price", direction })
          .filter(({ price }: Row) => price === 1);
    expect(await ids(matches("backward"))).toEqual([4, 4, 4]);
    expect(await ids(matches("forward"))).toEqual([1, 1, 1]);
  });

  it.each<[string, Plan]>([
    ["window", (rows) => rows.window({ order: "price" }, {})],
    ["distinctOn", (rows) => rows.distinctOn([], { order: "price", rows: 2 })],
    ["joinAsOf", (rows) => rows.select("price").joinAsOf(rows, { on: "price" })],
  ])("do not depend in %s on the order in which a shuffle has left them", async (_, plan) => {
    const after = (order: string): Promise<unknown[]> => ids((rows) => plan(rows.orderBy(order) as never));
    expect(await after("id")).toEqual(await after("-id"));
  });
});

describe("a row of distinctOn() that cannot be shuffled", () => {
  const marking = (id: number) => (row: Row) => ({ ...row, mark: row["id"] === id ? () => id : "plain" });
  const cheapest =
    (id: number, start: Plan = (rows) => rows): Plan =>
    (rows) =>
      (start(rows).map(marking(id)) as Rows).distinctOn("shop", { order: "price" });

  it.each([0, 2, 4])("does no harm if it is row %i, which another one beats", async (id) => {
    expect(await answerOf(cheapest(id), sales)).toEqual([{ ...sales[1], mark: "plain" }]);
    const afterShuffle = cheapest(id, (rows) => rows.filter(({ id }: Row) => id !== 4).orderBy("-price"));
    expect(await answerOf(afterShuffle, sales)).toMatchObject([{ price: 1, mark: "plain" }]);
  });

  it("fails the job if it wins, and is named", async () => {
    await expect(answerOf(cheapest(1), sales)).rejects.toThrow(/a function, found at \.mark.*id: 1,/);
  });
});

it("gives each row results of its own, which later steps and finish() may modify", async () => {
  const emptying = defineAggregator({
    initial: (): unknown[] => [],
    add: (ids, { id }: Row) => [...ids, id],
    finish: (ids) => ids.splice(0).join(),
  });
  const rows = [0, 1, 2].map((id) => ({ id, tags: ["a"] }));
  const fields = { before: lag<Row, string>("tags"), ids: running(collect("id")), own: running(emptying) };
  const answer = await answerOf(
    (rows) =>
      rows.window({ order: "id" }, fields).map((row: { tags: string[]; ids: number[] }) => {
        row.tags.push("b");
        row.ids.reverse();
        return row;
      }),
    rows,
  );
  expect(answer[2]).toEqual({ id: 2, tags: ["a", "b"], before: ["a"], ids: [2, 1, 0], own: "0,1,2" });
});

it("finds groups, ties and frames from the rows as they came, though an aggregator modifies them", async () => {
  const doubled = (row: { shop: string; price: number }): number => {
    row.shop += "!";
    row.price *= 2;
    return row.price;
  };
  const fields = {
    place: rank(),
    total: running(sum(doubled)),
    pair: rolling(sum(doubled), { rows: 2 }),
    middle: rolling(median(doubled), { rows: 3 }),
  };
  const answer = await answerOf((rows) => rows.window({ by: "shop", order: "price" }, fields), sales);
  expect(answer.map((row) => Object.values(row).slice(1))).toEqual([
    ["s", 1, 1, 2, 2, 2],
    ["s", 1, 1, 4, 4, 2],
    ["s", 1, 1, 6, 4, 2],
    ["s", 2, 4, 10, 6, 2],
    ["s", 3, 5, 16, 10, 4],
  ]);
});

it("puts a number and a bigint of the same value into one group", async () => {
  const rows = [7, 7n, 8n].map((shop, id) => ({ id, shop }));
  const numbered = await answerOf(
    (rows) => rows.window({ by: "shop", order: "id" }, { n: rowNumber() }),
    rows,
  );
  expect(numbered.map(({ id, n }) => `${id}:${n}`).sort()).toEqual(["0:1", "1:2", "2:1"]);
  const first = await answerOf((rows) => rows.distinctOn("shop", { order: "id" }), rows);
  expect(first.map(({ id }) => id).sort()).toEqual([0, 2]);
});

describe("a bad record is skipped by itself", () => {
  const refusing =
    (bad: number) =>
    (row: Row): Row => {
      if (row["id"] === bad) throw new Error("bad");
      return row;
    };
  const skipping = async (plan: Plan, rows: readonly Row[]): Promise<unknown[][]> => {
    const file = join(dir, "rows.jsonl");
    writeFileSync(file, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
    const { outputs } = await runOnFiles(pipelineOf(plan), [file], dir, { skipBadRecords: 1 });
    return (outputs["answer"] as Row[]).map(({ id, n }) => [id, n]);
  };

  it.each([1, 3])("when row %i fails after it has waited for lead()", async (bad) => {
    const plan: Plan = (rows) =>
      rows.window({ order: "id" }, { n: lead<Row, string>("id", 3) }).map(refusing(bad));
    const all = [
      [0, 3],
      [1, 4],
      [2, undefined],
      [3, undefined],
      [4, undefined],
    ];
    expect(await skipping(plan, sales)).toEqual(all.toSpliced(bad, 1));
  });

  it("when an aggregator refuses it, before it has a number", async () => {
    const plan: Plan = (rows) =>
      rows.window({ order: "id" }, { n: rowNumber(), total: running(sum("price")) });
    const rows = [
      { id: 0, price: 1 },
      { id: 1, price: "free" },
      { id: 2, price: 1 },
    ];
    expect(await skipping(plan, rows)).toEqual([
      [0, 1],
      [2, 2],
    ]);
  });

  it("among the rows that distinctOn() keeps of a group", async () => {
    const plan: Plan = (rows) => rows.distinctOn("shop", { order: "id", rows: 3 }).map(refusing(1));
    expect((await skipping(plan, sales)).map(([id]) => id)).toEqual([0, 2]);
  });
});

describe("a misspelled field is named", () => {
  const over = { order: "id" };
  const plans = Object.entries<Plan>({
    "by of window": (rows) => rows.window({ by: "prcie", order: "id" }, {}),
    "order of window": (rows) => rows.window({ order: "-prcie" }, {}),
    lag: (rows) => rows.window(over, { n: lag<Row, string>("prcie") }),
    rolling: (rows) => rows.window(over, { n: rolling(median("prcie"), { rows: 2 }) }),
    distinctOn: (rows) => rows.distinctOn("shop", { order: "prcie" }),
    joinAsOf: (rows) => rows.joinAsOf(rows.select("id").rename({ id: "prcie" }), { on: "prcie" }),
    rename: (rows) => rows.rename({ prcie: "cost" }),
    drop: (rows) => rows.drop("prcie"),
    corr: (rows) => rows.groupBy("shop", { r: corr("id", "prcie") }),
    maxBy: (rows) => rows.groupBy("shop", { r: maxBy<Row>("prcie" as never) }),
    "field of pivot": (rows) => rows.groupBy("shop", pivot("prcie", [1], count())),
    "aggregator of pivot": (rows) => rows.groupBy("id", pivot("shop", ["s"], sum("prcie"))),
  });

  it.each(plans)("in %s", async (_, plan) => {
    const message = expect.stringMatching(/^.{0,100}"prcie".{0,100}"price".{0,100}$/);
    await expect(answerOf(plan, sales, declared)).rejects.toMatchObject({ code: "JOB_INVALID", message });
    await expect(answerOf(plan, sales)).rejects.toMatchObject({ message });
  });
});

it.each<[RegExp, Plan]>([
  [/window: it needs an order/, (rows) => rows.window({ by: "shop" }, {})],
  [/"orderBy" is not an option; did you mean "order"/, (rows) => rows.distinctOn("shop", { orderBy: "id" })],
  [/the field "n" needs a window function/, (rows) => rows.window({ order: "id" }, { n: sum("price") })],
  [
    /exactly one field/,
    (rows) => rows.window({ order: ["id", "price"] }, { n: rolling(count(), { range: 1 }) }),
  ],
  [
    /"id" has numbers; give the range as a number/,
    (rows) => rows.window({ order: "id" }, { n: rolling(count(), { range: "7d" }) }),
  ],
  [
    /a tolerance needs dates or numbers/,
    (rows) => rows.joinAsOf(rows.select("shop"), { on: "shop", tolerance: 1 }),
  ],
  [/two fields would be named "price"/, (rows) => rows.rename({ id: "price" })],
  [/both sides have the field "shop"; pass a prefix/, (rows) => rows.joinAsOf(rows, { on: "id" })],
  [
    /both sides have the field "shop"; pass a prefix/,
    (rows) =>
      rows.joinOn(
        rows.map((row: Row) => ({ id: row["id"], shop: 1 })),
        "id",
      ),
  ],
])("refuses a mistake with %s", async (message, plan) => {
  for (const reader of [declared, jsonLines()])
    await expect(answerOf(plan, sales, reader)).rejects.toThrow(message);
});

it("refuses a prefix if the fields of the left side are not known", async () => {
  await expect(answerOf((rows) => rows.joinOn(rows, "id", "inner", { prefix: "r_" }), sales)).rejects.toThrow(
    /a prefix needs to know the fields of the left side/,
  );
});

const keyless = [
  { id: 1, shop: "s", price: 1 },
  { id: 2, price: 1 },
];
const keysBy = (key: unknown, isGrouped: boolean, reader: unknown = declared): Promise<unknown> => {
  const plan = (rows: TypedRows<{ shop: string }>) => {
    const pairs = rows.keyBy(key as "shop");
    return isGrouped ? pairs.reduce("n", count()).map(([key]) => key) : pairs.map(([key]) => String(key));
  };
  return answerOf(plan as never, keyless, reader);
};

it("keyBy() groups the rows that lack an optional field under the key null", async () => {
  expect(await keysBy("shop", true)).toEqual([null, "s"]);
  expect(await keysBy(["id", "shop"], true)).toEqual([
    [1, "s"],
    [2, null],
  ]);
});

describe("fields that are missing or clash", () => {
  it("a missing key is undefined for functions, and an error if its field is not declared", async () => {
    expect(await keysBy("shop", false)).toEqual(["s", "undefined"]);
    await expect(keysBy("shop", true, jsonLines())).rejects.toMatchObject({ code: "KEY_UNSUPPORTED" });
  });

  it("a row without the field of keyBy() is skipped as a bad record", async () => {
    const file = join(dir, "keys.jsonl");
    writeFileSync(file, '{"id":1,"shop":"s","price":1}\n{"id":2,"price":1}\n');
    const plan = (rows: TypedRows<{ shop: string }>) => rows.keyBy("shop").reduce("n", count());
    for (const reader of [declared, jsonLines()]) {
      const { outputs } = await runOnFiles(pipelineOf(plan as never, reader), [file], dir, {
        skipBadRecords: 1,
      });
      expect(outputs["answer"]).toEqual([["s", 1]]);
    }
  });

  it("a join is refused before its first match if a map lists a field of the other side", async () => {
    const plan: Plan = (rows) =>
      rows.joinOn(
        rows.map(() => ({ id: -1, shop: "t" })),
        "id",
      );
    await expect(testJob(pipelineOf(plan, declared), { records: { rows: sales } })).rejects.toThrow(
      'both sides have the field "shop"',
    );
  });
});

describe("the values that a window cannot spill", () => {
  const rows = Array.from({ length: 9000 }, (_, id) => ({
    id,
    half: id % 2,
    day: 1,
    x: ((id * 7919) % 1009) - id / 8,
  }));
  const run = async (plan: Plan, window: number): Promise<Row[]> => {
    const file = join(dir, "held.jsonl");
    writeFileSync(file, rows.map((row) => JSON.stringify(row)).join("\n"));
    const { outputs } = await runOnFiles(pipelineOf(plan), [file], dir, {
      bytesMax: { window },
      skipBadRecords: 9000,
    });
    return outputs["answer"] as Row[];
  };

  it.each([
    ["running median", running(median("x")), 100_000],
    ["running countDistinct", running(countDistinct("id")), 400_000],
    ["rolling median", rolling(median("x"), { range: 1 }), 1_200_000],
  ])("are limited for each group: %s", async (_, n, bytes) => {
    await expect(run((rows) => rows.window({ order: "day" }, { n }), bytes)).rejects.toMatchObject({
      code: "VALUE_TOO_LARGE",
      message: expect.stringMatching(/the field "n" .* --memory/),
    });
    expect(await run((rows) => rows.window({ by: "half", order: "day" }, { n }), bytes)).toHaveLength(
      rows.length,
    );
  });

  it("give the running median of a large group", async () => {
    const answer = await run((rows) => rows.window({ order: "id" }, { n: running(median("x")) }), 4e6);
    for (let length = 4090; length <= rows.length; length += 97) {
      const sorted = Float64Array.from(rows.slice(0, length), ({ x }) => x).sort();
      expect(answer[length - 1]!["n"]).toBe((sorted[(length - 1) >> 1]! + sorted[length >> 1]!) / 2);
    }
  });
});

const askPython = pythonAnswers<{ x: number[]; y: number[] } | string, number[]>(`
import duckdb, statistics
from fractions import Fraction
db = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
db.execute("SET enable_progress_bar = false")
def answer(request):
    if isinstance(request, str):
        return db.execute(request).fetchone()
    x, y = ([Fraction(value) for value in request[name]] for name in "xy")
    mx, my = statistics.mean(x), statistics.mean(y)
    covariance = sum((a - mx) * (b - my) for a, b in zip(x, y)) / (len(x) - 1)
    return [float(statistics.variance(x)), statistics.stdev(x), float(covariance) / statistics.stdev(x) / statistics.stdev(y)]
`);

describe.skipIf(!hasPython(["duckdb"], "exact statistics and huge groups"))("compared with Python", () => {
  it("variance, stddev and corr keep all digits of values far from zero, in any order", async () => {
    const rows = Array.from({ length: 500 }, (_, n) => ({
      x: 1e9 + 0.1 * (n % 7),
      y: -1e12 + Math.sqrt(n % 21),
    }));
    const plan: Plan = (rows) => rows.groupBy([], { v: variance("x"), s: stddev("x"), r: corr("x", "y") });
    const [answer] = await answerOf(plan, rows);
    const exact = await askPython({ x: rows.map(({ x }) => x), y: rows.map(({ y }) => y) });
    for (const [n, value] of Object.values(answer!).entries())
      expect((value as number) / exact[n]!).toBeCloseTo(1, 14);
    expect(await answerOf(plan, rows.toReversed())).toEqual([answer]);
  });

  it("one group may be larger than the heap", { tags: "breadth" }, async () => {
    const [input, out] = [join(dir, "huge.parquet"), join(dir, "huge")];
    await askPython(`CREATE TABLE huge AS SELECT i::int AS id, (i // 280000)::int AS step, (hash(i) % 100000)::int / 8 - 9000 AS x,
      lpad(i::text, 300, '.') AS text FROM range(300000) t(i); COPY huge TO '${input}' (ROW_GROUP_SIZE 20000)`);
    const job = fileURLToPath(new URL("jobs/huge-group.ts", import.meta.url));
    const command = fileURLToPath(new URL("../../packages/cli/bin/fanfold.js", import.meta.url));
    const words = ["run", job, input, "--out", out, "--inline", "--memory", "32M", "--quiet"];
    const { status, stderr } = spawnSync(process.execPath, ["--max-old-space-size=80", command, ...words], {
      encoding: "utf8",
    });
    expect([status, stderr]).toEqual([0, ""]);
    const expected =
      await askPython(`SELECT sum(x * later), sum(x * last), sum(near), median(x), median(-x) FROM (SELECT x,
      lead(id, 200000) OVER (ORDER BY step, id) AS later, max(id % 99991) OVER (ORDER BY step, id ROWS 49999 PRECEDING) AS last,
      count(*) OVER (ORDER BY step RANGE 1 PRECEDING) AS near FROM huge)`);
    expect(await askPython(`FROM '${out}/totals/*.parquet'`)).toEqual(expected);
  });
});
