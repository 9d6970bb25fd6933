/**
 * The LZ4 frame format, in which Arrow compresses its buffers ("LZ4 Frame Format Description" and "LZ4 Block Format Description").
 *
 * Frames are decoded by `lz4-napi` where that native addon loads. The JavaScript decoder is the fallback, as on Spark and Hadoop, whose
 * tasks run from one JavaScript file. Frames are always encoded in JavaScript, so that a file has the same bytes on every machine.
 *
 * No JavaScript package can replace this code. The block decoder of `hyparquet-compressors` cannot follow matches into the previous block,
 * which pyarrow writes. `lz4js` checks no bounds, and breaks the rules for the end of a block.
 */
import { createRequire } from "node:module";

const magic = 0x184d2204;
/** Version 1, independent blocks of at most 4 MiB, no checksums; then the checksum of these two bytes. */
const frameStart: Buffer = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x70, 0x73]);
const blockBytesMax = 4 * 1024 * 1024;
const flags = { blockChecksums: 0x10, contentSize: 0x08, contentChecksum: 0x04, dictionary: 0x01 } as const;
/** Added to the size of a block that is stored as it is. */
const storedBlock = 2 ** 31;
const matchBytesMin = 4;
const distanceMax = 65_535;
/** The largest length that a token holds. With this value, the length continues in further bytes. */
const tokenLengthMax = 15;
/** One byte of input gives no more output than this. */
const ratioMax = 255;

interface Frame {
  /** The frame without any bytes that follow it. */
  readonly bytes: Buffer;
  /** The position of the first block in `bytes`. */
  readonly blocksStart: number;
  /** The most bytes that the blocks can decompress to, according to the block size in the frame's header. */
  readonly contentBytesMax: number;
}

export type FrameDecoder = (frame: Buffer) => Buffer;

/** Null if the addon cannot be loaded, and undefined until the first attempt. */
let addonDecoder: FrameDecoder | null | undefined;

/** Returns the decoder of `lz4-napi`, or null if the package is missing or has no build for this platform. */
export function nativeDecoder(): FrameDecoder | null {
  if (addonDecoder !== undefined) return addonDecoder;
  try {
    const addon = createRequire(import.meta.url)("lz4-napi") as typeof import("lz4-napi");
    addonDecoder = addon.decompressFrameSync;
  } catch {
    addonDecoder = null;
  }
  return addonDecoder;
}

/**
 * Decompresses a frame whose content has `length` bytes. A wrong checksum is not an error: Arrow's writers add no checksums.
 *
 * @throws for damaged data, or data of another length
 */
