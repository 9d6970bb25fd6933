/** The merge of partial results into one segment, against JavaScript's bytes and the aggregators on plain arrays. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Aggregator, all, count, max, mean, min, sum } from "@fanfold/job";
import { encodeKey, Kernel, ValueEncoder } from "@fanfold/records";
import { afterAll, expect, it, vi } from "vitest";
import { Accumulators } from "../src/aggregate/accumulators.js";
import { BlockGatherer } from "../src/segment/block-gatherer.js";
import { SegmentReader } from "../src/segment/segment-reader.js";
import { SegmentWriter } from "../src/segment/segment-writer.js";
import { SpilledRuns } from "../src/shuffle/spilled-runs.js";
import { makeFolder } from "./memory-ports.js";
import { randomOf } from "./random-numbers.js";
import { range } from "./small-runs.js";

const folder = makeFolder();
afterAll(() => folder.remove());
let files = 0;
const newPath = (): string => join(folder.path, String(files++));

type Any = Aggregator<unknown, unknown>;
const numeric = all({ n: count(), total: sum(), mean: mean(), least: min(), most: max() } as never) as Any;

/** The values that the rows of one group are drawn from. */
const usual: readonly (readonly unknown[])[] = [
  [1, 127, 128, -1, 16_384, 2 ** 31 - 1, 2 ** 31, -(2 ** 31), -(2 ** 31) - 1],
  [0.1, 0.7, -1 / 3, 1e9],
  [0, -0],
];
const unusual: readonly (readonly unknown[])[] = [
  [1e100, -1e100, 1e50, -1e50, 1, -1, 1e-50],
  [1e308, -1e308],
  [null, undefined, 2.5],
  [1, 2, Number.NaN, Number.POSITIVE_INFINITY],
  [1, 2, 3, 2n ** 70n],
];

interface Case {
  readonly by: Any;
  readonly pools: readonly (readonly unknown[])[];
  readonly keys: number;
  readonly segments: number;
  readonly memoryBytes?: number;
}

/** Writes segments with the states of random values. Returns their paths, and the values of each key in order. */
function segmentsOf({ by, pools, keys, segments }: Case) {
  const [random, encoder] = [randomOf(keys), new ValueEncoder()];
  const values = range(keys).map((): unknown[] => []);
  const states = new Accumulators(by);
  const paths = range(segments).map((segment) => {
    const path = newPath();
    const writer = new SegmentWriter(path, { partitions: 1, compression: "none", isDigested: false });
    for (const key of range(keys).filter((key) => key % segments === segment || random(3) > 0)) {
      const pool = pools[key % pools.length]!;
      const own = range(1 + random(3)).map(() => pool[random(pool.length)]);
      values[key]!.push(...own);
      states.size = 0;
      states.growTo(1);
      for (const [n, part] of states.parts.entries())
        for (const value of own) part.add(0, by === numeric && n === 0 ? 1 : value);
      states.write(0, encoder);
      const bytes = Buffer.from(encodeKey(["a common prefix", key]));
      writer.append(0, bytes, 0, bytes.length, encoder.bytes, 0, encoder.length);
    }
    writer.finish();
    return path;
  });
  return { paths, values };
}

async function merged({ by, memoryBytes = 2 ** 24 }: Case, paths: readonly string[], kernel?: Kernel) {
  const gatherer = kernel && new BlockGatherer(kernel);
  const runs = new SpilledRuns({ partitions: 1, memoryBytes, workDir: folder.path, gatherer });
  for (const path of paths) runs.adopt(path);
  const [path, states] = [newPath(), new Accumulators(by)];
  const merges = vi.spyOn(states, "merge");
  const writer = new SegmentWriter(path, { partitions: 1, compression: "none", isDigested: true, gatherer });
  await runs.mergeTo(writer, states, kernel, { restWhenDue: async () => {} });
  writer.finish();
  const slice = { path, start: 0, end: writer.ends[0]!, order: 0 };
  const reader = new SegmentReader(slice, { partition: 0, windowBytes: 2 ** 20, keepsFileOpen: false });
  const [results, read] = [[] as unknown[], new Accumulators(by)];
  while (reader.next()) {
    read.size = 0;
    read.growTo(1);
    read.merge(0, reader.view.bytes, reader.view.valueStart, reader.view.valueEnd);
    results.push(read.finish(0));
  }
  reader.close();
  return { bytes: readFileSync(path), results, passes: runs.spills, inJavaScript: merges.mock.calls.length };
}

it.each<[string, Case]>([
  ["all kinds of numbers", { by: numeric, pools: [...usual, ...unusual], keys: 3_000, segments: 5 }],
  ["keys that span batches", { by: numeric, pools: [...usual, ...unusual], keys: 16, segments: 500 }],
  ["several passes", { by: numeric, pools: usual, keys: 4_000, segments: 7, memoryBytes: 2 ** 18 }],
  [
    "long strings",
    {
      by: max() as Any,
      pools: [
        ["a", "b".repeat(2e5)],
        [1, 2],
      ],
      keys: 12,
      segments: 3,
    },
  ],
])("gives the same bytes with and without a kernel, and the right results, for %s", async (_, given) => {
  const { paths, values } = segmentsOf(given);
  const [slow, fast] = [await merged(given, paths), await merged(given, paths, new Kernel())];
  const { by, memoryBytes } = given;
  const resultOf = (own: unknown[]) =>
    by.finish(own.reduce((state, value) => by.add(state as never, value), by.initial()) as never);
  expect(fast.results).toEqual(values.map(resultOf));
  expect(fast.passes).toBe(slow.passes);
  expect(fast.bytes.equals(slow.bytes)).toBe(true);
  if (memoryBytes !== undefined) expect(fast.passes).toBeGreaterThan(0);
});

it("leaves few usual numbers to JavaScript", async () => {
  const given = { by: numeric, pools: usual, keys: 5_000, segments: 5 };
  const { inJavaScript } = await merged(given, segmentsOf(given).paths, new Kernel());
  expect(inJavaScript).toBeLessThan(given.keys / 10);
});
