import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";

it("a cache with a key outlives a renamed folder, and refuses a missing key", async () => {
  const dir = tempFolder();
  const run = (folder: string) =>
    fanfold(
      [
        "run",
        join(jobs, "keyed-calls.ts"),
        folder,
        "--out",
        "out",
        "--force",
        "--set",
        `calls=${join(dir, "calls")}`,
      ],
      { cwd: dir },
    );
  const calls = (): string[] => readFileSync(join(dir, "calls"), "utf8").trimEnd().split("\n").sort();
  mkdirSync(join(dir, "old"));
  for (const [name, text] of Object.entries({ a: "one", b: "three", c: "one" }))
    writeFileSync(join(dir, "old", name), text);
  await run("old");
  expect(calls()).toEqual(["one", "three"]);
  renameSync(join(dir, "old"), join(dir, "new"));
  writeFileSync(join(dir, "new", "b"), "four");
  await run("new");
  expect(calls()).toEqual(["four", "one", "three"]);
  expect(outputLines(join(dir, "out", "lengths")).sort()).toEqual(
    Object.entries({ a: 3, b: 4, c: 3 }).map(([name, length]) =>
      JSON.stringify({ path: join(dir, "new", name), length }),
    ),
  );
  writeFileSync(join(dir, "new", "d"), "");
  expect((await run("new")).stderr).toContain('cache.key of "measure" returned undefined');
});
