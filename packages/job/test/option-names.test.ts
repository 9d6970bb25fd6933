import { describe, expect, expectTypeOf, it } from "vitest";
import {
  type AnyJob,
  checkOptions,
  csv,
  defineJob,
  delta,
  FanfoldError,
  fixedRecords,
  jsonLines,
  max,
  nearestName,
  type OptionNames,
  parquet,
  rangePartitioner,
  splitFields,
  sum,
  textLines,
  topK,
  tsv,
  wholeFiles,
  words,
} from "../src/index.js";

/** Calls as plain JavaScript does, whose options no compiler has seen. */
function plainly<R>(call: (...given: never[]) => R, ...given: readonly unknown[]): R {
  return (call as (...given: readonly unknown[]) => R)(...given);
}

function refusalOf(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    if (error instanceof FanfoldError && error.code === "JOB_INVALID") return error.message;
    throw error;
  }
  return "not refused";
}

describe("the nearest name", () => {
  const names = { workers: [], folders: [], out: ["output"], maxAttempts: [], key: [] };

  it.each([
    ["worker", "workers"],
    ["wrokers", "workers"],
    ["Workers", "workers"],
    ["max_attempts", "maxAttempts"],
    ["max-atempts", "maxAttempts"],
    ["output", "out"],
    ["KEY", "key"],
    ["ouut", "out"],
  ])("of %s is %s", (given, meant) => {
    expect(nearestName(given, names)).toBe(meant);
  });

  it.each([
    "helper",
    "outptu",
    "workload",
    "opt",
    "kex",
    "holders of it",
    "in",
    "k",
    "",
    "cut-off",
    "__proto__",
    "日本語",
  ])("is none for %s", (given) => {
    expect(nearestName(given, names)).toBeUndefined();
  });
});

describe("options", () => {
  const names: OptionNames<{ readonly least?: number; readonly most?: number }> = {
    least: ["min"],
    most: [],
  };
  const check = (given: unknown): void => checkOptions("f", given, names, "USAGE");

  it("are refused where they are misspelled", () => {
    for (const name of ["leest", "min", "LEAST"]) {
      expect(() => check({ [name]: 1 })).toThrow(`f: "${name}" is not an option; did you mean "least"?`);
    }
  });

  it("are refused where they are like none, unless they are undefined or inherited", () => {
    for (const name of ["label", "leest"])
      expect(() => check({ [name]: 1, least: 2 })).toThrow(
        `f: "${name}" is not an option. The options are: least, most.`,
      );
    expect(() => check("least")).toThrow('f: "least" is not an object of options.');
    for (const given of [{ leest: undefined, most: 1 }, Object.create({ leest: 1 })])
      expect(() => check(given)).not.toThrow();
  });

  it("have lists that lack none and have none too many", () => {
    expectTypeOf<{ least: string[] }>().not.toExtend<typeof names>();
    expectTypeOf<keyof OptionNames<AnyJob>>().toEqualTypeOf<keyof AnyJob>();
  });
});

describe("a job's parts", () => {
  it.each([
    ["delimiter", () => plainly(csv, { delimeter: ";" })],
    ["delimiter", () => plainly(csv, { separator: ";" })],
    ["columns", () => plainly(csv, { column: ["a"] })],
    ["encoding", () => plainly(textLines, { encodng: "latin1" })],
    ["encoding", () => plainly(wholeFiles, { Encoding: "latin1" })],
    ["pattern", () => plainly(words, { patern: /x/ })],
    ["fields", () => plainly(jsonLines, { field: { a: "string" } })],
    ["delimiter", () => plainly(splitFields, { fields: [0], delimter: " " })],
    ["keyBytes", () => plainly(fixedRecords, { bytes: 8, keybytes: 4 })],
    ["sampleRecordsMax", () => plainly(rangePartitioner, { sampleRecordMax: 4 })],
    ["reduce", () => plainly(defineJob, { name: "a", reducer: sum() })],
    ["groupBy", () => plainly(defineJob, { name: "a", groupby: String })],
  ])("refuse what is nearly %s", (meant, make) => {
    expect(refusalOf(make)).toMatch(new RegExp(`is not .*; did you mean "${meant}"\\?$`));
  });

  it("refuse words that are not among those of an option, naming the nearest", () => {
    expect(refusalOf(() => plainly(textLines, { encoding: "utf-8-sig" }))).toBe(
      'textLines: encoding must be an encoding that TextDecoder supports, not "utf-8-sig"',
    );
    expect(refusalOf(() => plainly(jsonLines, { encoding: "window-1252" }))).toContain(
      'not "window-1252"; did you mean "windows-1252"?',
    );
    expect(splitFields({ fields: [0], encoding: "Shift_JIS" }).reader).toMatchObject({
      encoding: "Shift_JIS",
    });
    expect(refusalOf(() => plainly(words, { invalid: "skip" }))).toBe(
      'words: invalid must be "error" or "replace", not "skip"',
    );
    expect(refusalOf(() => plainly(csv, { header: "a,b" }))).toContain("header must be an array");
    expect(refusalOf(() => plainly(csv, { multiline: "no" }))).toContain("multiline must be true or false");
  });

  it.each([
    [csv, { header: false }, "give the names"],
    [csv, { skipEmptyLines: true }, '"skipEmptyLines" is not an option'],
    [csv, { fields: { day: "string" }, dateFormat: "dd.MM.yyyy" }, "dateFormat applies to no field"],
    [delta, { timestamp: "2026-01-01" }, '"timestamp" is not an option'],
    [textLines, { encoding: "auto" }, "encodings are not detected"],
    [csv, { dateFormat: "dd/MM" }, "has no year"],
    [tsv, { compression: "zip" }, 'tsv: compression must be "gzip" or "zstd"'],
    [jsonLines, { bigints: "text" }, "bigints must be"],
    [parquet, { compression: "gzip" }, "compression must be"],
    [parquet, { types: { day: "date" }, fields: { shop: "string" } }, "types cannot be used with fields"],
    [delta, { fields: { id: "int32" }, maxDelete: 1 }, "did you mean"],
    [delta, { fields: { id: "int32" }, upsert: "id", within: "id" }, "need sync"],
    [delta, { fields: { id: "int32" }, keepIfSkipped: true }, "needs sync"],
    [delta, { fields: { id: "int32" }, vacuum: 7 }, "with a unit"],
  ])("refuse an option that cannot apply: %#", (format, options, text) => {
    expect(refusalOf(() => plainly(format, options))).toContain(text);
  });

  it("refuse to order objects, which are neither before nor after each other", () => {
    const add = (aggregator: { readonly add: unknown }, state: unknown, value: unknown): unknown =>
      (aggregator.add as (state: unknown, value: unknown) => unknown)(state, value);
    expect(() => add(max(), undefined, { price: 1 })).toThrow('specify a field, as in max("price")');
    expect(() => add(plainly(topK, 3), [], { price: 1 })).toThrow("specify what to order by");
    expect(add(max(), undefined, 3)).toBe(3);
  });
});
