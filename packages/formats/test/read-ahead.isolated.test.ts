import { createHash } from "node:crypto";
import type { InputRange } from "@fanfold/job";
import { type ByteSpan, inStoreRun, openFile } from "@fanfold/stores";
import { afterAll, expect, test, vi } from "vitest";
import { SimulatedS3 } from "../../../scripts/s3/simulated-s3.js";
import { readAhead } from "../src/read-ahead.js";

const s3 = await SimulatedS3.start();
afterAll(() => s3.close());

const content = Buffer.alloc(1_000_000);
const footer: ByteSpan = { start: 999_000, end: 1_000_000 };
const columns: ByteSpan[] = [0, 400_000].map((start) => ({ start, end: start + 1_000 }));
const ranges: InputRange[] = [0, 1, 2].map((n) => ({
  path: `s3://lake/${n}.parquet`,
  start: 0,
  end: content.length,
  fileBytes: content.length,
  modifiedMs: 0,
  version: `"${createHash("md5").update(content).digest("hex")}"`,
}));

/** Returns for the footer and each column whether it can be read without a request. */
async function held(range: InputRange): Promise<boolean[]> {
  const file = await openFile(range);
  // A reader that chooses its spans adds nothing to the run's cache.
  file.willRead?.([]);
  const found: boolean[] = [];
  for (const { start } of [footer, ...columns]) {
    file.seek(start);
    const read = file.read(Buffer.alloc(8), 0, 8);
    found.push(typeof read === "number");
    await read;
  }
  await file.close();
  return found;
}

test.each(["next", "return"] as const)("the footer and all columns of a file are held until %s()", (end) => {
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  for (const { path } of ranges) s3.put(path.slice("s3://".length), content);
  return inStoreRun(async () => {
    const files = readAhead(ranges, { first: () => [footer], rest: async () => columns });
    await files.next();
    await files.next();
    await expect.poll(() => held(ranges[1]!), { timeout: 30_000 }).toEqual([true, true, true]);
    await files[end](undefined);
    expect(await held(ranges[1]!)).toEqual([false, false, false]);
    await files.return(undefined);
  });
});
