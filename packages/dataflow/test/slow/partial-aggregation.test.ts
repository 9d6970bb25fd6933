/** Reducers that begin before values travel: only the numbers of records may tell. */

import { join } from "node:path";
import { env } from "node:process";
import {
  type Aggregator,
  type AnyJob,
  all,
  checkJob,
  count,
  countEach,
  type Emit,
  FanfoldError,
  first,
  fixedRecords,
  type Key,
  max,
  mean,
  min,
  sum,
  textLines,
} from "@fanfold/job";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { partialAggregatorOf } from "../../src/aggregate/partial-aggregation.js";
import { keepsNumbers } from "../../src/index.js";
import { type JobRun, makeFolder, type RunSettings, runJob } from "../memory-ports.js";

let folder: { path: string; remove: () => void };
let runs = 0;
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => {
  env["FANFOLD_OFF"] = "";
  folder.remove();
});

type Pair = readonly [Key, unknown];

function jobOf(reduce: unknown): AnyJob {
  return checkJob({
    name: "ahead",
    input: textLines(),
    map: ([key, value]: Pair, emit: Emit<Key, unknown>) => emit(key, value),
    reduce,
  } as unknown as AnyJob);
}

function runPairs(
  reduce: unknown,
  splits: readonly Pair[][],
  more: Partial<RunSettings> = {},
): Promise<JobRun> {
  return runJob(jobOf(reduce), join(folder.path, String(runs++)), { splits, partitions: 1, ...more });
}

async function errorOf(run: Promise<unknown>): Promise<FanfoldError> {
  const error = await run.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(FanfoldError);
  return error as FanfoldError;
}

const numbers = Array.from({ length: 3000 }, (_, i): Pair => [`k${i % 10}`, i / 8]);
const ways = ["on", "off"].flatMap((kernels) => [2 ** 11, 2 ** 23].map((bytes) => [kernels, bytes] as const));

