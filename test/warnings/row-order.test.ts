/** A step that chooses by the order of its rows gives what a plain interpreter gives, or a warning. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { inJob, inScript, type Plan } from "./both-runs.js";

const { collect, count, fillDown, first, last, mean, mode, overGroup, pivot, rowNumber }: Any = fanfold;
type Row = Record<string, number>;
// biome-ignore lint/suspicious/noExplicitAny: the steps are combined freely, which no one type of rows describes
type Any = any;

const groupsOf = (rows: Row[], keyOf: (row: Row) => unknown): Row[][] => {
  const groups = new Map<unknown, Row[]>();
  for (const row of rows) groups.set(keyOf(row), [...(groups.get(keyOf(row)) ?? []), row]);
  return [...groups.values()];
};
const firstOfEach = (rows: Row[], keyOf: (row: Row) => unknown) => groupsOf(rows, keyOf).map(([row]) => row!);
const sorted = (rows: Row[], sign = 1) => rows.toSorted((a, b) => sign * (a["at"]! - b["at"]!));
const shops = [0, 1, 2].map((shop) => ({ shop }));

/** Each step, and what somebody expects of it who thinks of a list. `at` is unique. */
const middles: Record<string, [Plan, (rows: Row[]) => Row[]]> = {
  filter: [
    (rows) => rows.filter((row: Row) => row["at"]! % 5 > 0),
    (rows) => rows.filter((row) => row["at"]! % 5 > 0),
  ],
  orderBy: [(rows) => rows.orderBy("-at"), (rows) => sorted(rows, -1)],
  repartition: [(rows) => rows.repartition(), (rows) => rows],
  distinct: [(rows) => rows.distinct(), (rows) => rows],
  distinctOn: [
    (rows) => rows.distinctOn(["shop", "item"]),
    (rows) => firstOfEach(rows, (row) => `${row["shop"]} ${row["item"]}`),
  ],
  joinOn: [(rows, others) => rows.joinOn(others, "shop"), (rows) => rows],
  window: [
    (rows) => rows.window({ by: "shop", order: "at" }, { n: rowNumber() }).drop("n"),
    (rows) => sorted(rows),
  ],
  union: [
    (rows) =>
      rows.filter((row: Row) => row["item"] === 1).union(rows.filter((row: Row) => row["item"] !== 1)),
    (rows) => [...rows.filter((row) => row["item"] === 1), ...rows.filter((row) => row["item"] !== 1)],
  ],
};
const ends = (key: string): Record<string, [Plan, (rows: Row[]) => Row[]]> => ({
  aggregators: [
    (rows) => rows.groupBy(key, { from: first("at"), to: last((row: Row) => row["at"]) }),
    (rows) =>
      groupsOf(rows, (row) => row[key]).map((all) => ({
        [key]: all[0]![key]!,
        from: all[0]!["at"]!,
        to: all.at(-1)!["at"]!,
      })),
  ],
  distinctOn: [(rows) => rows.distinctOn(key), (rows) => firstOfEach(rows, (row) => row[key])],
});
const texts = (rows: Row[]) => rows.map((row) => JSON.stringify(Object.entries(row).sort())).sort();

