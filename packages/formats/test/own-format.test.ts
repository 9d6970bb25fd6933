import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { defineFormat, loggedReader, type Split } from "@fanfold/job";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { createSinkFactory } from "../src/index.js";

/** Records of a length in one byte, and so many bytes. */
const prefixed = defineFormat({
  name: "prefixed",
  async *read({ chunks }) {
    let rest: Uint8Array = new Uint8Array();
    for await (const chunk of chunks()) {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length > (rest[0] ?? 0)) {
        yield Buffer.from(rest.subarray(1, 1 + rest[0]!)).toString();
        rest = rest.subarray(1 + rest[0]!);
      }
    }
  },
  write: (value) => Buffer.concat([Buffer.from([String(value).length]), Buffer.from(String(value))]),
});

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-own-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

async function readAll(path: string, { reader } = prefixed): Promise<unknown[]> {
  const splits: Split[] = await planSplits({ inputs: [path], reader: loggedReader(reader), splitBytes: 10 });
  expect(splits).toHaveLength(1);
  const records: unknown[] = [];
  for await (const batch of createRecordSource(reader).batches(splits[0]!)) records.push(...batch.records);
  return records;
}

describe("a format of the user's own", () => {
  it("reads what it has written, also compressed, and never a part of a file", async () => {
    const words = Array.from({ length: 1_000 }, (_, n) => `word ${n}`);
    const sink = createSinkFactory().open(prefixed.writer, join(dir, "part"));
    for (const word of words) sink.writePair("key", word);
    const { path, records, bytes } = sink.close();
    expect([path, records, bytes]).toEqual([join(dir, "part.prefixed"), 1_000, statSync(path).size]);
    expect(await readAll(path)).toEqual(words);
    writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
    expect(await readAll(`${path}.gz`)).toEqual(words);
  });

  it("begins and ends its files as it says, however few values there are", () => {
    const list = defineFormat({
      name: "xml",
      head: "<all>",
      tail: "</all>",
      write: (value, key) => `<${key}>${value}</${key}>`,
    });
    for (const pairs of [
      [],
      [
        ["a", 1],
        ["b", 2],
      ] as const,
    ]) {
      const sink = createSinkFactory().open(list.writer, join(dir, `n${pairs.length}`));
      for (const [key, value] of pairs) sink.writePair(key, value);
      const text = readFileSync(sink.close().path, "utf8");
      expect(text).toBe(`<all>${pairs.map(([key, value]) => `<${key}>${value}</${key}>`).join("")}</all>`);
    }
  });

  it("names itself and the file in its errors", async () => {
    const path = join(dir, "in");
    writeFileSync(path, "x");
    const broken = defineFormat({
      name: "broken",
      *read(): Generator<string> {
        yield "a";
        throw new TypeError("no such tag");
      },
    });
    const source = createRecordSource(broken.reader);
    const range = { path, start: 0, end: 1, fileBytes: 1, modifiedMs: statSync(path).mtimeMs };
    const read = async (): Promise<void> => {
      for await (const _ of source.batches({ ranges: [range] }));
    };
    await expect(read()).rejects.toMatchObject({
      code: "USER_CODE_FAILED",
      message: expect.stringMatching(/read of the format broken threw .*no such tag, in .*\/in$/),
    });
  });

  it.each([
    [{ name: "a b", write: (): string => "" }, "name must be"],
    [{ name: "a" }, "define read, write, or both"],
    [{ name: "a", write: (): string => "", extension: "../x" }, "extension must begin with a dot"],
    [{ name: "a", parse: () => [] }, '"parse" is not a field'],
  ])("is refused where it cannot be: %o", (definition, message) => {
    expect(() => defineFormat(definition as never)).toThrow(message);
  });
});
