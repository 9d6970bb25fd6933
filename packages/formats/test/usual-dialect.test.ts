/** The short cut for tables without anything special finds what the closer look finds. */
import { csv } from "@fanfold/job";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { studiedDialect } from "../src/csv/csv-dialect.js";
import type { CsvDialect } from "../src/csv/csv-rows.js";
import { usualDialect } from "../src/csv/usual-dialect.js";

const cell = fc.constantFrom(
  ..."a b ab 12 1.5 2024-01-01 ;x # x.y 1e5".split(" "),
  "",
  " ",
  " a",
  "a ",
  "é",
  "\r",
);
const separator = fc.constantFrom(",", ";", "\t", "|");
const end = fc.constantFrom("\n", "\r\n");

/** Mostly tables whose rows are alike, and any that differ from those in one place. */
const text = fc
  .record({
    separator,
    end,
    names: fc.array(fc.oneof({ weight: 3, arbitrary: fc.constantFrom("a", "b", "Total %", "é") }, cell), {
      minLength: 1,
      maxLength: 4,
    }),
    rows: fc.array(fc.array(cell, { minLength: 4, maxLength: 4 }), { maxLength: 12 }),
    extra: fc.option(fc.tuple(fc.nat(60), cell)),
  })
  .map(({ separator: between, end: lineEnd, names, rows, extra }) => {
    const lines = [names, ...rows.map((row) => row.slice(0, names.length))];
    const plain = lines.map((row) => row.join(between) + lineEnd).join("");
    const [at, more] = extra ?? [0, ""];
    return plain.slice(0, at) + more + plain.slice(at);
  });

test("of any table that it takes", async () => {
  let taken = 0;
  const problem = (_: number, reason: string): Error => new Error(reason);
  const check = (given: string, isWhole: boolean, delimiter: string | undefined): void => {
    const { reader } = csv(delimiter === undefined ? {} : { delimiter });
    if (reader.kind !== "csv") throw new Error("no CSV");
    const found: CsvDialect | undefined = usualDialect({ text: given, isWhole }, reader);
    if (found === undefined) return;
    taken += 1;
    expect(found).toEqual(studiedDialect({ text: given, isWhole }, reader, problem));
  };
  await fc.assert(fc.property(text, fc.boolean(), fc.option(separator, { nil: undefined }), check), {
    numRuns: 5000,
  });
  expect(taken).toBeGreaterThan(100);
});
