import { csv } from "@fanfold/job";
import { parse } from "csv-parse/sync";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fileOf, type ReadRecord, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const { reader } = csv();

async function rowsOf(text: string, spec = reader, blockBytes = 1024): Promise<unknown[]> {
  const path = fileOf(folder, "rows.csv", text);
  return (await recordsOf(spec, [rangeOf(path)], { blockBytes })).map((found) => found.record);
}

describe("reading CSV", () => {
  test("rows become objects by the header's names; quoted fields hold delimiters, quotes and newlines", async () => {
    const text = 'name,note\nann,plain\r\n"bo,b","say ""hi""\r\nthere"\n\n"",""\n,\n"é😀","x"';
    expect(await rowsOf(text)).toEqual([
      { name: "ann", note: "plain" },
      { name: "bo,b", note: 'say "hi"\r\nthere' },
      { name: "", note: "" },
      { name: "é😀", note: "x" },
    ]);
  });

  test("blanks around cells are left out where each comma has one behind it, but not those in quotes", async () => {
    expect(await rowsOf('no, river , note\r\n7 , Elbe, " a "\r\n8, Elbe , b \r\n')).toEqual([
      { no: "7", river: "Elbe", note: " a " },
      { no: "8", river: "Elbe", note: "b" },
    ]);
    expect(await rowsOf("no,river\n7 ,Elbe \n")).toEqual([{ no: "7 ", river: "Elbe " }]);
  });

  test("offsets are those of the rows' first bytes", async () => {
    const text = '\uFEFFa,b\n"é\n\n","2"\n\n3,4\n';
    const path = fileOf(folder, "offsets.csv", text);
    for (const blockBytes of [1, 5, 9, 100]) {
      const found = await recordsOf(reader, [rangeOf(path)], { blockBytes });
      expect(found.map((row) => row.offset)).toEqual([7, 19]);
    }
  });

  test("given names read every row as data, missing fields may be empty, a quote inside a field is data", async () => {
    const named = csv({ header: ["x", "y"], delimiter: ";", fill: true }).reader;
    expect(await rowsOf('1;2\n3\n5" pipe;a"b"\n', named)).toEqual([
      { x: "1", y: "2" },
      { x: "3", y: "" },
      { x: '5" pipe', y: 'a"b"' },
    ]);
  });

  test("a file of only a header, or of nothing, has no rows", async () => {
    expect(await rowsOf("a,b\n")).toEqual([]);
    expect(await rowsOf("a,b")).toEqual([]);
    expect(await rowsOf("\n")).toEqual([]);
  });

  test("a header named __proto__ stays data", async () => {
    const [row] = (await rowsOf("__proto__,constructor\n1,2\n")) as Record<string, string>[];
    expect(Object.entries(row!)).toEqual([
      ["__proto__", "1"],
      ["constructor", "2"],
    ]);
  });

  test("each file has a header of its own", async () => {
    const ranges = [fileOf(folder, "1.csv", "a\n1\n"), fileOf(folder, "2.csv", "b\n2\n")].map((path) =>
      rangeOf(path),
    );
    expect((await recordsOf(reader, ranges)).map((found) => found.record)).toEqual([{ a: "1" }, { b: "2" }]);
  });

  test.each([
    ["a,b\n1,2\n1,2,3\n", 8, "3 fields for 2 columns"],
    ['a,b\n1,"2\n3,4\n', 4, "never closed"],
    ['a,b\n1,"2"x\n', 4, "after a closing quote"],
    ["a,b\n1,2\n1\n", 8, "1 field for 2 columns; if the missing ones are empty, use csv({ fill: true })"],
    ["a,b\n1,2\n# end\n", 8, 'use csv({ comment: "#" })'],
    ["a,b\r1,2\n3,4\n", 0, "lines end in \\r alone"],
    ['a,b\n1,"2"\r3,4\n', 4, "after a closing quote; lines seem to end in \\r alone"],
  ])("%j is refused as malformed at byte %i", async (text, offset, reason) => {
    for (const blockBytes of [1, 6, 1000]) {
      await expect(rowsOf(text, csv({ fill: false }).reader, blockBytes)).rejects.toMatchObject({
        code: "RECORD_MALFORMED",
        details: { offset },
        message: expect.stringContaining(reason),
      });
    }
  });

  test("an unclosed quote is refused once the limit is reached, without holding the file", async () => {
    const path = fileOf(folder, "unclosed.csv", `a\n1\n"${"x\n".repeat(1000)}`);
    const reading = recordsOf(reader, [rangeOf(path)], { blockBytes: 64, recordBytesMax: 500 });
    await expect(reading).rejects.toMatchObject({ code: "RECORD_TOO_LARGE", details: { offset: 4 } });
  });

  test("a delimiter that could not be told from quotes or line ends is refused", async () => {
    for (const delimiter of ['"', "\n", "ab"]) {
      const path = fileOf(folder, "delimiter.csv", "a\n");
      const reading = recordsOf(csv({ delimiter }).reader, [rangeOf(path)]);
      await expect(reading, JSON.stringify(delimiter)).rejects.toMatchObject({ code: "JOB_INVALID" });
    }
  });

  test("gives what csv-parse gives, for any rows and block size", async () => {
    const field = fc.oneof(
      fc.constantFrom("", "a", 'q"q', "x,y", "l\nm", "r\r\ns", " pad ", "é😀", '"'),
      fc.string(),
    );
    const quoted = field.map((text) => `"${text.replaceAll('"', '""')}"`);
    const plain = fc.stringMatching(/^[a-z é]{0,8}$/);
    const row = fc.tuple(fc.oneof(quoted, plain), fc.oneof(quoted, plain), fc.oneof(quoted, plain));
    const rows = fc.array(fc.tuple(row, fc.constantFrom("\n", "\r\n")), { maxLength: 12 });
    await fc.assert(
      fc.property(rows, fc.integer({ min: 1, max: 60 }), async (drawn, blockBytes) => {
        // Delimiters alone are an empty row of a spreadsheet.
        const found = drawn.filter(([cells]) => cells.some((cell) => cell.trim() !== ""));
        const text = `a,b,c\n${found.map(([cells, end]) => cells.join(",") + end).join("")}`.toWellFormed();
        const expected = parse(text, { columns: true, record_delimiter: ["\r\n", "\n"] }) as unknown[];
        expect(await rowsOf(text, reader, blockBytes)).toEqual(expected);
      }),
      { numRuns: 200 },
    );
  });
});

