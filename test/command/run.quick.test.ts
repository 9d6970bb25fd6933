import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { fanfold, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";

interface Manifest {
  readonly files: readonly { readonly name: string; readonly bytes: number; readonly sha256: string }[];
}

describe("fanfold run", () => {
  it("writes part files and a manifest that describes them byte for byte", async () => {
    const dir = tempFolder();
    const [wordCount, input, out] = [join(jobs, "word-count.ts"), join(dir, "input.txt"), join(dir, "out")];
    writeFileSync(input, "a b a\nc a b\n");
    const { exitCode } = await fanfold(["run", wordCount, input, "--out", out, "--reducers", "3"]);
    expect(exitCode).toBe(0);
    expect(outputLines(out).sort()).toEqual(["a\t3", "b\t2", "c\t1"]);
    const manifest = JSON.parse(readFileSync(join(out, "_SUCCESS"), "utf8")) as Manifest;
    expect(manifest.files.map((file) => file.name)).toEqual([
      "part-00000.tsv",
      "part-00001.tsv",
      "part-00002.tsv",
    ]);
    for (const file of manifest.files) {
      const bytes = readFileSync(join(out, file.name));
      expect(bytes.length).toBe(file.bytes);
      expect(createHash("sha256").update(bytes).digest("hex")).toBe(file.sha256);
    }
    expect(readdirSync(dir).sort()).toEqual(["input.txt", "out"]);
  });
});
