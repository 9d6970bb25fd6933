/** What is said of files that are no plain tables: whoever follows it gets the rows that there are. */
import { type CsvOptions, csv } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();

async function rowsOf(text: string, options: CsvOptions = {}): Promise<unknown[]> {
  const found = await recordsOf(csv(options).reader, [rangeOf(fileOf(folder, "table.csv", text))]);
  return found.map(({ record }) => record);
}

describe("with the names of its columns, a table", () => {
  const header = ["isle", "houses"];
  const rows = [
    { isle: "Mön", houses: "12" },
    { isle: "Hven", houses: "7" },
  ];

  test.each(["", "isle,houses\n", "isle , houses,\r\n", '"isle","houses"\n', "\uFEFFisle,houses\n"])(
    "has the same rows below the header %j",
    async (first) => {
      expect(await rowsOf(`${first}Mön,12\nHven,7\n`, { header })).toEqual(rows);
    },
  );

  test("has no row if it is a header alone, and keeps others that are like one", async () => {
    expect(await rowsOf("isle,houses\n", { header })).toEqual([]);
    expect(await rowsOf("isle,12\n", { header })).toEqual([{ isle: "isle", houses: "12" }]);
  });
});

test("a short last line is called a footer, and can be left out as the message says", async () => {
  const text = "isle|ferry\nMön|no\nHven|yes\n2 isles\n";
  await expect(rowsOf(text, { fill: false })).rejects.toThrow(
    'seems to be a footer: remove it from the file, or use csv({ comment: "2 isles" })',
  );
  expect(await rowsOf(text, { comment: "2 isles" })).toHaveLength(2);
  await expect(rowsOf("isle|ferry\nMön\nHven|yes\n", { fill: false })).rejects.toThrow("csv({ fill: true })");
});

test("comments above a header are called so, with a delimiter in them too", async () => {
  const text = "% from: buoy 7\n% wind, waves\nhour,height\n1,0.5\n2,0.75\n";
  await expect(rowsOf(text)).rejects.toThrow('use csv({ comment: "%" })');
  expect(await rowsOf(text, { comment: "%" })).toEqual([
    { hour: "1", height: "0.5" },
    { hour: "2", height: "0.75" },
  ]);
});

describe("a file that is no table is told with the way to get one", () => {
  test.each([
    "-- MariaDB dump 10.19  Distrib 10.11.6\n--\n-- Host: localhost    Database: isles\n\n/*!40101 SET NAMES utf8mb4 */;\n\nDROP TABLE IF EXISTS `isle`;\n",
    "--\n-- PostgreSQL database dump\n--\n\n\\restrict a1\n\nSET statement_timeout = 0;\n",
    "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCREATE TABLE isle(name, houses);\n",
  ])("an SQL dump: %j", async (text) => {
    await expect(rowsOf(text)).rejects.toThrow(
      "it is an SQL dump, not CSV; export the table itself: mysqldump --tab",
    );
  });

  test("a pointer of Git LFS", async () => {
    const text = `version https://git-lfs.github.com/spec/v1\noid sha256:${"5e".repeat(32)}\nsize 70312\n`;
    await expect(rowsOf(text)).rejects.toThrow("run: git lfs pull");
    await expect(rowsOf(text, { header: ["line"] })).rejects.toThrow("run: git lfs pull");
  });
});

test("the fence of a table from Markdown can be left out as the message says", async () => {
  const text = "```csv\nisle,houses\nMön,12\nHven,7\n```\n";
  await expect(rowsOf(text, { fill: false })).rejects.toThrow('csv({ comment: "```" })');
  expect(await rowsOf(text, { comment: "```" })).toHaveLength(2);
});

test("an empty cell in a required field is told with the type that takes it", async () => {
  const ranges = [rangeOf(fileOf(folder, "gap.csv", "isle,houses\nMön,\n"))];
  await expect(recordsOf(csv({ fields: { houses: "int32" } }).reader, ranges)).rejects.toThrow(
    'declare it as "int32?"',
  );
});
