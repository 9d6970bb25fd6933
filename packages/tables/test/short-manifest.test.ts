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
