import { expect, it } from "vitest";
import { HelperLookups } from "../src/helper-lookups.js";

declare function helper(...given: unknown[]): unknown;
declare const tools: { find(row: unknown): unknown };

it.each([
  ["function helper(n, row) { return notes.get(row); }", true],
  ["const helper = (n, row) => inner(row); function inner(it) { return it === gold; }", true],
  ["function plan() { const helper = (n, row) => list.some((each) => each === row); }", true],
  ["const helper = memoize((n, row) => row.price);", true],
  ["function helper(n, row) {} function other(helper) {}", true],
  ["function helper(...all) {}", true],
  ["", true],
  ["function helper(n, row) { row.price = prices.get(row.id) + seen.has(n); }", false],
  ["function helper(n, row) { if (row !== null) kept.push(row); return helper(n - 1, row); }", false],
  ["function helper(n, { id }) { return names.get(id); }", false],
])("a helper in %j may look up the row: %s", (source, expected) => {
  expect(new HelperLookups(source).mayLookUp((row: unknown) => helper(1, row))).toBe(expected);
});

it("methods are followed by their name", () => {
  const looksUp = (body: string) =>
    new HelperLookups(`class Tools { find(row) { return ${body}; } }`).mayLookUp((row: unknown) =>
      tools.find(row),
    );
  expect([looksUp("this.notes.get(row)"), looksUp("this.notes.get(row.id)")]).toEqual([true, false]);
});

it("a function that keeps its row is lent it only for a helper that is known to look it up", () => {
  const kept: unknown[] = [];
  const keepers = [
    (row: unknown) => kept.push({ row, note: helper(1, row) }),
    (row: unknown) => {
      [kept[0], kept[1]] = [row, helper(1, row)];
    },
  ];
  const answers = (source: string) => keepers.map((f) => new HelperLookups(source).mayLookUp(f));
  expect(answers("")).toEqual([false, false]);
  expect(answers("function helper(n, row) { return notes.get(row); }")).toEqual([true, true]);
});
