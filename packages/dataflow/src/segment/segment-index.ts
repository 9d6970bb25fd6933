/**
 * The footer of a segment file, with the byte range of each partition. A shuffle server needs nothing else to
 * send a partition.
 */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { copyBuffer } from "@fanfold/records";
import type { SegmentSlice } from "./block-reader.js";
import { corruptSegment, readError } from "./disk-error.js";
import { digestBytes, indexEntryBytes, trailerBytes, trailerMagic } from "./segment-format.js";
import { heldSegment } from "./work-area.js";

/**
 * The bytes `[offset, offset + bytes)` of a segment file, which hold one partition. They can be sent and
 * stored without the rest of the file.
 */
export interface PartitionRange {
  readonly offset: number;
  readonly bytes: number;
  readonly records: number;
}

export interface SegmentIndex {
  readonly partitions: number;
  /** SHA-256 of the records, in hex. */
  readonly digest: string;
  /**
   * Returns the byte range of a partition. @throws RangeError for a partition that the segment does not have.
   */
  partition(index: number): PartitionRange;
}

/** The content of a segment's index, by partition. */
export interface SegmentContents {
  /** Where each partition's bytes end; those of the next one start there. */
  readonly ends: ArrayLike<number>;
  readonly records: ArrayLike<number>;
  readonly dataBytes: number;
  readonly digest: Buffer;
}

/** The index and trailer that end a segment file. */
export function segmentFooter({ ends, records, dataBytes, digest }: SegmentContents): Buffer {
  const indexBytes = ends.length * indexEntryBytes;
  const footer = Buffer.alloc(indexBytes + trailerBytes);
  for (let p = 0; p < ends.length; p++) {
    footer.writeDoubleLE(ends[p]!, p * indexEntryBytes);
    footer.writeDoubleLE(records[p]!, p * indexEntryBytes + 8);
  }
  footer.writeDoubleLE(dataBytes, indexBytes);
  footer.writeUInt32LE(ends.length, indexBytes + 8);
  copyBuffer(digest, footer, indexBytes + 12);
  footer.writeUInt32LE(crc32(footer.subarray(0, indexBytes + 44)), indexBytes + 44);
  footer.writeUInt32LE(trailerMagic, indexBytes + 48);
  return footer;
}

/**
 * Reads and checks the index of a segment file.
 *
 * @throws `SEGMENT_UNAVAILABLE` if the file cannot be read, `SEGMENT_CORRUPT` if it is truncated or damaged.
 */
export function readSegmentIndex(path: string): SegmentIndex {
  const held = heldSegment(path);
  if (held !== undefined)
    return parseIndex(path, (at, length) => held.subarray(at, at + length), held.length);
  let file: number;
  try {
    file = openSync(path, "r");
  } catch (thrown) {
    throw readError(thrown, path);
  }
  try {
    return parseIndex(path, (at, length) => readRange(file, at, length), fstatSync(file).size);
  } catch (thrown) {
    throw readError(thrown, path);
  } finally {
    closeSync(file);
  }
}

/**
 * Returns one partition of a segment. Partitions are numbered consecutively across all exchanges in the
 * segment, and `index` is such a number.
 */
export function sliceOf(path: string, index: number, order: number): SegmentSlice {
  const { offset, bytes } = readSegmentIndex(path).partition(index);
  const held = heldSegment(path);
  return {
    path,
    start: offset,
    end: offset + bytes,
    order,
    ...(held && { cached: { start: 0, bytes: held } }),
  };
}

function parseIndex(path: string, read: (at: number, length: number) => Buffer, size: number): SegmentIndex {
  const trailerAt = size - trailerBytes;
  if (trailerAt < 0) throw corruptSegment(path, size, "the file is too short");
  const trailer = read(trailerAt, trailerBytes);
  if (trailer.readUInt32LE(trailerBytes - 4) !== trailerMagic)
    throw corruptSegment(path, trailerAt, "no trailer");
  const indexAt = trailer.readDoubleLE(0);
  const partitions = trailer.readUInt32LE(8);
  if (indexAt + partitions * indexEntryBytes !== trailerAt)
    throw corruptSegment(path, trailerAt, "wrong index size");
  const footer = read(indexAt, size - indexAt);
  const covered = footer.length - 8;
  if (crc32(footer.subarray(0, covered)) !== footer.readUInt32LE(covered)) {
    throw corruptSegment(path, indexAt, "the index does not match its checksum");
  }
  return {
    partitions,
    digest: trailer.toString("hex", 12, 12 + digestBytes),
    partition: (index) => rangeOf(footer, partitions, index),
  };
}

function rangeOf(footer: Buffer, partitions: number, index: number): PartitionRange {
  if (!(Number.isInteger(index) && index >= 0 && index < partitions)) {
    throw new RangeError(`partition ${index} of ${partitions}`);
  }
  const at = index * indexEntryBytes;
  const offset = index === 0 ? 0 : footer.readDoubleLE(at - indexEntryBytes);
  return { offset, bytes: footer.readDoubleLE(at) - offset, records: footer.readDoubleLE(at + 8) };
}

function readRange(file: number, offset: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let read = 0; read < length;) {
    const count = readSync(file, bytes, read, length - read, offset + read);
    if (count === 0) throw new Error("the file ended early");
    read += count;
  }
  return bytes;
}
