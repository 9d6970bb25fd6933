import { expect, it } from "vitest";
import { backoffMs } from "../src/index.js";

it("doubles the delay up to its maximum, and keeps it there after any number of retries", () => {
  const delays = [0, 1, 2, 3, 5_000].map((retries) => backoffMs({ firstMs: 50, maxMs: 300 }, retries));
  expect(delays).toEqual([50, 100, 200, 300, 300]);
});
