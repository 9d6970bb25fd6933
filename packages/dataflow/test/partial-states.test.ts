/** Partial results that a reduce task merges, against the aggregators on plain arrays. */
import { type Aggregator, count, max, mean, min, sum } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { randomOf } from "./random-numbers.js";
import { range, run } from "./small-runs.js";

afterEach(() => {
  vi.unstubAllEnvs();
});

type Row = { k: string; v: number };
const aggregators = {
  n: count(),
  positive: count(({ v }: Row) => v > 0),
  total: sum("v"),
  mean: mean("v"),
  least: min("v"),
  most: max("v"),
} as unknown as Record<string, Aggregator<Row, unknown>>;

/** The values that the rows of one group are drawn from. */
const pools: readonly (readonly unknown[])[] = [
  [1, 127, 128, -1, 2 ** 31, -(2 ** 31)],
  [0.1, 0.7, -1 / 3, 1e9],
  [1e100, -1e100, 1e50, -1e50, 1, -1, 1e-50],
  [1e308, -1e308],
  [0, -0],
  [null, undefined, 2.5],
  [1, 2, 3, Number.NaN],
  [1, 2, 3, Number.POSITIVE_INFINITY],
  [1, 2, 3, 2n ** 70n],
];

it.each(range(4))(
  "groups that many tasks have seen get the results of their rows, with seed %i",
  async (seed) => {
    if (seed === 3) vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
    const random = randomOf(seed);
    const groups = new Map<string, Row[]>();
    const rows = range(8_000).map(() => {
      const key = random(400);
      const pool = pools[key % pools.length]!;
      const row = { k: `a common prefix ${key}`, v: pool[random(pool.length)] as number };
      groups.set(row.k, [...(groups.get(row.k) ?? []), row]);
      return row;
    });
    const { outputs } = await run(rows, (rows) => ({ r: rows.groupBy("k", aggregators) }), {
      splitRecords: 300,
      memoryBytes: 2 ** 24,
    });
    expect(outputs["r"]).toHaveLength(groups.size);
    for (const found of outputs["r"] as Row[]) {
      const results = Object.entries(aggregators).map(([name, by]) => [
        name,
        by.finish(
          groups.get(found.k)!.reduce((state, row) => by.add(state as never, row), by.initial()) as never,
        ),
      ]);
      expect(found).toEqual({ k: found.k, ...Object.fromEntries(results) });
    }
  },
);
