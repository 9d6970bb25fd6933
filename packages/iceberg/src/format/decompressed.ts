/** Decompresses metadata files and Avro blocks. A few kilobytes can stand for gigabytes, so the result has a limit. */
import zlib from "node:zlib";

/** The metadata of a table with 100,000 snapshots has about a quarter of this. */
const bytesMax = 256 * 1024 * 1024;
const tooLarge = `it has more than ${bytesMax / 2 ** 20} MiB when decompressed`;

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
    if (length > bytesMax) throw new Error(tooLarge);
    const { decompressPage } = await import("hyparquet/src/datapage.js");
    return Buffer.from(decompressPage(bytes.subarray(0, -4), length, "SNAPPY", undefined));
  }
  const decompress = codecs.get(codec);
  if (decompress === undefined) throw new Error(`it is compressed with ${codec}, which Fanfold cannot read`);
  try {
    return decompress(bytes, { maxOutputLength: bytesMax });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "ERR_BUFFER_TOO_LARGE") throw cause;
    throw new Error(tooLarge, { cause });
  }
}
