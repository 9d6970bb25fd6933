import { readdirSync } from "node:fs";
import { Decimal } from "@fanfold/job";
import { MemoryBudget } from "@fanfold/records";
import { expect, it } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { SpillingCounts } from "../src/aggregate/spilling-counts.js";

const kinds = [
  (n: number) => `text ${n}`,
  (n: number) => `\0${n}\ud800${"é".repeat(n % 300)}`,
  (n: number) => (n === 0 ? Number.NaN : n / 4),
  (n: number) => BigInt(n) ** 9n,
  (n: number) => new Date(n),
  (n: number) => Decimal.from(`${n}.50`),
  (n: number) => [n, "pair"],
];

it.each([2 ** 12, 2 ** 20, 2 ** 28])("counts values of all kinds with %i bytes", (memoryBytes) => {
  const dir = temporaryFolder();
  const counts = new SpillingCounts(dir, new MemoryBudget(memoryBytes));
  const label = (value: unknown): string =>
    `${(value as object).constructor.name} ${value instanceof Date ? value.getTime() : value}`;
  const expected = new Map<string, number>();
  // Each value comes again in later rounds, after its table has spilled.
  for (let round = 1; round <= 3; round++)
    for (let n = 0; n < 600; n += round)
      for (const kind of kinds) {
        counts.add(kind(n), round);
        expected.set(label(kind(n)), (expected.get(label(kind(n))) ?? 0) + round);
      }
  expect(readdirSync(dir).length).toBe(memoryBytes < 2 ** 28 ? 1 : 0);
  const totals = [...counts.totals()].map(([value, count]) => [label(value), count]);
  expect(totals.sort()).toEqual([...expected].sort());
  expect(readdirSync(dir)).toEqual([]);
});