describe.each(ways)("with kernels %s and %d bytes", (kernels, memoryBytes) => {
  beforeEach(() => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
  });

  test.each([
    ["sum", sum()],
    ["mean", mean()],
    ["count", count()],
    ["min", min()],
    ["max", max()],
    ["all", all({ sum: sum(), mean: mean(), count: count(), min: min(), max: max() })],
  ])("%s ships a record a key, and gives the same as of all values", async (kind, reduce) => {
    const { maps, partitions } = await runPairs(reduce, [numbers, numbers.slice(0, 1000)], { memoryBytes });
    expect(maps.map(({ segment }) => segment?.records)).toEqual([10, 10]);
    expect(maps.map(({ metrics }) => metrics.pairsEmitted)).toEqual([3000, 1000]);
    const values = [...numbers, ...numbers.slice(0, 1000)].filter(([key]) => key === "k3");
    const total = values.reduce((sum, [, value]) => sum + (value as number), 0);
    const { length } = values;
    const expected = { sum: total, mean: total / length, count: length, min: 3 / 8, max: 2993 / 8 };
    const wanted = kind === "all" ? expected : expected[kind as keyof typeof expected];
    expect(partitions[0]![3]).toEqual(["k3", wanted]);
  });

  test.each([
    ["sum", sum()],
    ["mean", mean()],
  ])("%s refuses what is no number where it did, and blames the same", async (kind, reduce) => {
    for (const at of [0, 1500, 3000]) {
      // The second is not the first bad value of its key.
      const bad: Pair[] = [
        ["k5", "text"],
        ["k5", 7n],
        ["k7", true],
      ];
      const pairs = [...numbers.slice(0, at), ...bad, ...numbers.slice(at)];
      const error = await errorOf(runPairs(reduce, [numbers, pairs], { memoryBytes }));
      expect(error.code).toBe("USER_CODE_FAILED");
      expect(error.details).toMatchObject({ function: "reduce", key: '"k5"' });
      expect(error.message).toContain(`${kind}() takes numbers, but got a value of type string`);
      const { partitions } = await runPairs(reduce, [pairs, numbers], { memoryBytes, skipBadRecords: 2 });
      const good = (await runPairs(reduce, [numbers, numbers], { memoryBytes })).partitions;
      expect(partitions[0]).toEqual(good[0]!.filter(([key]) => key !== "k5" && key !== "k7"));
    }
  });

  test("least and greatest are found among numbers and texts, at any point", async () => {
    const texts = numbers.map(([key, value]): Pair => [key, `t${value}`]);
    const least = await runPairs(min<number | string>(), [texts, texts], { memoryBytes });
    expect(least.partitions[0]![3]).toEqual(["k3", "t0.375"]);
    const mixed = [...numbers.slice(0, 500), ["k3", "-1"] as const, ...numbers.slice(500)];
    const greatest = await runPairs(max<number | string>(), [mixed, mixed], { memoryBytes });
    // In the order of keys, every text is greater than every number.
    expect(greatest.partitions[0]![3]).toEqual(["k3", "-1"]);
  });

  test("several of one field are those of all its values, whatever they are", async () => {
    // Outside a task, each comparison of two types prints a warning.
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const odd = [3, -0, "4", Number.NaN, 0, "x", 1e300, undefined, "", 7n, 0.1, new Date(5)];
    const by = all([min("n"), count(), max("n")]) as Aggregator<unknown, unknown>;
    for (const from of [0, 2, 700, 3000]) {
      const pairs = numbers.map(([key, n], i): Pair => [key, { n: i < from ? n : odd[i % 12], other: i }]);
      const splits = [pairs, numbers.map(([key, n]): Pair => [key, { n }]), pairs.slice(100)];
      const { partitions, maps } = await runPairs(by, splits, { memoryBytes });
      expect(maps[1]?.segment?.records).toBe(10);
      const wanted = pairs.slice(0, 10).map(([key]) => {
        const values = splits.flat().filter(([each]) => each === key);
        const state = values.reduce((state, [, value]) => by.add(state as never, value), by.initial());
        return [key, by.finish(state as never)];
      });
      expect(partitions[0]).toEqual(wanted);
    }
  });

  test("several refuse what is no number as one does, and name the field", async () => {
    const records = numbers.map(([key, n], i): Pair => [key, { n: i === 2500 ? true : n }]);
    const run = runPairs(all([count(), sum("n"), max("n")]), [records], { memoryBytes });
    const error = await errorOf(run);
    expect(error.code).toBe("USER_CODE_FAILED");
    expect(error.details).toMatchObject({ function: "reduce", key: '"k0"' });
    expect(error.message).toContain(
      'sum() takes numbers, but got a value of type boolean; convert it with Number(), or use count(condition), in the field "n"',
    );
  });

  test("of values of which the first is wanted, the others do not travel where keys repeat", async () => {
    const pairs = Array.from({ length: 9000 }, (_, i): Pair => [`k${i % 10}`, i % 7 === 0 ? { i } : `t${i}`]);
    const run = await runPairs(first(), [pairs, pairs.slice(5)], { memoryBytes });
    expect(run.maps.map(({ segment }) => segment?.records)).toEqual([10, 10]);
    expect(run.partitions[0]).toEqual(pairs.slice(0, 10));
    const unique = pairs.map(([, value], i): Pair => [`k${i - (i % 10 === 9 ? 1 : 0)}`, value]);
    const other = await runPairs(first(), [unique, pairs], { memoryBytes });
    const expected = unique.filter(([key], i) => unique[i - 1]?.[0] !== key);
    const found = new Map(other.partitions[0]!.map(([key, value]) => [key, value]));
    expect(found).toEqual(new Map(expected as [Key, unknown][]).set("k9", pairs[9]![1]));
    const error = await errorOf(
      runPairs(first(), [[...pairs.slice(0, 200), ["k0", () => 1]]], { memoryBytes }),
    );
    expect(error.code).toBe("VALUE_UNSUPPORTED");
  });

  test("what cannot be a value is refused by emit, though only counted", async () => {
    const error = await errorOf(
      runPairs(
        count(),
        [
          [
            ["a", 1],
            ["b", { f: () => 1 }],
          ],
        ],
        { memoryBytes },
      ),
    );
    expect(error.code).toBe("VALUE_UNSUPPORTED");
    expect(error.details).toMatchObject({ function: "map", offset: 10 });
  });
});

test("all attempts of a job agree on what begins ahead, also one whose map is watched after a crash", () => {
  const inputs = [fixedRecords({ bytes: 4, keyBytes: 2 }), textLines()];
  for (const input of inputs) {
    for (const reduce of [sum(), count(), mean(), min(), max()]) {
      const job = checkJob({ name: "ahead", input, map: countEach(), reduce } as unknown as AnyJob);
      const watched = {
        ...job,
        map: (...given: unknown[]) => (job.map as (...all: unknown[]) => unknown)(...given),
      };
      expect(partialAggregatorOf(watched as AnyJob)?.kind).toBe(reduce.kind);
      expect(partialAggregatorOf(job)?.kind).toBe(reduce.kind);
    }
  }
});

test("maps keep mere numbers of sums, counts and means, and perhaps all they are given of any others", () => {
  const keeps = [sum(), count(), mean(), min(), max(), first(), () => undefined].map((reduce) =>
    keepsNumbers(jobOf(reduce)),
  );
  expect(keeps).toEqual([true, true, true, false, false, false, false]);
  expect(keepsNumbers({ ...jobOf(() => undefined), combine: sum() } as unknown as AnyJob)).toBe(true);
});
