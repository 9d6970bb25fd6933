/** Determines from a file's first bytes whether it is compressed, and whether it can be read as text. */
import { constants, gunzipSync } from "node:zlib";
import { FanfoldError } from "@fanfold/job";
import {
  DecompressingReader,
  GzipReader,
  type InputFile,
  insideCompressed,
  notText,
  signatureOf,
} from "@fanfold/stores";

/**
 * The gzip magic number, followed by the only compression method, deflate (RFC 1952, 2.3.1). No valid UTF-8
 * text starts with these bytes.
 */
const gzipMagic: readonly number[] = [0x1f, 0x8b, 0x08];
/** How many compressed bytes are decompressed to identify the content. */
const glimpseBytes = 1024;

/** The compression formats that are decompressed transparently, named after their programs. */
export type Compression = "gzip" | "zstd" | "bzip2";

/**
 * Returns the compression of a file that starts with `head`; undefined if it has none.
 *
 * @throws `INPUT_CORRUPT` if the file is named `.gz` but has no gzip header
 */
export function compressionOf(path: string, head: Buffer): Compression | undefined {
  const compression = isGzip(head) ? "gzip" : signatureOf(head)?.compression;
  if (compression !== undefined || head.length === 0 || !/\.gz$/i.test(path)) return compression;
  const message = `${path} is named .gz, but has no gzip header; rename it if it is not compressed`;
  throw new FanfoldError("INPUT_CORRUPT", message, { details: { path, offset: 0 } });
}

function isGzip(head: Buffer): boolean {
  return gzipMagic.every((byte, index) => head[index] === byte);
}

/**
 * @throws `INPUT_UNSUPPORTED` if the file, or the content of a gzip file, has a known binary format. Readers
 *   check the content of other compressed files.
 */
export function checkIsText(path: string, head: Buffer): void {
  if (isGzip(head)) checkDecompressed(path, decompressedStart(head), "gzip");
  const signature = signatureOf(head);
  if (signature !== undefined && signature.compression === undefined) throw notText(path, signature);
}

/**
 * @throws `INPUT_UNSUPPORTED` if `start`, the beginning of the decompressed data, has a known binary format
 */
export function checkDecompressed(path: string, start: Buffer, compression: Compression): void {
  const signature = signatureOf(start);
  if (signature !== undefined) throw notText(path, insideCompressed(signature, compression));
}

/**
 * Decompresses the beginning of gzip data. The result is empty for damaged data, which the reader reports
 * later.
 */
function decompressedStart(head: Buffer): Buffer {
  try {
    return gunzipSync(head.subarray(0, glimpseBytes), { finishFlush: constants.Z_SYNC_FLUSH });
  } catch {
    return Buffer.alloc(0);
  }
}

/** Opens a decompressing reader. The compression library is loaded on first use. */
export async function decompressedBytes(
  file: InputFile,
  compression: Compression,
): Promise<GzipReader | DecompressingReader> {
  return compression === "gzip" ? new GzipReader(file) : DecompressingReader.open(file, compression);
}
