import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Aggregator,
  aggregatorFacts,
  approxDistinct,
  countDistinct,
  defineAggregator,
  distinct,
  max,
  mean,
  median,
  min,
  percentile,
  quantiles,
  savedOf,
  stddev,
  sum,
  topK,
  variance,
} from "../src/index.js";

function stateOf(by: Aggregator<never, unknown>, values: readonly unknown[]): unknown {
  return values.reduce((state, value) => by.add(state as never, value as never), by.initial());
}

const fold = (by: Aggregator<never, unknown>, values: readonly unknown[]): unknown =>
  by.finish(stateOf(by, values) as never);

/** Aggregates the parts apart, as map tasks do. */
function merged(by: Aggregator<never, unknown>, parts: readonly (readonly unknown[])[]): unknown {
  const states = parts.map((part) => structuredClone(savedOf(by, stateOf(by, part))));
  return by.finish(
    states.reduce((state, saved) => by.merge!(state as never, saved as never), by.initial()) as never,
  );
}

describe("awkward values", () => {
  it("do not stop topK, min or max", () => {
    expect(fold(topK(3), [4, Number.NaN, undefined, 8, null, 6, 11])).toEqual([11, 8, 6]);
    expect(fold(min(), [8, null, 2, undefined, Number.NaN])).toBe(2);
    expect(fold(max(), [null, -8, -2])).toBe(-2);
    expect([fold(max(), [undefined, null]), fold(max(), [])]).toEqual([null, undefined]);
  });

  it("have the order of keys", () => {
    expect(fold(max(), ["\uffff", "😀"])).toBe("😀");
    expect(
      fold(max(), [
        [2, "b"],
        [10, "a"],
      ]),
    ).toEqual([10, "a"]);
    expect(fold(min(), [Uint8Array.of(10), Uint8Array.of(9)])).toEqual(Uint8Array.of(9));
    expect(fold(max(), [3n, 7, 5n])).toBe(7);
  });

  it("are refused if they have no order, also after the first", () => {
    for (const odd of [{ a: 1 }, new Map(), [{}, 1], () => 1])
      expect(() => fold(max(), [1, odd])).toThrow("cannot order");
  });

  it("are distinct as keys are, and objects by their fields", () => {
    const values = [{ a: 1, b: 2 }, { a: 2 }, "\u0000d5;", new Date(5), 1, 1n, "1", [1], Number.NaN];
    expect(fold(distinct(), [...values, { b: 2, a: 1 }, ...structuredClone(values)])).toEqual(values);
    expect(fold(countDistinct(), [...values, null, undefined, 0, -0])).toBe(values.length + 1);
  });

  it("are added exactly if they are bigints", () => {
    expect(
      merged(sum(), [
        [2n ** 70n, null],
        [1n, 2],
      ]),
    ).toBe(2n ** 70n + 3n);
    expect(fold(sum(), [2n, 0.5])).toBe(2.5);
    expect(merged(mean(), [[2n ** 70n + 3n, undefined], [-(2n ** 70n)]])).toBe(1.5);
  });
});

describe("approxDistinct", () => {
  it.each([10, 1_024, 1_025, 20_000, 300_000])("is within four standard errors of %i values", (count) => {
    for (const valueFor of [(i: number) => i, (i: number) => `user-${i}`]) {
      const values = Array.from({ length: count }, (_, i) => valueFor(i));
      const error = Math.abs((fold(approxDistinct(), values) as number) / count - 1);
      expect(error).toBeLessThanOrEqual(count <= 1_024 ? 0 : 4 * 0.0081);
    }
  });

  it("is the same however the values are split, ordered and repeated", () => {
    const values = Array.from({ length: 5_000 }, (_, i) => i);
    const whole = fold(approxDistinct(), values);
    expect(
      merged(approxDistinct(), [
        values.slice(4_900),
        values.slice(0, 3_000),
        values.slice(2_000).reverse(),
        [7],
      ]),
    ).toBe(whole);
    expect(
      merged(
        approxDistinct(),
        [0, 1, 2, 3, 4].map((i) => values.slice(i * 1_000, (i + 1) * 1_000)),
      ),
    ).toBe(whole);
  });
});

it("quantiles of few values are exact, however these are split", async () => {
  const ranks = [0, 0.07, 0.5, 0.99, 1];
  const number = fc.oneof(
    fc.integer({ min: -50, max: 50 }),
    fc.double({ min: 1e-200, max: 1e200, noNaN: true }),
  );
  const property = fc.property(
    fc.array(number, { minLength: 1, maxLength: 200, size: "max" }),
    fc.nat(200),
    (values, cut) => {
      const sorted = values.toSorted((a, b) => a - b);
      const got = fold(quantiles(ranks), [...values, null, Number.NaN]) as number[];
      for (const [index, rank] of ranks.entries()) {
        const exact = sorted.find((_value, at) => 100 * (at + 1) >= Math.round(100 * rank) * sorted.length)!;
        expect(got[index]).toBe(exact + 0);
      }
      expect(merged(quantiles(ranks), [values.slice(cut), values.slice(0, cut)])).toEqual(got);
    },
  );
  await fc.assert(property);
});

it("quantiles of many values are within 1 %, however these are split", () => {
  const [by, values] = [quantiles([0, 0.3, 0.9, 1]), Array.from({ length: 6000 }, (_, n) => n - 999)];
  const got = fold(by, values) as number[];
  for (const [n, exact] of [-999, 800, 4400, 5000].entries())
    expect(Math.abs(got[n]! / exact - 1)).toBeLessThanOrEqual(0.010_000_1);
  for (const cut of [10, 3000, 5990])
    expect(merged(by, [values.slice(0, cut), values.slice(cut)])).toEqual(got);
});

it("gives undefined where SQL gives NULL", () => {
  const given = [mean(), median(), percentile(0.9), variance(), stddev()].map((by) => fold(by, [null]));
  expect([...given, ...(fold(quantiles([0.5]), []) as unknown[]), fold(stddev(), [1])]).toEqual(
    Array(7).fill(undefined),
  );
});

it("defineAggregator refuses a function that is missing, misspelled or returns no state", () => {
  const initial = (): number[] => [];
  expect(() => defineAggregator({ initial } as never)).toThrow("add must be a function");
  expect(() => defineAggregator({ initial, add: initial, combine: initial } as never)).toThrow(
    'did you mean "merge"',
  );
  expect(() =>
    fold(defineAggregator({ initial, add: ((state: number[]) => void state.push(1)) as never }), [1]),
  ).toThrow("must return the state");
});

it.each([undefined, "product", "constructor"])(
  "a hand-written aggregator of the kind %s gets no fast path",
  (kind) => {
    const by = { ...sum(), kind } as unknown as Aggregator<never, unknown>;
    expect(aggregatorFacts(by)).toMatchObject({ missing: "other", state: "other", result: "other" });
  },
);
