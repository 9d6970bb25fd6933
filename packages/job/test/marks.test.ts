import { expect, test } from "vitest";
import { isTwinDigest, keyDigestOf } from "../src/key-digest.js";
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
  const digest = (named: number, content: number, isPeriod = false) =>
    keyDigestOf({ named, content, isPeriod });
  const marks = [0, 1, digest(4, 9), digest(4, 8), digest(6, 9), digest(6, 9, true)];
  const outcomesOf = (digest: number) => marks.map((mark) => markOutcome(keyed({ digest }), mark)).join();
  expect(outcomesOf(digest(4, 9))).toBe("commit,skip,skip,skip,conflict,skip");
  expect(outcomesOf(digest(4, 9, true))).toBe("commit,skip,skip,skip,skip,skip");
  const twinsOf = (own: number) =>
    [...marks, digest(6, 0)].map((mark) => Number(isTwinDigest(own, mark))).join("");
  expect([digest(4, 0), digest(5, 9), digest(5, 0), 1].map(twinsOf)).toEqual([
    "0011000",
    "0010110",
    "0000000",
    "0000000",
  ]);
});

test("a run without rows respects its key, but does not store it", () => {
  const step = keyed({ digest: 4, isEmpty: true });
  expect([markOutcome(step, 4), markAfter(step), markAfter(keyed({ digest: 4 }))]).toEqual([
    "skip",
    undefined,
    4,
  ]);
});
