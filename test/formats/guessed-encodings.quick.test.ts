import { expect, it } from "vitest";
import { fileRecords } from "../../packages/formats/dist/index.js";
import { guessReader, planSplits } from "../../packages/tables/dist/index.js";
import { callIn, folderOf, read, refusal, schemaOf } from "./guessed-files.js";

const bytes = (text: string): Buffer => Buffer.from(text, "latin1");
const utf8 = (text: string): string => Buffer.from(text).toString("latin1");
const tableOf = (cells: readonly string[], end = "\n"): Buffer =>
  bytes(["n,word", ...cells.map((cell, n) => `${n},${cell}`), ""].join(end));
const wordsIn = async (path: string, code?: string): Promise<unknown[]> =>
  (await read(path, code)).rows.map((row) => row["word"]);

it.each([
  ["windows-1252", "\n", ["cr\xe8me \x80", "\x84Gru\xdf\x93"], ["crème €", "„Gruß“"]],
  ["windows-1252", "\r", ["cr\xe8me", "it\x92s"], ["crème", "it’s"]],
  ["windows-1252", "\r", ["cr\xe8me", "Milo\x9a \x8ei\x9eka"], ["crème", "Miloš Žižka"]],
  ["macintosh", "\n", ["cr\x8fme", "br\x9el\x8ee"], ["crème", "brûlée"]],
  ["macintosh", "\r", ["cr\x8fme", "l\xd5\x8et\x8e"], ["crème", "l’été"]],
])("%s with the line end %j is named in a warning", async (name, end, cells, words) => {
  const path = folderOf({ "a.csv": tableOf(cells, end) });
  const { rows, warnings } = await read(path);
  expect(rows.map((row) => row["word"])).toEqual(words);
  expect(warnings).toEqual([expect.stringContaining(`read as ${name}: "0,crème`)]);
  for (const code of [callIn(warnings[0]), await schemaOf(path)])
    expect(await read(path, code)).toEqual({ rows, warnings: [] });
});

it("each file has its own encoding, unless one is given", async () => {
  const path = folderOf({
    "a.csv": tableOf([utf8("año")]),
    "b.csv": tableOf(["a\xf1o"]),
    "c.csv": Buffer.from("\uFEFFn,word\n0,año\n", "utf16le"),
  });
  for (const code of [undefined, await schemaOf(path)])
    expect(await wordsIn(path, code)).toEqual(["año", "año", "año"]);
  expect(await refusal(path, 'guess({ encoding: "utf-8" })')).toContain("not UTF-8");
  expect(await wordsIn(path, 'guess({ invalid: "replace" })')).toEqual(["año", "a\uFFFDo", "año"]);
});

it("a JSON document and a header may have such bytes too", async () => {
  expect(
    await wordsIn(folderOf({ "a.json": bytes(`[\n{"word":\n"\xe5"},{"word":"${utf8("å")}"}]`) })),
  ).toEqual(["å", "å"]);
  expect(await read(folderOf({ "a.csv": bytes("n,\xb0C\n1,2\n") }))).toEqual({
    rows: [{ n: 1, "°C": 2 }],
    warnings: [expect.stringContaining("n,°C")],
  });
});

it.each([0, 29_999])(
  "a stray byte in row %i leaves the other text alone, however the file is split",
  async (at) => {
    const words = Array.from({ length: 30_000 }, (_, n): string => (n === at ? "Łódź\n£東京" : "Łódź\n🦊"));
    const inputs = [
      folderOf({ "a.csv": tableOf(words.map((word) => `"${utf8(word).replace("\xc2\xa3", "\xa3")}"`)) }),
    ];
    const { reader } = await guessReader(inputs, {});
    for (const [splitBytes, blockBytes] of [
      [400_000, 65_536],
      [70_001, 257],
    ] as const) {
      const splits = await planSplits({ inputs, reader, splitBytes });
      const found: string[] = [];
      for (const split of splits)
        for await (const { records } of fileRecords(reader, { blockBytes, isQuiet: true }).batches(split))
          found.push(...records.map((row) => (row as { word: string }).word));
      expect(splits.length).toBeGreaterThan(1);
      expect(found).toEqual(words);
    }
  },
);
