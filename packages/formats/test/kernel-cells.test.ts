/** Tables whose cells are not written as usual: kernels read them as the ordinary way does. */
import { env } from "node:process";
import { type CsvOptions, csv, type FieldDeclaration } from "@fanfold/job";
import * as fc from "fast-check";
import { afterEach, expect, test } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
afterEach(() => {
  env["FANFOLD_OFF"] = "";
});

const cell = fc.oneof(
  fc.constantFrom(
    ..."NA #NA \\N a # ; 1e5 1e.123 1e5.123 0,125 +7 -1.234,5 1.2345 12.34.567 1.234.567 1.234 12,5,6 ,5 5, . -".split(
      " ",
    ),
  ),
  fc.constantFrom("", " ", " 12,5 ", "1 234", "1'234,5", "true", "x".repeat(70), "9".repeat(60)),
  fc.integer({ min: -5_000_000, max: 5_000_000 }).map((n) => n.toLocaleString("de-DE")),
  fc.double({ min: -1e7, max: 1e7, noNaN: true }).map((n) => String(n).replace(".", ",")),
  fc.double({ min: -2000, max: 2000, noNaN: true }).map((n) => n.toFixed(3)),
);
const type = fc.constantFrom(
  "string?",
  "string",
  "number?",
  "number",
  "int32?",
  "bigint?",
  "bigint",
  "boolean?",
);
const options: fc.Arbitrary<CsvOptions> = fc
  .record({
    decimal: fc.constantFrom(",", ".", undefined),
    nulls: fc.constantFrom(["NA"], ["NA", "\\N", "-"], [""], undefined),
    comment: fc.constantFrom("#", "#N", undefined),
  })
  .map((given) => Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)));

test("whatever their decimals, missing values and comments are", async () => {
  let read = 0;
  const check = async (
    given: CsvOptions,
    types: readonly [string, string],
    cells: readonly string[][],
  ): Promise<void> => {
    // Enough rows that tell nothing, so that later ones are read by what these have told.
    const rows = cells.map(
      (row) => `${row.map((text) => `"${text}"`).join(";")}\n${row.join(" ").replaceAll(";", "")};7\n`,
    );
    const path = fileOf(folder, "cells.csv", `a;b\n${"7;7\n".repeat(17_000)}${rows.join("")}`);
    const fields = { a: types[0], b: types[1] } as FieldDeclaration;
    const answers: unknown[] = [];
    for (const kernels of ["on", "off"]) {
      env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
      const { reader } = csv({ ...given, fields });
      const range = rangeOf(path);
      // What comes first is the same in both.
      const found = recordsOf(reader, [{ ...range, start: 68_000 }], { blockBytes: 65536 });
      answers.push(await found.catch((error: Error) => error.message));
    }
    if (Array.isArray(answers[0])) read += 1;
    expect(answers[0]).toEqual(answers[1]);
  };
  const rows = fc.array(fc.array(cell, { minLength: 2, maxLength: 2 }), { minLength: 1, maxLength: 3 });
  await fc.assert(fc.property(options, fc.tuple(type, type), rows, check), { numRuns: 400 });
  expect(read).toBeGreaterThan(20);
});
