/** `sample` against the binomial distribution. Each bound is five standard deviations, and the draws are the same in every run. */
import { count, hashOf, mixBits, type Rows } from "@fanfold/job";
import { expect, it } from "vitest";
import { range, run } from "./small-runs.js";

function expectShare(kept: number, of: number, share: number): void {
  expect(Math.abs(kept - of * share)).toBeLessThan(5 * Math.sqrt(of * share * (1 - share)));
}

type Row = { id: number };
const ids = range(8_000).map((id): Row => ({ id }));

it.each<[string, (rows: Rows<Row>) => Rows<unknown>, number]>([
  ["a sample", (rows) => rows.sample(0.5).sample(0.3), 0.15],
  ["the rest of a sample", (rows) => rows.joinOn(rows.sample(0.2), "id", "anti").sample(0.25), 0.2],
  ["the rows that match a sample", (rows) => rows.joinOn(rows.sample(0.4), "id", "semi").sample(0.4), 0.16],
  [
    "a union of samples",
    (rows) => {
      const [even, odd] = [0, 1].map((rest) => rows.filter(({ id }) => id % 2 === rest).sample(0.5));
      return even!.union(odd!).sample(0.5);
    },
    0.25,
  ],
])("a sample of %s is independent of it", async (_name, sampled, share) => {
  const { outputs } = await run(ids, (rows) => ({ kept: sampled(rows) }));
  expectShare(outputs["kept"]!.length, ids.length, share);
});

it("each repeat of a row has its own draw", async () => {
  const [values, repeats] = [1_500, 60];
  const { outputs } = await run(range(repeats), (rows) => ({
    kept: rows
      .flatMap(() => ids.slice(0, values))
      .sample(0.3)
      .groupBy("id", { n: count() }),
  }));
  const counts = (outputs["kept"] as { n: number }[]).map(({ n }) => n);
  expect(counts).toHaveLength(values);
  for (const n of counts) expectShare(n, repeats, 0.3);
  const chiSquared = counts.reduce((sum, n) => sum + (n - repeats * 0.3) ** 2 / (repeats * 0.3 * 0.7), 0);
  expect(Math.abs(chiSquared - values)).toBeLessThan(5 * Math.sqrt(2 * values));
});

it("a single sample of distinct rows chooses the rows that release 1a45e431 chose", async () => {
  const { outputs } = await run(ids, (rows) => ({ kept: rows.sample(0.01, 7) }));
  const isChosen = (row: Row) => mixBits(hashOf(row, hashOf(7, 1)), 0) >>> 0 < 0.01 * 2 ** 32;
  expect(outputs["kept"]).toEqual(ids.filter(isChosen));
});
