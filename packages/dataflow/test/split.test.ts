import { count, hashOf, type Rows, wholeHasher } from "@fanfold/job";
import { describe, expect, expectTypeOf, it } from "vitest";
import type { TaskOutcome } from "../src/index.js";
import { ascending, range, run } from "./small-runs.js";

/** The bound is five standard deviations, and the draws are the same in every run. */
function expectShare(kept: number, of: number, share: number): void {
  expect(Math.abs(kept - of * share)).toBeLessThan(5 * Math.sqrt(of * share * (1 - share)));
}

function countersOf(outcomes: readonly TaskOutcome[]): Record<string, number> {
  const all: Record<string, number> = {};
  for (const { counters } of outcomes)
    for (const [name, n] of Object.entries(counters)) all[name] = (all[name] ?? 0) + n;
  return all;
}

const largeRows: Readonly<Record<string, (n: number) => unknown>> = {
  "at the end of a list": (n) => [...range(256), n],
  "in their last byte": (n) => ({ image: Uint8Array.from([...range(256), n]) }),
  "in their last field": (n) => ({ ...range(256), n }),
  "at the seventh level": (n) => [[[[[[{ n }]]]]]],
};

describe("split", () => {
  it("gives each row to the first branch that takes it, and counts unused and empty branches too", async () => {
    const { outputs, outcomes } = await run(range(12), (rows) => {
      const tests = {
        even: (n: number) => n % 2 === 0,
        third: (n: number) => n % 3 === 0,
        none: () => false,
      };
      const { third, rest } = rows.split(tests, { name: "by" });
      return { third, rest };
    });
    expect(outputs).toEqual({ third: [3, 9], rest: [1, 5, 7, 11] });
    expect(countersOf(outcomes)).toEqual({ "by.even": 6, "by.third": 2, "by.none": 0, "by.rest": 4 });
  });

  it("runs the earlier steps once, although its branches are needed in different stages", async () => {
    let calls = 0;
    const counted = (n: number): number => n + 0 * calls++;
    const { outputs, outcomes } = await run(range(30), (rows) => {
      const { low, middle, rest } = rows.map(counted).split({ low: (n) => n < 10, middle: (n) => n < 13 });
      return {
        middle: middle.map((n, { lows }) => n + lows, { lows: low.total("lows", count()) }),
        rest: rest.sortBy("down", (n) => -n),
      };
    });
    expect(outputs).toEqual({ middle: [20, 21, 22], rest: range(30).slice(13).reverse() });
    expect(calls).toBe(30);
    expect(countersOf(outcomes)).toEqual({ "split.low": 10, "split.middle": 3, "split.rest": 17 });
  });

  it("does not count a row that is skipped", async () => {
    const fails = (n: number): number => (n === 2 ? JSON.parse("{") : n);
    const { outcomes } = await run(
      range(6),
      (rows) => ({ low: rows.split({ low: (n) => n < 3 }).low.map(fails) }),
      {
        skipBadRecords: 1,
      },
    );
    expect(countersOf(outcomes)).toEqual({ "split.low": 2, "split.rest": 3 });
  });

  it("draws shares that do not overlap, and that are independent of earlier samples and splits", async () => {
    const { outputs } = await run(range(8_000), (rows) => {
      const { a, b, rest } = rows.sample(0.5).split({ a: 0.2, b: 0.3 });
      return { a, b, rest, again: a.split({ again: 0.2 }).again };
    });
    for (const [name, share] of Object.entries({ a: 0.1, b: 0.15, rest: 0.25, again: 0.02 }))
      expectShare(outputs[name]!.length, 8_000, share);
  });

  it("keeps equal rows together, and a row in its branch when the input grows", async () => {
    const testOf = async (rows: number[], seed = 0) =>
      (await run(rows, (all) => ({ test: all.split({ test: 0.3 }, { seed }).test }))).outputs["test"]!;
    const few = await testOf(range(100));
    const many = await testOf([...range(300).reverse(), ...range(100)]);
    expect(ascending(many).filter((n) => n < 100)).toEqual(few.flatMap((n) => [n, n]));
    expect(await testOf(range(100), 1)).not.toEqual(few);
  });

  it.each(Object.entries(largeRows))("draws rows that differ only %s", async (_, rowOf) => {
    const { outputs } = await run(range(200).map(rowOf), (rows) => rows.split({ half: 0.5 }));
    expectShare(outputs["half"]!.length, 200, 0.5);
  });

  it("keeps the released draw of a row at the limits, and of one with a cycle", () => {
    const ring: unknown[] = [1];
    ring.push(ring, ring);
    for (const row of [range(256), [[[[[[1, []]]]]]], ring]) expect(wholeHasher(7)(row)).toBe(hashOf(row, 7));
  });

  it("reads a constant table that all rows refer to only once", () => {
    let reads = 0;
    const table = [
      ...range(20_000),
      {
        get last() {
          return reads++;
        },
      },
    ];
    range(5)
      .map((n) => ({ n, table }))
      .map(wholeHasher(0, undefined, true));
    expect(reads).toBe(1);
  });

  it("draws by the present content of a large object that a function changes", async () => {
    const weights = range(11_000);
    const { outputs } = await run(range(100), (rows) => ({
      half: rows
        .map((n) => [Object.assign(weights, { 9000: n })])
        .split({ half: 0.5 })
        .half.map(([own]) => own![9000]),
    }));
    expect(outputs["half"]).toEqual(
      (
        await run(range(100), (rows) => ({
          half: rows
            .map((n) => [weights.with(9000, n)])
            .split({ half: 0.5 })
            .half.map(([own]) => own![9000]),
        }))
      ).outputs["half"],
    );
  });

  it("keeps the rows of a key together, however the key is given", async () => {
    const visits = range(200).flatMap((user) => [
      { user, page: 1 },
      { page: 2, user: BigInt(user) },
    ]);
    const { outputs } = await run(visits, (rows) => {
      const ways = ["user", ["user"], (row: { user: unknown }) => row.user] as const;
      return Object.fromEntries(
        ways.map((by, n) => [`by${n}`, rows.split({ a: 0.5 }, { by }).a.map((row) => Number(row.user))]),
      );
    });
    const users = [...new Set(outputs["by0"])];
    expectShare(users.length, 200, 0.5);
    for (const rows of Object.values(outputs)) expect(rows).toEqual(users.flatMap((user) => [user, user]));
  });

  it("ignores the order of fields in the result of by", async () => {
    const twins = range(50).flatMap((n) => [
      { n, m: -1 },
      { m: -1, n },
    ]);
    const { outputs } = await run(twins, (rows) => ({
      a: rows.split({ a: 0.5 }, { by: (row) => row }).a.map(({ n }) => n),
    }));
    expect(outputs["a"]).toEqual([...new Set(outputs["a"])].flatMap((n) => [n, n]));
  });

  it("narrows its branches by type guards", async () => {
    await run<string | number | null>([1], (rows) => {
      const { text, some, rest } = rows.split({ text: (row) => typeof row === "string", some: 0.5 });
      expectTypeOf(text).toEqualTypeOf<Rows<string>>();
      expectTypeOf(some).toEqualTypeOf<Rows<string | number | null>>();
      expectTypeOf(rest).toEqualTypeOf<Rows<number | null>>();
      return { rest };
    });
  });

  it.each<[unknown, unknown, RegExp]>([
    [{}, {}, /1 to 100 branches/],
    [{ rest: 0.5 }, {}, /no branch can be named "rest"/],
    [{ a: 5 }, {}, /a function or a fraction from 0 to 1, not 5/],
    [{ a: 0.6, b: 0.6 }, {}, /add up to 1.2/],
    [{ a: async () => true }, {}, /cannot take an async function/],
    [{ a: 0.1 }, { sede: 1 }, /did you mean "seed"/],
    [{ a: 0.1 }, { by: "user" }, /no field "user"/],
    [{ a: 0.1 }, { by: 0 }, /takes field names/],
    [[0.5], {}, /an object of named branches/],
  ])("refuses %o with %o", async (branches, options, message) => {
    await expect(run([1], (rows) => rows.split(branches as never, options as never))).rejects.toThrow(
      message,
    );
  });
});

