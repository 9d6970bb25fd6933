import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { JobFolders } from "../src/job-folders.js";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-folders-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const attemptOf = (stage: number, task: number) => ({ jobId: "j1", stage, task, attempt: 1, epoch: 1 });
const entries = () => readdirSync(dir);

it("stops offering a dropped stage at once, and frees its disk space afterwards", async () => {
  const folders = new JobFolders(dir);
  for (const attempt of [attemptOf(0, 0), attemptOf(0, 1), attemptOf(1, 0)])
    writeFileSync(join(await folders.createWorkDir(attempt), "segment"), "bytes");
  await folders.removeStage("j1", 0, new Set());
  expect(folders.held().heldOutputs).toEqual([attemptOf(1, 0)]);
  expect(new JobFolders(dir).held()).toEqual(folders.held());
  await expect.poll(entries, { timeout: 60_000 }).toEqual(["jobs"]);
});

it("finishes a removal that a killed worker has left", async () => {
  mkdirSync(join(dir, "discarded-j1-0-0-1-1/spills"), { recursive: true });
  new JobFolders(dir);
  await expect.poll(entries, { timeout: 60_000 }).toEqual(["jobs"]);
});

it("removes a link in place of a work folder, and not its target", async () => {
  const folders = new JobFolders(dir);
  const work = await folders.createWorkDir(attemptOf(0, 0));
  rmSync(work, { recursive: true });
  mkdirSync(join(dir, "other/kept"), { recursive: true });
  symlinkSync(join(dir, "other"), work);
  await folders.removeJob("j1");
  await expect.poll(entries, { timeout: 60_000 }).toEqual(["jobs", "other"]);
  expect(existsSync(join(dir, "other/kept"))).toBe(true);
});
