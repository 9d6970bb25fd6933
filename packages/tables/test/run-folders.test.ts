import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { RunFolder } from "../src/output/disk/run-folders.js";

function ownTmpdir(): string {
  const dir = mkdtempSync(join(tmpdir(), "run-folders-"));
  vi.stubEnv("TMPDIR", dir);
  onTestFinished(() => {
    vi.restoreAllMocks().unstubAllEnvs();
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

it("is private, and can be removed at once with its files, but without those of other runs", () => {
  const dir = ownTmpdir();
  const [first, second] = [new RunFolder(), new RunFolder()];
  for (const folder of [first, second]) folder.make();
  expect(statSync(first.path).mode & 0o777).toBe(0o700);
  expect(readdirSync(dir)).toEqual([`fanfold-run-of-${process.geteuid!()}`]);
  writeFileSync(join(first.path, "rows"), "1");
  first.removeNow();
  expect([existsSync(first.path), existsSync(second.path)]).toEqual([false, true]);
  second.removeNow();
  expect(readdirSync(dir)).toEqual([]);
});

it("keeps out of a parent that others may write to, or that another user owns", () => {
  const dir = ownTmpdir();
  const parent = dirname(new RunFolder().path);
  mkdirSync(parent);
  chmodSync(parent, 0o720);
  expect(dirname(new RunFolder().path)).toBe(dir);
  const other = process.geteuid!() + 1;
  vi.spyOn(process as { geteuid(): number }, "geteuid").mockReturnValue(other);
  mkdirSync(join(dir, `fanfold-run-of-${other}`), { mode: 0o700 });
  expect(dirname(new RunFolder().path)).toBe(dir);
});

it("looks for the folders of dead processes at most every ten seconds", async () => {
  const dir = ownTmpdir();
  const { path } = new RunFolder();
  const dead = join(dirname(path), `${basename(path).split("-")[0]}-${spawnSync("true").pid}-a`);
  for (const [nowMs, left] of [
    [0, 0],
    [9_999, 1],
    [10_000, 0],
  ] as const) {
    vi.spyOn(performance, "now").mockReturnValue(nowMs);
    mkdirSync(dead, { recursive: true, mode: 0o700 });
    await new RunFolder().remove();
    expect(readdirSync(dir), `after ${nowMs} ms`).toHaveLength(left);
  }
});
