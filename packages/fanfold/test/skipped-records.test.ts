import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ChainOptions, count, csv, from, parquet, type Rows } from "fanfold";
import { afterAll, expect, it, vi } from "vitest";

const dir = mkdtempSync(join(tmpdir(), "fanfold-skipped-"));
afterAll(() => rmSync(dir, { recursive: true }));
const path = join(dir, "boats.csv");
writeFileSync(path, 'isle,boats\n"A\nls",1\nFur,2\nMors,3,4\nAnholt,5\n');
const boats = from(path, csv({ fields: { isle: "string", boats: "number" } }));
const cause = new Error("two");
function notTwo(n: number): number {
  if (n === 2) throw cause;
  return n;
}

async function run<T>(rows: Rows<T>, options: ChainOptions = {}) {
  const [skipped, warnings] = [[] as unknown[], [] as string[]];
  const result = await rows
    .toArray({
      skipBadRecords: 9,
      onSkipped: (each) => skipped.push(each),
      onWarning: (text) => warnings.push(text),
      ...options,
    })
    .catch((error: unknown) => error);
  return { result, skipped, warning: warnings.join() };
}

it("reports the records of readers and functions in the order of their lines", async () => {
  expect(await run(boats.map((row) => notTwo(row.boats)))).toMatchObject({
    result: [1, 5],
    skipped: [
      { path, line: 4, row: { boats: 2 }, error: { cause } },
      { path, line: 5, error: { code: "RECORD_MALFORMED" } },
    ],
    warning: expect.stringContaining("line 4 of"),
  });
});

it("reports a record once if two stages read it", async () => {
  const { skipped } = await run(boats.map((row, { n }) => row.boats / n, { n: boats.total("n", count()) }));
  expect(skipped).toMatchObject([{ line: 5 }]);
});

it("names the row of an array, also beyond the limit", async () => {
  expect(await run(from([7, 8, 2, 2]).map(notTwo), { skipBadRecords: 1 })).toMatchObject({
    result: { code: "SKIP_LIMIT_EXCEEDED", message: expect.stringMatching(/row 3 of.*row 4 of/s) },
    skipped: [{ line: 3, row: 2 }],
  });
});

it("reports stored rows and files", async () => {
  const rows = from([1, 2]);
  expect((await run(rows.sortBy("sort", (n) => n).map(notTwo))).skipped).toMatchObject([
    { row: 2, error: { cause } },
  ]);
  expect((await run(rows.mapAsync("call", notTwo, { retries: 0 }))).skipped).toMatchObject([
    { row: 2, error: { cause } },
  ]);
  expect((await run(rows.pipelined().mapAsync("call", notTwo, { retries: 0 }))).skipped).toMatchObject([
    { row: 2, error: { cause } },
  ]);
  expect((await run(from(path, parquet()), { skipBadFiles: 1 })).skipped).toMatchObject([{ path }]);
});

it.each([() => notTwo(2), async () => notTwo(2)])("fails if onSkipped does", async (onSkipped) => {
  expect((await run(boats, { onSkipped })).result).toMatchObject({ code: "USER_CODE_FAILED", cause });
});

it("warns in every run, also in one that is left early", async () => {
  const emit = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const rows = from(Array.from({ length: 20_000 }, (_, n) => n)).map(notTwo);
  for (let n = 0; n < 2; n++) for await (const row of rows.iterate({ skipBadRecords: 1 })) if (row > 2) break;
  expect(emit).toHaveBeenCalledTimes(2);
  emit.mockRestore();
});

it("gives writeBatches catch and finally, which share one run", async () => {
  const [write, end] = [vi.fn(() => notTwo(2)), vi.fn()];
  const writing = from([1]).writeBatches("write", write, { size: 1, retries: 0 });
  expect(await writing.catch(() => "caught")).toBe("caught");
  await expect(writing.finally(end)).rejects.toThrow("two");
  expect([write.mock.calls.length, end.mock.calls.length]).toEqual([1, 1]);
});
