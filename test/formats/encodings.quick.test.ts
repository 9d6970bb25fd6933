import { join } from "node:path";
import { expect, it } from "vitest";
import { callIn, folderOf, read, refusal } from "./guessed-files.js";

const fileOf = (before: string, hex: string, after: string): Buffer =>
  Buffer.concat([Buffer.from(before), Buffer.from(hex, "hex"), Buffer.from(after)]);

// The bytes are those of Python's codecs.
it.each([
  ["windows-1252", "„Gruß“ à 5 €", "84477275df9320e020352080"],
  ["windows-1250", "Győr Łódź", "4779f57220a3f3649f"],
  ["windows-1251", "Москва", "cceef1eae2e0"],
  ["koi8-r", "Самара", "f3c1cdc1d2c1"],
  ["windows-1253", "Αθήνα", "c1e8deede1"],
  ["windows-1254", "Eskişehir Iğdır", "45736b69fe656869722049f064fd72"],
  ["windows-1255", "חיפה", "e7e9f4e4"],
  ["windows-1257", "Rīga Šiauliai", "52ee676120d06961756c696169"],
  ["macintosh", "crème brûlée", "63728f6d652062729e6c8e65"],
  ["shift_jis", "東京 表示", "938c8b9e20955c8ea6"],
  ["gbk", "北京 乌鲁木齐", "b1b1bea920cedac2b3c4bec6eb"],
  ["big5", "臺北 成功", "bb4fa55f20a6a8a55c"],
  ["euc-kr", "서울 부산", "bcadbfef20bacebbea"],
])("a table in %s needs that option", async (encoding, town, hex) => {
  const path = folderOf({ "a.csv": fileOf("n,town\r\n1,Ulm\r\n2,", hex, "\r\n") });
  const message = await refusal(path);
  expect(message).toContain(`not UTF-8: line 3 of ${join(path, "a.csv")}`);
  expect(message).toMatch(/guess\(\{ encoding: "windows-1252" \}\)|the option encoding/);
  expect(await read(path, `guess({ encoding: "${encoding}" })`)).toEqual(
    await read(folderOf({ "a.csv": `n,town\n1,Ulm\n2,${town}\n` })),
  );
});

it.each([
  ["a header", "a.csv", "n,", "\n1,2\n", 1, { n: 1, "°C": 2 }],
  [
    "a row after the sample",
    "a.csv",
    `n,unit\n${"1,kelvin\n".repeat(40_000)}2,`,
    "\n",
    40_002,
    { unit: "°C" },
  ],
  ["a JSON document", "a.json", '[{"unit":"', '"\n}]', 1, { unit: "°C" }],
])("the call in the message reads %s", async (_, name, before, after, line, last) => {
  const path = folderOf({ [name]: fileOf(before, "b043", after) });
  const message = await refusal(path);
  expect(message).toContain(`line ${line} of`);
  expect((await read(path, callIn(message))).rows.at(-1)).toMatchObject(last);
});

it("a byte order mark names the encoding of its file", async () => {
  const text = "\uFEFFn,word\n0,año\n";
  const path = folderOf({
    "a.csv": Buffer.from(text.slice(1), "latin1"),
    "b.csv": text,
    "c.csv": Buffer.from(text, "utf16le"),
  });
  const { rows } = await read(path, 'guess({ encoding: "windows-1252" })');
  expect(rows.map((row) => row["word"])).toEqual(["año", "año", "año"]);
});
