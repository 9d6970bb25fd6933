import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { RunFolder } from "../src/output/disk/run-folders.js";

function ownTmpdir(): string {
  const dir = mkdtempSync(join(tmpdir(), "run-folders-"));
  vi.stubEnv("TMPDIR", dir);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(dir, { recursive: true });
  });
  return dir;
}

it("removes the folders of dead processes, but not those of live ones or of other containers", async () => {
  const dir = ownTmpdir();
  const first = new RunFolder();
  expect(readdirSync(dir)).toEqual([]);
  first.make();
  expect(readdirSync(first.path)).toEqual([]);
  await first.remove();
  expect(readdirSync(dir)).toEqual([]);
  const [parent, [machine], dead] = [
    dirname(first.path),
    basename(first.path).split("-"),
    spawnSync("true").pid,
  ];
  const kept = [`${machine}-${process.pid}-a`, `${machine}-${process.ppid}-a`, `${"0".repeat(16)}-${dead}-a`];
  for (const name of [...kept, `${machine}-${dead}-a`]) {
    mkdirSync(join(parent, name), { recursive: true, mode: 0o700 });
    writeFileSync(join(parent, name, "rows"), "1");
    utimesSync(join(parent, name), 0, 0);
  }
  await new RunFolder().remove();
  expect(readdirSync(parent).sort()).toEqual(kept.sort());
});

it("keeps out of a parent that is a link", async () => {
  const dir = ownTmpdir();
  const first = new RunFolder();
  await first.remove();
  mkdirSync(join(dir, "elsewhere"));
  symlinkSync(join(dir, "elsewhere"), dirname(first.path));
  const second = new RunFolder();
  second.make();
  expect(dirname(second.path)).toBe(dir);
  // This one chose its path before the link appeared.
  expect(() => first.make()).toThrow(/other users may write there/);
  await first.remove();
  expect(readdirSync(join(dir, "elsewhere"))).toEqual([]);
});
