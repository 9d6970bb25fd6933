import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { isSample } from "../../test/sweeps.js";
import type { KernelResult } from "../speed/kernels/measure-kernels.js";

const root = fileURLToPath(new URL("../../", import.meta.url));

describe("the benchmark of kernels", () => {
  let dir = "";
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-bench-"));
  });
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it.skipIf(isSample)("does the same work with a kernel and without", () => {
    const names = ["countWords", "foldKeys", "placeByRange", "gatherLines"];
    const options = ["--dir", dir, "--size", "256K", "--repeats", "1", "--json"];
    const only = names.flatMap((name) => ["--only", name]);
    const output = execFileSync(
      process.execPath,
      ["bench/dist/speed/main.js", "kernels", ...options, ...only],
      { cwd: root, encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] },
    );
    const results = JSON.parse(output) as KernelResult[];
    expect(results.map(({ name, isSame }) => [name, isSame])).toEqual(names.map((name) => [name, true]));
    for (const { withMs, withoutMs } of results) {
      expect(Math.min(withMs.min, withoutMs.min)).toBeGreaterThan(0);
    }
  });

  it("has a place in the list of kernels for each call of the binary", () => {
    const exported = readFileSync(join(root, "packages/records/assembly/kernel.ts"), "utf8");
    const calls = [...exported.matchAll(/export \{([^}]*)\}/g)].flatMap(([, list = ""]) => list.split(","));
    const text = readFileSync(join(root, "packages/records/kernels.md"), "utf8");
    const missing = calls.map((call) => call.trim()).filter((call) => !text.includes(`\`${call}\``));
    expect(calls.length).toBeGreaterThan(40);
    expect(missing).toEqual([]);
  });
});