describe("reading CSV whose rows are lines", () => {
  const lines = csv({ multiline: false }).reader;

  async function readInParts(
    text: string,
    cuts: readonly number[],
    blockBytes: number,
  ): Promise<ReadRecord[]> {
    const path = fileOf(folder, "parts.csv", text);
    const starts = [...new Set([0, ...cuts.map((cut) => cut % Buffer.byteLength(text))])];
    starts.sort((a, b) => a - b);
    const parts = starts.map((start, index) => rangeOf(path, start, starts[index + 1]));
    const found = await Promise.all(parts.map((part) => recordsOf(lines, [part], { blockBytes })));
    return found.flat();
  }

  test("a file in parts gives the rows and offsets of the whole file, wherever it is cut", async () => {
    const cell = fc.constantFrom("", "a", "é😀", '"x,y"', '"say ""hi"" "', '""', "7");
    const line = fc.oneof(
      fc.tuple(cell, cell).map((cells) => cells.join(",")),
      fc.constant(""),
    );
    const end = fc.constantFrom("\n", "\r\n");
    const before = fc.constantFrom("", "\n", "\uFEFF", "\uFEFF\r\n\n");
    const found = fc.array(fc.tuple(line, end), { maxLength: 12 });
    const cuts = fc.array(fc.nat(), { maxLength: 4 });
    await fc.assert(
      fc.property(before, found, cuts, fc.integer({ min: 1, max: 40 }), async (start, rows, at, bytes) => {
        const text = `${start}"a",b\n${rows.flat().join("")}`;
        const whole = await recordsOf(reader, [rangeOf(fileOf(folder, "whole.csv", text))]);
        expect(await readInParts(text, at, bytes)).toEqual(whole);
      }),
      { numRuns: 300 },
    );
  });

  test("a line break in a field is refused, wherever the file is cut", async () => {
    const text = 'a,b\n1,2\n3,"x\ny"\n5,6\n';
    for (let cut = 1; cut < text.length; cut += 1) {
      for (const blockBytes of [1, 9, 1000]) {
        await expect(readInParts(text, [cut], blockBytes)).rejects.toMatchObject({
          code: "RECORD_MALFORMED",
          // The task that reads the second half of the row may be the first to say so.
          details: { offset: expect.toSatisfy((offset) => offset === 8 || offset === 13) },
        });
      }
    }
  });

  test("a line break in a field is refused among declared fields, too", async () => {
    const fields = { k: "string", n: "int32" } as const;
    const declared = csv({ multiline: false, header: ["k", "n"], fields }).reader;
    await expect(rowsOf('"a,1\nb",2\nc,3\n', declared)).rejects.toMatchObject({
      code: "RECORD_MALFORMED",
      details: { offset: 0 },
    });
  });
});
