import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { count, from, lag, running, sum } from "fanfold";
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

test("a sort and a window keep the fields that only their aggregators and later steps use", async () => {
  const path = join(folder, "loans.csv");
  writeFileSync(path, "id,branch,days,fee,title,shelf\n3,east,7,1,c,x\n1,east,14,2,a,y\n2,west,3,4,b,z\n");
  const windowed = from(path).window(
    { by: "branch", order: "id" },
    { days: running(sum("days")), fees: running(sum((loan) => 10 * loan["fee"])), before: lag("title") },
  );
  expect(await windowed.orderBy("-id").select("days", "fees", "before").toArray()).toEqual([
    { days: 21, fees: 30, before: "a" },
    { days: 3, fees: 40 },
    { days: 14, fees: 20 },
  ]);
});