describe.each([
  ["a script", inScript],
  ["a job", inJob],
] as const)("in %s,", (_place, run) => {
  it("rows that differ from those of a plain interpreter have a warning", async () => {
    const pairs = fc.array(fc.tuple(fc.nat(2), fc.nat(2)), { minLength: 6, maxLength: 20 });
    const names = fc.array(fc.constantFrom(...Object.keys(middles)), { maxLength: 3 });
    const end = fc.tuple(fc.constantFrom("shop", "item"), fc.constantFrom("aggregators", "distinctOn"));
    const seen = new Set<string>();
    await fc.assert(
      fc.property(pairs, names, end, async (given, chosen, [key, name]) => {
        const rows = given.map(([shop, item], n) => ({ shop, item, at: (n * 7) % 23 }));
        const steps = [...chosen.map((each) => middles[each]!), ends(key)[name]!];
        const found = await run(
          (own, others) => steps.reduce((each, [step]) => step(each, others), own),
          rows,
          shops,
        );
        const isRight =
          String(texts(found.rows)) ===
          String(texts(steps.reduce<Row[]>((each, [, step]) => step(each), rows)));
        seen.add(
          `${isRight ? "right" : "wrong"} ${found.codes.length === 0 ? "in silence" : "with a warning"}`,
        );
        expect(seen).not.toContain("wrong in silence");
      }),
      { numRuns: 80 },
    );
    expect([...seen]).toEqual(expect.arrayContaining(["right in silence", "wrong with a warning"]));
  });

  const sales = Array.from({ length: 24 }, (_, at) => ({
    shop: at % 3,
    item: at % 4,
    at,
    name: `shop ${at % 3}`,
    day: new Date(at % 3),
  }));
  it.each<[string, Plan]>([
    [
      "values that are the same in a group",
      (rows) => rows.distinct().groupBy("shop", { a: first("name"), b: last("day") }),
    ],
    [
      "one value for each cell",
      (rows) =>
        rows.groupBy(["shop", "item"], { n: count() }).groupBy("shop", pivot("item", [0, 1], first("n"))),
    ],
    [
      "a sort after the shuffle",
      (rows) =>
        rows
          .distinct()
          .orderBy("at")
          .groupBy("shop", { at: last("at") }),
    ],
    [
      "the groups of a window",
      (rows) =>
        rows
          .window({ by: "shop", order: "at" }, { n: rowNumber() })
          .rename({ shop: "store" })
          .groupBy(["store", "item"], { at: last("at") }),
    ],
    [
      "the keys of a join",
      (rows, others) =>
        rows
          .joinOn(others, "shop")
          .keyBy((row: Row) => row["shop"])
          .reduce("last", last("at")),
    ],
    [
      "equal rows of a union",
      (rows) => rows.union(rows.map(({ at, ...rest }: Row) => ({ at, ...rest }))).distinctOn("at"),
    ],
    ["an order of its own", (rows) => rows.distinct().distinctOn("shop", { order: "at" })],
    ["a limit that keeps all rows", (rows) => rows.orderBy("at").distinctOn("shop").limit(4)],
    ["rows of which only the keys are used", (rows) => rows.distinct().distinctOn("shop").select("shop")],
    [
      "rows that differ only in fields that are dropped later",
      (rows, others) =>
        rows
          .distinct()
          .distinctOn("shop")
          .joinOn(others, "shop")
          .orderBy("name")
          .map((row: Any) => row.name),
    ],
    [
      "a result that is not used",
      (rows) =>
        rows
          .distinct()
          .groupBy("shop", { at: last("at"), n: count() })
          .select("n"),
    ],
    [
      "a result that is dropped",
      (rows) =>
        rows
          .distinct()
          .groupBy("shop", { at: last("at") })
          .drop("at"),
    ],
    ["a limit without a sort", (rows) => rows.groupBy("shop", { all: collect("at") }).limit(2)],
    ["a sort that a limit has used", (rows) => rows.orderBy("at").limit(9).distinct().limit(2)],
  ])("no warning is given for %s", async (_name, plan) => {
    expect((await run(plan, sales, shops)).codes).toEqual([]);
  });

  it.each<[string, Plan, (rows: Row[]) => Row[]]>([
    ["distinctOn", (rows) => rows.distinctOn("item"), (rows) => firstOfEach(rows, (row) => row["item"])],
    ["distinct and a limit", (rows) => rows.distinct().limit(5), (rows) => rows.slice(0, 5)],
    [
      "two joins",
      (rows, others) => rows.joinOn(others, "shop").joinOn(others, "shop", "left"),
      (rows) => rows,
    ],
    [
      "a limit and a join",
      (rows, others) => rows.limit(7).joinOn(others, "shop"),
      (rows) => rows.slice(0, 7),
    ],
    ["a window", (rows) => rows.window({ by: "shop", order: "at" }, { n: rowNumber() }), (rows) => rows],
    ["a grouping by its field", (rows) => rows.groupBy("at", { n: count() }), (rows) => rows],
  ])("a sort lasts through %s, although its field is then dropped", async (_name, plan, expected) => {
    const steps: Plan = (rows, others) => plan(rows.orderBy("-at"), others).map((row: Row) => row["at"]);
    const all = expected(sorted(sales as Any, -1));
    expect(await run(steps, sales, shops)).toMatchObject({ rows: all.map((row) => row["at"]), codes: [] });
  });

  it.each<[string, string, Plan]>([
    [
      "a limit after a sort that is undone",
      "ORDER_LOST",
      (rows) => rows.orderBy("-at").drop("at").distinctOn("item").limit(2),
    ],
    [
      "a differing field that a later filter reads",
      "ORDER_LOST",
      (rows) =>
        rows
          .distinct()
          .distinctOn("shop")
          .filter((row: Any) => row.at > 9)
          .select("name"),
    ],
    [
      "a limit after a join",
      "ORDER_LOST",
      (rows, others) => rows.orderBy("-at").drop("at").joinOn(others, "shop").limit(2),
    ],
    [
      "lists of rows that were sorted",
      "ORDER_LOST",
      (rows) =>
        rows
          .orderBy("-at")
          .drop("at")
          .distinct()
          .groupBy("shop", { all: collect("item") }),
    ],
    [
      "a whole group of a window",
      "ORDER_LOST",
      (rows) => rows.distinct().window({ by: "shop" }, { at: overGroup(first("at")) }),
    ],
    [
      "a second grouping",
      "ORDER_LOST",
      (rows) => rows.groupBy(["shop", "at"], {}).groupBy("shop", pivot("shop", [1], last("at"))),
    ],
    [
      "a sort by the keys alone",
      "ORDER_LOST",
      (rows) =>
        rows
          .distinct()
          .orderBy("shop")
          .groupBy("shop", { at: last("at") }),
    ],
  ])("%s gets %s", async (_name, code, plan) => {
    expect((await run(plan, sales, shops)).codes).toEqual([code]);
  });

  describe("a mean without values", () => {
    const levels = [[1, 3], [2], [3], [4, 8]].map(([day, level]) => ({ day, level }));
    const daily = (rows: Any) => rows.groupBy("day", { level: mean("level") });
    const filled = (rows: Any) => rows.window({ order: "day" }, { level: fillDown("level") });

    it("is missing for fillDown and for later aggregators", async () => {
      const { rows, codes } = await run((own) => filled(daily(own)), levels);
      expect([rows.map((row: Row) => row["level"]), codes]).toEqual([[3, 3, 3, 8], []]);
      const overall: Plan = (own) =>
        daily(own).groupBy([], { usual: mode("level"), mean: mean("level"), days: count("level") });
      expect((await run(overall, levels)).rows).toEqual([{ usual: 3, mean: 5.5, days: 2 }]);
    });
  });
});