describe("shuffle", () => {
  const shuffledBy = async (rows: number[], seed: number, options = {}): Promise<number[]> =>
    (await run(rows, (all) => ({ rows: all.shuffle(seed) }), options)).outputs["rows"] as number[];
  const thrice = [...range(600), ...range(600), ...range(600)];

  it("gives an order that depends only on the rows and the seed", async () => {
    const order = await shuffledBy(thrice, 42);
    expect(ascending(order)).toEqual(ascending(thrice));
    const otherwise = { partitions: 5, splitRecords: 250, pieces: 2 };
    expect(await shuffledBy(ascending(thrice), 42, otherwise)).toEqual(order);
    expect(await shuffledBy(thrice, 43)).not.toEqual(order);
  });

  it("mixes all rows, and spreads duplicates", async () => {
    const order = await shuffledBy(thrice, 0);
    expectShare(order.slice(0, 900).filter((n) => n < 300).length, 900, 0.5);
    expectShare(order.filter((n, i) => n > order[i - 1]!).length, 1_800, 0.5);
    // Two are expected.
    expect(order.filter((n, i) => n === order[i - 1]).length).toBeLessThan(10);
  });

  it("orders large rows independently of the input", async () => {
    const rows = Object.values(largeRows).flatMap((rowOf) => range(10).map(rowOf)) as number[];
    expect(await shuffledBy(rows.toReversed(), 1)).toEqual(await shuffledBy(rows, 1));
  });

  it("tells long texts apart by any one character", async () => {
    const places = [...range(300), ...range(300).map((n) => 8_000 + n)];
    const texts = places.map((place) => `${"ж".repeat(place)}x`.padEnd(8_301, "ж"));
    const orderOf = async (rows: string[]): Promise<number[]> =>
      ((await run(rows, (all) => ({ rows: all.shuffle() }))).outputs["rows"] as string[]).map((text) =>
        text.indexOf("x"),
      );
    const order = await orderOf(texts);
    expect(await orderOf(texts.toReversed())).toEqual(order);
    expectShare(order.filter((n, i) => n > order[i - 1]!).length, 600, 0.5);
  });
});

it("warns if the function that a split draws by gives no value for any row", async () => {
  const { warnings } = await run<{ n: number; shop?: string }>(
    [{ n: 1 }, { n: 2 }, { n: 3, shop: "a" }],
    (rows) => ({
      a: rows.split({ some: 0.5 }, { by: (row) => row.shop }).some,
      b: rows.split({ none: 0.5 }, { by: (row) => row.shop?.[1] }).none,
    }),
  );
  expect(warnings).toEqual([expect.stringMatching(/none.* undefined, so all rows get the same share/)]);
});
