import { expect, it } from "vitest";
import { folderOf, read } from "./guessed-files.js";

const tableOf = (cells: readonly string[]): string =>
  folderOf({ "a.tsv": `no\ttext\n${cells.map((cell, n) => `${n}\t${cell}\n`).join("")}` });

it("names the escapes of an export, and a reader that decodes them", async () => {
  const cells = ["one\\ttwo", "D:\\\\logs"];
  const { rows, warnings } = await read(tableOf(cells), "guess()", false);
  expect(rows.map((row) => row["text"])).toEqual(cells);
  expect(warnings).toEqual([expect.stringContaining("escapes")]);
  const decoded = await read(tableOf(cells), /splitFields\(.*?\)/.exec(warnings[0]!)![0]);
  expect(decoded.rows.map((row) => row[1])).toEqual(["text", "one\ttwo", "D:\\logs"]);
});

it.each([
  ["Windows paths", ["C:\\temp\\new", "D:\\reports"]],
  ["network paths", ["\\\\nas\\team", "\\\\nas\\music"]],
  ["JSON", ['{"a":"one\\ntwo"}', '["x\\\\y"]']],
  ["patterns", ["\\t+", "\\d+"]],
])("does not warn of %s", async (_, cells) => {
  const { warnings } = await read(tableOf(cells));
  expect(warnings).toEqual([]);
});
