/** Decompresses Avro blocks, and the metadata files of Iceberg. A few kilobytes can stand for gigabytes, so the result has a limit. */
import zlib from "node:zlib";
import { bzip2Decompressor } from "@fanfold/stores";

/** The metadata of a table with 100,000 snapshots has about a quarter of this. */
export const blockBytesMax: number = 256 * 1024 * 1024;
const tooLarge = `it has more than ${blockBytesMax / 2 ** 20} MiB when decompressed`;

const codecs = new Map<string, (bytes: Buffer, options: { maxOutputLength: number }) => Buffer>([
  ["gzip", zlib.gunzipSync],
  ["deflate", zlib.inflateRawSync],
  ["zstandard", zlib.zstdDecompressSync],
]);

/** @param codec `gzip`, or the name of a codec in Avro. @throws `Error` if the data is damaged or too large */
export async function decompressed(codec: string, bytes: Buffer): Promise<Buffer> {
  if (codec === "null") return bytes;
  if (codec === "snappy") {
    // The data begins with its length as a varint, and ends in a checksum.
    const digits = bytes.subarray(0, bytes.findIndex((byte) => byte < 0x80) + 1);
    const length = digits.reduceRight((sum, byte) => sum * 0x80 + (byte & 0x7f), 0);
    if (length > blockBytesMax) throw new Error(tooLarge);
    const { decompressPage } = await import("hyparquet/src/datapage.js");
    const data = Buffer.from(decompressPage(bytes.subarray(0, -4), length, "SNAPPY", undefined));
    if (zlib.crc32(data) !== bytes.readUInt32BE(bytes.length - 4))
      throw new Error("a block has a wrong checksum");
    return data;
  }
  if (codec === "bzip2") return await fromBzip2(bytes);
  const decompress = codecs.get(codec);
  if (decompress === undefined) throw new Error(`it is compressed with ${codec}, which Fanfold cannot read`);
  try {
    return decompress(bytes, { maxOutputLength: blockBytesMax });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "ERR_BUFFER_TOO_LARGE") throw cause;
    throw new Error(tooLarge, { cause });
  }
}

async function fromBzip2(bytes: Buffer): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let length = 0;
  for await (const piece of (await bzip2Decompressor()).decompress(bytes, true)) {
    length += piece.length;
    if (length > blockBytesMax) throw new Error(tooLarge);
    pieces.push(Buffer.from(piece));
  }
  return Buffer.concat(pieces);
}
