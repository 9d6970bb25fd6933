/** Aggregation before the shuffle, with enough rows for many batches and full tables, against the aggregators on plain arrays. */
import { type Aggregator, all, count, countDistinct, first, max, mean, min, sum, topK } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { textOf } from "./plain-interpreter.js";
import { randomOf } from "./random-numbers.js";
import { range, run } from "./small-runs.js";

afterEach(() => void vi.unstubAllEnvs());

type Row = { k: string | number | null | undefined; t: number; v: number | null; w: number };
const awkward = [null, undefined, Number.NaN, Number.POSITIVE_INFINITY, 1e308, -1e308, 1e-300, -0, 2n ** 70n];

const aggregators = {
  n: count(),
  odd: count(({ t }: Row) => t % 2 === 1),
  total: sum("v"),
  mean: mean("v"),
  doubled: sum(({ w }: Row) => 2 * w),
  range: all({ least: min("v"), most: max("w") }),
  first: first("v"),
  kinds: countDistinct("v"),
  // Groups have fewer, as many and more of these than a typed array holds.
  digits: countDistinct(({ v, t }: Row) => (typeof v === "number" ? Math.round(v) % (4 + t) : v)),
  none: countDistinct(() => undefined),
  top: topK<Row>(2, "w"),
} as unknown as Record<string, Aggregator<Row, unknown>>;

function rowsOf(seed: number): Row[] {
  const random = randomOf(seed);
  const keys = [3, 400, 5_000][seed % 3]!;
  const keyOf = (n: number) => [n, `key ${n}`, `${"long é ".repeat(9)}${n}`, n + 0.5, null, undefined][n % 6];
  return range(3_000).map((index) => ({
    k: keyOf(random(keys)),
    t: random(2),
    v: (random(40) === 0 ? awkward[random(awkward.length)] : (random(2_000) - 1_000) / 7) as number,
    w: index * 10 ** random(4) + 1 / (index + 1),
  }));
}

it.each(range(9))("groups get the results of their own rows, with seed %i", async (seed) => {
  if (seed >= 6) vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
  const rows = rowsOf(seed);
  const fields = seed % 2 === 0 ? (["k"] as const) : (["k", "t"] as const);
  const { outputs } = await run(rows, (rows) => ({ groups: rows.groupBy([...fields], aggregators) }), {
    memoryBytes: seed < 3 ? 2 ** 24 : 100_000,
  });
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    const key = textOf(fields.map((field) => row[field]));
    groups.set(key, [...(groups.get(key) ?? []), row]);
  }
  const expected = [...groups.values()].map((own) => ({
    ...Object.fromEntries(fields.map((field) => [field, own[0]![field]])),
    ...Object.fromEntries(
      Object.entries(aggregators).map(([name, by]) => [
        name,
        by.finish(own.reduce((state, row) => by.add(state as never, row), by.initial()) as never),
      ]),
    ),
  }));
  expect(outputs["groups"]!.map(textOf).sort()).toEqual(expected.map(textOf).sort());
});

it("a value that cannot be added is refused at its own row, although numbers wait for their batch", async () => {
  const rows = range(600).map((n) => ({ k: n % 7, v: n === 300 ? ("x" as never) : n }));
  let seen = 0;
  const failure = run(
    rows,
    (rows) => ({ r: rows.filter(() => ++seen > 0).groupBy("k", { a: sum("v"), b: max("k") }) }),
    { splitRecords: 600 },
  );
  await expect(failure).rejects.toThrow(/sum\(\) takes numbers.*in the field "v"/);
  expect(seen).toBe(301);
});
