import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, jobs, tempFolder } from "./fanfold-process.js";

function plainTotals() {
  const totals = new Map<string, { kind: string; n: number; amount: number }>();
  for (let amount = 0; amount < 30_000; amount++) {
    const kind = amount % 2_500 < 2_000 ? String((amount % 2_500) % 7) : "none";
    const before = totals.get(kind) ?? { kind, n: 0, amount: 0 };
    totals.set(kind, { kind, n: before.n + 1, amount: before.amount + amount });
  }
  return [...totals.keys()].sort().map((kind) => totals.get(kind));
}

it.each([
  ["256M", false],
  ["8M", true],
])("joins with a broadcast side of 4 MB at --memory %s; falls back: %s", async (memory, fallsBack) => {
  const calls = join(tempFolder(), "calls");
  const { exitCode, stdout, stderr } = await fanfold(
    ["run", join(jobs, "wide-lookup.ts"), "--out", "-", "--memory", memory],
    { env: { CALLS: calls } },
  );
  expect(exitCode, stderr).toBe(0);
  expect(
    stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toEqual(plainTotals());
  expect(stderr.includes("so the job shuffles both sides")).toBe(fallsBack);
  expect(/: join on item: (\d+)\/\1 tasks/.test(stderr), stderr).toBe(fallsBack);
  expect(readFileSync(calls, "utf8").trim().split("\n")).toHaveLength(2_000);
});
