import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemSurroundings } from "@fanfold/transport";
import { expect, it, onTestFinished } from "vitest";
import { DiskWatch } from "../src/daemon/disk-watch.js";

const mebibyte = 1024 * 1024;
const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

it.each([
  [8, undefined],
  [3.5, "the disk of its data folder is full"],
])("counts the files of a data folder against a limit of %f MiB", async (limit, problem) => {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-disk-"));
  mkdirSync(join(dir, "jobs/j1"), { recursive: true });
  writeFileSync(join(dir, "jobs/j1/segment"), randomBytes(3 * mebibyte));
  const watch = new DiskWatch(dir, silent, limit * mebibyte);
  onTestFinished(() => {
    watch.close();
    rmSync(dir, { recursive: true, force: true });
  });
  watch.start(systemSurroundings.clock);
  await expect
    .poll(() => [watch.space.disk?.bytes, watch.problem], { timeout: 60_000 })
    .toEqual([limit * mebibyte, problem]);
  expect((watch.space.disk?.freeBytes ?? 0) / mebibyte).toBeCloseTo(limit - 3, 1);
});
