import { gzipSync } from "node:zlib";
import { csv, jsonLines, type ReaderSpec, splitFields, textLines, wholeFiles, words } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createRecordSource } from "../../tables/src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();

/** The records alone. */
async function read(reader: ReaderSpec, content: string | Uint8Array): Promise<unknown[]> {
  const found = await recordsOf(reader, [rangeOf(fileOf(folder, "input", content))]);
  return found.map(({ record }) => record);
}

function utf16(text: string, isBigEndian = false): Buffer {
  const bytes = Buffer.from(text, "utf16le");
  return isBigEndian ? bytes.swap16() : bytes;
}

/** “Zoë” – 9 €, in Windows-1252, with an undefined byte. */
const windowsBytes = Buffer.from("\x93Zo\xeb\x94 \x96 9 \x80\x81\nx\n", "latin1");

test("a file in UTF-8 among others is named, and not read as what they are", async () => {
  const bytes = Buffer.from("Köln, 5 €\n");
  await expect(read(textLines({ encoding: "windows-1252" }).reader, bytes)).rejects.toThrow(
    'is UTF-8, but the job sets encoding: "windows-1252"',
  );
  await expect(read(wholeFiles({ encoding: "windows-1252" }).reader, bytes)).rejects.toThrow("is UTF-8");
  await expect(read(textLines({ encoding: "latin1" }).reader, bytes)).rejects.toThrow("is UTF-8");
  const chinese = textLines({ encoding: "gbk" }).reader;
  await expect(read(chinese, "北京\n")).rejects.toThrow("is UTF-8");
  // These bytes are valid UTF-8 by chance.
  expect(await read(chinese, Buffer.from("d2bb0a", "hex"))).toEqual(["一"]);
});

test.each([
  ["Köln", undefined, Buffer.from("Köln")],
  ["Köln", undefined, Buffer.from("Köln", "latin1")],
  ["crème", "macintosh", Buffer.from("cr\x8fme", "latin1")],
  ["Köln", "windows-1252", Buffer.from(`${"a\n".repeat(40_000)}Köln`, "latin1")],
])("a stored guess reads %s in the encoding that it found: %s", async (line, legacy, bytes) => {
  const stored = { ...textLines().reader, encoding: "auto", legacy };
  expect((await read(stored, bytes)).at(-1)).toBe(line);
});

