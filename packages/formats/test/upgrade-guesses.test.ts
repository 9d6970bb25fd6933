import { jsonLines, type ReaderSpec } from "@fanfold/job";
import { expect, test } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const stored = { ...jsonLines({ fields: { id: "int32" } }).reader, guessed: { names: ["id"] } } as ReaderSpec;

test("a guess of 0.6.0 reads the fields that it has seen, and refuses to drop another", async () => {
  const read = (name: string, text: string) => recordsOf(stored, [rangeOf(fileOf(folder, name, text))]);
  expect(await read("seen.jsonl", '{"id":1,"note":null}\n')).toEqual([{ record: { id: 1 }, offset: 0 }]);
  await expect(read("late.jsonl", '{"id":1}\n{"id":2,"note":"x"}\n')).rejects.toThrow(
    'the further field "note"',
  );
});
