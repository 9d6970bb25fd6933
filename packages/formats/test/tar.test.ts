import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { inArchives, type WholeFile, wholeFiles } from "@fanfold/job";
import { wholeFile } from "@fanfold/stores";
import { expect, it, onTestFinished } from "vitest";
import { fileRecords } from "../src/record-source.js";

it.each(["pax", "ustar"])("reads every file that tar has packed as %s", async (format) => {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-tar-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const files = Array.from(
    { length: 60 },
    (_, n) => [`${"d".repeat(1 + 2 * n)}/${n}.txt`, "x".repeat(n * 128)] as const,
  );
  for (const [name, text] of files) {
    mkdirSync(dirname(join(dir, name)));
    writeFileSync(join(dir, name), text);
  }
  execFileSync("tar", ["-cf", "all.tar", `--format=${format}`, ...files.map(([name]) => name)], { cwd: dir });
  const source = fileRecords(inArchives(wholeFiles()).reader);
  const read: WholeFile[] = [];
  for await (const { records } of source.batches({ ranges: [await wholeFile(join(dir, "all.tar"))] }))
    read.push(...(records as WholeFile[]));
  expect(read.map(({ path, text }) => [path.split("!/")[1], text])).toEqual(files);
});
