/** What the first bytes of a file say about how to read it, or whether it can be read at all. */
import { constants, gunzipSync } from "node:zlib";
import { FanfoldError } from "@fanfold/job";
import { insidePacked, notText, signatureOf } from "../bytes/file-signature.js";

/** The magic number and "deflate", the only method there is (RFC 1952, 2.3.1). No valid UTF-8 text starts so. */
const gzipMagic: readonly number[] = [0x1f, 0x8b, 0x08];
/** Compressed bytes that are enough to see what is inside. */
const glimpseBytes = 1024;

/** Compressed formats that are read as what they decompress to, by the names of their programs. */
export type Packing = "gzip" | "zstd" | "bzip2";

/**
 * How a file that starts with `head` is compressed, if it is.
 *
 * @throws `INPUT_CORRUPT` when only its name says so.
 */
export function packingOf(path: string, head: Buffer): Packing | undefined {
  const packing = isGzip(head) ? "gzip" : signatureOf(head)?.packing;
  if (packing !== undefined || head.length === 0 || !/\.gz$/i.test(path)) return packing;
  const message = `${path} is named .gz, but has no gzip header; rename it if it is not compressed`;
  throw new FanfoldError("INPUT_CORRUPT", message, { details: { path, offset: 0 } });
}

function isGzip(head: Buffer): boolean {
  return gzipMagic.every((byte, index) => head[index] === byte);
}

/**
 * @throws `INPUT_UNSUPPORTED` for a file that is known to be something else, also inside of gzip data. What other compressed files hold,
 * their readers see.
 */
export function checkIsText(path: string, head: Buffer): void {
  if (isGzip(head)) checkUnpacked(path, unpackedStart(head), "gzip");
  const signature = signatureOf(head);
  if (signature !== undefined && signature.packing === undefined) throw notText(path, signature);
}

/** @throws `INPUT_UNSUPPORTED` for compressed data that is known to be something else than text; `start` is what it begins with. */
export function checkUnpacked(path: string, start: Buffer, packing: Packing): void {
  const signature = signatureOf(start);
  if (signature !== undefined) throw notText(path, insidePacked(signature, packing));
}

/** What the data decompresses to, as far as it is given; nothing where it is damaged, which its reader will report. */
function unpackedStart(head: Buffer): Buffer {
  try {
    return gunzipSync(head.subarray(0, glimpseBytes), { finishFlush: constants.Z_SYNC_FLUSH });
  } catch {
    return Buffer.alloc(0);
  }
}
