import { expect, it } from "vitest";
import { formatBreaches } from "../format-imports.js";

const breaches = (file: string, code: string) => formatBreaches(`packages/formats/src/${file}`, code);

it.each([
  ["parquet/a.ts", 'import { a } from "../csv/csv-sink.js";', "parquet may not import csv"],
  ["text/a.ts", 'import type { A } from "../json/json-lines.js";', "text may not import json"],
  ["csv/a.ts", 'await import("../known-formats.js");', "csv may not import the table"],
])("refuses in %s: %s", (file, code, message) => {
  expect(breaches(file, code)).toEqual([expect.stringContaining(message)]);
});

it.each([
  ["csv/a.ts", "./csv-rows.js"],
  ["csv/a.ts", "../columns/row-cells.js"],
  ["csv/a.ts", "../../bytes/output-file.js"],
  ["known-formats.ts", "./csv/csv-format.js"],
])("lets %s import %s", (file, path) => {
  expect(breaches(file, `import { a } from "${path}";`)).toEqual([]);
});
