/** What differs on Windows, macOS and other versions of Node. No test runs on those, so stand-ins give their answers. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { commandLineOf } from "../../packages/cli/src/local-cluster/command-line-of.js";
import { folderName, folderValues } from "../../packages/formats/src/folders/folder-names.js";
import { runOnEngine, spark } from "../../packages/runners/src/index.js";
import { rssOf } from "../../packages/worker/src/pool/host-load.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";

const { platform } = process;
const pretend = (value: string) => Object.defineProperty(process, "platform", { value });
afterEach(() => void pretend(platform));

function preloading(code: string) {
  const path = join(tempFolder(), "stand-in.cjs");
  writeFileSync(path, code);
  return { env: { NODE_OPTIONS: `--require ${path}` } };
}

describe("on Windows", () => {
  it("an output is published and replaced, although folders cannot be synced or renamed over others", async () => {
    const windows = preloading(`const fs = require("node:fs");
const refusal = () => Object.assign(new Error("EPERM"), { code: "EPERM" });
const isFolder = (path) => fs.statSync(path, { throwIfNoEntry: false })?.isDirectory();
const [open, rename] = [fs.promises.open, fs.renameSync];
fs.promises.open = async (path, ...rest) => Object.assign(await open(path, ...rest), isFolder(path) && { sync: () => Promise.reject(refusal()) });
fs.renameSync = (from, to) => { if (isFolder(to)) throw refusal(); rename(from, to); };
require("node:module").syncBuiltinESMExports();`);
    const [input, out] = [join(tempFolder(), "in.txt"), tempFolder()];
    for (const options of [[], ["--force"], ["--mode", "append"]]) {
      writeFileSync(input, "a\n");
      const args = [
        "run",
        join(jobs, "word-count.ts"),
        input,
        "--out",
        out,
        "--reducers",
        "1",
        "--quiet",
        ...options,
      ];
      expect(await fanfold(args, windows)).toMatchObject({ exitCode: 0, stderr: "" });
    }
    expect(JSON.parse(readFileSync(join(out, "_SUCCESS"), "utf8")).totals.records).toBe(2);
  });

  it("the names of folders are found between backslashes, and have no character that it refuses", () => {
    pretend("win32");
    const name = folderName("shop", "<A|B> Ltd.");
    expect(name).toBe("shop=%3CA%7CB%3E Ltd%2E");
    expect([...folderValues(`C:\\lake\\day=1\\${name}\\part.csv`)]).toEqual([
      ["day", "1"],
      ["shop", "<A|B> Ltd."],
    ]);
  });

  it("another engine is refused before any work", async () => {
    pretend("win32");
    await expect(runOnEngine("job.ts", spark({ args: [] }), { out: "out" })).rejects.toThrow(
      "run fanfold in WSL",
    );
  });
});

const hasPs = spawnSync("ps").error === undefined;
if (!hasPs) notTested("processes without /proc, as ps is not installed");

describe.skipIf(!hasPs)("on macOS, which has no /proc", () => {
  it("ps tells what a process is, and how much memory it holds", async () => {
    const words = commandLineOf(process.pid)!.trim();
    pretend("darwin");
    expect(commandLineOf(process.pid)!.trim()).toBe(words);
    await expect
      .poll(() => rssOf(process.pid), { timeout: 60_000 })
      .toBeGreaterThan(process.memoryUsage.rss() / 2);
  });
});

it.each([
  ["20.18.3", 2, /^error USAGE: fanfold needs Node 26 .*\n$/],
  ["25.9.0", 2, /^error/],
  ["26.0.0", 0, /^$/],
])("under Node %s the command ends with %i", async (version, exitCode, stderr) => {
  const node = preloading(`Object.defineProperty(process.versions, "node", { value: "${version}" });`);
  expect(await fanfold(["--version"], node)).toMatchObject({
    exitCode,
    stderr: expect.stringMatching(stderr),
  });
});
