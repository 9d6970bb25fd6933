/** The key ranges of a sort that follows an aggregation, which are chosen from some of its groups. */
import { count, max, type Rows, sum } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { range, run } from "./small-runs.js";

afterEach(() => vi.unstubAllEnvs());

type Row = { id: number };
const [groups, partitions] = [24_000, 3];
const records = range(groups).map((id): Row => ({ id }));

/** Returns the rows of each sorted file, and how many groups reached the step after the aggregation. */
async function sorted(aggregators: object, after: (rows: Rows<Row>) => Rows<Row>, splitRecords = 8_000) {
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
      splitRecords,
      async *batchesOf(rows) {
        yield { path: "/in/a", records: rows.map(([, row]) => row), offsetOf: () => 0, inputBytes: 10 };
      },
    },
  );
  return { sizes: outcomes.slice(-partitions).map(({ metrics }) => metrics.recordsIn!), calls };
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
  vi.stubEnv("FANFOLD_KERNELS", "off");
  expect((await sorted(aggregators, (rows) => rows, 5_000)).sizes).toEqual(sizes);
});

it("are the same if the groups are stored first, as in an incremental run", async () => {
  const aggregators = { n: count(), most: max("id") };
  let calls = 0;
  const counted = (): boolean => ++calls > 0;
  const { sizes } = await sorted(aggregators, (rows) => rows.persist().filter(counted));
  expect(calls - groups).toBeLessThan(groups / 4);
  expect(sizes).toEqual((await sorted(aggregators, (rows) => rows)).sizes);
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
