/** Inputs of other formats; the bytes are what the formats' own programs wrote of "red\nblue\n". */
import { execFileSync } from "node:child_process";
import { gzipSync } from "node:zlib";
import { fixedRecords, textLines, wholeFiles } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { planSplits } from "../../tables/src/index.js";
import { fileOf, recordsOf, rowsIn, temporaryFolder } from "./files.js";
import { withWarnings } from "./warnings.js";

const folder = temporaryFolder();
const { reader } = textLines();
const samples = {
  xz: "/Td6WFoAAATm1rRGAgAhARYAAAB0L+WjAQAIcmVkCmJsdWUKAAAAABLgplYV3P7EAAEhCWwYxdUftvN9AQAAAAAEWVo=",
  lz4: "BCJNGGRApwkAAIByZWQKYmx1ZQoAAAAAOhMMDA==",
  zip: "UEsDBAoAAAAAAKselV1jqlJGCQAAAAkAAAABABwAd1VUCQADsaIoa7GiKGt1eAsAAQQAAAAABAAAAABy",
  sqlite: "U1FMaXRlIGZvcm1hdCAzABAAAQE=",
} as const;

async function refusalOf(path: string): Promise<string> {
  const plan = planSplits({ inputs: [path], reader, splitBytes: undefined });
  return plan.then(
    () => "none",
    ({ code, message }) => `${code} ${message}`,
  );
}

describe("an input that is not text", () => {
  test.each([
    ["xz", "compressed with xz", (path: string) => `xz -dc ${path}.packed > ${path}`],
    ["lz4", "compressed with lz4", (path: string) => `lz4 -dc ${path}.packed > ${path}`],
    ["zip", "a zip archive", (path: string) => `unzip ${path}.packed`],
    ["sqlite", "an SQLite database", (path: string) => `sqlite3 -csv -header ${path}.packed`],
  ] as const)("is refused by its first bytes before any work: %s", async (name, is, command) => {
    const path = fileOf(folder, `${name}.packed`, Buffer.from(samples[name], "base64"));
    const refusal = await refusalOf(path);
    expect(refusal).toContain(`INPUT_UNSUPPORTED ${path} is ${is}, not text`);
    expect(refusal).toContain(command(path.replace(".packed", "")));
  });

  test("is recognised inside gzip data too, and a tar archive by its checksum alone", async () => {
    fileOf(folder, "words.txt", "red\nblue\n");
    // The tar of macOS has another name for the last one.
    for (const format of ["ustar", "v7", "pax", process.platform === "darwin" ? "gnutar" : "gnu"]) {
      const archive = execFileSync("tar", ["-C", folder, `--format=${format}`, "-c", "words.txt"]);
      const plain = fileOf(folder, `${format}.data`, archive);
      expect(await refusalOf(plain)).toContain(
        `is a tar archive, not text; read its members with inArchives(), or convert it to text first: tar -xf ${plain}`,
      );
      const packed = fileOf(folder, `${format}.gz`, gzipSync(archive));
      expect(await refusalOf(packed)).toContain(
        `is a tar archive, not text; read its members with inArchives(), or convert it to text first: tar -xf ${packed}`,
      );
    }
    const twice = fileOf(folder, "twice.xz.gz", gzipSync(Buffer.from(samples.xz, "base64")));
    expect(await refusalOf(twice)).toContain(`gzip -dc ${twice} > ${folder}/twice.xz`);
  });

  test("is no matter to readers of bytes, while wholeFiles names what it cannot decode", async () => {
    const path = fileOf(folder, "whole.xz", Buffer.from(samples.xz, "base64"));
    const records = fixedRecords({ bytes: 2 });
    expect(await planSplits({ inputs: [path], reader: records.reader, splitBytes: undefined })).toHaveLength(
      1,
    );
    const splits = await planSplits({ inputs: [path], reader: wholeFiles().reader, splitBytes: undefined });
    await expect(recordsOf(wholeFiles().reader, splits[0]!.ranges)).rejects.toMatchObject({
      code: "INPUT_ENCODING",
      message: expect.stringContaining("compressed with xz"),
    });
  });

  test("has a command for its name that a shell understands", async () => {
    const name = "Ann's $HOME `list`; (1).txt";
    const path = fileOf(folder, `${name}.xz`, Buffer.from(samples.xz, "base64"));
    const command = (await refusalOf(path)).split("first: ")[1]!;
    const words = command.replace("xz -dc", "printf '%s\\n'").replace(" > ", " ");
    expect(execFileSync("sh", ["-c", words], { encoding: "utf8" })).toBe(`${path}\n${folder}/${name}\n`);
  });

  test.each([
    "BZh is a word",
    "PK\n",
    "%PDF is not one",
    "7z\n",
    "Rar!\n",
    "ustar".padStart(262, "a"),
    "Obj\n",
  ])("is not seen in a text: %s", async (text) => {
    expect(await refusalOf(fileOf(folder, "text", text))).toBe("none");
  });
});

test("wholeFiles() refuses an archive as text, unless the job reads any bytes", async () => {
  fileOf(folder, "poem.txt", "roses\n");
  const archive = execFileSync("tar", ["-cf", "-", "-C", folder, "poem.txt"]);
  for (const path of [fileOf(folder, "poems", archive), fileOf(folder, "poems.tgz", gzipSync(archive))]) {
    await expect(rowsIn(wholeFiles().reader, path)).rejects.toMatchObject({
      code: "INPUT_UNSUPPORTED",
      message: expect.stringContaining("tar -xf"),
    });
    expect(await rowsIn(wholeFiles({ as: "bytes" }).reader, path)).toHaveLength(1);
    const lenient = await withWarnings(() => rowsIn(wholeFiles({ encoding: "latin1" }).reader, path));
    expect([lenient.result.length, lenient.warnings]).toEqual([1, expect.stringContaining("a tar archive")]);
  }
  expect(await rowsIn(wholeFiles().reader, fileOf(folder, "letter.rtf", "{\\rtf1 dear}"))).toHaveLength(1);
});
