/** `ExactSum` against whole numbers: each double is one, in units of the least. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ExactSum, mean } from "../src/index.js";

const { MAX_VALUE, MIN_VALUE, POSITIVE_INFINITY, NEGATIVE_INFINITY, NaN: notANumber } = Number;

/** In units of 2^-1074; powers of two neither round nor, where they are used here, overflow. */
function unitsOf(value: number): bigint {
  if (Math.abs(value) >= 2 ** 900) return BigInt(value) << 1074n;
  if (Math.abs(value) >= 2 ** -50) return BigInt(value * 2 ** 102) << 972n;
  return BigInt(value * 2 ** 537 * 2 ** 537);
}

/** What V8 reads of a decimal number is the double nearest to it, however many digits it has. */
const roundedOf = (units: bigint): number => Number(`${units * 5n ** 1074n}e-1074`);

function sumOf(values: readonly number[]): ExactSum {
  const total = new ExactSum();
  for (const value of values) total.add(value);
  return total;
}

/** Values that cancel, that overflow on the way, and that lie half-way between two doubles. */
const anyFinite = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer(),
  fc.double({ min: -1, max: 1, noNaN: true }),
  fc.constantFrom(0.1, 0.7, -0.1, 1 / 3, 1e16, -1e16, 2 ** 53, 2 ** 53 + 2, 1, -1, -0, 0),
  fc.constantFrom(
    MAX_VALUE,
    -MAX_VALUE,
    1e308,
    -1e308,
    2 ** 970,
    2 ** 969,
    -(2 ** 970),
    MIN_VALUE,
    -MIN_VALUE,
  ),
  fc.constantFrom(2 ** -1022, 2 ** -1021, 2 ** -1074 * 3, -(2 ** -1022)),
);
const anyValues = fc.array(anyFinite, { maxLength: 30 });

describe("an exact sum", () => {
  test("is the double nearest to what the values add up to", async () => {
    await fc.assert(
      fc.property(anyValues, (values) => {
        expect(sumOf(values).value).toBe(roundedOf(values.reduce((all, value) => all + unitsOf(value), 0n)));
      }),
      { numRuns: 5000 },
    );
  });

  test("is the same in any order, and in any parts", async () => {
    const cuts = fc.array(fc.nat({ max: 30 }), { maxLength: 4 });
    await fc.assert(
      fc.property(anyValues, fc.nat(), cuts, (values, seed, at) => {
        const expected = sumOf(values);
        const shuffled = values.map((value, i) => ({ value, rank: Math.imul(i + 1, seed | 1) }));
        shuffled.sort((a, b) => a.rank - b.rank);
        const bounds = [0, ...at.sort((a, b) => a - b), 30];
        const parts = bounds.flatMap((from, i) => {
          return sumOf(shuffled.slice(from, bounds[i + 1] ?? 30).map(({ value }) => value)).parts();
        });
        expect(sumOf(parts).value).toBe(expected.value);
        expect(sumOf(parts).parts()).toEqual(expected.parts());
      }),
      { numRuns: 3000 },
    );
  });

  test("is written down as few doubles, each the nearest to what those before it leave", async () => {
    await fc.assert(
      fc.property(anyValues, (values) => {
        let rest = values.reduce((all, value) => all + unitsOf(value), 0n);
        for (const part of sumOf(values).parts()) {
          expect(part).toBe(Math.max(-MAX_VALUE, Math.min(MAX_VALUE, roundedOf(rest))));
          rest -= unitsOf(part);
        }
        expect(rest).toBe(0n);
      }),
    );
    expect(sumOf([]).parts()).toEqual([0]);
    expect(sumOf([0.1, 0.2, -0.3]).parts()).toEqual([2 ** -55]);
  });

  test.each([
    [[1e308, 1e308, -1e308], 1e308],
    [[1e308, 1e308], POSITIVE_INFINITY],
    [[MAX_VALUE, 2 ** 970], POSITIVE_INFINITY],
    [[MAX_VALUE, 2 ** 970, -MIN_VALUE], MAX_VALUE],
    [[1, 2 ** -53, MIN_VALUE], 1 + 2 ** -52],
    [[-0, -0], 0],
    [[POSITIVE_INFINITY, -1e308, -1e308], POSITIVE_INFINITY],
    [[1e308, 1e308, NEGATIVE_INFINITY], NEGATIVE_INFINITY],
    [[POSITIVE_INFINITY, 1, NEGATIVE_INFINITY], notANumber],
    [[notANumber, 0.1, 0.2], notANumber],
    [Array(10).fill(0.1), 1],
  ])("of %j is %d in any order", (values, expected) => {
    expect(sumOf(values).value).toBe(expected);
    expect(sumOf([...values].reverse()).value).toBe(expected);
    expect(sumOf(sumOf(values).parts()).value).toBe(expected);
  });
});

test("a mean is the exact sum by the number of values, and finite where they are", () => {
  const fold = (values: readonly number[]): number => {
    const aggregator = mean();
    const add = (state: unknown, value: number): unknown => aggregator.add(state as never, value);
    return aggregator.finish(values.reduce(add, aggregator.initial()) as never);
  };
  expect(fold([0.1, 0.2, 0.3, -0.6, 1])).toBe(0.2);
  expect(fold([1e308, 1e308, 1e308])).toBe(1e308);
  expect(fold([-1e308, -1.5e308])).toBe(-1.25e308);
  expect(fold([POSITIVE_INFINITY, 1])).toBe(POSITIVE_INFINITY);
});
