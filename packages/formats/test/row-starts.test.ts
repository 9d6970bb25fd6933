/** Large files of CSV are cut between rows, though fields may hold line breaks. */
import { type CsvOptions, csv, type InputRange } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { fileOf, rangeOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();

/** All rows, and the offsets of what is malformed. */
async function rowsOf(options: CsvOptions, ranges: readonly InputRange[]): Promise<unknown[]> {
  const found: unknown[] = [];
  const source = createRecordSource(csv(options).reader, { skipsMalformed: true, blockBytes: 16 });
  for (const range of ranges) {
    for await (const { records, offsetOf, malformed = [] } of source.batches({ ranges: [range] })) {
      const rows = records.map((record, index) => ({ offset: offsetOf(index), record }));
      const problems = malformed.map(({ details }) => ({ offset: details["offset"] as number }));
      found.push(...[...rows, ...problems].sort((a, b) => a.offset - b.offset));
    }
  }
  return found;
}

async function partsOf(path: string, options: CsvOptions, splitBytes: number): Promise<InputRange[]> {
  const splits = await planSplits({ inputs: [path], reader: csv(options).reader, splitBytes });
  return splits.flatMap(({ ranges }) => ranges);
}

const rows: readonly string[] = [
  "1,2",
  '"two\nlines",x',
  '"a ""quote""\n",\'',
  '"""",","',
  '7 5" nails,"\n\n"',
  "",
  '"spaced" ,"b"',
  "é😀,\r",
];
const malformed: readonly string[] = ['"a"b,c', '"a" "b",c', 'x,"never closed', "one,two,three"];
const dialects: readonly CsvOptions[] = [
  {},
  { header: ["a", "b"] },
  { escape: "\\" },
  { comment: "#" },
  { quote: "'" },
];

describe("CSV whose fields may hold line breaks", () => {
  test("gives the same rows and problems in parts as in one", async () => {
    const row = fc.oneof(
      { weight: 9, arbitrary: fc.constantFrom(...rows) },
      { weight: 1, arbitrary: fc.constantFrom(...malformed) },
    );
    const line = fc.tuple(row, fc.constantFrom("\n", "\r\n")).map((parts) => parts.join(""));
    const given = fc.tuple(
      fc.array(line, { maxLength: 20 }),
      fc.constantFrom(...dialects),
      fc.integer({ min: 1, max: 50 }),
    );
    await fc.assert(
      fc.property(given, async ([lines, options, splitBytes]) => {
        const path = fileOf(folder, "rows.csv", `a,b\nx,y\nx,y\n${lines.join("")}`);
        const told = { delimiter: ",", fill: false, skip: 0, ...options };
        const whole = await rowsOf(told, [rangeOf(path)]);
        expect(await rowsOf(told, await partsOf(path, told, splitBytes))).toEqual(whole);
      }),
      { numRuns: 300 },
    );
  });

  test("is cut evenly, but for a row that is longer", async () => {
    const long = `"${"\n".repeat(500)}",1\n`;
    const path = fileOf(folder, "long.csv", `a,b\n${"12,34\n".repeat(100)}${long}${'"5",6\n'.repeat(100)}`);
    const parts = await partsOf(path, {}, 150);
    expect(parts.map(({ start, end }) => end - start).toSorted((a, b) => b - a)[0]).toBeLessThan(700);
    expect(parts.length).toBeGreaterThanOrEqual(8);
  });
});
