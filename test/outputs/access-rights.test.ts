/** The copies of rows beside an output are no more open than the output, and a replaced output keeps its rights. */
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from, jsonLines, saveAll } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

let umask = 0;
beforeAll(() => {
  umask = process.umask(0o022);
});
afterAll(() => void process.umask(umask));

const modeOf = (path: string) => statSync(path).mode & 0o7777;
const otherGroup =
  process.getuid?.() === 0 ? 4242 : process.getgroups?.().find((gid) => gid !== process.getgid?.());
const cached = () => from([1]).mapAsync("ask", async (n) => ({ n }), { cache: { version: "1" } });
const foldersIn = (dir: string, start: string) =>
  readdirSync(dir).flatMap((name) => (name.startsWith(start) ? join(dir, name) : []));

it.each([0o700, 0o750, 0o755])("the staging and the cache follow an output of mode %d", async (mode) => {
  const dir = tempFolder();
  mkdirSync(join(dir, "out"), { mode });
  let staging: number[] = [];
  await cached()
    .map((row) => {
      staging = foldersIn(dir, ".out.fanfold-").map(modeOf);
      return row;
    })
    .save(join(dir, "out"), jsonLines());
  expect([
    staging,
    foldersIn(join(dir, ".fanfold-cache"), "ask").map(modeOf),
    modeOf(join(dir, "out")),
  ]).toEqual([[mode], [mode], mode]);
});

it("the cache of a job is closed at the run after its output was closed", async () => {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "in.jsonl"), '{"n":1}\n');
  writeFileSync(
    join(cwd, "job.mjs"),
    'import { from } from "fanfold";\nexport default from("in.jsonl").mapAsync("ask", async (row) => row, { cache: { version: "1" } });',
  );
  const modesAfterRun = async () => {
    const { exitCode, stderr } = await fanfold(
      ["run", "job.mjs", "--out", "out", "--incremental", "--workers", "1"],
      { cwd },
    );
    expect(exitCode, stderr).toBe(0);
    return [
      ...foldersIn(join(cwd, ".fanfold-cache"), "ask"),
      ...foldersIn(join(cwd, ".fanfold-cache", "tasks"), ""),
    ].map(modeOf);
  };
  expect(await modesAfterRun()).toEqual([0o755, 0o755]);
  chmodSync(join(cwd, "out", "result"), 0o700);
  writeFileSync(join(cwd, "in.jsonl"), '{"n":2}\n');
  expect(await modesAfterRun()).toEqual([0o700, 0o700]);
});

it("a cache without an output is private, unless the user has made its folder", async () => {
  const [made, shared] = [join(tempFolder(), "cache"), tempFolder()];
  chmodSync(shared, 0o755);
  for (const cacheDir of [made, shared]) await cached().toArray({ cacheDir });
  expect([made, shared, ...foldersIn(shared, "ask")].map(modeOf)).toEqual([0o700, 0o755, 0o755]);
});

it.skipIf(otherGroup === undefined)(
  "force keeps the mode and group of a folder, of its outputs and of a file",
  async () => {
    const [out, file] = [join(tempFolder(), "out"), join(tempFolder(), "rows.csv")];
    const save = async () => {
      await saveAll(out, { pay: from([{ n: 1 }]), staff: from([{ n: 2 }]) }, { force: true });
      await from([{ n: 3 }]).save(file, { force: true });
    };
    await save();
    const modes = new Map([
      [out, 0o2755],
      [join(out, "pay"), 0o750],
      [file, 0o640],
    ]);
    for (const [path, mode] of modes) {
      chownSync(path, -1, otherGroup!);
      chmodSync(path, mode);
    }
    await save();
    expect([...modes.keys()].map((path) => [modeOf(path), statSync(path).gid])).toEqual(
      [...modes.values()].map((mode) => [mode, otherGroup]),
    );
    expect(foldersIn(join(out, "staff"), "part").map((path) => statSync(path).gid)).toEqual([otherGroup]);
  },
);
