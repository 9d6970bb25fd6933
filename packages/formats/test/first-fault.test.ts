import { csv, FanfoldError, jsonLines, type ReaderSpec, splitFields } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createRecordSource } from "../../tables/src/index.js";
import { fileOf, rangeOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
/** In Latin-1, so that ÿ is a byte that is not UTF-8. */
const bytesOf = (text: string): Buffer => Buffer.from(text, "latin1");

/** The records before the first fault, and the fault. */
async function read(reader: ReaderSpec, content: Buffer, blockBytes: number): Promise<unknown[]> {
  const found: unknown[] = [];
  const ranges = [rangeOf(fileOf(folder, "input", content))];
  try {
    for await (const { records } of createRecordSource(reader, { blockBytes }).batches({ ranges }))
      found.push(...records);
  } catch (error) {
    if (!(error instanceof FanfoldError)) throw error;
    found.push(`${error.code} ${error.details["offset"]}`);
  }
  return found;
}

describe.each([1, 8, 4096])("of a file with two faults the first is told (blocks of %i)", (blockBytes) => {
  test.each([
    ["a line that is no JSON", jsonLines(), "1\nno\n\xff\n", "RECORD_MALFORMED 2"],
    ["a line with too few fields", splitFields({ fields: [1] }), "a\tb\nc\n\xff\n", "RECORD_MALFORMED 4"],
    ["a row with too few cells", csv({ fill: false }), "a,b\n1,2\n3\n\xff,4\n", "RECORD_MALFORMED 8"],
  ])("%s before bytes that are not UTF-8", async (_, { reader }, text, expected) => {
    expect((await read(reader, bytesOf(text), blockBytes)).at(-1)).toBe(expected);
  });

  test("bytes that are not UTF-8 before a line that is no JSON, behind all records before them", async () => {
    const found = await read(jsonLines().reader, bytesOf('1\n"\xc3\xbc"\n\xff\nno\n'), blockBytes);
    expect(found).toEqual([1, "ü", "INPUT_ENCODING 7"]);
  });

  test("bytes that are not UTF-8 in a row of several lines", async () => {
    const found = await read(csv().reader, bytesOf('a,b\n1,2\n3,"\n\xff"\n5\n'), blockBytes);
    expect(found).toEqual([{ a: "1", b: "2" }, "INPUT_ENCODING 12"]);
  });
});

test.each([16, 40, 4096])(
  "rows of several lines are whole where U+FFFD stands for a byte (blocks of %i)",
  async (blockBytes) => {
    const row = (id: number, odd = ""): string => `"\xc3\xbc${id}\xc3\xbc","${odd}\nx"\n`;
    const content = bytesOf(`a,b\n${row(0)}${row(1, "\xff")}${row(2)}${row(3)}`);
    const found = await read(csv({ invalid: "replace" }).reader, content, blockBytes);
    const rows = ["\nx", "\uFFFD\nx", "\nx", "\nx"].map((b, id) => ({ a: `ü${id}ü`, b }));
    expect(found).toEqual(rows);
  },
);
