import { createHash } from "node:crypto";
import type { ManifestFile } from "@fanfold/stores";
import { paced } from "@fanfold/stores";
import { expect, test } from "vitest";
import { shortManifest } from "../src/output/short-manifest.js";

function filesOf(length: number, nameOf: (index: number) => string): ManifestFile[] {
  const file = { bytes: 3, records: 2, sha256: "00", stage: "map", task: 0, attempt: 1 } as const;
  return Array.from({ length }, (_, index) => ({ name: nameOf(index), ...file }));
}

test("a table in over 10,000 folders is reported as one entry, and all other files one by one", async () => {
  const plain = filesOf(10_001, (index) => `part-${index}.tsv`);
  const table = filesOf(10_001, (index) => `sales/day=1/id=${index}/part-00000.csv`);
  expect(await shortManifest(paced([{ files: table.slice(1) }]))).toEqual({ files: table.slice(1) });
  expect(await shortManifest(paced([{ files: table }, { jobId: "j", files: plain }]))).toMatchObject({
    jobId: "j",
    files: [...plain, { name: "sales/day=*/id=*/*.csv", count: 10_001, bytes: 30_003, records: 20_002 }],
  });
});

test("very many files that rows have named share one entry, with the hash of their hashes", async () => {
  const numbered = ["errors-00001.jsonl", "sales/part-00000.csv"];
  const named = ["d=1/a.png", "a/b-00001.png", "apart-1.png", "part-a/b", "a-00001.d/b", "a-1.png"];
  const plain = filesOf(2, (index) => numbered[index]!);
  const many = filesOf(10_001, (index) => named[index] ?? `${index}.png`);
  const sha256 = createHash("sha256").update("00".repeat(10_001)).digest("hex");
  expect(await shortManifest(paced([{ files: [...plain, ...many] }, { replaces: ["old"] }]))).toEqual({
    files: [...plain, { name: "**", count: 10_001, bytes: 30_003, records: 20_002, sha256 }],
  });
});
