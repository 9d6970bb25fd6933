/** The key ranges of a sort that follows an aggregation, which are chosen from some of its groups. */
import { count, max, type Rows, sum } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import type { TaskOutcome } from "../../src/index.js";
import { range, run } from "../small-runs.js";

afterEach(() => vi.unstubAllEnvs());

type Row = { id: number };
const [groups, partitions] = [24_000, 3];
const records = range(groups).map((id): Row => ({ id }));

const sizesOf = (outcomes: readonly TaskOutcome[]): number[] =>
  outcomes.slice(-partitions).map(({ metrics }) => metrics.recordsIn!);

/** Returns the rows of each sorted file, and how many groups reached the step after the aggregation. */
async function sorted(aggregators: object, after: (rows: Rows<Row>) => Rows<Row>, options = {}) {
  let calls = 0;
  const counted = (): boolean => ++calls > 0;
  const { outcomes } = await run(
    records,
    (rows) => ({
      all: after((rows.groupBy("id", aggregators as never) as unknown as Rows<Row>).filter(counted)).orderBy(
        "-id",
      ),
    }),
    {
      partitions,
      splitRecords: 8_000,
      ...options,
      async *batchesOf(rows) {
        yield { path: "/in/a", records: rows.map(([, row]) => row), offsetOf: () => 0, inputBytes: 10 };
      },
    },
  );
  return { sizes: sizesOf(outcomes), calls, tasks: outcomes.length };
}

function expectEven(sizes: readonly number[], rows: number): void {
  expect(sizes.reduce((a, b) => a + b)).toBe(rows);
  for (const size of sizes) expect(Math.abs(size / (rows / partitions) - 1)).toBeLessThan(0.15);
}

it.each([
  ["a sum", { total: sum("id") }],
  ["several aggregators", { n: count(), most: max("id") }],
])("are even and depend only on the groups, though most groups of %s are skipped", async (_, aggregators) => {
  const { sizes, calls } = await sorted(aggregators, (rows) => rows);
  expectEven(sizes, groups);
  // Without skipping, the sample would take two of the three partitions.
  expect(calls - groups).toBeLessThan(groups / 4);
  vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
  expect((await sorted(aggregators, (rows) => rows, { splitRecords: 5_000 })).sizes).toEqual(sizes);
});

it("are the same if the groups are stored first, as in an incremental run", async () => {
  const aggregators = { n: count(), most: max("id") };
  const { sizes, calls, tasks } = await sorted(aggregators, (rows) => rows, { isIncremental: true });
  const plain = await sorted(aggregators, (rows) => rows);
  expect(tasks).toBe(plain.tasks + partitions);
  expect([sizes, calls]).toEqual([plain.sizes, plain.calls]);
});

it("are even for persisted rows that are in order already", async () => {
  const { outcomes } = await run(records.slice(0, 3_000), (rows) => ({ all: rows.persist().orderBy("id") }), {
    partitions,
    splitRecords: 100,
  });
  expectEven(sizesOf(outcomes), 3_000);
});

it("are even if a filter keeps few groups", async () => {
  const { sizes } = await sorted({ n: count() }, (rows) => rows.filter(({ id }) => id % 40 === 0));
  expectEven(sizes, groups / 40);
});

it("are even if one group gives more rows than the sample holds", async () => {
  const many = range(10_000).map((id): Row => ({ id }));
  const few = (rows: Rows<Row>) => rows.flatMap(({ id }) => (id < 12 ? many : []));
  expectEven((await sorted({ n: count() }, few)).sizes, 12 * many.length);
});
