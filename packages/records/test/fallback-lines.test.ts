import { expect, test } from "vitest";
import { FallbackLines } from "../src/scan/fallback-lines.js";

test("a line that stands alone is left alone", () => {
  const lines = new FallbackLines();
  expect([100, 8, 4096].map((records) => lines.next(records))).toEqual([1, 1, 1]);
});

test("lines are left in ever larger groups where kernels get no further, until they do", () => {
  const lines = new FallbackLines();
  const groups = Array.from({ length: 12 }, () => lines.next(3));
  expect(groups).toEqual([2, 4, 8, 16, 32, 64, 128, 256, 512, 512, 512, 512]);
  expect(lines.next(50)).toBe(1);
});