export function decompressLz4(
  bytes: Uint8Array,
  length: number,
  native: FrameDecoder | null = nativeDecoder(),
): Uint8Array {
  if (length > bytes.length * ratioMax) throw damaged();
  const frame = parseFrame(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  return (native && decodeNatively(frame, length, native)) ?? decodeInJavaScript(frame, length);
}

function parseFrame(source: Buffer): Frame {
  if (source.readUInt32LE(0) !== magic) throw damaged();
  const has = (flag: number): boolean => (source[4]! & flag) !== 0;
  const blocksStart = frameStart.length + (has(flags.contentSize) ? 8 : 0) + (has(flags.dictionary) ? 4 : 0);
  let blocks = 0;
  const end = forEachBlock(source, blocksStart, () => {
    blocks += 1;
  });
  // The codes 4 to 7 stand for 64 KiB, 256 KiB, 1 MiB and 4 MiB.
  const blockSizeCode = (source[5]! >> 4) & 7;
  return {
    bytes: source.subarray(0, end + (has(flags.contentChecksum) ? 4 : 0)),
    blocksStart,
    contentBytesMax: blocks * 256 * 4 ** blockSizeCode,
  };
}

/** Visits the blocks from `start` on, and returns the position after the mark that ends them. */
function forEachBlock(
  frame: Buffer,
  start: number,
  visit: (block: Buffer, isStored: boolean) => void,
): number {
  const checksumBytes = (frame[4]! & flags.blockChecksums) === 0 ? 0 : 4;
  let at = start;
  for (let header = frame.readUInt32LE(at); header !== 0; header = frame.readUInt32LE(at)) {
    const size = header % storedBlock;
    visit(frame.subarray(at + 4, at + 4 + size), header >= storedBlock);
    at += 4 + size + checksumBytes;
  }
  return at + 4;
}

/** Returns undefined if the addon is not safe to use or rejects the frame. The JavaScript decoder then decides whether it is damaged. */
function decodeNatively(frame: Frame, length: number, native: FrameDecoder): Uint8Array | undefined {
  // The addon takes no limit for its output, so a damaged frame could otherwise fill the memory.
  if (frame.contentBytesMax > length + blockBytesMax) return undefined;
  try {
    const content = native(frame.bytes);
    return content.length === length ? new Uint8Array(content.buffer, content.byteOffset, length) : undefined;
  } catch {
    return undefined;
  }
}

function decodeInJavaScript(frame: Frame, length: number): Uint8Array {
  const target = new Uint8Array(length);
  let filled = 0;
  forEachBlock(frame.bytes, frame.blocksStart, (bytes, isStored) => {
    if (isStored) target.set(bytes, filled);
    filled = isStored ? filled + bytes.length : decompressBlock(bytes, target, filled);
  });
  if (filled !== length) throw damaged();
  return target;
}

/** Decompresses one block into `target` at `start`, and returns the position after the output. */
function decompressBlock(block: Uint8Array, target: Uint8Array, start: number): number {
  let to = start;
  for (let at = 0; at < block.length;) {
    const token = block[at++]!;
    let literals = token >> 4;
    for (let more = literals === tokenLengthMax; more; more = block[at++] === 255) literals += block[at] ?? 0;
    if (at + literals > block.length || to + literals > target.length) throw damaged();
    for (const end = at + literals; at < end;) target[to++] = block[at++]!;
    if (at === block.length) break;
    const distance = block[at++]! | (block[at++]! << 8);
    let match = token & tokenLengthMax;
    for (let more = match === tokenLengthMax; more; more = block[at++] === 255) match += block[at] ?? 0;
    const end = to + match + matchBytesMin;
    if (at > block.length || distance === 0 || distance > to || end > target.length) throw damaged();
    // Copy byte by byte, because a match may overlap its own output.
    for (; to < end; to += 1) target[to] = target[to - distance]!;
  }
  return to;
}

function damaged(): Error {
  return new Error("LZ4 data is damaged");
}

export function compressLz4(bytes: Uint8Array): Uint8Array {
  const source = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const parts: Uint8Array[] = [frameStart];
  for (let at = 0; at < source.length; at += blockBytesMax) {
    const block = source.subarray(at, at + blockBytesMax);
    const compressed = compressBlock(block);
    const isStored = compressed.length >= block.length;
    const header = Buffer.alloc(4);
    header.writeUInt32LE(isStored ? storedBlock + block.length : compressed.length);
    parts.push(header, isStored ? block : compressed);
  }
  return Buffer.concat([...parts, Buffer.alloc(4)]);
}

const hashBits = 14;
/** A block ends with this many literals, and its last match starts at least `lastMatchBytes` before its end. */
const lastLiterals = 5;
const lastMatchBytes = 12;

/**
 * Compresses one block greedily: it takes the first match that a hash table finds. The longer it finds none,
 * the more positions it skips.
 */
function compressBlock(block: Buffer): Uint8Array {
  const target = Buffer.allocUnsafe(block.length + Math.ceil(block.length / 255) + 16);
  const seen = new Int32Array(2 ** hashBits).fill(-distanceMax - 1);
  let [to, anchor] = [0, 0];
  const writeLength = (length: number): void => {
    if (length < tokenLengthMax) return;
    let rest = length - tokenLengthMax;
    for (; rest >= 255; rest -= 255) target[to++] = 255;
    target[to++] = rest;
  };
  const writeLiterals = (end: number, match: number): void => {
    target[to++] = (Math.min(end - anchor, tokenLengthMax) << 4) | Math.min(match, tokenLengthMax);
    writeLength(end - anchor);
    while (anchor < end) target[to++] = block[anchor++]!;
  };
  for (let at = 0; at + lastMatchBytes <= block.length;) {
    const word = block.readInt32LE(at);
    const hash = Math.imul(word, 0x9e3779b1) >>> (32 - hashBits);
    const distance = at - seen[hash]!;
    seen[hash] = at;
    if (distance > distanceMax || block.readInt32LE(at - distance) !== word) {
      at += 1 + ((at - anchor) >> 6);
      continue;
    }
    let end = at + matchBytesMin;
    while (end < block.length - lastLiterals && block[end] === block[end - distance]) end += 1;
    writeLiterals(at, end - at - matchBytesMin);
    to = target.writeUInt16LE(distance, to);
    writeLength(end - at - matchBytesMin);
    anchor = end;
    at = end;
  }
  writeLiterals(block.length, 0);
  return target.subarray(0, to);
}
