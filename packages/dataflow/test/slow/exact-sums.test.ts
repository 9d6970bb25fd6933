/**
 * Sums are those of all values, rounded once, whatever way these have taken: adversarial doubles against whole numbers in units of the
 * least one.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { type AnyJob, checkJob, type Emit, type Key, mean, sum, textLines } from "@fanfold/job";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Collector } from "../../src/shuffle/collector.js";
import { makeFolder, runJob } from "../memory-ports.js";

let folder: { path: string; remove: () => void };
let runs = 0;
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => {
  env["FANFOLD_OFF"] = "";
  folder.remove();
});

const { MAX_VALUE, MIN_VALUE } = Number;
type Pair = readonly [Key, number];

function unitsOf(value: number): bigint {
  if (Math.abs(value) >= 2 ** 900) return BigInt(value) << 1074n;
  if (Math.abs(value) >= 2 ** -50) return BigInt(value * 2 ** 102) << 972n;
  return BigInt(value * 2 ** 537 * 2 ** 537);
}

/** The sum of any numbers; V8 rounds a decimal number right, however many digits it has. */
function expectedSum(values: readonly number[]): number {
  const odd = values.filter((value) => !Number.isFinite(value));
  if (odd.length > 0) return odd.reduce((a, b) => a + b);
  return Number(`${values.reduce((all, value) => all + unitsOf(value), 0n) * 5n ** 1074n}e-1074`);
}

/** Numbers that cancel, overflow on the way, lie half-way between two doubles, and need many of them for their sum. */
const anyNumber = fc.oneof(
  { weight: 6, arbitrary: fc.double({ noNaN: true, noDefaultInfinity: true }) },
  { weight: 4, arbitrary: fc.double({ min: -1e6, max: 1e6, noNaN: true }) },
  { weight: 2, arbitrary: fc.integer() },
  { weight: 2, arbitrary: fc.constantFrom(0.1, 0.7, -0.1, 1e16, -1e16, 2 ** 53, 1, -1, -0, 0) },
  { weight: 2, arbitrary: fc.constantFrom(MAX_VALUE, -MAX_VALUE, 1e308, -1e308, 2 ** 970, MIN_VALUE) },
);
const anyOdd = fc.constantFrom(Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY);
/** Few keys, so that they have many values; of every kind that has a way of its own into the table. */
const anyKey = fc.constantFrom<Key>(
  "a",
  "b",
  "é",
  "x".repeat(15),
  "x".repeat(16),
  "x".repeat(80),
  ["a", 1],
  7,
);
const anyPairs = fc.array(fc.tuple(anyKey, fc.oneof({ weight: 300, arbitrary: anyNumber }, anyOdd)), {
  maxLength: 400,
  size: "max",
});
const anyWay = fc.record({
  kernels: fc.constantFrom("on", "off"),
  memoryBytes: fc.constantFrom(2 ** 10, 2 ** 12, 2 ** 14, 2 ** 23),
  cuts: fc.array(fc.nat({ max: 400 }), { maxLength: 3 }),
});

function valuesByKey(pairs: readonly Pair[]): Map<string, number[]> {
  const values = new Map<string, number[]>();
  for (const [key, value] of pairs) {
    const name = JSON.stringify(key);
    values.set(name, [...(values.get(name) ?? []), value]);
  }
  return values;
}

type Reducer = readonly [reduce: unknown, expected: (values: readonly number[]) => unknown];
const reducers: Readonly<Record<string, Reducer>> = {
  "the built-in one": [sum(), expectedSum],
  "the mean of sums": [mean(), expectedSum],
  "a function that looks at its values": [
    (key: Key, values: Iterable<number>, emit: Emit<Key, unknown>): void => emit(key, [...values]),
    (values) => [expectedSum(values)],
  ],
};

