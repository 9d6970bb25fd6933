import { posix, win32 } from "node:path";
import { expect, it } from "vitest";
import { nameInTable, parentOfTable } from "../../delta/src/log/table-paths.js";

it.each([
  ["C:\\lake\\t", "C:\\lake\\t\\day=1\\shop=a\\part.parquet", "day=1/shop=a/part.parquet", win32],
  ["\\\\host\\share\\lake/t", "\\\\host\\share\\lake\\t\\day=1\\part.parquet", "day=1/part.parquet", win32],
  ["/lake/t", "/lake/t/shop=a\\b/part.parquet", "shop=a\\b/part.parquet", posix],
])("a name in %s has slashes, and leads back to its file", (root, path, name, rules) => {
  expect(nameInTable(root, path, rules)).toBe(name);
  expect(rules.normalize(`${root}/${name}`)).toBe(path);
});

it.each([
  ["C:\\lake\\t", "C:\\lake"],
  ["C:\\lake/t", "C:\\lake"],
  ["s3://lake/t", "s3://lake"],
  ["s3://lake", undefined],
])("on Windows, the table %s is in %s", (root, parent) => {
  expect(parentOfTable(root, win32)).toBe(parent);
  if (root.startsWith("s3:")) expect(parentOfTable(root, posix)).toBe(parent);
});
