/**
 * The compressors of writers. Each call gives a whole gzip member or zstd frame, so a file is a sequence of them, as
 * parallel compressors write it. Writers stay synchronous that way, and their files can be concatenated.
 */
import { constants, crc32, deflateRawSync, gzipSync, zstdCompressSync } from "node:zlib";
import type { CompressionOption } from "@fanfold/job";
import type { Compress, Outlet } from "@fanfold/stores";

/** The default of 6 takes three times as long, for files that are less than a tenth smaller. */
const level = 2;

export function compressorOf(compression: "gzip" | "zstd"): Compress {
  return (bytes) => (compression === "gzip" ? gzipSync(bytes, { level }) : zstdCompressSync(bytes));
}

/**
 * Returns the compressor of one file that is a single gzip member (RFC 1952). Each piece is deflated by itself, and ends on
 * a byte boundary without a final block, so the pieces form one stream.
 */
function oneGzipMember(): Compress {
  let [isFirst, crc, length] = [true, 0, 0];
  const compress = (bytes: Uint8Array): Uint8Array => {
    const piece = (isFirst ? gzipSync : deflateRawSync)(bytes, {
      level,
      finishFlush: constants.Z_SYNC_FLUSH,
    });
    [isFirst, crc, length] = [false, crc32(bytes, crc), length + bytes.length];
    return piece;
  };
  const end = (): Uint8Array => {
    const trailer = Buffer.alloc(8);
    trailer.writeUInt32LE(crc);
    trailer.writeUInt32LE(length % 2 ** 32, 4);
    return Buffer.concat([deflateRawSync(""), trailer]);
  };
  return Object.assign(compress, { end });
}

/** Returns the path and the compressor of a file that is compressed as a whole. */
export function compressedFile(
  path: string,
  spec: object,
): readonly [path: string, compress: Compress | undefined] {
  const { compression } = spec as CompressionOption;
  if (compression === undefined) return [path, undefined];
  // Python's `tarfile` reads only the first member of a stream, and WebDataset opens every shard as a stream.
  if (compression === "gzip" && path.endsWith(".tar")) return [`${path}.gz`, oneGzipMember()];
  return [path + (compression === "gzip" ? ".gz" : ".zst"), compressorOf(compression)];
}

/** Like `compressedFile`, for a writer that may have an `outlet`. Many HTTP clients read only one gzip member. */
export function textOutput(
  path: string,
  spec: object,
): readonly [to: string | Outlet, compress: Compress | undefined] {
  const { outlet, compression } = spec as CompressionOption & { readonly outlet?: Outlet };
  if (outlet === undefined) return compressedFile(path, spec);
  return [outlet, compression === "gzip" ? oneGzipMember() : compression && compressorOf(compression)];
}