test.each(Object.entries(reducers))("sums are exact however they are combined: %s", async (_, reducer) => {
  const [reduce, expected] = reducer;
  const job = checkJob({
    name: "sums",
    input: textLines(),
    map: ([key, value]: Pair, emit: Emit<Key, number>) => emit(key, value),
    combine: sum(),
    reduce,
  } as unknown as AnyJob);
  const property = fc.property(anyPairs, anyWay, async (pairs, { kernels, memoryBytes, cuts }) => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const bounds = [0, ...cuts.sort((a, b) => a - b), pairs.length];
    const splits = bounds.slice(1).map((end, index) => pairs.slice(bounds[index], end));
    const run = await runJob(job, join(folder.path, String(runs++)), { splits, partitions: 2, memoryBytes });
    const found = run.partitions.flat().map(([key, value]) => [JSON.stringify(key), value]);
    const wanted = [...valuesByKey(pairs)].map(([key, values]) => [key, expected(values)]);
    expect(new Map(found as [string, unknown][])).toEqual(new Map(wanted as [string, unknown][]));
    expect(found.length).toBe(wanted.length);
  });
  await fc.assert(property, { numRuns: 30 });
});

/** What a map task with these pairs leaves, and how often it spilled. */
async function segmentOf(
  pairs: readonly Pair[],
  memoryBytes: number,
  kernels: string,
  fold: object = { combine: sum(), reduce: sum() },
): Promise<{ readonly digest: string; readonly records: number; readonly spills: number }> {
  env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
  const workDir = join(folder.path, String(runs++));
  mkdirSync(workDir, { recursive: true });
  const parts = { name: "sums", input: textLines(), map() {}, ...fold };
  const job = checkJob(parts as unknown as AnyJob);
  const collector = new Collector({
    ...{
      shuffle: job,
      partitions: 3,
      boundaries: undefined,
      memoryBytes: memoryBytes / 2,
      workDir,
      compression: "none",
    },
  });
  for (const [key, value] of pairs) collector.emit(key, value);
  const { digest, records } = await collector.finish({ restWhenDue: async () => {} });
  return { digest, records, spills: collector.spills };
}

test("what a map task leaves depends on its values alone: not on memory, kernels or their order", async () => {
  let spills = 0;
  const anyFold = fc.constantFrom({ combine: sum(), reduce: sum() }, { reduce: sum() }, { reduce: mean() });
  const property = fc.property(anyPairs, anyWay, anyFold, async (pairs, { kernels, memoryBytes }, fold) => {
    const expected = await segmentOf(pairs, 2 ** 23, "off", fold);
    const found = await segmentOf([...pairs].reverse(), memoryBytes, kernels, fold);
    spills += found.spills;
    expect(found.digest).toBe(expected.digest);
  });
  await fc.assert(property, { numRuns: 50 });
  expect(spills).toBeGreaterThan(0);
});

test("a key has one record in a segment, whether or not its sum is a double", async () => {
  const keys = Array.from({ length: 3000 }, (_, i) => `key ${i}`);
  const whole = await segmentOf(
    [...keys, ...keys].map((key, i): Pair => [key, i]),
    2 ** 23,
    "on",
  );
  expect(whole.records).toBe(3000);
  const prices = [...keys, ...keys, ...keys].map((key, i): Pair => [key, i / 100 + 0.001]);
  const fractions = await segmentOf(prices, 2 ** 23, "on");
  expect(fractions.records).toBe(3000);
  expect(await segmentOf(prices, 2 ** 23, "off")).toEqual(fractions);
});

test("a key whose sums overflow again and again does not fill the table for good", async () => {
  const pairs = Array.from({ length: 20_000 }, (_, i): Pair => ["a", i % 4 < 2 ? 1.7e308 : -1.7e308]);
  for (const kernels of ["on", "off"]) {
    const { records, spills } = await segmentOf(pairs, 2 ** 16, kernels);
    expect([records, spills]).toEqual([1, 0]);
  }
});
