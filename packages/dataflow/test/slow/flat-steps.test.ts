import { count, countDistinct, defineAggregator, max, sum } from "@fanfold/job";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Plan, range, run } from "../small-runs.js";

describe("a long plan", () => {
  it("may have values that each use the last one twice", async () => {
    const { outputs } = await run([2 ** 100], (rows) => {
      let x = rows.total("sum", sum());
      for (let i = 0; i < 3_000; i++)
        x = x.map((v, { half }) => (v > 1 ? v - half : v), { half: x.map((v) => v / 2) });
      return { x };
    });
    expect(outputs["x"]).toEqual([1]);
  });

  it("may have thousands of steps in a row", async () => {
    const { outputs } = await run([0, 1], (rows) => {
      let pairs = rows.keyBy(
        (n) => n,
        (n) => n,
      );
      for (let i = 0; i < 4_000; i++) pairs = pairs.mapValues((n) => n + 1).filter(() => true);
      return { pairs };
    });
    expect(outputs["pairs"]).toEqual([
      [0, 4_000],
      [1, 4_001],
    ]);
  });
});

describe("steps on flat rows", () => {
  it("keep null and undefined as the key of a group", async () => {
    for (const k of [null, undefined]) {
      const { outputs } = await run([{ k }, { k }], (rows) => ({
        r: rows.groupBy("k" as never, { n: count() }),
      }));
      expect(outputs["r"]).toStrictEqual([{ k, n: 2 }]);
    }
  });

  it("take any text as the name of a field", async () => {
    const names = ["__proto__", "constructor", '"]; throw 1; //', "a\u2028b", "0"];
    const row = Object.fromEntries(names.map((name, index) => [name, index]));
    const { outputs } = await run([row, row], (rows) => {
      const grouped = rows
        .select(...names)
        .withFields({ toString: () => 7 })
        .groupBy([...names, "toString"] as never[], { valueOf: count() });
      return {
        r: grouped.joinOn(rows.select("0").distinct(), "0" as never).map((each) => Object.entries(each)),
      };
    });
    expect(outputs["r"]).toEqual([[...Object.entries(row), ["toString", 7], ["valueOf", 2]]]);
  });

  it("stop reading at a limit, and send only the best rows to one", async () => {
    const rows = range(3_000).map((n) => ({ n: (n * 37) % 3_000 }));
    const first = await run(rows, (rows) => ({ r: rows.limit(2) }));
    expect(first.outputs["r"]).toEqual([{ n: 0 }, { n: 37 }]);
    expect(first.outcomes.map(({ metrics }) => metrics.recordsIn).slice(0, 3)).toEqual([2, 2, 2]);
    const best = await run(rows, (rows) => ({ r: rows.orderBy("n").limit(2) }));
    expect(best.outputs["r"]).toEqual([{ n: 0 }, { n: 1 }]);
    expect(best.outcomes.at(-1)!.metrics.recordsIn).toBeLessThan(150);
  });

  it("do not count a skipped record towards a limit", async () => {
    const halves = (n: number) =>
      (function* () {
        yield n;
        if (n === 0) throw new Error("bad");
      })();
    const { outputs } = await run(range(4), (rows) => ({ r: rows.flatMap(halves).limit(2) }), {
      skipBadRecords: 1,
      splitRecords: 4,
    });
    expect(outputs["r"]).toEqual([1, 2]);
  });

  it("draw the same sample however the rows are split, and draw equal rows one by one", async () => {
    const plan: Plan<number> = (rows) => ({
      a: rows.sample(0.25, 1),
      b: rows.sample(0.25, 2),
      twice: rows.sample(0.5).sample(0.5),
      equal: rows.map(() => "x").sample(0.25),
    });
    const { outputs } = await run(range(4_000), plan, { splitRecords: 4_000 });
    for (const rows of Object.values(outputs)) expect(Math.abs(rows.length - 1_000)).toBeLessThan(110);
    expect(outputs["a"]).not.toEqual(outputs["b"]);
    expect((await run(range(4_000).reverse(), plan)).outputs["a"]!.toReversed()).toEqual(outputs["a"]);
  });

  it("aggregate before the shuffle, also with functions and an aggregator of one's own", async () => {
    const product = defineAggregator({
      initial: () => 1n,
      add: (p, { n }: { n: number }) => p * BigInt((n % 3) + 1),
      merge: (a, b) => a * b,
    });
    const rows = range(900).map((n) => ({ k: n % 2, n }));
    const { outputs, outcomes } = await run(rows, (rows) => ({
      r: rows.groupBy("k", { a: sum("n"), b: max(({ n }) => -n), product }).orderBy("k"),
    }));
    expect(outputs["r"]).toEqual(
      [0, 1].map((k) => ({ k, a: 202_050 + 450 * k, b: -k, product: 6n ** 150n })),
    );
    expect(outcomes[0]!.metrics.recordsOut).toBe(2);
  });

  /** Alone, the aggregator is two groupings. Beside another one, one task merges all values. */
  const distinctCounts: Plan<{ readonly id?: unknown }> = (rows) => ({
    alone: rows.groupBy([], { n: countDistinct("id") }),
    beside: rows.groupBy([], { n: countDistinct("id"), all: count() }).select("n"),
    total: rows
      .total(
        "n",
        countDistinct((row) => row.id),
      )
      .map((n) => ({ n })),
  });
  const allAre = (n: number) => ({ alone: [{ n }], beside: [{ n }], total: [{ n }] });

  it("count more distinct values than fit in memory", async () => {
    const rows = range(6_000).map((n) => ({ id: n % 3 === 0 ? `id ${n % 2_000}` : n % 2_500 }));
    const { outputs } = await run(rows, distinctCounts, { memoryBytes: 20_000 });
    expect(outputs).toEqual(allAre(new Set(rows.map(({ id }) => id)).size));
  });

  it("count distinct values that cannot be keys", async () => {
    const long = "x".repeat(2 ** 20);
    const different = [
      ...[0, Number.NaN, 1, 1n, "1", true, false, "", "\ud800", "\udc00", "\u0000#"],
      ...[`${long}a`, `${long}b`, { a: 1 }, [1], new Date(1), new Map([[1, long]])],
    ];
    const ids = [...different, -0, null, undefined, { a: 1, b: null }, ...structuredClone(different)];
    const rows = ids.map((id) => ({ id }));
    const { outputs, outcomes } = await run(rows, distinctCounts);
    expect(outputs).toEqual(allAre(different.length));
    expect(JSON.stringify(outcomes.map(({ observed }) => observed))).not.toContain("keyType");
    expect((await run([{ id: null }], distinctCounts)).outputs).toEqual(allAre(0));
  });

  describe.each(["", "split-distinct", "generated-code"])(
    "count distinct values with FANFOLD_OFF=%s",
    (off) => {
      const runWith: typeof run = (...given) => {
        vi.stubEnv("FANFOLD_OFF", off);
        onTestFinished(() => void vi.unstubAllEnvs());
        return run(...given);
      };

      it("and refuse a row without fields only in groupBy", async () => {
        const rows = [{ id: 1 }, 7, { id: 2 }, null, "s"];
        const grouped: Plan<unknown> = (rows) => ({ r: rows.groupBy([], { n: countDistinct() }) });
        await expect(runWith(rows, grouped)).rejects.toThrow("takes rows with fields");
        expect((await runWith(rows, grouped, { skipBadRecords: 3 })).outputs).toEqual({ r: [{ n: 2 }] });
        const { outputs } = await runWith(rows, (rows) => ({ n: rows.total("n", countDistinct()) }));
        expect(outputs).toEqual({ n: [4] });
      });

      it("and skip a row whose value is a function", async () => {
        const colors: Record<string, unknown> = { r: "red", g: "green" };
        const colorOf = ({ code }: { code: string }) => colors[code];
        const { outputs } = await runWith(
          ["r", "toString", "g", "r"].map((code) => ({ code })),
          (rows) => ({
            total: rows.total("n", countDistinct(colorOf)),
            beside: rows.groupBy([], { n: countDistinct(colorOf), all: count() }),
          }),
          { skipBadRecords: 1 },
        );
        expect(outputs).toEqual({ total: [2], beside: [{ n: 2, all: 3 }] });
      });
    },
  );

  it("send the task that finishes a distinct count only one number per partition", async () => {
    const { outputs, outcomes } = await run(range(5_000), (rows) => ({
      n: rows.total("n", countDistinct()),
    }));
    expect(outputs["n"]).toEqual([5_000]);
    expect(outcomes.at(-1)!.metrics.bytesIn).toBeLessThan(500);
  });

  it("take null and undefined for equal inside an array too", async () => {
    const { outputs } = await run(range(4), (rows) => ({
      r: rows.map((n) => [0, n % 2 === 0 ? null : undefined]).total("all", countDistinct()),
    }));
    expect(outputs["r"]).toEqual([1]);
  });
});

it("names the row, and not the sort's own key, if a function fails after orderBy", async () => {
  const rows = [{ n: 1 }, { n: -1 }];
  for (const limit of [5, undefined]) {
    const failing = run(rows, (input) => {
      const sorted = input.orderBy("-n");
      return { all: (limit === undefined ? sorted : sorted.limit(limit)).map(({ n }) => "a".repeat(n)) };
    });
    await expect(failing).rejects.toThrow(/RangeError.*, at row \{ n: -1 \}$/);
  }
});
