/** Cells of declared types, as pandas, R, Excel, SQL and people write them. */

import { env } from "node:process";
import { type CsvOptions, csv, type FieldType } from "@fanfold/job";
import { afterEach, expect, test } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
afterEach(() => {
  env["FANFOLD_OFF"] = "";
});

/** What a cell is, by kernels and without; or the message. */
async function cellOf(
  text: string,
  type: FieldType | `${FieldType}?`,
  options: CsvOptions,
): Promise<unknown> {
  const path = fileOf(folder, "cells.csv", `k;v\nx;${text}\n`);
  const { reader } = csv({ ...options, fields: { k: "string", v: type } });
  const found: unknown[] = [];
  for (const kernels of ["on", "off"]) {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    try {
      const [row] = await recordsOf(reader, [rangeOf(path)]);
      found.push((row!.record as { readonly v: unknown }).v);
    } catch (error) {
      found.push((error as Error).message.replace(/^.*the field "v" is /, ""));
    }
  }
  expect(found[0]).toEqual(found[1]);
  return found[0];
}

test.each<readonly [string, FieldType | `${FieldType}?`, CsvOptions, unknown]>([
  ["True", "boolean", {}, true],
  ["FALSE", "boolean", {}, false],
  ["t", "boolean", {}, true],
  ["f", "boolean?", {}, false],
  ["f", "boolean?", { nulls: ["f"] }, undefined],
  ["-inf", "number", {}, -Infinity],
  ["Infinity", "number", { decimal: "," }, Infinity],
  [" 12.5 ", "number", {}, 12.5],
  [" ", "number?", {}, undefined],
  ["NA", "number?", { nulls: ["NA"] }, undefined],
  ["\\N", "string?", { nulls: ["NA", "\\N"] }, undefined],
  ["1.234,50", "number", { decimal: "," }, 1234.5],
  ["-12,5", "number", { decimal: "," }, -12.5],
  ["1.234", "number", { decimal: "," }, 1234],
  ["1.234", "number", { decimal: "." }, 1.234],
  ["1,5", "number", {}, 1.5],
  ["1,234,567", "int32", { decimal: "." }, 1234567],
  ["1\u202f234\u202f567,5", "number", { decimal: "," }, 1234567.5],
  ["1'234.5", "number", { decimal: "." }, 1234.5],
  ["1234567890123456789", "bigint", {}, 1234567890123456789n],
  ["123456789012345678901234567890", "bigint", {}, 123456789012345678901234567890n],
  ["", "bigint?", {}, undefined],
  ["7.0", "bigint", {}, 7n],
  ["100000000000000000000", "number", {}, 1e20],
  ["1180591620717411303424", "number", {}, 2 ** 70],
  ["9007199254740993.00", "bigint", {}, 9007199254740993n],
  ["9007199254740994.0", "number", {}, 9007199254740994],
  ["9007199254740993.25", "number", {}, 2 ** 53 + 2],
])("%j as %j with %j is %s", async (text, type, options, value) => {
  expect(await cellOf(text, type, options)).toEqual(value);
});

test.each<readonly [string, FieldType | `${FieldType}?`, CsvOptions, string]>([
  ["yes", "boolean", {}, '"yes", not a boolean'],
  ["x", "boolean", {}, '"x", not a boolean'],
  ["inf", "int32", {}, '"inf", not a 32-bit integer'],
  ["NA", "number?", {}, '"NA", not a number; if that stands for a missing value, use csv({ nulls: ["NA"] })'],
  ["NULL", "int32", {}, 'use csv({ nulls: ["NULL"] }) and declare it as "int32?"'],
  ["NA", "string", { nulls: ["NA"] }, '"NA", which stands for a missing value: declare it as "string?"'],
  ["1,234", "number", {}, 'csv({ decimal: "," }) or csv({ decimal: "." })'],
  ["1.5", "number", { decimal: "," }, '"1.5", not a number'],
  ["12,34", "number", { decimal: "." }, '"12,34", not a number'],
  ["1234567890123456789", "number", {}, 'which a number cannot hold: declare it as "bigint" or "string"'],
  ["9007199254740993", "number", {}, 'declare it as "bigint"'],
  ["-9007199254740993.00", "number", {}, 'declare it as "bigint"'],
  ["9.007.199.254.740.993,0", "number", { decimal: "," }, 'declare it as "bigint"'],
  ["1.5", "bigint", {}, '"1.5", not a whole number; declare it as "number"'],
  ["3000000000", "int32", {}, 'not a 32-bit integer; declare it as "bigint"'],
  ["1.234", "int32", {}, 'csv({ decimal: "," })'],
])("%j as %j with %j is refused: %s", async (text, type, options, message) => {
  expect(await cellOf(text, type, options)).toContain(message);
});
