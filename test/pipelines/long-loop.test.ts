import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

it("keeps disk and memory flat over 50 rounds of a loop", async () => {
  const dir = tempFolder();
  const text = Array.from({ length: 4_000 }, (_, id) => `${String(id).padStart(500)}\n`).join("");
  writeFileSync(join(dir, "in.txt"), text);
  mkdirSync(join(dir, "temp"));
  const places = ["--out", join(dir, "out"), "--temp-dir", join(dir, "temp"), "--set", `dir=${dir}`];
  const run = await fanfold([
    "run",
    join(jobs, "long-loop.ts"),
    join(dir, "in.txt"),
    "--workers",
    "1",
    ...places,
  ]);
  expect(run.exitCode, run.stderr).toBe(0);

  const lines = readFileSync(join(dir, "use"), "utf8").trimEnd().split("\n");
  const rounds = lines.map((line) => JSON.parse(line) as { disk: number; heap: number });
  expect(rounds).toHaveLength(50);
  expect(rounds[0]!.disk).toBeGreaterThan(text.length / 2);
  // Keeping the rows of each round would take ten times as much.
  for (const { disk, heap } of rounds) {
    expect(disk).toBeLessThan(5 * text.length);
    expect(heap - rounds[0]!.heap).toBeLessThan(5 * text.length);
  }
});
