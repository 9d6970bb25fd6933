import { gzipSync } from "node:zlib";
import {
  FanfoldError,
  fixedRecords,
  jsonLines,
  type ReaderSpec,
  splitFields,
  textLines,
  wholeFiles,
} from "@fanfold/job";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createRecordSource } from "../../tables/src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();

/** What is told of the error that reading a file ends with, or of `error`. */
async function told(reader: ReaderSpec, content: string | Uint8Array, error?: FanfoldError): Promise<string> {
  const path = fileOf(folder, "input", content);
  const ranges = [rangeOf(path, Math.floor(content.length / 2)), rangeOf(path)];
  const failure = error ?? (await recordsOf(reader, [rangeOf(path)]).then(undefined, (thrown) => thrown));
  const named = await createRecordSource(reader).withLine!(failure, { ranges });
  expect(named.code).toBe(failure.code);
  expect(named.details).toMatchObject(failure.details);
  return named.message.replaceAll(path, "FILE");
}

test.each([
  [
    "the line of a text",
    "a\tb\r\n\r\nc\r\n",
    splitFields({ fields: [1] }),
    /^line 3 of FILE \(byte 7\) has 1 field/,
  ],
  [
    "a line of UTF-16",
    Buffer.from("\uFEFFa\tb\nĊ\tb\nc", "utf16le"),
    splitFields({ fields: [1] }),
    /^line 3 of FILE/,
  ],
  ["a line of gzip data", gzipSync('{"a":1}\n{"a":}\n'), jsonLines(), /line 2 of FILE \(byte 8\)/],
  ["an element of an array", '[\n\n{"a":1},\n\n{"a":}\n]', jsonLines(), /line 5 of FILE/],
  ["a line that ends in \\r", "a\tb\rc", splitFields({ fields: [1] }), /^line 2 of FILE/],
  ["a line in a whole file", Buffer.from("a\nb\xff\n", "latin1"), wholeFiles(), /line 2 of FILE/],
])("an error names %s by its number", async (_, content, { reader }, expected) => {
  expect(await told(reader, content)).toMatch(expected);
});

test("an error of the job's code names the line of its record; others stay as they are", async () => {
  const path = fileOf(folder, "input", "");
  const errorAt = (offset: number): FanfoldError =>
    new FanfoldError("USER_CODE_FAILED", `map threw Error: no, at record ${path} byte ${offset}`, {
      details: { path, offset },
    });
  expect(await told(textLines().reader, "ab\ncd\n", errorAt(3))).toBe(
    "map threw Error: no, at line 2 of FILE (byte 3)",
  );
  const before = "map threw Error: no, at record FILE byte";
  expect(await told(textLines().reader, "ab\ncd\n", errorAt(300))).toBe(`${before} 300`);
  expect(await told(fixedRecords({ bytes: 3 }).reader, "ab\ncd\n", errorAt(3))).toBe(`${before} 3`);
});

test("records of several files are told the lines that editors show, in any order", async () => {
  const line = fc.constantFrom("a\tb", "é\tĊ", "", "x".repeat(70_000));
  const file = fc.tuple(
    fc.array(line, { minLength: 1, maxLength: 9 }),
    fc.constantFrom("\n", "\r\n"),
    fc.constantFrom<BufferEncoding>("utf8", "utf16le"),
  );
  const { reader } = textLines();
  const check = async (files: readonly (readonly [string[], string, BufferEncoding])[]): Promise<void> => {
    const ranges = files.map(([lines, end, encoding], index) =>
      rangeOf(fileOf(folder, `file-${index}`, Buffer.from(`\uFEFF${lines.join(end)}${end}`, encoding))),
    );
    const source = createRecordSource(reader);
    const numbers = source.lineNumbers!({ ranges })!;
    for (const range of ranges) {
      const records = await recordsOf(reader, [range]);
      const found: (number | undefined)[] = [];
      for (const { offset } of records) found.push(await numbers.at(range.path, offset));
      expect(found).toEqual(records.map((_, index) => index + 1));
      expect(await numbers.at(range.path, 0)).toBe(1);
    }
    numbers.close();
  };
  await fc.assert(fc.property(fc.array(file, { minLength: 1, maxLength: 3 }), check), { numRuns: 50 });
  expect(createRecordSource(fixedRecords({ bytes: 3 }).reader).lineNumbers!({ ranges: [] })).toBeUndefined();
});
