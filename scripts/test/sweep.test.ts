import { afterAll, expect, test } from "vitest";
import { seeds, testSeed } from "../../test/sweeps.js";
import { Sweep } from "../sweep/sweep.js";

const sweep = new Sweep();
afterAll(() => sweep.close());

test("simple questions have the answers of plain loops, on every fast path", {
  timeout: 600_000,
}, async () => {
  for (const seed of seeds({ sample: 3, full: 30 })) await sweep.generated(seed);
  for (const extension of ["jsonl", "csv"]) await sweep.besideUnread(extension, testSeed);
  for (let round = 0; round < 100; round++)
    for (const path of sweep.coverage.neverRan) await sweep.aimAt(path, testSeed + 100 + round);
  expect(sweep.failures).toEqual([]);
  expect(sweep.coverage.neverRan).toEqual([]);
});
