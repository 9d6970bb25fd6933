import type { Split } from "@fanfold/job";
import { expect, test } from "vitest";
import { splitBatches } from "../src/leader/split-batches.js";
import { Driver } from "./driver.js";
import { spec } from "./specs.js";

const ranges = [{ path: "/in", start: 0, end: 1, fileBytes: 1, modifiedMs: 0 }];
const sizesOf = (count: number, split: Split): number[] =>
  splitBatches(new Array<Split>(count).fill(split)).map(({ length }) => length);

test("an empty input is logged too", () => {
  expect(splitBatches([])).toEqual([[]]);
});

test("a log entry has fewer splits the larger they are", () => {
  expect(sizesOf(2_001, { ranges })).toEqual([1_000, 1_000, 1]);
  expect(sizesOf(25, { ranges, compressed: { ranges: new Uint8Array(15_000), inputBytes: 1 } })).toEqual([
    10, 10, 5,
  ]);
  expect(sizesOf(150, { ranges: [], data: new Uint8Array(1_500) })).toEqual([100, 50]);
});

test("the leader proposes a batch when the one before is decided", () => {
  const driver = new Driver({ isLogManual: true });
  driver.join("w1");
  driver.submit(spec(2_500, 1));
  const waiting: number[][] = [];
  while (driver.proposals.length > 0) {
    waiting.push(
      driver.proposals.flatMap((command) => (command.type === "jobPlanned" ? [command.from] : [])),
    );
    driver.decide();
  }
  expect(waiting.filter(({ length }) => length > 0)).toEqual([[0], [1_000], [2_000]]);
  expect(driver.job().stages[0]?.tasks).toBe(2_500);
});
