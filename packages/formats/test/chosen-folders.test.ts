import { csv, inFolders } from "@fanfold/job";
import { expect, test } from "vitest";
import { folderChoice } from "../src/folders/folder-names.js";

const noon = new Date("2027-03-04T12:30:00Z");

test.each([
  [noon, "2027-03-04%2012%3A30%3A00", "2027-03-04%2012%3A30%3A01"],
  [noon, "2027-03-04 12%3A30%3A00.000000000", "2027-03-04"],
  [noon, "2027-03-04%2013%3A30%3A00%2B01", "2027-03-04%2012%3A30%3A00%2B01"],
  [new Date("2027-03-04"), "2027-03-04 00%3A00%3A00", "2027-03-04 01%3A00%3A00"],
  [new Date("2027-03-04"), "20270304", "20270305"],
  [new Date("2027-03-04"), "2027-3-4", "2027-02-32"],
  [new Date("2027-03-02"), "2027-03-02T00%3A00Z", "2027-02-30"],
  ["2027-03-04 12:30:00", "2027-03-04T12%3A30%3A00.000Z", "2027-03-04"],
  ["2027-03-04 12:30:00.000120", "2027-03-04T12%3A30%3A00.00012Z", "2027-03-04 12%3A30%3A00.000121"],
  ["2027-03-04 12:30:00.000000", "2027-03-04 12%3A30%3A00", "2027-03-04 12%3A30%3A00.000000001"],
  [noon, "2027-03-04 12%3A30%3A00.000000", "2027-03-04 12%3A30%3A00.000999"],
  [true, "True", "False"],
  [false, "FALSE", "no"],
  [7n, "007", "70"],
  [2n ** 53n + 1n, "9007199254740993", "9007199254740992"],
  ["7", "7", "007"],
])("only %s chooses the folder %s, and not %s", (value, chosen, other) => {
  const { folders } = inFolders(["k"], csv(), { only: { k: [value] } }).reader;
  expect([chosen, other].filter((text) => folderChoice(folders!)(`table/k=${text}/a.csv`))).toEqual([chosen]);
});
