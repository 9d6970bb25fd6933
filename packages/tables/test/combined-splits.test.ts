import type { Split } from "@fanfold/job";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { combinedAsBefore, combinedSplits, partsOfSplit } from "../src/input/combined-splits.js";

const splitOf = (name: string, files = 1, modifiedMs = 0): Split => ({
  data: Uint8Array.of(7),
  ranges: Array.from({ length: files }, (_, n) => ({
    path: `/in/${name}/${n}`,
    start: 0,
    end: 10,
    fileBytes: 10,
    modifiedMs,
  })),
});
const splitsOf = (count: number): Split[] =>
  Array.from({ length: count }, (_, n) => splitOf(String(n), 1 + (n % 3), (n * 37) % 101));

it("keeps every split with its index and in its order, and leaves enough tasks for the slots", async () => {
  await fc.assert(
    fc.property(fc.nat(600), fc.integer({ min: 1, max: 16 }), (count, slots) => {
      const splits = splitsOf(count);
      const combined = combinedSplits(splits, slots);
      expect(combinedAsBefore(splits, combined.length)).toEqual(combined);
      if (count < 24 * slots) return void expect(combined).toBe(splits);
      expect(combined.flatMap(partsOfSplit)).toEqual(splits.map((split, index) => ({ index, split })));
      expect(combined.length).toBeGreaterThanOrEqual(3 * slots);
      expect(combined.length).toBeLessThan(0.6 * count);
    }),
  );
});

it("leaves the newest file alone, and changes few other combined splits", async () => {
  const splits = splitsOf(400);
  const textsOf = (all: readonly Split[]) =>
    combinedSplits(all, 2).map(({ ranges }) => JSON.stringify(ranges));
  const before = new Set(textsOf(splits));
  await fc.assert(
    fc.property(fc.nat(399), fc.constantFrom("add", "change", "delete"), (at, kind) => {
      const newest = splitOf(kind === "add" ? `${at}-new` : String(at), 1, 1_000);
      const texts = textsOf(
        splits.toSpliced(at, kind === "add" ? 0 : 1, ...(kind === "delete" ? [] : [newest])),
      );
      if (kind !== "delete") expect(texts).toContain(JSON.stringify(newest.ranges));
      expect(texts.filter((text) => !before.has(text)).length).toBeLessThanOrEqual(7);
    }),
  );
});
