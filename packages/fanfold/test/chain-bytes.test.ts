/** Bytes give the rows that a file of them gives, wherever they are cut. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { exportedChains } from "@fanfold/planner";
import {
  arrow,
  count,
  csv,
  from,
  guess,
  jsonLines,
  parquet,
  type Reader,
  type Rows,
  textLines,
} from "fanfold";
import * as fc from "fast-check";
import { afterAll, afterEach, expect, it, vi } from "vitest";

const dir = mkdtempSync(join(tmpdir(), "chain-bytes-"));
afterAll(() => rmSync(dir, { recursive: true }));
afterEach(() => void vi.useRealTimers());

async function* cut(bytes: Buffer, sizes: readonly number[]): AsyncGenerator<Buffer> {
  for (let [at, n] = [0, 0]; at < bytes.length; at += sizes[n++ % sizes.length]!) {
    yield bytes.subarray(at, at + sizes[n % sizes.length]!);
    for (let turn = 0; turn < n % 3; turn++) await setImmediate();
  }
}

async function outcomeOf(chain: Rows<unknown>) {
  const lines: unknown[] = [];
  const rows = await chain.toArray({
    skipBadRecords: 99,
    onSkipped: ({ line }) => lines.push(line),
    onWarning: () => undefined,
  });
  return { rows, lines };
}

const fields = { id: "int32", note: "string" } as const;
const rows = Array.from({ length: 1_500 }, (_, id) => ({ id, note: `é😀,\n${"x".repeat(id % 150)}` }));
const table = `id,note\n${rows.map(({ id, note }) => `${id % 400 === 399 ? "bad" : id},"${note}"\n`).join("")}`;
const json = rows.map((row) => (row.id % 400 === 399 ? "{bad" : JSON.stringify(row))).join("\n");

it.each<[string, Buffer, unknown]>([
  ["CSV", Buffer.from(table), csv({ fields })],
  ["CSV with CR", Buffer.from(table.replaceAll("\n", "\r")), csv({ fields })],
  ["UTF-16", Buffer.from(`\ufeff${table.replaceAll("\n", "\r\n")}`, "utf16le"), csv({ fields })],
  [
    "padded gzip members",
    Buffer.concat([gzipSync(`${json}\n`), gzipSync(json), Buffer.alloc(9)]),
    jsonLines(),
  ],
  ["a JSON document", Buffer.from(JSON.stringify(rows, null, 1)), jsonLines({ fields })],
  ["lines", Buffer.from(table), textLines()],
  ["guessed CSV", gzipSync(table), guess()],
  ["a guessed document", Buffer.from(JSON.stringify(rows)), guess()],
])("reads %s as from a file", async (name, bytes, given) => {
  const reader = given as Reader<unknown>;
  writeFileSync(join(dir, name), bytes);
  const expected = await outcomeOf(from(join(dir, name), reader));
  // The sample must not depend on the speed of this machine.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 900 })), async (sizes) => {
      expect(await outcomeOf(from(cut(bytes, [1, ...sizes, 999]), reader))).toEqual(expected);
    }),
    { numRuns: 3 },
  );
});

it.each([parquet(), arrow(), csv({ compression: "zstd" }), jsonLines({ compression: "gzip" })])(
  "reads back what it writes, but not a part: $writer.kind",
  async (format) => {
    const out = new PassThrough();
    const [bytes, saved] = await Promise.all([buffer(out), from(rows).save(out, format)]);
    expect(saved.rows).toBe(rows.length);
    expect(await from(new Blob([new Uint8Array(bytes)]), guess()).toArray()).toEqual(rows);
    expect(await from(bytes, format as Reader<unknown>).toArray()).toHaveLength(rows.length);
    await expect(outcomeOf(from(bytes.subarray(0, -20), format as Reader<unknown>))).rejects.toMatchObject({
      code: "INPUT_CORRUPT",
    });
  },
);

it("names a line far beyond the bytes that it keeps", async () => {
  const bytes = Buffer.from(`id,note\n${`1,"a\n${"b".repeat(500)}"\n`.repeat(40_000)}many,c\n`);
  await expect(from(bytes, guess()).toArray()).rejects.toThrow("line 80002 of the input");
});

it("serves a run that needs its rows twice", async () => {
  const numbers = from(cut(Buffer.from("4\n6\n"), [1]), jsonLines<number>());
  expect(await numbers.map((each, { n }) => each / n, { n: numbers.total("n", count()) }).toArray()).toEqual([
    2, 3,
  ]);
});

it("gives the rows of a slow table as they come", async () => {
  const input = new PassThrough();
  const found = from(input, csv({ fields })).iterate();
  input.write('id;note\n1;a\n2;"b\n');
  expect((await found.next()).value).toEqual({ id: 1, note: "a" });
  input.write('c"\n3;cu');
  expect((await found.next()).value).toEqual({ id: 2, note: "b\nc" });
  input.destroy();
  await expect(found.next()).rejects.toMatchObject({ code: "INPUT_UNREADABLE" });
});

it("is refused in a job", () => {
  expect(() => exportedChains(from("-"), {})).toThrow("In a job, from() cannot take a stream");
});
