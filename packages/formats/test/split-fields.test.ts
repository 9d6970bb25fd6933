import { splitFields } from "@fanfold/job";
import { expect, test, vi } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();

test.each([
  ['"town"\t"people"\r\n"Ulm"\t"126329"\r\n', true],
  ['"town"\tpeople\nUlm\t126329\n', false],
  ['town\tpeople\n"Ulm"\t"126329"\n', false],
])("fields in quotes keep them, and a warning says so where all have them: %j", async (text, isWarned) => {
  const warning = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  const found = await recordsOf(splitFields({ fields: [0] }).reader, [
    rangeOf(fileOf(folder, "input", text)),
  ]);
  const told = warning.mock.calls.join();
  warning.mockRestore();
  expect(found.map(({ record }) => record)).toEqual(
    text
      .trim()
      .split(/\r?\n/)
      .map((line) => [line.split("\t")[0]]),
  );
  expect(told.includes('csv({ delimiter: "\\t" }) removes the quotes')).toBe(isWarned);
});
