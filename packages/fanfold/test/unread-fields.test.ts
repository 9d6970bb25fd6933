import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { count, from, sum } from "fanfold";
import { afterAll, expect, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "fanfold-unread-"));
afterAll(() => rmSync(folder, { recursive: true }));

const loans = [
  { branch: "east", days: 14 },
  { branch: "west", days: 3 },
  { branch: "east", days: 7 },
];

test.for([
  ["a list", { authors: ["Woolf"] }],
  ["an object", { reader: { age: 40 } }],
  ["70 numbers", Object.fromEntries(Array.from({ length: 70 }, (_, n) => [`week${n}`, n]))],
] as const)("a grouping of JSON lines ignores %s beside its fields", async ([name, unread]) => {
  const path = join(folder, `${name}.jsonl`);
  writeFileSync(path, loans.map((loan) => `${JSON.stringify({ ...unread, ...loan })}\n`).join(""));
  const grouped = from<(typeof loans)[number]>(path).groupBy("branch", { loans: count(), days: sum("days") });
  expect(await grouped.orderBy("branch").toArray()).toEqual([
    { branch: "east", loans: 2, days: 21 },
    { branch: "west", loans: 1, days: 3 },
  ]);
});
