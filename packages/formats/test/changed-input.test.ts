/** Files that somebody writes to after a job was planned on them. */
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  openSync,
  renameSync,
  truncateSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { gzipSync } from "node:zlib";
import {
  csv,
  fixedRecords,
  type InputRange,
  jsonLines,
  type ReaderSpec,
  textLines,
  wholeFiles,
} from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { fileOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const lines = textLines().reader;
/** Longer than what is looked at on both ends of a file. */
const long = Array.from({ length: 5000 }, (_, i) => `line ${i}\n`).join("");

async function planned(path: string, reader: ReaderSpec = lines, splitBytes?: number): Promise<InputRange[]> {
  const splits = await planSplits({ inputs: [path], reader, splitBytes });
  return splits.flatMap(({ ranges }) => ranges);
}

async function valuesOf(reader: ReaderSpec, ranges: readonly InputRange[]): Promise<unknown[]> {
  return (await recordsOf(reader, ranges)).map(({ record }) => record);
}

describe("a file that has grown since the job was planned", () => {
  test("is read up to where it was, by every task", async () => {
    const path = fileOf(folder, "server.log", long);
    const ranges = await planned(path, lines, 10_000);
    expect(ranges.length).toBeGreaterThan(3);
    appendFileSync(path, "later\n");
    const expected = long.trimEnd().split("\n");
    expect(await valuesOf(lines, ranges)).toEqual(expected);
    appendFileSync(path, long);
    expect(await valuesOf(lines, ranges)).toEqual(expected);
  });

  test("may grow while it is read", async () => {
    const path = fileOf(folder, "growing.log", long);
    const found: unknown[] = [];
    for await (const batch of createRecordSource(lines, { blockBytes: 1000 }).batches({
      ranges: await planned(path),
    })) {
      found.push(...batch.records);
      appendFileSync(path, "later\n");
    }
    expect(found).toEqual(long.trimEnd().split("\n"));
  });

  test.each([
    ["textLines", lines, "one\ntw", "o\n", ["one"]],
    ["jsonLines", jsonLines().reader, '{"a":1}\n{"a"', ":2}\n", [{ a: 1 }]],
    ["csv", csv().reader, 'a\n1\n"2\n', '3"\n', [{ a: "1" }]],
    ["fixedRecords", fixedRecords({ bytes: 2 }).reader, "abc", "d", 1],
  ] as const)("gives %s no record that was half written then", async (_, reader, before, after, expected) => {
    const path = fileOf(folder, "half-written", before);
    const ranges = await planned(path, reader);
    appendFileSync(path, after);
    const found = await valuesOf(reader, ranges);
    expect(typeof expected === "number" ? found.length : found).toEqual(expected);
  });

  test("is whole lines to wholeFiles, and a compressed one is read as far as it was written", async () => {
    const path = fileOf(folder, "notes.txt", "one\ntw");
    const whole = await planned(path, wholeFiles().reader);
    appendFileSync(path, "o\n");
    expect(await valuesOf(wholeFiles().reader, whole)).toEqual([{ path, text: "one\n" }]);
    const [first, second] = [gzipSync("first\n"), gzipSync("second\n")];
    const packed = fileOf(folder, "rotating.gz", Buffer.concat([first, second.subarray(0, 15)]));
    const ranges = await planned(packed);
    appendFileSync(packed, second.subarray(15));
    expect((await valuesOf(lines, ranges))[0]).toBe("first");
    expect(await valuesOf(lines, await planned(packed))).toEqual(["first", "second"]);
  });
});

describe("a file that no longer holds what the job was planned on", () => {
  const overwrite = (path: string, at: number): void => {
    const descriptor = openSync(path, "r+");
    writeSync(descriptor, "X", at);
    closeSync(descriptor);
  };
  const cases: readonly (readonly [what: string, change: (path: string) => void, message: string])[] = [
    ["became shorter", (path) => truncateSync(path, 100), "became shorter, from 48890 to 100 bytes"],
    [
      "was replaced by a longer one",
      (path) => {
        copyFileSync(path, `${path}.new`);
        appendFileSync(`${path}.new`, "more\n");
        renameSync(`${path}.new`, path);
      },
      "it was replaced by another file",
    ],
    [
      "was written anew, and is longer now",
      (path) => writeFileSync(path, `new ${long}`),
      "its content was replaced",
    ],
    [
      "was changed in its midst",
      (path) => {
        overwrite(path, 20_000);
        utimesSync(path, 1, 1);
      },
      "it was modified without growing",
    ],
  ];

  test.each(cases)("fails the job at the first attempt when it %s", async (_, change, message) => {
    const path = fileOf(folder, "changed.log", long);
    const ranges = await planned(path);
    change(path);
    await expect(recordsOf(lines, ranges)).rejects.toMatchObject({
      code: "INPUT_CHANGED",
      details: { path, retry: "never" },
      message: expect.stringContaining(message),
    });
  });

  test("is noticed while it is read", async () => {
    const path = fileOf(folder, "changing.log", long);
    const batches = createRecordSource(lines, { blockBytes: 1000 }).batches({ ranges: await planned(path) });
    await batches[Symbol.asyncIterator]().next();
    truncateSync(path, 5000);
    await expect(
      (async () => {
        for await (const _ of batches);
      })(),
    ).rejects.toMatchObject({ code: "INPUT_CHANGED" });
  });

  test("is the same when only its time is new, if all of it is known", async () => {
    const path = fileOf(folder, "touched.txt", "a\nb\n");
    const ranges = await planned(path);
    utimesSync(path, 1, 1);
    expect(await valuesOf(lines, ranges)).toEqual(["a", "b"]);
  });
});
