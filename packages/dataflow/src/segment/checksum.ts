/**
 * Computes CRC-32 checksums. A shuffle with many partitions has millions of tiny blocks. Their checksums are
 * computed in JavaScript, because the call to zlib would cost more than the computation.
 */
import { crc32 } from "node:zlib";

const loopedBytesMax = 128;
const polynomial = 0xedb88320;

const table = Int32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte;
  for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? polynomial ^ (sum >>> 1) : sum >>> 1;
  return sum;
});

/** Returns the same number as `zlib.crc32` does for `bytes[start, end)`. */
export function checksumOf(bytes: Buffer, start: number, end: number): number {
  if (end - start > loopedBytesMax) return crc32(bytes.subarray(start, end));
  let sum = -1;
  for (let i = start; i < end; i++) sum = table[(sum ^ bytes[i]!) & 0xff]! ^ (sum >>> 8);
  return ~sum >>> 0;
}
