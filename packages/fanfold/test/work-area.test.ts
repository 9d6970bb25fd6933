import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { count, from, lag } from "../src/index.js";
import { memoryBytesMin } from "../src/internal.js";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "work-area-"));
  vi.stubEnv("TMPDIR", dir);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

it("sorts, joins and groups small inputs where no file can be written", async () => {
  writeFileSync(join(dir, "file"), "");
  vi.stubEnv("TMPDIR", join(dir, "file"));
  const rows = from([3, 1, 2].map((id) => ({ id, odd: id % 2 })));
  const chain = rows
    .joinOn(rows.groupBy("odd", { n: count() }), "odd")
    .window({ by: "odd", order: "id" }, { before: lag("id") })
    .orderBy("-id");
  expect(await chain.toArray()).toEqual([
    { id: 3, odd: 1, n: 2, before: 1 },
    { id: 2, odd: 0, n: 1 },
    { id: 1, odd: 1, n: 2 },
  ]);
  vi.stubEnv("FANFOLD_OFF", "memory-segments");
  await expect(chain.toArray()).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
});

it("moves a stage's output to the disk when it outgrows its share of the budget", async () => {
  const length = Math.ceil(memoryBytesMin / 3 / 1000);
  const rows = Array.from({ length }, (_, id) => ({ id, text: `${id}`.padEnd(1000, "x") }));
  let files: string[] | undefined;
  const sorted = await from(rows)
    .orderBy("-id")
    .map((row) => {
      files ??= readdirSync(dir, { recursive: true, encoding: "utf8" });
      return row;
    })
    .toArray({ memoryBytes: memoryBytesMin });
  expect(sorted).toEqual(rows.toReversed());
  expect(files!.join()).toMatch(/segment/);
  expect(readdirSync(dir)).toEqual([]);
});
