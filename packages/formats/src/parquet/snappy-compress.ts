/**
 * Compresses pages in Snappy's format (format_description.txt in github.com/google/snappy).
 *
 * It is about as fast as a WebAssembly build, and also works where WebAssembly is unavailable. Each `| 0`
 * avoids an overflow check.
 */
import { putVarint } from "./hybrid-runs.js";

/** Matches are sought within a block, so their offsets have 16 bits. */
const blockBytes = 64 * 1024;
const hashBits = 14;
/** The last position in the block of each four-byte sequence, by its hash. */
const seen = new Uint16Array(1 << hashBits);
/** The size of the reused output buffer. It is enough for all but unusually large pages. */
const sharedBytes = 1536 * 1024;
let shared: Uint8Array | undefined;

/** Compresses one page. The result is valid until the next call. */
export function snappyCompress(input: Uint8Array): Uint8Array {
  const most = 32 + input.length + Math.ceil(input.length / 6);
  shared ??= new Uint8Array(sharedBytes);
  const output = most <= sharedBytes ? shared : new Uint8Array(most);
  const [source, target] = [
    new DataView(input.buffer, input.byteOffset, input.length),
    new DataView(output.buffer),
  ];
  let at = putVarint(output, 0, input.length);
  for (let start = 0; start < input.length; start += blockBytes)
    at = compressBlock(source, start, Math.min(input.length, start + blockBytes), target, at);
  return output.subarray(0, at);
}

function compressBlock(
  source: DataView,
  start: number,
  end: number,
  target: DataView,
  first: number,
): number {
  const table = seen.fill(0);
  // Stop early, because this loop and `putLiteral` read whole words beyond the position.
  const limit = (end - 8) | 0;
  let at = first | 0;
  let literal = start | 0;
  // Skip ahead faster in data that does not compress: the step grows by one byte for every 32 misses.
  let misses = 32;
  for (let position = (start + 1) | 0; position < limit;) {
    const word = source.getInt32(position, true);
    const hash = Math.imul(word, 0x9e3779b1 | 0) >>> (32 - hashBits);
    const candidate = (start + table[hash]!) | 0;
    table[hash] = position - start;
    if (source.getInt32(candidate, true) !== word) {
      position = (position + (misses >> 5)) | 0;
      misses = (misses + (misses >> 5)) | 0;
      continue;
    }
    let length = 4;
    for (; ((position + length) | 0) < limit; length = (length + 4) | 0) {
      const difference =
        source.getInt32((position + length) | 0, true) ^ source.getInt32((candidate + length) | 0, true);
      if (difference === 0) continue;
      length = (length + ((31 - Math.clz32(difference & -difference)) >> 3)) | 0;
      break;
    }
    if (position > literal) at = putLiteral(source, literal, position, target, at);
    at = putCopy(target, at, (position - candidate) | 0, length);
    position = (position + length) | 0;
    literal = position;
    misses = 32;
  }
  return literal < end ? putLongLiteral(source, literal, end, target, at) : at;
}

/** Writes a literal. It may read and write up to three bytes beyond its end. */
function putLiteral(source: DataView, from: number, to: number, target: DataView, at: number): number {
  const length = (to - from) | 0;
  if (length > 60) return putLongLiteral(source, from, to, target, at);
  target.setUint8(at, (length - 1) << 2);
  for (let i = 0; i < length; i = (i + 4) | 0)
    target.setInt32((at + 1 + i) | 0, source.getInt32((from + i) | 0, true), true);
  return (at + 1 + length) | 0;
}

function putLongLiteral(source: DataView, from: number, to: number, target: DataView, at: number): number {
  const length = to - from;
  const isShort = length <= 60;
  target.setInt32(at, isShort ? (length - 1) << 2 : (61 << 2) | ((length - 1) << 8), true);
  const start = at + (isShort ? 1 : 3);
  new Uint8Array(target.buffer).set(new Uint8Array(source.buffer, source.byteOffset + from, length), start);
  return start + length;
}

function putCopy(target: DataView, first: number, offset: number, length: number): number {
  let at = first;
  let rest = length;
  // One Snappy copy covers at most 64 bytes, and at least 4 must remain for the last one.
  for (; rest > 64; at = (at + 3) | 0) {
    const part = rest < 68 ? 60 : 64;
    target.setInt32(at, 2 | ((part - 1) << 2) | (offset << 8), true);
    rest = (rest - part) | 0;
  }
  const isShort = rest < 12 && offset < 2048;
  const tag = isShort ? 1 | ((rest - 4) << 2) | ((offset >> 8) << 5) : 2 | ((rest - 1) << 2);
  target.setInt32(at, tag | (offset << 8), true);
  return (at + (isShort ? 2 : 3)) | 0;
}
