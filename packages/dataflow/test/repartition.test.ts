import { count } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { range, run } from "./small-runs.js";

describe("repartition", () => {
  it.each([1, 4, 7, 200])(
    "gives %i tasks equal runs, although one split has all rows",
    async (partitions) => {
      const { outputs, outcomes } = await run(
        range(300),
        (rows) => ({ late: rows.filter((n) => n >= 270).repartition() }),
        { partitions },
      );
      expect(outputs).toEqual({ late: range(300).slice(270) });
      const runs = outcomes.slice(-partitions).map(({ metrics }) => metrics.recordsIn!);
      expect(Math.max(...runs) - Math.min(...runs)).toBeLessThanOrEqual(1);
    },
  );

  it("keeps the order of more splits than partitions, of a sort, and of no rows", async () => {
    const { outputs } = await run(
      range(50),
      (rows) => ({
        read: rows.repartition().repartition(),
        sorted: rows.sortBy("down", (n) => -n).repartition(),
        none: rows.filter(() => false).repartition(),
      }),
      { partitions: 3, splitRecords: 4, pieces: 2 },
    );
    expect(outputs).toEqual({ read: range(50), sorted: range(50).reverse(), none: [] });
  });

  it("keeps lists, bytes and pairs as they are", async () => {
    const given = [[3, true], Uint8Array.of(1), null, { at: new Date(0), big: 2n ** 70n }];
    const { outputs } = await run(given, (rows) => ({
      same: rows.repartition(),
      counts: rows
        .keyBy(() => "all")
        .repartition()
        .reduce("count", count()),
    }));
    expect(outputs).toEqual({ same: given, counts: [["all", 4]] });
  });

  it("keeps the order if a record is skipped after it has given rows", async () => {
    function* twice(n: number): Generator<number> {
      yield n;
      if (n % 4 === 1) throw new Error("bad");
      yield n;
    }
    const { outputs } = await run(range(20), (rows) => ({ kept: rows.flatMap(twice).repartition() }), {
      partitions: 6,
      skipBadRecords: 5,
    });
    expect(outputs["kept"]).toEqual(range(20).flatMap((n) => (n % 4 === 1 ? [] : [n, n])));
  });

  it("names the row at which a later function fails", async () => {
    const running = run([{ id: 2 }], (rows) => ({ all: rows.repartition().map(() => expect.fail("boom")) }));
    await expect(running).rejects.toThrow("at row { id: 2 }");
  });

  it("says how to set the number of runs", async () => {
    const running = run([1], (rows) => ({ all: Reflect.apply(rows.repartition, rows, [8]) }));
    await expect(running).rejects.toThrow(/takes no arguments, but got 8.*--reducers/);
  });
});

describe("the sample of a sort", () => {
  it.each([
    ["an input", false],
    ["repartition", true],
  ])(
    "repeats a costly function after %s for a tenth of the rows, and divides them evenly",
    async (_, isSpread) => {
      let calls = 0;
      const score = (n: number): number => n + 0 * calls++;
      const { outputs, outcomes } = await run(
        range(600),
        (rows) => ({ sorted: (isSpread ? rows.repartition() : rows).map(score).sortBy("down", (n) => -n) }),
        { partitions: 4, recomputesAll: true },
      );
      expect(outputs).toEqual({ sorted: range(600).reverse() });
      expect(calls).toBe(660);
      for (const { metrics } of outcomes.slice(-4))
        expect(Math.abs(metrics.recordsIn! - 150)).toBeLessThan(20);
    },
  );
});
