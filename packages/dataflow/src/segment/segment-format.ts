/**
 * The layout of a segment file, which holds the output of one map attempt for the reducers.
 *
 *     partition 0: block block …   partition 1: block …   …   index   trailer
 *
 * A *block* is a header of 36 bytes and a payload, which may be compressed. The payload is columnar: key
 * lengths, value lengths, key bytes, value bytes. Lengths that are all equal are written once.
 * A CRC-32 covers every byte: the header has its own and the payload's,
 * and the trailer has the index's. A block records its partition, its number within it, and whether it is the
 * last. This detects a slice that was truncated, repeated or mixed up at a block boundary. All numbers are
 * little-endian.
 */
import { checksumOf } from "./checksum.js";

export const blockMagic = 0x31424646;
export const trailerMagic = 0x31544646;
export const blockHeaderBytes = 36;
export const indexEntryBytes = 16;
/**
 * The size of a segment's trailer: index offset (8), partitions (4), digest (32), CRC-32 of the index and the
 * trailer so far (4), magic (4).
 */
export const trailerBytes = 52;
export const digestBytes = 32;

/**
 * The size of a payload's header. It has the widths of the key lengths and of the value lengths (one byte
 * each, 0 if all are equal), 2 unused bytes, and the common key length and value length.
 */
export const payloadHeadBytes = 12;

export const codecStored = 0;
export const codecLz4 = 1;
const flagLast = 0x100;

export interface BlockHeader {
  readonly partition: number;
  /** Number of the block within its partition, from 0. */
  readonly sequence: number;
  readonly records: number;
  readonly rawBytes: number;
  readonly storedBytes: number;
  readonly codec: number;
  readonly isLast: boolean;
  readonly payloadCrc: number;
}

/** A block's entry in the outline of a slice; see `outline.ts`. */
export interface OutlinedBlock {
  readonly records: number;
  readonly firstKey: Buffer;
  readonly lastKey: Buffer;
}

export function writeBlockHeader(target: Buffer, at: number, header: BlockHeader): void {
  target.writeUInt32LE(blockMagic, at);
  target.writeUInt32LE(header.partition, at + 4);
  target.writeUInt32LE(header.sequence, at + 8);
  target.writeUInt32LE(header.records, at + 12);
  target.writeUInt32LE(header.rawBytes, at + 16);
  target.writeUInt32LE(header.storedBytes, at + 20);
  target.writeUInt32LE(header.codec | (header.isLast ? flagLast : 0), at + 24);
  target.writeUInt32LE(header.payloadCrc, at + 28);
  target.writeUInt32LE(checksumOf(target, at, at + 32), at + 32);
}

/** Returns the header at `at`; `undefined` if the bytes are not a valid header. */
export function readBlockHeader(bytes: Buffer, at: number): BlockHeader | undefined {
  if (bytes.readUInt32LE(at) !== blockMagic) return undefined;
  if (bytes.readUInt32LE(at + 32) !== checksumOf(bytes, at, at + 32)) return undefined;
  const flags = bytes.readUInt32LE(at + 24);
  return {
    partition: bytes.readUInt32LE(at + 4),
    sequence: bytes.readUInt32LE(at + 8),
    records: bytes.readUInt32LE(at + 12),
    rawBytes: bytes.readUInt32LE(at + 16),
    storedBytes: bytes.readUInt32LE(at + 20),
    // An unknown flag makes the codec unknown, so a block of another layout is refused.
    codec: flags & ~flagLast,
    isLast: (flags & flagLast) !== 0,
    payloadCrc: bytes.readUInt32LE(at + 28),
  };
}

/**
 * Returns the bytes needed to store each length in the range `[least, most]`: 1, 2 or 4, or 0 if all lengths
 * are equal.
 */
export function widthOf(least: number, most: number): number {
  if (least === most) return 0;
  return most < 0x100 ? 1 : most < 0x10000 ? 2 : 4;
}

/** Reads one length from a column of this width. */
export function readLength(bytes: Buffer, at: number, width: number): number {
  if (width === 1) return bytes[at]!;
  if (width === 2) return bytes[at]! | (bytes[at + 1]! << 8);
  return bytes.readUInt32LE(at);
}

/** The name of a segment in the work folder of the attempt that wrote it. */
export const segmentFileName = "segment";
