/** Joins whose rows are only aggregated, compared with nested loops. `FANFOLD_SEEDS=0-2000` runs other seeds. */
import { count, type Input, type Key, sum } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import type { PipelineRunOptions } from "../pipeline-runs.js";
import { textOf } from "../plain-interpreter.js";
import { type Random, randomOf } from "../random-numbers.js";
import { type Plan, range, run } from "../small-runs.js";

afterEach(() => void vi.unstubAllEnvs());

type Row = Record<string, unknown>;
type Kind = "inner" | "left" | "semi" | "anti";

const chosenSeeds = seeds({ sample: 8, full: 48 });
const kinds = ["inner", "left", "semi", "anti"] as const;
const types: readonly ((n: number) => unknown)[] = [
  (n) => n - 200,
  (n) => n * 1_000_003 - 2 ** 31,
  (n) => n / 8,
  (n) => `${"x".repeat(n % 40)}${n}`,
  (n) => `é${n}`,
  (n) => new Date(n * 1000),
];

/** Returns the rows of both sides, told apart by `side`. The side `smaller` has a fifth of them. */
function tableOf(random: Random, smaller: number): Row[] {
  const [key, value] = [types[random(types.length)]!, types[random(types.length)]!];
  const keys = [300, 3_000][random(2)]!;
  const odd = [undefined, null, true, "odd", [1], 5n][random(6)];
  return range(5_000).map((n) => ({
    side: random(5) === 0 ? smaller : 1 - smaller,
    k: random(50) === 0 ? null : key(random(keys)),
    t: random(2),
    v: n > 3_000 && random(200) === 0 ? odd : value(random(3)),
  }));
}

const leftOf = (rows: Input<Row>) =>
  rows
    .filter((row) => row["side"] === 0)
    .map(({ k, t, v }) => ({ k: k as Key, t: t as number, a: v as string }));
const rightOf = (rows: Input<Row>) =>
  rows
    .filter((row) => row["side"] === 1)
    .map(({ k, t, v }) => ({ k: k as Key, other: t as number, b: v as string }));

function expected(table: readonly Row[], kind: Kind, hasTwoKeys: boolean): string[] {
  const keyed = table.map((row) => ({ row, key: textOf([row["k"], hasTwoKeys && row["t"]]) }));
  const rights = keyed.filter(({ row }) => row["side"] === 1 && row["k"] !== null);
  const counts = new Map<string, number>();
  for (const { row, key } of keyed.filter(({ row }) => row["side"] === 0)) {
    const matches = rights.filter((right) => right.key === key).map((right) => right.row["v"]);
    const alone = kind === "inner" || matches.length > 0 !== (kind === "semi") ? [] : [undefined];
    for (const b of kind === "semi" || kind === "anti" ? alone : [...matches, ...alone]) {
      const text = textOf([row["k"], `${row["v"]} ${b}`]);
      counts.set(text, (counts.get(text) ?? 0) + 1);
    }
  }
  return [...counts].map(([text, n]) => `${text} ${n}`).sort();
}

it.each(chosenSeeds)(
  "a join gives the matches of each row, whichever side is smaller and however little fits, with seed %i",
  async (seed) => {
    const random = randomOf(seed);
    const kind = kinds[seed % 4]!;
    const table = tableOf(random, (seed >> 2) % 2);
    const hasTwoKeys = random(2) === 0;
    const plan: Plan<Row> = (rows) => ({
      counts: leftOf(rows)
        .joinOn(rightOf(rows) as never, (hasTwoKeys ? { k: "k", t: "other" } : "k") as never, kind as never)
        .map((row: Row) => ({ k: row["k"] as Key, values: `${row["a"]} ${row["b"]}` }))
        .groupBy(["k", "values"], { n: count() }),
    });
    const ways: Partial<PipelineRunOptions>[] = [
      {},
      { coalesces: true },
      { memoryBytes: 20_000, pieces: 1 + random(3) },
      { memoryBytes: 8 * 2 ** 20, skipBadRecords: random(2) },
    ];
    const right = expected(table, kind, hasTwoKeys);
    for (const way of ways) {
      vi.stubEnv("FANFOLD_OFF", random(4) === 0 ? "kernels,generated-code" : "");
      const { outputs } = await run(table, plan, way);
      const got = (outputs["counts"] as Row[]).map(({ k, values, n }) => `${textOf([k, values])} ${n}`);
      expect(got.sort()).toEqual(right);
    }
  },
);

it.each([0, 1])(
  "a join writes the same segments whatever its memory, if side %i is smaller",
  async (smaller) => {
    const table = tableOf(randomOf(7), smaller);
    const plan: Plan<Row> = (rows) => ({
      counts: leftOf(rows)
        .joinOn(rightOf(rows), "k", "left")
        .joinOn(rightOf(rows).select("k"), "k", "semi")
        .groupBy("t", { n: count((row) => row.a !== row.b) }),
    });
    const once = async (memoryBytes: number) => {
      const { outcomes } = await run(table, plan, { memoryBytes });
      const spills = outcomes.reduce((total, { metrics }) => total + (metrics.spills ?? 0), 0);
      // Three tasks read the input, and two run the first join.
      return { digests: outcomes.slice(0, 5).map(({ segment }) => segment!.digest), spills };
    };
    const [ample, tight] = [await once(64 * 2 ** 20), await once(20_000)];
    vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
    const withoutKernels = await once(20_000);
    expect([ample.spills, tight.spills > 0]).toEqual([0, true]);
    expect([tight.digests, withoutKernels.digests]).toEqual([ample.digests, ample.digests]);
  },
);

it("an error after a join names the key, and a skipped row leaves the others", async () => {
  const table = range(400).map((n) => ({ side: n % 2, k: n >> 1, t: 0, v: n === 154 ? null : "abc" }));
  const plan: Plan<Row> = (rows) => ({
    total: leftOf(rows)
      .joinOn(rightOf(rows), "k")
      .groupBy([], { chars: sum(({ a }) => a.length) }),
  });
  await expect(run(table, plan)).rejects.toThrow(/key 77\b/);
  const { outputs } = await run(table, plan, { skipBadRecords: 1 });
  expect(outputs["total"]).toEqual([{ chars: 3 * 199 }]);
});
