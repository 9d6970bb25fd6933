import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32, deflateRawSync, gzipSync, zstdCompressSync } from "node:zlib";
import { decompressed } from "@fanfold/formats";
import { expect, it } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { Table } from "../src/format/table.js";

const folder = temporaryFolder();
const text = Buffer.from("metadata");

it.each([
  ["gzip", gzipSync(text)],
  ["deflate", deflateRawSync(text)],
  ["zstandard", zstdCompressSync(text)],
  ["snappy", Buffer.from([8, 7 << 2, ...text, ...Buffer.from(Uint32Array.of(crc32(text)).buffer).swap32()])],
])("%s is decompressed", async (codec, bytes) => {
  expect(await decompressed(codec, bytes)).toEqual(text);
});

it("a metadata file of more than 256 MiB is refused", async () => {
  const path = join(folder, "v1.gz.metadata.json");
  writeFileSync(path, Buffer.concat(Array(257).fill(gzipSync(Buffer.alloc(2 ** 20, " ")))));
  await expect(Table.at(path)).rejects.toMatchObject({
    code: "INPUT_CORRUPT",
    message: expect.stringContaining("more than 256 MiB"),
  });
});

it("a block of Snappy that claims a gigabyte is refused", async () => {
  const bytes = Buffer.from([0x80, 0x80, 0x80, 0x80, 4, 0, 0, 0, 0]);
  await expect(decompressed("snappy", bytes)).rejects.toThrow("more than 256 MiB");
});
