import type { InputRange } from "@fanfold/job";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { stableSplits } from "../src/input/stable-splits.js";

interface File {
  readonly path: string;
  readonly bytes: number;
}

function splitsOf(files: readonly File[], askedBytes?: number): readonly (readonly InputRange[])[] {
  const steps = stableSplits(files.length, askedBytes).pack(files, ({ path, bytes }) => [
    { path, start: 0, end: bytes, fileBytes: bytes, modifiedMs: 0 },
  ]);
  for (let step = steps.next(); ; step = steps.next())
    if (step.done) return step.value.map(({ ranges }) => ranges);
}

const files = Array.from({ length: 3_000 }, (_, n) => ({
  path: `/in/${n}`,
  bytes: 1 + ((n * 7_919) % 100_000),
}));

it("changes at most two splits when a file is added, resized or deleted", async () => {
  const before = new Set(splitsOf(files).map((split) => JSON.stringify(split)));
  expect(before.size).toBeGreaterThan(50);
  expect(before.size).toBeLessThan(200);
  await fc.assert(
    fc.property(
      fc.nat(files.length - 1),
      fc.nat(2),
      fc.integer({ min: 1, max: 9_000_000 }),
      (at, kind, bytes) => {
        const file = { path: kind === 0 ? `/in/${at}-new` : files[at]!.path, bytes };
        const changed = files.toSpliced(at, Math.min(kind, 1), ...(kind === 2 ? [] : [file]));
        const splits = splitsOf(changed);
        expect(
          splits
            .flat()
            .map(({ path }) => path)
            .join(),
        ).toBe(changed.map(({ path }) => path).join());
        expect(splits.filter((split) => !before.has(JSON.stringify(split))).length).toBeLessThanOrEqual(2);
      },
    ),
    { numRuns: 30 },
  );
});

it("gives each of a few files its own split, and keeps packs within the split size", () => {
  expect(splitsOf(files.slice(0, 100))).toHaveLength(100);
  const sizes = splitsOf(files, 150_000).map((split) => split.reduce((sum, { end }) => sum + end, 0));
  expect(Math.max(...sizes)).toBeLessThanOrEqual(150_000);
});