describe("an encoding given by name", () => {
  test.each(["windows-1252", "latin1", "ISO-8859-1"])(
    "%s has the characters of Windows",
    async (encoding) => {
      const lines = ["“Zoë” – 9 €\x81", "x"];
      expect(await read(textLines({ encoding }).reader, windowsBytes)).toEqual(lines);
      expect(await read(words({ encoding }).reader, windowsBytes)).toEqual(lines.join(" ").split(" "));
      expect(await read(splitFields({ encoding, delimiter: " ", fields: [0] }).reader, windowsBytes)).toEqual(
        [["“Zoë”"], ["x"]],
      );
      expect(await read(wholeFiles({ encoding }).reader, windowsBytes)).toMatchObject([
        { text: `${lines.join("\n")}\n` },
      ]);
    },
  );

  test.each([
    ["shift_jis", [0x83, 0x5c, 0x83, 0x74, 0x83, 0x67], "ソフト"],
    ["gbk", [0xc4, 0xe3, 0xba, 0xc3], "你好"],
    ["koi8-r", [0xcd, 0xc9, 0xd2], "мир"],
    ["macintosh", [0x63, 0x61, 0x66, 0x8e], "café"],
    ["iso-2022-jp", [0x1b, 0x24, 0x42, 0x46, 0x7c, 0x1b, 0x28, 0x42], "日"],
  ])("may be %s, with declared fields too", async (encoding, bytes, text) => {
    const line = Buffer.concat([Buffer.from('{"a":"'), Buffer.from(bytes), Buffer.from('","b":1}\n')]);
    const reader = jsonLines({ encoding, fields: { a: "string" } });
    expect(await read(reader.reader, Buffer.concat([line, line]))).toEqual([{ a: text }, { a: text }]);
  });

  test("has offsets in the file, and refuses by line what it does not have", async () => {
    const bytes = Buffer.from("\xe4\xe4 one\n\xe4 two\n\xe4\xae\nend", "latin1");
    const ranges = [rangeOf(fileOf(folder, "greek", bytes))];
    const found = [
      { record: "δδ one", offset: 0 },
      { record: "δ two", offset: 7 },
      { record: "δ\uFFFD", offset: 13 },
      { record: "end", offset: 16 },
    ];
    const encoding = "iso-8859-7";
    expect(await recordsOf(textLines({ encoding, invalid: "replace" }).reader, ranges)).toEqual(found);
    const { reader } = splitFields({ encoding, fields: [0] });
    await expect(recordsOf(reader, ranges)).rejects.toMatchObject({
      code: "INPUT_ENCODING",
      details: { offset: 13 },
      message: expect.stringMatching(
        /not iso-8859-7: the line at .* byte 13, at column 2, in ".*"; splitFields\(\{ …, invalid/,
      ),
    });
    const [records, skipped]: [unknown[], unknown[]] = [[], []];
    for await (const batch of createRecordSource(reader, { skipsMalformed: true }).batches({ ranges })) {
      records.push(...batch.records);
      skipped.push(...(batch.malformed ?? []).map(({ details }) => details["offset"]));
    }
    expect(records).toEqual([["δδ one"], ["δ two"], ["end"]]);
    expect(skipped).toEqual([13]);
  });

  test("lets a file be cut anywhere", async () => {
    const ranges = (path: string, cut: number) => [rangeOf(path, 0, cut), rangeOf(path, cut)];
    for (const [encoding, bytes] of [
      ["windows-1252", windowsBytes],
      ["utf-16le", utf16("a\nĊ\n\r\n😀 ਊ\nend")],
      ["utf-16be", utf16("a\nĊ\n\r\n😀 ਊ\nend", true)],
    ] as const) {
      const path = fileOf(folder, encoding, bytes);
      const { reader } = textLines({ encoding });
      const whole = await recordsOf(reader, [rangeOf(path)]);
      expect(whole.length).toBeGreaterThan(1);
      for (let cut = 1; cut < bytes.length; cut += 1) {
        const found = await recordsOf(reader, ranges(path, cut), { blockBytes: 6 });
        expect(found, `${encoding} cut at ${cut}`).toEqual(whole);
      }
    }
  });
});

describe("a byte-order mark", () => {
  const text = "\uFEFFshop\tprice\r\nCafé\t12 €\r\n";

  test.each([
    ["UTF-8", Buffer.from(text)],
    ["UTF-16LE", utf16(text)],
    ["UTF-16BE", utf16(text, true)],
    ["UTF-16LE in gzip data", gzipSync(utf16(text))],
  ])("says that a file is %s, whatever the job says", async (_, bytes) => {
    const rows = [{ shop: "Café", price: "12 €" }];
    expect(await read(csv({ delimiter: "\t" }).reader, bytes)).toEqual(rows);
    const fields = { shop: "string", price: "string" } as const;
    expect(await read(csv({ delimiter: "\t", fields }).reader, bytes)).toEqual(rows);
    expect(await read(words({ encoding: "latin1" }).reader, bytes)).toEqual(
      "shop price Café 12 €".split(" "),
    );
  });

  test("is missed where every second byte is zero", async () => {
    await expect(read(textLines().reader, utf16("without a mark\n", true))).rejects.toMatchObject({
      code: "INPUT_ENCODING",
      message: expect.stringContaining('encoding: "utf-16be"'),
    });
    expect(await read(textLines({ encoding: "utf-16be" }).reader, utf16("without a mark\n", true))).toEqual([
      "without a mark",
    ]);
    expect(await read(textLines().reader, "\0\0 zeros \0 are text\n")).toEqual(["\0\0 zeros \0 are text"]);
  });
});

test("half a character at the end of UTF-16 is refused, or replaced", async () => {
  const cut = utf16("\uFEFFone\ntwo").subarray(0, -1);
  await expect(read(textLines().reader, cut)).rejects.toMatchObject({ code: "INPUT_ENCODING" });
  expect(await read(textLines({ invalid: "replace" }).reader, cut)).toEqual(["one", "tw\uFFFD"]);
});

describe("lines that end in \\r alone", () => {
  const text = `${"word ".repeat(2000)}\rb\tc\r\r`;

  test.each([
    ["UTF-8", Buffer.from(text)],
    ["UTF-16", utf16(`\uFEFF${text}`)],
    ["gzip data", gzipSync(text)],
  ])("are records each, in %s", async (_, bytes) => {
    expect(await read(textLines().reader, bytes)).toEqual(text.slice(0, -1).split("\r"));
  });

  test("are those of the whole file: a \\n far behind ends a line too, with the \\r before it", async () => {
    const long = `${"x\r".repeat(40_000)}y\r\nz\n`;
    expect(await read(textLines().reader, long)).toEqual([...new Array(40_000).fill("x"), "y", "z"]);
  });

  test("are none where a \\n ends a line", async () => {
    expect(await read(textLines().reader, "10%\r100%\ndone\n")).toEqual(["10%\r100%", "done"]);
  });
});

test("blank lines lack every field, and are no records of splitFields", async () => {
  const path = fileOf(folder, "blanks.tsv", "a\tb\n\n  \r\nc\td\n\n");
  expect(await recordsOf(splitFields({ fields: [1] }).reader, [rangeOf(path)])).toEqual([
    { record: ["b"], offset: 0 },
    { record: ["d"], offset: 9 },
  ]);
  expect(await read(splitFields({ fields: [0] }).reader, "a\n\nb\n")).toEqual([["a"], [""], ["b"]]);
  await expect(read(splitFields({ fields: [1] }).reader, "a\tb\nc\n")).rejects.toThrow(
    'has 1 field, so there is no field 1, counted from 0: "c"',
  );
});

describe("what is said of bytes that are not UTF-8", () => {
  const latin1 = 'textLines({ encoding: "windows-1252" })';

  test.each([
    ["one letter of Windows-1252", Buffer.from("a\nCaf\xe9, 5 \x80\n", "latin1"), latin1, "text"],
    [
      "a stray byte in UTF-8",
      Buffer.from("Stra\xc3\x9fe \xc3\xbc \xc3\xa4 \xff\n", "latin1"),
      'invalid: "replace"',
      "windows-1252",
    ],
    [
      "an image",
      Buffer.from("\x89PNG\r\n\x1a\n\0\0\0\rIHDR\n", "latin1"),
      "seems not to be text",
      "windows-1252",
    ],
  ])("of %s names the option that helps", async (_, bytes, expected, never) => {
    const refusal = await read(textLines().reader, bytes).then(String, String);
    expect(refusal).toContain(expected);
    expect(refusal.replace(expected, "")).not.toContain(`"${never}"`);
  });
});
