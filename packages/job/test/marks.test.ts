import { expect, test } from "vitest";
import { markAfter, markOutcome, markStepOf } from "../src/marks.js";

const basis = { tables: [], sinks: [] };
const load = { from: 5, to: 7, ahead: [7, 9], files: 1, waiting: 0 };
const keyed = (more: object) => markStepOf({ once: { key: "k" }, basis: { ...basis, ...more } })!;

test("an output takes a load only from the mark at which that began", () => {
  const step = markStepOf({ basis: { ...basis, load } })!;
  expect([5, 7, 9, 0, 11].map((mark) => markOutcome(step, mark)).join()).toBe(
    "commit,skip,skip,conflict,conflict",
  );
});

test("an adopted mark counts for its own output, and only while that has none", () => {
  const run = { basis: { ...basis, load, adopted: [{ output: "a", mark: 5 }] } };
  const outcomes = [
    ["a", 0],
    ["a", 7],
    ["a", 11],
    ["b", 0],
  ] as const;
  expect(outcomes.map(([output, mark]) => markOutcome(markStepOf(run, output)!, mark)).join()).toBe(
    "commit,skip,conflict,conflict",
  );
});

test("a key conflicts with another digest, unless one of them is a period's or unknown", () => {
  const outcomesOf = (digest: number) =>
    [0, 1, 4, 6, 7].map((mark) => markOutcome(keyed({ digest }), mark)).join();
  expect(outcomesOf(4)).toBe("commit,skip,skip,conflict,skip");
  expect(outcomesOf(5)).toBe("commit,skip,skip,skip,skip");
});

test("a run without rows respects its key, but does not store it", () => {
  const step = keyed({ digest: 4, isEmpty: true });
  expect([markOutcome(step, 4), markAfter(step), markAfter(keyed({ digest: 4 }))]).toEqual([
    "skip",
    undefined,
    4,
  ]);
});
